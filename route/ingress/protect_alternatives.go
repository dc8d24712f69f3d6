package ingress

import (
	"slices"

	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file closes the other alternatives of a protected expression. Paths are compared by the first
// one, so a host's own /admin counts as its route for the very path of /(admin|metrics). It keeps its
// requests, but those for /metrics must not reach a broader route.

// closeAlternatives closes those of own.g that the equal routes leave to a broader one.
func (p *protector) closeAlternatives(h *hostRoutes, own ownPath, added *additions) {
	g := own.g
	isWrittenAlike := func(e *candidate) bool { return e.Pattern.Path == g.Pattern.Path && !overlap.IsLiteral(&e.Pattern) }
	if allOf(own.equal, isWrittenAlike) {
		return
	}
	for _, path := range g.Alternatives() {
		isPaid := h.payForGaps(len(own.equal))
		if !isPaid {
			return
		}
		if allOf(own.equal, func(e *candidate) bool { return e.Covers(path) }) {
			continue // it fares like the first
		}
		for _, gap := range p.findGaps(h, h.ownPathOf(path, own), path) {
			isNew := added.markGap(h, g, gap)
			if !isNew {
				continue
			}
			h.gapWork += len(g.Alternatives())
			if allOf(g.Alternatives(), gap.broader.Covers) {
				p.closeGap(h, g, gap)
			} else {
				p.closePartialDetour(h, own, gap.broader, added)
			}
		}
	}
}

// ownPathOf returns own with the routes that were written for one alternative as the equal ones.
func (h *hostRoutes) ownPathOf(alternative *overlap.Path, own ownPath) ownPath {
	own.equal = nil
	for e := range h.index().Near(alternative.Beginning()) {
		h.gapWork++
		if e.Exposes(own.g.Entry) && e.Covers(alternative) && !slices.Contains(own.broader, e) {
			own.equal = append(own.equal, e)
		}
	}
	return own
}

// closePartialDetour is for a broader route that matches only some alternatives, as /api does of
// /(admin|api/keys). The stand-in for a gap could take the requests of the equal routes, so this adds an
// ordinary one, to which they are exceptions.
func (p *protector) closePartialDetour(h *hostRoutes, own ownPath, detour *candidate, added *additions) {
	h.gapWork += workPerCopy
	isNew := added.standIns[h.matchOf(own.g)] == nil
	standIn := p.closeDetour(h, own.g, detour, own.scheme, added)
	if isNew {
		// With guards, a later pass of Protect would put it before those routes after all.
		standIn.exceptions, standIn.Policies = own.equal, nil
	}
}

func allOf[T any](list []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(list, func(item T) bool { return !holds(item) })
}
