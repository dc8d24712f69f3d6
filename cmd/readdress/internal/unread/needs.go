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
	"github.com/readdress/readdress/internal/controllers"
	"github.com/readdress/readdress/internal/mention"
	"github.com/readdress/readdress/internal/survey"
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

// findNeeds looks at every object that may be a release, and at those from which it takes its values.
func (c *census) findNeeds() needs {
	n := needs{names: make(map[neededName]*object), grantees: make(map[string]*object)}
	holders := c.findHolders()
	for _, o := range slices.Backward(c.list) { // the first object is to be the one that is kept
		if h := holders[o.source()]; h != nil {
			c.addNeeds(n, o, h)
		}
	}
	return n
}

// addNeeds records those of the values of o.
func (c *census) addNeeds(n needs, o *object, h *holder) {
	texts := c.textsOf(o)
	routes, ofGuards := valuesOfRoutes(texts), c.valuesOfGuards(texts)
	if h.feedsRoute {
		routes = texts
	}
	routes = append(routes, generatedFor(routes, texts)...)
	guards := slices.DeleteFunc(slices.Clone(texts), func(v value) bool { return !ofGuards[v.key] })
	embedsRoute := slices.ContainsFunc(guards, func(v value) bool { return strings.Contains(v.text, "HTTPRoute") })
	if slices.ContainsFunc(routes, mayMakeRoute) || embedsRoute {
		for _, namespace := range h.destinations {
			n.grantees[namespace], n.grantees[somewhere] = o, o
		}
	}

	names := namesIn(slices.Concat(routes, guards))
	namespaces := append(slices.Clone(h.destinations), cmp.Or(c.finalNamespaceOf(o), o.Ref.Namespace))
	for _, name := range names {
		if c.namespaces[name.word] || c.destinations[name.word] {
			namespaces = append(namespaces, name.word)
		}
	}
	if o.isForCluster() {
		namespaces = []string{anywhere}
	}
	namespaces = append(fewNamespaces(namespaces), somewhere)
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

// mayMakeRoute reports whether a value about routes does more than turn them off.
func mayMakeRoute(v value) bool { return !strings.HasSuffix(v.path, ".enabled") || v.text != "false" }

// generatedFor returns the values with which an ApplicationSet may fill in the placeholders of its routes.
func generatedFor(routes, values []value) (generated []value) {
	if !slices.ContainsFunc(routes, func(v value) bool { return mention.HasPlaceholder(v.text) }) {
		return nil
	}
	for _, v := range values {
		if strings.HasPrefix(v.path, "spec.generators[") {
			generated = append(generated, v)
		}
	}
	return generated
}

var (
	// labelField matches the fields whose words are labels.
	labelField = regexp.MustCompile(`(?i)selector\b|labels\.`)
	// backendField matches the fields that cannot name a Secret or a ConfigMap. An application often
	// gives one name to those, its Service, its host and its path.
	backendField = regexp.MustCompile(
		`\.(services?|serviceName|backend|backendRefs|hosts?|hostnames?|paths?|(ingressC|c)lassName)(\[\d+\])?(\.(name|identifier|value))?$`)
	// keyAsName captures the keys of a map of references, as in middlewares.lan-only.
	keyAsName = regexp.MustCompile(`(?i:middlewares|backends|backendRefs|services|secrets|configMaps|plugins|filters|policies)\.([^.\[]+)`)
)

// namesIn returns the names in some values. They have no namespace, unless they say more about it.
func namesIn(values []value) (names []neededName) {
	for _, v := range values {
		if labelField.MatchString(v.path) {
			continue
		}
		mayBeData := mayNameData(v.path)
		add := func(word string, isWhole bool) {
			names = append(names, neededName{word: word})
			if isWhole && mayBeData {
				names = append(names, neededName{word: word, isData: true})
			}
		}
		add(v.text, true) // a name with a placeholder is no word
		for _, key := range keyAsName.FindAllStringSubmatch(v.path, -1) {
			add(key[1], true)
		}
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

// mayNameData reports whether a value of a route may name a Secret or a ConfigMap. The annotations for
// other tools, such as dashboards, often have the name of the application.
func mayNameData(path string) bool {
	if _, key, isAnnotation := strings.Cut(strings.ToLower(path), "annotations."); isAnnotation {
		return mention.MayNameData(key) || mentionsReserved(key)
	}
	return !backendField.MatchString(path)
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
	isRenamed := survey.Of(c.config.Set).Renamed[cause.Ref{Kind: o.Ref.Kind, Name: o.Ref.Name}]
	anyRelease := c.needs.grantees[somewhere]
	if isRenamed && anyRelease != nil && !o.is("ConfigMap") { // any route may have the name that a kustomization gives it
		return anyRelease
	}
	namespace := cmp.Or(c.finalNamespaceOf(o), somewhere)
	id := controllers.TraefikID(namespace, o.Ref.Name) + "@"
	return cmp.Or(c.needs.namerOf(o.Ref.Kind, namespace, o.Ref.Name), c.needs.namerOf(o.Ref.Kind, anywhere, id))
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
