package rewritehttp_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func ExampleNewProxy() {
	target := start(http.RedirectHandler("/login", http.StatusFound)) // a *url.URL

	mux := http.NewServeMux()
	mux.Handle("/app/", rewritehttp.Mount("/app", rewritehttp.NewProxy(target)))

	w := httptest.NewRecorder()
	mux.ServeHTTP(w, httptest.NewRequest("GET", "/app/cart", nil))
	fmt.Println(w.Code, w.Header().Get("Location"))
	// Output: 302 /app/login
}

// The client's Host is kept unless a rule sets another.
func ExampleNewProxy_virtualHost() {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.SetHost("wiki.internal")}}, nil)
	get(rewritehttp.Handler(program, nil, rewritehttp.NewProxy(start(echo))), "/pages")
	// Output: 200 GET wiki.internal/pages
}

// A function that replaces Rewrite calls the old one first, and leaves a refused request alone.
func ExampleNewProxy_header() {
	proxy := rewritehttp.NewProxy(start(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(w, r.Header.Get("X-Tenant"))
	})))
	prepare := proxy.Rewrite
	proxy.Rewrite = func(pr *httputil.ProxyRequest) {
		prepare(pr)
		if pr.Out.Context().Err() != nil {
			return
		}
		// PHP and WSGI would read a client's X_Tenant as X-Tenant. Spare the names that your backend needs.
		maps.DeleteFunc(pr.Out.Header, func(name string, _ []string) bool { return strings.ContainsAny(name, "_.") })
		pr.Out.Header.Set("X-Tenant", "acme")
	}
	get(proxy, "/")
	// Output: 200 acme
}

func ExampleNewProxyTransport() {
	frozen := start(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))

	transport := rewritehttp.NewProxyTransport()
	transport.ResponseHeaderTimeout = 50 * time.Millisecond
	proxy := rewritehttp.NewProxy(frozen)
	proxy.Transport = transport
	get(proxy, "/")
	// Output: 504 Gateway Timeout
}
