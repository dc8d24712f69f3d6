package rewritetest_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// This proxy strips /api by hand, and lets dot-segments through.
func ExampleCheckProxy() {
	backend := httptest.NewServer(http.HandlerFunc(rewritetest.Echo))
	defer backend.Close()
	proxy := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(pr *httputil.ProxyRequest) {
		pr.SetURL(&url.URL{Scheme: "http", Host: backend.Listener.Addr().String()})
		pr.Out.URL.Path = strings.TrimPrefix(pr.Out.URL.Path, "/api")
	}})
	defer proxy.Close()

	rules := []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}
	opts := &rewritetest.ProxyOptions{Hosts: []string{"shop.example"}}
	fmt.Println(rewritetest.CheckProxy(context.Background(), proxy.URL, rules, opts))
	// Output: rewritetest: GET "/." on shop.example: got "/.", want "status 400"
}
