package rewritehttp_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestRedirectAfterATemplate(t *testing.T) {
	upstream := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Path", r.URL.Path)
		http.Redirect(w, r, strings.Replace(r.URL.Path, "me", "7", 1), http.StatusFound)
	}))
	defer upstream.Close()
	target := &url.URL{Scheme: "http", Host: upstream.Listener.Addr().String(), Path: "/base"}
	p := rewrite.MustCompile([]rewrite.Rule{
		{Hook: rewrite.BeforeLocation, Action: rewrite.ReplacePathPrefix("/app", "/shop")},
		{Action: rewrite.Last(rewrite.RewritePathTemplate("/{tenant}/users/{id}", "/{id}/{tenant}"))},
		{Action: rewrite.SetPath("/unknown")},
		{Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/v2")},
	}, nil)
	proxy := &httputil.ReverseProxy{
		Rewrite:        func(pr *httputil.ProxyRequest) { rewritehttp.SetUpstream(pr, target) },
		Transport:      rewritehttp.Transport(func(*http.Request) *rewrite.Program { return p }, upstream.Client().Transport),
		ModifyResponse: rewritehttp.ModifyResponse(nil),
	}
	handler := rewritehttp.Middleware(p, rewrite.BeforeLocation, nil, rewritehttp.Middleware(p, rewrite.AfterLocation, nil, proxy))
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequest("GET", "/app/users/me", nil))
	if h := w.Header(); h.Get("X-Path") != "/v2/base/me/shop" || h.Get("Location") != "/app/users/7" {
		t.Errorf("got %v", h)
	}
}
