package livetest

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/redirect/redirecthttp"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress"
	ingresssite "github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// userPages starts a backend whose pages name the user, may be cached, and have the Vary that the query asks for.
func userPages(t *testing.T) *url.URL {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header()["Vary"] = r.URL.Query()["vary"]
		w.Header().Set("Cache-Control", "max-age=60")
		if r.URL.Query().Has("hints") {
			w.WriteHeader(http.StatusEarlyHints)
		}
		fmt.Fprint(w, r.Header.Get("Cookie"))
	}))
	t.Cleanup(backend.Close)
	return &url.URL{Scheme: "http", Host: backend.Listener.Addr().String()}
}

// nginxCache puts a cache in front of h. Its header Cached says whether a response came from there.
func nginxCache(t *testing.T, h http.Handler) *server {
	addr, origin := live.ReserveAddr(t), httptest.NewServer(h)
	t.Cleanup(origin.Close)
	return startNginx(t, addr, fmt.Sprintf(`proxy_cache_path %s keys_zone=pages:1m;
server {
	listen %s;
	location / { proxy_pass %s; proxy_http_version 1.1; proxy_cache pages; add_header Cached $upstream_cache_status; }
}
`, t.TempDir(), addr, origin.URL))
}

// refusingBots returns a handler whose answer depends on User-Agent.
func refusingBots(t *testing.T, next http.Handler) http.Handler {
	list, err := redirect.Compile([]redirect.Rule{{Path: "^/", Headers: map[string]string{"User-Agent": "bot"}, Status: 403}}, nil)
	require.NoError(t, err)
	return redirecthttp.Handler(list, nil, next)
}

func withCORS(t *testing.T, backend *url.URL) *ingresssite.Site {
	s, problems := ingresssite.New([]ingress.Entry{{
		Backends: []ingress.Backend{{Upstream: backend.Host, Weight: 1}},
		CORS:     &ingress.CORS{AllowOrigins: []string{"https://app.example"}},
	}}, nil)
	require.Empty(t, problems)
	return s
}

func behindSessions(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Add("Vary", "Cookie")
		next.ServeHTTP(w, r)
	})
}

func TestLiveNginxGivesNoUserThePageOfAnother(t *testing.T) {
	backend := userPages(t)
	s := withCORS(t, backend)
	redirects := refusingBots(t, rewritehttp.NewProxy(backend))

	for name, c := range map[string]struct {
		handler       http.Handler
		target, again string
	}{
		"a middleware's name and a rule's": {behindSessions(redirects), "/", "HIT"},
		"a backend's name and a rule's":    {redirects, "/?vary=Cookie&vary=", "HIT"},
		"a backend's star and a rule":      {redirects, "/?vary=*", "MISS"},
		"a backend's name and CORS":        {sitehttp.New(s, nil), "/?vary=Cookie", "HIT"},
		"a backend's star and CORS":        {sitehttp.New(s, nil), "/?vary=*", "MISS"},
	} {
		t.Run(name, func(t *testing.T) {
			cache := nginxCache(t, c.handler)
			cache.get("shop.example", c.target, fields{"Cookie": "ann"})
			res, _ := cache.get("shop.example", c.target, fields{"Cookie": "ann"})
			assert.Equal(t, c.again, res.Header.Get("Cached"))
			_, page := cache.get("shop.example", c.target, fields{"Cookie": "bob"})
			assert.Equal(t, "bob", page)
		})
	}
}

func TestLiveNginxSkipsNoRuleOnAHeader(t *testing.T) {
	cache := nginxCache(t, refusingBots(t, rewritehttp.NewProxy(userPages(t))))
	const target = "/?vary=Accept-Encoding"
	cache.get("shop.example", target, nil)
	res, _ := cache.get("shop.example", target, nil)
	assert.Equal(t, "HIT", res.Header.Get("Cached"))
	res, _ = cache.get("shop.example", target, fields{"User-Agent": "bot"})
	assert.Equal(t, http.StatusForbidden, res.StatusCode)
}

// nginx 1.22 takes a 103 for the final response, and stores the real one as its body.
func TestLiveNginxGivesNoUserTheHintsOfAnother(t *testing.T) {
	backend := userPages(t)
	for name, h := range map[string]http.Handler{
		"redirects":   refusingBots(t, rewritehttp.NewProxy(backend)),
		"the gateway": sitehttp.New(withCORS(t, backend), nil),
	} {
		cache := nginxCache(t, behindSessions(h))
		for _, user := range []string{"ann", "bob"} {
			conn, err := net.DialTimeout("tcp", cache.addr, patience)
			require.NoError(t, err)
			defer conn.Close()
			conn.SetDeadline(time.Now().Add(patience))
			fmt.Fprintf(conn, "GET /?hints&vary=Accept HTTP/1.0\r\nHost: shop.example\r\nCookie: user=%s\r\n\r\n", user)
			response, err := io.ReadAll(conn)
			require.NoError(t, err)
			assert.Contains(t, string(response), "user="+user, name)
		}
	}
}
