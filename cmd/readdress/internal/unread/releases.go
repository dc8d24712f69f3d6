package unread

// This file finds the objects that hold the values of a release, and the namespaces to which it deploys.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/ingress/mention"
	"github.com/readdress/readdress/route/ingress"
)

// A holder is what is known about an object that has some of the values of a release.
type holder struct {
	destinations []string // one that is not final is [anywhere]
	feedsRoute   bool     // a release puts its text below a key that speaks of routes
}

// add records one more release that takes values from the object.
func (h *holder) add(destinations []string, feedsRoute bool) {
	h.destinations = fewNamespaces(append(h.destinations, destinations...))
	h.feedsRoute = h.feedsRoute || feedsRoute
}

// holders has each of them under its namespace, and also under [pooled].
type holders map[ingress.Source]*holder

// at returns the holder of a key, which it adds if there is none.
func (all holders) at(key ingress.Source) *holder {
	if all[key] == nil {
		all[key] = new(holder)
	}
	return all[key]
}

// holderOf returns nil if o has no values. Data goes by its names alone, since a kustomization may set its namespace.
func (c *census) holderOf(o *object) *holder {
	if !o.is("ConfigMap") && !o.is("Secret") {
		return c.holders[o.source()]
	}
	var refs []cause.Ref
	for _, name := range c.namesOf(o) {
		refs = append(refs, cause.Ref{Kind: o.Ref.Kind, Name: name})
	}
	return c.holders.ofTargets(refs)
}

func (c *census) findHolders() {
	c.holders = make(holders)
	for _, f := range c.fragments() {
		if f.Targets == nil {
			put(&c.looseFiles, f.Path)
		}
	}
	deployers := slices.DeleteFunc(slices.Clone(c.list), func(o *object) bool { return !o.mayDeploy() })
	c.noteInfluences(deployers)
	for _, o := range deployers {
		values := o.values()
		namespaces := c.destinationsOf(o, values)
		c.noteValuesFiles(values, namespaces)
		for _, source := range sourcesOfValues(o, values) {
			feedsRoute := isAboutRoutes(source.targetPath)
			c.holders.at(source.Source).add(namespaces, feedsRoute)
			c.holders.at(sourceOf(source.Kind, pooled, source.Name)).add(namespaces, feedsRoute)
		}
	}
}

// noteInfluences records what objects and patches say about other objects. Destinations depend on it.
func (c *census) noteInfluences(deployers []*object) {
	for _, o := range deployers {
		values := o.values()
		c.noteImposed(o, values)
		for _, v := range values {
			if patchField.MatchString(v.path) {
				c.notePatch(v.text)
			}
		}
	}
	for _, f := range c.fragments() {
		if slices.ContainsFunc(f.Targets, mayDeploy) {
			c.notePatch(f.Text())
		}
	}
}

var (
	// patchField matches the patches that Flux and Argo CD apply to the objects of a folder.
	patchField = regexp.MustCompile(`^spec\.(patches|(.*\.)?sources?(\[\d+\])?\.kustomize\.patches)`)
	// destinationKey matches a patch that may change where a release deploys.
	destinationKey = regexp.MustCompile(`targetNamespace|namespaceOverride|\bdestination\b|/namespace\b`)
	// sourceKey matches a patch that may give a release further values.
	sourceKey = regexp.MustCompile(`values?(From|Files|Secrets)`)
)

// notePatch records what a patch may do to any release. Each of its words may name a source of values.
func (c *census) notePatch(text string) {
	c.patchesDestinations = c.patchesDestinations || destinationKey.MatchString(text)
	if !sourceKey.MatchString(text) {
		return
	}
	for _, word := range wordsIn(text) {
		c.valuesFiles.add(word)
		for _, kind := range []string{"ConfigMap", "Secret"} {
			c.holders.at(sourceOf(kind, pooled, word)).add([]string{anywhere}, false)
		}
	}
}

// mayDeploy reports whether an object may be a release, which has a tool make objects from its values.
func mayDeploy(ref cause.Ref) bool {
	return isForeignKind(ref.Group, ref.Kind) && !isNetworkPolicyKind(ref.Kind) && ref.Kind != "CustomResourceDefinition"
}

func (o *object) mayDeploy() bool { return mayDeploy(cause.Ref(o.Ref)) && !o.isAttached }

var (
	// destinationField matches the fields in which Flux, Argo CD and k3s say where they deploy.
	destinationField = regexp.MustCompile(`^spec\.(.*\.)?(targetNamespace|destination\.namespace)$`)
	// overrideField matches the values by which some or all objects of a release go elsewhere.
	overrideField = regexp.MustCompile(`\.(namespaceOverride|(metadata|helm|kustomize)\.namespace)$`)
	// namespaceKey matches a text that may have one of those as YAML or JSON.
	namespaceKey = regexp.MustCompile(`[nN]amespace(Override)?"?:`)
	// destinationInText is narrower, since a template cannot be taken apart and an alert often prints a namespace.
	destinationInText = regexp.MustCompile(`(?s)(targetNamespace|namespaceOverride|\b(destination|metadata|helm|kustomize)"?:.*\bnamespace)"?:`)
)

// destinationsOf returns the namespaces to which o deploys.
func (c *census) destinationsOf(o *object, values []value) []string {
	if o.Ref.Group == "cert-manager.io" { // the route of a solver leads to a pod in its own namespace
		return nil
	}
	var stated, overrides []string
	own := c.namespacesOf(o)
	for _, v := range withNamespacesInTexts(values) {
		switch {
		case v.text == "":
		case patchField.MatchString(v.path): // the release that it patches has its own destination
			overrides = append(overrides, anywhere)
		case destinationField.MatchString(v.path):
			stated = append(stated, v.text)
		case overrideField.MatchString(v.path):
			overrides = append(overrides, v.text)
		case mention.HasPlaceholder(v.text) && destinationInText.MatchString(v.text): // a template that is no YAML
			overrides = append(overrides, anywhere)
		case strings.Contains(v.path, "spec.destination."): // an Application does not deploy to its own namespace
			own = []string{anywhere}
		}
	}
	if stated == nil && !o.isForCluster() {
		stated = own
	}
	namespaces := append(stated, overrides...)
	if slices.ContainsFunc(namespaces, mention.HasPlaceholder) || c.patchesDestinations && !o.isForCluster() {
		return []string{anywhere}
	}
	return namespaces
}

// withDestinations adds to the values of routes those that say in which namespace the routes are made.
func withDestinations(routes, values []value) []value {
	if !mayMakeRoutes(routes) {
		return routes
	}
	for _, v := range withNamespacesInTexts(values) {
		if destinationField.MatchString(v.path) || overrideField.MatchString(v.path) {
			routes = append(routes, v)
		}
	}
	return routes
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
