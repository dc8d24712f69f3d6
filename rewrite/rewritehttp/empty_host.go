package rewritehttp

// Repairing a URL without a host. If a middleware has set only r.URL.Scheme, a handler that redirects to
// its own URL writes https:///other.example/, in which a browser takes the first segment for the host.

import (
	"strings"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
)

// withHost returns a value of h with host in each http or https URL that has none.
func withHost(h mappedHeader, value, host string) string {
	if !mayLackHost(h, value) {
		return value
	}
	filled, _ := h.method(inrewrite.FillingHost(host), value)
	if filled == "" { // it is invalid, and mapping will remove it
		return value
	}
	return filled
}

// lacksHost reports whether withHost has something to do.
func lacksHost(h mappedHeader, value string) bool { return withHost(h, value, "host") != value }

// mayLackHost is a quick test that rules out ordinary values.
func mayLackHost(h mappedHeader, value string) bool {
	for found := h.kind == rewrite.MapLocation; found; {
		_, value, found = strings.Cut(value, "://")
		if found && (value == "" || strings.IndexByte("/?#", value[0]) >= 0) {
			return true
		}
	}
	return false
}
