package observehttp_test

// What the other handlers of the library tell a Handler.

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/redirect/redirecthttp"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

// dotsAt refuses /...x, of which it would make /..
func dotsAt(h rewrite.Hook) *rewrite.Program {
	return programAt(h, rewrite.RewritePath(`^/(.*)\.x$`, "/$1"))
}

// routing serves a table whose routes are prefixes with programs.
func routing(t *testing.T, next http.Handler, programs map[string]*rewrite.Program) http.Handler {
	var routes []route.Route[*rewrite.Program]
	for path, program := range programs {
		routes = append(routes, route.Route[*rewrite.Program]{Pattern: route.Pattern{Path: path, Type: route.Prefix}, Value: program})
	}
	table, err := route.NewTable(routes, nil)
	require.NoError(t, err)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, rewritten, err := routehttp.Route(table, func(p *rewrite.Program) *rewrite.Program { return p }, nil, r)
		if err != nil {
			w.WriteHeader(routehttp.Status(err))
			return
		}
		next.ServeHTTP(w, rewritten)
	})
}

func TestEveryRefusalHasItsCauseAndNoAttempt(t *testing.T) {
	network := newNetwork(t, nothing)
	proxy := proxyTo("web", network)
	router, err := routehttp.NewHandler(nil, routehttp.On("/", nothing))
	require.NoError(t, err)
	redirects, err := redirect.Compile([]redirect.Rule{{Path: `^/(.*)\.x$`, To: "/$1"}}, nil)
	require.NoError(t, err)
	ownErrors := proxyTo("web", network)
	ownErrors.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadRequest) }
	byHand := &httputil.ReverseProxy{
		Rewrite:      func(pr *httputil.ProxyRequest) { rewritehttp.SetUpstream(pr, &url.URL{Scheme: "http", Host: "web"}) },
		Transport:    rewritehttp.Transport(func(*http.Request) *rewrite.Program { return dotsAt(rewrite.Forward) }, network),
		ErrorHandler: ownErrors.ErrorHandler,
	}
	inPlace := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rewritehttp.Rewrite(nil, rewrite.AfterLocation, nil, r)
		w.WriteHeader(http.StatusBadRequest)
	})
	const dots = "dot-segment"
	for name, tt := range map[string]struct {
		next  http.Handler
		r     *http.Request
		cause string
		rules int
	}{
		"Mount":             {rewritehttp.Mount("/app", nothing), get("/app/../a"), dots, 0},
		"Handler":           {rewritehttp.Handler(dotsAt(rewrite.AfterLocation), nil, nothing), get("/...x"), dots, 2},
		"Middleware":        {rewritehttp.Middleware(nil, rewrite.AfterLocation, nil, nothing), get("/../a"), dots, 0},
		"Rewrite":           {inPlace, get("/../a"), dots, 0},
		"NewHandler":        {router, get("/../a"), dots, 0},
		"Route":             {routing(t, nothing, nil), get("/../a"), dots, 0},
		"a route's rule":    {routing(t, nothing, map[string]*rewrite.Program{"/": dotsAt(rewrite.BeforeLocation)}), get("/...x"), dots, 2},
		"a redirect":        {redirecthttp.Handler(redirects, nil, nil), get("/...x"), dots, 0},
		"NewProxy":          {proxy, get("/../a"), dots, 0},
		"a Forward rule":    {rewritehttp.Handler(dotsAt(rewrite.Forward), nil, proxy), get("/...x"), dots, 2},
		"Connection":        {proxy, get("/", "Connection", "X-User", "X-User", "ann"), "Connection names", 0},
		"Upgrade":           {proxy, get("/", "Connection", "Upgrade", "Upgrade", "é"), "Upgrade", 0},
		"spellings":         {proxy, get("/", "X-User", "ann", "X_user", "bob"), "two spellings", 0},
		"an own handler":    {ownErrors, get("/../a"), dots, 0},
		"another transport": {proxyTo("web", inMemory), get("/../a"), dots, 0},
		"SetUpstream":       {byHand, get("/", "Connection", "X-User", "X-User", "ann"), "Connection names", 0},
		"Transport":         {byHand, get("/...x"), dots, 2},
	} {
		variants := []http.Handler{tt.next}
		if server, ok := tt.next.(*httputil.ReverseProxy); ok {
			variants = append(variants, poolOf(t, stable, server))
		}
		for _, next := range variants {
			rec := observe(t, next, tt.r)
			assert.Equal(t, http.StatusBadRequest, rec.Status, name)
			assert.ErrorIs(t, rec.Err, rewrite.ErrRefused, name)
			assert.ErrorContains(t, rec.Err, tt.cause, name)
			assert.Empty(t, rec.Attempts, name)
			assert.Empty(t, rec.Endpoint, name)
			assert.Len(t, rec.Rules(), tt.rules, name)
		}
	}
}

func TestEveryFailureHasItsCause(t *testing.T) {
	network := newNetwork(t, func(w http.ResponseWriter, r *http.Request) {
		r.ParseForm()
		http.Redirect(w, r, "http://web/other", http.StatusFound)
	})
	faultyRouter, _ := routehttp.NewHandler(nil, routehttp.On("/admin/*", nothing))
	withDirector := proxyTo("web", network)
	//lint:ignore SA1019 Callers still set this field.
	withDirector.Director = func(*http.Request) {}
	belowBase := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "web", Path: "/v2"})
	belowBase.Transport = network
	rejecting := proxyTo("web", network)
	rejecting.ModifyResponse = func(*http.Response) error { return errDown }
	for cause, tt := range map[string]struct {
		next             http.Handler
		status, attempts int
		version          string
	}{
		"/admin/*":        {faultyRouter, 500, 0, ""},
		"positive weight": {poolOf(t, split.Backend{Name: "stable"}), 500, 0, ""},
		"invalid backend": {poolOf(t, split.Backend{Name: "gone", Weight: 1, Invalid: true}), 500, 0, "gone"},
		"has a server":    {poolOf(t, split.Backend{Weight: 1}), 502, 0, "0"},
		"Director":        {withDirector, 502, 0, ""},
		"no public URL":   {belowBase, 502, 1, ""},
		"is down":         {rejecting, 502, 1, ""},
		"too large":       {http.MaxBytesHandler(proxyTo("web", network), 1), 413, 1, ""},
	} {
		r := httptest.NewRequest("POST", "/", strings.NewReader("a=1"))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		rec := observe(t, tt.next, r)
		assert.ErrorContains(t, rec.Err, cause)
		assert.Equal(t, []any{tt.status, tt.attempts, tt.version}, []any{rec.Status, len(rec.Attempts), rec.Version}, cause)
	}
}

func TestABrokenBodyKeepsTheAttemptThatMayHaveGotItsBeginning(t *testing.T) {
	proxy := proxyTo("web", newNetwork(t, func(_ http.ResponseWriter, r *http.Request) { r.Body.Read(make([]byte, 1)) }))
	rec := observe(t, proxy, httptest.NewRequest("POST", "/", iotest.ErrReader(errDown)))
	assert.ErrorIs(t, rec.Err, rewrite.ErrRefused)
	assert.Equal(t, "web", rec.Endpoint)
}

func describe(attempts []observehttp.Attempt) (lines []string) {
	for _, a := range attempts {
		lines = append(lines, fmt.Sprintf("%s %v %d %v", a.Version, a.URL, a.Status, a.Err))
	}
	return lines
}

// Whichever parts of a proxy are the library's, and however many of them report it, an attempt is noted once.
func TestEachAttemptIsNotedOnce(t *testing.T) {
	network := newNetwork(t, nothing)
	viaClient := roundTripper(func(r *http.Request) (*http.Response, error) {
		out := r.Clone(r.Context())
		out.RequestURI = ""
		return (&http.Client{Transport: inMemory}).Do(out) // whose error has the URL
	})
	for name, newProxy := range map[string]func(host string) *httputil.ReverseProxy{
		"NewProxy":          func(host string) *httputil.ReverseProxy { return proxyTo(host, network) },
		"another transport": func(host string) *httputil.ReverseProxy { return proxyTo(host, network.Transport) },
		"a client":          func(host string) *httputil.ReverseProxy { return proxyTo(host, viaClient) },
		"other functions": func(host string) *httputil.ReverseProxy {
			proxy := proxyTo(host, network)
			proxy.ModifyResponse, proxy.ErrorHandler = nil, nil
			return proxy
		},
		"by hand": func(host string) *httputil.ReverseProxy {
			proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: host})
			proxy.Transport, proxy.ErrorLog = network, quiet
			return proxy
		},
	} {
		rec := observe(t, newProxy("web"), get("/a?b"))
		assert.Equal(t, []string{" http://web/a?b 200 <nil>"}, describe(rec.Attempts), name)
		assert.Positive(t, rec.Attempts[0].Duration, name)
		rec = observe(t, newProxy("dead"), get("/a?b"))
		assert.Equal(t, []string{" http://dead/a?b 0 the server is down"}, describe(rec.Attempts), name)
		assert.Equal(t, errDown, rec.Err, name)

		picker, err := split.New([]split.Backend{{Name: "stable", Weight: 1000}, {Name: "canary", Weight: 1}}, nil)
		require.NoError(t, err)
		pool := splithttp.Handler(picker, nil, []*httputil.ReverseProxy{newProxy("dead")}, []*httputil.ReverseProxy{newProxy("web")})
		rec = observe(t, pool, get("/a?b"))
		assert.Equal(t, []string{"stable http://dead/a?b 0 the server is down", "canary http://web/a?b 200 <nil>"}, describe(rec.Attempts), name)
		assert.Equal(t, []any{"canary", "web", nil}, []any{rec.Version, rec.Endpoint, rec.Err}, name)
	}
}

func TestAPoolReportsAProxyThatHasNothingOfTheLibrary(t *testing.T) {
	for host, want := range map[string]string{"web": "stable http://web/ 200 <nil>", "dead": "stable http://dead/ 0 the server is down"} {
		proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: host})
		proxy.Transport, proxy.ErrorLog = inMemory, quiet
		assert.Equal(t, []string{want}, describe(observe(t, poolOf(t, stable, proxy), get("/")).Attempts))
	}
}

func TestAFallbackOrARetryOfTheCallersIsAnotherAttempt(t *testing.T) {
	network := newNetwork(t, nothing)
	fallingBack := proxyTo("dead", network)
	fallingBack.ErrorHandler = func(w http.ResponseWriter, r *http.Request, _ error) { proxyTo("web", network).ServeHTTP(w, r) }
	retrying := proxyTo("dead", roundTripper(func(r *http.Request) (*http.Response, error) {
		network.RoundTrip(r)
		again := r.Clone(r.Context())
		again.URL.Host = "web"
		return network.RoundTrip(again)
	}))
	for _, proxy := range []http.Handler{fallingBack, retrying} {
		rec := observe(t, proxy, get("/"))
		assert.Equal(t, []string{" http://dead/ 0 the server is down", " http://web/ 200 <nil>"}, describe(rec.Attempts))
		assert.NoError(t, rec.Err)
	}
}

func TestOnlyTheLastAttemptsAreKept(t *testing.T) {
	network := newNetwork(t, nothing)
	var servers []*httputil.ReverseProxy
	for i := range 100 {
		servers = append(servers, proxyTo(fmt.Sprint("dead-", i), network))
	}
	picker, err := split.New([]split.Backend{{Weight: 1000}, {Weight: 1}}, nil)
	require.NoError(t, err)
	pool := splithttp.Handler(picker, nil, servers, []*httputil.ReverseProxy{proxyTo("web", network)})
	rec := observe(t, rewritehttp.Handler(programAt(rewrite.Forward, rewrite.AddPathPrefix("/v2")), nil, pool), get("/"))
	assert.Len(t, rec.Attempts, 64)
	assert.Equal(t, "web", rec.Endpoint)
	assert.Len(t, rec.Rules(), 1, "a Forward rule counts once")
}

func TestARecordDoesNotChangeWhenItsHandlerGoesOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		frozen := roundTripper(func(*http.Request) (*http.Response, error) {
			time.Sleep(2 * time.Second)
			return nil, errDown
		})
		afterwards := rewritehttp.Mount("/app", proxyTo("web", inMemory))
		late := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			proxyTo("frozen", frozen).ServeHTTP(w, r)
			afterwards.ServeHTTP(w, r)
		})
		rec := observe(t, http.TimeoutHandler(late, time.Second, ""), get("/app/a"))
		time.Sleep(time.Minute)
		assert.Equal(t, []string{" http://frozen/app/a 0 <nil>"}, describe(rec.Attempts))
		assert.Equal(t, time.Second, rec.Attempts[0].Duration)
		assert.Empty(t, rec.Rules())
	})
}

// This is for the race detector.
func TestNotesAreReadWhileAHandlerWritesThem(t *testing.T) {
	app, ended := rewritehttp.Mount("/app", poolOf(t, stable, proxyTo("web", inMemory))), make(chan struct{})
	busy := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		for range 100 {
			app.ServeHTTP(httptest.NewRecorder(), r)
		}
		ended <- struct{}{}
	})
	for wait := range 20 {
		rec := observe(t, http.TimeoutHandler(busy, time.Duration(wait)*20*time.Microsecond, ""), get("/app/a"))
		attempts := describe(rec.Attempts)
		<-ended
		assert.Equal(t, attempts, describe(rec.Attempts))
	}
}

func TestRulesOfAllHooksAndHandlersAreInTheirOrder(t *testing.T) {
	second := rewrite.MustCompile([]rewrite.Rule{
		{Hook: rewrite.BeforeLocation, Action: rewrite.SetPath("/never")},
		{Action: rewrite.TrimPathPrefix("/other")},
		{Action: rewrite.TrimPathPrefix("/api")},
		{Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/v2")},
	}, nil)
	routes := routing(t, proxyTo("web", inMemory), map[string]*rewrite.Program{
		"/v1": programAt(rewrite.BeforeLocation, rewrite.ReplacePathPrefix("/v1", "/api")), "/api": second,
	})
	rec := observe(t, rewritehttp.Mount("/shop", routes), get("/shop/v1/cart"))
	var steps []string
	for _, step := range rec.Rules() {
		steps = append(steps, fmt.Sprint(step.Rule, " ", step.After.Path))
	}
	assert.Equal(t, []string{"0 /v1/cart", "0 /api/cart", "2 /cart", "3 /v2/cart"}, steps)
	assert.NoError(t, observe(t, routes, get("/missing")).Err, "a miss is no refusal")
}

func TestTheRedirectIsNamed(t *testing.T) {
	list, err := redirect.Compile([]redirect.Rule{{Path: "^/a$", To: "/new"}, {Path: "^/b$", To: "/new"}}, nil)
	require.NoError(t, err)
	for path, want := range map[string]int{"/a": 0, "/b": 1, "/c": -1} {
		assert.Equal(t, want, observe(t, redirecthttp.Handler(list, nil, nil), get(path)).Redirect)
	}
}

func TestGuardsSayWhetherTheyHaveCheckedAndDenied(t *testing.T) {
	requiring := func(name string) func(http.Handler) http.Handler {
		return func(next http.Handler) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Query().Has(name) {
					next.ServeHTTP(w, r)
				}
			})
		}
	}
	forbidding := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
	guarded := rewritehttp.GuardExcept(rewritehttp.Guard(forbidding, requiring("admin"), "/admin"), requiring("user"), "/about")
	for target, want := range map[string][2]bool{
		"/about": {false, false}, "/cart": {true, true}, "/cart?user": {true, false},
		"/admin?user": {true, true}, "/admin?user&admin": {true, false},
	} {
		rec := observe(t, guarded, get(target))
		assert.Equal(t, want, [2]bool{rec.Checked, rec.Denied}, target)
	}
}

func TestAnInnerHandlerReportsOnlyWhatHappensInsideIt(t *testing.T) {
	var inner observehttp.Record
	observed := observehttp.Handler(proxyTo("web", inMemory), func(_ *http.Request, rec observehttp.Record) { inner = rec })
	outer := observe(t, rewritehttp.Mount("/app", observed), get("/app/a"))
	assert.Equal(t, []any{"/a", 0, "web"}, []any{inner.URL.Path, len(inner.Rules()), inner.Endpoint})
	assert.Equal(t, []any{"/app/a", 1, "web"}, []any{outer.URL.Path, len(outer.Rules()), outer.Endpoint})
}
