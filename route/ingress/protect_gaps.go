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
// The remedy is a stand-in for just those requests, which is tried directly before the broader route.

// A gap has the requests for the path of a protected route that reach a broader one.
type gap struct {
	broader *candidate
	when    route.Conditions // those of both routes
}

// findGaps returns the gaps that the routes of h for the very path of g leave to the broader ones.
// scheme is empty, or the only one for which g needs a stand-in.
func (p *protector) findGaps(h *hostRoutes, g *candidate, scheme string, equal, broader []*candidate) (gaps []gap) {
	guarded := g.When
	guarded.Scheme = scheme
	for _, r := range broader {
		if h.work > maxWork {
			return nil
		}
		when, ok := overlap.Both(guarded, r.When)
		spellsPath := r.Pattern.Path == g.Pattern.Path && overlap.IsLiteral(&r.Pattern) // as a Prefix beside an Exact path
		if !ok || spellsPath {
			continue
		}
		before, size := p.conditionsBefore(h, r, g, equal), overlap.Size(&when)
		for _, c := range before {
			size += overlap.Size(c)
		}
		h.work += max(1, len(when.Methods)) * size
		if h.work <= maxWork && overlap.GetsPast(&when, before) {
			gaps = append(gaps, gap{r, when})
		}
	}
	return gaps
}

// conditionsBefore returns the conditions of the routes that keep requests for the path of g from r. One
// of the equal routes counts even if it is tried after r, provided that it is no better guarded than r.
func (p *protector) conditionsBefore(h *hostRoutes, r, g *candidate, equal []*candidate) (before []*route.Conditions) {
	isMovedAhead := func(e *candidate) bool { return e.isProtected() && e.outranks(r) && !p.staysBehind(e, r) }
	for _, e := range equal {
		h.work++
		if !r.WeakerThan(e.Entry) || e.surelyPrecedes(r) || isMovedAhead(e) {
			before = append(before, &e.When)
		}
	}
	isUnconditional := func(c *route.Conditions) bool { return overlap.Size(c) == 0 && c.Scheme == "" }
	if i := slices.IndexFunc(before, isUnconditional); i >= 0 {
		return before[i : i+1] // the usual case, which needs no table
	}
	if !h.isRanked {
		p.rank(h.list, nil)
		h.isRanked = true
	}
	for e := range h.index().Near(g.Beginning()) {
		h.work++
		relation := g.Compare(&e.Path)
		hasWholePath := relation == overlap.Same || relation == overlap.Narrower
		if hasWholePath && (e.rank < r.rank || isMovedAhead(e)) {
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

// closeGap returns the stand-in for a gap beside g. Before it come copies of the broader route, for the
// requests that somebody meant to be open: the exceptions to g, and the routes of h that it hides.
func (p *protector) closeGap(h *hostRoutes, g *candidate, gap gap) (added []*candidate) {
	r := gap.broader
	meant := slices.Collect(h.exceptionsTo(g, r))
	for e := range h.index().Near(g.Beginning()) {
		h.work++
		isHidden := e.rank > r.rank && e.Exposes(g.Entry) && !r.WeakerThan(e.Entry)
		if isHidden && (e.isExceptionTo(g) || g.Compare(&e.Path) == overlap.Same) {
			meant = append(meant, e)
		}
	}
	for _, e := range meant {
		when, ok := overlap.Both(e.When, gap.when)
		if ok {
			added = append(added, h.repeat(e, *r.Entry).putBefore(r, when))
		}
	}
	standIn := h.repeat(g, Entry{Closed: CodeBypass}).putBefore(r, gap.when)
	standIn.standIn(g, r)
	p.countStandIn(h, g, r)
	return append(added, standIn)
}

// putBefore gives c, which is a new route, its conditions and its place directly before r.
func (c *candidate) putBefore(r *candidate, when route.Conditions) *candidate {
	c.When, c.isPinned = when, true
	r.yieldsTo = append(r.yieldsTo, c)
	return c
}
