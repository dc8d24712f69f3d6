package rewritehttp_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// editing changes each request in place before it calls next.
func editing(next http.Handler, edit func(*http.Request)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		edit(r)
		next.ServeHTTP(w, r)
	})
}

// parsing stands for a guard that reads the form.
func parsing(next http.Handler) http.Handler {
	return editing(next, func(r *http.Request) { r.ParseForm() })
}

// waysToRewrite each run an action in front of a handler.
var waysToRewrite = map[string]func(rewrite.Action, http.Handler) http.Handler{
	"Handler": func(a rewrite.Action, next http.Handler) http.Handler {
		return rewritehttp.Handler(rules(a), nil, next)
	},
	"Middleware": func(a rewrite.Action, next http.Handler) http.Handler { return behindRules(next, a) },
	"Rewrite": func(a rewrite.Action, next http.Handler) http.Handler {
		return editing(next, func(r *http.Request) { rewritehttp.Rewrite(rules(a), rewrite.AfterLocation, nil, r) })
	},
}

func TestNewProxySendsNoPairThatAParsedFormLacks(t *testing.T) {
	proxy := newProxy("http://web", showTarget)
	adding, gitweb := rewrite.SetQuery("t", "a"), rewrite.RewriteURL("/log/{p}", "/git?p={p};a=log")
	for name, with := range waysToRewrite {
		for _, c := range []struct {
			handler      http.Handler
			target, want string
		}{
			{parsing(with(adding, proxy)), "/?z=2&x=1;admin=1", "/?t=a&z=2"},
			{with(adding, parsing(proxy)), "/?z=2&admin=%zz", "/?t=a&z=2"},
			{parsing(with(adding, rewritehttp.Mount("/app", proxy))), "/app/?x=1;admin=1", "/?t=a"},
			{parsing(with(adding, proxy)), "/?z=a%20b&flag&c=1,2", "/?z=a%20b&flag&c=1,2&t=a"},
			{with(adding, proxy), "/?x=1;y=%zz", "/?x=1;y=%zz&t=a"},
			{parsing(with(gitweb, proxy)), "/log/shop", "/git?p=shop;a=log"},
			{parsing(with(gitweb, proxy)), "/log/x;admin=1", "/git?p=x%3Badmin%3D1;a=log"},
		} {
			assert.Equal(t, "shop.example"+c.want, outcome(c.handler, read(t, "GET "+c.target)), name)
		}
	}

	mounted := rewritehttp.Mount("/app", parsing(proxy))
	for _, c := range []struct {
		handler      http.Handler
		target, want string
	}{
		{mounted, "/app/?z=2&x=1;admin=1", "/?z=2"},
		{parsing(rewritehttp.Mount("/app", proxy)), "/app/?z=é&x=1;admin=1", "/?z=%C3%A9"},
		{editing(mounted, func(r *http.Request) { r.URL.RawQuery = "z=2&x=1;admin=1" }), "/app/", "/?z=2"},
		{editing(parsing(proxy), func(r *http.Request) { r.URL.RawQuery = "z=2&x=1;admin=1" }), "/", "/?z=2"},
		{http.AllowQuerySemicolons(mounted), "/app/?z=2;x=1", "/?z=2&x=1"},
		{behindRules(rewritehttp.Mount("/", parsing(proxy)), gitweb), "/log/shop", "/git?p=shop;a=log"},
		{rewritehttp.Mount("/app", parsing(newProxy("http://web?k;l", showTarget))), "/app/?x;y", "/?k;l"},
		{rewritehttp.Mount("/app", parsing(proxyThrough("http://web", http.HandlerFunc(showTarget)))), "/app/?x;y", "/?x;y"},
	} {
		assert.Equal(t, "shop.example"+c.want, outcome(c.handler, read(t, "GET "+c.target)), c.target)
	}
}

func TestNewProxyRefusesMorePairsThanAFormCanHave(t *testing.T) {
	proxy := newProxy("http://web", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) })
	adding, deleting := rewrite.SetQuery("t", "a"), rewrite.DeleteQuery("x")
	withPairs := func(n int) *http.Request { return read(t, "GET /?admin=1"+strings.Repeat("&x", n-1)) }
	assertLimit := func(want int, h http.Handler, name string) {
		t.Helper()
		assert.Equal(t, "204", outcome(h, withPairs(want)), name)
		assert.Equal(t, "400", outcome(h, withPairs(want+1)), name)
	}
	for name, with := range waysToRewrite {
		assertLimit(9_999, parsing(with(adding, proxy)), name)
		assertLimit(10_000, parsing(with(deleting, proxy)), name)
		assertLimit(9_999, with(adding, parsing(behindRules(proxy, deleting))), name)
		assert.Equal(t, "204", outcome(with(adding, proxy), withPairs(20_000)), name)
	}
	assertLimit(10_000, parsing(proxy), "alone")
	assertLimit(9_999, parsing(rewritehttp.Handler(forwardRules(adding), nil, proxy)), "a Forward rule")
	assertLimit(9_999, parsing(forwarding(new(*proxy), adding)), "a rule in Transport")

	t.Setenv("GODEBUG", "urlmaxqueryparams=100")
	assert.Equal(t, "400", outcome(parsing(proxy), withPairs(101)))
	t.Setenv("GODEBUG", "urlmaxqueryparams=0")
	assert.Equal(t, "204", outcome(parsing(proxy), withPairs(20_000)))
}

func TestNewProxyRefusesAValueThatARuleHasTakenPastAGuard(t *testing.T) {
	proxy := newProxy("http://web", showTarget)
	p := rules(rewrite.RewriteURL("/u?id={id}", "/users/{id}"), rewrite.RewriteURL("/s?q={q}", "/s?term={q}"), rewrite.DeleteQuery("ad"))
	guarded := parsing(rewritehttp.Handler(p, nil, proxy))
	for target, want := range map[string]string{
		"/u?id=7;":         "400",
		"/u?id=7;&id=8":    "400",
		"/s?q=7%":          "400",
		"/s?q=7;":          "shop.example/s",
		"/u?id=7%3B&x=1;y": "shop.example/users/7%3B",
		"/u?id=7&ad=50%":   "shop.example/users/7",
		"/a%25?ad=50%":     "shop.example/a%25",
	} {
		assert.Equal(t, want, outcome(guarded, read(t, "GET "+target)), target)
	}
	seeing := rewritehttp.Handler(p, nil, parsing(proxy))
	assert.Equal(t, "shop.example/s?term=7%25", outcome(seeing, read(t, "GET /s?q=7%")))
}
