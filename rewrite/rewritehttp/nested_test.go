package rewritehttp_test

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/mounttest"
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
