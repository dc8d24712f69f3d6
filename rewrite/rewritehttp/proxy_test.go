package rewritehttp_test

// What NewProxy sends to its backend, and how it maps the response.

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

// newProxy returns a NewProxy whose backend is in memory.
func newProxy(upstream string, backend http.HandlerFunc) *httputil.ReverseProxy {
	target, _ := url.Parse(upstream)
	proxy := rewritehttp.NewProxy(target)
	proxy.Transport = inMemory{backend}
	return proxy
}

func showTarget(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Host, r.URL.RequestURI()) }

// forwardRules returns a program with only those.
func forwardRules(actions ...rewrite.Action) *rewrite.Program { return forward(actions...)(nil) }

func TestNewProxyPanicsWithoutShowingTheTarget(t *testing.T) {
	for want, target := range map[string]*url.URL{
		"is nil":                 nil,
		"neither http nor https": {Scheme: "secret", Opaque: "9001"},
		"has no host":            {Scheme: "http", Path: "/secret"},
		"target has no host":     {Scheme: "http", Host: ":9001"},
		"has user information":   {Scheme: "https", Host: "web", User: url.UserPassword("ann", "secret")},
		"would not be sent":      {Scheme: "https", Host: "ann:secret@web"},
	} {
		func() {
			defer func() {
				message := fmt.Sprint(recover())
				assert.Contains(t, message, want)
				assert.NotContains(t, message, "secret")
			}()
			rewritehttp.NewProxy(target)
		}()
	}
}

func TestNewProxyCopiesTheTarget(t *testing.T) {
	target := &url.URL{Scheme: "http", Host: "web", Path: "/site"}
	proxy := rewritehttp.NewProxy(target)
	proxy.Transport = inMemory{http.HandlerFunc(showTarget)}
	target.Path = "/other"
	assert.Equal(t, "shop.example/site/a", outcome(proxy, read(t, "GET /a")))
}

func TestNewProxyCleansWhatNoHandlerHas(t *testing.T) {
	proxy := newProxy("http://web/site?k=1", showTarget)
	keeping := rewritehttp.Handler(nil, &rewrite.Input{DotSegments: rewrite.KeepDotSegments}, proxy)
	for _, c := range []struct {
		handler    http.Handler
		line, want string
	}{
		{proxy, "GET /a%2Fb|c?x=1;y=%zz", "shop.example/site/a%2Fb%7Cc?k=1&x=1;y=%zz"},
		{proxy, "GET http://other.example/a", "other.example/site/a?k=1"},
		{proxy, "GET /%2e%2e/private", "400"},
		{proxy, "OPTIONS *", "400"},
		{proxy, "CONNECT other.example:443", "400"},
		{parsing(proxy), "GET /a?x=1;admin=1&z=3", "shop.example/site/a?k=1&z=3"},
		{http.StripPrefix("/app/", proxy), "GET /app/a%2Fb", "shop.example/site/a%2Fb?k=1"},
		{http.StripPrefix("/app", proxy), "GET /app", "shop.example/site/?k=1"},
		{http.StripPrefix("/app", proxy), "GET /app../private", "400"},
		{rewritehttp.Mount("/m", http.StripPrefix("/app", proxy)), "GET /m/app../private", "400"},
		{rewritehttp.Mount("/m", http.StripPrefix("/app/", proxy)), "GET /m/app/a?x;y", "shop.example/site/a?k=1&x;y"},
		{keeping, "GET /a/../b|c", "shop.example/site/a/../b%7Cc?k=1"},
	} {
		assert.Equal(t, c.want, outcome(c.handler, read(t, c.line)), c.line)
	}
}

func TestNewProxyLeavesTheCallersRequestAlone(t *testing.T) {
	r := read(t, "GET /a|b?x;y").WithContext(t.Context())
	r.Header.Set("X_Forwarded_For", "203.0.113.9")
	before := r.Clone(r.Context())
	outcome(newProxy("http://web/site", showTarget), r)
	assert.Equal(t, before, r)
}

func TestNewProxyReplacesTheForwardingHeaders(t *testing.T) {
	proxy := newProxy("http://web", func(w http.ResponseWriter, r *http.Request) {
		for name := range r.Header {
			assert.NotContains(t, name, "_")
		}
		for _, name := range []string{"X-Forwarded-For", "X-Forwarded-Proto", "X-Forwarded-Host", "X-Forwarded-Prefix", "Forwarded"} {
			fmt.Fprint(w, r.Header[name])
		}
	})
	renaming := rules(rewrite.TrimPathPrefix("/app"), rewrite.SetHost("web.internal"))
	const usual = "[192.0.2.1][http][shop.example][][]"
	for name, c := range map[string]struct {
		handler http.Handler
		want    string
	}{
		"alone":                    {proxy, usual},
		"in a mount":               {rewritehttp.Mount("/app", proxy), usual},
		"in a Handler":             {rewritehttp.Handler(renaming, nil, proxy), usual},
		"behind a Middleware":      {rewritehttp.Middleware(renaming, rewrite.AfterLocation, nil, proxy), "[192.0.2.1][http][web.internal][][]"},
		"in Public":                {rewritehttp.Mount("/app", rewritehttp.Public(proxy)), "[192.0.2.1][http][shop.example][/app][]"},
		"in Public and two mounts": {rewritehttp.Mount("/app", rewritehttp.Mount("/en", rewritehttp.Public(proxy))), "[192.0.2.1][http][shop.example][/app/en][]"},
		"in Public for cookies":    {rewritehttp.Mount("/app", rewritehttp.Public(proxy, rewrite.MapCookiePath)), usual},
		"in a mount in Public":     {rewritehttp.Mount("/app", rewritehttp.Public(rewritehttp.Mount("/en", proxy))), usual},
		"trusted":                  {rewritehttp.TrustHTTPS(proxy, always), "[claimed, again, 192.0.2.1][https][shop.example][][]"},
	} {
		r := read(t, "GET /app/en/x")
		r.RemoteAddr = "192.0.2.1:1234"
		for _, header := range []string{"X-Forwarded-For", "X-Forwarded-Proto", "X-Forwarded-Host", "X-Forwarded-Prefix", "Forwarded"} {
			r.Header[header] = []string{"claimed", "again"}
			r.Header[strings.ReplaceAll(header, "-", "_")] = []string{"claimed", "again"}
		}
		assert.Equal(t, c.want, outcome(c.handler, r), name)
	}

	r := read(t, "GET /")
	r.TLS = new(tls.ConnectionState)
	assert.Equal(t, "[][https][shop.example][][]", outcome(proxy, r), "over TLS, from an unknown address")

	list := []string{"198.51.100.1", "198.51.100.2"}
	for _, c := range []struct {
		remoteAddr         string
		claimed            []string
		untrusted, trusted string
	}{
		{"192.0.2.1:1234", nil, "192.0.2.1", "192.0.2.1"},
		{"192.0.2.1:1234", []string{""}, "192.0.2.1", "192.0.2.1"},
		{"192.0.2.1", list, "192.0.2.1", "198.51.100.1, 198.51.100.2, 192.0.2.1"},
		{"2001:db8::1", nil, "2001:db8::1", "2001:db8::1"},
		{"[2001:db8::1]", nil, "2001:db8::1", "2001:db8::1"},
		{"fe80::1%eth0, 192.0.2.9", nil, "", ""},
		{"@", list, "", "198.51.100.1, 198.51.100.2"},
		{"/run/balancer.sock", nil, "", ""},
	} {
		r := read(t, "GET /")
		r.RemoteAddr, r.Header["X-Forwarded-For"] = c.remoteAddr, c.claimed
		assert.Equal(t, "["+c.untrusted+"][http][shop.example][][]", outcome(proxy, r), c.remoteAddr)
		assert.Equal(t, "["+c.trusted+"][https][shop.example][][]", outcome(rewritehttp.TrustHTTPS(proxy, always), r), c.remoteAddr)
	}
}

func TestNewProxyWithdrawsOnlyAnUpgradeToHTTPOrTLS(t *testing.T) {
	proxy := newProxy("http://web", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header["Connection"], r.Header["Upgrade"])
	})
	for offer, want := range map[string]string{
		"h2c": "[] []", "websocket, H2C": "[] []", "h2": "[] []", "HTTP/2.0": "[] []", "TLS/1.2": "[] []", "TLS/1.0, HTTP/1.1": "[] []",
		"websocket": "[Upgrade] [websocket]", "SPDY/3.1": "[Upgrade] [SPDY/3.1]",
	} {
		r := read(t, "GET /")
		r.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {offer}}
		assert.Equal(t, want, outcome(proxy, r), offer)
	}
}

func TestNewProxyRunsForwardRulesOnce(t *testing.T) {
	a, b := forwardRules(rewrite.AddPathPrefix("/a")), forwardRules(rewrite.AddPathPrefix("/b"))
	proxy := newProxy("http://web", showTarget)
	transporting := func(p *rewrite.Program) http.Handler {
		proxy := newProxy("http://web", showTarget)
		proxy.Transport = rewritehttp.Transport(func(*http.Request) *rewrite.Program { return p }, proxy.Transport)
		return proxy
	}
	handler := func(p *rewrite.Program, next http.Handler) http.Handler { return rewritehttp.Handler(p, nil, next) }
	middleware := func(p *rewrite.Program, h rewrite.Hook, next http.Handler) http.Handler {
		return rewritehttp.Middleware(p, h, nil, next)
	}
	table, err := route.NewTable([]route.Route[*rewrite.Program]{{Value: b}}, nil)
	require.NoError(t, err)
	routed := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, out, err := routehttp.Route(table, func(p *rewrite.Program) *rewrite.Program { return p }, nil, r)
		require.NoError(t, err)
		proxy.ServeHTTP(w, out)
	})
	for name, c := range map[string]struct {
		handler http.Handler
		want    string
	}{
		"Handler":                      {handler(a, proxy), "/a/x"},
		"Middleware":                   {middleware(a, rewrite.AfterLocation, proxy), "/a/x"},
		"only BeforeLocation":          {middleware(a, rewrite.BeforeLocation, proxy), "/x"},
		"Route":                        {routed, "/b/x"},
		"outermost first":              {handler(a, rewritehttp.Mount("/", routed)), "/b/a/x"},
		"one program twice":            {handler(a, handler(b, handler(a, proxy))), "/b/a/x"},
		"run by an inner Middleware":   {handler(a, middleware(a, rewrite.Forward, proxy)), "/a/x"},
		"run by an outer Middleware":   {middleware(a, rewrite.Forward, handler(a, proxy)), "/a/x"},
		"also in a Transport":          {handler(a, transporting(a)), "/a/x"},
		"in a Middleware and that":     {middleware(a, rewrite.Forward, transporting(a)), "/a/x"},
		"another one in a Transport":   {handler(a, transporting(b)), "/b/a/x"},
		"with a base path":             {handler(a, newProxy("http://web/site", showTarget)), "/a/site/x"},
		"with a proxy as its upstream": {handler(a, newProxy("http://web", proxy.ServeHTTP)), "/a/x"},
	} {
		assert.Equal(t, "shop.example"+c.want+"?p;q", outcome(c.handler, read(t, "GET /x?p;q")), name)
	}
}

func TestForwardRulesCostAHandlerNoAllocation(t *testing.T) {
	p, r, w := forwardRules(rewrite.AddPathPrefix("/a")), read(t, "GET /x"), httptest.NewRecorder()
	next := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	for _, h := range []http.Handler{rewritehttp.Handler(p, nil, next), rewritehttp.Middleware(p, rewrite.AfterLocation, nil, next)} {
		assert.Equal(t, 1.0, testing.AllocsPerRun(100, func() { h.ServeHTTP(w, r) }))
	}
}

func TestNewProxyMapsResponsesBack(t *testing.T) {
	strip, rename := rewrite.Rule{Action: rewrite.TrimPathPrefix("/app")}, rewrite.SetHost("web.internal")
	alone := func(proxy http.Handler) http.Handler { return proxy }
	mounted := func(proxy http.Handler) http.Handler { return rewritehttp.Mount("/app", proxy) }
	public := func(proxy http.Handler) http.Handler { return mounted(rewritehttp.Public(proxy)) }
	trusted := func(proxy http.Handler) http.Handler { return rewritehttp.TrustHTTPS(mounted(proxy), always) }
	handling := func(more rewrite.Rule) func(http.Handler) http.Handler {
		return func(proxy http.Handler) http.Handler {
			return rewritehttp.Handler(rewrite.MustCompile([]rewrite.Rule{strip, more}, nil), nil, proxy)
		}
	}
	renaming, forwarding := handling(rewrite.Rule{Action: rename}), handling(rewrite.Rule{Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/v2")})
	middleware := func(proxy http.Handler) http.Handler {
		return rewritehttp.Middleware(rewrite.MustCompile([]rewrite.Rule{strip, {Action: rename}}, nil), rewrite.AfterLocation, nil, proxy)
	}
	for _, c := range []struct {
		around                   func(http.Handler) http.Handler
		upstream, location, want string
	}{
		{alone, "http://web:9001/site", "http://web:9001/site/a", "http://shop.example/a"},
		{alone, "http://web:9001", "http://shop.example:9001/docs/", "http://shop.example/docs/"},
		{alone, "http://web:9001", "http://sso.example:9001/auth", "http://sso.example:9001/auth"},
		{alone, "http://shop.example/site", "/site/a", "/a"},
		{middleware, "http://web:9001", "http://web.internal:9001/docs/", "http://shop.example/app/docs/"},
		{mounted, "http://web:9001", "/app/a", "/app/app/a"},
		{mounted, "http://web:9001/app", "/app/a", "/app/a"},
		{mounted, "https://web:9001", "https://shop.example:9001/docs/", "http://shop.example/app/docs/"},
		{public, "http://web:9001", "http://shop.example:9001/app/a", "http://shop.example/app/a"},
		{trusted, "http://web:9001", "http://shop.example:9001/a", "https://shop.example/app/a"},
		{trusted, "http://web:9001", "https://shop.example/a", "https://shop.example/app/a"},
		{renaming, "http://web:9001", "http://web.internal/a", "http://shop.example/app/a"},
		{renaming, "http://web:9001", "http://shop.example/a", "http://shop.example/app/a"},
		{forwarding, "http://web:9001", "/v2/a", "/app/a"},
	} {
		proxy := newProxy(c.upstream, http.RedirectHandler(c.location, http.StatusFound).ServeHTTP)
		assert.Equal(t, "302 "+c.want, outcome(c.around(proxy), read(t, "GET /app/x")), "%s from %s", c.location, c.upstream)
	}
}

func TestTransportOfAProxyCanMapTheDestination(t *testing.T) {
	proxy := newProxy("https://web/alice", func(w http.ResponseWriter, r *http.Request) {
		to, ok := rewritehttp.Inverse(r).Destination(r.Header.Get("Destination"))
		fmt.Fprint(w, to, " ", ok)
	})
	for value, want := range map[string]string{"http://shop.example/dav/b": "https://shop.example/alice/b true", "/dav//../bob": " false"} {
		r := read(t, "COPY /dav/a")
		r.Header.Set("Destination", value)
		assert.Equal(t, want, outcome(rewritehttp.Mount("/dav", proxy), r))
	}

	inner := rewritehttp.Handler(forwardRules(rewrite.AddPathPrefix("/users")), nil, proxy)
	outer := rewritehttp.Mount("/dav", editing(inner, func(r *http.Request) {
		to, ok := rewritehttp.Inverse(r).Destination("/dav/b")
		require.True(t, ok)
		r.Header.Set("Destination", to)
	}))
	assert.Equal(t, "/users/alice/b true", outcome(outer, read(t, "COPY /dav/a")))
}
