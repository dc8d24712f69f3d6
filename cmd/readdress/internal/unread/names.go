package unread

// This file finds the names in objects whose fields are not understood. It takes every word for
// one, so that it does not matter how a flag or a chart spells a reference.

import (
	"bytes"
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
		namespace, names, id := o.Ref.Namespace, secretsOf(o), traefikWord(o)
		if names == nil {
			names = []string{o.Ref.Name}
		}
		if strings.HasPrefix(o.Ref.Kind, "Cluster") { // package manifests cannot know all such kinds
			namespace = ""
		}
		keys := [][2]string{{"", id}, {anywhere, id}}
		for _, name := range names {
			keys = append(keys, [2]string{namespace, name}, [2]string{anywhere, name})
		}
		for _, key := range keys {
			index[key] = append(index[key], o)
		}
	}
	return index
}

// secretName matches the fields in which a kind such as ExternalSecret or VaultStaticSecret may say what it writes.
var secretName = regexp.MustCompile(`(?i)(secretName|(target|destination|metadata|templates\[\d+\])\.name)$`)

// secretsOf returns the names of the Secrets that an object such as a Certificate or a SealedSecret may write.
func secretsOf(o *object) (names []string) {
	isForSecrets := strings.Contains(o.Ref.Kind, "Secret")
	if !o.isForeign() || !isForSecrets && !bytes.Contains(o.JSON, []byte("secretName")) {
		return nil
	}
	for _, v := range o.values() {
		if v.path == "spec.secretName" || isForSecrets && secretName.MatchString(v.path) {
			names = append(names, v.text)
		}
	}
	if isForSecrets {
		names = append(names, o.Ref.Name)
	}
	return names
}
