package routehttp_test

import (
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

// patternTable returns a table whose values are their patterns.
func patternTable(t *testing.T, patterns ...route.Pattern) *route.Table[route.Pattern] {
	t.Helper()
	var routes []route.Route[route.Pattern]
	for _, p := range patterns {
		routes = append(routes, route.Route[route.Pattern]{Pattern: p, Value: p})
	}
	table, err := route.NewTable(routes, nil)
	require.NoError(t, err)
	return table
}

func itself(p route.Pattern) route.Pattern { return p }

func TestPatternAgreesWithServeMux(t *testing.T) {
	for template, target := range map[route.Pattern]string{
		{Path: "/users/{id}"}:                      "/users/7",
		{Path: "/caf%C3%A9/{id}/files/{rest...}"}:  "/caf%c3%a9/a%2Fb%20c/files/x/y%25",
		{Path: "/users/{id}/{rest...}"}:            "/%75sers/a+b/",
		{Host: "example.com", Path: "/docs/{id}/"}: "/docs/1/2",
		{Host: "example.com", Path: "/users/{$}"}:  "/users/",
	} {
		want, mux := httptest.NewRequest("GET", target, nil), http.NewServeMux()
		mux.Handle(template.Host+template.Path, http.NotFoundHandler())
		mux.ServeHTTP(httptest.NewRecorder(), want)

		template.Type = route.Template
		original := httptest.NewRequest("GET", target, nil)
		_, rewritten, err := routehttp.RouteWithPattern(patternTable(t, template), nil, itself, nil, original)
		require.NoError(t, err)
		for _, got := range []*http.Request{original, rewritten} {
			assert.Equal(t, want.Pattern, got.Pattern)
			assert.Equal(t, want.PathValue("id"), got.PathValue("id"), target)
			assert.Equal(t, want.PathValue("rest"), got.PathValue("rest"), target)
		}
	}
}

func TestNamedGroupsOfALongPathThatTheLookupDidNotRead(t *testing.T) {
	p := route.Pattern{Path: `/u/(?P<id>[0-9]+)/`, Type: route.Regex}
	table, err := route.NewTable([]route.Route[route.Pattern]{{Pattern: p, Value: p}}, &route.Options{Regexp: rewrite.RegexpLimits{Budget: 100}})
	require.NoError(t, err)
	_, r, err := routehttp.RouteWithPattern(table, nil, itself, nil, httptest.NewRequest("GET", "/u/42/"+strings.Repeat("a", 1<<20), nil))
	require.NoError(t, err)
	require.Equal(t, "42", r.PathValue("id"))
}

// A lookup never runs an expression that matches every path, so only its groups have a budget.
func TestNamedGroupsOfAnExpressionThatMatchesEveryPath(t *testing.T) {
	const slow = `/(?P<rest>(?:a{0,90}b|.)*)`
	for _, c := range []struct {
		expr, rest string
		budget     int
	}{
		{`/(?P<rest>.*)`, "a/b/c", 0},
		{`/(?P<rest>.*)\Q`, "a/b/c", 0},
		{`/(?:%c3%a9/)?(?P<rest>.*)`, "a", 0},
		{slow, strings.Repeat("a", 100_000), 0},
		{slow, strings.Repeat("a", 1000), math.MaxInt},
		// Within instructions × bytes, the groups are found whatever work that takes.
		{`/(?P<rest>(?:[ab]{1,50}\B{87}ac|.)*)`, strings.Repeat("a", 600), 2000},
	} {
		p := route.Pattern{Path: c.expr, Type: route.Regex}
		table, err := route.NewTable([]route.Route[route.Pattern]{{Pattern: p, Value: p}}, &route.Options{Regexp: rewrite.RegexpLimits{Budget: c.budget}})
		require.NoError(t, err)
		path := "/" + c.rest
		if strings.Contains(c.expr, "%") {
			path = "/%C3%A9" + path
		}
		_, r, err := routehttp.RouteWithPattern(table, nil, itself, nil, httptest.NewRequest("GET", path, nil))
		require.NoError(t, err, c.expr)
		assert.True(t, r.PathValue("rest") == c.rest, "%s with the budget %d: got %.20q", c.expr, c.budget, r.PathValue("rest"))
	}
}

func TestNamedGroupsArePathValues(t *testing.T) {
	long := strings.Repeat("a", 1<<20)
	for _, c := range []struct{ expr, target, a, b string }{
		{`/(?P<a>[^/]+)\.json$`, "/may%202026%2Fx%2541.json", "may 2026/x%41", "outer"},
		{`/files/(?<a>.*)/edit(/)?(?P<b>.*)`, "/%66iles/x/%79/edit/z", "x/y", "z"},
		{`/caf%C3%A9/(?P<a>\w+)`, "/caf%c3%a9/%41b", "Ab", "outer"},
		{`/(?P<a>x)(/(?P<b>y))?`, "/x", "x", ""},
		{`/(?:x(?P<a>\d)|y(?P<a>\d))`, "/y2", "2", "outer"},
		{`/(?P<a>..)(?P<b>.*)$`, "/x%20y", "x%", "20y"},
		{`/(?P<a>.*)`, "/" + long, long, "outer"},
		{`/` + strings.Repeat("(a*)", 40) + `(?P<a>.*)`, "/b", "b", "outer"},
		{`/` + strings.Repeat("(a*)", 40) + `(?P<a>.*)`, "/b" + long, "b" + long, "outer"},
		{`/(?P<a>(?:a{0,90}b|.)*)`, "/" + long, "", "outer"},
		{`/(x)`, "/x", "", "outer"},
	} {
		for _, kind := range []route.PathType{route.Regex, route.RegexFirst} {
			original := httptest.NewRequest("GET", c.target, nil)
			original.SetPathValue("b", "outer")
			_, rewritten, err := routehttp.RouteWithPattern(patternTable(t, route.Pattern{Path: c.expr, Type: kind}), nil, itself, nil, original)
			require.NoError(t, err, c.expr)
			for _, got := range []*http.Request{original, rewritten} {
				if a, b := got.PathValue("a"), got.PathValue("b"); a != c.a || b != c.b {
					t.Errorf("%s: got %.20q and %.20q, want %.20q and %.20q", c.expr, a, b, c.a, c.b)
				}
			}
		}
	}
}

func TestPathValuesComeFromThePathThatMatched(t *testing.T) {
	old, users := route.Pattern{Path: "/v1"}, route.Pattern{Path: "/users/{id}", Type: route.Template}
	programs := map[route.Pattern]*rewrite.Program{
		old:   rewrite.MustCompile([]rewrite.Rule{before(rewrite.TrimPathPrefix("/v1"))}, nil),
		users: rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.SetPath("/users/internal")}}, nil),
	}
	rules := func(p route.Pattern) *rewrite.Program { return programs[p] }
	table := patternTable(t, old, users, route.Pattern{})

	_, r, err := routehttp.RouteWithPattern(table, rules, itself, nil, httptest.NewRequest("GET", "/v1/users/7", nil))
	require.NoError(t, err)
	assert.Equal(t, []string{"/users/internal", "/users/{id}", "7"}, []string{r.URL.Path, r.Pattern, r.PathValue("id")})

	_, r, err = routehttp.RouteWithPattern(table, rules, itself, nil, httptest.NewRequest("GET", "/other", nil))
	require.NoError(t, err)
	assert.Equal(t, "/", r.Pattern)

	_, r, err = routehttp.Route(table, rules, nil, httptest.NewRequest("GET", "/users/7", nil))
	require.NoError(t, err)
	assert.Empty(t, r.Pattern+r.PathValue("id"), "Route records nothing")
}

func TestPathValuesOfAnOuterServeMuxAreKept(t *testing.T) {
	behindOuterMux := func() *http.Request {
		r, outer := httptest.NewRequest("GET", "/acme/users/7", nil), http.NewServeMux()
		outer.Handle("/{tenant}/{id}/", http.NotFoundHandler())
		outer.ServeHTTP(httptest.NewRecorder(), r)
		return r
	}
	values := func(r *http.Request) []string { return []string{r.PathValue("tenant"), r.PathValue("id")} }
	inner := route.Pattern{Path: "/acme/users/{id}", Type: route.Template}

	_, r, err := routehttp.RouteWithPattern(patternTable(t, inner), nil, itself, nil, behindOuterMux())
	require.NoError(t, err)
	assert.Equal(t, []string{"acme", "7"}, values(r))

	r, nested := behindOuterMux(), http.NewServeMux()
	nested.Handle(inner.Path, http.NotFoundHandler())
	nested.ServeHTTP(httptest.NewRecorder(), r)
	assert.Equal(t, []string{"", "7"}, values(r))
}

func TestAllocsOfPatterns(t *testing.T) {
	table := patternTable(t, route.Pattern{Path: "/api"}, route.Pattern{Path: "/users/{id}", Type: route.Template}, route.Pattern{Host: "a.example"},
		route.Pattern{Path: "/plain/([0-9]+)", Type: route.Regex}, route.Pattern{Path: "/named/(?P<id>[0-9]+)", Type: route.Regex})
	for target, want := range map[string]float64{"/api/a": 1, "http://a.example/": 2, "/users/7": 3, "/plain/7": 1, "/named/7": 4} {
		first, r := httptest.NewRequest("GET", target, nil), new(http.Request)
		assert.Equal(t, want, testing.AllocsPerRun(100, func() {
			*r = *first
			routehttp.RouteWithPattern(table, nil, itself, nil, r)
		}), target)
	}
}

func TestPatternsOfOtherRoutersAreRefusedUnlessTheyAreEscaped(t *testing.T) {
	status := func(pattern, target string) int {
		h, _ := routehttp.NewHandler(nil, routehttp.On(pattern, http.RedirectHandler("/login", http.StatusFound)))
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", target, nil))
		return w.Code
	}
	escape := strings.NewReplacer("*", "%2A", ":", "%3A")
	for _, path := range []string{"/admin/*", "/admin/**", "/a/*/b", "/files/*rest", "/users/:id", "/users/:id/edit", "/u/:user-id", "/u/:id.json", "/img/*.png", "/a*"} {
		assert.Equal(t, http.StatusInternalServerError, status(path, path), path)
		assert.Equal(t, http.StatusFound, status(escape.Replace(path), path), path)
	}
	for _, path := range []string{"/wiki/Talk:A", "/jobs:cancel", "/a*b", "/:", "/:8080"} {
		assert.Equal(t, http.StatusFound, status(path, path), path)
	}
}
