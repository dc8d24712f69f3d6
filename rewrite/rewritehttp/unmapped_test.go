package rewritehttp_test

// Responses that swapping two prefixes cannot map, and the manual's remedies for those that stay unmapped.

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"slices"
	"testing"
	"time"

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

func TestACookieHasOnePathBesideATemplate(t *testing.T) {
	proxy := newProxy("http://web", answering("Set-Cookie", "sid=1; Path=/"))
	cookie := func(h http.Handler, path string) string { return headerOf(h, read(t, "GET "+path), "Set-Cookie") }
	for _, login := range []rewrite.Action{
		rewrite.RewritePathTemplate("/login/{with}", "/auth/{with}"),
		rewrite.RewriteURL("/login/{with}", "/auth"),
	} {
		oneProgram := rewritehttp.Handler(rules(rewrite.TrimPathPrefix("/app"), login), nil, proxy)
		assert.Equal(t, "sid=1; Path=/app", cookie(oneProgram, "/app/login/mail"), login)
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

func TestARedirectWithoutAPublicURLFails(t *testing.T) {
	for name, c := range map[string]struct {
		base    string
		actions []rewrite.Action
	}{
		"a whole path":         {"", []rewrite.Action{rewrite.SetPath("/users")}},
		"a regular expression": {"", []rewrite.Action{rewrite.RewritePath(`^/(\w+)`, "/users/$1")}},
		"the prefix of a rule": {"", []rewrite.Action{rewrite.AddPathPrefix("/store")}},
		"a rule after a Last":  {"", []rewrite.Action{rewrite.Last(rewrite.RewritePath(`^/u/(\d+)$`, "/users/$1")), rewrite.AddPathPrefix("/store")}},
		"the target's path":    {"/store", nil},
	} {
		program := rules(append([]rewrite.Action{rewrite.TrimPathPrefix("/app")}, c.actions...)...)
		status := http.StatusFound
		proxy := newProxy("http://web"+c.base, func(w http.ResponseWriter, _ *http.Request) {
			maps.Copy(w.Header(), http.Header{
				"Location": {"http://web/login"}, "Content-Location": {"http://web/login"}, "Refresh": {"0; url=http://web/login"},
				"Link": {"<http://web/login>; rel=next"}, "Set-Cookie": {"a=1"}, "Content-Encoding": {"gzip"},
			})
			w.WriteHeader(status)
			io.WriteString(w, "see http://web/login")
		})
		answer := func(outer string) *httptest.ResponseRecorder {
			w := httptest.NewRecorder()
			rewritehttp.Mount(outer, rewritehttp.Handler(program, nil, proxy)).ServeHTTP(w, read(t, "POST "+outer+"/app/u/7"))
			return w
		}
		w := answer("")
		assert.Equal(t, http.StatusBadGateway, w.Code, name)
		assert.NotContains(t, fmt.Sprint(w.Header(), w.Body), "web", name)
		assert.Equal(t, "a=1 "+fmt.Sprint(w.Body.Len()), w.Header().Get("Set-Cookie")+w.Header().Get("Content-Encoding")+" "+w.Header().Get("Content-Length"), name)

		status = http.StatusCreated
		w = answer("")
		assert.Equal(t, http.StatusCreated, w.Code, name)
		assert.Equal(t, []string{"Content-Encoding", "Set-Cookie"}, slices.Sorted(maps.Keys(w.Header())), name)

		for to, want := range map[string]string{"/login": "/outer/login", "http://web/login": "http://web/login"} {
			mappings, err := rewrite.CompileMappings([]rewrite.Mapping{{Kind: rewrite.MapLocation, From: "http://web/login", To: to}}, nil)
			require.NoError(t, err)
			adjusted(proxy, func(r *http.Request) rewrite.Inverse { return rewritehttp.Inverse(r).With(mappings) })
			assert.Equal(t, want, answer("/outer").Header().Get("Location"), name)
		}
	}
}

func TestWhichUnmappedURLsReachTheClient(t *testing.T) {
	for _, c := range []struct {
		target, location string
		isKept           bool
	}{
		{"http://web:9001", "http://shop.example/auth", true},
		{"http://web:9001", "http://sso.example:9001/auth", true},
		{"http://web:9001", "/auth", true},
		{"https://pages.example", "https://pages.example/auth", true},
		{"http://pages.example", "http://pages.example/auth", false},
		{"https://pages.example:8443", "https://pages.example:8443/auth", false},
		{"https://10.0.0.5", "https://10.0.0.5/auth", false},
		{"https://web", "//web/auth", false},
		{"http://web:9001", "http://shop.example:9001/auth", false},
	} {
		proxy := newProxy(c.target+"/store", answering("Location", c.location))
		for _, h := range []http.Handler{proxy, rewritehttp.Handler(rules(rewrite.SetHost("internal")), nil, rewritehttp.Mount("/app", proxy))} {
			assert.Equal(t, c.isKept, headerOf(h, read(t, "GET /app/a"), "Location") == c.location, c)
		}
	}
}

func TestARenameAloneDoesNotGuessThatOtherPathsTakeItsRoute(t *testing.T) {
	h := rewritehttp.Handler(rules(rewrite.ReplacePathPrefix("/shop", "/v2")), nil, newProxy("http://web", toLogin))
	assert.Empty(t, headerOf(h, read(t, "GET /shop/cart"), "Location"))
}

func TestALinkIsMappedOnlyIfItHasTheBackendsAddress(t *testing.T) {
	const others = "</a.css>; rel=preload, <http://shop.example/a/b/x>; rel=canonical"
	proxy := newProxy("http://web:9001", answering("Link", others+", <http://web:9001/items?page=2>; rel=next"))
	h := rewritehttp.Mount("/a", rewritehttp.Mount("/b", proxy))
	assert.Equal(t, others+", <http://shop.example/a/b/items?page=2>; rel=next", headerOf(h, read(t, "GET /a/b/items"), "Link"))
}

func TestOnlyALinkWithoutAPublicURLIsRemoved(t *testing.T) {
	const kept = "<https://cdn.example/a.css>;\trel=preload"
	for sent, want := range map[string]string{
		kept: kept,
		"<http://web/x>; rel=up, " + kept + ", <http://web/store/2>; rel=next": kept + ", <http://shop.example/2>; rel=next",
		kept + `, <http://web/x>; title="a, b"`:                                kept,
	} {
		assert.Equal(t, want, headerOf(newProxy("http://web/store", answering("Link", sent)), read(t, "GET /a"), "Link"))
	}
}

func TestAnOuterRuleForTheHostDoesNotShowTheBackendsAddress(t *testing.T) {
	outer := rules(rewrite.SetHost("web"), rewrite.AddPathPrefix("/site"))
	for location, want := range map[string]string{"http://web/site/login": "http://shop.example/login", "http://web/login": ""} {
		h := rewritehttp.Handler(outer, nil, rewritehttp.Handler(nil, nil, newProxy("http://web", answering("Location", location))))
		assert.Equal(t, want, headerOf(h, read(t, "GET /cart"), "Location"))
	}
}

func TestPublicKeepsARelativeLocation(t *testing.T) {
	program := rules(rewrite.TrimPathPrefix("/app"), rewrite.RewritePathTemplate("/user/{id}", "/a/{id}/view"))
	h := rewritehttp.Handler(program, nil, rewritehttp.Public(pointTo("8")))
	assert.Equal(t, "8", headerOf(h, read(t, "GET /app/user/7"), "Location"))
}

func TestARelativeLocationLeadsToThePageThatTheBackendMeans(t *testing.T) {
	trim := rewrite.TrimPathPrefix("/app")
	for _, c := range []struct {
		actions                 []rewrite.Action
		request, location, want string
	}{
		{[]rewrite.Action{trim}, "/app", "./login?a=1#b", "/out/app/login?a=1#b"},
		{[]rewrite.Action{trim}, "/app/", "./login", "./login"},
		{[]rewrite.Action{trim}, "/app/a/b", "../login", "../login"},
		{[]rewrite.Action{trim}, "/app/a", "../sibling", "../sibling"},
		{[]rewrite.Action{trim}, "/app", "?page=2", "?page=2"},
		{[]rewrite.Action{trim}, "/app", "mailto:ann", "mailto:ann"},
		{[]rewrite.Action{rewrite.ReplacePathPrefix("/docs", "/manual")}, "/docs", "manual/", "/out/docs/"},
		{[]rewrite.Action{trim, rewrite.RewritePathTemplate("/u/{id}/{$}", "/user/{id}")}, "/app/u/7/", "8", "/out/app/u/8/"},
		{[]rewrite.Action{trim, rewrite.RewritePathTemplate("/about", "/pages/about")}, "/app/about", "../login", "/out/app/login"},
		{[]rewrite.Action{trim, rewrite.RewritePath(`^/u/(\d+)$`, "/user/$1")}, "/app/u/7", "8", "8"},
		{[]rewrite.Action{trim, rewrite.RewriteURL("/posts/{id}", "/index.php?p={id}")}, "/app/posts/7", "?p=8", "/out/app/posts/8"},
	} {
		h := rewritehttp.Mount("/out", rewritehttp.Handler(rules(c.actions...), nil, newProxy("http://web/base", answering("Location", c.location))))
		if c.location == "../sibling" { // above the backend's root
			h = rewritehttp.Mount("/out", rewritehttp.Handler(rules(c.actions...), nil, newProxy("http://web", answering("Location", c.location))))
		}
		assert.Equal(t, c.want, headerOf(h, read(t, "GET /out"+c.request), "Location"), c)
	}
}

func TestMappingBeginsAgainAfterAFlushThatIsNotSupported(t *testing.T) {
	h := http.TimeoutHandler(rewritehttp.Mount("/shop", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Set-Cookie", "sid=1; Path=/")
		assert.Error(t, http.NewResponseController(w).Flush())
		http.Redirect(w, r, "/login", http.StatusFound)
	})), time.Minute, "")
	header := responseHeader(h, read(t, "GET /shop/cart"))
	assert.Equal(t, "/shop/login sid=1; Path=/shop", header.Get("Location")+" "+header.Get("Set-Cookie"))
}

func TestThePrefixIsTheSameOnEveryPage(t *testing.T) {
	links := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, rewritehttp.Prefix(r)) })
	told := rewritehttp.Public(newProxy("http://web/base", func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, r.Header.Get("X-Forwarded-Prefix"))
	}))
	for _, page := range pageRules[:len(pageRules)-1] { // without the renamed prefix, which counts as removed
		program := rules(rewrite.RewritePath(`^/shop/$`, "/shop/index.html"), rewrite.TrimPathPrefix("/shop"), page)
		for _, path := range []string{"/shop/", "/shop/cart", "/shop/user/7"} {
			assert.Equal(t, "/shop", outcome(rewritehttp.Handler(program, nil, links), read(t, "GET "+path)), "%v at %s", page, path)
			assert.Equal(t, "/shop", outcome(rewritehttp.Middleware(program, rewrite.AfterLocation, nil, links), read(t, "GET "+path)), "%v at %s", page, path)
			assert.Equal(t, "/shop", outcome(rewritehttp.Handler(program, nil, told), read(t, "GET "+path)), "%v at %s", page, path)
		}
	}
	assert.Empty(t, outcome(rewritehttp.Handler(rules(rewrite.RewritePath(`^/shop/(.+)`, "/$1")), nil, links), read(t, "GET /shop/cart")))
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

func TestForwardRulesAreUndoneBehindABasePath(t *testing.T) {
	for path, action := range map[string]rewrite.Action{
		"/users/8":  rewrite.TrimPathPrefix("/base"),
		"/8":        rewrite.TrimPathPrefix("/base/users"),
		"/base/8":   rewrite.ReplacePathPrefix("/base/users", "/base"),
		"/u/8":      rewrite.RewriteURL("/base/users/{id}", "/u/{id}"),
		"/base/u/8": rewrite.RewriteURL("/base/users/{id}", "/base/u/{id}"),
	} {
		program, proxy := forwardRules(action), newProxy("http://web/base", answering("Location", "http://web"+path))
		for _, h := range []http.Handler{rewritehttp.Middleware(program, rewrite.AfterLocation, nil, proxy), rewritehttp.Handler(program, nil, proxy)} {
			assert.Equal(t, "http://shop.example/users/8", headerOf(h, read(t, "GET /users/7"), "Location"), action)
		}
	}
}
