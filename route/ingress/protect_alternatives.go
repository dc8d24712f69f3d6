package ingress

import (
	"path"
	"slices"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file closes the other alternatives of a guarded or closed expression g. Paths are compared by sample
// requests, which for an expression come from its first alternative. So the open /admin of a host counts as
// its own route for all of /(admin|metrics), and the requests for /metrics would reach a broader route:
//
//	*.example           /(admin|metrics) (guarded)
//	a.example, before   /admin, /
//	a.example, after    /admin, /(admin|metrics) (closed), /
//
// Each alternative is therefore checked by itself. Its Expr is the expression reduced to that alternative, and
// its Sample a literal path that it matches. The requests that reach a broader route are a gap, and the closed
// copy before that route is a stand-in; protect_gaps.go finds and adds those. A stand-in must not take
// requests that the broader route does not match.

// closeAlternatives closes the alternatives of own.g that h leaves to a route in own.broader. own.samePath are
// the routes of h that were found to have the path of own.g.
func (p *protector) closeAlternatives(h *hostRoutes, own ownPath) {
	g := own.g
	isWrittenAlike := func(e *candidate) bool { return e.Pattern.Path == g.Pattern.Path && !overlap.IsLiteral(&e.Pattern) }
	if allOf(own.samePath, isWrittenAlike) {
		return // h has the very same expression, and so all of its alternatives
	}
	key, list := h.matchOf(g), g.Alternatives()
	// A guarded (?i)/admin also matches /ADMIN, which counts as one more alternative. That is not checked for
	// an Ingress, whose controller may ignore case although the author never asked for it.
	if a, ok := g.InCapitals(); ok && g.Source.Kind != "Ingress" {
		list = append(slices.Clip(list), a)
	}
	// If g is the prefix /admin of an object that is not served, the request /admin is checked too. An open
	// /admin/(.*) counts as having the same path, but does not match that request.
	if g.isUnserved() && g.Pattern.Type == route.Prefix {
		bare := &overlap.Path{Of: &route.Pattern{Path: g.Pattern.Path, Type: route.Exact}}
		list = append(list, overlap.Alternative{Expr: g.Pattern.Path, Sample: bare})
	}
	for _, a := range list {
		isPaid := h.payForGaps(len(own.samePath))
		if !isPaid {
			return
		}
		if allOf(own.samePath, func(e *candidate) bool { return e.Covers(a.Sample) }) {
			continue // the host has routes for it just as for the first alternative, which has been checked
		}
		for _, gap := range p.findGaps(h, h.ownPathOf(a, own), a.Sample) {
			// A stand-in for all of g, which an earlier step may have put there, closes this alternative too.
			if h.closedGaps[gapKey{key, gap.broader}] || h.isExcepted(g, a, gap) {
				continue
			}
			h.gapWork += len(g.Alternatives())
			if part := p.closablePart(gap.broader, g, a); part != nil {
				gap.isOfAlternative = true
				p.closeGap(h, part, gap)
			}
		}
	}
}

// ownPathOf sorts the routes of h anew for the alternative a. A broader route moves to samePath if its author
// meant to open a, as the open /(metrics|health) shows for /metrics.
func (h *hostRoutes) ownPathOf(a overlap.Alternative, own ownPath) ownPath {
	result := ownPath{g: own.g, scheme: own.scheme}
	isWrittenForIt := func(other overlap.Alternative) bool {
		// Matching a is not enough, since /.* does that too. other has to begin like a, or lie within g.
		isSameText := path.Clean(other.Sample.Beginning()) == path.Clean(a.Sample.Beginning())
		return other.Sample.Covers(a.Sample) && (isSameText || own.g.Covers(other.Sample))
	}
	for e := range h.index().Near(a.Sample.Beginning()) {
		h.gapWork++
		if !e.Exposes(own.g.Entry) || !e.Covers(a.Sample) {
			continue
		}
		h.gapWork += len(e.Alternatives())
		if slices.Contains(own.broader, e) && !slices.ContainsFunc(e.Alternatives(), isWrittenForIt) {
			result.broader = append(result.broader, e)
		} else {
			result.samePath = append(result.samePath, e)
		}
	}
	return result
}

// isExcepted reports whether the host of g itself leaves all requests of the gap for the alternative a open,
// through more specific routes. Then there is nothing to close.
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

// alternativesWithin returns a route for each alternative of an open expression e that lies within g.
func (p *protector) alternativesWithin(g, e *candidate) (parts []*candidate) {
	seen := make(map[string]bool)
	for _, a := range e.Alternatives() {
		if seen[a.Expr] || !g.Covers(a.Sample) {
			continue
		}
		seen[a.Expr] = true
		if part := p.reduceTo(e, a, g); part != nil {
			parts = append(parts, part)
		}
	}
	return parts
}

// closablePart returns as much of g as a stand-in can close without taking requests that r does not match: g
// itself, only the alternative a, or nil. If r is /api and g is /(admin|api/keys), that is /api/keys.
func (p *protector) closablePart(r, g *candidate, a overlap.Alternative) *candidate {
	if r.coversAlternatives(g) {
		return g
	}
	return p.reduceTo(g, a, r)
}

// reduceTo returns c with only its alternative a, or nil unless outer matches all of that.
func (p *protector) reduceTo(c *candidate, a overlap.Alternative, outer *candidate) *candidate {
	part := *c.Entry
	part.Pattern.Path = a.Expr
	// Several alternatives can share one Expr, and then outer has to match the samples of them all.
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
