package route_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

func ExamplePattern_Params() {
	routes := []route.Route[int]{
		{Pattern: route.Pattern{Path: "/users/{id}/files/{rest...}", Type: route.Template}, Value: 0},
		{Pattern: route.Pattern{Path: "/users/me/files/{rest...}", Type: route.Template}, Value: 1},
	}
	table, _ := route.NewTable(routes, nil)
	for _, path := range []string{"/users/42/files/2024/cv.pdf", "/users/me/files/cv.pdf"} {
		if i, ok := table.Lookup("example.com", path); ok {
			fmt.Println(routes[i].Pattern.Path)
			for name, value := range routes[i].Pattern.Params(path) {
				fmt.Printf("  %s = %s\n", name, value)
			}
		}
	}
	// Output:
	// /users/{id}/files/{rest...}
	//   id = 42
	//   rest = 2024/cv.pdf
	// /users/me/files/{rest...}
	//   rest = cv.pdf
}

func ExamplePattern_Param() {
	p := route.Pattern{Path: "/cities/{name}", Type: route.Template}
	escaped := p.Param("/cities/New%20York", "name")
	name, _ := url.PathUnescape(escaped)
	fmt.Println(escaped, "is", name)
	// Output: New%20York is New York
}

func template(path string) route.Pattern { return route.Pattern{Path: path, Type: route.Template} }

func randomTemplate(r *rand.Rand, literals []string) (path string) {
	for i := range r.IntN(4) {
		path += "/" + pick(r, []string{pick(r, literals), fmt.Sprintf("{%c%d}", 'p'+r.IntN(2), i)})
	}
	return path + pick(r, []string{"/", "/{$}", "/{rest...}", "/{last}", "/" + pick(r, literals), "/" + pick(r, literals)})
}

// register reports whether mux accepts a pattern. It refuses one that overlaps
// another without being more or less specific.
func register(mux *http.ServeMux, pattern string, h http.HandlerFunc) (ok bool) {
	defer func() { ok = recover() == nil }()
	mux.Handle(pattern, h)
	return true
}

func TestTemplatesAgainstServeMux(t *testing.T) {
	testsize.SkipRace(t)
	literals, hits := []string{"a", "b", "ab", "a-rather-long-literal-segment", "a-rather-l%6Fng-literal-segment", "%61", "a%2Fb", "a%2fb", "%C3%A9"}, 0
	for seed := range uint64(200) {
		r := testseed.Rand(t, seed, 3)
		var routes []route.Route[int]
		mux, want := http.NewServeMux(), 0
		for range r.IntN(80) {
			next := route.Route[int]{Pattern: template(randomTemplate(r, literals)), Value: len(routes)}
			method := pick(r, []string{"", "", "GET ", "POST "})
			next.When.Methods = strings.Fields(method)
			if register(mux, method+next.Pattern.Path, func(http.ResponseWriter, *http.Request) { want = next.Value }) {
				routes = append(routes, next)
			}
		}
		table, err := route.NewTable(routes, nil)
		if err != nil || len(table.Shadows()) > 0 {
			t.Fatalf("error %v and shadows %v for\n%v", err, table.Shadows(), table)
		}
		for range 50 {
			path := ""
			for range 1 + r.IntN(4) {
				path += "/" + pick(r, literals)
			}
			path += pick(r, []string{"", "", "/"})
			req, w := httptest.NewRequest(pick(r, []string{"GET", "POST"}), path, nil), httptest.NewRecorder()
			mux.ServeHTTP(w, req)
			if w.Code/100 == 3 {
				continue // a table does not redirect to the path with a final slash
			}
			got, ok := table.Match(&rewrite.URL{Path: path}, &fakeRequest{method: req.Method})
			if ok != (w.Code == http.StatusOK) || ok && got != want {
				t.Fatalf("%s %s: route %d, %v; ServeMux chooses %q\n%v", req.Method, path, got, ok, req.Pattern, table)
			}
			if !ok {
				continue
			}
			hits++
			for name := range strings.FieldsSeq("p0 p1 p2 q0 q1 q2 last rest $") {
				if value, _ := url.PathUnescape(routes[got].Pattern.Param(path, name)); value != req.PathValue(name) {
					t.Fatalf("%s on %s: %s is %q, want %q", req.Pattern, path, name, value, req.PathValue(name))
				}
			}
		}
	}
	if hits < 5000 {
		t.Errorf("only %d requests match", hits)
	}
}

func TestTemplatePrecedence(t *testing.T) {
	ordered := []route.Pattern{
		{Path: "/a/b/c", Type: route.Exact}, {Path: "/a", Type: route.RegexFirst},
		template("/a/b/c"), {Path: "/a/b/c"},
		template("/a/b/{z}"), template("/a/b/"), {Path: "/a/b/", Type: route.TextPrefix}, {Path: "/a/b"},
		template("/a/{y}/c"), template("/a/{y}/{z}"), template("/a/{y...}"), {Path: "/a"},
		template("/{x}/b/c"), template(""), {Path: "/"}, {Path: "/a/b/c", Type: route.Regex},
	}
	for i, want := range ordered {
		var routes []route.Route[route.Pattern]
		for _, p := range slices.Backward(ordered[i:]) {
			routes = append(routes, route.Route[route.Pattern]{Pattern: p, Value: p})
		}
		table, err := route.NewTable(routes, nil)
		if got, _ := table.Lookup("", "/a/b/c"); got != want || err != nil {
			t.Errorf("found %v with error %v, want %v", got, err, want)
		}
	}
}

func TestTemplatesThatDifferInNames(t *testing.T) {
	table, _ := route.NewTable([]route.Route[int]{
		{Pattern: template("/%75/{id}/")},
		{Pattern: template("/u/{name}/{rest...}")},
		{Pattern: template("/u/{user}/"), When: route.Conditions{Methods: []string{"PUT"}}},
	}, nil)
	if got, want := table.Conflicts(), (route.Conflict{Winner: 0, Loser: 1, Witness: rewrite.URL{Path: "/u/x/"}}); len(got) != 1 || got[0] != want {
		t.Errorf("conflicts %v, want %v", got, want)
	}
	const want = "any host: hash\n\tTemplate   /u/{user}/\n\t\troute 2, method PUT\n\tTemplate   /u/{id}/\n\t\troute 0\n"
	if got := table.String(); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestParamsWithoutAMatch(t *testing.T) {
	for _, p := range []route.Pattern{{Path: "/{a}"}, template("/{"), template("}{"), template("/{...}"), template("/a/b/{c}/{d...}")} {
		for _, path := range []string{"", "/", "/x"} {
			if got := maps.Collect(p.Params(path)); strings.Join(slices.Collect(maps.Values(got)), "") != "" {
				t.Errorf("%v on %q: %v", p, path, got)
			}
		}
	}
}

func manyTemplates(n int) (routes []route.Route[uint32]) {
	for i := range n {
		routes = append(routes, route.Route[uint32]{Pattern: template(fmt.Sprintf("/{a_tenant_with_a_very_long_name}/%c%d/{id}/{rest...}", 'a'+i%26, i)), Value: uint32(i)})
	}
	return routes
}

func TestTemplateAllocs(t *testing.T) {
	routes := manyTemplates(100)
	table, _ := route.NewTable(routes, nil)
	for want, r := range routes {
		path := strings.NewReplacer("{", "", "}", "", "...", "").Replace(r.Pattern.Path)
		if n := testing.AllocsPerRun(3, func() {
			if got, ok := table.Lookup("", path); !ok || int(got) != want {
				t.Fatalf("%s: route %d, want %d", path, got, want)
			}
			for name, value := range r.Pattern.Params(path) {
				if value != name || r.Pattern.Param(path, name) != name {
					t.Fatal("a parameter has the wrong value")
				}
			}
		}); n != 0 {
			t.Fatalf("%s: %v allocations", path, n)
		}
	}
}

func TestTemplateWork(t *testing.T) {
	c := cost.NewCounter(t)
	c.Growth("Match", 100, 10_000, 1.5, func(n int) func() { return matching(manyTemplates(n), nil, "", "/acme/h7/42/a/b") })
	c.Linear("NewTable and Shadows", 200, func(n int) func() {
		routes := manyTemplates(n)
		return func() {
			table, _ := route.NewTable(routes, nil)
			table.Shadows()
		}
	})
}
