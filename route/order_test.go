package route_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route"
)

func ExamplePattern_priority() {
	table, _ := route.NewTable([]route.Route[string]{
		{Pattern: route.Pattern{Path: "/", Priority: -1}, Value: "web"},
		{Pattern: route.Pattern{Path: "/v[0-9]+/", Type: route.Regex}, Value: "api"},
		{Pattern: route.Pattern{Path: "/shop/cart", Type: route.Exact}, Value: "cart"},
		{Pattern: route.Pattern{Path: "/shop", Priority: 10}, Value: "maintenance"},
	}, nil)
	for _, path := range []string{"/shop/cart", "/v2/users", "/about"} {
		service, _ := table.Lookup("example.com", path)
		fmt.Println(path, service)
	}
	// Output:
	// /shop/cart maintenance
	// /v2/users api
	// /about web
}

func ExamplePattern_Canonical() {
	fmt.Println(route.Pattern{Host: "Example.COM:8080", Path: "/%61pi/"}.Canonical())
	// Output: example.com/api Prefix
}

func ExampleOrder() {
	routes := []route.Route[string]{
		{Pattern: route.Pattern{Host: "*.example.com", Path: "/"}},
		{Pattern: route.Pattern{Host: "example.com", Path: "/"}},
		{Pattern: route.Pattern{Host: "example.com", Path: "/api/v1"}},
		{Pattern: route.Pattern{Host: "example.com", Path: "/api", Priority: 1}},
	}
	for _, i := range route.Order(routes, nil) {
		fmt.Println(routes[i].Pattern)
	}
	// Output:
	// example.com/api Prefix priority 1
	// example.com/api/v1 Prefix
	// example.com/ Prefix
	// *.example.com/ Prefix
}

func TestFirstMatchInOrderIsWhatTheTableFinds(t *testing.T) {
	opts := &route.Options{TryNextHost: true, AnyDepthWildcard: true}
	for seed := range uint64(200) {
		r := testseed.Rand(t, seed, 2)
		routes := randomRoutes(r)
		table, _ := route.NewTable(routes, opts)
		order := route.Order(routes, opts)
		for range 20 {
			u, req := randomURL(r), randomRequest(r)
			first := slices.IndexFunc(order, func(i int) bool {
				p := routes[i].Pattern
				return strings.HasPrefix(u.Path, "/") && refHostRank(p.Host, u.Host, true) > 0 &&
					refPathMatches(p, u.Path) && refConditionsHold(routes[i].When, u, req)
			})
			if got, ok := table.Match(&u, req); ok != (first >= 0) || ok && got != order[first] {
				t.Fatalf("seed %d, %v: the table finds %d, and the first match is at %d of %v", seed, u, got, first, order)
			}
		}
	}
}

func TestOrderPutsInvalidRoutesLast(t *testing.T) {
	routes := []route.Route[int]{{Pattern: route.Pattern{Host: "*", Path: "x"}}, {}}
	if got := route.Order(routes, nil); !slices.Equal(got, []int{1, 0}) {
		t.Error(got)
	}
}

// prioritised returns a table of one host with n prefixes that all differ in
// priority, and a regular expression among them.
func prioritised(tb testing.TB, n int) *route.Table[int] {
	routes := []route.Route[int]{{Pattern: route.Pattern{Path: "/v[0-9]", Type: route.Regex, Priority: 1}}}
	for i := range n {
		routes = append(routes, route.Route[int]{Pattern: route.Pattern{Path: fmt.Sprintf("/app%d", i), Priority: i}, Value: i})
	}
	table, err := route.NewTable(routes, nil)
	if err != nil {
		tb.Fatal(err)
	}
	return table
}

func TestManyPrioritiesAreHashed(t *testing.T) {
	table := prioritised(t, 5000)
	if dump := table.String(); !strings.HasPrefix(dump, "any host: hash\n\tPrefix     /app4999 priority 4999\n") {
		t.Errorf("%.100s", dump)
	}
	got := 0
	if n := testing.AllocsPerRun(10, func() { got, _ = table.Lookup("a", "/app7/x") }); n != 0 || got != 7 {
		t.Errorf("found %d with %v allocations", got, n)
	}
}

func BenchmarkLookupWithPriorities(b *testing.B) {
	for _, n := range []int{10, 1000, 100_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			table := prioritised(b, n)
			for b.Loop() {
				table.Lookup("example.com", "/app7/users")
			}
		})
	}
}
