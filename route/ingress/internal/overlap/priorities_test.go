package overlap_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

func tried(t *testing.T, routes []route.Route[int]) (order []int) {
	table, err := route.NewTable(routes, nil)
	require.NoError(t, err)
	for _, i := range table.All() {
		order = append(order, i)
	}
	return order
}

func TestPrioritiesGiveAnyOrder(t *testing.T) {
	rnd := testseed.Rand(t, 3, 4)
	for range 2000 {
		routes := make([]route.Route[int], 2+rnd.IntN(5))
		for i := range routes {
			r := &routes[i]
			r.Value, r.Pattern.Path = i, []string{"/a", "/b", "/a/b"}[rnd.IntN(3)]
			r.Pattern.Type = []route.PathType{route.Regex, route.Regex, route.RegexFirst, route.Prefix}[rnd.IntN(4)]
			for j := range 1 + rnd.IntN(2) {
				r.When.Headers = append(r.When.Headers, route.Condition{Name: fmt.Sprintf("x%d-%d", i, j), Test: route.Present})
			}
		}
		before, want := tried(t, routes), rnd.Perm(len(routes))
		var patterns []route.Pattern
		for _, i := range want {
			patterns = append(patterns, routes[i].Pattern)
		}
		follows := func(n int) bool { return slices.Index(before, want[n]) > slices.Index(before, want[n-1]) }
		for n, priority := range overlap.Priorities(patterns, follows) {
			routes[want[n]].Pattern.Priority = priority
		}
		require.Equal(t, want, tried(t, routes), "%+v", routes)
	}
}
