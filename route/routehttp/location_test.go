package routehttp_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

func TestTheUpstreamsOwnPathNeedsTheSameRoute(t *testing.T) {
	const own, mapped = "/posts/8?p=3", "/index.php?p=8"
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.RewriteURL("/index.php?p={id}", "/posts/{id}")}}, nil)
	rules := func(route.Pattern) *rewrite.Program { return program }
	for name, c := range map[string]struct {
		patterns []route.Pattern
		want     string
	}{
		"the same route": {[]route.Pattern{{Path: "/"}}, own},
		"no route":       {[]route.Pattern{{Path: "/index.php"}}, mapped},
		"another route":  {[]route.Pattern{{Path: "/index.php"}, {Path: "/"}}, mapped},
	} {
		_, r, err := routehttp.Route(patternTable(t, c.patterns...), rules, nil, httptest.NewRequest("GET", "/index.php?p=7", nil))
		require.NoError(t, err)
		got, _ := rewritehttp.Inverse(r).Location(own)
		assert.Equal(t, c.want, got, name)

		u, err := rewritehttp.URL(r)
		require.NoError(t, err)
		got, _ = rewritehttp.Inverse(rewritehttp.WithInverse(r, u, u, rewrite.Result{})).Location(own)
		assert.Equal(t, c.want, got, "%s, behind a later rewrite", name)
	}
}

// The client's next request will come through the balancer too, and get the same route.
func TestRouteGoesByTheSchemeThatIsTrusted(t *testing.T) {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.RewriteURL("/index.php?p={id}", "/posts/{id}")}}, nil)
	table, err := route.NewTable([]route.Route[bool]{{When: route.Conditions{Scheme: "https"}}}, nil)
	require.NoError(t, err)
	var got string
	proxy := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, r, err := routehttp.Route(table, func(bool) *rewrite.Program { return program }, nil, r)
		require.NoError(t, err)
		r.URL.Scheme, r.URL.Host = "http", "web"
		got, _ = rewritehttp.Inverse(r).Location("http://web/posts/8?p=3")
	})
	rewritehttp.TrustHTTPS(proxy, func(*http.Request) bool { return true }).ServeHTTP(nil, httptest.NewRequest("GET", "/index.php?p=7", nil))
	assert.Equal(t, "https://example.com/posts/8?p=3", got)
}

func TestHandlerGoesByTheSchemeThatIsTrusted(t *testing.T) {
	toHTTPS := routehttp.On("/", http.RedirectHandler("https://example.com/", http.StatusMovedPermanently))
	toHTTPS.When.Scheme = "http"
	h, err := routehttp.NewHandler(nil, toHTTPS)
	require.NoError(t, err)
	for isHTTPS, want := range map[bool]int{false: http.StatusMovedPermanently, true: http.StatusNotFound} {
		w := httptest.NewRecorder()
		rewritehttp.TrustHTTPS(h, func(*http.Request) bool { return isHTTPS }).ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
		assert.Equal(t, want, w.Code)
	}
}

// The BeforeLocation rules of the second route never run, so mapping back must do without them.
func TestLocationAfterAChangeOfRoute(t *testing.T) {
	first := at("/", "first", before(rewrite.SetHost("web.example")))
	second := at("/", "second", before(rewrite.DeleteQuery("t")), rewrite.Rule{Action: rewrite.RewriteURL("/u/{id}?t={t}", "/t/{t}/u/{id}")})
	second.Pattern.Host = "web.example"
	table, err := route.NewTable([]route.Route[service]{first, second}, nil)
	require.NoError(t, err)
	var got string
	rewritehttp.Mount("/s", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, r, err := routehttp.Route(table, rulesOf, nil, r)
		require.NoError(t, err)
		got, _ = rewritehttp.Inverse(r).Location("/t/own/u/8")
	})).ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/s/u/7?t=own", nil))
	assert.Equal(t, "/s/u/8?t=own", got)
}
