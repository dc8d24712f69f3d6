package routehttp_test

// The request that the handler of a route gets, and what it costs.

import (
	"bytes"
	"fmt"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/tempdir"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/routehttp"
)

func TestOnlyAChangedURLIsCopied(t *testing.T) {
	var got *http.Request
	keep := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { got = r })
	h := newHandler(t, nil, routehttp.On("GET example.com/{a...}", keep))
	for target, want := range map[string]string{
		"/a%2fb%40?x": "/a%2fb%40?x", "/a%2Fb|": "/a%2Fb%7C", "/a?é": "/a?%C3%A9", "http://example.com": "http://example.com/",
	} {
		r := request("GET " + target)
		before := *r.URL
		h.ServeHTTP(nil, r)
		assert.Equal(t, want, got.URL.String())
		assert.Equal(t, want == target, got == r, target)
		assert.Equal(t, before, *r.URL)
		for _, each := range []*http.Request{r, got} {
			assert.Equal(t, "GET example.com/{a...}", each.Pattern)
			assert.Equal(t, got.URL.Path[1:], each.PathValue("a"))
		}
	}
}

func TestPatternOfACopyIsHandedBack(t *testing.T) {
	app := newHandler(t, nil, on("GET /tags/{a}")...)
	r := request("GET /app/tags/a|b")
	answer(newHandler(t, nil, routehttp.On("/app/", rewritehttp.Mount("/app", app))), r)
	assert.Equal(t, "GET /app/tags/{a}", r.Pattern)
}

func TestUploadsOfACopyAreRemovedAfterAPanic(t *testing.T) {
	dir := t.TempDir()
	tempdir.Set(t, dir)
	assertFiles := func(want int) {
		files, err := os.ReadDir(dir)
		require.NoError(t, err)
		assert.Len(t, files, want)
	}
	upload := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		require.NoError(t, r.ParseMultipartForm(0))
		assertFiles(1)
		panic(http.ErrAbortHandler)
	})
	h := newHandler(t, &routehttp.Options{NotFound: upload}, routehttp.On("/files/", upload))
	for _, target := range []string{"/files/a|b", "/other/a|b"} {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		file, err := form.CreateFormFile("file", "a.txt")
		require.NoError(t, err)
		fmt.Fprint(file, "text")
		require.NoError(t, form.Close())
		r := httptest.NewRequest("POST", target, &body)
		r.Header.Set("Content-Type", form.FormDataContentType())
		assert.PanicsWithValue(t, http.ErrAbortHandler, func() { h.ServeHTTP(nil, r) })
		assertFiles(0)
	}
}

// The rows with path values also fail if net/http renames the private fields in valueFields.
func TestAllocsOfAHandler(t *testing.T) {
	routes := on("GET shop.example/a/b", "/static/", "/dir/{$}", "/u/{a}/{b}.json", "/@me", "/")
	for i := range routes {
		routes[i].Value = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	}
	h := newHandler(t, nil, routes...)
	for target, want := range map[string]float64{
		"http://shop.example/a/b?c": 0, "/static/a.css": 0, "/dir/": 0, "/@me": 0,
		"/u/7/a%20b.json": 2, "/u/7/a%2Fb.json": 3, "/%40me": 1, "/other": 1,
	} {
		sent, r := request("GET "+target), new(http.Request)
		got := testing.AllocsPerRun(100, func() {
			*r = *sent
			h.ServeHTTP(nil, r)
		})
		assert.Equal(t, want, got, target)
	}
}

func TestWorkOfAHandler(t *testing.T) {
	many := func(n int) (routes []handlerRoute) {
		for i := range n {
			routes = append(routes, on(fmt.Sprintf("GET /@%d/{a}/", i), fmt.Sprintf("HEAD /@%d/{a}:b", i))...)
		}
		return routes
	}
	serving := func(routes int, line string) func() {
		h, r := newHandler(t, nil, many(routes)...), request(line)
		return func() {
			for range 100 {
				answer(h, r)
			}
		}
	}
	c := cost.NewCounter(t)
	c.Linear("building", 200, func(n int) func() { return func() { newHandler(t, nil, many(n)...) } })
	c.Growth("more routes", 10, 1000, 2, func(n int) func() { return serving(n, "PUT /%407/x") })
	c.Linear("a longer path", 300, func(n int) func() { return serving(10, "PUT /%407"+strings.Repeat("/%40", n)) })
}

func TestHostWithOnlyAPortIsRefused(t *testing.T) {
	handler, err := routehttp.NewHandler(nil, routehttp.On("/", http.NotFoundHandler()))
	require.NoError(t, err)
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
	r.Host = ":8080"
	handler.ServeHTTP(w, r)
	assert.Equal(t, http.StatusBadRequest, w.Code)
}

func TestARouterWritesNoValueToTheOriginalOfACopy(t *testing.T) {
	var inside string
	show := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { inside = r.PathValue("tenant") + " " + r.PathValue("id") })
	for _, pattern := range []string{"/acme/{id}", "/{a}c{b}/{id}"} {
		router, err := routehttp.NewHandler(nil, routehttp.On(pattern, show))
		require.NoError(t, err)
		inner := http.TimeoutHandler(router, time.Hour, "")
		outer, err := routehttp.NewHandler(nil, routehttp.On("/{tenant}/", inner))
		require.NoError(t, err)
		mux := http.NewServeMux()
		mux.Handle("/{tenant}/", inner)
		middleware := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.SetPathValue("tenant", "acme")
			inner.ServeHTTP(w, r)
		})
		for _, h := range []http.Handler{outer, mux, middleware} {
			r := httptest.NewRequest("GET", "/acme/7", nil)
			h.ServeHTTP(httptest.NewRecorder(), r)
			assert.Equal(t, "acme 7", inside)
			assert.Equal(t, "acme ", r.PathValue("tenant")+" "+r.PathValue("id"))
		}
	}
}

func TestAnInnerRouteLeavesTheValuesOutsideItsMountAlone(t *testing.T) {
	var inside, outside string
	inner, err := routehttp.NewHandler(nil, routehttp.On("/{shop}/{id}", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		inside = r.PathValue("id")
	})))
	require.NoError(t, err)
	logging := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rewritehttp.Mount("/shops", inner).ServeHTTP(w, r)
		outside = r.PathValue("id")
	})
	ours, err := routehttp.NewHandler(nil, routehttp.On("/shops/{id}/", logging))
	require.NoError(t, err)
	mux := http.NewServeMux()
	mux.Handle("/shops/{id}/", logging)
	for _, outer := range []http.Handler{ours, mux} {
		outer.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/shops/acme/7", nil))
		assert.Equal(t, "7", inside)
		assert.Equal(t, "acme", outside)
	}
}
