package rewritehttp_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// requireLogin stands for a middleware that knows who is logged in. Here, nobody is.
func requireLogin(http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "log in first", http.StatusUnauthorized)
	})
}

func printStatuses(handler http.Handler, targets ...string) {
	for _, target := range targets {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest("GET", target, nil))
		fmt.Println(w.Code, target)
	}
}

// A guard goes around a mount, so its paths have the mount's prefix.
func ExampleGuard() {
	proxy := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}) // or a NewProxy

	handler := rewritehttp.Guard(rewritehttp.Mount("/app", proxy), requireLogin, "/app/admin")

	printStatuses(handler, "/app/admin/", "/app/Admin/", "/app/%61dmin/", "/app/;x/admin", "/app/cart", "/app/@scope%2Fname")
	// Output:
	// 401 /app/admin/
	// 401 /app/Admin/
	// 401 /app/%61dmin/
	// 401 /app/;x/admin
	// 200 /app/cart
	// 200 /app/@scope%2Fname
}

// To open one page below a prefix, let the check return a GuardExcept.
func ExampleGuard_withAnOpenPage() {
	proxy := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}) // or a NewProxy

	exceptStatus := func(next http.Handler) http.Handler {
		return rewritehttp.GuardExcept(next, requireLogin, "/admin/status")
	}
	handler := rewritehttp.Guard(proxy, exceptStatus, "/admin")

	printStatuses(handler, "/cart", "/admin/status", "/admin/users")
	// Output:
	// 200 /cart
	// 200 /admin/status
	// 401 /admin/users
}

// Your own login page has a route beside the guard, and is not listed.
func ExampleGuardExcept() {
	proxy := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}) // or a NewProxy

	mux := http.NewServeMux()
	mux.HandleFunc("/login", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "a form") })
	mux.Handle("/app/", rewritehttp.GuardExcept(rewritehttp.Mount("/app", proxy), requireLogin, "/app/{$}", "/app/static/"))

	printStatuses(mux, "/login", "/app/", "/app/static/app.css", "/app/orders", "/app/static/..;/orders")
	// Output:
	// 200 /login
	// 200 /app/
	// 200 /app/static/app.css
	// 401 /app/orders
	// 401 /app/static/..;/orders
}

// Other rules run first, in a Middleware, and the guard lists the paths that they produce.
func ExampleGuardExcept_behindRules() {
	proxy := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}) // or a NewProxy
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.ReplacePathPrefix("/api", "/v2")}}, nil)

	guarded := rewritehttp.GuardExcept(proxy, requireLogin, "/v2/status")
	handler := rewritehttp.Middleware(program, rewrite.AfterLocation, nil, guarded)

	printStatuses(handler, "/api/status", "/api/orders")
	// Output:
	// 200 /api/status
	// 401 /api/orders
}
