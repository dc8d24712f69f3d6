package ingress

import (
	"path"
	"slices"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file closes the other alternatives of a guarded or closed expression g. Here a.example means to open
// /admin, but its / would also take /metrics to the guarded Service:
//
//	*.example           /(admin|metrics) (guarded)
//	a.example, before   /admin, /
//	a.example, after    /admin, /(admin|metrics) (closed), /
//
// The usual comparison of paths misses that, because it judges an expression by its first alternative. So
// closeAlternatives checks each one. The requests that reach a broader route are a gap, and the closed copy
// before that route is a stand-in; protect_gaps.go finds and adds those. A stand-in must not take requests that
// the broader route does not match.
//
// The Expr of an alternative is the expression reduced to it, and its Sample is a literal path that it matches.

// closeAlternatives closes the alternatives of own.g that h leaves to a broader route. In the example,
// own.samePath holds the /admin of h, and own.broader its /.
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
			continue // a is like /admin: the own routes match it, and have been checked for gaps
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

// ownPathOf divides the open routes of h that match the alternative a, such as /metrics, into the two lists of
// an ownPath. A route of own.broader, such as /, stays there. But it moves to samePath if its author meant to
// open a, as with /(metrics|health).
func (h *hostRoutes) ownPathOf(a overlap.Alternative, own ownPath) ownPath {
	result := ownPath{g: own.g, scheme: own.scheme}
	isWrittenForIt := func(other overlap.Alternative) bool {
		// other is an alternative of a route of h. That it matches a shows no intent, since /.* does that too.
		// It also has to begin with the same text as a, or lie within g.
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
