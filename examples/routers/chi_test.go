package routers_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/go-chi/chi/v5"
	"github.com/go-chi/chi/v5/middleware"
	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func newChi() http.Handler {
	router := chi.NewRouter()
	router.Get("/files/{name}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, "file ", chi.URLParam(r, "name"))
	})
	router.Handle("/old", http.RedirectHandler("/files/new", http.StatusFound))
	router.Get("/*", rewritetest.Echo)
	return router
}

// show prints the status of a response, and its Location or body.
func show(h http.Handler, target string) {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest("GET", target, nil))
	if location := w.Header().Get("Location"); location != "" {
		fmt.Println(w.Code, location)
	} else {
		fmt.Println(w.Code, w.Body)
	}
}

func Example_chi() {
	handler := rewritehttp.Mount("/api", newChi())

	show(handler, "/api/files/a%2Fb")
	show(handler, "/api/old")
	// Output:
	// 200 file a%2Fb
	// 302 /api/files/new
}

// Route and Mount of chi leave the request's URL alone, so the prefix has to be the whole one. They
// keep the rest of the path in their context, where a further chi router looks for it. Mount
// updates that, whereas Handle would not.
//
// An outer middleware finds the prefix twice in r.Pattern, so let it read
// chi.RouteContext(r.Context()).RoutePattern() instead.
func Example_chiInsideChi() {
	outer := chi.NewRouter()
	outer.Route("/api", func(r chi.Router) {
		r.Mount("/v1", rewritehttp.Mount("/api/v1", newChi()))
	})

	show(outer, "/api/v1/files/a")
	show(outer, "/api/v1/old")
	show(outer, "/api/v1")
	// Output:
	// 200 file a
	// 302 /api/v1/files/new
	// 307 /api/v1/
}

// If rules change more than the prefix, the inner router has to forget the path that chi has kept.
// The same holds behind a second mount.
func Example_chiBehindRules() {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.ReplacePathPrefix("/downloads", "/files")}}, nil)
	app := newChi()
	outer := chi.NewRouter()
	outer.Mount("/downloads", rewritehttp.Handler(program, nil, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		chi.RouteContext(r.Context()).RoutePath = ""
		app.ServeHTTP(w, r)
	})))

	show(outer, "/downloads/a")
	// Output: 200 file a
}

func TestTheAccessLogGetsTheRouteOfChiFromTheLastMiddleware(t *testing.T) {
	router := chi.NewRouter()
	router.Use(middleware.RequestID, func(next http.Handler) http.Handler { return observehttp.Handler(next) })
	router.Get("/users/{id}", func(http.ResponseWriter, *http.Request) {})
	var route string
	handler := observehttp.Handler(router, func(_ *http.Request, rec observehttp.Record) { route = rec.Pattern })
	handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/users/7", nil))
	assert.Equal(t, "/users/{id}", route)
}
