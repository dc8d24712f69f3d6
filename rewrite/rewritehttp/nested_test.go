package rewritehttp_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/mounttest"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// pointTo answers with a Location and a cookie for one path, and leaves sending them to its caller.
func pointTo(path string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Location", path)
		w.Header().Add("Set-Cookie", "id=1; Path="+path)
	}
}

func TestNestedMountsPutEachPrefixBackOnce(t *testing.T) {
	app := pointTo("/login")
	withoutWriter := func(prefix string, next http.Handler) http.Handler {
		return rewritehttp.Middleware(rules(rewrite.TrimPathPrefix(prefix)), rewrite.AfterLocation, nil, next)
	}
	upstream := &url.URL{Scheme: "http", Host: serve(t, app)}
	proxy := &httputil.ReverseProxy{
		Rewrite:        func(pr *httputil.ProxyRequest) { rewritehttp.SetUpstream(pr, upstream) },
		ModifyResponse: rewritehttp.ModifyResponse(nil),
	}
	for name, c := range map[string]struct {
		handler http.Handler
		want    string
	}{
		"two":                    {mountAt("/api", mountAt("/v1", app)), "/api/v1/login"},
		"three":                  {mountAt("/api", mountAt("/v1", mountAt("/api", app))), "/api/v1/api/login"},
		"inner does not match":   {mountAt("/api", mountAt("/v2", app)), "/api/login"},
		"outer does not match":   {mountAt("/v2", mountAt("/api", app)), "/api/login"},
		"only an inner writer":   {withoutWriter("/api", mountAt("/v1", app)), "/api/v1/login"},
		"only an outer writer":   {mountAt("/api", withoutWriter("/v1", app)), "/api/login"},
		"none in the middle":     {mountAt("/api", withoutWriter("/v1", mountAt("/api", app))), "/api/v1/api/login"},
		"only a proxy":           {withoutWriter("/api", withoutWriter("/v1", proxy)), "/api/v1/login"},
		"a writer and a proxy":   {mountAt("/api", withoutWriter("/v1", proxy)), "/api/v1/login"},
		"another writer between": {mountAt("/api", http.TimeoutHandler(mountAt("/v1", app), time.Minute, "")), "/api/v1/login"},
		"Rewrite outside":        {underAPI(t, mountAt("/v1", app).ServeHTTP), "/api/v1/login"},
		"Rewrite inside":         {mountAt("/api/v1", underAPI(t, app)), "/api/v1/api/login"},
		"path like the prefixes": {mountAt("/api", mountAt("/v1", pointTo("/api/v1/a"))), "/api/v1/api/v1/a"},
		"inner is irreversible":  {mountAt("/api", mounttest.Mount(rewrite.SetPath("/a"), app)), "/api/login"},
		"inner undoes outer":     {mountAt("/api", mounttest.Mount(rewrite.AddPathPrefix("/api"), pointTo("/api/a"))), "/api/a"},
	} {
		header := responseHeader(c.handler, read(t, "GET /api/v1/api/cart"))
		assert.Equal(t, c.want, header.Get("Location"), name)
		assert.Equal(t, []string{"id=1; Path=" + c.want}, header["Set-Cookie"], name)
	}
}

func TestMiddlewareBetweenMountsCanEditTheHeader(t *testing.T) {
	inner := mountAt("/v1", pointTo("/login"))
	between := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Add("Set-Cookie", "before=1; Path=/a")
		inner.ServeHTTP(w, r)
		w.Header()["Set-Cookie"][1] += "; Secure"
		w.Header()["Location"][0] += "?lang=en"
		w.Header().Add("Set-Cookie", "after=1; Path=/a")
	})
	header := responseHeader(mountAt("/api", between), read(t, "GET /api/v1/cart"))
	assert.Equal(t, "/api/v1/login?lang=en", header.Get("Location"))
	assert.Equal(t, []string{"before=1; Path=/api/a", "id=1; Path=/api/v1/login; Secure", "after=1; Path=/api/a"}, header["Set-Cookie"])
}

func TestOuterMountMapsTheResultOfAnExplicitMapping(t *testing.T) {
	mappings, err := rewrite.CompileMappings([]rewrite.Mapping{{Kind: rewrite.MapLocation, From: "/login", To: "/v1/enter"}}, nil)
	require.NoError(t, err)
	inner := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Location", "/login")
		rewritehttp.MapHeader(w.Header(), func() rewrite.Inverse { return rewritehttp.Inverse(r).With(mappings) })
	})
	handler := mountAt("/api", rewritehttp.Middleware(rules(rewrite.SetPath("/a")), rewrite.AfterLocation, nil, inner))
	assert.Equal(t, "/api/v1/enter", responseHeader(handler, read(t, "GET /api/v1/cart")).Get("Location"))
}

// cookieProxy has a backend that names its Host in a cookie for the whole site, and maps all but some kinds.
func cookieProxy(target string, without ...rewrite.MappingKind) http.Handler {
	proxy := newProxy(target, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Set-Cookie", "sid=1; Path=/; Domain="+r.Host)
	})
	return adjusted(proxy, func(r *http.Request) rewrite.Inverse {
		inverse := rewritehttp.Inverse(r)
		for _, kind := range without {
			inverse = inverse.Without(kind)
		}
		return inverse
	})
}

// mappingWriter puts next behind a writer with explicit mappings.
func mappingWriter(t *testing.T, next http.Handler, list ...rewrite.Mapping) http.Handler {
	mappings, err := rewrite.CompileMappings(list, nil)
	require.NoError(t, err)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		writer := rewritehttp.NewResponseWriter(w, func() rewrite.Inverse { return rewritehttp.Inverse(r).With(mappings) })
		defer writer.Finish()
		next.ServeHTTP(writer, r)
	})
}

func TestACookieThatKeepsItsPathStillGetsTheClientsDomain(t *testing.T) {
	setHost := func(next http.Handler) http.Handler {
		return rewritehttp.Handler(rules(rewrite.SetHost("b.internal")), nil, next)
	}
	keepsPath := rewritehttp.Mount("/en", cookieProxy("http://web", rewrite.MapCookiePath))
	keepsBoth := rewritehttp.Mount("/en", cookieProxy("http://web", rewrite.MapCookiePath, rewrite.MapCookieDomain))
	toCart := rewrite.Mapping{Kind: rewrite.MapCookiePath, From: "~^/$", To: "/cart"}
	exemptsDomain := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		writer := rewritehttp.NewResponseWriter(w, func() rewrite.Inverse { return rewritehttp.Inverse(r).Without(rewrite.MapCookieDomain) })
		defer writer.Finish()
		rewritehttp.Mount("/shop", keepsPath).ServeHTTP(writer, r)
	})
	assert.Equal(t, "sid=1; Path=/; Domain=b.internal", headerOf(setHost(exemptsDomain), read(t, "GET /shop/en/login"), "Set-Cookie"))
	for want, h := range map[string]http.Handler{
		"Path=/; Domain=shop.example":          setHost(rewritehttp.Mount("/shop", keepsPath)),
		"Path=/; Domain=b.internal":            setHost(rewritehttp.Mount("/shop", keepsBoth)),
		"Path=/shop/cart; Domain=shop.example": setHost(rewritehttp.Mount("/shop", mappingWriter(t, keepsPath, toCart))),
	} {
		r := httptest.NewRequest("GET", "http://shop.example/shop/en/login", nil)
		assert.Equal(t, "sid=1; "+want, headerOf(h, r, "Set-Cookie"))
	}
}

// However handlers are nested, leaving out a cookie's Path leaves out nothing else.
func TestLeavingOutThePathKeepsTheMappingOfTheDomain(t *testing.T) {
	rng := testseed.Rand(t, 5, 6)
	for range 3000 {
		target := []string{"http://web", "http://web:9001/base"}[rng.IntN(2)]
		h, path, layers := rewritehttp.Mount("/in", cookieProxy(target, rewrite.MapCookiePath)), "/in/login", "a mounted proxy to "+target
		for depth := range rng.IntN(5) {
			prefix, host := fmt.Sprint("/p", depth), rewrite.SetHost(fmt.Sprintf("h%d.internal", depth))
			kind := []string{"Mount", "SetHost", "both", "Middleware", "writer", "Public"}[rng.IntN(6)]
			switch kind {
			case "Mount":
				h, path = rewritehttp.Mount(prefix, h), prefix+path
			case "SetHost":
				h = rewritehttp.Handler(rules(host), nil, h)
			case "both":
				h, path = rewritehttp.Handler(rules(host, rewrite.TrimPathPrefix(prefix)), nil, h), prefix+path
			case "Middleware":
				h, path = behindRules(h, rewrite.TrimPathPrefix(prefix)), prefix+path
			case "writer":
				h = mappingWriter(t, h)
			case "Public":
				h = rewritehttp.Public(h, rewrite.MapCookiePath)
			}
			layers = kind + " around " + layers
		}
		r := httptest.NewRequest("GET", path, nil)
		r.Host = "shop.example"
		require.Equal(t, "sid=1; Path=/; Domain=shop.example", headerOf(h, r, "Set-Cookie"), layers)
	}
}
