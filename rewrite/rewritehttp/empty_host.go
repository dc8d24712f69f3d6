package rewritehttp

// Repairing a URL without a host. If a middleware has set only r.URL.Scheme, a handler that redirects to
// its own URL writes https:///other.example/, in which a browser takes the first segment for the host.
//
// Several places, a proxy or writers, may map one response (see nested.go). Inside a mount, the first fills in
// the client's host, and leaves the note HostFilled, so that the later ones keep that host but still add their
// prefixes. With Mount("/shop", Mount("/en", app)) and a request to shop.example:
//
//	app writes              https:///x
//	the inner mount makes   https://shop.example/en/x
//	the outer mount makes   https://shop.example/shop/en/x

import (
	"strings"

	"github.com/readdress/readdress/internal/httpcopy"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
)

// fillHost gives the client's host to the URLs in a value that have none, if this place is inside a mount.
// noted says which notes earlier places have left on the value. host is "" unless the value has been filled, here
// or earlier. It is returned in the second case too, because mapFilled has to accept that host as the upstream's.
func (m *mapper) fillHost(h mappedHeader, value string, noted httpcopy.NoteKind) (filled, host string) {
	wasFilled := noted.Has(httpcopy.HostFilled)
	if !wasFilled && (m.mount == nil || !mayLackHost(h, value)) {
		return value, ""
	}
	host = withoutDefaultPort(m.record.BeforeBalancer(m.record.First().Client)) // the client's, before all rewrites
	filled, changed := h.mapWith(inrewrite.FillingHost(host), value)
	if filled == "" || !changed && !wasFilled { // "" means a control byte, for which the value is removed later
		return value, ""
	}
	return filled, host
}

// mapFilled maps a filled value and leaves notes about the result, as mapValue does for other values. If a
// rule has changed the request's host, the ordinary Inverse would take the client's host for a foreign one
// and leave the path alone. So m, which is a copy, gets an Inverse that accepts this host and keeps it.
func (m mapper) mapFilled(h mappedHeader, c class, value, host string) string {
	m.inverse, m.filledHost = inrewrite.WithFinalHost(m.inverse, host), host
	to := m.convert(h, c, value)
	m.leaveNotes(h, c, value, to)
	m.record.AddNoteToAll(httpcopy.Note{Kind: httpcopy.HostFilled, Header: h.name, Value: to})
	return to
}

// mayLackHost is a quick test for a "://" that no host follows. It is false for cookies.
func mayLackHost(h mappedHeader, value string) bool {
	for found := h.kind == rewrite.MapLocation; found; { // a cookie skips the loop
		_, value, found = strings.Cut(value, "://")
		if found && (value == "" || strings.IndexByte("/?#", value[0]) >= 0) {
			return true
		}
	}
	return false
}
