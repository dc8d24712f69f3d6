package manual_test

// The settings that users of NewSingleHostReverseProxy need, and the mistakes of which the manual warns.

import (
	"context"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// thenRewriting has proxy call more after its own Rewrite, even for a refused request.
func thenRewriting(proxy *httputil.ReverseProxy, more func(*httputil.ProxyRequest)) *httputil.ReverseProxy {
	prepare := proxy.Rewrite
	proxy.Rewrite = func(pr *httputil.ProxyRequest) {
		prepare(pr)
		more(pr)
	}
	return proxy
}

func TestADirectorsHeadersMoveIntoRewrite(t *testing.T) {
	proxy := rewritehttp.NewProxy(started(answering(t, scriptNames)))
	setHeaders(proxy)

	assert.Equal(t, "/app", get(proxy, "/").Body.String())
	assert.Equal(t, http.StatusBadRequest, get(proxy, "/a/../x").Code)
	for name, value := range map[string]string{"X-Script-Name": "/x", "X_script_name": "/x", "X.script-Name": "/x", "Connection": "X-Script-Name"} {
		assert.Equal(t, "/app", bodyWithHeader(proxy, http.Header{name: {value}}), name)
	}
}

// scriptNames joins the headers that PHP reads as X-Script-Name.
func scriptNames(r *http.Request) (values string) {
	for name := range r.Header {
		if strings.EqualFold(strings.NewReplacer("-", "_", ".", "_").Replace(name), "X_SCRIPT_NAME") {
			values += r.Header.Get(name)
		}
	}
	return values
}

func bodyWithHeader(h http.Handler, header http.Header) string {
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
	r.Header = header
	h.ServeHTTP(w, r)
	return w.Body.String()
}

func TestADirectorsPathBecomesAMount(t *testing.T) {
	target := started(answering(t, func(r *http.Request) string { return r.RequestURI }))
	trimming := thenRewriting(rewritehttp.NewProxy(target), func(pr *httputil.ProxyRequest) {
		pr.Out.URL.Path = pr.Out.URL.Path[len("/api"):]
	})
	assert.Equal(t, "/a/b", get(trimming, "/api/a%2Fb").Body.String())
	assert.Panics(t, func() { get(trimming, "/api/../secret") })

	mount := rewritehttp.Mount("/api", rewritehttp.NewProxy(target))
	assert.Equal(t, "/a%2Fb", get(mount, "/api/a%2Fb").Body.String())
	assert.Equal(t, http.StatusBadRequest, get(mount, "/api/../secret").Code)
}

func TestAWrapperThatDoesNotReturnCanSendARefusedRequest(t *testing.T) {
	target := started(answering(t, func(r *http.Request) string { return r.RequestURI }))
	proxy := thenRewriting(rewritehttp.NewProxy(target), func(pr *httputil.ProxyRequest) {
		pr.Out = pr.Out.WithContext(pr.In.Context())
		pr.Out.URL = &url.URL{Scheme: "http", Host: target.Host, Path: pr.In.URL.Path}
	})
	assert.Equal(t, "/a/../x", get(proxy, "/a/../x").Body.String())
}

func TestStripPrefixBecomesAMount(t *testing.T) {
	proxy := rewritehttp.NewProxy(startApplication(t))
	assert.Equal(t, "/docs/", follow(http.StripPrefix("/app", proxy), "/app/docs"))
	assert.Equal(t, "/app/docs/", follow(rewritehttp.Mount("/app", proxy), "/app/docs"))
}

func TestAnAssignedHostBecomesARule(t *testing.T) {
	backend := httptest.NewTestServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Seen-Host", r.Host)
		w.Header().Set("Seen-Prefix", r.Header.Get("X-Forwarded-Prefix"))
		w.Header().Set("Location", "http://"+r.Host+r.FormValue("to"))
	}))
	target := started(backend)
	proxy := rewritehttp.NewProxy(target)
	assigning := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Host = target.Host
		proxy.ServeHTTP(w, r)
	})
	assert.Equal(t, backend.URL+"/login", follow(assigning, "/?to=/login"))

	for i, row := range []struct {
		handler        http.Handler
		writes, prefix string
	}{
		{rewritehttp.Mount("/app", proxy), "/login", ""},
		{proxy, "/app/login", ""},
		{rewritehttp.Mount("/app", rewritehttp.Public(proxy)), "/app/login", "/app"},
	} {
		handler := withHostOf(target, row.handler)
		header := get(handler, "/app/?to="+row.writes).Header()
		assert.Equal(t, target.Host, header.Get("Seen-Host"), i)
		assert.Equal(t, row.prefix, header.Get("Seen-Prefix"), i)
		assert.Equal(t, "http://example.com/app/login", header.Get("Location"), i)
	}
}

func TestServerNameAppliesToEveryBackendOfATransport(t *testing.T) {
	roots, first := x509.NewCertPool(), new(httputil.ReverseProxy)
	adjustTransport(first, roots)
	first.Transport.(*rewritehttp.ProxyTransport).TLSClientConfig.ServerName = "shop.example.com"
	for range 2 {
		backend := answering(t, func(r *http.Request) string { return r.TLS.ServerName })
		backend.StartTLS()
		roots.AddCert(backend.Certificate())
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "https", Host: backend.Listener.Addr().String()})
		proxy.Transport = first.Transport
		assert.Equal(t, "shop.example.com", get(proxy, "http://blog.example.com/").Body.String())

		adjustTransport(proxy, roots)
		assert.Empty(t, get(proxy, "http://blog.example.com/").Body.String(), "an address has no name")
	}
}

func TestAnErrorHandlerLeavesRefusalsToTheOldOne(t *testing.T) {
	const ownStatus = http.StatusServiceUnavailable
	yourErrorHandler := func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(ownStatus) }
	status := func(target *url.URL, r *http.Request) int {
		proxy := rewritehttp.NewProxy(target)
		handleErrors(proxy, yourErrorHandler)
		w := httptest.NewRecorder()
		proxy.ServeHTTP(w, r)
		return w.Code
	}
	healthy, down := startApplication(t), &url.URL{Scheme: "http", Host: live.ReserveAddr(t)}
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	assert.Equal(t, http.StatusBadRequest, status(healthy, httptest.NewRequest("GET", "/a/../x", nil)))
	assert.Equal(t, 499, status(healthy, httptest.NewRequestWithContext(canceled, "GET", "/cart", nil)))
	assert.Equal(t, ownStatus, status(down, httptest.NewRequest("GET", "/cart", nil)))
	assert.Equal(t, http.StatusBadRequest, status(healthy, httptest.NewRequest("POST", "/cart", iotest.ErrReader(errors.New("a broken upload")))))
}

func TestOnlyTheBalancersHeadersAreKept(t *testing.T) {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Seen", r.Header.Get("X-Forwarded-Proto")+" for "+r.Header.Get("X-Forwarded-For"))
		w.Header().Set("Location", "http://example.com/login")
	}))
	defer backend.Close()
	mux, proxy := mountProcess(backend.Listener.Addr().String())
	trusting := behindBalancer(mux, proxy)

	for _, tt := range []struct{ peer, claimed, scheme, list string }{
		{"192.0.2.1", "https", "https", "203.0.113.7, 192.0.2.1"},
		{"192.0.2.1", "wss", "https", "203.0.113.7, 192.0.2.1"},
		{"192.0.2.1", "ws", "http", "203.0.113.7, 192.0.2.1"},
		{"198.51.100.1", "wss", "http", "198.51.100.1"},
		{"192.0.2.1", "http", "http", "203.0.113.7, 192.0.2.1"},
		{"192.0.2.1", "", "http", "203.0.113.7, 192.0.2.1"},
		{"198.51.100.1", "https", "http", "198.51.100.1"},
		{"198.51.100.1", "http", "http", "198.51.100.1"},
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/app/", nil)
		r.RemoteAddr = tt.peer + ":1234"
		r.Header.Set("X-Forwarded-Proto", tt.claimed)
		r.Header.Set("X-Forwarded-For", "203.0.113.7")
		trusting.ServeHTTP(w, r)
		assert.Equal(t, tt.scheme+" for "+tt.list, w.Header().Get("Seen"), tt)
		assert.Equal(t, tt.scheme+"://example.com/app/login", w.Header().Get("Location"), tt)
	}
}

// The name is short because it becomes part of the socket's path, which has about 100 bytes at most.
func TestUnixSocket(t *testing.T) {
	socket := filepath.Join(t.TempDir(), "s")
	listener, err := net.Listen("unix", socket)
	require.NoError(t, err)
	backend := &httptest.Server{Listener: listener, Config: &http.Server{Handler: application()}}
	backend.Start()
	defer backend.Close()

	transport := rewritehttp.NewProxyTransport()
	dial := transport.DialContext
	transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
		return dial(ctx, "unix", socket)
	}
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "localhost"})
	proxy.Transport = transport

	assert.Equal(t, "/cart", get(mountHandler(proxy), "/app/cart").Body.String())
	assert.Equal(t, "http://example.com/app/login", follow(mountHandler(proxy), "/app/to?url=http://localhost/login"))
}

func TestAConfiguredTargetIsCheckedFirst(t *testing.T) {
	for _, text := range []string{"http://127.0.0.1:9001", "HTTPS://shop.example/base?a=1", "http://[::1]:9001"} {
		_, err := proxyTo(text)
		assert.NoError(t, err, text)
	}
	for _, text := range []string{
		"", "localhost:9001", "127.0.0.1:9001", "http://:9001", "http:b", "ws://b", "unix:///run/b", "http://@b",
		"http://ann:secret@b", "http://ann:secret@b:x", "ann:secret@b", "http://a%40b", "http://[fe80::1%25a%40b]",
	} {
		_, err := proxyTo(text)
		require.Error(t, err, text)
		assert.NotContains(t, err.Error(), "secret")
	}
}
