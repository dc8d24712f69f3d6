package rewritehttp

// Mapping one URL at one place. mapper.go explains places, marks and goals.

import (
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/httpedit"
	"github.com/readdress/readdress/rewrite"
)

// mapURL returns the client's form of one URL of a header, or "" if that has to be removed. mark is what earlier places
// have left on it.
func (m *mapper) mapURL(header, written string, mark httpcopy.Mark) string {
	url := fillHost(written, m.record)
	if m.defersToProxy(mark) && url == written {
		return written
	}
	if url != written { // it has got the client's own host, which must not be mapped again
		mark.Origin = httpcopy.Finished
	}
	keepsWholeURL := inrewrite.Omits(m.inverse, rewrite.MapLocation) || m.isOwnReferer(url)
	isPathPublic := httpcopy.Kinds(m.exchange.Public).Has(rewrite.MapLocation)
	switch {
	case keepsWholeURL:
		mark = httpcopy.Mark{Path: httpcopy.Finished, Origin: httpcopy.Finished}
	case isPathPublic:
		mark.Path = httpcopy.Finished
	}

	to, outcome := inrewrite.MapURL(m.withoutDoneParts(m.firstInverse(mark), mark), url)
	if fallback := m.fallbackInverse(mark, outcome); fallback != nil {
		to, outcome = inrewrite.MapURL(m.withoutDoneParts(*fallback, mark), url)
	}
	mayRemove := m.exchange.HidesUpstream && !keepsWholeURL && outcome != inspect.Explicit // see mapper_hidden.go
	if mayRemove && (m.wouldShowUpstream(to, mark, outcome) || (!isPathPublic && m.leadsElsewhere(url, to))) {
		return ""
	}
	isKept := keepsWholeURL || isPathPublic
	mark.Path = m.levelAfter(mark.Path, outcome, isKept)
	mark.Origin = m.levelAfter(mark.Origin, outcome, isKept)
	mark.IsOfBackend = m.isOfBackend(mark)
	m.note(header, url, to, mark, outcome)
	return to
}

// withoutDoneParts returns a variant of v that leaves a path or origin alone if it is done. A user's Mappings still apply.
func (m *mapper) withoutDoneParts(v rewrite.Inverse, mark httpcopy.Mark) rewrite.Inverse {
	switch isPathDone, isOriginDone := m.isDone(mark.Path), m.isDone(mark.Origin); {
	case isPathDone && isOriginDone:
		return v.Without(rewrite.MapLocation)
	case isPathDone:
		return inrewrite.KeepingPaths(v, m.record.First().Before)
	case isOriginDone:
		return inrewrite.WithFinalHost(v, withoutDefaultPort(publicURL(m.record)))
	}
	return v
}

// isOwnReferer reports whether url is the request's Referer and one of the client's own URLs, as when a handler sends
// the client back to its last page. A URL with a host may differ in its query and fragment.
func (m *mapper) isOwnReferer(url string) bool {
	page := withoutTail(url)
	isSamePage := page == withoutTail(m.exchange.Referer) && strings.Contains(page, "://")
	if url != m.exchange.Referer && !isSamePage {
		return false
	}
	if m.record == nil { // that is the gateway, which has compared the first segments already
		return true
	}
	return liesBelow(url, prefixOf(m.record)) || httpedit.SharesFirstSegment(url, m.record.First().Before.Path)
}
