package rewritehttp

// Undoing each rewrite only once, although nested handlers all map the same response back.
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

import (
	"cmp"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/httpedit"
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

	// The new marks are stored only in the end. Otherwise, after Path=/ has become Path=/en, a second cookie with
	// the backend's own Path=/en would look mapped.
	results []markedValue
}

type markedValue struct {
	key  httpcopy.Key
	mark httpcopy.Mark
}

func newMapper(inverse rewrite.Inverse, at place) mapper {
	x := inrewrite.Exchange(inverse)
	record, _ := x.Record.(*httpcopy.Record)
	switch {
	case at == inProxy:
		x.HidesUpstream = true
	case at == inMapHeader && record != nil && !x.InProcess: // it removes nothing, since it cannot change the status
		at = inProxy
	}
	return mapper{inverse: inverse, exchange: x, record: record, place: at, goal: record.Goal()}
}

// mapURL returns the client's form of one URL of a header, or "" if that has to be removed.
func (m *mapper) mapURL(header, url string) string {
	mark := m.markOf(header, url)
	if filled := fillHost(url, m.record); filled != url {
		url, mark.Origin = filled, httpcopy.Finished
	}
	isExempt := inrewrite.Omits(m.inverse, rewrite.MapLocation) || m.leadsBack(url)
	isPublic := httpcopy.Kinds(m.exchange.Public).Has(rewrite.MapLocation)
	switch {
	case isExempt:
		mark = httpcopy.Mark{Path: httpcopy.Finished, Origin: httpcopy.Finished}
	case isPublic:
		mark.Path = httpcopy.Finished
	}

	to, outcome := inrewrite.MapURL(m.restOfURL(m.inverse, mark), url)
	if second, ok := m.secondInverse(mark, outcome); ok {
		to, outcome = inrewrite.MapURL(m.restOfURL(second, mark), url)
	}
	mayRemove := m.exchange.HidesUpstream && !isExempt && outcome != inspect.Explicit
	if mayRemove && (m.wouldShowUpstream(to, mark, outcome) || !isPublic && m.leadsElsewhere(url, to)) {
		return ""
	}
	key, isKept := httpcopy.KeyOf(header, to), isExempt || isPublic
	mark = httpcopy.Mark{Path: m.levelAfter(mark.Path, outcome, isKept), Origin: m.levelAfter(mark.Origin, outcome, isKept)}
	mark.Segments = m.givenSegments(httpcopy.PathOf(url), httpcopy.PathOf(to), outcome)
	m.note(key, mark)
	// A caller may still edit the origin, as from http to https. An unchanged path could also become one of the caller's own.
	if key.PathAlone() != httpcopy.KeyOf(header, url).PathAlone() {
		m.note(key.PathAlone(), httpcopy.Mark{Path: mark.Path, Origin: httpcopy.Unmapped})
	}
	return to
}

// restOfURL returns the variant of v that maps what the mark has left. Explicit mappings apply in any case.
func (m *mapper) restOfURL(v rewrite.Inverse, mark httpcopy.Mark) rewrite.Inverse {
	switch hasPath, hasOrigin := mark.Path <= m.goal, mark.Origin <= m.goal; {
	case hasPath && hasOrigin:
		return v.Without(rewrite.MapLocation)
	case hasPath:
		return inrewrite.KeepingPaths(v, m.record.First().Before)
	case hasOrigin:
		return inrewrite.WithFinalHost(v, withoutDefaultPort(publicURL(m.record)))
	}
	return v
}

// mapCookie is mapURL for a value of Set-Cookie. It also reports whether that comes from a backend's own header.
func (m *mapper) mapCookie(value string) (_ string, isOfBackend bool) {
	const header = "Set-Cookie"
	mark, v := m.markOf(header, value), m.inverse
	keepsPath := inrewrite.Omits(v, rewrite.MapCookiePath) || hasPublicPath(value, httpcopy.Kinds(m.exchange.Public), m.record)
	if keepsPath {
		mark.Path = httpcopy.Finished
	}
	if inrewrite.Omits(v, rewrite.MapCookieDomain) {
		mark.Origin = httpcopy.Finished
	}
	if mark.Path <= m.goal {
		v = v.Without(rewrite.MapCookiePath)
	}
	if mark.Origin <= m.goal {
		v = v.Without(rewrite.MapCookieDomain)
	}

	to, outcome := inrewrite.MapCookie(v, value)
	if second, ok := m.secondInverse(mark, outcome); ok {
		to, outcome = inrewrite.MapCookie(second.Without(rewrite.MapCookieDomain), to)
	}
	isOfBackend = mark.IsOfBackend || m.exchange.HidesUpstream
	mapped := httpcopy.Mark{
		Path:        m.levelAfter(mark.Path, outcome, keepsPath),
		Origin:      min(mark.Origin, m.goal),
		IsOfBackend: isOfBackend,
		Segments:    m.givenSegments(httpcopy.CookieOf(value).Path, httpcopy.CookieOf(to).Path, outcome),
	}
	m.note(httpcopy.KeyOf(header, to), mapped)
	return to, isOfBackend
}

// secondInverse returns the Inverse to try if the place's own has not mapped a path. Both cases are for a mount, say
// /shop, and turn /login into /shop/login.
func (m *mapper) secondInverse(mark httpcopy.Mark, outcome inspect.Outcome) (rewrite.Inverse, bool) {
	mount := m.record.Mount()
	if outcome.IsMapped() || mark.Path <= m.goal || mount == nil {
		return rewrite.Inverse{}, false
	}
	hop := mount.Hop()
	switch {
	// A Forward rule that cannot be undone, such as SetPath, may be for this backend alone, so the prefix is still due.
	case m.place == inProxy && outcome == inspect.Blocked && m.isBehindMount():
		return inverseOfMount(mount, hop), true
	// The value lies outside the target's base path, such as /v2, so it is from this process, as from an ErrorHandler.
	case m.place == inMount && hop != nil && hop.HasBase():
		return inverseOfMount(mount, nil), true
	}
	return rewrite.Inverse{}, false
}

// levelAfter returns the new level of a path or origin. isKept says that this place has been told to leave it alone.
func (m *mapper) levelAfter(level httpcopy.Level, outcome inspect.Outcome, isKept bool) httpcopy.Level {
	// In Mount("/shop", proxy), a Mapping to /enter gives the client /enter. With a Middleware between the two, or on
	// a value that had reached this level before, it is written for the inside of the mount, and gives /shop/enter.
	isForMount := level > m.goal && m.isBehindMount()
	switch {
	case outcome == inspect.Explicit && !isKept && !isForMount:
		return httpcopy.Unmapped
	case outcome.IsMapped(), m.place == inProxy && m.isBehindMount(): // the mount knows no more than its proxy
		return min(level, m.goal)
	}
	return level
}

// isBehindMount reports whether no Middleware has rewritten the request since its mount. If one has, its rule may be
// for one route alone, so the places outside it get to map what this one cannot.
func (m *mapper) isBehindMount() bool { return m.record.Mount().IsLatestRewrite(m.record) }

// givenSegments returns the fewest whole segments at the start of mapped that include the prefix, and with which original
// does not begin. That is /docs if /a has become /docs/a, but /docs/docs if /docs/a has become /docs/docs/a.
func (m *mapper) givenSegments(original, mapped string, outcome inspect.Outcome) string {
	if outcome != inspect.Derived || mapped == original {
		return ""
	}
	end, folder := 0, original+"/"
	for end < min(len(mapped), len(folder)) && mapped[end] == folder[end] {
		end++
	}
	end = max(end, len(mapped)-len(strings.TrimPrefix(mapped, m.inverse.Prefix())))
	return mapped[:end+strings.IndexByte(mapped[end:]+"/", '/')]
}

// leadsElsewhere reports whether a URL with the upstream's address, which this place has turned into to, would pass an
// outer mount unmapped, whose rules would then change its path. After a rule that adds /store, a client who follows /login
// reaches /store/login. After a short link, it reaches /login.
func (m *mapper) leadsElsewhere(url, to string) bool {
	for mount := m.record.Mount().Earlier().Mount(); mount != nil && inrewrite.ShowsUpstream(m.inverse, url); mount = mount.Earlier().Mount() {
		var outcome inspect.Outcome
		to, outcome = inrewrite.MapURL(inverseOfMount(mount, nil), to)
		followed := rewrite.URL{Scheme: mount.Record.Before.Scheme, Host: mount.Record.Before.Host, Path: cmp.Or(httpcopy.PathOf(to), "/")}
		before, _ := mount.Record.Program.Apply(rewrite.BeforeLocation, &followed, nil) // a refusal changes nothing
		after, _ := mount.Record.Program.Apply(rewrite.AfterLocation, &followed, nil)
		if !outcome.IsMapped() && before.Then(after).Changed()&rewrite.PathChanged != 0 {
			return true
		}
	}
	return false
}

// wouldShowUpstream reports whether a URL would still have the upstream's address when it has passed the mounts around
// this place. It can have that even after it has been mapped here, if an outer rule has made it the request's Host.
func (m *mapper) wouldShowUpstream(url string, mark httpcopy.Mark, outcome inspect.Outcome) bool {
	mount := m.record.Mount()
	isDueAtMount := !outcome.IsMapped() && !m.isBehindMount()
	for ; inrewrite.ShowsUpstream(m.inverse, url); mount, isDueAtMount = mount.Earlier().Mount(), true {
		if mount == nil {
			return true
		}
		if isDueAtMount {
			url, _ = inrewrite.MapURL(m.restOfURL(inverseOfMount(mount, mount.Hop()), mark), url)
		}
		if earlier := mount.Earlier(); earlier != nil && !earlier.IsOfMount() && earlier.Client().Host != mount.Record.Before.Host {
			return false // a Middleware has set that Host, and a writer that this place cannot see may undo that
		}
	}
	return false
}

// markOf ignores the marks at a proxy. It is the first place, so they are from an attempt before a retry.
func (m *mapper) markOf(header, value string) httpcopy.Mark {
	if m.place == inProxy {
		return httpcopy.Mark{Path: httpcopy.Unmapped, Origin: httpcopy.Unmapped}
	}
	return m.record.MarkOf(httpcopy.KeyOf(header, value))
}

func (m *mapper) note(key httpcopy.Key, mark httpcopy.Mark) {
	isLastPlace := m.place == inMount && m.goal == httpcopy.Finished
	if m.record != nil && !isLastPlace {
		m.results = append(m.results, markedValue{key, mark})
	}
}

func (m *mapper) storeMarks() {
	for _, result := range m.results {
		m.record.SetMark(result.key, result.mark)
	}
}

// leadsBack reports whether url is the request's Referer and one of the client's own URLs, as when a handler sends
// the client back to its last page. A URL with a host may differ in its query and fragment.
func (m *mapper) leadsBack(url string) bool {
	page := httpcopy.WithoutTail(url)
	isSamePage := page == httpcopy.WithoutTail(m.exchange.Referer) && strings.Contains(page, "://")
	if url != m.exchange.Referer && !isSamePage {
		return false
	}
	if m.record == nil { // the gateway passes only a Referer that counts
		return true
	}
	return liesBelow(url, prefixOf(m.record)) || httpedit.SharesFirstSegment(url, m.record.First().Before.Path)
}

// mapEach maps those URLs in a value that are due. Its receiver is a copy, which the closure moves to the heap,
// so it returns the results.
func (m mapper) mapEach(h mappedHeader, value string) (string, []markedValue) {
	to := inrewrite.EditURLs(h.name, value, func(url, relations string) string {
		header := h.name + pageRelation(relations) // so that a link which turns a page shares its mark with no other kind
		if h.isPassive && !m.isDue(header, url, header != "Link") {
			if !strings.Contains(url, "//") { // a mark of its own keeps it from taking that of another link's path
				m.note(httpcopy.KeyOf(header, url), m.markOf(header, url))
			}
			return url
		}
		return m.mapURL(header, url)
	})
	return to, m.results
}

// isDue reports whether a URL of a passive header is to be mapped. It is if it has the upstream's address, or if an earlier
// place has begun to map it. One that clients follow is due too, unless its writer has known a prefix that is still to be added.
func (m *mapper) isDue(header, url string, isFollowed bool) bool {
	if inrewrite.ShowsUpstream(m.inverse, url) || m.markOf(header, url).Origin != httpcopy.Unmapped {
		return true
	}
	isDue := isFollowed && !hasSegments(httpcopy.PathOf(url), m.inverse.Prefix())
	for outer := m.record.Mount().Earlier(); isDue && outer != nil; outer = outer.Mount().Earlier() {
		isDue = !hasSegments(httpcopy.PathOf(url), inverseOf(outer, outer.Client(), rewrite.URL{Path: outer.NewPath}, nil).Prefix())
	}
	return isDue
}
