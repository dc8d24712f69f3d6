package routers_test

// The remedies that the manual and the Examples give for chi and echo.

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/go-chi/chi/v5"
	chimiddleware "github.com/go-chi/chi/v5/middleware"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/redirect/redirecthttp"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// throughChi sends a request to a router that has a middleware, and app at /app.
func throughChi(middleware func(http.Handler) http.Handler, app http.Handler, target string) *httptest.ResponseRecorder {
	router, w := chi.NewRouter(), httptest.NewRecorder()
	router.Use(middleware)
	router.Mount("/app", app)
	router.ServeHTTP(w, httptest.NewRequest("GET", target, nil))
	return w
}

func TestRemediesForRedirectSlashes(t *testing.T) {
	app := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	mount := rewritehttp.Mount("/app", app)
	assert.Equal(t, "/app/", throughChi(chimiddleware.RedirectSlashes, mount, "/app").Header().Get("Location"))
	assert.Equal(t, "/app", throughChi(chimiddleware.RedirectSlashes, mount, "/app/").Header().Get("Location"))

	exempting := chimiddleware.Maybe(chimiddleware.RedirectSlashes, func(r *http.Request) bool { return r.URL.Path != "/app/" })
	assert.Equal(t, http.StatusOK, throughChi(exempting, mount, "/app/").Code)

	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/app")}}, nil)
	assert.Equal(t, http.StatusOK, throughChi(chimiddleware.RedirectSlashes, rewritehttp.Handler(program, nil, app), "/app").Code)
}

func TestRemedyForThePatternOfChiInsideChi(t *testing.T) {
	var ofRequest, ofChi string
	measuring := func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			next.ServeHTTP(w, r)
			ofRequest, ofChi = r.Pattern, chi.RouteContext(r.Context()).RoutePattern()
		})
	}
	inner := chi.NewRouter()
	inner.Get("/u/{id}", func(http.ResponseWriter, *http.Request) {})
	throughChi(measuring, rewritehttp.Mount("/app", inner), "/app/u/7")
	assert.Equal(t, "/app/app/u/{id}", ofRequest)
	assert.Equal(t, "/app/u/{id}", ofChi)
}

func TestRedirectsGoOutsideCompress(t *testing.T) {
	list, err := redirect.Compile([]redirect.Rule{{Path: "^/", Headers: map[string]string{"User-Agent": "bot"}, Status: 403}}, nil)
	require.NoError(t, err)
	page := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html")
		io.WriteString(w, "a page")
	})
	linesOfVary := func(h http.Handler) []string {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
		r.Header.Set("Accept-Encoding", "gzip")
		h.ServeHTTP(w, r)
		return w.Result().Header["Vary"]
	}
	compress := chimiddleware.Compress(5)
	assert.Equal(t, []string{"User-Agent", "Accept-Encoding"}, linesOfVary(compress(redirecthttp.Handler(list, nil, page))))
	assert.Equal(t, []string{"User-Agent, Accept-Encoding"}, linesOfVary(redirecthttp.Handler(list, nil, compress(page))))
}
