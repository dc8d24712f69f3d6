package routehttp_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

// conditionalRoutes returns routes to handlers that name the route in the header Route, and set Vary themselves.
func conditionalRoutes(wrap func(http.Handler) http.Handler) (routes []route.Route[http.Handler]) {
	add := func(name, path string, when route.Conditions) {
		h := wrap(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Route", name)
			w.Header().Set("Vary", "Origin")
		}))
		routes = append(routes, route.Route[http.Handler]{Pattern: route.Pattern{Path: path}, When: when, Value: h})
	}
	is1 := func(name string) []route.Condition { return []route.Condition{{Name: name, Value: "1"}} }
	add("page", "/page", route.Conditions{})
	add("stable", "/api", route.Conditions{})
	add("canary", "/api", route.Conditions{Headers: is1("x-canary")})
	add("beta", "/api/cart", route.Conditions{Cookies: is1("beta"), Headers: is1("X-Staff")})
	add("preview", "/api", route.Conditions{Query: is1("preview")})
	add("secret", "/secret", route.Conditions{Headers: is1("X-Staff")})
	return routes
}

// bothWays returns those routes behind NewHandler, and behind Route and a proxy.
func bothWays(t *testing.T) map[string]http.Handler {
	direct, err := routehttp.NewHandler(nil, conditionalRoutes(func(h http.Handler) http.Handler { return h })...)
	require.NoError(t, err)
	table, err := route.NewTable(conditionalRoutes(func(h http.Handler) http.Handler {
		backend := httptest.NewServer(h)
		t.Cleanup(backend.Close)
		return rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: backend.Listener.Addr().String()})
	}), nil)
	require.NoError(t, err)
	return map[string]http.Handler{"NewHandler": direct, "Route": http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		proxy, rewritten, err := routehttp.Route(table, nil, nil, r)
		require.NoError(t, err)
		proxy.ServeHTTP(w, rewritten)
	})}
}

func responseHeader(h http.Handler, target string, header http.Header) http.Header {
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", target, nil)
	r.Header = header
	h.ServeHTTP(w, r)
	return w.Result().Header
}

func TestVaryNamesTheHeadersThatChoseTheRoute(t *testing.T) {
	ways := bothWays(t)
	for name, h := range ways {
		assert.Equal(t, []string{"Origin, X-Canary"}, responseHeader(h, "/api/a", http.Header{"X-Canary": {"1"}})["Vary"], name)
		assert.Equal(t, []string{"Origin, X-Canary"}, responseHeader(h, "/api/a", nil)["Vary"], name)
		assert.Equal(t, []string{"Origin"}, responseHeader(h, "/page", nil)["Vary"], name)
	}
	assert.Equal(t, []string{"X-Staff"}, responseHeader(ways["NewHandler"], "/secret", nil)["Vary"], "a 404 can be stored too")
}

// A cache gives a stored response to each request for its URL that agrees in the headers named by Vary.
func TestACacheThatObeysVaryServesTheRightRoute(t *testing.T) {
	random := testseed.Rand(t, 1, 2)
	randomHeader := func() http.Header {
		header := http.Header{}
		for _, field := range [][2]string{{"X-Canary", "1"}, {"X-Staff", "1"}, {"Cookie", "beta=1"}} {
			if random.IntN(2) == 0 {
				header.Set(field[0], field[1])
			}
		}
		return header
	}
	targets := []string{"/api", "/api/cart", "/api/cart?preview=1", "/page"}
	for name, h := range bothWays(t) {
		for range 200 {
			target, first, second := targets[random.IntN(len(targets))], randomHeader(), randomHeader()
			stored := responseHeader(h, target, first)
			for varying := range strings.SplitSeq(stored.Get("Vary"), ", ") {
				second[varying] = first[varying]
			}
			require.Equal(t, stored.Get("Route"), responseHeader(h, target, second).Get("Route"), "%s: %s, %v and %v", name, target, first, second)
		}
	}
}
