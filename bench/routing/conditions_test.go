package routing

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// conditionsLoop looks up random ones of n routes that differ in the value of a query parameter.
func conditionsLoop(tb testing.TB, by string, n int) measure.Loop {
	routes, values := make([]route.Route[int], n), make(map[string]int, n)
	for i := range routes {
		value := strconv.Itoa(i)
		routes[i] = route.Route[int]{Pattern: route.Pattern{Path: "/index.php", Type: route.Exact}, Value: i}
		routes[i].When.Query, values[value] = []route.Condition{{Name: "p", Value: value}}, i
	}
	find := func(u *rewrite.URL) int { return values[strings.TrimPrefix(u.RawQuery, "p=")] }
	if by == "readdress" {
		table, err := route.NewTable(routes, nil)
		if err != nil {
			tb.Fatal(err)
		}
		find = func(u *rewrite.URL) int { i, _ := table.Match(u, nil); return i }
	}
	random, asked := rand.New(rand.NewPCG(1, 2)), make([]rewrite.URL, 1<<12)
	for i := range asked {
		want := random.IntN(n)
		asked[i] = (rewrite.URL{Path: "/index.php", RawQuery: "p=" + strconv.Itoa(want)})
		if find(&asked[i]) != want {
			tb.Fatalf("%s finds route %d for %v", by, find(&asked[i]), asked[i])
		}
	}
	return func(n int) {
		for i := range n {
			measure.Sink += find(&asked[i%len(asked)])
		}
	}
}

func TestConditions(t *testing.T) {
	conditionsLoop(t, "readdress", 200)
	conditionsLoop(t, "map", 200)
}

func BenchmarkConditions(b *testing.B) {
	for _, n := range []int{10, 1_000, 100_000} {
		for _, by := range []string{"readdress", "map"} {
			measure.Run(b, measure.Name("routes", strconv.Itoa(n), "by", by), func(tb testing.TB) measure.Loop { return conditionsLoop(tb, by, n) })
		}
	}
}
