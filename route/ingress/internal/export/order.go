// Package export compares entries with the configuration formats of other
// proxies, which order routes and rewrite paths in their own ways. It tells
// which entries compete for a request, which of them a table tries first, and
// what rules do to the paths that an entry matches.
package export

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// Order returns the indexes of entries in the order in which a table tries them,
// and for each entry its position in that order.
func Order(entries []ingress.Entry, opts *route.Options) (order, rank []int) {
	routes := make([]route.Route[struct{}], len(entries))
	for i := range entries {
		routes[i].Pattern, routes[i].When = entries[i].Pattern, entries[i].When
	}
	order, rank = route.Order(routes, opts), make([]int, len(entries))
	for position, i := range order {
		rank[i] = position
	}
	return order, rank
}

// InOrder returns a copy of rules in the order in which those of a hook run.
func InOrder(rules []rewrite.Rule) []rewrite.Rule {
	return slices.SortedStableFunc(slices.Values(rules), func(a, b rewrite.Rule) int { return cmp.Compare(a.Order, b.Order) })
}

// WiderHosts returns the other host patterns that match all that a canonical
// host pattern matches, the most specific first.
func WiderHosts(host string, anyDepth bool) (wider []string) {
	for pattern := range hostname.Wider(host) {
		oneLabel := wider == nil && !strings.HasPrefix(host, "*.")
		if pattern != host && (pattern == "" || anyDepth || oneLabel) {
			wider = append(wider, pattern)
		}
	}
	return wider
}

// Overlaps holds a score for each of a set of routes, and finds the highest among
// those that share requests with another route. Its operations take time linear
// in the length of the path, however many routes there are.
type Overlaps map[place]int

// A place is a group of the routes of a host, relative to a path.
type place struct {
	host, path string
	group      int
}

const (
	exactAt  = iota // routes for this path alone
	prefixAt        // routes for this path and all below it
	within          // all routes at or below this path
)

// Add adds a route.
func (o Overlaps) Add(host string, p Path, score int) {
	raise := func(at place) {
		if old, ok := o[at]; !ok || old < score {
			o[at] = score
		}
	}
	levels, p := p.levels()
	for _, level := range levels {
		raise(place{host, level, within})
	}
	if p.Exact {
		raise(place{host, p.Text, exactAt})
	} else {
		raise(place{host, p.Text, prefixAt})
	}
}

// Max returns the highest of floor and the scores of the routes of host that
// match one of the paths p.
func (o Overlaps) Max(host string, p Path, floor int) int {
	consider := func(at place) {
		if score, ok := o[at]; ok {
			floor = max(floor, score)
		}
	}
	levels, p := p.levels()
	for _, level := range levels {
		consider(place{host, level, prefixAt})
	}
	if p.Exact {
		consider(place{host, p.Text, exactAt})
	} else {
		consider(place{host, p.Text, within})
	}
	return floor
}

// maxLevels bounds the work for one path. Paths that agree in this many segments
// are assumed to overlap.
const maxLevels = 32

// levels returns the prefixes of p by segment, from "" on, and p cut to the last.
func (p Path) levels() ([]string, Path) {
	levels := []string{""}
	for i := 1; i <= len(p.Text) && len(levels) <= maxLevels; i++ {
		if i == len(p.Text) || p.Text[i] == '/' {
			levels = append(levels, p.Text[:i])
		}
	}
	last := levels[len(levels)-1]
	return levels, Path{last, p.Exact && last == p.Text}
}
