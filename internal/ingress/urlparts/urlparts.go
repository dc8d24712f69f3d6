// Package urlparts has the regular expression, and the templates for it, with which a redirect
// replaces whole parts of a URL. Conversions write that form, and proofs recognise it.
package urlparts

import "regexp"

// Pattern captures the scheme, host, port, path and query of a URL.
const Pattern = `^(https?)://([^/]+?)(:[0-9]*)?(/[^?]*)(.*)$`

// Parts are those of a template. Each is either the client's own, or literal text. The port has
// its colon, and the query its question mark.
type Parts struct{ Scheme, Host, Port, Path, Query string }

// Own has the client's own parts.
var Own = Parts{"${1}", "${2}", "${3}", "${4}", "${5}"}

// String returns the template.
func (p Parts) String() string { return p.Scheme + "://" + p.Host + p.Port + p.Path + p.Query }

var template = regexp.MustCompile(`^(\$\{1\}|https?)://(\$\{2\}|[a-z0-9.-]+)(\$\{3\}|:[1-9][0-9]*|)(\$\{4\}|/[^$?#]*)(\$\{5\}|)$`)

// Parse splits a template that keeps or replaces each part as a whole, and keeps or drops the query.
func Parse(text string) (Parts, bool) {
	m := template.FindStringSubmatch(text)
	if m == nil {
		return Parts{}, false
	}
	return Parts{m[1], m[2], m[3], m[4], m[5]}, true
}
