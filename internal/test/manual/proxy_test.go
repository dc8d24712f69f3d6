package manual_test

// The pages on proxies. The settings for users of NewSingleHostReverseProxy are in proxy_migration_test.go, and
// internal/test/livetest tries its handlers with real applications.

import (
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// answering returns a server, not yet started, that answers with a part of each request.
func answering(t *testing.T, part func(*http.Request) string) *httptest.Server {
	return httptest.NewTestServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, part(r)) }))
}

func started(server *httptest.Server) *url.URL {
	server.Start()
	return &url.URL{Scheme: "http", Host: server.Listener.Addr().String()}
}

func TestManualProxiesInOneCall(t *testing.T) {
	mux, target := http.NewServeMux(), started(answering(t, func(r *http.Request) string { return r.Host + r.RequestURI }))
	mux.Handle("/", rewritehttp.NewProxy(target))
	assert.Equal(t, "example.com/a%2Fb?x;y", get(mux, "/a%2Fb?x;y").Body.String())
	assert.Equal(t, http.StatusBadRequest, get(mux, "/%2e%2e/a").Code)
	assert.Equal(t, http.StatusBadRequest, get(rewritehttp.Handler(nil, &rewrite.Input{Strict: true}, mux), "/..%2Fsecret").Code)
}

func TestManualGivesABackendAnAlias(t *testing.T) {
	backend := httptest.NewServer(application())
	defer backend.Close()
	mux, proxy := mountProcess(backend.Listener.Addr().String())
	assert.Equal(t, "http://example.com/app/login", follow(mux, "/app/to?url="+backend.URL+"/login"))
	const target = "/app/to?url=http://shop.example:8080/login"
	assert.Equal(t, "http://shop.example:8080/login", follow(mux, target))
	addAlias(proxy)
	assert.Equal(t, "http://example.com/app/login", follow(mux, target))
}

func TestManualAdjustsAProxy(t *testing.T) {
	backend, roots := answering(t, func(r *http.Request) string { return r.RequestURI }), x509.NewCertPool()
	backend.StartTLS()
	roots.AddCert(backend.Certificate())
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "https", Host: backend.Listener.Addr().String()})
	adjustTransport(proxy, roots)

	assert.Equal(t, "/a", get(proxy, "/a").Body.String())
	assert.Equal(t, http.StatusBadRequest, get(proxy, "/../a").Code)
}

func TestManualSpeaksH2C(t *testing.T) {
	backend, front := answering(t, func(r *http.Request) string { return r.Proto }), httptest.NewUnstartedServer(nil)
	defer front.Close()
	backend.Config.Protocols = new(http.Protocols)
	backend.Config.Protocols.SetUnencryptedHTTP2(true)
	proxy, server := rewritehttp.NewProxy(started(backend)), front.Config
	speakH2C(proxy, server)

	h2c := proxy.Transport.(*rewritehttp.ProxyTransport)
	defer h2c.CloseIdleConnections()
	server.Handler = proxy
	res, err := (&http.Client{Transport: h2c}).Get(started(front).String())
	require.NoError(t, err)
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body)
	assert.Equal(t, "HTTP/2.0 HTTP/2.0", res.Proto+" "+string(body))
}
