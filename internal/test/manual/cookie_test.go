package manual_test

// What the manual says about a cookie with Path=/, as a browser with a cookie jar sees it.

import (
	"fmt"
	"log"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/mounttest"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func keepCookiesBelowShop(proxy *httputil.ReverseProxy) {
	mappings, err := rewrite.CompileMappings([]rewrite.Mapping{
		{Kind: rewrite.MapCookiePath, From: "/", To: "/shop"},
	}, nil)
	if err != nil {
		log.Fatal(err)
	}
	proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
		return rewritehttp.Inverse(res.Request).With(mappings).Without(rewrite.MapCookiePath)
	})
}

func keepCookiePaths(proxy *httputil.ReverseProxy) {
	proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
		return rewritehttp.Inverse(res.Request).Without(rewrite.MapCookiePath)
	})
}

// sessions returns an application that keeps its session in a cookie, and answers whether it has got that.
func sessions(name, cookiePath string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch path.Base(r.URL.Path) {
		case "login":
			http.SetCookie(w, &http.Cookie{Name: name, Value: "1", Path: cookiePath})
		case "logout":
			http.SetCookie(w, &http.Cookie{Name: name, Path: cookiePath, MaxAge: -1})
		}
		fmt.Fprint(w, len(r.CookiesNamed(name)) > 0)
	}
}

func proxyToApp(app http.HandlerFunc) *httputil.ReverseProxy {
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "web"})
	proxy.Transport = inProcess(app)
	return proxy
}

type browser struct{ jar *cookiejar.Jar }

func newBrowser(t *testing.T) browser {
	jar, err := cookiejar.New(nil)
	require.NoError(t, err)
	return browser{jar}
}

// visit requests the paths in turn, and reports whether the last request was logged in.
func (b browser) visit(h http.Handler, paths ...string) (isLoggedIn bool) {
	for _, path := range paths {
		page := &url.URL{Scheme: "http", Host: "example.com", Path: path}
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", path, nil)
		for _, cookie := range b.jar.Cookies(page) {
			r.AddCookie(cookie)
		}
		h.ServeHTTP(w, r)
		b.jar.SetCookies(page, w.Result().Cookies())
		isLoggedIn = w.Body.String() == "true"
	}
	return isLoggedIn
}

// keepingPaths returns app behind each remedy of the manual.
func keepingPaths(app http.HandlerFunc) map[string]http.Handler {
	proxy := proxyToApp(app)
	keepCookiePaths(proxy)
	return map[string]http.Handler{
		"Without":               proxy,
		"Public":                rewritehttp.Public(app, rewrite.MapCookiePath),
		"Public around a proxy": rewritehttp.Public(proxyToApp(app), rewrite.MapCookiePath),
	}
}

func TestANarrowedCookieMakesALogoutFail(t *testing.T) {
	app := sessions("sid", "/")
	for _, action := range []rewrite.Action{
		rewrite.ReplacePathPrefix("/user", "/account"),
		rewrite.RewriteURL("/user/{rest...}", "/account/{rest...}"),
		rewrite.RewritePathTemplate("/user/{rest...}", "/account/{rest...}"),
	} {
		program := programAt(rewrite.AfterLocation, action)
		for _, prefix := range []string{"", "/shop"} {
			isLoggedInAfterLogout := func(next http.Handler) bool {
				h := rewritehttp.Handler(program, nil, next)
				if prefix != "" {
					h = rewritehttp.Mount(prefix, h)
				}
				b := newBrowser(t)
				require.True(t, b.visit(h, prefix+"/account/login", prefix+"/cart"))
				return b.visit(h, prefix+"/user/logout", prefix+"/cart")
			}
			assert.True(t, isLoggedInAfterLogout(app), action)
			assert.True(t, isLoggedInAfterLogout(proxyToApp(app)), action)
			for name, remedy := range keepingPaths(app) {
				assert.False(t, isLoggedInAfterLogout(remedy), "%v, %s", action, name)
			}
		}
	}
}

func byLanguage(next http.Handler) http.Handler {
	return rewritehttp.Handler(programAt(rewrite.AfterLocation, rewrite.TrimPathPrefix("/en", "/de")), nil, next)
}

func TestEachRemovedPrefixHasASessionOfItsOwn(t *testing.T) {
	app := sessions("sid", "/")
	assert.True(t, newBrowser(t).visit(byLanguage(app), "/en/login", "/en/cart"))
	assert.False(t, newBrowser(t).visit(byLanguage(app), "/en/login", "/de/cart"))
	for name, remedy := range keepingPaths(app) {
		assert.True(t, newBrowser(t).visit(byLanguage(remedy), "/en/login", "/de/cart"), name)
	}
}

func TestPublicKeepsNoCookiePathOfAProxyBehindAMiddleware(t *testing.T) {
	program := programAt(rewrite.AfterLocation, rewrite.TrimPathPrefix("/en", "/de"))
	for name, remedy := range keepingPaths(sessions("sid", "/")) {
		h := rewritehttp.Middleware(program, rewrite.AfterLocation, nil, remedy)
		assert.Equal(t, name != "Public around a proxy", newBrowser(t).visit(h, "/en/login", "/de/cart"), name)
	}
}

func TestTheConsequencesOfKeepingCookiePaths(t *testing.T) {
	app := sessions("sid", "/")
	for name, remedy := range keepingPaths(app) {
		forOnePage := keepingPaths(sessions("sid", "/cart"))[name]
		assert.False(t, newBrowser(t).visit(byLanguage(forOnePage), "/en/login", "/en/cart"), name)

		b := newBrowser(t)
		b.visit(byLanguage(remedy), "/en/login")
		assert.True(t, b.visit(app, "/another-application"), name)

		b = newBrowser(t)
		b.visit(byLanguage(app), "/en/login")
		assert.True(t, b.visit(byLanguage(remedy), "/en/logout", "/en/cart"), name)
		renamed := keepingPaths(sessions("session", "/"))[name]
		assert.False(t, b.visit(byLanguage(renamed), "/en/login", "/en/logout", "/en/cart"), name)
	}
}

func TestPublicHasToWrapTheApplicationDirectly(t *testing.T) {
	program := programAt(rewrite.AfterLocation, rewrite.ReplacePathPrefix("/user", "/account"))
	h := rewritehttp.Mount("/shop", rewritehttp.Public(rewritehttp.Handler(program, nil, sessions("sid", "/")), rewrite.MapCookiePath))
	assert.True(t, newBrowser(t).visit(h, "/shop/account/login", "/shop/user/logout", "/shop/cart"))
}

// belowShop returns ways to serve next below /shop. In each, the login and the logout get different rewrites.
func belowShop(next http.Handler) map[string]http.Handler {
	admit := func(next http.Handler) http.Handler { return next }
	trim := rewrite.Rule{Action: rewrite.TrimPathPrefix("/shop")}
	ways := make(map[string]http.Handler)
	for _, action := range []rewrite.Action{
		rewrite.ReplacePathPrefix("/user", "/account"),
		rewrite.RewriteURL("/user/{rest...}", "/account/{rest...}"),
		rewrite.RewritePathTemplate("/user/{page}", "/account/me/{page}"),
		rewrite.RewritePath("^/(user|me)/(.*)", "/account/$2"),
	} {
		alone, both := programAt(rewrite.AfterLocation, action), rewrite.MustCompile([]rewrite.Rule{trim, {Action: action}}, nil)
		for name, h := range map[string]http.Handler{
			"one Handler":             rewritehttp.Handler(both, nil, next),
			"behind a guard":          rewritehttp.Middleware(both, rewrite.AfterLocation, nil, rewritehttp.GuardExcept(next, admit)),
			"a Handler in a Mount":    rewritehttp.Mount("/shop", rewritehttp.Handler(alone, nil, next)),
			"a Middleware in a Mount": rewritehttp.Mount("/shop", rewritehttp.Middleware(alone, rewrite.AfterLocation, nil, next)),
			"Public in a Mount":       rewritehttp.Mount("/shop", rewritehttp.Handler(alone, nil, rewritehttp.Public(next))),
		} {
			ways[fmt.Sprint(name, ", ", action)] = h
		}
	}
	return ways
}

func TestOnePrefixForAllCookiesKeepsTheSessionFromOtherApplications(t *testing.T) {
	remedied := func(cookiePath string) map[string]http.Handler {
		proxy := proxyToApp(sessions("sid", cookiePath))
		keepCookiesBelowShop(proxy)
		return belowShop(proxy)
	}
	for name, h := range remedied("/") {
		b := newBrowser(t)
		assert.True(t, b.visit(h, "/shop/user/login", "/shop/cart"), name)
		assert.True(t, b.visit(h, "/shop/"), name)
		assert.False(t, b.visit(sessions("sid", "/"), "/another-application"), name)
		assert.False(t, b.visit(h, "/shop/account/logout", "/shop/user/cart"), name)
	}
	for name, h := range remedied("/cart") {
		b := newBrowser(t)
		assert.True(t, b.visit(h, "/shop/user/login", "/shop/cart"), name)
		assert.False(t, b.visit(h, "/shop/news"), name)
	}
}

func TestTheBackendsOwnPathIsMappedFirst(t *testing.T) {
	mappings := mappingsOf(t,
		rewrite.Mapping{Kind: rewrite.MapCookiePath, From: "/store", To: "/shop"},
		rewrite.Mapping{Kind: rewrite.MapCookiePath, From: "/", To: "/shop"})
	for written, want := range map[string]string{"/": "/shop", "/store": "/shop", "/store/cart": "/shop/cart", "/account": "/shop/account"} {
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "web", Path: "/store"})
		proxy.Transport = inProcess(sessions("sid", written))
		proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
			return rewritehttp.Inverse(res.Request).With(mappings).Without(rewrite.MapCookiePath)
		})
		for name, h := range belowShop(proxy) {
			assert.Equal(t, "sid=1; Path="+want, get(h, "/shop/user/login").Header().Get("Set-Cookie"), name)
		}
	}
}

func TestOnlyARenamedPrefixNarrowsACookieBesideAnother(t *testing.T) {
	isLoggedInAfterLogout := func(template rewrite.Action) bool {
		program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/app")}, {Action: template}}, nil)
		h := rewritehttp.Handler(program, nil, proxyToApp(sessions("sid", "/")))
		b := newBrowser(t)
		b.visit(h, "/app/user/login")
		return b.visit(h, "/app/logout", "/app/user/cart")
	}
	assert.False(t, isLoggedInAfterLogout(rewrite.RewritePathTemplate("/user/{page}", "/account/me/{page}")))
	assert.False(t, isLoggedInAfterLogout(rewrite.RewriteURL("/user/{page}", "/account/me/{page}")))
	assert.True(t, isLoggedInAfterLogout(rewrite.RewriteURL("/user/{rest...}", "/account/{rest...}")), "this one only replaces a prefix")
}

func TestRemedyForAParentDomainOfTheBackend(t *testing.T) {
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "web.corp.example"})
	proxy.Transport = inProcess(func(w http.ResponseWriter, r *http.Request) {
		http.SetCookie(w, &http.Cookie{Name: "sid", Value: "1", Path: "/", Domain: "corp.example"})
		w.Header().Set("Location", "http://corp.example/about")
		fmt.Fprint(w, len(r.CookiesNamed("sid")) > 0)
	})
	h := rewritehttp.Mount("/app", proxy)
	assert.False(t, newBrowser(t).visit(h, "/app/login", "/app/cart"))

	proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
		return rewritehttp.Inverse(res.Request).With(mappingsOf(t, rewrite.Mapping{Kind: rewrite.MapCookieDomain, From: "corp.example", To: "example.com"}))
	})
	assert.True(t, newBrowser(t).visit(h, "/app/login", "/app/cart"))
	assert.Equal(t, "http://corp.example/about", follow(h, "/app/"))
	assert.Contains(t, get(h, "http://other.example/app/").Header().Get("Set-Cookie"), "Domain=example.com", "so that host loses it")
	subdomain, jar := &url.URL{Scheme: "http", Host: "eu.example.com", Path: "/app/"}, newBrowser(t).jar
	jar.SetCookies(subdomain, get(h, subdomain.String()).Result().Cookies())
	assert.Len(t, jar.Cookies(subdomain), 1)

	proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse { return rewritehttp.Inverse(res.Request, "corp.example") })
	assert.Equal(t, "http://example.com/app/about", follow(h, "/app/"), "an alias captures the redirect")
}

func TestAWriterAroundTheRemedyChangesNothing(t *testing.T) {
	proxy := proxyToApp(sessions("sid", "/"))
	keepCookiesBelowShop(proxy)
	withWriter := mounttest.Mount(rewrite.TrimPathPrefix("/shop"), proxy)
	assert.True(t, newBrowser(t).visit(withWriter, "/shop/login", "/shop/cart"))
	assert.True(t, newBrowser(t).visit(rewritehttp.Handler(nil, nil, withWriter), "/shop/login", "/shop/cart"))
}

func TestAnApplicationThatWritesThePrefixHasItMappedFirst(t *testing.T) {
	mappings := mappingsOf(t,
		rewrite.Mapping{Kind: rewrite.MapCookiePath, From: "/shop", To: "/shop"},
		rewrite.Mapping{Kind: rewrite.MapCookiePath, From: "/", To: "/shop"})
	for _, written := range []string{"/shop", "/"} {
		proxy := proxyToApp(sessions("sid", written))
		proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
			return rewritehttp.Inverse(res.Request).With(mappings).Without(rewrite.MapCookiePath)
		})
		for _, h := range []http.Handler{proxy, rewritehttp.Mount("/shop", rewritehttp.Public(proxy, rewrite.MapLocation, rewrite.MapCookiePath))} {
			assert.Equal(t, "sid=1; Path=/shop", get(h, "/shop/login").Header().Get("Set-Cookie"))
		}
	}
}
