package route_test

// How the cost of a table grows, and how it compares with its peers.

import (
	"fmt"
	"runtime"
	"runtime/metrics"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

func BenchmarkRatio(b *testing.B) {
	for _, n := range []int{10, 1_000, 10_000, 100_000} {
		patterns := manyHosts(n)
		cost.Ratio(b, fmt.Sprint("floor/", n), runFloor(patterns), runTable(patterns))
	}
	cost.Ratio(b, "ServeMux/1000", runMux(manyHosts(1_000)), runTable(manyHosts(1_000)))
	cost.Ratio(b, "one host/100000 to 1000", runTable(oneHost(1_000)), runTable(oneHost(100_000)))
}

// checkFloor: what is compared does the same.
func checkFloor(t *testing.T, patterns []route.Pattern) {
	t.Helper()
	table, err := route.NewTable(routesOf(patterns), nil)
	if err != nil {
		t.Fatal(err)
	}
	f, hits := newFloor(patterns), 0
	list := newLookups(patterns)
	for i := range asked {
		l := list.at(i)
		got, ok := table.Lookup(l.host, l.path)
		want, found := f.lookup(l.host, l.path)
		if got != want || ok != found {
			t.Fatalf("%v: the table finds %d, %v, the floor %d, %v", l, got, ok, want, found)
		}
		if ok {
			hits++
		}
	}
	if hits < 1<<13 {
		t.Fatalf("only %d hits", hits)
	}
}

func TestFloor(t *testing.T) {
	for _, s := range shapes {
		checkFloor(t, s.patterns(200))
	}
}

// A lookup is linear in the candidates, however the path is spelled. It does not
// depend on the other routes, or on the part of a path that no route reaches.
func TestLookupWork(t *testing.T) {
	c := cost.NewCounter(t)
	c.Growth("routes of one host", 1_000, 100_000, 2, func(n int) func() {
		loop := runTable(oneHost(n))()
		return func() { loop(asked) }
	})
	never := route.Conditions{Methods: []string{"NEVER"}}
	for _, name := range []string{"a", "%61", "%2f"} {
		segment := "/" + name
		for outcome, when := range map[string]route.Conditions{"rejected": never, "accepted": {}} {
			c.Linear(outcome+" prefixes of "+name, 100, func(n int) func() {
				return matching(nestedRoutes(segment, n, when), nil, "a", strings.Repeat(segment, n))
			})
		}
		for _, routes := range []int{10, 100} {
			c.Growth(fmt.Sprintf("a path beyond %d prefixes of %s", routes, name), 1_000, 10_000, 2, func(n int) func() {
				return matching(nestedRoutes(segment, routes, never), nil, "a", strings.Repeat(segment, n))
			})
		}
	}
	for name, patterns := range map[string][]route.Pattern{
		"a prefix":             {{Path: "/api"}},
		"a template":           {{Path: "/api/{id}", Type: route.Template}},
		"an expression":        {{Path: "/api/[0-9]+", Type: route.Regex}},
		"three paths in turns": {{Path: "/"}, {Path: "/api/7", Type: route.Exact}, {Path: "/api/.*", Type: route.Regex}},
	} {
		c.Growth("tenants with priorities on "+name, 30, 3_000, 1.5, func(n int) func() { return findingLastTenant(n, patterns) })
	}
	deep := &route.Options{AnyDepthWildcard: true, TryNextHost: true}
	wildcards := []route.Route[uint32]{{Pattern: route.Pattern{Host: "*.example"}}, {}}
	host := func(n int) func() { return matching(wildcards, deep, strings.Repeat("a.", n), "/") }
	c.Linear("labels of a host", 12, host)
	c.Growth("more labels than a host can have", 60, 10_000, 2.3, host)
}

// tenants is a first-match list of n routes that differ in a header, and take turns with the patterns.
func tenants(n int, patterns ...route.Pattern) []route.Route[uint32] {
	list := make([]route.Route[uint32], n)
	for i := range list {
		list[i] = route.Route[uint32]{Pattern: patterns[i%len(patterns)], Value: uint32(i)}
		list[i].Pattern.Priority = n - i
		list[i].When.Headers = one("X-Tenant", route.Equals, fmt.Sprint(i))
	}
	return list
}

// findingLastTenant returns a function that looks up the last of n tenants, and an unknown one.
func findingLastTenant(n int, patterns []route.Pattern) func() {
	table, _ := route.NewTable(tenants(n, patterns...), nil)
	u := &rewrite.URL{Path: "/api/7"}
	last, unknown := &fakeRequest{headers: map[string]string{"X-Tenant": fmt.Sprint(n - 1)}}, &fakeRequest{headers: map[string]string{"X-Tenant": "none"}}
	return func() {
		for range 1_000 {
			got, _ := table.Match(u, last)
			if _, found := table.Match(u, unknown); got != uint32(n-1) || found {
				panic("wrong route")
			}
		}
	}
}

// nestedRoutes are n routes of a host, each below the one before.
func nestedRoutes(segment string, n int, when route.Conditions) (list []route.Route[uint32]) {
	for i := range n {
		list = append(list, route.Route[uint32]{Pattern: route.Pattern{Host: "a", Path: strings.Repeat(segment, i+1)}, When: when})
	}
	return list
}

// matching returns a function that matches one request often enough to outweigh what
// building the table varies by.
func matching(routes []route.Route[uint32], opts *route.Options, host, path string) func() {
	table, err := route.NewTable(routes, opts)
	if err != nil {
		panic(err)
	}
	u := &rewrite.URL{Host: host, Path: path}
	var r route.Request = &fakeRequest{method: "GET"}
	return func() {
		for range 40 {
			table.Match(u, r)
		}
	}
}

// heap returns the bytes of live objects.
func heap() uint64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

// The limit on growth counts an expression once, so the filter of each host must not spell it out.
func TestMemoryOfOneLargeExpressionOnManyHosts(t *testing.T) {
	testsize.SkipRace(t)
	const hosts, most = 100, 50_000
	var patterns []route.Pattern
	for i := range hosts {
		host := fmt.Sprint("t", i)
		patterns = append(patterns, route.Pattern{Host: host, Path: `/(?:\d\w\d\w){1000}`, Type: route.Regex})
		for j := range 9 { // enough for a filter, and no two hosts have the same list
			patterns = append(patterns, route.Pattern{Host: host, Path: fmt.Sprintf("/x%d/.+", i+j), Type: route.Regex})
		}
	}
	before := heap()
	table, err := route.NewTable(routesOf(patterns), nil)
	if err != nil {
		t.Fatal(err)
	}
	if each := (heap() - before) / hosts; each > most {
		t.Errorf("%d bytes for each host, want at most %d", each, most)
	}
	for pairs, want := range map[int]bool{2000: true, 1999: false} {
		if _, found := table.Lookup("t77", "/"+strings.Repeat("1a", pairs)); found != want {
			t.Errorf("%d pairs: found is %t", pairs, found)
		}
	}
}

// What a table holds beside its text and its values, in bytes a route.
func TestMemoryPerRoute(t *testing.T) {
	testsize.SkipRace(t)
	const n, most = 100_000, 64
	shapes := append(slices.Clone(shapes), shape{"a host for each", hostEach})
	for _, s := range shapes {
		routes := routesOf(s.patterns(n))
		unique := map[string]bool{}
		text := 0
		for _, r := range routes {
			for _, s := range []string{r.Pattern.Host, r.Pattern.Path} {
				if !unique[s] {
					unique[s] = true
					text += len(s)
				}
			}
		}
		unique = nil
		before := heap()
		table, err := route.NewTable(routes, nil)
		if err != nil {
			t.Fatal(err)
		}
		const value = 4
		per := (float64(heap()) - float64(before) - float64(text)) / n
		t.Logf("%s: %.1f bytes a route, of them %d the value", s.name, per, value)
		if per-value > most {
			t.Errorf("%s: %.1f bytes a route, may be %d", s.name, per-value, most)
		}
		runtime.KeepAlive(routes)
		runtime.KeepAlive(table)
	}
}

func hostEach(n int) (list []route.Pattern) {
	for h := range n {
		list = append(list, route.Pattern{Host: fmt.Sprintf("svc%06d.example.com", h), Path: "/"})
	}
	return list
}

func TestNewTableWork(t *testing.T) {
	c, small := cost.NewCounter(t), testsize.Of(t, 1_000, 5_000)
	for _, s := range append(slices.Clone(shapes), shape{"a host for each", hostEach}) {
		c.Growth(s.name, small, 10*small, 14, func(n int) func() {
			routes := routesOf(s.patterns(n))
			return func() {
				if _, err := route.NewTable(routes, nil); err != nil {
					t.Error(err)
				}
			}
		})
	}
	c.Linear("methods of one route", small, func(n int) func() {
		var when route.Conditions
		for i := range n {
			when.Methods = append(when.Methods, fmt.Sprint("METHOD-", i))
		}
		return func() {
			if _, err := route.NewTable([]route.Route[int]{{When: when}}, nil); err != nil {
				t.Error(err)
			}
		}
	})
}

// A large table has few pointers, so it does not slow the garbage collector.
func TestTableIsNotScanned(t *testing.T) {
	const n = 100_000
	scannable := func() int64 {
		runtime.GC()
		runtime.GC()
		sample := []metrics.Sample{{Name: "/gc/scan/heap:bytes"}}
		metrics.Read(sample)
		return int64(sample[0].Value.Uint64())
	}
	before := scannable()
	table, err := route.NewTable(routesOf(manyHosts(n)), nil)
	if err != nil {
		t.Fatal(err)
	}
	if added := scannable() - before; added > 4*n {
		t.Errorf("%d routes add %d bytes for the collector to scan, want at most 4 for each", n, added)
	}
	runtime.KeepAlive(table)
}
