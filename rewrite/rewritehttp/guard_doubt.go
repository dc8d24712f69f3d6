package rewritehttp

// The requests that Guard and GuardExcept check whatever their paths are.

import (
	"net/http"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/httpcopy"
)

// mayLeadAnywhere reports whether the beginning of r.URL.Path says nothing about the page that r reaches.
func mayLeadAnywhere(r *http.Request) bool {
	return !asksForPath(r) || hasTwoPaths(r) || hasControlByte(r.URL.Path) || mayClimb(r.URL.Path)
}

// asksForPath is false for a tunnel, for a target such as x:admin or "*", and for what http.StripPrefix
// leaves when it cuts a segment. A proxy sends something other than Path for those.
func asksForPath(r *http.Request) bool {
	return r.Method != http.MethodConnect && r.URL != nil && r.URL.Opaque == "" && strings.HasPrefix(r.URL.Path, "/")
}

// hasTwoPaths reports whether a middleware has changed Path and forgotten RawPath, by which chi routes.
// A RawPath that begins with %2F counts too, since a proxy puts another slash before it.
func hasTwoPaths(r *http.Request) bool {
	raw := r.URL.RawPath
	return raw != "" && (raw[0] != '/' || !httpcopy.DecodesTo(raw, r.URL.Path))
}

// hasControlByte is a reason to check because NUL can end a path, and parsers of URLs drop tabs and line breaks.
func hasControlByte(path string) bool {
	return strings.ContainsFunc(path, func(c rune) bool { return c < ' ' || c == 0x7F })
}

// mayClimb reports whether a segment of a decoded path begins with two dots. Servers differ in what may
// follow those, as in "..;" and ".. ". Some take a backslash for a slash, and some decode the path again.
func mayClimb(path string) bool {
	var beforeLast, last byte
	for i := 0; i < len(path); {
		c, width := escape.OctetAt(path, i)
		if c == '.' && last == '.' && (beforeLast == '/' || beforeLast == '\\') {
			return true
		}
		beforeLast, last, i = last, c, i+width
	}
	return false
}
