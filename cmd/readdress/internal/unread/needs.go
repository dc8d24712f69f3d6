package unread

// A repository often has only the values of a Helm chart, in a "release" such as a HelmRelease of Flux, and not
// the Ingress that the chart makes of them. This file guesses which objects such an unseen route may need, so
// that a change to one of them prevents a proof. findNeeds collects the guesses, and neederOf looks one up.
//
// The guess is generous: each word in the values about routes or guards (access restrictions) is taken for the
// name of an object. For example, the release web deploys to the namespace shop, and has the value
// ingress.tls[0].secretName: cert. Then web is the "needer" of a Secret cert in shop, but not of one in blog.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/ingress/mention"
)

// needs maps each thing that may be needed to its needer, as a text for messages.
type needs struct {
	names    map[neededName]string
	grantees map[string]string // by the namespaces that may get routes, and so may need a ReferenceGrant
}

// A neededName is a word that may name an object in a namespace. The namespace of the release or of the object
// may be unknown, and then has to match every other. So there are two made-up namespaces. pooled has the words of
// all releases once more. anywhere has the words of the releases whose namespace is unknown.
//
//	namespace  a release records its words under  an object is looked up under
//	shop       shop and pooled                    shop and anywhere
//	unknown    anywhere and pooled                pooled and anywhere
type neededName struct {
	namespace, word string
	isData          bool // the entry is for "data", which means Secrets and ConfigMaps; fewer fields can name those
}

// pooled is the key under which a map has the entries of all namespaces together. See neededName.
const pooled = "?"

// whyNeeded is the advice for a change to what the values in an object or a file may need.
func whyNeeded(by string) string {
	const format = "a route in %s may need it, so check that route or, if a chart makes it, render the chart on both sides"
	return fmt.Sprintf(format, by)
}

// findNeeds collects the needs of all "holders" of values. These are the releases, and the ConfigMaps, Secrets,
// patches and files from which releases take values.
func (c *census) findNeeds() needs {
	n := needs{names: make(map[neededName]string), grantees: make(map[string]string)}
	c.findHolders()
	c.findNeedsOfFragments(n)                   // the holders that are no objects: patches and files
	for _, o := range slices.Backward(c.list) { // backward, so that the first needer overwrites the later ones
		if h := c.holderOf(o); h != nil {
			c.addNeeds(n, o.source().String(), c.textsOf(o), h, c.homesOf(o)...)
		}
		if o.is("HTTPRoute") { // a kustomization may move it to a namespace in which it needs a grant
			c.addNeedsOfMovedRoute(n, o)
		}
	}
	return n
}

// addNeeds records the needs of one holder. In the example, by names the release web, texts has its values, each
// with a path and a text, and h.destinations has shop. ownNamespaces says where the holder itself is.
func (c *census) addNeeds(n needs, by string, texts []value, h *holder, ownNamespaces ...string) {
	// Pick the values about routes and guards.
	routes, guards := valuesOfRoutes(texts), c.guardsAmong(texts)
	if h.feedsRoute { // a release puts all of these values below a key such as ingress
		routes = texts
	}
	routes = append(routes, generatorValues(routes, texts)...)

	// A route may need a ReferenceGrant for its namespace and, if it names no class, the default IngressClass.
	embedsRoute := slices.ContainsFunc(guards, func(v value) bool { return strings.Contains(v.text, "HTTPRoute") })
	if mayMakeRoutes(routes) || embedsRoute {
		for _, namespace := range h.destinations {
			n.addGrantee(namespace, by)
		}
	}
	if lacksClass(slices.Concat(routes, guards, targetsIn(texts))) {
		n.names[defaultClass] = by
	}

	// Each word may name an object in the namespaces of the release, or in a namespace that another word names.
	names := namesIn(slices.Concat(routes, guards))
	namespaces := slices.Concat(h.destinations, ownNamespaces)
	for _, name := range names {
		if c.namespaces[name.word] || c.destinations[name.word] {
			namespaces = append(namespaces, name.word)
		}
	}
	namespaces = append(fewNamespaces(namespaces), pooled)
	for _, name := range names {
		if name.namespace != "" { // a Traefik ID, which needs no namespace from the release
			n.names[name] = by
			continue
		}
		for _, namespace := range namespaces {
			n.names[neededName{namespace, name.word, name.isData}] = by
		}
	}
}

// guardsAmong returns the values about guards, such as nginx.ingress.kubernetes.io/auth-secret: users.
// The call of valuesOfGuards at the end does the main work.
func (c *census) guardsAmong(texts []value) (guards []value) {
	var values []value
	// The loop only prepares a special case: one value that holds a whole values.yaml with a guard in it, which
	// mentionsReserved detects. That text is split into its values, or all its words would become names.
	for _, v := range texts {
		isYAMLWithGuard := keyInText.MatchString(v.text) && mentionsReserved(v.text) && !mentionsReserved(v.path)
		isTemplate := strings.Contains(v.text, ".Values.") // a template may copy any value into the annotation
		if !isYAMLWithGuard || isTemplate {
			values = append(values, v)
			continue
		}
		for _, inner := range valuesInText(v) {
			values = append(values, inner)
			if guardWord.MatchString(inner.path + " " + inner.text) {
				guards = append(guards, inner)
			}
		}
	}
	ofGuards := c.valuesOfGuards(values)
	return append(guards, slices.DeleteFunc(values, func(v value) bool { return !ofGuards[v.key] })...)
}

// guardWord matches the values from which a chart may make a guard, such as basicAuth.secret. In a values.yaml that
// has been split, these count as guards too.
var guardWord = regexp.MustCompile(`(?i)middleware|basic.?auth|htpasswd`)

// generatorValues is only for an ApplicationSet of Argo CD, whose route may say secretName: "{{cert}}". It returns
// the values below spec.generators, since any may fill the placeholder. The path of a value decides what it
// may name, so all get the path of one placeholder, if possible of one that may name a Secret or a ConfigMap.
func generatorValues(routes, values []value) (generated []value) {
	path := ""
	for _, v := range routes {
		if mention.HasPlaceholder(v.text) && !labelField.MatchString(v.path) && (path == "" || mayNameData(v.path)) {
			path = v.path
		}
	}
	for _, v := range values {
		if path != "" && strings.HasPrefix(v.path, "spec.generators[") && !labelField.MatchString(v.path) {
			generated = append(generated, value{path: path, text: v.text})
		}
	}
	return generated
}

var (
	// labelField matches the fields whose words are labels.
	labelField = regexp.MustCompile(`(?i)selector\b|labels\.`)
	// backendField matches the fields that cannot name a Secret or a ConfigMap. An application often
	// gives one name to those, its Service, its host and its path, as Alertmanager does to a receiver.
	backendField = regexp.MustCompile(
		`\.(services?|serviceName|backend|backendRefs|parentRefs|receiver|hosts?|hostnames?|paths?|(ingressC|c)lassName)` +
			`(\[\d+\])?(\.(name|identifier|value))?$`)
	// keyAsName captures the keys of a map of references, as in middlewares.lan-only.
	keyAsName = regexp.MustCompile(`(?i:middlewares|backends|backendRefs|services|secrets|configMaps|plugins|filters|policies)\.([^.\[]+)`)
)

// namesIn returns the possible names in some values. Only those from a Traefik ID have their namespace set.
// The example yields cert both with isData and, for all other kinds, without it.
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
		add(v.text, true) // the whole text, because a name such as ${APP}-tls is not found as one word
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

// namesOfTraefikID returns the entries for a reference such as shop-auth@kubernetescrd, whose ID shop-auth joins
// the namespace and the name of a Middleware. If the namespace of a Middleware is known, neederOf computes its
// ID and finds the entry shop-auth@. Otherwise it goes by the name, and finds the entry auth or shop-auth.
func namesOfTraefikID(id string) []neededName {
	if len(id) > maxTraefikID {
		return nil
	}
	names := []neededName{{namespace: anywhere, word: id + "@"}}
	for name := range controllers.NamesOfMissing("Middleware", id) {
		names = append(names, neededName{namespace: pooled, word: name})
	}
	return names
}

// neederOf returns the object or file whose values may need o, or "". For the Secret cert in shop, that is web.
func (c *census) neederOf(o *object) string {
	switch {
	case o.is("ReferenceGrant"):
		return c.needs.granteeOf(o)
	case c.isNeededAsDefault(o):
		return c.needs.names[defaultClass]
	case !o.isPassive() && !c.isExemptOfProxy(o): // a route may name a passive kind, or an exempt kind of a proxy
		return ""
	case c.imposedOn(o).allowsAnyName(): // kustomizations may rename o in too many ways to try them all
		return c.needs.grantees[pooled] // so take any needer that makes routes; each is recorded under this key
	}
	// Try each name and namespace that o may have once it is rendered, and the Traefik ID that the two make.
	needer := ""
	for _, name := range c.namesOf(o) {
		for _, namespace := range c.namespacesOf(o) {
			if namespace == anywhere {
				namespace = pooled // the namespace of o is unknown, so the words of all releases may name o
			}
			id := controllers.TraefikID(namespace, name) + "@"
			needer = cmp.Or(needer, c.needs.namerOf(o.Ref.Kind, namespace, name), c.needs.namerOf(o.Ref.Kind, anywhere, id))
		}
	}
	return needer
}

// namerOf looks up one name in one namespace, and returns its needer or "".
func (n needs) namerOf(kind, namespace, name string) string {
	isData := kind == "Secret" || kind == "ConfigMap"
	return cmp.Or(n.names[neededName{namespace, name, isData}], n.names[neededName{anywhere, name, isData}])
}
