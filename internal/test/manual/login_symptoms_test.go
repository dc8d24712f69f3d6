package manual_test

// The symptoms of logins and their redirects in Troubleshooting. Each test shows the symptom, and then its remedy.

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestAGuardThatMovesAroundItsMountKeepsItsPaths(t *testing.T) {
	app := proxyToApp(sessions("sid", "/"))
	inside := rewritehttp.Mount("/app", rewritehttp.Guard(app, requireLogin, "/admin"))
	assert.Contains(t, follow(inside, "/app/admin"), "/app/login?")

	mount := rewritehttp.Mount("/app", app)
	assert.Equal(t, http.StatusSeeOther, get(rewritehttp.Guard(mount, requireLogin, "/admin"), "/app/admin").Code)
	assert.Equal(t, "/login?next=/app/admin", follow(rewritehttp.Guard(mount, requireLogin, "/app/admin"), "/app/admin"))

	nested := rewritehttp.Mount("/v1", mount)
	assert.Equal(t, http.StatusSeeOther, get(rewritehttp.Guard(nested, requireLogin, "/admin"), "/v1/app/admin").Code)
	assert.Equal(t, http.StatusSeeOther, get(rewritehttp.Guard(nested, requireLogin, "/v1/app/admin"), "/v1/app/admin").Code)

	stripping := rewritehttp.Mount("/app", http.StripPrefix("/v1", app))
	assert.Equal(t, http.StatusOK, get(rewritehttp.Guard(stripping, requireLogin, "/app/admin"), "/app/v1/admin").Code, "a StripPrefix inside")

	withRule := rewritehttp.Handler(programAt(rewrite.AfterLocation, rewrite.TrimPathPrefix("/app")), nil, app)
	assert.Panics(t, func() { rewritehttp.Guard(withRule, requireLogin, "/app/admin") })
	unseen := http.HandlerFunc(withRule.ServeHTTP)
	assert.Equal(t, http.StatusOK, get(rewritehttp.Guard(unseen, requireLogin, "/app/admin"), "/admin").Code, "a Handler passes other paths on")
}

func TestTrustHTTPSEndsALoopOnlyIfTheBackendBelievesIt(t *testing.T) {
	const page = "https://example.com/login"
	insisting := func(believesHeader bool) *httputil.ReverseProxy {
		return proxyToApp(func(w http.ResponseWriter, r *http.Request) {
			if !believesHeader || r.Header.Get("X-Forwarded-Proto") != "https" {
				http.Redirect(w, r, page, http.StatusFound)
			}
		})
	}
	viaBalancer := func(h http.Handler) string {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/login", nil)
		r.Header.Set("X-Forwarded-Proto", "https")
		h.ServeHTTP(w, r)
		return w.Header().Get("Location")
	}
	believing, deaf := insisting(true), insisting(false)
	assert.Equal(t, page, viaBalancer(believing))
	assert.Empty(t, viaBalancer(behindBalancer(believing, believing)))
	assert.Equal(t, page, viaBalancer(behindBalancer(deaf, deaf)))
}

func TestRemedyForASharedLogin(t *testing.T) {
	serve := func(login http.Handler) http.Handler {
		mux := http.NewServeMux()
		mux.Handle("/auth/", rewritehttp.Mount("/auth", login))
		mux.Handle("/app/", sessions("sid", "/"))
		return mux
	}
	proxy := proxyToApp(sessions("sid", "/"))
	assert.False(t, newBrowser(t).visit(serve(proxy), "/auth/login", "/app/cart"))
	assert.True(t, newBrowser(t).visit(serve(rewritehttp.Public(proxy, rewrite.MapCookiePath)), "/auth/login", "/app/cart"))

	onlyCookies := serve(rewritehttp.Public(proxyToRedirector("http"), rewrite.MapCookiePath))
	both := serve(rewritehttp.Public(proxyToRedirector("http"), rewrite.MapCookiePath, rewrite.MapLocation))
	assert.Equal(t, "/auth/form", mappedLocation(onlyCookies, "/auth/login", "/form"))
	assert.Equal(t, "/form", mappedLocation(both, "/auth/login", "/form"))
	assert.Equal(t, "/auth/auth/form", mappedLocation(onlyCookies, "/auth/login", "/auth/form"))
	assert.Equal(t, "/auth/form", mappedLocation(both, "/auth/login", "/auth/form"))
}

func TestRemedyForABackendsRedirectToASibling(t *testing.T) {
	proxy := proxyToRedirector("http")
	h := rewritehttp.Mount("/app", proxy)
	assert.Equal(t, "/app/auth", mappedLocation(h, "/app/cart", "/auth"))
	assert.Equal(t, "/home", mappedLocation(rewritehttp.Mount("/app", rewritehttp.Public(proxy)), "/app/cart", "/home"))

	const absolute = "http://example.com/auth"
	mappings := mappingsOf(t,
		rewrite.Mapping{Kind: rewrite.MapLocation, From: "/auth", To: "/auth"},
		rewrite.Mapping{Kind: rewrite.MapLocation, From: absolute, To: "/auth"})
	proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
		return rewritehttp.Inverse(res.Request).With(mappings)
	})
	assert.Equal(t, "/auth/login", mappedLocation(h, "/app/cart", "/auth/login"))
	assert.Equal(t, "/auth", mappedLocation(h, "/app/cart", absolute))
	assert.Equal(t, "/app/home", mappedLocation(h, "/app/cart", "/home"))
	assert.Equal(t, "/auth", mappedLocation(rewritehttp.Mount("/app", rewritehttp.Public(proxy, rewrite.MapCookiePath)), "/app/cart", "/auth"))
}

func TestRemedyForAnotherPortOfThePublicHost(t *testing.T) {
	for client, backend := range map[string]string{"shop.example": "shop.example:8080", "shop.example:8080": "shop.example"} {
		proxy := proxyToRedirector("http")
		h, page, location := rewritehttp.Mount("/app", proxy), "http://"+client+"/app/cart", "http://"+backend+"/login"
		assert.Equal(t, location, mappedLocation(h, page, location))

		proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
			return rewritehttp.Inverse(res.Request, backend)
		})
		assert.Equal(t, "http://"+client+"/app/login", mappedLocation(h, page, location))
	}
}

func TestAFurtherHeaderBehindAMiddlewareNeedsModifyResponse(t *testing.T) {
	proxy := proxyToApp(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("HX-Push-Url", "/login") })
	trimming := rewritehttp.Middleware(programAt(rewrite.AfterLocation, rewrite.TrimPathPrefix("/en")), rewrite.AfterLocation, nil, proxy)
	mounted := rewritehttp.Mount("/app", trimming, "HX-Push-Url")
	assert.Equal(t, "/app/login", get(mounted, "/app/en/cart").Header().Get("HX-Push-Url"))

	proxy.ModifyResponse = rewritehttp.ModifyResponse(nil, "HX-Push-Url")
	assert.Equal(t, "/app/en/login", get(mounted, "/app/en/cart").Header().Get("HX-Push-Url"))
	assert.Equal(t, "/en/login", get(trimming, "/en/cart").Header().Get("HX-Push-Url"))
}

func TestADomainIsKeptBehindAMiddlewareToo(t *testing.T) {
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "nas.example:9091"})
	proxy.Transport = inProcess(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Set-Cookie", "sid=1; Path=/; Domain=nas.example")
	})
	cookie := func(h http.Handler, adjust func(rewrite.Inverse) rewrite.Inverse) string {
		proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
			return adjust(rewritehttp.Inverse(res.Request).Without(rewrite.MapCookieDomain))
		})
		return get(h, "http://login.nas.example/app/").Header().Get("Set-Cookie")
	}
	alone := func(v rewrite.Inverse) rewrite.Inverse { return v }
	withPath := func(v rewrite.Inverse) rewrite.Inverse {
		return v.With(mappingsOf(t, rewrite.Mapping{Kind: rewrite.MapCookiePath, From: "/", To: "/app"})).Without(rewrite.MapCookiePath)
	}
	nested := rewritehttp.Handler(nil, nil, rewritehttp.Middleware(nil, rewrite.AfterLocation, nil, proxy))
	assert.Equal(t, "sid=1; Path=/app; Domain=nas.example", cookie(rewritehttp.Mount("/app", proxy), alone))
	assert.Equal(t, "sid=1; Path=/; Domain=nas.example", cookie(nested, alone))
	assert.Equal(t, "sid=1; Path=/app; Domain=nas.example", cookie(nested, withPath))
}
