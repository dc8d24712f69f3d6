package route_test

// Templates in which text and parameters share a segment.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/templatetest"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

func templateRoutes(paths ...string) (routes []route.Route[uint32]) {
	for i, path := range paths {
		routes = append(routes, route.Route[uint32]{Pattern: template(path), Value: uint32(i)})
	}
	return routes
}

func numberedTemplates(n int, format string) []route.Route[uint32] {
	paths := make([]string, n)
	for i := range paths {
		paths[i] = fmt.Sprintf(format, i)
	}
	return templateRoutes(paths...)
}

func TestPrecedenceOfMixedSegments(t *testing.T) {
	ordered := []route.Pattern{
		template("/v1.tar.gz/a"), {Path: "/v1", Type: route.TextPrefix}, template("/v{n}.gz/{x}"), template("/v{n}/a"), {Path: "/v", Type: route.TextPrefix},
		template("/{n}.tar.gz/{x}"), template("/{n}.{m}.gz/a"), template("/{n}r{m}/a"), template("/{n}.{m}/{x}"), template("/{n}/a"), {Path: "/"},
	}
	for i, want := range ordered {
		var routes []route.Route[route.Pattern]
		for _, p := range slices.Backward(ordered[i:]) {
			routes = append(routes, route.Route[route.Pattern]{Pattern: p, Value: p})
		}
		table, err := route.NewTable(routes, nil)
		if got, _ := table.Lookup("", "/v1.tar.gz/a"); got != want || err != nil {
			t.Errorf("found %v with error %v, want %v", got, err, want)
		}
	}
}

func TestConditionsAndThenOrderDecideATie(t *testing.T) {
	routes := templateRoutes("/{a}.{b}", "/{a}-{b}", "/{a}-{b}", "/{x}.{y}")
	routes[2].When.Methods = []string{"PUT"}
	table, _ := route.NewTable(routes, nil)
	for method, want := range map[string]uint32{"GET": 0, "PUT": 2} {
		if got, _ := table.Match(&rewrite.URL{Path: "/1.2-3"}, &fakeRequest{method: method}); got != want {
			t.Errorf("%s gets route %d, want %d", method, got, want)
		}
	}
	if got := route.Order(routes, nil); !slices.Equal(got, []int{2, 0, 1, 3}) {
		t.Errorf("the order is %v", got)
	}
	want := route.Conflict{Winner: 0, Loser: 3, Witness: rewrite.URL{Path: "/x.x"}}
	if got := table.Conflicts(); len(got) != 1 || got[0] != want {
		t.Errorf("conflicts %v, want %v", got, want)
	}
}

func TestMixedSegmentsAgainstReference(t *testing.T) {
	testsize.SkipRace(t)
	hits, shadowed := 0, 0
	for seed := range uint64(150) {
		r := testseed.Rand(t, seed, 100)
		routes, refs := make([]route.Route[int], 1+r.IntN(60)), []*templatetest.Reference{}
		for i := range routes {
			routes[i] = route.Route[int]{Pattern: template(templatetest.Template(r)), Value: i}
			if i > 0 && r.IntN(5) == 0 {
				routes[i].Pattern = routes[r.IntN(i)].Pattern
			}
			routes[i].Pattern.Priority = int(seed%2) * r.IntN(2)
			routes[i].When.Methods = strings.Fields(pick(r, []string{"", "", "GET", "PUT", "GET PURGE"}))
			refs = append(refs, templatetest.New(routes[i].Pattern.Path))
		}
		order := r.Perm(len(routes))
		slices.SortFunc(order, func(a, b int) int {
			p, q := routes[a], routes[b]
			return cmp.Or(q.Pattern.Priority-p.Pattern.Priority, slices.Compare(refs[a].Rank, refs[b].Rank),
				min(len(q.When.Methods), 1)-min(len(p.When.Methods), 1), a-b)
		})
		table, err := route.NewTable(routes, nil)
		if err != nil {
			t.Fatal(err)
		}
		shadows := table.Shadows()
		shadowed += len(shadows)
		for range 40 {
			u, req := &rewrite.URL{Path: templatetest.Path(r, pick(r, routes).Pattern.Path)}, &fakeRequest{method: pick(r, []string{"GET", "PUT", "PURGE"})}
			want := -1
			for _, i := range slices.Backward(order) {
				_, matches := refs[i].Match(u.Path)
				if methods := routes[i].When.Methods; matches && (len(methods) == 0 || slices.Contains(methods, req.method)) {
					want = i
				}
			}
			got, ok := table.Match(u, req)
			if ok != (want >= 0) || ok && got != want {
				t.Fatalf("%s %s: route %d, %v, want %d\n%v", req.method, u.Path, got, ok, want, table)
			}
			for c := range table.Explain(u, req) {
				_, matches := refs[c.Route].Match(u.Path)
				if (c.Code == route.Chosen) != (c.Route == want) || c.Code != route.LostConflict && (c.Code == route.LostPath) == matches {
					t.Fatalf("%s %s: Explain says %v", req.method, u.Path, c)
				}
			}
			if !ok {
				continue
			}
			hits++
			checkParams(t, refs[got], u.Path)
			if slices.ContainsFunc(shadows, func(s route.Shadow) bool { return s.Route == got }) {
				t.Fatalf("route %d gets %s, but is among %v\n%v", got, u.Path, shadows, table)
			}
		}
	}
	if hits < 3000 || shadowed < 500 {
		t.Errorf("only %d requests match, and %d routes are shadowed", hits, shadowed)
	}
}

// checkParams checks the parameters of a template that matches path, as it is written and in canonical form.
func checkParams(t *testing.T, ref *templatetest.Reference, path string) {
	t.Helper()
	want, _ := ref.Match(path)
	for _, p := range []route.Pattern{template(ref.Template), template(ref.Template).Canonical()} {
		var values []string
		for name, value := range p.Params(path) {
			if name != strings.Trim(ref.Names[len(values)], "{.}") {
				t.Fatalf("%s on %s: the name %q", p.Path, path, name)
			}
			values = append(values, value)
		}
		if !slices.Equal(values, want) {
			t.Fatalf("%s on %s: got %q, want %q", p.Path, path, values, want)
		}
	}
}

func TestCanonicalFormOfAMixedSegment(t *testing.T) {
	if got := template("/%76{a-b}%2e{c}%3aé").Canonical().Path; got != "/v{a-b}.{c}%3A%C3%A9" {
		t.Error(got)
	}
}

func TestShadowsOfMixedSegments(t *testing.T) {
	for _, c := range []struct {
		first    string
		second   route.Pattern
		shadowed bool
	}{
		{"/{n}", template("/{n}.json"), true},
		{"/{a}.{b}", template("/{n}.json"), true},
		{"/{n}.json", route.Pattern{Path: "/a.json", Type: route.Exact}, true},
		{"/{n}.json/", route.Pattern{Path: "/a.json/b"}, true},
		{"/{n}.json", template("/{n}.xml"), false},
		{"/{n}.json", template("/{n}"), false},
		{"/{n}.json", route.Pattern{Path: "/a.json"}, false},
		{"/{n}.json", template("/.{n}json"), false},
		{"/{n}%7D", template("/x{n}"), false},
	} {
		first := route.Pattern{Path: c.first, Type: route.Template, Priority: 1}
		table, _ := route.NewTable([]route.Route[int]{{Pattern: first}, {Pattern: c.second}}, nil)
		if got := len(table.Shadows()) > 0; got != c.shadowed {
			t.Errorf("%s shadows %v: %v", c.first, c.second, got)
		}
	}
}

func TestLintOfMixedSegments(t *testing.T) {
	for want, paths := range [][]string{
		{"/{n}.json", "/{name}:cancel", "/{base}...{head}", "/f(a={a},b='{b}')", "/{a}+{b}", "/{id}/$ref", "/{lat},{lon}", "/a$/{$}", "/:nth-child", "/:{emoji}:", "/{w}*{h}", "/items[{i}]", "/{rest...}"},
		{"/${id}", "/:{id}", "/{path}*", "/{name}.*", "/*.{ext}", "/v*.{ext}", "/{path}+", "/{id}$", "/{id}(.*)",
			"/{rest}...", "/...{rest}", "/{id}(.:format)", "/{id}.:format", "/:{id}.json", "/[{id}]", "/<{id}>", "/{id} ", "/ {id}", "/{path}**"},
	} {
		for _, path := range paths {
			table, err := route.NewTable(templateRoutes(path), nil)
			if found := table.Lint(); err != nil || len(found) != want {
				t.Errorf("%s: error %v and findings %v, want %d", path, err, found, want)
			}
		}
	}
}

func TestLimitOnSiblingsThatDifferOnlyBetweenTheirParameters(t *testing.T) {
	routes := numberedTemplates(65, "/f/v{a}-%d-{b}.json")
	others := templateRoutes("/f/v{x}-0-{y}.json/more", "/f/v{a}-64-{b}.xml", "/f/w{a}-64-{b}.json", "/f/v{a}.json", "/f/v{a}-64-{b}.json")
	others[4].Pattern.Host = "other.example"
	table, err := route.NewTable(append(routes, others...), nil)
	faults, _ := errors.AsType[route.RouteErrors](err)
	if len(faults) != 1 || faults[0].Index != 64 || !strings.Contains(err.Error(), "differs from 64 others at its place only in the text between") {
		t.Errorf("got %v", err)
	}
	if got, _ := table.Lookup("", "/f/v1-63-2.json"); got != 63 {
		t.Errorf("got route %d", got)
	}
}

func TestMixedSegmentsDoNotAllocate(t *testing.T) {
	testsize.SkipRace(t) // a long path needs pooled memory
	routes := templateRoutes("/f/v{a}.{b}-{c}.json/{d}é")
	table, _ := route.NewTable(routes, nil)
	for _, path := range []string{"/f/v1.2-3.json/4%C3%A9", "/%66/%761%2e2-3.jso%6e/4%c3%a9", "/f/v1.2-3.json/" + strings.Repeat("%34", 500) + "%C3%A9"} {
		allocations := testing.AllocsPerRun(5, func() {
			if _, ok := table.Lookup("", path); !ok || routes[0].Pattern.Param(path, "c") != "3" {
				t.Fatal("no match for", path)
			}
		})
		if allocations != 0 {
			t.Errorf("%s: %v allocations", path, allocations)
		}
	}
}

func TestWorkOfMixedSiblings(t *testing.T) {
	c := cost.NewCounter(t)
	for _, format := range []string{"/{x}.ext%d", "/{x}.%d.json", "/v%d-{x}", "/{t}/f%d({x},{y})", "/{x}.{y}:verb%d"} {
		path := strings.NewReplacer("{", "", "}", "").Replace(fmt.Sprintf(format, 7))
		c.Growth("Match "+format, 10, 10_000, 1.5, func(n int) func() { return matching(numberedTemplates(n, format), nil, "", path) })
		c.Linear("NewTable and Shadows "+format, 200, func(n int) func() {
			routes := numberedTemplates(n, format)
			return func() {
				table, _ := route.NewTable(routes, nil)
				table.Shadows()
			}
		})
	}
	c.Linear("a text that nearly occurs everywhere", 200, func(n int) func() {
		p, path := template("/{a}"+strings.Repeat("a", n)+"b"+strings.Repeat("a", n)+"{b}"), "/"+strings.Repeat("%61", 8*n)
		return func() { p.Param(path, "b") }
	})
	c.Growth("tenants of two templates that tie", 100, 10_000, 1.5, func(n int) func() {
		routes := make([]route.Route[uint32], n)
		for i := range routes {
			routes[i].Pattern = template([]string{"/{x}:get", "/{x}:set"}[i%2])
			routes[i].When.Query = []route.Condition{{Name: "tenant", Value: fmt.Sprint(i / 2)}}
		}
		return matching(routes, nil, "", "/7:set")
	})
}
