package manual_test

// What the manual says about redirects that a pair of prefixes does not cover, and about their remedies.

import (
	"crypto/tls"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

var trimAndRename = rewrite.MustCompile([]rewrite.Rule{
	{Action: rewrite.TrimPathPrefix("/shop")}, {Action: rewrite.ReplacePathPrefix("/v1", "/v2")},
}, nil)

func mountAndRename(target *url.URL) http.Handler {
	mux := http.NewServeMux()
	rename := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.ReplacePathPrefix("/v1", "/v2")}}, nil)
	renaming := rewritehttp.Middleware(rename, rewrite.AfterLocation, nil, rewritehttp.NewProxy(target))
	mux.Handle("/shop/", rewritehttp.Mount("/shop", renaming))
	return mux
}

func mapLogin(proxy *httputil.ReverseProxy) {
	mappings, err := rewrite.CompileMappings([]rewrite.Mapping{
		{Kind: rewrite.MapLocation, From: "http://web/login", To: "/login"},
	}, nil)
	if err != nil {
		log.Fatal(err)
	}
	proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
		return rewritehttp.Inverse(res.Request).With(mappings)
	})
}

func mappingsOf(t *testing.T, list ...rewrite.Mapping) *rewrite.Mappings {
	mappings, err := rewrite.CompileMappings(list, nil)
	require.NoError(t, err)
	return mappings
}

// redirector is a backend that redirects to the query's parameter "to", and answers with the path that it got.
func redirector(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Location", r.FormValue("to"))
	w.Write([]byte(r.URL.Path))
}

// An inProcess is a transport whose backend is a handler, so that the target can have any name.
type inProcess http.HandlerFunc

func (h inProcess) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	h(w, r)
	res := w.Result()
	res.Request = r
	return res, nil
}

func proxyToRedirector(scheme string) *httputil.ReverseProxy {
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: scheme, Host: "web"})
	proxy.Transport = inProcess(redirector)
	return proxy
}

// mappedLocation returns the Location that a client gets if it asks for path, and the backend redirects to another.
func mappedLocation(h http.Handler, path, to string) string {
	return get(h, path+"?to="+url.QueryEscape(to)).Header().Get("Location")
}

func TestWhatTheManualSaysOnThePairOfPrefixes(t *testing.T) {
	rows := manualRows(t, mappingPage, "After a prefix action")
	require.Len(t, rows, 2)
	proxy := proxyToRedirector("http")
	for _, h := range []http.Handler{
		rewritehttp.Handler(trimAndRename, nil, http.HandlerFunc(redirector)),
		rewritehttp.Handler(trimAndRename, nil, proxy),
		rewritehttp.Middleware(trimAndRename, rewrite.AfterLocation, nil, proxy),
	} {
		for _, row := range rows {
			path, clientPrefix, backendPrefix := row[0][0], row[1][0], strings.Join(row[2], "")
			assert.Equal(t, clientPrefix+"/other", mappedLocation(h, path, backendPrefix+"/other"))
			assert.Equal(t, row[3][0], mappedLocation(h, path, "/v2/login"))
			assert.Equal(t, row[4][0], mappedLocation(h, path, "/login"))
		}
	}
}

func TestAMiddlewareInAMountMapsRedirectsToEveryReachablePage(t *testing.T) {
	backend := serving(t, redirector)
	for _, base := range []string{"", "/store"} {
		h := mountAndRename(&url.URL{Scheme: "http", Host: backend.Host, Path: base})
		for _, path := range []string{"/shop/", "/shop/cart", "/shop/v1", "/shop/v1/cart", "/shop/v2/cart"} {
			for _, page := range []string{"/", "/login", "/v2", "/v2/login", "/v2x", "/shop/login"} {
				for _, origin := range []string{"", backend.String(), "http://example.com"} {
					location := mappedLocation(h, path, origin+base+page)
					next := strings.TrimPrefix(location, "http://example.com")
					require.True(t, strings.HasPrefix(next, "/shop/"), "%s gives %s after %s", origin+base+page, location, path)
					assert.Equal(t, base+page, get(h, next).Body.String(), "%s after %s", location, path)
				}
			}
		}
	}
}

func TestARedirectThatLeavesALoneRenamedPrefixFails(t *testing.T) {
	rename := programAt(rewrite.AfterLocation, rewrite.ReplacePathPrefix("/v1", "/v2"))
	h := rewritehttp.Mount("/shop", rewritehttp.Handler(rename, nil, proxyToRedirector("http")))
	assert.Empty(t, mappedLocation(h, "/shop/v1/cart", "http://web/login"))
}

func TestAGuardHasNoSafePlaceBesideAMiddlewareInAMount(t *testing.T) {
	toLogin := func(http.Handler) http.Handler { return http.RedirectHandler("/login", http.StatusFound) }
	renaming := func(next http.Handler) http.Handler {
		return rewritehttp.Middleware(programAt(rewrite.AfterLocation, rewrite.ReplacePathPrefix("/v1", "/v2")), rewrite.AfterLocation, nil, next)
	}
	proxy := proxyToRedirector("http")

	assert.Panics(t, func() { rewritehttp.Guard(rewritehttp.Mount("/shop", renaming(proxy)), toLogin, "/shop/v2/admin") })
	inside := rewritehttp.Mount("/shop", renaming(rewritehttp.Guard(proxy, toLogin, "/v2/admin")))
	assert.Equal(t, "/shop/login", follow(inside, "/shop/v1/admin"))
}

func TestWhichPrefixesAMappingGets(t *testing.T) {
	proxy := proxyToRedirector("http")
	mapLogin(proxy)
	trim := programAt(rewrite.AfterLocation, rewrite.TrimPathPrefix("/v1"))
	table, err := route.NewTable([]route.Route[*rewrite.Program]{{Value: trim}}, nil)
	require.NoError(t, err)
	routed := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, rewritten, err := routehttp.Route(table, func(p *rewrite.Program) *rewrite.Program { return p }, nil, r)
		require.NoError(t, err)
		proxy.ServeHTTP(w, rewritten)
	})
	inTwoMounts := func(next http.Handler) http.Handler {
		return rewritehttp.Mount("/shop", rewritehttp.Mount("/v1", next))
	}
	without := proxyToRedirector("http")
	without.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
		login := mappingsOf(t, rewrite.Mapping{Kind: rewrite.MapLocation, From: "http://web/login", To: "/login"})
		return rewritehttp.Inverse(res.Request).With(login).Without(rewrite.MapLocation)
	})
	// This is the end of the recipe for Apply, with another proxy.
	applying := rewritehttp.Handler(nil, nil, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		client, err := rewritehttp.URL(r)
		require.NoError(t, err)
		u := client
		result, err := trim.Apply(rewrite.AfterLocation, &u, nil)
		require.NoError(t, err)
		proxy.ServeHTTP(w, rewritehttp.WithInverse(r, client, u, result))
	}))
	for name, c := range map[string]struct {
		handler http.Handler
		prefix  string
	}{
		"a Handler":               {rewritehttp.Handler(trimAndRename, nil, proxy), ""},
		"a Middleware":            {rewritehttp.Middleware(trimAndRename, rewrite.AfterLocation, nil, proxy), ""},
		"a Mount":                 {rewritehttp.Mount("/shop", proxy), ""},
		"two Mounts":              {rewritehttp.Mount("/shop", rewritehttp.Mount("/v1", proxy)), "/shop"},
		"a Middleware in a Mount": {rewritehttp.Mount("/shop", rewritehttp.Middleware(trim, rewrite.AfterLocation, nil, proxy)), "/shop"},
		"a route in a Mount":      {rewritehttp.Mount("/shop", routed), "/shop"},
		"Apply in a Mount":        {rewritehttp.Mount("/shop", applying), "/shop"},
		"Public":                  {inTwoMounts(rewritehttp.Public(proxy)), ""},
		"Public for another kind": {inTwoMounts(rewritehttp.Public(proxy, rewrite.MapCookiePath)), "/shop"},
		"Without":                 {inTwoMounts(without), ""},
	} {
		assert.Equal(t, c.prefix+"/login/mail?a=1", mappedLocation(c.handler, "/shop/v1/cart", "http://web/login/mail?a=1"), name)
	}
}

func TestAMiddlewareInAMountHidesAnotherNameOfTheBackend(t *testing.T) {
	rename := rewrite.Rule{Action: rewrite.ReplacePathPrefix("/v1", "/v2")}
	mounted := func(proxy http.Handler, rules ...rewrite.Rule) http.Handler {
		return rewritehttp.Mount("/shop", rewritehttp.Middleware(rewrite.MustCompile(rules, nil), rewrite.AfterLocation, nil, proxy))
	}
	aliased := proxyToRedirector("http")
	addAlias(aliased)
	const location = "http://shop.example:8080/login"
	for _, h := range []http.Handler{
		mounted(aliased, rename),
		mounted(proxyToRedirector("http"), rename, rewrite.Rule{Hook: rewrite.Forward, Action: rewrite.SetHost("shop.example:8080")}),
	} {
		assert.Equal(t, "http://example.com/shop/login", mappedLocation(h, "/shop/cart", location))
		assert.Equal(t, "http://example.com/shop/login", mappedLocation(h, "/shop/v1/cart", location))
	}
}

func TestARedirectToPlainHTTPFailsOnAnotherPort(t *testing.T) {
	proxy := proxyToRedirector("https")
	location := func(host, to string) string {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/cart?to="+to, nil)
		r.Host, r.TLS = host, new(tls.ConnectionState)
		proxy.ServeHTTP(w, r)
		return w.Header().Get("Location")
	}
	assert.Equal(t, "http://shop.example/login", location("shop.example", "http://web/login"))
	assert.Empty(t, location("shop.example:8443", "http://web/login"))
	assert.Equal(t, "https://shop.example:8443/login", location("shop.example:8443", "https://web/login"))
	mapLogin(proxy)
	assert.Equal(t, "/login", location("shop.example:8443", "http://web/login"))
}
