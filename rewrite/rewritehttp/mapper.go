package rewritehttp

// Nested handlers all map the same response back, and keep this invariant: each rewrite between a value's writer and the
// client is undone on it once, the innermost first.
//
// Take Mount("/shop", Mount("/en", proxy)), where the backend redirects to /login. A "place" is code that maps a response,
// and here three of them see that Location. Each undoes the rewrites from there outwards, up to and including that of the
// nearest mount (a Handler or Mount). A value's "level" is the number of rewrites that are still to be undone on it, and a
// place's "goal" is the level that it leads to. A place maps a value that is above its goal, and marks it with its new level:
//
//	place                        goal   finds                makes
//	the proxy's ModifyResponse   1      /login, unmarked     /en/login, level 1
//	the ResponseWriter of /en    1      /en/login, level 1   no change
//	the ResponseWriter of /shop  0      /en/login, level 1   /shop/en/login, level 0
//
// A value has one level for its path, and one for its origin, which is the scheme and host, or a cookie's Domain.
// Whoever wants one of them left alone, as Public and Inverse.Without do, gives it the level 0 at once.
//
// In Mount("/shop", Handler(nil, nil, proxy)), the proxy looks through the Handler (see httpcopy/look_through.go), and so has
// the goal of /shop. The Handler's writer then maps only the values that the proxy has not decided on.

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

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

	copies []httpcopy.Marked // of tokens, which are still to be added to the header
}

func newMapper(inverse rewrite.Inverse, at place) mapper {
	x := inrewrite.Exchange(inverse)
	record, _ := x.Record.(*httpcopy.Record)
	switch {
	case at == inProxy:
		x.HidesUpstream = true
	case at == inMapHeader && record != nil && !x.InProcess:
		at = inProxy // it maps as ModifyResponse does, but removes no URL, because it cannot send a 502
	}
	m := mapper{inverse: inverse, exchange: x, record: record, place: at, goal: record.Goal()}
	m.omitsCookiePaths = inrewrite.Omits(inverse, rewrite.MapCookiePath)
	m.omitsCookieDomains = inrewrite.Omits(inverse, rewrite.MapCookieDomain)
	if at != inProxy { // a proxy is the first place, so any marks that it finds are from an earlier attempt
		m.marks.latest = record.Marks()
	}
	return m
}

// defersToProxy reports whether this place has to leave a value as it is. A proxy that has looked through the place's mount
// has decided with more knowledge, even if that was to map nothing.
func (m *mapper) defersToProxy(mark httpcopy.Mark) bool {
	return mark.IsOfBackend && m.record.IsLookedThrough()
}

// firstInverse returns the Inverse to try first. It is the place's own, unless that would remove a base path for the second
// time. In Mount("/shop", Handler(nil, nil, proxy)), both mounts know the proxy's base path, say /v2. If the Handler has made
// /v2/a of /v2/v2/a, then /shop must only put its prefix back.
func (m *mapper) firstInverse(mark httpcopy.Mark) rewrite.Inverse {
	isFromInnerMount := mark.Origin != httpcopy.Unmapped // whereas Public marks only a path
	if m.place == inMount && isFromInnerMount && m.record.Mount().Hop().HasBase() {
		return inverseOfMount(m.record.Mount(), nil)
	}
	return m.inverse
}

// fallbackInverse returns the Inverse to try if the place's own has not mapped a path, or nil. It undoes nothing but the
// rewrite of the nearest mount, say /shop, and so turns /login into /shop/login.
func (m *mapper) fallbackInverse(mark httpcopy.Mark, outcome inspect.Outcome) *rewrite.Inverse {
	mount := m.record.Mount()
	if outcome.IsMapped() || m.isDone(mark.Path) || mount == nil {
		return nil
	}
	hop := mount.Hop()
	switch {
	// A Forward rule such as SetPath cannot be undone, but the mount's prefix can still be put back.
	case m.place == inProxy && outcome == inspect.Blocked && m.isDirectlyBehindMount():
		return new(inverseOfMount(mount, hop))
	// A proxy marks the backend's paths as done. So this one, outside the base path such as /v2, is from a local handler.
	case m.place == inMount && hop.HasBase():
		return new(inverseOfMount(mount, nil))
	}
	return nil
}

// isDone reports whether this place has nothing left to do to a path or an origin.
func (m *mapper) isDone(level httpcopy.Level) bool { return level <= m.goal }

// levelAfter returns the new level of a path or origin. isKept says that this place has been told to leave the path alone.
func (m *mapper) levelAfter(level httpcopy.Level, outcome inspect.Outcome, isKept bool) httpcopy.Level {
	actsForMount := isKept || (!m.isDone(level) && m.isDirectlyBehindMount())
	switch {
	case outcome == inspect.Explicit && !actsForMount: // a user's Mapping to /enter names a path inside the mount, which adds /shop
		return httpcopy.Unmapped
	case outcome.IsMapped():
		return min(level, m.goal)
	case m.place == inProxy && m.isDirectlyBehindMount(): // or the mount would take the backend's path for a local one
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

// isOfBackend reports whether a value comes from a backend's own header. Only ModifyResponse and the gateway hide the upstream.
func (m *mapper) isOfBackend(mark httpcopy.Mark) bool {
	return mark.IsOfBackend || m.exchange.HidesUpstream
}

func (m *mapper) note(header, from, to string, mark httpcopy.Mark, outcome inspect.Outcome) {
	if m.hasLaterPlace() {
		m.results = append(m.results, httpcopy.Marked{Header: header, From: from, To: to, Mark: mark, IsDerived: outcome == inspect.Derived})
	}
}
