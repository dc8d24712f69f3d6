package unread

// This file finds the objects behind the names that package mention finds in others.

import (
	"bytes"
	"encoding/base64"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/mention"
	"github.com/readdress/readdress/internal/ingress/controllers"
)

// anywhere stands for all namespaces. An object that mentions more than maxNamespaces is taken to
// refer to any, which keeps the search linear.
const (
	anywhere      = "*"
	maxNamespaces = 8
)

// wordsIn returns the names in a text. Traefik's ID of an object ends in "@".
func wordsIn(text string) (words []string) {
	for name, form := range mention.In(text) {
		switch form {
		case mention.Word, mention.Host:
			words = append(words, name)
		case mention.TraefikID:
			words = append(words, name+"@")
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
			words[w] = true
		}
	}
	if len(namespaces) > maxNamespaces || o.isForCluster() && o.isForeign() {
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
func (c *census) byName(has func(*object) bool) map[[2]string][]*object {
	index := make(map[[2]string][]*object)
	for _, o := range c.list {
		if !has(o) {
			continue
		}
		namespace, names, id := o.Ref.Namespace, secretsOf(o), traefikWord(o)
		if names == nil {
			names = []string{o.Ref.Name}
		}
		if o.isForCluster() {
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
