package unread

// This file finds the objects that hold the values of a release, and the namespaces to which it deploys.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/mention"
	"github.com/readdress/readdress/internal/survey"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A holder is what is known about an object that has some of the values of a release.
type holder struct {
	destinations []string // one that is not final is [anywhere]
	feedsRoute   bool     // a release puts its text below a key that speaks of routes
}

func (c *census) markMoved() {
	c.moved = make(map[*manifests.Object]string)
	for _, doc := range survey.Of(c.config.Set).Documents {
		if doc.Moved {
			c.moved[doc.Object] = doc.Destination
			put(&c.destinations, doc.Destination)
		}
	}
}

// finalNamespaceOf returns the namespace that o has in a cluster, or "" if it has none or that is not known.
func (c *census) finalNamespaceOf(o *object) string {
	namespace, isMoved := c.moved[o.Object]
	if !isMoved {
		namespace = o.Ref.Namespace
	}
	if o.isForCluster() || o.Ref.Namespace == "" || mention.HasPlaceholder(namespace) {
		return ""
	}
	return namespace
}

// findHolders returns them by name, since several folders may each have their own until they are rendered.
func (c *census) findHolders() map[ingress.Source]*holder {
	holders := make(map[ingress.Source]*holder)
	for _, o := range c.list {
		if !o.mayDeploy() {
			continue
		}
		values := o.values()
		namespaces := c.destinationsOf(o, values)
		for _, source := range sourcesOfValues(o, values) {
			if holders[source.Source] == nil {
				holders[source.Source] = new(holder)
			}
			h := holders[source.Source]
			h.destinations = fewNamespaces(append(h.destinations, namespaces...))
			h.feedsRoute = h.feedsRoute || isAboutRoutes(source.targetPath)
		}
	}
	return holders
}

// fewNamespaces returns each of a list once, or [anywhere] in place of too many. It modifies the list.
func fewNamespaces(list []string) []string {
	slices.Sort(list)
	list = slices.Compact(list)
	if len(list) > maxNamespaces || slices.Contains(list, anywhere) {
		return []string{anywhere}
	}
	return list
}

// mayDeploy reports whether o may be a release, which has a tool make objects from its values.
func (o *object) mayDeploy() bool {
	return o.isForeign() && !o.attaches && !o.isNetworkPolicy() && o.Ref.Kind != "CustomResourceDefinition"
}

var (
	// destinationField matches the fields in which Flux, Argo CD and k3s say where they deploy.
	destinationField = regexp.MustCompile(`^spec\.(.*\.)?(targetNamespace|destination\.namespace)$`)
	// overrideField matches the values by which some or all objects of a release go elsewhere.
	overrideField = regexp.MustCompile(`\.(namespaceOverride|(metadata|helm|kustomize)\.namespace)$`)
	// namespaceKey matches a text that may have one of those as YAML or JSON.
	namespaceKey = regexp.MustCompile(`[nN]amespace(Override)?"?:`)
)

// destinationsOf returns the namespaces to which o deploys.
func (c *census) destinationsOf(o *object, values []value) []string {
	var stated, overrides []string
	own := c.finalNamespaceOf(o)
	for _, v := range withNamespacesInTexts(values) {
		switch {
		case v.text == "":
		case destinationField.MatchString(v.path):
			stated = append(stated, v.text)
		case overrideField.MatchString(v.path):
			overrides = append(overrides, v.text)
		case namespaceKey.MatchString(v.text) && mention.HasPlaceholder(v.text): // a template that is no YAML
			overrides = append(overrides, anywhere)
		case strings.Contains(v.path, "spec.destination."): // an Application does not deploy to its own namespace
			own = ""
		}
	}
	if stated == nil && !o.isForCluster() {
		stated = []string{cmp.Or(own, anywhere)}
	}
	namespaces := append(stated, overrides...)
	if slices.ContainsFunc(namespaces, mention.HasPlaceholder) {
		return []string{anywhere}
	}
	return namespaces
}

// withNamespacesInTexts returns values, with those texts taken apart that may name a namespace.
func withNamespacesInTexts(values []value) (list []value) {
	for _, v := range values {
		if namespaceKey.MatchString(v.text) && !mention.HasPlaceholder(v.text) {
			list = append(list, valuesInText(v)...)
		} else {
			list = append(list, v)
		}
	}
	return list
}

// A valuesSource is an object with values for a release.
type valuesSource struct {
	ingress.Source
	targetPath string // at which Flux puts its text, if it has only one value
}

// valuesFromField matches the fields in which Flux and k3s name a ConfigMap or a Secret with more values.
var valuesFromField = regexp.MustCompile(`^spec\.(valuesFrom|valuesSecrets)\[\d+\]\.name$`)

// sourcesOfValues returns o, and the objects from which it may take more values.
func sourcesOfValues(o *object, values []value) []valuesSource {
	sources := []valuesSource{{Source: o.source()}}
	add := func(kind, name, targetPath string) {
		sources = append(sources, valuesSource{sourceOf(kind, o.Ref.Namespace, name), targetPath})
	}
	if o.Ref.Kind == "HelmChart" {
		add("HelmChartConfig", o.Ref.Name, "")
	}
	targetPaths := make(map[string]string)
	for _, v := range values {
		if item, field := cutLastField(v.path); field == "targetPath" {
			targetPaths[item] = v.text
		}
	}
	for _, v := range values {
		if item, _ := cutLastField(v.path); valuesFromField.MatchString(v.path) {
			add("ConfigMap", v.text, targetPaths[item])
			add("Secret", v.text, targetPaths[item])
		}
	}
	return sources
}
