package rewritehttp_test

// The responses that the manual says are not mapped as a user may expect, and their remedies.

import (
	"cmp"
	"net/http"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// adjusted gives proxy another inverse.
func adjusted(proxy *httputil.ReverseProxy, inverse func(*http.Request) rewrite.Inverse) *httputil.ReverseProxy {
	proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse { return inverse(res.Request) })
	return proxy
}

func TestACookieForTheBasePathStaysAfterATemplate(t *testing.T) {
	login := rewrite.RewritePathTemplate("/login/{with}", "/auth/{with}")
	proxy := newProxy("http://web/store", answering("Set-Cookie", "sid=1; Path=/store"))
	h := rewritehttp.Handler(rules(login), nil, proxy)
	assert.Equal(t, "sid=1; Path=/store", headerOf(h, read(t, "GET /login/mail"), "Set-Cookie"))
	assert.Equal(t, "sid=1; Path=/", headerOf(h, read(t, "GET /logout"), "Set-Cookie"))

	for _, c := range []struct {
		handler    http.Handler
		prefix, to string
	}{
		{h, "", "/"},
		{rewritehttp.Mount("/app", h), "/app", "/"},
		{rewritehttp.Handler(rules(rewrite.TrimPathPrefix("/app"), login), nil, proxy), "/app", "/app"},
	} {
		mappings, err := rewrite.CompileMappings([]rewrite.Mapping{{Kind: rewrite.MapCookiePath, From: "/store", To: c.to}}, nil)
		require.NoError(t, err)
		adjusted(proxy, func(r *http.Request) rewrite.Inverse { return rewritehttp.Inverse(r).With(mappings) })
		for _, path := range []string{"/login/mail", "/logout"} {
			assert.Equal(t, "sid=1; Path="+cmp.Or(c.prefix, "/"), headerOf(c.handler, read(t, "GET "+c.prefix+path), "Set-Cookie"), path)
		}
	}
}

func TestASharedDomainThatNamesTheTargetIsNarrowed(t *testing.T) {
	proxy := newProxy("http://nas.example:9091", answering("Set-Cookie", "sid=1; Domain=nas.example"))
	expect := func(want string) {
		t.Helper()
		for _, h := range []http.Handler{proxy, rewritehttp.Mount("/app", proxy)} {
			r := read(t, "GET /app/login")
			r.Host = "login.nas.example"
			assert.Equal(t, want, headerOf(h, r, "Set-Cookie"))
		}
	}
	expect("sid=1; Domain=login.nas.example")
	adjusted(proxy, func(r *http.Request) rewrite.Inverse { return rewritehttp.Inverse(r).Without(rewrite.MapCookieDomain) })
	expect("sid=1; Domain=nas.example")
}

func TestARedirectWithoutTheClientsPortNeedsAnAlias(t *testing.T) {
	proxy := newProxy("http://web", answering("Location", "http://shop.example/docs/"))
	location := func() string {
		r := read(t, "GET /app/docs")
		r.Host = "shop.example:8080"
		return headerOf(rewritehttp.Mount("/app", proxy), r, "Location")
	}
	assert.Equal(t, "http://shop.example/docs/", location())
	adjusted(proxy, func(r *http.Request) rewrite.Inverse { return rewritehttp.Inverse(r, "shop.example") })
	assert.Equal(t, "http://shop.example:8080/app/docs/", location())
}

func TestPathsOutsideTheBasePathNeedAMapping(t *testing.T) {
	mappings, err := rewrite.CompileMappings([]rewrite.Mapping{
		{Kind: rewrite.MapLocation, From: "/", To: "/app/"},
		{Kind: rewrite.MapCookiePath, From: "/", To: "/app"},
	}, nil)
	require.NoError(t, err)
	for _, base := range []string{"/café", "/caf%C3%A9"} {
		for _, c := range []struct{ header, value, want string }{
			{"Location", "/admin", "/app/admin"},
			{"Set-Cookie", "a=1; Path=/admin", "a=1; Path=/app/admin"},
		} {
			proxy := newProxy("http://web"+base, answering(c.header, c.value))
			h := rewritehttp.Mount("/app", proxy)
			assert.Equal(t, c.value, headerOf(h, read(t, "GET /app/a"), c.header), base)
			adjusted(proxy, func(r *http.Request) rewrite.Inverse { return rewritehttp.Inverse(r).With(mappings) })
			assert.Equal(t, c.want, headerOf(h, read(t, "GET /app/a"), c.header), base)
		}
	}
}

func TestAMountGivesOneCookiePathBesideATemplate(t *testing.T) {
	proxy := newProxy("http://web", answering("Set-Cookie", "sid=1; Path=/"))
	cookie := func(h http.Handler, path string) string { return headerOf(h, read(t, "GET "+path), "Set-Cookie") }
	for _, login := range []rewrite.Action{
		rewrite.RewritePathTemplate("/login/{with}", "/auth/{with}"),
		rewrite.RewriteURL("/login/{with}", "/auth"),
	} {
		oneProgram := rewritehttp.Handler(rules(rewrite.TrimPathPrefix("/app"), login), nil, proxy)
		assert.Equal(t, "sid=1; Path=/", cookie(oneProgram, "/app/login/mail"), login)
		assert.Equal(t, "sid=1; Path=/app", cookie(oneProgram, "/app/logout"), login)

		mounted := rewritehttp.Mount("/app", rewritehttp.Handler(rules(login), nil, proxy))
		assert.Equal(t, "sid=1; Path=/app", cookie(mounted, "/app/login/mail"), login)
		assert.Equal(t, "sid=1; Path=/app", cookie(mounted, "/app/logout"), login)
	}
}

func TestABackendThatWritesThePrefixNeedsPublicWithADefaultPort(t *testing.T) {
	proxy := newProxy("http://web", answering("Location", "https://shop.example/app/login"))
	location := func(next http.Handler) string {
		r := read(t, "GET /app/cart")
		r.Host = "shop.example:80"
		return headerOf(rewritehttp.Mount("/app", next), r, "Location")
	}
	assert.Equal(t, "https://shop.example/app/app/login", location(proxy))
	assert.Equal(t, "https://shop.example/app/login", location(rewritehttp.Public(proxy)))
}

// toLogin is a backend that redirects to a page outside any base path.
var toLogin = answering("Location", "http://web/login")

func TestARedirectKeepsTheBackendsAddress(t *testing.T) {
	mappings, err := rewrite.CompileMappings([]rewrite.Mapping{{Kind: rewrite.MapLocation, From: "http://web/login", To: "/login"}}, nil)
	require.NoError(t, err)
	for name, c := range map[string]struct {
		base    string
		actions []rewrite.Action
	}{
		"a whole path":         {"", []rewrite.Action{rewrite.SetPath("/users")}},
		"a regular expression": {"", []rewrite.Action{rewrite.RewritePath(`^/u/(\d+)$`, "/users/$1")}},
		"a path template":      {"", []rewrite.Action{rewrite.RewritePathTemplate("/u/{id}", "/users/{id}")}},
		"the prefix of a rule": {"", []rewrite.Action{rewrite.AddPathPrefix("/store")}},
		"the target's path":    {"/store", nil},
	} {
		program := rules(append([]rewrite.Action{rewrite.TrimPathPrefix("/app")}, c.actions...)...)
		location := func(proxy http.Handler) string {
			return headerOf(rewritehttp.Handler(program, nil, proxy), read(t, "GET /app/u/7"), "Location")
		}
		proxy := newProxy("http://web"+c.base, toLogin)
		assert.Equal(t, "http://web/login", location(proxy), name)

		target := &url.URL{Scheme: "http", Host: "web", Path: c.base}
		byHand := &httputil.ReverseProxy{
			Rewrite:   func(pr *httputil.ProxyRequest) { rewritehttp.SetUpstream(pr, target) },
			Transport: proxy.Transport,
		}
		assert.Equal(t, "http://web/login", location(byHand), name)

		adjusted(proxy, func(r *http.Request) rewrite.Inverse { return rewritehttp.Inverse(r, "web") })
		assert.Equal(t, "http://web/login", location(proxy), name)

		adjusted(proxy, func(r *http.Request) rewrite.Inverse { return rewritehttp.Inverse(r).With(mappings) })
		assert.Equal(t, "/login", location(proxy), name)
		outer := rewritehttp.Mount("/outer", rewritehttp.Handler(program, nil, proxy))
		assert.Equal(t, "/outer/login", headerOf(outer, read(t, "GET /outer/app/u/7"), "Location"), name)
	}
}

func TestARuleThatCanBeUndoneHidesTheBackendsAddress(t *testing.T) {
	for want, action := range map[string]rewrite.Action{
		"http://shop.example/u/login": rewrite.TrimPathPrefix("/u"),
		"http://shop.example/login":   rewrite.RewriteURL("/u/{id}", "/users/{id}"),
	} {
		h := rewritehttp.Handler(rules(action), nil, newProxy("http://web", toLogin))
		assert.Equal(t, want, headerOf(h, read(t, "GET /u/7"), "Location"))
	}
}

func TestARedirectWithOnlyAPathNeedsAMappingOfItsOwn(t *testing.T) {
	for from, want := range map[string]string{"http://web/login": "/login", "/login": "/api/login"} {
		mappings, err := rewrite.CompileMappings([]rewrite.Mapping{{Kind: rewrite.MapLocation, From: from, To: "/api/login"}}, nil)
		require.NoError(t, err)
		proxy := newProxy("http://web", answering("Location", "/login"))
		adjusted(proxy, func(r *http.Request) rewrite.Inverse { return rewritehttp.Inverse(r).With(mappings) })
		h := rewritehttp.Handler(rules(rewrite.RewritePath(`^/(api|v1)/(.*)`, "/$2")), nil, proxy)
		assert.Equal(t, want, headerOf(h, read(t, "GET /api/cart"), "Location"), from)
	}
}

func TestForwardRulesThatAreUndoneBehindABasePath(t *testing.T) {
	const backend, public = "http://web", "http://shop.example"
	for _, c := range []struct {
		action                                rewrite.Action
		path, behindMiddleware, behindHandler string
	}{
		{rewrite.TrimPathPrefix("/base"), "/users/8", public + "/users/8", public + "/users/8"},
		{rewrite.TrimPathPrefix("/base/users"), "/8", backend + "/8", backend + "/8"},
		{rewrite.ReplacePathPrefix("/base/users", "/base"), "/base/8", backend + "/base/8", public + "/8"},
		{rewrite.RewriteURL("/base/users/{id}", "/u/{id}"), "/u/8", backend + "/u/8", backend + "/u/8"},
		{rewrite.RewriteURL("/base/users/{id}", "/base/u/{id}"), "/base/u/8", backend + "/base/u/8", public + "/u/8"},
	} {
		program, proxy := forwardRules(c.action), newProxy(backend+"/base", answering("Location", backend+c.path))
		location := func(h http.Handler) string { return headerOf(h, read(t, "GET /users/7"), "Location") }
		assert.NoError(t, program.Invertible())
		assert.Equal(t, c.behindMiddleware, location(rewritehttp.Middleware(program, rewrite.AfterLocation, nil, proxy)), c.action)
		assert.Equal(t, c.behindHandler, location(rewritehttp.Handler(program, nil, proxy)), c.action)
	}
}
