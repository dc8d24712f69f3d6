package rewritehttp_test

import (
	"fmt"
	"net/http"
	"net/http/httputil"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func always(*http.Request) bool { return true }

// behindTrust returns the request that TrustHTTPS passes on.
func behindTrust(r *http.Request) (passed *http.Request) {
	rewritehttp.TrustHTTPS(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { passed = r }), always).ServeHTTP(nil, r)
	return passed
}

func TestTrustHTTPSLeavesTheURLAlone(t *testing.T) {
	r := behindTrust(read(t, "GET /x?secret"))
	u, err := rewritehttp.URL(r)
	require.NoError(t, err)
	assert.Equal(t, "http", u.Scheme)
	assert.Equal(t, "/x?secret", r.URL.String())
	assert.NotContains(t, fmt.Sprint(r.Context()), "secret")
}

func TestSetForwardedSendsHTTPSOnlyBehindTrustHTTPS(t *testing.T) {
	proxy := proxyThrough("http://web", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header["X-Forwarded-Proto"])
	}))
	proxy.Rewrite = func(pr *httputil.ProxyRequest) {
		pr.SetXForwarded()
		rewritehttp.SetForwarded(pr)
	}
	for _, h := range []http.Handler{proxy, rewritehttp.Mount("/app", proxy), mountAt("/app", proxy)} {
		r := read(t, "GET /app/x")
		r.Header.Set("X-Forwarded-Proto", "https")
		assert.Equal(t, "[https]", outcome(rewritehttp.TrustHTTPS(h, always), r))
		assert.Equal(t, "[http]", outcome(rewritehttp.TrustHTTPS(h, func(*http.Request) bool { return false }), r))
		r.URL.Scheme = "https"
		assert.Equal(t, "[http]", outcome(h, r))
	}
}

func TestPatternReplacesThatOfAnOuterMux(t *testing.T) {
	app, mux := http.NewServeMux(), http.NewServeMux()
	app.Handle("GET /u/{id}", showURI)
	mux.Handle("/app/", rewritehttp.TrustHTTPS(rewritehttp.Mount("/app", rewritehttp.Public(app)), always))
	r := read(t, "GET /app/u/7")
	assert.Equal(t, `/u/7 in "/app"`, outcome(mux, r))
	assert.Equal(t, "GET /app/u/{id}", r.Pattern)
}

func TestTrustHTTPSAllocatesOnce(t *testing.T) {
	for isHTTPS, want := range map[bool]float64{true: 1, false: 0} {
		h := rewritehttp.TrustHTTPS(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), func(*http.Request) bool { return isHTTPS })
		r := read(t, "GET /x")
		assert.Equal(t, want, testing.AllocsPerRun(100, func() { h.ServeHTTP(nil, r) }))
	}
}

func TestTrustHTTPSPanicsOnNil(t *testing.T) {
	assert.Panics(t, func() { rewritehttp.TrustHTTPS(nil, always) })
	assert.Panics(t, func() { rewritehttp.TrustHTTPS(showURI, nil) })
}
