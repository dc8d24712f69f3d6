//go:build go1.28 && requestquery

package rewritehttp_test

// These tests need Request.Query of a release candidate. Set the tag if your version of Go has it.

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// readingQuery stands for a guard that parses the query, but not the form.
func readingQuery(next http.Handler) http.Handler {
	return editing(next, func(r *http.Request) { r.QueryValue("admin") })
}

func TestAParsedQueryFollowsTheRules(t *testing.T) {
	showRole := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Query["role"], r.QueryValue("role"), " ", r.FormValue("role"))
	})
	guest := rewrite.SetQuery("role", "guest")
	for _, outer := range []middleware{parsing, readingQuery} {
		for name, with := range waysToRewrite {
			r := read(t, "GET /?role=admin")
			assert.Equal(t, "[guest]guest guest", outcome(outer(with(guest, showRole)), r), name)
			assert.Equal(t, r.URL.Query(), r.Query, "the outer request of %s", name)
		}

		// This backend gets the very request of the transport.
		proxy := newProxy("http://web?role=staff", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Query) })
		assert.Equal(t, "map[a:[1] role:[staff]]", outcome(outer(proxy), read(t, "GET /?a=1")))
		assert.Equal(t, "map[role:[guest]]", outcome(outer(rewritehttp.Handler(forwardRules(guest), nil, proxy)), read(t, "GET /")))
	}
}

func TestNewProxySendsNoPairThatAParsedQueryLacks(t *testing.T) {
	const query = "z=2&x=1;admin=1"
	proxy, adding := newProxy("http://web", showTarget), rewrite.SetQuery("t", "a")
	assert.Equal(t, "shop.example/?z=2", outcome(readingQuery(proxy), read(t, "GET /?"+query)))
	for name, with := range waysToRewrite {
		for _, h := range []http.Handler{readingQuery(with(adding, proxy)), with(adding, readingQuery(proxy))} {
			assert.Equal(t, "shop.example/?t=a&z=2", outcome(h, read(t, "GET /?"+query)), name)
			assert.Equal(t, "shop.example/?z=a%20b&flag&t=a", outcome(h, read(t, "GET /?z=a%20b&flag")), name)
		}
	}

	fromElsewhere := editing(readingQuery(proxy), func(r *http.Request) { r.URL.RawQuery = query })
	assert.Equal(t, "shop.example/?z=2", outcome(fromElsewhere, read(t, "GET /")))

	intoThePath := readingQuery(behindRules(proxy, rewrite.RewriteURL("/u?id={id}", "/users/{id}")))
	assert.Equal(t, "400", outcome(intoThePath, read(t, "GET /u?id=7;")))
}

func TestNewProxyRefusesMorePairsThanTheServerParses(t *testing.T) {
	front := httptest.NewTestServer(t, readingQuery(rewritehttp.Mount("/app", newProxy("http://web", showTarget))))
	front.Config.QueryLimits.MaxValueCount = 2
	front.Start()
	for target, want := range map[string]int{"/app/?a&b": 200, "/app/?a&b&admin=1": 400} {
		status, _ := send(t, front.Listener.Addr().String(), target)
		assert.Equal(t, want, status, target)
	}
}
