// Package mention finds the objects that the text of another may name, where its fields are not
// understood. Proofs rest on it, so it takes every word for a name, and it does not matter how a
// flag or a chart spells a reference.
package mention

import (
	"iter"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
)

// A Form says how a text has a name.
type Form int8

// The forms. A name in any of them but TraefikID may also be that of a namespace.
const (
	Word      Form = iota // on its own, so that it may name any object
	Host                  // as one of the first two labels of a word, where a host has its Service
	Label                 // as a later label
	TraefikID             // before the @ of a provider; see controllers.TraefikID
)

var word = regexp.MustCompile(`[\pL\pN][\pL\pN_.-]*@?`)

// In iterates over the names in a text. They are in lower case, as those of objects are, because
// a host can be written in any.
func In(text string) iter.Seq2[string, Form] {
	return func(yield func(string, Form) bool) {
		for _, w := range word.FindAllString(strings.ToLower(text), -1) {
			name, hasProvider := strings.CutSuffix(w, "@")
			if hasProvider && !yield(controllers.TraefikID(name), TraefikID) {
				return
			}
			if !yield(name, Word) || !eachLabel(name, yield) {
				return
			}
		}
	}
}

func eachLabel(name string, yield func(string, Form) bool) bool {
	if !strings.Contains(name, ".") {
		return true
	}
	for i, label := range strings.Split(name, ".") {
		form := Label
		if i < 2 {
			form = Host
		}
		if label != "" && !yield(label, form) {
			return false
		}
	}
	return true
}

var dataKey = regexp.MustCompile(`(?i)secret|credential|certificate|tls|configmap|ref$`)

// MayNameData reports whether the words below a field of a route can name a Secret or a ConfigMap.
// Its other fields cannot, which matters because an application often gives one name to its
// Service, Secret and ConfigMap.
func MayNameData(key string) bool { return dataKey.MatchString(key) }

// HasPlaceholder reports whether a text has a variable or a template action, which can become any name.
func HasPlaceholder(text string) bool {
	return strings.Contains(text, "${") || strings.Contains(text, "{{")
}
