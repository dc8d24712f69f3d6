package rewritehttp_test

import (
	"cmp"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// frontOf starts a server for h, which speaks HTTP/2 if asked to.
func frontOf(t *testing.T, h http.Handler, http2 bool) *httptest.Server {
	front := httptest.NewTestServer(t, h)
	front.EnableHTTP2 = http2
	front.StartTLS()
	return front
}

// backendOf starts a server for h, and returns its URL.
func backendOf(t *testing.T, h http.HandlerFunc) *url.URL {
	return &url.URL{Scheme: "http", Host: serve(t, h)}
}

func TestNewProxyGuessesNoTypeAgainstNosniff(t *testing.T) {
	const options, page = "X-Content-Type-Options", "<html><script>alert(1)</script>"
	nosniff, unknown, guessed := []string{"nosniff"}, []string{"*/*"}, []string{"text/html; charset=utf-8"}
	cases := map[string]struct {
		method string
		status int
		header http.Header
		want   []string
	}{
		"untyped":       {header: http.Header{options: nosniff}, want: unknown},
		"an-error":      {status: 404, header: http.Header{options: nosniff}, want: unknown},
		"first-option":  {header: http.Header{options: {"NoSniff\t, other", "other"}}, want: unknown},
		"second-option": {header: http.Header{options: {"other, nosniff", "nosniff"}}, want: guessed},
		"no-option":     {want: guessed},
		"typed":         {header: http.Header{options: nosniff, "Content-Type": {"image/png"}}, want: []string{"image/png"}},
		"empty-type":    {header: http.Header{options: nosniff, "Content-Type": {""}}, want: unknown},
		"encoded":       {header: http.Header{options: nosniff, "Content-Encoding": {"br"}}},
		"identity":      {header: http.Header{options: nosniff, "Content-Encoding": {"identity"}}, want: unknown},
		"no-bytes":      {header: http.Header{options: nosniff, "Content-Length": {"0"}}},
		"no-content":    {status: 204, header: http.Header{options: nosniff}},
		"not-modified":  {status: 304, header: http.Header{options: nosniff}},
		"head":          {method: "HEAD", header: http.Header{options: nosniff}},
	}
	target := backendOf(t, func(w http.ResponseWriter, r *http.Request) {
		c := cases[r.URL.Path[1:]]
		w.Header()["Content-Type"] = nil
		maps.Copy(w.Header(), c.header)
		w.WriteHeader(cmp.Or(c.status, http.StatusOK))
		io.WriteString(w, page)
	})
	withAlias := rewritehttp.NewProxy(target)
	withAlias.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
		return rewritehttp.Inverse(res.Request, "shop.example:8080")
	})
	for _, front := range []*httptest.Server{
		frontOf(t, rewritehttp.Mount("/app", rewritehttp.NewProxy(target)), false),
		frontOf(t, rewritehttp.Mount("/app", withAlias), true),
	} {
		for name, c := range cases {
			r, err := http.NewRequest(c.method, front.URL+"/app/"+name, nil)
			require.NoError(t, err)
			res, err := front.Client().Do(r)
			require.NoError(t, err, name)
			res.Body.Close()
			assert.Equal(t, c.want, res.Header["Content-Type"], "%s over %s", name, res.Proto)
		}
	}
}

func TestAMountLeavesOneContentType(t *testing.T) {
	for _, c := range []struct{ preset, sent, want string }{
		{"text/html", "image/png", "image/png"},
		{"text/html; charset=utf-8", "text/csv", "text/csv"},
		{"text/html; charset=utf-8", "TEXT/html", "text/html; charset=utf-8"},
		{"text/html ;charset=utf-8", "text/html", "text/html ;charset=utf-8"},
		{"text/html; charset=utf-8", "text/html; charset=iso-8859-1", "text/html; charset=iso-8859-1"},
		{"text/plain; charset=iso-8859-15", "text/plain; charset=iso-8859-1", "text/plain; charset=iso-8859-1"},
		{"application/json-seq", "application/json", "application/json"},
		{"application/octet-stream", "", "application/octet-stream"},
	} {
		proxy := newProxy("http://web", sendingHeader("Content-Type", c.sent))
		for _, handler := range []http.Handler{rewritehttp.Mount("/app", proxy), rewritehttp.Handler(nil, nil, proxy)} {
			w := httptest.NewRecorder()
			w.Header().Set("Content-Type", c.preset)
			handler.ServeHTTP(w, read(t, "GET /app/file"))
			assert.Equal(t, []string{c.want}, w.Result().Header["Content-Type"])
		}
	}
}

func TestAPresetTypeGainsASecondValueOnlyOutsideAMount(t *testing.T) {
	proxy := rewritehttp.NewProxy(backendOf(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header()["Content-Type"], w.Header()["X-Content-Type-Options"] = nil, []string{"nosniff"}
		io.WriteString(w, "{}")
	}))
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	proxy.ServeHTTP(w, read(t, "GET /"))
	assert.Equal(t, []string{"application/json", "*/*"}, w.Header()["Content-Type"])

	w = httptest.NewRecorder()
	w.Header().Set("Content-Type", "text/html")
	rewritehttp.Mount("/", proxy).ServeHTTP(w, read(t, "GET /"))
	assert.Equal(t, []string{"*/*"}, w.Header()["Content-Type"])
}

func TestNosniffOfTheCallerCountsIfItIsAddedFirst(t *testing.T) {
	res := &http.Response{StatusCode: http.StatusOK, Header: http.Header{}}
	modify := rewritehttp.ModifyResponse(nil)
	require.NoError(t, modify(res))
	assert.NotContains(t, res.Header, "Content-Type")

	res.Header.Set("X-Content-Type-Options", "nosniff")
	require.NoError(t, modify(res))
	assert.Equal(t, []string{"*/*"}, res.Header["Content-Type"])
}
