// Quickstart sends a few requests through the proxy of the README, and prints what becomes of them:
//
//	go run ./examples/quickstart
package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func newHandler(backend *url.URL) http.Handler {
	queryRules := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.DeleteQueryPrefix("utm_")},
	}, nil) // nil selects the default options
	proxy := rewritehttp.NewProxy(backend)
	handler := rewritehttp.Mount("/api", rewritehttp.Handler(queryRules, nil, proxy))
	return handler
}

// serveBackend knows nothing of the prefix /api.
func serveBackend(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/login" {
		w.Header().Set("Location", "/home")
		w.WriteHeader(http.StatusFound)
		fmt.Fprint(w, "the backend redirected to /home")
		return
	}
	fmt.Fprint(w, "the backend got ", r.RequestURI)
}

func demonstrate(out io.Writer) error {
	backend := httptest.NewServer(http.HandlerFunc(serveBackend))
	defer backend.Close()
	address, err := url.Parse(backend.URL)
	if err != nil {
		return err
	}
	handler := newHandler(address)
	fmt.Fprintln(out, "This proxy removes /api and tracking parameters.")
	for _, target := range []string{"/api/cart?utm_source=ad&page=2", "/api/a%2Fb", "/api/../admin", "/api/login"} {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, target, nil))
		fmt.Fprintf(out, "GET %s\n    %d %s", target, w.Code, strings.TrimSpace(w.Body.String()))
		if location := w.Header().Get("Location"); location != "" {
			fmt.Fprint(out, ", and the client got Location: ", location)
		}
		fmt.Fprintln(out)
	}
	return nil
}

func main() {
	err := demonstrate(os.Stdout)
	if err != nil {
		log.Fatal(err)
	}
}
