package unread

// This file finds what routes and guards depend on, where the loader does not follow them. None of
// it can be called harmless.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
)

// A referent is what a word in a route or a guard may name. Each is also all that come before it.
type referent int8

const (
	unmentioned referent = iota
	anyObject
	anySecret
	guardsSecret
)

// referentIn returns what the words in a field or an annotation of a route may name.
func referentIn(path string) referent {
	switch {
	case strings.HasSuffix(path, ".secretName"), strings.Contains(path, ".certificateRefs"):
		return anySecret
	case strings.Contains(strings.ToLower(path), "secret"):
		return guardsSecret
	}
	return anyObject
}

// credentialField matches the fields below which the policy of a proxy names the Secret of a login.
var credentialField = regexp.MustCompile(`(?i)auth|credential|secret|oidc|jwt|clientValidation`)

// loginSecretField matches the fields in which the route of a chart names the Secret of a login, and not its certificate.
var loginSecretField = regexp.MustCompile(`(?i)(ingress|route|gateway).*(auth|oidc|jwt).*secret`)

// wordsOfRoutes returns the words in routes, Gateways and Middlewares, and those by which policies
// and the values of a chart may name the Secret of a login.
func (c *census) wordsOfRoutes() map[string]referent {
	words := make(map[string]referent)
	add := func(v value, m referent) {
		for _, w := range wordsIn(v.text) {
			words[w] = max(words[w], m)
		}
	}
	for _, o := range c.all {
		switch {
		case o.isOfHarmlessKind(), slices.Contains(passiveKinds, o.Ref.Kind):
		case o.isRead():
			for _, v := range c.textsOf(o) {
				add(v, referentIn(v.path))
			}
		default:
			values := o.values()
			for _, v := range values {
				isOfProxy := matches(proxyGroups, o.Ref.Group) || mentionsReserved(v.path)
				if isOfProxy && credentialField.MatchString(v.path) && referentIn(v.path) != anySecret {
					add(v, guardsSecret)
				}
			}
			for _, v := range o.routes() {
				if loginSecretField.MatchString(v.path) {
					add(v, guardsSecret)
				}
			}
		}
	}
	return words
}

// isNamedByRoute reports whether a route, a Gateway or a Middleware may name o.
func (c *census) isNamedByRoute(o *object) bool {
	return max(c.routeWords()[o.Ref.Name], c.routeWords()[traefikWord(o)]) != unmentioned
}

func (c *census) writesSecretOfGuard(o *object) bool {
	return slices.ContainsFunc(secretsOf(o), func(name string) bool { return c.routeWords()[name] == guardsSecret })
}

var (
	// unescape restores the key of an annotation in a JSON patch, or in a parameter of Helm.
	unescape = strings.NewReplacer("~1", "/", `\.`, ".")
	// sourceRanges matches the allow lists of Services, Middlewares and the controllers' ConfigMaps.
	sourceRanges = regexp.MustCompile(`(?i)source-?range`)
	// embeddedKind matches the kind of an object that stands inside another, as a field or in a text.
	embeddedKind = regexp.MustCompile(`\bkind:? +"?(\w+)`)
)

// mentionsReserved reports whether a text has an annotation, an allow list or an object that nobody
// may call harmless, as the values of a chart or a patch may.
func mentionsReserved(text string) bool {
	text = unescape.Replace(text)
	for _, m := range embeddedKind.FindAllStringSubmatch(text, -1) {
		if kind := m[1]; isReservedKind("", kind) && kind != "Namespace" && !slices.Contains(passiveKinds, kind) {
			return true
		}
	}
	hasPrefix := func(prefix string) bool { return strings.Contains(text, prefix) }
	return slices.ContainsFunc(controllers.Reserved, hasPrefix) || sourceRanges.MatchString(text)
}

// valuesOfGuards returns those of the values of an object that count even if its kind is exempt, by their keys.
func valuesOfGuards(values []value) map[string]bool {
	// A name, a kind or the path of a patch says what its neighbors are, as in {name: KEY, value: TEXT}.
	var parents map[string]bool
	for _, v := range values {
		parent, field := cutLastField(v.path)
		isPatch := field == "path" && strings.HasPrefix(v.text, "/") // the folder of an Application is relative
		describesNeighbors := field == "name" || field == "kind" || isPatch
		if describesNeighbors && mentionsReserved(field+" "+v.text) {
			put(&parents, parent)
		}
	}
	var found map[string]bool
	for _, v := range values {
		isReserved := v.path != "apiVersion" && mentionsReserved(v.path+" "+v.text) // a group can look like an annotation
		if isReserved || isBelowAny(parents, v.path) {
			put(&found, v.key)
		}
	}
	return found
}

func cutLastField(path string) (parent, field string) {
	i := strings.LastIndexByte(path, '.')
	return path[:max(i, 0)], path[i+1:]
}

func isBelowAny(parents map[string]bool, path string) bool {
	for path != "" && parents != nil {
		path, _ = cutLastField(path)
		if parents[path] {
			return true
		}
	}
	return false
}
