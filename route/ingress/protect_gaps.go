package ingress

import (
	"slices"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file closes gaps. A host h can have a route of its own for a path g that is guarded or closed
// elsewhere. That route is left alone. But the requests that it does not get can still reach the Service
// through a broader route r. They are a gap. Here plain http requests for /admin fall to /:
//
//	*.example           /admin/logo, /admin (guarded)
//	a.example, before   /admin (https only), /
//	a.example, after    /admin (https only), /admin/logo (a copy of /), /admin (closed), /
//
// The remedy is a stand-in: a closed copy of g with the conditions of both g and r, which is tried directly
// before r. An exception to g, which is a more specific open route such as /admin/logo, gets a copy of r.
// findGaps finds the gaps of one path, and closeGap closes each.
//
// No route but r may lose requests to the stand-in, so r has to match the whole path. No pattern can express
// the part of /admin that /.*\.php matches, so such a route is left for package analysis to report.

// The search for gaps has a budget of its own, counted in comparisons of routes. When that is used up, the
// remaining gaps stay open, and the host is not closed. But hasSibling and hasOwnPartsLike, which the search can reach,
// add to hostRoutes.work as they do elsewhere.
const (
	freeGapWork    = 64 * workPerCopy
	gapWorkPerWork = 8 // by how much each of the other comparisons for the host raises the budget
)

func (h *hostRoutes) payForGaps(work int) bool {
	h.gapWork += work
	return h.gapWork <= freeGapWork+gapWorkPerWork*h.work
}

// A gap is the requests for the path of a protected route that reach a broader route.
type gap struct {
	broader *candidate
	when    route.Conditions // the conditions of both routes

	isOfAlternative bool // the gap is in one alternative of an expression; see protect_alternatives.go
}

// competingRoutes are the routes of a host that has both its own routes for the path of g and broader ones.
type competingRoutes struct {
	g                 *candidate
	scheme            string       // empty, or the only one for which g needs a stand-in
	samePath, broader []*candidate // the routes of the host that lead to the Service of g without its guards
}

// findGaps returns the gaps that the routes in competing.samePath leave to those in competing.broader. path is
// the path of competing.g, or one of its alternatives.
func (p *protector) findGaps(h *hostRoutes, competing competingRoutes, path *overlap.Path) (gaps []gap) {
	guardWhen := competing.g.When
	guardWhen.Scheme = competing.scheme
	for _, r := range competing.broader {
		if !h.payForGaps(1) {
			break
		}
		// Skip an open Prefix /admin. It is broader than a guarded Exact /admin, but is meant to open that path.
		hasSameText := r.Pattern.Path == competing.g.Pattern.Path
		if hasSameText || !overlap.CanMeet(&guardWhen, &r.When) || !r.Covers(path) {
			continue
		}
		when := overlap.Both(&guardWhen, &r.When)
		// There is a gap if some request meets the conditions of g and r, but those of no earlier route.
		before, size := p.conditionsBefore(h, r, path, competing.samePath), overlap.Size(&when)
		for _, c := range before {
			size += overlap.Size(c)
		}
		if h.payForGaps(max(1, len(when.Methods))*size) && overlap.GetsPast(&when, before) {
			gaps = append(gaps, gap{broader: r, when: when})
		}
	}
	return gaps
}

// conditionsBefore returns the conditions under which a request for the path is no gap, because a route other
// than r is responsible for it. In the example, that is "https only".
func (p *protector) conditionsBefore(h *hostRoutes, r *candidate, path *overlap.Path, samePath []*candidate) (before []*route.Conditions) {
	// isMovedAhead reports whether Protect will later put e before r.
	isMovedAhead := func(e *candidate) bool { return e.isProtected() && e.outranks(r) && !p.staysBehind(e, r) }
	// The host's own /admin counts even if it is tried after r, because its requests are meant to be open. But
	// if it has a guard that r lacks, it counts only if it comes first.
	for _, e := range samePath {
		h.gapWork++
		if r.WeakerThan(e.Entry) && !e.surelyPrecedes(r) && !isMovedAhead(e) {
			continue
		}
		if !e.isConditional() && e.When.Scheme == "" {
			return []*route.Conditions{&e.When} // the usual case, which needs no table
		}
		before = append(before, &e.When)
	}
	// Any other route counts if it matches the whole path and is tried before r, which means that its rank is lower.
	if !h.isRanked {
		p.rank(h.list, nil)
		h.isRanked = true
	}
	for e := range h.index().Near(path.Beginning()) {
		h.gapWork++
		if (e.rank < r.rank || isMovedAhead(e)) && e.Covers(path) {
			before = append(before, &e.When)
		}
	}
	return before
}

// A gapKey identifies the stand-in for a gap, which all protected routes with the same match share.
type gapKey struct {
	match
	broader *candidate
}

// closeGap puts a stand-in for g before the broader route r of a gap. Before the stand-in come copies of r for
// the paths that have to stay open: the exceptions to g, and the shadowed routes of h. An open /admin/help of h
// is shadowed if it is tried after r, so that r has served its requests so far.
func (p *protector) closeGap(h *hostRoutes, g *candidate, gap gap) {
	r := gap.broader
	key := gapKey{h.matchOf(g), r}
	if h.closedGaps[key] {
		return
	}
	if h.closedGaps == nil {
		h.closedGaps = make(map[gapKey]bool)
	}
	h.closedGaps[key] = true
	// Collect the routes that stay open, and the protected routes of h with longer paths than g.
	var stayOpen, guardedBelow []*candidate
	if g.home != h {
		for e := range g.home.index().Near(g.Beginning()) {
			h.gapWork++
			if e.isOpenExceptionTo(g, r) {
				stayOpen = append(stayOpen, e)
			}
		}
	}
	for e := range h.index().Near(g.Beginning()) {
		h.gapWork++
		isShadowed := e.rank > r.rank && e.Exposes(g.Entry) && !r.WeakerThan(e.Entry) // findGaps has had h ranked
		if isShadowed && (e.isExceptionTo(g) || g.Compare(&e.Path) == overlap.Same) {
			stayOpen = append(stayOpen, e)
		}
		if isShadowed && gap.isOfAlternative {
			h.gapWork += len(e.Alternatives())
			stayOpen = append(stayOpen, p.alternativesWithin(g, e)...)
		}
		if e.isProtected() && len(e.Beginning()) > len(g.Beginning()) {
			guardedBelow = append(guardedBelow, e)
		}
	}
	if !h.payForGaps((workPerCopy + len(guardedBelow)) * (len(stayOpen) + 1)) {
		return
	}
	for _, e := range stayOpen {
		// If h itself guards /admin/keys, an exception /admin/keys/public of another host gets no copy. When
		// protectTable makes its second pass, it would mistake the copy for an exception to that guard of h.
		isGuarded := slices.ContainsFunc(guardedBelow, func(below *candidate) bool { return below.Covers(&e.Path) })
		isWithin := r.Covers(&e.Path) && (!gap.isOfAlternative || r.coversAlternatives(e)) // r matches all of e
		if !isGuarded && overlap.CanMeet(&e.When, &gap.when) && isWithin {
			r.putBefore(h.copyOf(e, *r.Entry), overlap.Both(&e.When, &gap.when))
		}
	}
	standIn := h.copyOf(g, Entry{Closed: CodeBypass})
	standIn.standIn(g, r)
	r.putBefore(standIn, gap.when)
	p.report(h, g, r)
}

func (r *candidate) putBefore(c *candidate, when route.Conditions) {
	c.When = when
	r.insertedBefore = append(r.insertedBefore, c)
}
