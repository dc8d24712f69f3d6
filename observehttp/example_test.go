package observehttp_test

import (
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"

	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

// network stands in for two servers, of which web-1 is down.
type network struct{}

func (network) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == "web-1" {
		return nil, errors.New("connection refused")
	}
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody, Request: r}, nil
}

func ExampleLog() {
	shown := []string{"level", "path", "status", "version", "endpoint", "attempts", "earlier_attempts", "error"}
	shorten := func(_ []string, a slog.Attr) slog.Attr {
		if slices.Contains(shown, a.Key) {
			return a
		}
		return slog.Attr{}
	}
	logger := slog.New(slog.NewTextHandler(os.Stdout, &slog.HandlerOptions{ReplaceAttr: shorten}))

	serverAt := func(host string) []*httputil.ReverseProxy {
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: host})
		proxy.Transport, proxy.ErrorLog = network{}, log.New(io.Discard, "", 0)
		return []*httputil.ReverseProxy{proxy}
	}
	picker, err := split.New([]split.Backend{{Name: "stable", Weight: 90}, {Name: "canary", Weight: 10}}, nil)
	if err != nil {
		log.Fatal(err)
	}
	pool := splithttp.Handler(picker, nil, serverAt("web-1"), serverAt("web-2"))
	handler := observehttp.Handler(rewritehttp.Mount("/shop", pool), observehttp.Log(logger))

	for _, target := range []string{"/shop/cart?token=secret", "/shop/%2e%2e/admin"} {
		handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", target, nil))
	}
	// Output:
	// level=INFO path=/shop/cart status=200 version=canary endpoint=web-2 attempts=2 earlier_attempts="web-1: connection refused"
	// level=INFO path=/shop/%2e%2e/admin status=400 error="rewrite: path has a dot-segment"
}

func ExampleHandler() {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /users/{id}", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "Ann") })
	handler := observehttp.Handler(mux, func(_ *http.Request, rec observehttp.Record) {
		fmt.Println(rec.Pattern, rec.Status, rec.BytesOut)
	})

	handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/users/7", nil))
	// Output: GET /users/{id} 200 3
}

func ExampleRecord_Rules() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.TrimPathPrefix("/old")},
		{Action: rewrite.TrimPathPrefix("/api")},
		{Action: rewrite.DeleteQueryPrefix("utm_")},
	}, nil)
	handler := observehttp.Handler(rewritehttp.Handler(program, nil, http.NotFoundHandler()), func(_ *http.Request, rec observehttp.Record) {
		for _, step := range rec.Rules() {
			fmt.Println(step.Rule, step.Action.Op(), step.After.Path, step.After.RawQuery)
		}
	})

	handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/api/cart?utm_source=ad&page=2", nil))
	// Output:
	// 1 TrimPathPrefix /cart utm_source=ad&page=2
	// 2 DeleteQueryPrefix /cart page=2
}
