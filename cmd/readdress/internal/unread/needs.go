package unread

// This file finds what the routes and guards in the values of a chart may need. The chart is not
// rendered, so every name among those values is taken for a reference, whether or not they change.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/mention"
)

// needs has, for each thing that may be needed, the first object whose values say so.
type needs struct {
	names map[neededName]*object
	// grantees are the namespaces that may get routes, and so may need a ReferenceGrant.
	grantees map[string]*object
}

// A neededName is a word that may name an object in a namespace, [anywhere] or [somewhere].
type neededName struct {
	namespace, word string
	isData          bool // it is that of a Secret or a ConfigMap
}

// somewhere has the entries of all namespaces, for an object whose own namespace is not final.
const somewhere = "?"

// whyNeeded is the advice for a change to what the values of an object may need.
func whyNeeded(by *object) string {
	const format = "a route in %v may need it, so check that route or, if a chart makes it, render the chart on both sides"
	return fmt.Sprintf(format, by.source())
}

// findNeeds looks at every object of an unknown kind, and at those from which it takes its values.
func (c *census) findNeeds() needs {
	destinations := make(map[*object][]string)
	for _, o := range c.list {
		if !o.mayDeploy() {
			continue
		}
		values := o.values()
		namespaces := c.destinationsOf(o, values)
		for _, holder := range append(c.sourcesOfValues(o, values), o) {
			destinations[holder] = append(destinations[holder], namespaces...)
		}
	}
	n := needs{names: make(map[neededName]*object), grantees: make(map[string]*object)}
	for _, o := range slices.Backward(c.list) { // the first object is to be the one that is kept
		if namespaces, holdsValues := destinations[o]; holdsValues {
			c.addNeeds(n, o, namespaces)
		}
	}
	return n
}

// mayDeploy reports whether o may be a release, which has a tool make objects from its values.
func (o *object) mayDeploy() bool {
	return o.isForeign() && !o.attaches && !o.isNetworkPolicy() && o.Ref.Kind != "CustomResourceDefinition"
}

var (
	// destinationField matches the fields in which Flux, Argo CD and k3s say where they deploy.
	destinationField = regexp.MustCompile(`^spec\.(.*\.)?(targetNamespace|destination\.namespace)$`)
	// overrideField matches the values by which some of the objects of a chart go elsewhere.
	overrideField = regexp.MustCompile(`\.(namespaceOverride|metadata\.namespace)$`)
	// valuesFromField matches the field in which a HelmRelease names a ConfigMap or a Secret with more values.
	valuesFromField = regexp.MustCompile(`^spec\.valuesFrom\[\d+\]\.name$`)
)

// destinationsOf returns the namespaces to which o deploys. One that is not final is [anywhere].
func (c *census) destinationsOf(o *object, values []value) (namespaces []string) {
	var overrides []string
	for _, v := range values {
		switch {
		case v.text == "":
		case destinationField.MatchString(v.path):
			namespaces = append(namespaces, v.text)
		case overrideField.MatchString(v.path):
			overrides = append(overrides, v.text)
		}
	}
	switch {
	case namespaces != nil, o.isForCluster():
	case c.moved[o.Object]:
		namespaces = []string{anywhere}
	default:
		namespaces = []string{o.Ref.Namespace}
	}
	namespaces = append(namespaces, overrides...)
	if slices.ContainsFunc(namespaces, mention.HasPlaceholder) {
		return []string{anywhere}
	}
	return namespaces
}

// sourcesOfValues returns the ConfigMaps and Secrets from which o may take more values.
func (c *census) sourcesOfValues(o *object, values []value) (sources []*object) {
	for _, v := range values {
		if !valuesFromField.MatchString(v.path) {
			continue
		}
		for _, kind := range []string{"ConfigMap", "Secret"} {
			if source := c.objects[sourceOf(kind, o.Ref.Namespace, v.text)]; source != nil {
				sources = append(sources, source)
			}
		}
	}
	return sources
}

// addNeeds records those of the values of o, which are deployed to the given namespaces.
func (c *census) addNeeds(n needs, o *object, destinations []string) {
	texts := c.textsOf(o)
	routes, ofGuards := valuesOfRoutes(texts), c.valuesOfGuards(texts)
	guards := slices.DeleteFunc(texts, func(v value) bool { return !ofGuards[v.key] })
	embedsRoute := slices.ContainsFunc(guards, func(v value) bool { return strings.Contains(v.text, "HTTPRoute") })
	if len(routes) > 0 || embedsRoute {
		for _, namespace := range destinations {
			n.grantees[namespace], n.grantees[somewhere] = o, o
		}
	}

	names := namesIn(slices.Concat(routes, guards))
	namespaces := append(slices.Clip(destinations), o.Ref.Namespace)
	for _, name := range names {
		if c.namespaces[name.word] {
			namespaces = append(namespaces, name.word)
		}
	}
	slices.Sort(namespaces)
	namespaces = slices.Compact(namespaces)
	if len(namespaces) > maxNamespaces || o.isForCluster() {
		namespaces = []string{anywhere}
	}
	namespaces = append(namespaces, somewhere)
	for _, name := range names {
		if name.namespace != "" {
			n.names[name] = o
			continue
		}
		for _, namespace := range namespaces {
			n.names[neededName{namespace, name.word, name.isData}] = o
		}
	}
}

var (
	// labelField matches the fields whose words are labels.
	labelField = regexp.MustCompile(`(?i)selector\b|labels\.`)
	// backendField matches the fields that cannot name a Secret or a ConfigMap. An application often
	// gives one name to those, its Service, its host and its path.
	backendField = regexp.MustCompile(`\.(services?|serviceName|backend|backendRefs|hosts?|hostnames?|paths?)(\[\d+\])?(\.(name|identifier|value))?$`)
)

// namesIn returns the names in some values. They have no namespace, unless they say more about it.
func namesIn(values []value) (names []neededName) {
	for _, v := range values {
		if labelField.MatchString(v.path) {
			continue
		}
		mayBeData := !backendField.MatchString(v.path)
		add := func(word string, isWhole bool) {
			names = append(names, neededName{word: word})
			if isWhole && mayBeData {
				names = append(names, neededName{word: word, isData: true})
			}
		}
		add(v.text, true) // a name with a placeholder is no word
		for word, form := range mention.In(v.text) {
			switch form {
			case mention.Word, mention.Host:
				add(word, form == mention.Word)
			case mention.TraefikID:
				names = append(names, namesOfTraefikID(word)...)
			}
		}
	}
	return names
}

// maxTraefikID is the length of the longest namespace and name, with a hyphen between them.
const maxTraefikID = 63 + 1 + 253

// namesOfTraefikID returns the ID, and the names that its object can have while that lacks its namespace.
func namesOfTraefikID(id string) []neededName {
	if len(id) > maxTraefikID {
		return nil
	}
	names := []neededName{{namespace: anywhere, word: id + "@"}}
	for name := range cause.Names("Middleware", id) {
		names = append(names, neededName{namespace: somewhere, word: name})
	}
	return names
}

// neederOf returns an object whose values may need o, or nil.
func (c *census) neederOf(o *object) *object {
	switch {
	case o.is("ReferenceGrant"):
		return c.needs.granteeOf(o)
	case !o.isPassive() && !c.isExemptOfProxy(o):
		return nil
	}
	namespace := o.Ref.Namespace
	if c.moved[o.Object] || namespace == "" || o.isForCluster() {
		namespace = somewhere
	}
	return cmp.Or(c.needs.namerOf(o.Ref.Kind, namespace, o.Ref.Name), c.needs.namerOf(o.Ref.Kind, anywhere, traefikWord(o)))
}

// namerOf returns an object whose values may name the given one, or nil.
func (n needs) namerOf(kind, namespace, name string) *object {
	isData := kind == "Secret" || kind == "ConfigMap"
	return cmp.Or(n.names[neededName{namespace, name, isData}], n.names[neededName{anywhere, name, isData}])
}

// grantFrom matches the fields in which a ReferenceGrant names the namespaces of routes.
var grantFrom = regexp.MustCompile(`^spec\.from\[\d+\]\.namespace$`)

// granteeOf returns an object that may deploy routes to a namespace which a grant is for, or nil.
func (n needs) granteeOf(grant *object) *object {
	for _, v := range grant.values() {
		if !grantFrom.MatchString(v.path) {
			continue
		}
		namespace := v.text
		if mention.HasPlaceholder(namespace) {
			namespace = somewhere
		}
		if by := n.grantees[namespace]; by != nil {
			return by
		}
	}
	return n.grantees[anywhere]
}
