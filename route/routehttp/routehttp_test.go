package routehttp_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testurl"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewritetest"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

type service struct {
	name    string
	program *rewrite.Program
}

func rulesOf(s service) *rewrite.Program { return s.program }

func before(a rewrite.Action) rewrite.Rule {
	return rewrite.Rule{Hook: rewrite.BeforeLocation, Action: a}
}

func at(path, name string, rules ...rewrite.Rule) route.Route[service] {
	return route.Route[service]{Pattern: route.Pattern{Path: path}, Value: service{name, rewrite.MustCompile(rules, nil)}}
}

func newTable(tb testing.TB) *route.Table[service] {
	table, err := route.NewTable([]route.Route[service]{
		at("/api", "api",
			rewrite.Rule{Action: rewrite.TrimPathPrefix("/api")},
			rewrite.Rule{Hook: rewrite.Forward, Action: rewrite.SetPath("/forward")}),
		at("/v1", "v1",
			before(rewrite.ReplacePathPrefix("/v1", "/api")),
			rewrite.Rule{Action: rewrite.SetPath("/first")}),
		at("/lost", "lost", before(rewrite.SetPath("/nowhere"))),
		at("/early", "early", before(rewrite.RewritePath("^/early/x(.*)", "/$1"))),
		at("/late", "late", rewrite.Rule{Action: rewrite.RewritePath("^/late/x(.*)", "/$1")}),
		{
			Pattern: route.Pattern{Path: "/api"},
			When:    route.Conditions{Methods: []string{"PUT"}},
			Value:   service{name: "put"},
		},
	}, nil)
	require.NoError(tb, err)
	return table
}

func TestRoute(t *testing.T) {
	table := newTable(t)
	for _, c := range []struct {
		method, target string
		in             *rewrite.Input
		want           string // the route, the new target, and what the upstream's /home is mapped to
	}{
		{"GET", "/api/a%2Fb?x=1;y", nil, "api /a%2Fb?x=1;y /api/home"},
		{"GET", "/%61pi/a", nil, "api /a /%61pi/home"},
		{"GET", "/v1/a", nil, "api /a /v1/home"},
		{"PUT", "/api/a", nil, "put /api/a /home"},
		{"GET", "//api//a", &rewrite.Input{MergeSlashes: true}, "api /a /api/home"},
	} {
		r := httptest.NewRequest(c.method, c.target, nil)
		was := *r.URL
		s, out, err := routehttp.Route(table, rulesOf, c.in, r)
		require.NoError(t, err, c.target)
		h := http.Header{"Location": {"/home"}}
		rewritehttp.MapHeader(h, func() rewrite.Inverse { return rewritehttp.Inverse(out) })
		assert.Equal(t, c.want, s.name+" "+out.URL.RequestURI()+" "+h.Get("Location"))
		assert.Equal(t, was, *r.URL, "the request has changed")
	}
}

func TestRouteFails(t *testing.T) {
	table := newTable(t)
	for target, want := range map[string]error{
		"*":             rewrite.ErrTarget,
		"/api/../admin": rewrite.ErrDotSegment,
		"/early/x../a":  rewrite.ErrDotSegment,
		"/late/x../a":   rewrite.ErrDotSegment,
		"/apix":         route.ErrNoRoute,
		"/lost":         route.ErrNoRoute,
	} {
		s, out, err := routehttp.Route(table, rulesOf, nil, httptest.NewRequest("OPTIONS", target, nil))
		assert.ErrorIs(t, err, want, target)
		assert.Zero(t, s, target)
		assert.Nil(t, out, target)
	}
	_, _, err := routehttp.Route(nil, rulesOf, nil, httptest.NewRequest("GET", "/", nil))
	assert.ErrorIs(t, err, route.ErrNoRoute)
}

func TestRouteWithoutRules(t *testing.T) {
	s, out, err := routehttp.Route(newTable(t), nil, nil, httptest.NewRequest("GET", "/v1/a", nil))
	require.NoError(t, err)
	assert.Equal(t, "v1 /v1/a", s.name+" "+out.URL.RequestURI())
}

// With one route for everything, Route does what two nested Middlewares do.
func TestRouteAgreesWithMiddleware(t *testing.T) {
	rng := testseed.Rand(t, 1, 2)
	describe := func(r *http.Request) string {
		h := http.Header{"Location": {r.URL.RequestURI()}, "Set-Cookie": {"a=1; Path=/"}}
		rewritehttp.MapHeader(h, func() rewrite.Inverse { return rewritehttp.Inverse(r) })
		return fmt.Sprint(r.Host, r.URL.RequestURI(), h)
	}
	last := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, describe(r)) })
	rewritten := 0
	for range 3000 {
		rules := []rewrite.Rule{before(rewritetest.Action(rng)), {Action: rewritetest.Action(rng)}}
		program, err := rewrite.Compile(rules, &rewrite.Options{AllowAnyHost: true})
		u := testurl.For(rng, rules)
		target := string(u.AppendTarget(nil))
		parsed, parseErr := url.ParseRequestURI(target)
		setsScheme := rules[0].Action.Inner().Op() == rewrite.OpSetScheme // which a request cannot carry to the next Middleware
		spellsDots := inrewrite.SpellsDots(program)                       // which the next Middleware would refuse as it cleans the URL again
		if err != nil || parseErr != nil || setsScheme || spellsDots {
			continue
		}
		r := &http.Request{Host: u.Host, URL: parsed, RequestURI: target}
		w := httptest.NewRecorder()
		inner := rewritehttp.Middleware(program, rewrite.AfterLocation, nil, last)
		rewritehttp.Middleware(program, rewrite.BeforeLocation, nil, inner).ServeHTTP(w, r)

		table, err := route.NewTable([]route.Route[service]{{Value: service{program: program}}}, nil)
		require.NoError(t, err)
		_, out, err := routehttp.Route(table, rulesOf, nil, r)
		if err != nil {
			require.Equal(t, w.Code, routehttp.Status(err), "%v, %v", rules, u)
			continue
		}
		require.Equal(t, w.Body.String(), describe(out), "%v, %v", rules, u)
		rewritten++
	}
	assert.Greater(t, rewritten, 1000)
}

func TestRouteAllocatesOnce(t *testing.T) {
	table, r := newTable(t), httptest.NewRequest("GET", "/api/cart", nil)
	assert.Equal(t, 1.0, testing.AllocsPerRun(100, func() { routehttp.Route(table, rulesOf, nil, r) }))
}

func TestStatus(t *testing.T) {
	for err, want := range map[error]int{
		route.ErrNoRoute: 404,
		fmt.Errorf("forward: %w", rewrite.ErrBudget): 400,
		errors.New("connection refused"):             502,
	} {
		assert.Equal(t, want, routehttp.Status(err), err)
	}
}

func BenchmarkRoute(b *testing.B) {
	table, r := newTable(b), httptest.NewRequest("GET", "/api/cart", nil)
	b.ReportAllocs()
	for b.Loop() {
		routehttp.Route(table, rulesOf, nil, r)
	}
}
