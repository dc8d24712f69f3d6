package route_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// Explain tries every route in turn, so it shows what the indexes must find, and
// where a lookup must end because of the budget.
func TestIndexesAgreeWithExplain(t *testing.T) {
	outcomes := map[error]int{}
	for seed := range uint64(150) {
		r := testseed.Rand(t, seed, 2)
		routes := randomRoutes(r)
		for i := range routes {
			p := &routes[i].Pattern
			p.Host = ""
			if r.IntN(3) == 0 || len(p.Path) < 2 {
				p.Path, p.Type = "", pick(r, []route.PathType{route.Regex, route.RegexFirst})
				for range 1 + r.IntN(4) {
					p.Path += pick(r, []string{"/a", "/(?i)a", "/(b|ab)", "/[^/]+/b", "/.*b", "/%2f", "/a(/|$)", "/a.b$", "/long-segment"})
				}
			}
		}
		table, err := route.NewTable(routes, &route.Options{Regexp: rewrite.RegexpLimits{Budget: pick(r, []int{0, 1, 2, 4})}})
		if err != nil {
			t.Fatal(err)
		}
		for range 30 {
			u, req := randomURL(r), randomRequest(r)
			want, wantErr := 0, route.ErrNoRoute
			for c := range table.Explain(&u, req) {
				if c.Code == route.Chosen {
					want, wantErr = c.Route, nil
					break
				} else if c.Code == route.LostBudget {
					wantErr = rewrite.ErrBudget
					break
				}
			}
			if got, _, err := table.Route(&u, req, nil, nil); got != want || !errors.Is(err, wantErr) {
				t.Fatalf("%v: route %d and error %v, want %d and %v\n%v", u, got, err, want, wantErr, table)
			}
			outcomes[wantErr]++
		}
	}
	if min(outcomes[nil], outcomes[route.ErrNoRoute], outcomes[rewrite.ErrBudget]) < 100 {
		t.Errorf("an outcome is hardly tested: %v", outcomes)
	}
}

// An expressionFamily is a host whose expressions differ only in a name.
type expressionFamily struct {
	name, expr, path string
	canaries         bool // each has its own priority and a twin with a condition
}

var expressionFamilies = []expressionFamily{
	{"early", `/%s/(.*)`, "/%s/items/42", false},
	{"late", `/api/v[0-9]+/%s/(.*)`, "/api/v2/%s/items/42", false},
	{"anywhere", `/.*/%s/.*\.png$`, "/static/%s/logo.png", false},
	{"alternatives", `/(en|de|fr)/[^/]+/%s$`, "/de/shop/%s", false},
	{"nginx", `/(?i)%s(/|$)(.*)`, "/%s/Items/42", true},
}

func (f expressionFamily) routes(n int) (routes []route.Route[int], urls []rewrite.URL) {
	for i := range n {
		name := fmt.Sprintf("svc-%x", uint32(i+1)*2654435761)
		p := route.Pattern{Host: "a", Path: fmt.Sprintf(f.expr, name), Type: route.Regex}
		if f.canaries {
			p.Priority = i + 1
			routes = append(routes, route.Route[int]{Pattern: p, When: route.Conditions{Headers: one("X-Canary", route.Equals, "always")}, Value: -1})
		}
		routes = append(routes, route.Route[int]{Pattern: p, Value: i})
		urls = append(urls, rewrite.URL{Host: "a", Path: fmt.Sprintf(f.path, name)})
	}
	return append(routes, route.Route[int]{Pattern: route.Pattern{Host: "a", Priority: -1}, Value: -1}), urls
}

// lookups returns a loop that asks a table of n expressions for one after the other.
func (f expressionFamily) lookups(tb testing.TB, n int) func(times int) {
	routes, urls := f.routes(n)
	table, err := route.NewTable(routes, nil)
	if err != nil {
		tb.Fatal(err)
	}
	req, i := &fakeRequest{method: "GET"}, 0
	return func(times int) {
		for range times {
			i = (i + 377) % n
			if got, ok := table.Match(&urls[i], req); !ok || got != i {
				tb.Fatalf("%v: route %d, want %d", urls[i], got, i)
			}
		}
	}
}

func TestManyExpressionsAllocs(t *testing.T) {
	for _, f := range expressionFamilies {
		loop := f.lookups(t, 100)
		if n := testing.AllocsPerRun(3, func() { loop(100) }); n != 0 {
			t.Errorf("%s: %v allocations", f.name, n)
		}
	}
}

func TestManyExpressionsWork(t *testing.T) {
	c := cost.NewCounter(t)
	for _, f := range expressionFamilies {
		c.Growth(f.name, 10, 1000, 1.5, func(n int) func() {
			loop := f.lookups(t, n)
			return func() { loop(200) }
		})
	}
	c.Linear("NewTable", 100, func(n int) func() {
		routes, _ := expressionFamilies[2].routes(n)
		return func() { _, _ = route.NewTable(routes, nil) }
	})
}

func BenchmarkExpressions(b *testing.B) {
	for _, f := range expressionFamilies {
		cost.Ratio(b, f.name+"/1000 to 10",
			func() func(int) { return f.lookups(b, 10) },
			func() func(int) { return f.lookups(b, 1000) })
		routes, _ := f.routes(1000)
		b.Run(f.name+"/NewTable", func(b *testing.B) {
			for b.Loop() {
				_, _ = route.NewTable(routes, nil)
			}
		})
	}
}

// Ruling the expressions out one by one would take a pass over the long path for each of them.
func TestLongPathIsRefusedIfTheFilterGivesUp(t *testing.T) {
	var patterns []route.Pattern
	for i := range 100 {
		patterns = append(patterns, route.Pattern{Path: fmt.Sprintf(`/(en|s%d)/(.+)/(.+)\.html$`, i), Type: route.Regex})
	}
	table := newTable(t, nil, patterns...)
	for segments, refused := range map[int]bool{6_000: false, 400_000: true} {
		u := rewrite.URL{Path: "/en" + strings.Repeat("/a", segments)}
		_, _, err := table.Route(&u, nil, nil, nil)
		first := slices.Collect(table.Explain(&u, nil))[0]
		if errors.Is(err, rewrite.ErrBudget) != refused || (first.Code == route.LostBudget) != refused {
			t.Errorf("%d segments: error %v, explained as %s", segments, err, first.Code)
		}
	}
}
