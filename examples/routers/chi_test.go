package routers_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"

	"github.com/go-chi/chi/v5"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// newChi wraps the whole router, so that chi routes the rewritten URL.
func newChi(program *rewrite.Program) http.Handler {
	router := chi.NewRouter()
	router.Get("/files/{name}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, "file ", chi.URLParam(r, "name"))
	})
	router.Get("/*", rewritetest.Echo)
	return rewritehttp.Middleware(program, rewrite.AfterLocation, nil, router)
}

func Example_chi() {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, nil)
	w := httptest.NewRecorder()
	newChi(program).ServeHTTP(w, httptest.NewRequest("GET", "/api/files/a%2Fb", nil))
	fmt.Println(w.Code, w.Body)
	// Output: 200 file a%2Fb
}
