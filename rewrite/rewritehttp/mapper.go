package rewritehttp

// Nested handlers all map the same response back, and keep this invariant: each rewrite between a value's writer and the
// client is undone on it once, the innermost first.
//
// Take Mount("/shop", Mount("/en", proxy)), where the backend redirects to /login. Three "places" see that Location.
// Each has an Inverse that undoes the rewrites from there outwards, up to and including that of the nearest mount (a
// Handler or Mount). The number of rewrites that are left then is the place's goal. A place maps a value unless its
// mark says that it has reached that level, and then marks the result:
//
//	place                        goal   finds                makes
//	the proxy's ModifyResponse   1      /login, unmarked     /en/login, level 1
//	the ResponseWriter of /en    1      /en/login, level 1   no change
//	the ResponseWriter of /shop  0      /en/login, level 1   /shop/en/login, level 0
//
// A value has one level for its path, and one for its origin, which is the scheme and host, or a cookie's Domain.
// Whoever wants one of them left alone, as Public and Inverse.Without do, gives it the level 0 at once.
//
// This file has what all kinds of values share. The others are mapper_url.go, mapper_cookie.go and mapper_link.go for each
// kind, mapper_hidden.go for the URLs that have to be removed, and mapper_marks.go for finding a value's mark.

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// A place is where a response is mapped.
type place uint8

const (
	inMapHeader place = iota // a handler's call of MapHeader
	inProxy                  // ModifyResponse, or a proxy's call of MapHeader
	inWriter                 // a ResponseWriter that the user has made
	inMount                  // the ResponseWriter of a mount
)

// A mapper maps the header of one response at one place.
type mapper struct {
	inverse  rewrite.Inverse
	exchange inspect.Exchange
	record   *httpcopy.Record // from which the Inverse was made, or nil
	place    place
	goal     httpcopy.Level

	omitsCookiePaths, omitsCookieDomains bool // as Inverse.Without has asked

	// The results are stored only in the end. Otherwise, after Path=/ has become Path=/en, a second cookie with
	// the backend's own Path=/en would look mapped.
	marks   markReader
	results []httpcopy.Marked
}

func newMapper(inverse rewrite.Inverse, at place) mapper {
	x := inrewrite.Exchange(inverse)
	record, _ := x.Record.(*httpcopy.Record)
	switch {
	case at == inProxy:
		x.HidesUpstream = true
	case at == inMapHeader && record != nil && !x.InProcess: // a proxy has called MapHeader, which cannot send a 502, and so hides no upstream
		at = inProxy
	}
	m := mapper{inverse: inverse, exchange: x, record: record, place: at, goal: record.Goal()}
	m.omitsCookiePaths, m.omitsCookieDomains = inrewrite.Omits(inverse, rewrite.MapCookiePath), inrewrite.Omits(inverse, rewrite.MapCookieDomain)
	if at != inProxy { // a proxy is the first place, so any marks that it finds are from an earlier attempt
		m.marks.latest = record.Marks()
	}
	return m
}

// secondInverse returns the Inverse to try if the place's own has not mapped a path, or nil. It undoes nothing but the
// rewrite of the nearest mount, say /shop, and so turns /login into /shop/login.
func (m *mapper) secondInverse(mark httpcopy.Mark, outcome inspect.Outcome) *rewrite.Inverse {
	mount := m.record.Mount()
	if outcome.IsMapped() || mark.Path <= m.goal || mount == nil {
		return nil
	}
	hop := mount.Hop()
	switch {
	// A Forward rule that cannot be undone, such as SetPath, may be for this backend alone, so the prefix is still due.
	case m.place == inProxy && outcome == inspect.Blocked && m.isDirectlyBehindMount():
		return new(inverseOfMount(mount, hop))
	// The value lies outside the target's base path, such as /v2, so it is from this process, as from an ErrorHandler.
	case m.place == inMount && hop != nil && hop.HasBase():
		return new(inverseOfMount(mount, nil))
	}
	return nil
}

// levelAfter returns the new level of a path or origin. isKept says that this place has been told to leave it alone.
func (m *mapper) levelAfter(level httpcopy.Level, outcome inspect.Outcome, isKept bool) httpcopy.Level {
	// In Mount("/shop", proxy), a Mapping to /enter gives the client /enter. With a Middleware between the two, or on
	// a value that had reached this level before, it is written for the inside of the mount, and gives /shop/enter.
	isForClient := level > m.goal && m.isDirectlyBehindMount()
	switch {
	case outcome == inspect.Explicit && !isKept && !isForClient:
		return httpcopy.Unmapped // so that the mount maps it
	case outcome.IsMapped(), m.place == inProxy && m.isDirectlyBehindMount(): // the mount knows no more than its proxy
		return min(level, m.goal)
	}
	return level
}

// isDirectlyBehindMount reports whether no Middleware has rewritten the request since its mount. If one has, its rule may be
// for one route alone, so the places outside it get to map what this one cannot.
func (m *mapper) isDirectlyBehindMount() bool { return m.record.Mount().IsLatestRewrite(m.record) }

// hasLaterPlace reports whether anybody may read the results.
func (m *mapper) hasLaterPlace() bool {
	return m.record != nil && (m.place != inMount || m.goal != httpcopy.Finished)
}

func (m *mapper) note(header, from, to string, mark httpcopy.Mark, outcome inspect.Outcome) {
	if m.hasLaterPlace() {
		m.results = append(m.results, httpcopy.Marked{Header: header, From: from, To: to, Mark: mark, IsDerived: outcome == inspect.Derived})
	}
}
