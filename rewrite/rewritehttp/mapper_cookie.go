package rewritehttp

// Mapping one cookie at one place. mapper.go explains places, marks and goals.

import (
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// mapCookie returns the client's form of a value of Set-Cookie, or "" if that has to be removed. It also reports
// whether that comes from a backend's own header.
func (m *mapper) mapCookie(value string) (_ string, isOfBackend bool) {
	const header = "Set-Cookie"
	mark := m.marks.of(header, value)
	if m.defersToProxy(mark) {
		return value, true
	}
	v := m.firstInverse(mark)
	keepsPath := m.omitsCookiePaths || hasPublicPath(value, httpcopy.Kinds(m.exchange.Public), m.record)
	if keepsPath {
		mark.Path = httpcopy.Finished
	}
	if m.omitsCookieDomains {
		mark.Origin = httpcopy.Finished
	}
	if m.isDone(mark.Path) {
		v = v.Without(rewrite.MapCookiePath)
	}
	if m.isDone(mark.Origin) {
		v = v.Without(rewrite.MapCookieDomain)
	}

	to, outcome := inrewrite.MapCookie(v, value)
	if fallback := m.fallbackInverse(mark, outcome); fallback != nil {
		to, outcome = inrewrite.MapCookie(fallback.Without(rewrite.MapCookieDomain), to) // the first try has mapped the Domain
	}
	mark.Path = m.levelAfter(mark.Path, outcome, keepsPath)
	mark.Origin = min(mark.Origin, m.goal) // a Domain is done whatever has become of the Path
	mark.IsOfBackend = m.isOfBackend(mark)
	if !mark.IsCopyDecided && isToken(value) {
		mark.IsCopyDecided = m.decideOnCopy(v, value, to, mark)
	}
	m.note(header, value, to, mark, outcome)
	return to, mark.IsOfBackend
}
