package nginx

// This file checks values as the controller's own validation does.

import (
	"strings"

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
	if i := set.outside(v.Raw); o.validate && i >= 0 {
		o.Error(CodeValue, dialect.Advance(v.Origin(), i), "the controller rejects %q here, so the value is ignored: remove the character, or %v", v.Raw[i], ingress.Suggest(ingress.OptionStrict))
		return false
	}
	return true
}

// dropsIngress reports whether the controller drops the whole Ingress because of
// text, which is the part of v that it validates.
func (o *object) dropsIngress(v value, text string, set charset) bool {
	i := set.outside(text)
	if !o.validate || i < 0 {
		return false
	}
	v.Text = text
	o.Fail(class.Route, CodeValue, v.At(i), "the controller rejects an Ingress with %q here: remove the character, or %v", text[i], ingress.Suggest(ingress.OptionStrict))
	return true
}

// isPlainPath reports whether the controller accepts path as Exact or Prefix
// (strict-validate-path-type).
func isPlainPath(path string) bool {
	return strings.HasPrefix(path, "/") && charset("._-/").outside(path) < 0
}

// looksRegex reports whether path has an operator other than the dot.
func looksRegex(path string) bool { return strings.ContainsAny(path, `\^$*+?()[]{}|`) }
