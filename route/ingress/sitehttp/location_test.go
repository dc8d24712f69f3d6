package sitehttp_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func TestARedirectComesBackRightOrFails(t *testing.T) {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Set-Cookie", "a=1")
		http.Redirect(w, r, r.Header.Get("To"), http.StatusFound)
	}))
	defer backend.Close()
	address := backend.Listener.Addr().String()
	s, problems := site.New([]ingress.Entry{{
		Pattern:  route.Pattern{Path: "/api"},
		Rules:    []rewrite.Rule{{Action: rewrite.ReplacePathPrefix("/api", "/public")}},
		Backends: []ingress.Backend{{Upstream: "web.shop.svc:80", Weight: 1}},
	}}, nil)
	require.Empty(t, problems)
	gateway := sitehttp.New(s, &sitehttp.Options{Endpoints: func(*ingress.Backend) []string { return []string{address} }})
	ports := strings.NewReplacer(":PORT", address[strings.LastIndex(address, ":"):])
	for location, want := range map[string]string{
		"http://shop.example:PORT/public/dir/":  "302 http://shop.example/api/dir/",
		"https://shop.example:PORT/public/dir/": "302 https://shop.example:PORT/public/dir/",
		"http://login.example:PORT/public/dir/": "302 http://login.example:PORT/public/dir/",
		"http://shop.example/login":             "302 http://shop.example/login",
		"http://shop.example/api/public/back":   "302 http://shop.example/api/public/back",
		"http://web.shop.svc/login":             "502 ",
		"http://127.0.0.1:PORT/login":           "502 ",
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "http://shop.example/api/dir", nil)
		r.Header.Set("To", ports.Replace(location))
		r.Header.Set("Referer", "http://shop.example/api/public/back")
		gateway.ServeHTTP(w, r)
		assert.Equal(t, ports.Replace(want), fmt.Sprint(w.Code, " ", w.Header().Get("Location")), location)
		assert.Equal(t, "a=1", w.Header().Get("Set-Cookie"), location)
		assert.Equal(t, w.Code == http.StatusFound, strings.Contains(w.Body.String(), "href"), location)
	}
}

// No other path takes the route of the expression, so /login has no public URL.
func TestARedirectPassesARuleOnlyWithinItsRoute(t *testing.T) {
	backend := httptest.NewServer(http.RedirectHandler("http://web.shop.svc/login", http.StatusFound))
	defer backend.Close()
	for path, want := range map[string]string{"/": "302 http://shop.example/login", "/api": "502 "} {
		s, _ := site.New([]ingress.Entry{{
			Pattern:  route.Pattern{Path: path},
			Rules:    []rewrite.Rule{{Action: rewrite.RewritePath("^/(api|v1)/(.*)", "/$2")}},
			Backends: []ingress.Backend{{Upstream: "web.shop.svc:80", Weight: 1}},
		}}, nil)
		endpoints := func(*ingress.Backend) []string { return []string{backend.Listener.Addr().String()} }
		w := httptest.NewRecorder()
		sitehttp.New(s, &sitehttp.Options{Endpoints: endpoints}).ServeHTTP(w, httptest.NewRequest("GET", "http://shop.example/api/a", nil))
		assert.Equal(t, want, fmt.Sprint(w.Code, " ", w.Header().Get("Location")), path)
	}
}
