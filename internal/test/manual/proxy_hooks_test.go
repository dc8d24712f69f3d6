package manual_test

// Code between two hooks, as the comment of package rewritehttp describes it.

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/traffictest"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func betweenHooks(program *rewrite.Program, target *url.URL, yourMiddleware func(http.Handler) http.Handler) http.Handler {
	after := rewritehttp.Middleware(program, rewrite.AfterLocation, nil, rewritehttp.NewProxy(target))
	before := rewritehttp.Middleware(program, rewrite.BeforeLocation, nil, yourMiddleware(after))
	handler := rewritehttp.Handler(nil, nil, before)
	return handler
}

func passingOn(next http.Handler) http.Handler { return next }

var rulesOfEachHook = []rewrite.Rule{
	{Hook: rewrite.BeforeLocation, Action: rewrite.ReplacePathPrefix("/v1", "/app")},
	{Action: rewrite.TrimPathPrefix("/app")},
	{Action: rewrite.SetHost("web.example")},
	{Hook: rewrite.Forward, Action: rewrite.AddQuery("via", "proxy")},
}

func TestTrafficThroughTheRecipeForCodeBetweenHooks(t *testing.T) {
	traffictest.Run(t, traffictest.Proxy{New: func(_ *testing.T, target *url.URL) http.Handler {
		return betweenHooks(programAt(rewrite.AfterLocation, rewrite.TrimPathPrefix("/app")), target, passingOn)
	}})
}

func TestTwoMiddlewaresAndAProxyRunEachHookOnce(t *testing.T) {
	handler := betweenHooks(rewrite.MustCompile(rulesOfEachHook, nil), serving(t, rewritetest.Echo), passingOn)
	options := &rewritetest.ProxyOptions{Requests: 300, Seed: testseed.Rand(t, 1, 2).Uint64()}
	assert.NoError(t, rewritetest.CheckProxy(t.Context(), serving(t, handler.ServeHTTP).String(), rulesOfEachHook, options))
}

func TestCodeBetweenHooksSeesTheURLSoFar(t *testing.T) {
	var seen string
	noting := func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			seen = r.URL.EscapedPath()
			next.ServeHTTP(w, r)
		})
	}
	handler := betweenHooks(rewrite.MustCompile(rulesOfEachHook, nil), echoingTarget(t), noting)
	assert.Equal(t, "/a%2Fb?via=proxy", get(handler, "/v1/a%2Fb").Body.String())
	assert.Equal(t, "/app/a%2Fb", seen)
}

func TestARedirectBetweenHooksIsNotMapped(t *testing.T) {
	toLogin := func(http.Handler) http.Handler { return http.RedirectHandler("/app/login", http.StatusFound) }
	handler := betweenHooks(rewrite.MustCompile(rulesOfEachHook, nil), echoingTarget(t), toLogin)
	assert.Equal(t, "/app/login", follow(handler, "/v1/cart"))
}

func TestMiddlewaresAloneLeaveARedirectToTheRefererAlone(t *testing.T) {
	const referer = "http://example.com/app/cart"
	program := programAt(rewrite.AfterLocation, rewrite.TrimPathPrefix("/app"))
	after := rewritehttp.Middleware(program, rewrite.AfterLocation, nil, proxyToRedirector("http"))
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/app/add?to="+referer, nil)
	r.Header.Set("Referer", referer)
	rewritehttp.Middleware(program, rewrite.BeforeLocation, nil, after).ServeHTTP(w, r)
	assert.Equal(t, referer, w.Header().Get("Location"))
}

func TestCodeBetweenHooksChangesNoRedirect(t *testing.T) {
	program, target := rewrite.MustCompile(rulesOfEachHook, nil), serving(t, redirector)
	between, plain := betweenHooks(program, target, passingOn), rewritehttp.Handler(program, nil, rewritehttp.NewProxy(target))
	for _, prefix := range []string{"", "/app", "/v1"} {
		referer := "http://example.com" + prefix + "/cart"
		for _, to := range []string{"/login", target.String() + "/login", "http://web.example/login", "http://example.com/login", referer} {
			location := func(h http.Handler) string {
				w, r := httptest.NewRecorder(), httptest.NewRequest("GET", prefix+"/add?to="+to, nil)
				r.Header.Set("Referer", referer)
				h.ServeHTTP(w, r)
				return w.Header().Get("Location")
			}
			assert.Equal(t, location(plain), location(between), "%s after %s", to, prefix)
		}
	}
	assert.Equal(t, "/v1/login", mappedLocation(between, "/v1/cart", "/login"))
}
