package rewritehttp_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"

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

// A login returns to a path that the browser has sent, and which therefore has the prefix.
func ExamplePublic() {
	login := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next := r.FormValue("next")
		if next != "/app/cart" && next != "/app/orders" { // Public does not check it
			next = rewritehttp.Prefix(r) + "/"
		}
		http.SetCookie(w, &http.Cookie{Name: "user", Value: "ann", Path: "/"})
		http.Redirect(w, r, next, http.StatusSeeOther)
	})
	app := http.NewServeMux()
	app.Handle("POST /login", rewritehttp.Public(login))

	w := httptest.NewRecorder()
	rewritehttp.Mount("/app", app).ServeHTTP(w, httptest.NewRequest("POST", "/app/login?next=/app/cart", nil))
	fmt.Println(w.Header().Get("Location"))
	fmt.Println(w.Header().Get("Set-Cookie"))
	// Output:
	// /app/cart
	// user=ann; Path=/app
}

// Only the load balancers may say that a client uses https.
func ExampleTrustHTTPS() {
	balancers := netip.MustParsePrefix("192.0.2.0/24")
	isHTTPS := func(r *http.Request) bool {
		peer, err := netip.ParseAddrPort(r.RemoteAddr)
		fromBalancer := err == nil && balancers.Contains(peer.Addr())
		proto := r.Header.Get("X-Forwarded-Proto")
		return fromBalancer && (proto == "https" || proto == "wss") // Traefik sends wss for a WebSocket
	}
	app := http.RedirectHandler("http://example.com/login", http.StatusFound)
	handler := rewritehttp.TrustHTTPS(rewritehttp.Mount("/app", app), isHTTPS)

	for _, peer := range []string{"192.0.2.1:1234", "203.0.113.7:1234"} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/app/cart", nil)
		r.RemoteAddr = peer
		r.Header.Set("X-Forwarded-Proto", "https")
		handler.ServeHTTP(w, r)
		fmt.Println(w.Header().Get("Location"))
	}
	// Output:
	// https://example.com/app/login
	// http://example.com/app/login
}
