package rewritehttp

// Repairing a URL without a host. If a middleware has set only r.URL.Scheme, a handler that redirects to
// its own URL writes https:///other.example/, in which a browser takes the first segment for the host.

import (
	"strings"

	"github.com/readdress/readdress/internal/httpcopy"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
)

// fillHost gives the client's host to the URLs in a value that have none. It returns that host if it has
// done so, or if a place further inside has. Outside a mount, it leaves them as they are.
func (m *mapper) fillHost(h mappedHeader, value string, noted httpcopy.NoteKind) (filled, host string) {
	wasFilled := noted.Has(httpcopy.HostFilled)
	if !wasFilled && (m.mount == nil || !mayLackHost(h, value)) {
		return value, ""
	}
	host = withoutDefaultPort(m.record.BeforeBalancer(m.record.First().Client))
	filled, changed := h.method(inrewrite.FillingHost(host), value)
	if filled == "" || !changed && !wasFilled { // an invalid value is removed later
		return value, ""
	}
	return filled, host
}

// mapFilled takes the last two steps of mapValue for the results of fillHost. A rule may have changed the
// host since, so this and the outer places have to be told that the URL is still theirs to map.
func (m mapper) mapFilled(h mappedHeader, c class, value, host string) string {
	m.inverse, m.filledHost = inrewrite.WithFinalHost(m.inverse, host), host
	to := m.convert(h, c, value)
	m.tellOuter(h, c, value, to)
	m.record.AddNoteToAll(httpcopy.Note{Kind: httpcopy.HostFilled, Header: h.name, Value: to})
	return to
}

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
