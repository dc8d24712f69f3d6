package routehttp

// A table decides a tie by the order of its routes. To let a route for HEAD win one with
// GET, it is moved ahead, in a way that changes nothing for other methods.

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/readdress/readdress/route"
)

// An entry is a route in the list from which the table is built.
type entry struct {
	index int // among the caller's routes
	place int // the index to which it is moved
	kind  entryKind
}

// An entryKind orders the entries at one place.
type entryKind int8

const (
	headOnly entryKind = iota
	headCopy           // for HEAD alone, of a route that stays where it is for its other methods
	unmoved
)

// headFirst returns the entries for routes, in order.
func headFirst(routes []route.Route[http.Handler]) []entry {
	entries := make([]entry, 0, len(routes))
	firsts := firstExpressions{}
	for i := range routes {
		front, methods := firsts.front(routes[i].Pattern, i), routes[i].When.Methods
		switch {
		case !slices.Contains(methods, http.MethodHead) || slices.Contains(methods, http.MethodGet):
			entries = append(entries, entry{i, i, unmoved})
		case slices.ContainsFunc(methods, func(method string) bool { return method != http.MethodHead }):
			entries = append(entries, entry{i, i, unmoved}, entry{i, front, headCopy})
		default:
			entries = append(entries, entry{i, front, headOnly})
		}
	}
	slices.SortFunc(entries, func(a, b entry) int {
		return cmp.Or(cmp.Compare(a.place, b.place), cmp.Compare(a.kind, b.kind), cmp.Compare(a.index, b.index))
	})
	return entries
}

// firstExpressions has the index of the first route for each pattern with a regular expression.
type firstExpressions map[route.Pattern]int

// front notes the pattern of route i, and returns how far ahead that may move. Different expressions
// never tie, because their order is their precedence, so one must not pass another.
func (firsts firstExpressions) front(p route.Pattern, i int) int {
	if !isExpression(p.Type) {
		return 0
	}
	p = p.Canonical()
	if _, isKnown := firsts[p]; !isKnown {
		firsts[p] = i
	}
	return firsts[p]
}
