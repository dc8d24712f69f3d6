package route_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

func ExampleTable_Shadows() {
	routes := []route.Route[string]{
		{Pattern: route.Pattern{Path: "/api"}},
		{Pattern: route.Pattern{Path: "/api/v[0-9]+", Type: route.Regex}},
	}
	table, _ := route.NewTable(routes, nil)
	for _, s := range table.Shadows() {
		fmt.Printf("%v loses %s to %v\n", routes[s.Route].Pattern, s.Witness.Path, routes[s.By].Pattern)
	}
	// Output: /api/v[0-9]+ Regex loses /api/v0 to /api Prefix
}

func TestEqualExpressionsAreTriedAtThePlaceOfTheFirst(t *testing.T) {
	for _, kind := range []route.PathType{route.Regex, route.RegexFirst} {
		all := route.Pattern{Path: "/.*", Type: kind}
		table, err := route.NewTable([]route.Route[int]{
			{Pattern: all, When: route.Conditions{Methods: []string{"POST"}}, Value: 0},
			{Pattern: route.Pattern{Path: "/admin", Type: kind}, Value: 1},
			{Pattern: all, Value: 2},
		}, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := table.Lookup("", "/admin"); got != 2 {
			t.Errorf("%v: route %d gets /admin, want 2", kind, got)
		}
		if shadows := table.Shadows(); len(shadows) != 1 || shadows[0].Route != 1 || shadows[0].By != 2 {
			t.Errorf("%v: got the shadows %+v, want route 1 behind route 2", kind, shadows)
		}
	}
}

// checkShadows checks that a shadowed route is not chosen, and that the route
// which covers it matches if it does.
func checkShadows(t *testing.T, routes []route.Route[int], table *route.Table[int], u rewrite.URL, r route.Request, match int) {
	t.Helper()
	matches := func(i int) bool {
		return strings.HasPrefix(u.Path, "/") && refPathMatches(routes[i].Pattern, u.Path) && refConditionsHold(routes[i].When, u, r)
	}
	for _, s := range table.Shadows() {
		if s.Route == match || matches(s.Route) && !matches(s.By) {
			t.Fatalf("%+v does not cover %+v for %v", routes[s.By], routes[s.Route], u)
		}
	}
}

// isShadowed reports whether Shadows finds second when first is tried before it.
func isShadowed(first, second route.Route[int]) bool {
	first.Pattern.Priority = 1
	table, _ := route.NewTable([]route.Route[int]{second, first}, nil)
	shadows := table.Shadows()
	return len(shadows) == 1 && shadows[0].Route == 0 && shadows[0].By == 1
}

// Among these patterns Shadows finds exactly those that no short path reaches.
func TestShadowedPaths(t *testing.T) {
	var patterns []route.Pattern
	for _, path := range []string{"/", "/a", "/a/", "/ab", "/a/b", "/A", "/a%2F"} {
		for _, kind := range []route.PathType{route.Exact, route.Prefix, route.TextPrefix} {
			patterns = append(patterns, route.Pattern{Path: path, Type: kind})
		}
	}
	for expr := range strings.FieldsSeq(`/ /.*$ /a /a$ /a/(.*) /a(/|$) /a(/|$)(.*) /a(/.*)?$ /a(/.*)? /a/?(.*) /(?i)a /(?i)ab$ /(?i)a(/|$) /[ab]+ /a/[ab]+ /[bA]$`) {
		patterns = append(patterns, route.Pattern{Path: expr, Type: route.Regex})
	}
	checkShadowedPaths(t, patterns)
}

func TestShadowedTemplates(t *testing.T) {
	patterns := []route.Pattern{{}, {Path: "/a"}, {Path: "/a/b"}, {Path: "/a/b", Type: route.Exact}, {Path: "/a/", Type: route.TextPrefix}, {Path: "/(?i)a/b$", Type: route.Regex}}
	for path := range strings.FieldsSeq(`/ /{$} /a /a/ /a/{$} /{x} /{x}/ /{x}/{$} /{x}/b /a/{y} /{x}/{y} /a/{y}/{z...}`) {
		patterns = append(patterns, template(path))
	}
	checkShadowedPaths(t, patterns)
}

func checkShadowedPaths(t *testing.T, patterns []route.Pattern) {
	t.Helper()
	paths := texts.UpTo("/", []string{"/", "a", "A", "b", "B", "%2f"}, 4)
	for _, first := range patterns {
		for _, second := range patterns {
			second.Priority = -1
			table, _ := route.NewTable([]route.Route[bool]{{Pattern: first}, {Pattern: second, Value: true}}, nil)
			reached := false
			for i := 0; i < len(paths) && !reached; i++ {
				reached, _ = table.Lookup("", paths[i])
			}
			if shadows := table.Shadows(); reached != (len(shadows) == 0) {
				t.Errorf("%v after %v: reached is %v, and the shadows are %v", second, first, reached, shadows)
			}
		}
	}
}

func TestShadowedConditions(t *testing.T) {
	a := one("a", route.Equals, "1")
	for _, c := range []struct{ wide, narrow route.Conditions }{
		{route.Conditions{}, route.Conditions{Scheme: "http"}},
		{route.Conditions{}, route.Conditions{Methods: []string{"GET"}}},
		{route.Conditions{Methods: []string{"PUT", "GET"}}, route.Conditions{Methods: []string{"GET"}}},
		{route.Conditions{Headers: a}, route.Conditions{Headers: a, Query: a}},
		{route.Conditions{Query: a}, route.Conditions{Cookies: a, Query: a}},
		{route.Conditions{Cookies: a}, route.Conditions{Cookies: a, Headers: a}},
	} {
		wide, narrow := route.Route[int]{When: c.wide}, route.Route[int]{When: c.narrow}
		if !isShadowed(wide, narrow) || isShadowed(narrow, wide) {
			t.Errorf("want %+v to cover %+v, and not the reverse", c.wide, c.narrow)
		}
	}
}

func TestWorkOfShadowsAndPriorities(t *testing.T) {
	c := cost.NewCounter(t)
	c.Linear("Shadows", 100, func(n int) func() {
		var routes []route.Route[int]
		for i := range n {
			routes = append(routes,
				route.Route[int]{Pattern: route.Pattern{Path: fmt.Sprintf("/[ab]%d/", i), Type: route.RegexFirst}},
				route.Route[int]{Pattern: route.Pattern{Path: fmt.Sprintf("/c%d", i), Priority: -i}},
				route.Route[int]{When: route.Conditions{Query: one("a", route.Equals, fmt.Sprint(i))}})
		}
		table, _ := route.NewTable(routes, nil)
		return func() { table.Shadows() }
	})
	c.Growth("Lookup", 100, 5000, 1.5, func(n int) func() {
		table := prioritised(t, n)
		return func() {
			for range 10_000 {
				table.Lookup("a", "/app7/x")
			}
		}
	})
}
