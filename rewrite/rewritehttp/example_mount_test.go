package rewritehttp_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func ExampleMount() {
	app := http.NewServeMux() // it expects to be at the root
	app.Handle("GET /cart", http.RedirectHandler("/login", http.StatusFound))

	mux := http.NewServeMux()
	mux.Handle("/app/", rewritehttp.Mount("/app", app))

	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/app/cart", nil)
	mux.ServeHTTP(w, r)
	fmt.Println(w.Code, w.Header().Get("Location"))
	fmt.Println(r.Pattern)
	// Output:
	// 302 /app/login
	// GET /app/cart
}

// Each tenant has the application below a prefix of its own.
func ExampleHandler() {
	app := http.RedirectHandler("/login", http.StatusFound)

	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.StripPathSegments(2)}}, nil)
	mux := http.NewServeMux()
	mux.Handle("/t/{tenant}/", rewritehttp.Handler(program, nil, app))

	w := httptest.NewRecorder()
	mux.ServeHTTP(w, httptest.NewRequest("GET", "/t/acme/cart", nil))
	fmt.Println(w.Code, w.Header().Get("Location"))
	// Output: 302 /t/acme/login
}

func ExamplePrefix() {
	page := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		fmt.Println(r.URL.Path, "links to", rewritehttp.Prefix(r)+"/login")
	})
	handler := rewritehttp.Mount("/shop", rewritehttp.Mount("/en", page))
	handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/shop/en/cart", nil))
	// Output: /cart links to /shop/en/login
}
