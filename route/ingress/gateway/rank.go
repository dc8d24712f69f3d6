package gateway

// The rank of regular expressions, which the API leaves to each implementation.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// A ranking scores a match. A higher score is tried first, and the API's rules break ties.
type ranking func(*Match) int

// implementations lists the Gateway implementations whose ranking is known. Each is recognized by
// the beginning of its controllerName or, without the GatewayClass object, by the class's usual name.
var implementations = []struct {
	gatewayClass
	ranking
}{
	{gatewayClass{"eg", "gateway.envoyproxy.io/"}, beforePrefixes},
	{gatewayClass{"cilium", "io.cilium/"}, beforePrefixes},
	{gatewayClass{"contour", "projectcontour.io/"}, beforePrefixes},
	{gatewayClass{"nginx", "gateway.nginx.org/"}, beforePrefixes}, // its order among expressions is assumed
	{gatewayClass{"istio", "istio.io/"}, afterPrefixes},
	{traefik, amongPrefixes},
}

var traefik = gatewayClass{"traefik", "traefik.io/"}

func (c gatewayClass) is(known gatewayClass) bool {
	return strings.HasPrefix(c.controller, known.controller) || c.controller == "" && c.name == known.name
}

// noteSearch reports an expression that matches more paths in Traefik than it does here.
func noteSearch(at field, p PathMatch) {
	ends := strings.HasSuffix(p.Value, "$") || strings.HasSuffix(p.Value, ".*")
	if p.Type == matchRegex && !(strings.HasPrefix(p.Value, "^") && ends) {
		at.Note(CodeMatch, at.in(".path.value").origin(), "Traefik finds this expression anywhere in a path, while here it has to match the whole path: put it between ^ and $")
	}
}

// ranking returns nil for an unknown implementation.
func (c gatewayClass) ranking() ranking {
	for _, known := range implementations {
		if c.is(known.gatewayClass) {
			return known.ranking
		}
	}
	return nil
}

// Rank returns a score by which an implementation orders the matches of a host, the highest
// first. The API's rules break ties. class is the usual name of its GatewayClass, as the
// package documentation lists them. For any other, Rank returns 0 and false.
func (m *Match) Rank(class string) (score int, known bool) {
	if rank := (gatewayClass{name: class}).ranking(); rank != nil {
		return rank(m), true
	}
	return 0, false
}

// beforePrefixes tries exact paths, the longest expression, and then prefixes.
func beforePrefixes(m *Match) int {
	switch m.Path.Type {
	case matchExact:
		return maxPath + 1
	case matchRegex:
		return len(m.Path.Value)
	}
	return 0
}

// afterPrefixes tries the longest expression after all other paths.
func afterPrefixes(m *Match) int {
	if m.Path.Type == matchRegex {
		return len(m.Path.Value)
	}
	return maxPath + 1
}

// amongPrefixes is Traefik's order, where an expression counts like a prefix of its
// length, and conditions add to that length.
func amongPrefixes(m *Match) int {
	score := 100*min(len(m.Method), 1) + 10*len(m.Headers) + len(m.QueryParams)
	switch {
	case m.Path.Type == matchExact:
		return score + 10_000
	case m.Path.Type != matchRegex && len(m.Path.Value) <= len("/"):
		return score
	}
	return score + 1000 + 10*len(m.Path.Value)
}

// apply sets the priorities of the entries on each host that has a regular expression, so that a
// table tries them by their previous priority and then by their score. The priorities stay at or
// below zero, because an entry with a positive one would take the requests of guarded paths.
// A nil ranking changes nothing.
func (score ranking) apply(entries []ingress.Entry, routes map[ingress.Source]*HTTPRoute) {
	type rank struct{ priority, score int }
	hosts := make(map[string]map[rank][]*ingress.Entry)
	for i := range entries {
		if p := &entries[i].Pattern; p.Type == route.Regex && score != nil {
			hosts[p.Host] = make(map[rank][]*ingress.Entry)
		}
	}
	for i := range entries {
		if e := &entries[i]; hosts[e.Pattern.Host] != nil {
			ranks, r := hosts[e.Pattern.Host], rank{e.Pattern.Priority, score(routes[e.Source.Object()].match(e.Source))}
			ranks[r] = append(ranks[r], e)
		}
	}
	for _, ranks := range hosts {
		for i, r := range slices.SortedFunc(maps.Keys(ranks), func(a, b rank) int { return cmp.Or(b.priority-a.priority, b.score-a.score) }) {
			for _, e := range ranks[r] {
				e.Pattern.Priority = -i
			}
		}
	}
}

// match returns the match that an entry was made from.
func (r *HTTPRoute) match(s ingress.Source) *Match {
	if s.Rule < 0 || len(r.Rules[s.Rule].Matches) == 0 {
		return new(Match)
	}
	return &r.Rules[s.Rule].Matches[s.Path]
}

// inferRanking applies Traefik's ranking to the entries of routes without a Gateway, if one
// of them has a Middleware, which no other implementation serves.
func inferRanking(entries []ingress.Entry, routes []*HTTPRoute) {
	isTraefiks := func(f Filter) bool { return f.ExtensionRef != nil && f.ExtensionRef.Group == traefikGroup }
	hasMiddleware := func(r Rule) bool { return slices.ContainsFunc(r.Filters, isTraefiks) }
	if !slices.ContainsFunc(routes, func(r *HTTPRoute) bool { return slices.ContainsFunc(r.Rules, hasMiddleware) }) {
		return
	}
	bySource := make(map[ingress.Source]*HTTPRoute, len(routes))
	for _, r := range routes {
		bySource[r.source()] = r
	}
	ranking(amongPrefixes).apply(entries, bySource)
}
