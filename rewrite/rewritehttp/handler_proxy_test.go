package rewritehttp_test

// A proxy behind a Handler, and behind a Middleware with a writer.

import (
	"crypto/tls"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// inMemory is a backend without a connection.
type inMemory struct{ http.Handler }

func (b inMemory) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	b.ServeHTTP(w, r)
	res := w.Result()
	res.Request = r
	return res, nil
}

func proxyThrough(upstream string, backend http.Handler) *httputil.ReverseProxy {
	target, _ := url.Parse(upstream)
	return &httputil.ReverseProxy{Transport: inMemory{backend}, Rewrite: func(pr *httputil.ProxyRequest) { rewritehttp.SetUpstream(pr, target) }}
}

func modifying(p *httputil.ReverseProxy) *httputil.ReverseProxy {
	p.ModifyResponse = rewritehttp.ModifyResponse(nil)
	return p
}

func forwarding(p *httputil.ReverseProxy, action rewrite.Action) *httputil.ReverseProxy {
	program := rewrite.MustCompile([]rewrite.Rule{{Hook: rewrite.Forward, Action: action}}, nil)
	p.Transport = rewritehttp.Transport(func(*http.Request) *rewrite.Program { return program }, p.Transport)
	return p
}

func TestMountMapsTheUpstreamOfAProxy(t *testing.T) {
	for _, c := range []struct{ upstream, location, want string }{
		{"http://web:9001", "/login", "/app/login"},
		{"http://web:9001", "http://web:9001/login", "http://shop.example/app/login"},
		{"http://web:9001", "http://shop.example/login", "http://shop.example/app/login"},
		{"http://web:9001", "http://shop.example:9001/docs/", "http://shop.example/app/docs/"},
		{"https://web:9001", "https://shop.example:9001/docs/", "http://shop.example/app/docs/"},
		{"http://web:9001", "https://shop.example:9001/docs/", ""},
		{"http://web:9001", "http://shop.example:9002/docs/", ""},
		{"http://web:9001", "http://sso.example:9001/auth", ""},
		{"http://web:443", "http://shop.example:443/docs/", ""},
		{"https://web:80", "https://shop.example:80/docs/", ""},
		{"http://web/base", "/base/login", "/app/login"},
		{"http://web/base", "http://web/other", ""},
		{"http://web/app", "/app/login", ""},
	} {
		for name, proxy := range map[string]http.Handler{
			"alone":          proxyThrough(c.upstream, pointTo(c.location)),
			"ModifyResponse": modifying(proxyThrough(c.upstream, pointTo(c.location))),
			"Transport":      modifying(forwarding(proxyThrough(c.upstream, pointTo(c.location)), rewrite.AddQuery("a", "1"))),
			"StripPrefix":    http.StripPrefix("/api", modifying(proxyThrough(c.upstream, pointTo(c.location)))),
		} {
			want := c.want
			if want == "" {
				want = c.location
			}
			if want == "http://web/other" && name != "alone" { // ModifyResponse removes it
				want = ""
			}
			got := responseHeader(rewritehttp.Mount("/app", proxy), read(t, "GET /app/api/x")).Get("Location")
			assert.Equal(t, want, got, "%s: %s from %s", name, c.location, c.upstream)
		}
	}
}

func TestBasePathDoesNotKeepThePrefixFromTheHandlersOwnURLs(t *testing.T) {
	for _, upstream := range []string{"http://web/base", "http://web/app"} {
		proxy := proxyThrough(upstream, http.NotFoundHandler())
		proxy.ModifyResponse = func(*http.Response) error { return http.ErrHandlerTimeout }
		proxy.ErrorHandler = func(w http.ResponseWriter, r *http.Request, _ error) { pointTo("/sorry")(w, r) }
		header := responseHeader(rewritehttp.Mount("/app", proxy), read(t, "GET /app/x"))
		assert.Equal(t, "/app/sorry id=1; Path=/app/sorry", header.Get("Location")+" "+header.Get("Set-Cookie"), upstream)
	}
	sibling := rewritehttp.Mount("/app", modifying(proxyThrough("http://web/base", pointTo("/other"))))
	assert.Equal(t, "/other", responseHeader(sibling, read(t, "GET /app/x")).Get("Location"), "ModifyResponse knows that it is the backend's")
}

func TestWriterInsideAMountKnowsTheUpstreamToo(t *testing.T) {
	handler := rewritehttp.Mount("/a", mountAt("/b", proxyThrough("http://web:81", pointTo("http://web:81/y"))))
	assert.Equal(t, "http://shop.example/a/b/y", responseHeader(handler, read(t, "GET /a/b/x")).Get("Location"))
}

func TestCookieOfAProxiedUpgradeGetsEveryPrefix(t *testing.T) {
	backend := serve(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		maps.Copy(w.Header(), http.Header{"Connection": {"Upgrade"}, "Upgrade": {"echo"}, "Set-Cookie": {"id=1; Path=/"}})
		w.WriteHeader(http.StatusSwitchingProtocols)
	}))
	proxy := modifying(proxyThrough("http://"+backend, nil))
	proxy.Transport = nil
	r, err := http.NewRequest("GET", "http://"+serve(t, rewritehttp.Mount("/a", rewritehttp.Mount("/b", proxy)))+"/a/b/x", nil)
	require.NoError(t, err)
	r.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"echo"}}
	res, err := http.DefaultClient.Do(r)
	require.NoError(t, err)
	defer res.Body.Close()
	assert.Equal(t, http.StatusSwitchingProtocols, res.StatusCode)
	assert.Equal(t, "id=1; Path=/a/b", res.Header.Get("Set-Cookie"))
}

func TestMiddlewareLeavesTheBackendsPortAlone(t *testing.T) {
	const location = "http://shop.example:9001/docs/"
	handler := behindRules(modifying(proxyThrough("http://web:9001", pointTo(location))), rewrite.TrimPathPrefix("/app"))
	assert.Equal(t, location, responseHeader(handler, read(t, "GET /app/x")).Get("Location"))
}

func TestProxyInsideAMountAddsThePrefixOnce(t *testing.T) {
	singleHost := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "web", Path: "/base"})
	singleHost.Transport = inMemory{pointTo("/base/login")}
	byHand := proxyThrough("http://web", pointTo("/login"))
	byHand.ModifyResponse = func(res *http.Response) error {
		rewritehttp.MapHeader(res.Header, func() rewrite.Inverse { return rewritehttp.Inverse(res.Request) })
		return nil
	}
	prepending := func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.URL.Path = "/en" + r.URL.Path
			next.ServeHTTP(w, r)
		})
	}
	proxies := map[string]http.Handler{
		"plain":                     modifying(proxyThrough("http://web", pointTo("/login"))),
		"MapHeader":                 byHand,
		"a base path":               modifying(proxyThrough("http://web/base", pointTo("/base/login"))),
		"the prefix as a base path": modifying(proxyThrough("http://web/app", pointTo("/app/login"))),
		"NewSingleHostReverseProxy": modifying(singleHost),
		"Forward rules":             modifying(forwarding(proxyThrough("http://web", pointTo("/v2/login")), rewrite.AddPathPrefix("/v2"))),
		"irreversible rules":        modifying(forwarding(proxyThrough("http://web", pointTo("/login")), rewrite.SetPath("/a"))),
		"StripPrefix":               http.StripPrefix("/api", modifying(proxyThrough("http://web", pointTo("/login")))),
	}
	for name, proxy := range proxies {
		for kind, mount := range map[string]http.Handler{"Mount": rewritehttp.Mount("/app", proxy), "Middleware": mountAt("/app", proxy)} {
			header := responseHeader(mount, read(t, "GET /app/api/x"))
			assert.Equal(t, "/app/login", header.Get("Location"), "%s in %s", name, kind)
			assert.Equal(t, []string{"id=1; Path=/app/login"}, header["Set-Cookie"], "%s in %s", name, kind)
			header = responseHeader(rewritehttp.Mount("/out", mount), read(t, "GET /out/app/api/x"))
			assert.Equal(t, "/out/app/login", header.Get("Location"), "%s in %s and a Mount", name, kind)
		}
	}
	editing := rewritehttp.Mount("/app", prepending(modifying(proxyThrough("http://web", pointTo("/en/login")))))
	assert.Equal(t, "/app/en/login", responseHeader(editing, read(t, "GET /app/x")).Get("Location"))
}

func TestWriterStillMapsWhatItsProxyHasLeft(t *testing.T) {
	mount := mountAt("/app", modifying(proxyThrough("http://web/app", pointTo("/login"))))
	header := responseHeader(mount, read(t, "GET /app/x"))
	assert.Equal(t, "/app/login id=1; Path=/app/login", header.Get("Location")+" "+header.Get("Set-Cookie"))
}

func TestMountRespectsTheAdjustmentsOfAProxy(t *testing.T) {
	mappings, err := rewrite.CompileMappings([]rewrite.Mapping{{Kind: rewrite.MapLocation, From: "/login", To: "/app/enter"}}, nil)
	assert.NoError(t, err)
	for want, adjust := range map[string]func(rewrite.Inverse) rewrite.Inverse{
		"/login id=1; Path=/out/app/login":         func(v rewrite.Inverse) rewrite.Inverse { return v.Without(rewrite.MapLocation) },
		"/out/app/login id=1; Path=/login":         func(v rewrite.Inverse) rewrite.Inverse { return v.Without(rewrite.MapCookiePath) },
		"/out/app/enter id=1; Path=/out/app/login": func(v rewrite.Inverse) rewrite.Inverse { return v.With(mappings) },
	} {
		proxy := proxyThrough("http://web", pointTo("/login"))
		proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse { return adjust(rewritehttp.Inverse(res.Request)) })
		header := responseHeader(rewritehttp.Mount("/out", rewritehttp.Mount("/app", proxy)), read(t, "GET /out/app/x"))
		assert.Equal(t, want, header.Get("Location")+" "+header.Get("Set-Cookie"))
	}
}

func TestEachAttemptOfAProxyIsMappedByItself(t *testing.T) {
	retrying := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for range 10 {
			modifying(proxyThrough("http://web", pointTo("/login"))).ServeHTTP(httptest.NewRecorder(), r)
		}
		modifying(proxyThrough("http://web", pointTo("/app/login"))).ServeHTTP(w, r)
	})
	for _, mount := range []http.Handler{rewritehttp.Mount("/app", retrying), mountAt("/app", retrying)} {
		assert.Equal(t, "/app/app/login", responseHeader(mount, read(t, "GET /app/x")).Get("Location"))
	}
}

func TestSetForwardedReachesThroughMounts(t *testing.T) {
	proxy := proxyThrough("http://web", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header.Get("X-Forwarded-Host"), r.Header.Get("X-Forwarded-Prefix"))
	}))
	proxy.Rewrite = rewritehttp.SetForwarded
	handler := rewritehttp.Handler(rules(rewrite.TrimPathPrefix("/api"), rewrite.SetHost("internal")), nil, rewritehttp.Mount("/v1", proxy))
	assert.Equal(t, "shop.example/api/v1", outcome(handler, read(t, "GET /api/v1/x")))
}

func TestSchemeOfAnHTTPSLocation(t *testing.T) {
	app := pointTo("https://shop.example/login")
	completing := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.URL.Scheme, r.URL.Host = "https", r.Host
		app(w, r)
	})
	sources := []http.Handler{
		app,
		completing,
		proxyThrough("http://web", app),
		proxyThrough("https://web", app),
		modifying(proxyThrough("https://web", app)),
		modifying(proxyThrough("https://shop.example", app)),
		modifying(forwarding(proxyThrough("https://shop.example", app), rewrite.AddQuery("a", "1"))),
	}
	wrappers := map[string]func(http.Handler) http.Handler{
		"Middleware":      func(h http.Handler) http.Handler { return mountAt("/api/v1", h) },
		"two Middlewares": func(h http.Handler) http.Handler { return mountAt("/api", mountAt("/v1", h)) },
		"Mount":           func(h http.Handler) http.Handler { return rewritehttp.Mount("/api/v1", h) },
		"two Mounts":      func(h http.Handler) http.Handler { return rewritehttp.Mount("/api", rewritehttp.Mount("/v1", h)) },
		"one in a Mount":  func(h http.Handler) http.Handler { return rewritehttp.Mount("/api", mountAt("/v1", h)) },
	}
	for client, c := range map[string]struct {
		prepare func(*http.Request)
		secure  int // how many of the sources keep https
	}{
		"plain":                      {func(*http.Request) {}, 3},
		"with X-Forwarded-Proto":     {func(r *http.Request) { r.Header.Set("X-Forwarded-Proto", "HTTPS, http") }, 4},
		"with an https request line": {func(r *http.Request) { *r = *read(t, "GET HTTPS://shop.example/api/v1/x") }, 3},
		"TLS":                        {func(r *http.Request) { r.TLS = new(tls.ConnectionState) }, 7},
		"TrustHTTPS":                 {func(r *http.Request) { *r = *behindTrust(r) }, 7},
		"trusted scheme":             {func(r *http.Request) { r.URL.Scheme = "https" }, 7},
		"trusted scheme and host":    {func(r *http.Request) { r.URL.Scheme, r.URL.Host = "https", r.Host }, 7},
		"a URL for another host":     {func(r *http.Request) { r.URL.Scheme, r.URL.Host = "https", "web" }, -1},
	} {
		for name, wrap := range wrappers {
			for i, source := range sources {
				if c.secure < 0 && i < 4 {
					continue // its URL names an upstream, so only the proxies say anything about it
				}
				r, want := read(t, "GET /api/v1/x"), "http://shop.example/api/v1/login"
				c.prepare(r)
				if i < c.secure {
					want = "https://shop.example/api/v1/login"
				}
				assert.Equal(t, want, responseHeader(wrap(source), r).Get("Location"), "%s client, %s, source %d", client, name, i)
			}
		}
	}
}

func TestTrustedSchemeCountsForMappingBackOnly(t *testing.T) {
	r := read(t, "GET /app/x")
	r.URL.Scheme, r.URL.Host = "https", r.Host
	u, err := rewritehttp.URL(r)
	assert.NoError(t, err)
	assert.Equal(t, "http", u.Scheme)

	proxy := modifying(proxyThrough("http://web", pointTo("http://web/login")))
	renamed := rewritehttp.Handler(rules(rewrite.SetHost("internal")), nil, rewritehttp.Mount("/app", proxy))
	assert.Equal(t, "https://shop.example/app/login", responseHeader(renamed, r).Get("Location"))

	r.Host, r.URL.Host = "shop.example:80", ""
	assert.Equal(t, "https://shop.example/app/login", responseHeader(renamed, r).Get("Location"), "the port of the plain listener")
}
