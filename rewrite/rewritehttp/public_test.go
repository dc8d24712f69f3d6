package rewritehttp_test

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// hidingWriter passes on a writer without Unwrap.
func hidingWriter(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { next.ServeHTTP(struct{ http.ResponseWriter }{w}, r) })
}

// Whatever maps the response around or inside Public, its paths stay, and its origin becomes the client's.
func TestPublicKeepsOnlyPathsInGeneratedStacks(t *testing.T) {
	app := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := cmp.Or(r.URL.Host, r.Host)
		w.Header().Set("Location", "http://"+host+"/a/cart?b=1")
		w.Header().Set("Refresh", "1; url=/sibling")
		w.Header().Set("HX-Redirect", "/a/cart")
		w.Header().Set("Set-Cookie", "id=1; Path=/; Domain="+host)
	})
	want := http.Header{
		"Location": {"https://shop.example/a/cart?b=1"}, "Refresh": {"1; url=/sibling"}, "Hx-Redirect": {"/a/cart"},
		"Set-Cookie": {"id=1; Path=/; Domain=shop.example"},
	}
	sources := []http.Handler{
		app,
		mountAt("/a", app),
		proxyThrough("http://web", app),
		proxyThrough("http://web/a", app),
		modifying(proxyThrough("http://web/base", app)),
		behindRules(modifying(proxyThrough("http://web", app)), rewrite.SetPath("/x")),
		modifying(forwarding(proxyThrough("http://web", app), rewrite.AddPathPrefix("/a"))),
	}
	handlerOf := func(actions ...rewrite.Action) func(http.Handler) http.Handler {
		return func(h http.Handler) http.Handler {
			return rewritehttp.Handler(rules(actions...), nil, h, "HX-Redirect")
		}
	}
	mounts := []func(http.Handler) http.Handler{
		func(h http.Handler) http.Handler { return rewritehttp.Mount("/a", h, "HX-Redirect") },
		handlerOf(rewrite.SetHost("internal"), rewrite.AddPathPrefix("/a")),
		handlerOf(rewrite.SetHost("hidden"), rewrite.SetPath("/a/a/a/a/a/a/x")),
		handlerOf(rewrite.RewriteURL("/{x}/{rest...}", "/a/{x}/{rest}")),
	}
	layers := append(slices.Clone(mounts), hidingWriter,
		func(h http.Handler) http.Handler { return mountAt("/a", h) },
		func(h http.Handler) http.Handler { return behindRules(h, rewrite.TrimPathPrefix("/a")) },
		func(h http.Handler) http.Handler { return http.TimeoutHandler(h, time.Minute, "") },
	)
	rnd := testseed.Rand(t, 108, 1)
	for range 2000 {
		source, stack := rnd.IntN(len(sources)), rnd.Perm(len(layers))[:rnd.IntN(5)]
		stack = slices.Insert(stack, rnd.IntN(len(stack)+1), rnd.IntN(len(mounts)))
		h := rewritehttp.Public(sources[source], rewrite.MapLocation, rewrite.MapCookiePath)
		for _, i := range stack {
			h = layers[i](h)
		}
		r := read(t, "GET /a/a/a/a/a/a/x")
		r.TLS = new(tls.ConnectionState)
		require.Equal(t, want, responseHeader(h, r), "source %d in the layers %v", source, stack)
	}
}

func TestWhatPublicAppliesTo(t *testing.T) {
	app := pointTo("/x")
	proxy := modifying(proxyThrough("http://web", app))
	mount := func(next http.Handler) http.Handler { return rewritehttp.Mount("/a", next) }
	for name, c := range map[string]struct {
		handler          http.Handler
		location, cookie string
	}{
		"no kinds":              {mount(rewritehttp.Public(app)), "/x", "/a/x"},
		"no kinds for a proxy":  {mount(mount(rewritehttp.Public(proxy))), "/x", "/a/a/x"},
		"only cookies":          {mount(rewritehttp.Public(app, rewrite.MapCookiePath)), "/a/x", "/x"},
		"one in another":        {mount(rewritehttp.Public(rewritehttp.Public(proxy), rewrite.MapCookiePath)), "/x", "/x"},
		"a mount inside":        {mount(rewritehttp.Public(mount(proxy))), "/a/x", "/a/x"},
		"around the only mount": {rewritehttp.Public(mount(proxy)), "/a/x", "/a/x"},
		"no mount":              {mountAt("/a", rewritehttp.Public(proxy)), "/a/x", "/a/x"},
	} {
		want := http.Header{"Location": {c.location}, "Set-Cookie": {"id=1; Path=" + c.cookie}}
		assert.Equal(t, want, responseHeader(c.handler, read(t, "GET /a/a/y")), name)
	}
}

func TestValuesFromOutsidePublicAreMapped(t *testing.T) {
	session := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Add("Set-Cookie", "before=1; Path=/")
		rewritehttp.Public(pointTo("/"), rewrite.MapLocation, rewrite.MapCookiePath).ServeHTTP(w, r)
		w.Header().Add("Set-Cookie", "after=1; Path=/")
		w.Header().Set("Location", "/login")
	})
	want := http.Header{"Location": {"/a/login"}, "Set-Cookie": {"before=1; Path=/a", "id=1; Path=/", "after=1; Path=/a"}}
	assert.Equal(t, want, responseHeader(rewritehttp.Mount("/a", session), read(t, "GET /a/x")))
}

func TestWhatPublicDoesNotKeep(t *testing.T) {
	app := rewritehttp.Public(pointTo("/x"))
	mappings, err := rewrite.CompileMappings([]rewrite.Mapping{{From: "/x", To: "/y"}}, nil)
	require.NoError(t, err)
	proxy := proxyThrough("http://web", pointTo("/x"))
	proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
		return rewritehttp.Inverse(res.Request).With(mappings)
	})
	for name, c := range map[string]struct {
		serve        http.HandlerFunc
		header, want string
	}{
		"an explicit mapping": {rewritehttp.Public(proxy).ServeHTTP, "Location", "/y"},
		"a relative redirect": {rewritehttp.Public(http.RedirectHandler("x", http.StatusFound)).ServeHTTP, "Location", "/b/x"},
		"a copy in another header": {func(w http.ResponseWriter, r *http.Request) {
			app.ServeHTTP(w, r)
			w.Header().Set("Content-Location", w.Header().Get("Location"))
		}, "Content-Location", "/a/x"},
		"Change.Inverse": {func(w http.ResponseWriter, r *http.Request) {
			change, err := rewritehttp.Rewrite(rules(rewrite.TrimPathPrefix("/b")), rewrite.AfterLocation, nil, r)
			require.NoError(t, err)
			mapped := rewritehttp.NewResponseWriter(w, change.Inverse)
			defer mapped.Finish()
			app.ServeHTTP(mapped, r)
		}, "Location", "/a/b/x"},
	} {
		assert.Equal(t, c.want, responseHeader(rewritehttp.Mount("/a", c.serve), read(t, "GET /a/b/c")).Get(c.header), name)
	}
}

func TestPublicKeepsTheCookieOfAnUpgrade(t *testing.T) {
	res := &http.Response{StatusCode: http.StatusSwitchingProtocols, Header: http.Header{"Set-Cookie": {"id=1; Path=/"}}}
	proxy := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		res.Request = r
		assert.NoError(t, rewritehttp.ModifyResponse(nil)(res))
	})
	h := rewritehttp.Mount("/a", rewritehttp.Mount("/b", rewritehttp.Public(proxy, rewrite.MapCookiePath)))
	h.ServeHTTP(httptest.NewRecorder(), read(t, "GET /a/b/x"))
	assert.Equal(t, "id=1; Path=/", res.Header.Get("Set-Cookie"))
}

func TestPublicRedirectToHTTPSMakesNoLoop(t *testing.T) {
	proxy := proxyThrough("https://web", pointTo("https://web/a/b/x"))
	h := rewritehttp.Mount("/a", rewritehttp.Mount("/b", rewritehttp.Public(proxy)))
	assert.Equal(t, "https://shop.example/a/b/x", responseHeader(h, read(t, "GET /a/b/x")).Get("Location"))
}

func TestPublicPanicsOnBadArguments(t *testing.T) {
	assert.Panics(t, func() { rewritehttp.Public(nil) })
	for _, kind := range []rewrite.MappingKind{rewrite.MapCookieDomain, -1, 9} {
		assert.PanicsWithValue(t, fmt.Sprintf("rewritehttp: Public: the kind %v has no path: pass MapLocation or MapCookiePath", kind),
			func() { rewritehttp.Public(showURI, rewrite.MapLocation, kind) })
	}
}
