package nginx

// This file checks values as the controller's own validation does.

import (
	"strings"

	"github.com/readdress/readdress/internal/faults/quoted"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A charset is the characters that a value may have besides letters and digits.
type charset string

// The sets of the controller's parser/validators.go.
const (
	pathWithCapture charset = "-._~/:$"
	urlText         charset = "-._~/:,?&="
	regexText       charset = "-._~/:^$[](){}*+?|&=\\"
	basicText       charset = "-._~/:"
)

// outside returns the offset of the first byte of s that is not in the set, or -1.
func (c charset) outside(s string) int {
	return strings.IndexFunc(s, func(r rune) bool {
		return (r < '0' || r > '9') && (r < 'A' || r > 'Z') && (r < 'a' || r > 'z') && !strings.ContainsRune(string(c), r)
	})
}

// accepts reports whether v is usable. A value with a control character, or one
// that the controller rejects, is reported and ignored.
func (o *object) accepts(v value, set charset) bool {
	if i := strings.IndexFunc(v.Text, dialect.IsControl); i >= 0 {
		o.Error(CodeValue, v.At(i), "the value has a line break or another control character, so it is ignored: remove the character")
		return false
	}
	if i := set.outside(v.Raw); o.validatesValues && i >= 0 {
		o.Error(CodeValue, dialect.Advance(v.Origin(), i), "the controller rejects %s here, so the value is ignored: remove the character, or %v",
			quoted.FirstCharacter(v.Raw[i:]), ingress.Suggest(ingress.OptionStrict))
		return false
	}
	return true
}

// dropsIngress reports whether the controller drops the whole Ingress because of
// text, which is the part of v that it validates.
func (o *object) dropsIngress(v value, text string, set charset) bool {
	i := set.outside(text)
	if !o.validatesValues || i < 0 {
		return false
	}
	v.Text = text
	o.reject(CodeValue, v.At(i), "the controller rejects an Ingress with %s here: remove the character, or %v",
		quoted.FirstCharacter(text[i:]), ingress.Suggest(ingress.OptionStrict))
	return true
}

// reject reports why the controller drops the whole Ingress.
func (o *object) reject(code ingress.Code, at rewrite.Origin, format string, args ...any) {
	o.rejected = true
	o.Fail(class.Route, code, at, format, args...)
}

// The keys of the ConfigMap that permit snippets.
const (
	allowSnippetsKey = "allow-snippet-annotations"
	riskLevelKey     = "annotations-risk-level"
)

// gatesSnippets reports whether snippets need the permission of the ConfigMap.
func (o *object) gatesSnippets() bool {
	return o.snippets == alwaysGated || o.snippets == gatedIfForbidden && o.forbidsSnippets()
}

// forbidsSnippets reports whether the ConfigMap rules snippets out in so many words, and
// not only by the controller's defaults.
func (o *object) forbidsSnippets() bool {
	return o.settings.text(allowSnippetsKey) != "" && !o.allowsSnippets() || o.settings.text(riskLevelKey) != "" && !o.allowsCritical()
}

func (o *object) allowsSnippets() bool {
	return o.settings.on(allowSnippetsKey, false) || o.Handles(allowSnippetsKey)
}

// allowsCritical reports whether the ConfigMap accepts the risk level of snippets.
func (o *object) allowsCritical() bool {
	return strings.EqualFold(o.Get(riskLevelKey).Text, "Critical") || o.Handles(riskLevelKey)
}

// checkSnippetsAllowed applies the two keys of the ConfigMap that snippets need.
func (o *object) checkSnippetsAllowed(in *ingress.Ingress) {
	const remedy = `set allow-snippet-annotations: "true" and annotations-risk-level: Critical there, which lets every Ingress run snippets, ` +
		"or replace the snippet, and any guard in it, with annotations"
	allow, allowed, critical := o.Get(allowSnippetsKey), o.allowsSnippets(), o.allowsCritical()
	for _, key := range []string{prefix + "configuration-snippet", prefix + "server-snippet", prefix + "auth-snippet", prefix + "modsecurity-snippet", prefix + "stream-snippet"} {
		switch at := (rewrite.Origin{Key: key}); {
		case in.Annotations[at.Key] == "", o.Handles(key):
		case o.gatesSnippets() && !critical:
			o.reject(CodeSnippet, at, "the ConfigMap makes the controller reject an Ingress with a snippet: "+remedy)
		case o.gatesSnippets() && !allowed:
			o.Warn(CodeNoEffect, at, "the ConfigMap makes the controller ignore this snippet, so the requests that it would keep from the Service answer %d: "+remedy, o.Status()).Status = o.Status()
			o.locationSnippet.ignore()
			o.serverSnippet.ignore()
		case allow.Set && !allowed:
			o.Warn(CodeNoEffect, at, "the ConfigMap makes the controller reject this snippet, which is applied here: "+remedy)
		}
	}
}

// isPlainPath reports whether the controller accepts path as Exact or Prefix
// (strict-validate-path-type).
func isPlainPath(path string) bool {
	return strings.HasPrefix(path, "/") && charset("._-/").outside(path) < 0
}

// looksRegex reports whether path has an operator other than the dot.
func looksRegex(path string) bool { return strings.ContainsAny(path, `\^$*+?()[]{}|`) }
