package rewritehttp_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func ExampleNewProxy() {
	backend := httptest.NewServer(http.RedirectHandler("/login", http.StatusFound))
	defer backend.Close()
	target := &url.URL{Scheme: "http", Host: backend.Listener.Addr().String()}

	mux := http.NewServeMux()
	mux.Handle("/app/", rewritehttp.Mount("/app", rewritehttp.NewProxy(target)))

	w := httptest.NewRecorder()
	mux.ServeHTTP(w, httptest.NewRequest("GET", "/app/cart", nil))
	fmt.Println(w.Code, w.Header().Get("Location"))
	// Output: 302 /app/login
}

// The client's Host is kept unless a rule sets another.
func ExampleNewProxy_virtualHost() {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Method, " ", r.Host, r.RequestURI)
	}))
	defer backend.Close()
	target := &url.URL{Scheme: "http", Host: backend.Listener.Addr().String()}

	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.SetHost("wiki.internal")}}, nil)
	handler := rewritehttp.Handler(program, nil, rewritehttp.NewProxy(target))

	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequest("GET", "/pages", nil))
	fmt.Println(w.Code, w.Body)
	// Output: 200 GET wiki.internal/pages
}

// A function that replaces Rewrite calls the old one first, and leaves a refused request alone.
func ExampleNewProxy_header() {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header.Get("X-Tenant"))
	}))
	defer backend.Close()
	target := &url.URL{Scheme: "http", Host: backend.Listener.Addr().String()}

	proxy := rewritehttp.NewProxy(target)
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

	w := httptest.NewRecorder()
	proxy.ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
	fmt.Println(w.Code, w.Body)
	// Output: 200 acme
}

func ExampleNewProxyTransport() {
	backend := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		<-r.Context().Done() // it never answers
	}))
	defer backend.Close()
	target := &url.URL{Scheme: "http", Host: backend.Listener.Addr().String()}

	transport := rewritehttp.NewProxyTransport()
	transport.ResponseHeaderTimeout = 50 * time.Millisecond
	proxy := rewritehttp.NewProxy(target)
	proxy.Transport = transport

	w := httptest.NewRecorder()
	proxy.ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
	fmt.Println(w.Code, w.Body)
	// Output: 504 Gateway Timeout
}
