package ingress

import (
	"slices"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file closes gaps. A host can have a route of its own for a path that is protected elsewhere,
// such as an open /admin for GET. That route is left alone. But requests that it does not get, such
// as those with POST, can still reach the Service through a broader route. They are a gap.
//
// The remedy is a stand-in with the conditions of both routes, which is tried directly before the broader
// one. If that matches the whole path, the stand-in takes only requests that it would have got. No pattern
// can express the part of a path that /.*\.php matches, so such a route is left to package analysis.

// The search for gaps has a budget of its own, so that it never makes a host pass the other limits.
const (
	freeGapWork    = 64 * workPerCopy
	gapWorkPerWork = 8 // by how much each comparison for the host raises it
)

// payForGaps charges work to that budget, and reports whether it has sufficed.
func (h *hostRoutes) payForGaps(work int) bool {
	h.gapWork += work
	return h.gapWork <= freeGapWork+gapWorkPerWork*h.work
}

// A gap has the requests for the path of a protected route that reach a broader one.
type gap struct {
	broader *candidate
	when    route.Conditions // those of both routes

	isOfAlternative bool // closeAlternatives has found it, so exceptions are judged by all their alternatives too
}

// An ownPath is a protected path for which a host has both routes of its own and broader ones.
type ownPath struct {
	g              *candidate
	scheme         string // empty, or the only one for which g needs a stand-in
	equal, broader []*candidate
}

// findGaps returns the gaps that the equal routes leave to the broader ones. path is that of own.g, or
// one of its alternatives.
func (p *protector) findGaps(h *hostRoutes, own ownPath, path *overlap.Path) (gaps []gap) {
	guarded := own.g.When
	guarded.Scheme = own.scheme
	for _, r := range own.broader {
		if !h.payForGaps(1) {
			break
		}
		spellsPath := r.Pattern.Path == own.g.Pattern.Path // as a Prefix beside an Exact path
		if spellsPath || !overlap.CanMeet(&guarded, &r.When) || !r.Covers(path) {
			continue
		}
		when := overlap.Both(&guarded, &r.When)
		before, size := p.conditionsBefore(h, r, path, own.equal), overlap.Size(&when)
		for _, c := range before {
			size += overlap.Size(c)
		}
		if h.payForGaps(max(1, len(when.Methods))*size) && overlap.GetsPast(&when, before) {
			gaps = append(gaps, gap{broader: r, when: when})
		}
	}
	return gaps
}

// conditionsBefore returns the conditions of the routes that keep requests for a path from r. One
// of the equal routes counts even if it is tried after r, provided that it is no better guarded than r.
func (p *protector) conditionsBefore(h *hostRoutes, r *candidate, path *overlap.Path, equal []*candidate) (before []*route.Conditions) {
	isMovedAhead := func(e *candidate) bool { return e.isProtected() && e.outranks(r) && !p.staysBehind(e, r) }
	for _, e := range equal {
		h.gapWork++
		if r.WeakerThan(e.Entry) && !e.surelyPrecedes(r) && !isMovedAhead(e) {
			continue
		}
		if !e.isConditional() && e.When.Scheme == "" {
			return []*route.Conditions{&e.When} // the usual case, which needs no table
		}
		before = append(before, &e.When)
	}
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

// closeGap gives the broader route a stand-in for a gap beside g. Before that come copies of the route, for
// the requests that somebody meant to be open: the exceptions to g, and the routes of h that it hides.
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
	var meant, guardedBelow []*candidate
	if g.home != h {
		for e := range g.home.index().Near(g.Beginning()) {
			h.gapWork++
			if e.isOpenExceptionTo(g, r) {
				meant = append(meant, e)
			}
		}
	}
	for e := range h.index().Near(g.Beginning()) {
		h.gapWork++
		isHidden := e.rank > r.rank && e.Exposes(g.Entry) && !r.WeakerThan(e.Entry)
		if isHidden && (e.isExceptionTo(g) || g.Compare(&e.Path) == overlap.Same) {
			meant = append(meant, e)
		}
		if isHidden && gap.isOfAlternative {
			h.gapWork += len(e.Alternatives())
			meant = append(meant, p.partsWithin(g, e)...)
		}
		if e.isProtected() && len(e.Beginning()) > len(g.Beginning()) {
			guardedBelow = append(guardedBelow, e)
		}
	}
	if !h.payForGaps((workPerCopy + len(guardedBelow)) * (len(meant) + 1)) {
		return
	}
	for _, e := range meant {
		// A later pass of Protect would take the copy for an exception to such a guard, too.
		isGuarded := slices.ContainsFunc(guardedBelow, func(below *candidate) bool { return below.Covers(&e.Path) })
		isWithin := r.Covers(&e.Path) && (!gap.isOfAlternative || r.coversAlternatives(e))
		if !isGuarded && overlap.CanMeet(&e.When, &gap.when) && isWithin {
			r.putBefore(h.copyOf(e, *r.Entry), overlap.Both(&e.When, &gap.when))
		}
	}
	standIn := h.copyOf(g, Entry{Closed: CodeBypass})
	standIn.standIn(g, r)
	r.putBefore(standIn, gap.when)
	p.report(h, g, r)
}

// putBefore gives c, which is a new route, its conditions and its place directly before r.
func (r *candidate) putBefore(c *candidate, when route.Conditions) {
	c.When = when
	r.forGaps = append(r.forGaps, c)
}
