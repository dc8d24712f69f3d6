package analysis

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/query"
	"github.com/readdress/readdress/route/ingress/internal/regular"
)

// This file lets the texts of a branch refer to parts of the client's URL.

// A component is a part of a URL with its own rules for escaping.
type component int8

const (
	asReceived component = iota // a value of the client's query, in the client's own spelling
	intoQuery
	intoPath
	intoHost
)

// A value is a part of the client's URL that a rule copies elsewhere: a field, or a capture of the
// path, escaped for the component in. Its text differs from request to request, so the texts of a
// branch have a placeholder for it, which is its index in runner.values between openMark and
// closeMark. After RewriteURL("/post?p={id}", "/posts/{id}"), for example, the path is "/posts/"
// followed by the placeholder for the parameter p.
type value struct {
	field
	capture regular.Machine // nil for a field
	in      component
}

const openMark, closeMark = "\x0e", "\x0f"

var placeholders = regexp.MustCompile(openMark + `\d+` + closeMark)

func hasPlaceholder(text string) bool { return strings.Contains(text, openMark) }

// placeholder returns the text for v. It is always the same for one field in one component.
func (r *runner) placeholder(v value) string {
	if v.capture == nil && v.isLabel() {
		v.in = intoHost // every component spells a label alike
	}
	i := slices.IndexFunc(r.values, func(w value) bool { return v.capture == nil && w.capture == nil && v.field == w.field && v.in == w.in })
	if i < 0 {
		i, r.values = len(r.values), append(r.values, v)
	}
	return openMark + strconv.Itoa(i) + closeMark
}

// valueOf returns the value of a text that is exactly one placeholder.
func (r *runner) valueOf(text string) (v value, ok bool) {
	i, err := strconv.Atoi(strings.TrimSuffix(strings.TrimPrefix(text, openMark), closeMark))
	if err != nil || !hasPlaceholder(text) {
		return value{}, false
	}
	return r.values[i], true
}

// fieldOf returns the field that passes the same tests as text, if there is one.
func (r *runner) fieldOf(text string) (f field, ok bool) {
	v, ok := r.valueOf(text)
	return v.field, ok && v.capture == nil && (v.isLabel() || v.in != intoHost)
}

// move returns text, which is a host label or a query value, escaped for another component. It
// reports false if it cannot tell what the result is.
func (r *runner) move(text string, to component) (moved string, ok bool) {
	if f, isField := r.fieldOf(text); isField {
		return r.placeholder(value{field: f, in: to}), true
	}
	switch {
	case to == intoQuery: // the rules have put it there, or it is a label, so its escapes are valid
		return text, true
	case hasPlaceholder(text):
		return "", false
	case to == intoHost:
		return strings.ToLower(query.Decode(text)), true
	}
	return text, text == string(escape.AppendQuery(nil, text))
}

// withoutCaptures replaces the placeholders for captures in text by a mark without an index, and
// appends their Machines to captures. Equal captures of two branches have different indexes, so the
// texts could not be compared otherwise.
func (r *runner) withoutCaptures(text string, captures *[]regular.Machine) string {
	if !hasPlaceholder(text) {
		return text
	}
	return placeholders.ReplaceAllStringFunc(text, func(placeholder string) string {
		v, _ := r.valueOf(placeholder)
		if v.capture == nil {
			return placeholder
		}
		*captures = append(*captures, v.capture)
		return openMark + "capture " + strconv.Itoa(int(v.in)) + closeMark
	})
}
