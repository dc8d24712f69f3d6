package ingress

import (
	"path"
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
	key, list := h.matchOf(g), g.Alternatives()
	if a, ok := g.InCapitals(); ok && g.Source.Kind != "Ingress" { // whose controller may ignore case unasked
		list = append(slices.Clip(list), a)
	}
	if g.isUnserved() && g.Pattern.Type == route.Prefix { // /admin/(.*) passes for the very path of /admin, but lacks that itself
		bare := &overlap.Path{Of: &route.Pattern{Path: g.Pattern.Path, Type: route.Exact}}
		list = append(list, overlap.Alternative{Expr: g.Pattern.Path, Sample: bare})
	}
	for _, a := range list {
		isPaid := h.payForGaps(len(own.equal))
		if !isPaid {
			return
		}
		if allOf(own.equal, func(e *candidate) bool { return e.Covers(a.Sample) }) {
			continue // it fares like the first
		}
		for _, gap := range p.findGaps(h, h.ownPathOf(a, own), a.Sample) {
			if h.closedGaps[gapKey{key, gap.broader}] || h.isExcepted(g, a, gap) {
				continue
			}
			h.gapWork += len(g.Alternatives())
			if part := p.partWithin(gap.broader, g, a); part != nil {
				gap.isOfAlternative = true
				p.closeGap(h, part, gap)
			}
		}
	}
}

// ownPathOf returns own with the routes that were written for one alternative as the equal ones.
func (h *hostRoutes) ownPathOf(a overlap.Alternative, own ownPath) ownPath {
	result := ownPath{g: own.g, scheme: own.scheme}
	spellsIt := func(other overlap.Alternative) bool {
		isSameText := path.Clean(other.Sample.Beginning()) == path.Clean(a.Sample.Beginning())
		return other.Sample.Covers(a.Sample) && (isSameText || own.g.Covers(other.Sample))
	}
	for e := range h.index().Near(a.Sample.Beginning()) {
		h.gapWork++
		if !e.Exposes(own.g.Entry) || !e.Covers(a.Sample) {
			continue
		}
		h.gapWork += len(e.Alternatives())
		if slices.Contains(own.broader, e) && !slices.ContainsFunc(e.Alternatives(), spellsIt) {
			result.broader = append(result.broader, e)
		} else {
			result.equal = append(result.equal, e)
		}
	}
	return result
}

// isExcepted reports whether the exceptions to g leave nothing of an alternative to close in a gap.
func (h *hostRoutes) isExcepted(g *candidate, a overlap.Alternative, gap gap) bool {
	var open []*route.Conditions
	for e := range g.home.index().Near(a.Sample.Beginning()) {
		h.gapWork++
		if g.home != h && e.Covers(a.Sample) && e.isOpenExceptionTo(g, gap.broader) {
			open = append(open, &e.When)
		}
	}
	return !overlap.GetsPast(&gap.when, open)
}

// partsWithin returns the alternatives of an open expression e that lie within g.
func (p *protector) partsWithin(g, e *candidate) (parts []*candidate) {
	seen := make(map[string]bool)
	for _, a := range e.Alternatives() {
		if seen[a.Expr] || !g.Covers(a.Sample) {
			continue
		}
		seen[a.Expr] = true
		if part := p.onlyPart(e, a, g); part != nil {
			parts = append(parts, part)
		}
	}
	return parts
}

// partWithin returns as much of g as a stand-in can close without taking requests that r does not match.
// That is g itself, or only the alternative a, as for /api beside /(admin|api/keys), or else nil.
func (p *protector) partWithin(r, g *candidate, a overlap.Alternative) *candidate {
	if r.coversAlternatives(g) {
		return g
	}
	return p.onlyPart(g, a, r)
}

// onlyPart returns c with only its alternative a, or nil unless outer matches all of that.
func (p *protector) onlyPart(c *candidate, a overlap.Alternative, outer *candidate) *candidate {
	part := *c.Entry
	part.Pattern.Path = a.Expr
	isOutside := func(other overlap.Alternative) bool { return other.Expr == a.Expr && !outer.Covers(other.Sample) }
	isWithin := a.Expr != c.Pattern.Path && !slices.ContainsFunc(c.Alternatives(), isOutside)
	if !isWithin || route.Validate(part.Pattern, route.Conditions{}, p.options) != nil {
		return nil
	}
	return newCandidate(&part, c.home)
}

func (r *candidate) coversAlternatives(c *candidate) bool {
	return allOf(c.Alternatives(), func(a overlap.Alternative) bool { return r.Covers(a.Sample) })
}

func allOf[T any](list []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(list, func(item T) bool { return !holds(item) })
}
