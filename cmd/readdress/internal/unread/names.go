package unread

// This file finds the names in objects whose fields are not understood. It takes every word for
// one, so that it does not matter how a flag or a chart spells a reference.

import (
	"cmp"
	"encoding/base64"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/controllers"
)

// anywhere stands for all namespaces. An object that mentions more than maxNamespaces is taken to
// refer to any, which keeps the search linear.
const (
	anywhere      = "*"
	maxNamespaces = 8
)

var word = regexp.MustCompile(`[[:alnum:]][-\w.]*@?`)

// wordsIn returns the words of a text, and the first two labels of those that may be the host of a
// Service. Traefik's reference to a Middleware ends in "@".
func wordsIn(text string) (words []string) {
	for _, w := range word.FindAllString(text, -1) {
		if strings.HasSuffix(w, "@") {
			words = append(words, controllers.TraefikID(w)+"@")
			continue
		}
		words = append(words, w)
		if labels := strings.SplitN(w, ".", 3); len(labels) > 1 {
			words = append(words, labels[:2]...)
		}
	}
	return words
}

// traefikWord returns the word by which Traefik names o.
func traefikWord(o *object) string { return controllers.TraefikID(o.Ref.Namespace, o.Ref.Name) + "@" }

// textsOf returns the values of o and its annotations, with the contents of a Secret decoded.
func (c *census) textsOf(o *object) []value {
	texts := o.values()
	for i := 0; i < len(texts) && o.is("Secret"); i++ {
		decoded, _ := base64.StdEncoding.DecodeString(texts[i].text) // what is not base64 names nothing
		texts[i].text = string(decoded)
	}
	for _, key := range slices.Sorted(maps.Keys(o.Annotations)) {
		if !c.isHarmless(o, key) {
			texts = append(texts, value{path: key, text: o.Annotations[key]})
		}
	}
	return texts
}

// aboutPods matches the fields whose words are labels, or the names of ports.
var aboutPods = regexp.MustCompile(`(?i)selector\b|labels\.|\.ports\[`)

// namedIn returns the objects that the texts of o may name, unless it has returned them before.
func (c *census) namedIn(o *object, texts []value, objects map[[2]string][]*object) (named []*object) {
	words, namespaces := make(map[string]bool), []string{"", o.Ref.Namespace}
	for _, v := range texts {
		if aboutPods.MatchString(v.path) {
			continue
		}
		for _, w := range append(wordsIn(v.text), v.text) { // the name of a role may have any character
			if c.namespaces[w] && !words[w] {
				namespaces = append(namespaces, w)
			}
			words[w], c.words[w] = true, true
		}
	}
	if len(namespaces) > maxNamespaces || strings.HasPrefix(o.Ref.Kind, "Cluster") && o.isForeign() {
		namespaces = []string{anywhere}
	}
	for w := range words {
		for _, namespace := range namespaces {
			named = append(named, objects[[2]string{namespace, w}]...)
			delete(objects, [2]string{namespace, w})
		}
	}
	return named
}

// byName returns some objects by a namespace and a word that names them there. What writes a
// Secret goes by the name of that.
func byName(objects []*object, has func(*object) bool) map[[2]string][]*object {
	index := make(map[[2]string][]*object)
	for _, o := range objects {
		if !has(o) {
			continue
		}
		namespace, name, id := o.Ref.Namespace, cmp.Or(secretOf(o), o.Ref.Name), traefikWord(o)
		if strings.HasPrefix(o.Ref.Kind, "Cluster") { // package manifests cannot know all such kinds
			namespace = ""
		}
		for _, key := range [][2]string{{namespace, name}, {anywhere, name}, {"", id}, {anywhere, id}} {
			index[key] = append(index[key], o)
		}
	}
	return index
}

var (
	// selectorField matches a field or a flag that selects namespaces, which it captures, or other objects.
	selectorField = regexp.MustCompile(`(?i)(?:(namespaces?)|label)[-_.]?selector`)
	// scheduling matches the fields whose selectors only place pods.
	scheduling = regexp.MustCompile(`(?i)affinity|topologySpread`)
)

// addSelectors records the labels that the selectors among some texts may ask for. The value of a flag or
// a variable may be the text after its name.
func (c *census) addSelectors(texts []value) {
	for i, v := range texts {
		text := v.path + " " + v.text
		m := selectorField.FindStringSubmatch(text)
		if m == nil || scheduling.MatchString(v.path) {
			continue
		}
		if selectorField.MatchString(v.text) && i+1 < len(texts) {
			text += " " + texts[i+1].text
		}
		_, key, _ := strings.Cut(v.path, ".matchLabels.")
		for _, key := range append(labelKey.FindAllString(text, -1), key) {
			put(&c.selected, selection{key, m[1] != ""})
		}
	}
}

var labelKey = regexp.MustCompile(`[-\w./]+`)

// A selection is a label that a selector may ask for.
type selection struct {
	key         string
	ofNamespace bool
}

// isSelected reports whether a selector may ask for a label of o.
func (c *census) isSelected(o *object, key string) bool {
	if o.is("Namespace") {
		return c.selected[selection{key, true}] && key != "kubernetes.io/metadata.name" // the API server sets that one
	}
	return c.selected[selection{key, false}] && !o.isOfHarmlessKind()
}

// A mention is what a word in a route may name. Each is also all that come before it.
type mention int8

const (
	unmentioned mention = iota
	anyObject
	anySecret
	guardsSecret
)

// mentionIn returns what the words in a field or an annotation of a route may name.
func mentionIn(path string) mention {
	switch {
	case strings.HasSuffix(path, ".secretName"), strings.Contains(path, ".certificateRefs"):
		return anySecret
	case strings.Contains(strings.ToLower(path), "secret"):
		return guardsSecret
	}
	return anyObject
}

// wordsOfRoutes returns the words in routes, Gateways and Middlewares.
func (c *census) wordsOfRoutes() map[string]mention {
	words := make(map[string]mention)
	for _, o := range c.all {
		if !o.isRead() || slices.Contains(passiveKinds, o.Ref.Kind) {
			continue
		}
		for _, v := range c.textsOf(o) {
			for _, w := range wordsIn(v.text) {
				words[w] = max(words[w], mentionIn(v.path))
			}
		}
	}
	return words
}

// isNamedByRoute reports whether a route, a Gateway or a Middleware may name o.
func (c *census) isNamedByRoute(o *object) bool {
	return max(c.routeWords()[o.Ref.Name], c.routeWords()[traefikWord(o)]) != unmentioned
}

// secretOf returns the name of the Secret that an object such as a Certificate or a SealedSecret writes, or "".
func secretOf(o *object) string {
	if !o.isForeign() {
		return ""
	}
	var v struct {
		Spec struct {
			SecretName string
			Target     struct{ Name string }
		}
	}
	_ = o.Decode(&v) // a field of another type stays empty
	name := cmp.Or(v.Spec.SecretName, v.Spec.Target.Name)
	if name == "" && strings.Contains(o.Ref.Kind, "Secret") {
		return o.Ref.Name
	}
	return name
}
