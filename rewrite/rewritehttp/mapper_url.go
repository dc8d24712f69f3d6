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
	if url != written { // it has got the client's own host, which must not be mapped again
		mark.Origin = httpcopy.Finished
	}
	isExempt := inrewrite.Omits(m.inverse, rewrite.MapLocation) || m.leadsBack(url)
	isPublic := httpcopy.Kinds(m.exchange.Public).Has(rewrite.MapLocation)
	switch {
	case isExempt:
		mark = httpcopy.Mark{Path: httpcopy.Finished, Origin: httpcopy.Finished}
	case isPublic:
		mark.Path = httpcopy.Finished
	}

	to, outcome := inrewrite.MapURL(m.inverseForRest(m.inverse, mark), url)
	if second := m.secondInverse(mark, outcome); second != nil {
		to, outcome = inrewrite.MapURL(m.inverseForRest(*second, mark), url)
	}
	mayRemove := m.exchange.HidesUpstream && !isExempt && outcome != inspect.Explicit // see mapper_hidden.go
	if mayRemove && (m.wouldShowUpstream(to, mark, outcome) || !isPublic && m.leadsElsewhere(url, to)) {
		return ""
	}
	isKept := isExempt || isPublic
	mark = httpcopy.Mark{Path: m.levelAfter(mark.Path, outcome, isKept), Origin: m.levelAfter(mark.Origin, outcome, isKept)}
	m.note(header, url, to, mark, outcome)
	return to
}

// inverseForRest returns the variant of v that maps what the mark has left. Explicit mappings apply in any case.
func (m *mapper) inverseForRest(v rewrite.Inverse, mark httpcopy.Mark) rewrite.Inverse {
	switch isPathDone, isOriginDone := mark.Path <= m.goal, mark.Origin <= m.goal; {
	case isPathDone && isOriginDone:
		return v.Without(rewrite.MapLocation)
	case isPathDone:
		return inrewrite.KeepingPaths(v, m.record.First().Before)
	case isOriginDone:
		return inrewrite.WithFinalHost(v, withoutDefaultPort(publicURL(m.record)))
	}
	return v
}

// leadsBack reports whether url is the request's Referer and one of the client's own URLs, as when a handler sends
// the client back to its last page. A URL with a host may differ in its query and fragment.
func (m *mapper) leadsBack(url string) bool {
	page := withoutTail(url)
	isSamePage := page == withoutTail(m.exchange.Referer) && strings.Contains(page, "://")
	if url != m.exchange.Referer && !isSamePage {
		return false
	}
	if m.record == nil { // the gateway passes only a Referer that counts
		return true
	}
	return liesBelow(url, prefixOf(m.record)) || httpedit.SharesFirstSegment(url, m.record.First().Before.Path)
}
