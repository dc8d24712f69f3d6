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
// The Expr of an alternative is the expression with its choices made, and its Sample is a literal path that it
// matches. A large class stays as it is, so the alternatives /va and /vb of /v[a-z] share the Expr /v[a-z].

// closeAlternatives closes the alternatives of competing.g that h leaves to a broader route. In the example,
// competing.samePath holds the /admin of h, and competing.broader its /.
func (p *protector) closeAlternatives(h *hostRoutes, competing competingRoutes) {
	g := competing.g
	isWrittenAlike := func(e *candidate) bool { return e.Pattern.Path == g.Pattern.Path && !overlap.IsLiteral(&e.Pattern) }
	if allOf(competing.samePath, isWrittenAlike) {
		return // h has the very same expression, and so all of its alternatives
	}
	key, list := h.matchOf(g), g.Alternatives()
	// A guarded (?i)/admin also matches /ADMIN, which counts as one more alternative. That is not checked for
	// an Ingress. Its (?i) may come from the controller, and so does not show that /ADMIN was to be guarded.
	if alt, ok := g.InCapitals(); ok && g.Source.Kind != "Ingress" {
		list = append(slices.Clip(list), alt)
	}
	// If g is the prefix /admin of an object that is not served, the request /admin is checked too. An open
	// /admin/(.*) counts as having the same path, but does not match that request.
	if g.isUnserved() && g.Pattern.Type == route.Prefix {
		bare := &overlap.Path{Of: &route.Pattern{Path: g.Pattern.Path, Type: route.Exact}}
		list = append(list, overlap.Alternative{Expr: g.Pattern.Path, Sample: bare})
	}
	for _, alt := range list {
		isPaid := h.payForGaps(len(competing.samePath))
		if !isPaid {
			return
		}
		if allOf(competing.samePath, func(e *candidate) bool { return e.Covers(alt.Sample) }) {
			continue // as for /admin: the own routes of h match alt, and closeDetours has closed their gaps
		}
		for _, gap := range p.findGaps(h, h.competingFor(alt, competing), alt.Sample) {
			// A stand-in for all of g, which an earlier step may have put there, closes this alternative too.
			if h.closedGaps[gapKey{key, gap.broader}] || h.isExcepted(g, alt, gap) {
				continue
			}
			h.gapWork += len(g.Alternatives())
			if part := p.closablePart(gap.broader, g, alt); part != nil {
				gap.isOfAlternative = true
				p.closeGap(h, part, gap)
			}
		}
	}
}

// competingFor divides the open routes of h that match one alternative, such as /metrics. A route counts as
// broader if it is broader than the whole expression, as / is, unless its author meant to open the alternative,
// as with /(metrics|health). All other routes count as having the same path.
func (h *hostRoutes) competingFor(alt overlap.Alternative, competing competingRoutes) competingRoutes {
	result := competingRoutes{g: competing.g, scheme: competing.scheme}
	isWrittenForIt := func(other overlap.Alternative) bool {
		// other is an alternative of a route of h. Matching alt shows no intent, since /.* does that too.
		// It also has to begin with the same text as alt, or lie within g.
		isSameText := path.Clean(other.Sample.Beginning()) == path.Clean(alt.Sample.Beginning())
		return other.Sample.Covers(alt.Sample) && (isSameText || competing.g.Covers(other.Sample))
	}
	for e := range h.index().Near(alt.Sample.Beginning()) {
		h.gapWork++
		if !e.Exposes(competing.g.Entry) || !e.Covers(alt.Sample) {
			continue
		}
		h.gapWork += len(e.Alternatives())
		if slices.Contains(competing.broader, e) && !slices.ContainsFunc(e.Alternatives(), isWrittenForIt) {
			result.broader = append(result.broader, e)
		} else {
			result.samePath = append(result.samePath, e)
		}
	}
	return result
}

// isExcepted reports whether the host of g itself leaves all requests of the gap for alt open, through more
// specific routes. Then there is nothing to close.
func (h *hostRoutes) isExcepted(g *candidate, alt overlap.Alternative, gap gap) bool {
	var open []*route.Conditions
	for e := range g.home.index().Near(alt.Sample.Beginning()) {
		h.gapWork++
		if g.home != h && e.Covers(alt.Sample) && e.isOpenExceptionTo(g, gap.broader) {
			open = append(open, &e.When)
		}
	}
	return !overlap.GetsPast(&gap.when, open)
}

// alternativesWithin returns a route for each alternative of an open expression e that lies within g.
func (p *protector) alternativesWithin(g, e *candidate) (parts []*candidate) {
	seen := make(map[string]bool)
	for _, alt := range e.Alternatives() {
		if seen[alt.Expr] || !g.Covers(alt.Sample) {
			continue
		}
		seen[alt.Expr] = true
		if part := p.reduceTo(e, alt, g); part != nil {
			parts = append(parts, part)
		}
	}
	return parts
}

// closablePart returns as much of g as a stand-in can close without taking requests that r does not match: g
// itself, only its alternative alt, or nil. If r is /api and g is /(admin|api/keys), that is /api/keys.
func (p *protector) closablePart(r, g *candidate, alt overlap.Alternative) *candidate {
	if r.coversAlternatives(g) {
		return g
	}
	return p.reduceTo(g, alt, r)
}

// reduceTo returns c with only its alternative alt, or nil unless outer matches all of that.
func (p *protector) reduceTo(c *candidate, alt overlap.Alternative, outer *candidate) *candidate {
	part := *c.Entry
	part.Pattern.Path = alt.Expr
	// Several alternatives can share one Expr, and then outer has to match the samples of them all.
	isOutside := func(other overlap.Alternative) bool { return other.Expr == alt.Expr && !outer.Covers(other.Sample) }
	isWithin := alt.Expr != c.Pattern.Path && !slices.ContainsFunc(c.Alternatives(), isOutside)
	if !isWithin || route.Validate(part.Pattern, route.Conditions{}, p.options) != nil {
		return nil
	}
	return newCandidate(&part, c.home)
}

func (r *candidate) coversAlternatives(c *candidate) bool {
	return allOf(c.Alternatives(), func(alt overlap.Alternative) bool { return r.Covers(alt.Sample) })
}

func allOf[T any](list []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(list, func(item T) bool { return !holds(item) })
}
