package diff

// Corners: single requests that the variants of one route's path do not include.

import (
	"math/rand/v2"
	"regexp/syntax"
	"slices"
	"sync"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route"
)

// maxPairs is how many pairs of routes are searched for a common path.
const maxPairs = 10_000

// corners returns requests for the overlaps and near misses of routes. Each comes with both
// schemes, because one of them may only redirect to the other.
// They have their own random numbers, so that they do not change the other requests.
func corners(routes []*seed, seedNumber uint64) (list []engine.Request) {
	g := &Generator{rng: rand.New(rand.NewPCG(seedNumber, 1)), parsed: make(map[string]*syntax.Regexp)}
	for _, s := range distinct(append(g.overlaps(routes), nearMisses(routes)...)) {
		for _, scheme := range []string{"http", "https"} {
			list = append(list, g.request(s, scheme, s.host, g.path(&s.pattern), "", false))
		}
	}
	return list
}

// overlaps returns seeds for requests that match an expression or a template and
// another route of its host, as /admin/x.png matches \.png$ and /admin. The routes
// take turns, so that a large host does not use up maxPairs.
func (g *Generator) overlaps(routes []*seed) (list []seed) {
	type member struct {
		*seed
		index    int // in its host
		specimen func() specimen
	}
	var open []member
	hosts := make(map[string][]member)
	for _, s := range routes {
		m := member{s, len(hosts[s.host]), sync.OnceValue(func() specimen { return g.specimen(s.pattern) })}
		hosts[s.host] = append(hosts[s.host], m)
		if t := s.pattern.Type; t == route.Regex || t == route.RegexFirst || t == route.Template {
			open = append(open, m)
		}
	}
	for distance, left := 1, maxPairs; len(open) > 0; distance++ {
		open = slices.DeleteFunc(open, func(m member) bool { return distance == len(hosts[m.host]) })
		for _, a := range open {
			left--
			if left < 0 {
				return list
			}
			peers := hosts[a.host]
			b := peers[(a.index+distance)%len(peers)]
			both, ok := a.specimen().cross(b.specimen(), blend)
			if !ok {
				both, ok = a.specimen().cross(b.specimen(), join)
			}
			if ok {
				list = append(list, seed{host: a.host, pattern: route.Pattern{Path: both, Type: route.Exact}, when: combine(a.when, b.when)})
			}
		}
	}
	return list
}

// combine returns conditions for a request that probably meets both a and b.
func combine(a, b route.Conditions) route.Conditions {
	if len(a.Methods) == 0 {
		a.Methods = b.Methods
	}
	a.Headers, a.Cookies, a.Query = slices.Concat(a.Headers, b.Headers), slices.Concat(a.Cookies, b.Cookies), slices.Concat(a.Query, b.Query)
	return a
}

// nearMisses returns seeds that send "" and "0" where a condition has an expression.
// Expressions for "is set" disagree about these two.
func nearMisses(routes []*seed) (list []seed) {
	for _, s := range routes {
		miss := seed{host: s.host, pattern: s.pattern, when: s.when}
		for _, field := range []*[]route.Condition{&miss.when.Headers, &miss.when.Cookies, &miss.when.Query} {
			all := *field
			for _, c := range all {
				if c.Test != route.Matches && c.Test != route.NotMatches {
					continue
				}
				for _, value := range []string{"", "0"} {
					others := slices.DeleteFunc(slices.Clone(all), func(o route.Condition) bool { return o.Name == c.Name })
					*field = append(others, route.Condition{Name: c.Name, Test: route.Equals, Value: value})
					list = append(list, miss)
				}
			}
			*field = all
		}
	}
	return list
}
