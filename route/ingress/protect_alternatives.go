package ingress

import (
	"slices"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file closes the other alternatives of a protected expression. Paths are compared by the first
// one, so a host's own /admin counts as its route for the very path of /(admin|metrics). It keeps its
// requests, but those for /metrics must not reach a broader route.

// closeAlternatives closes those of own.g that the equal routes leave to a broader one.
func (p *protector) closeAlternatives(h *hostRoutes, own ownPath) {
	g := own.g
	isWrittenAlike := func(e *candidate) bool { return e.Pattern.Path == g.Pattern.Path && !overlap.IsLiteral(&e.Pattern) }
	if allOf(own.equal, isWrittenAlike) {
		return
	}
	key := h.matchOf(g)
	for _, a := range g.Alternatives() {
		isPaid := h.payForGaps(len(own.equal))
		if !isPaid {
			return
		}
		if allOf(own.equal, func(e *candidate) bool { return e.Covers(a.Sample) }) {
			continue // it fares like the first
		}
		for _, gap := range p.findGaps(h, h.ownPathOf(a, own), a.Sample) {
			if h.closedGaps[gapKey{key, gap.broader}] {
				continue
			}
			h.gapWork += len(g.Alternatives())
			if part := p.partWithin(gap.broader, g, a); part != nil {
				p.closeGap(h, part, gap)
			}
		}
	}
}

// ownPathOf returns own with the routes that were written for one alternative as the equal ones.
func (h *hostRoutes) ownPathOf(a overlap.Alternative, own ownPath) ownPath {
	result := ownPath{g: own.g, scheme: own.scheme}
	isSame := func(other overlap.Alternative) bool { return other.Sample.Compare(a.Sample) == overlap.Same }
	for e := range h.index().Near(a.Sample.Beginning()) {
		h.gapWork++
		if !e.Exposes(own.g.Entry) || !e.Covers(a.Sample) {
			continue
		}
		h.gapWork += len(e.Alternatives())
		if slices.Contains(own.broader, e) && !slices.ContainsFunc(e.Alternatives(), isSame) {
			result.broader = append(result.broader, e)
		} else {
			result.equal = append(result.equal, e)
		}
	}
	return result
}

// partWithin returns as much of g as a stand-in can close without taking requests that r does not match.
// That is g itself, or only the alternative a, as for /api beside /(admin|api/keys), or else nil.
func (p *protector) partWithin(r, g *candidate, a overlap.Alternative) *candidate {
	isWithin := func(other overlap.Alternative) bool { return r.Covers(other.Sample) }
	if allOf(g.Alternatives(), isWithin) {
		return g
	}
	part := *g.Entry
	part.Pattern.Path = a.Expr
	hasWholePart := allOf(g.Alternatives(), func(other overlap.Alternative) bool { return other.Expr != a.Expr || isWithin(other) })
	if !hasWholePart || route.Validate(part.Pattern, route.Conditions{}, p.options) != nil {
		return nil
	}
	return newCandidate(&part, g.home)
}

func allOf[T any](list []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(list, func(item T) bool { return !holds(item) })
}
