package rewritehttp_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"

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

// Inside a mount, the prefix to guard lacks that of the mount.
func ExampleGuard() {
	proxy := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}) // or a NewProxy

	handler := rewritehttp.Mount("/app", rewritehttp.Guard(proxy, requireLogin, "/admin"))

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

	exceptLoginPage := func(next http.Handler) http.Handler {
		return rewritehttp.GuardExcept(next, requireLogin, "/admin/login")
	}
	handler := rewritehttp.Guard(proxy, exceptLoginPage, "/admin")

	printStatuses(handler, "/cart", "/admin/login", "/admin/users")
	// Output:
	// 200 /cart
	// 200 /admin/login
	// 401 /admin/users
}

func ExampleGuardExcept() {
	proxy := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}) // or a NewProxy

	handler := rewritehttp.GuardExcept(proxy, requireLogin, "/{$}", "/login", "/static/")

	printStatuses(handler, "/", "/login", "/static/app.css", "/orders", "/static/..;/orders")
	// Output:
	// 200 /
	// 200 /login
	// 200 /static/app.css
	// 401 /orders
	// 401 /static/..;/orders
}
