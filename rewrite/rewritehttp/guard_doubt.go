package rewritehttp

// The requests that Guard and GuardExcept check whatever their paths are.

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/text/escape"
)

// mayLeadAnywhere reports whether the beginning of u.Path says nothing about the page that u reaches.
func mayLeadAnywhere(u *url.URL) bool {
	return !hasPath(u) || hasTwoPaths(u) || hasControlByte(u.Path) || mayClimb(u.Path)
}

// hasPath is false for a target such as x:admin or "*", and for what http.StripPrefix leaves when it cuts
// a segment. A proxy sends something other than Path for those.
func hasPath(u *url.URL) bool { return u != nil && u.Opaque == "" && strings.HasPrefix(u.Path, "/") }

// hasTwoPaths reports whether a middleware has changed Path and forgotten RawPath, by which chi routes.
// A RawPath that begins with %2F counts too, since a proxy puts another slash before it.
func hasTwoPaths(u *url.URL) bool {
	return u.RawPath != "" && (u.RawPath[0] != '/' || !httpcopy.DecodesTo(u.RawPath, u.Path))
}

// mayReachBelow reports whether a request for a folder may act on all that is in it, as WebDAV's DELETE, COPY
// and PROPFIND do. It lists the methods that do not, so that an unknown one is checked.
func mayReachBelow(r *http.Request) bool {
	switch r.Method {
	case "", http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodOptions:
		return false
	}
	return true
}

// destination is the header with the second URL of WebDAV's COPY and MOVE.
const destination = "Destination"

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
