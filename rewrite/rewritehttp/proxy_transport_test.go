package rewritehttp_test

// NewProxy over real connections.

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestProxiesShareTheirConnections(t *testing.T) {
	const clients, rounds = 16, 5
	var peers sync.Map
	var arrived sync.WaitGroup
	target := &url.URL{Scheme: "http", Host: serve(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		peers.Store(r.RemoteAddr, true)
		assert.Empty(t, r.Header["Accept-Encoding"])
		arrived.Done()
		arrived.Wait()
	}))}
	for range rounds {
		arrived.Add(clients)
		var round sync.WaitGroup
		for range clients {
			round.Go(func() { assert.Empty(t, outcome(rewritehttp.NewProxy(target), httptest.NewRequest("GET", "/", nil))) })
		}
		round.Wait()
	}
	connections := 0
	for range peers.Range {
		connections++
	}
	assert.LessOrEqual(t, connections, 2*clients) // one may not be idle yet when the next round begins
}

func TestOnlyAnIdempotentRequestIsRepeatedIfAReusedConnectionFails(t *testing.T) {
	for method, want := range map[string]int32{"GET": 2, "POST": 1} {
		var arrivals atomic.Int32
		proxy := rewritehttp.NewProxy(backendOf(t, func(_ http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/drop" {
				arrivals.Add(1)
				panic(http.ErrAbortHandler)
			}
		}))
		assert.Empty(t, outcome(proxy, read(t, "GET /"))) // which leaves a connection to reuse
		assert.Equal(t, "502", outcome(proxy, read(t, method+" /drop")), method)
		assert.Equal(t, want, arrivals.Load(), method)
	}
}

func TestNobodyCanChangeTheTransportOfOthers(t *testing.T) {
	_, isExposed := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "web"}).Transport.(*http.Transport)
	assert.False(t, isExposed)
	assert.NotSame(t, rewritehttp.NewProxyTransport(), rewritehttp.NewProxyTransport())
}

func TestProxyTransportHasTheDocumentedSettings(t *testing.T) {
	transport := rewritehttp.NewProxyTransport()
	assert.Nil(t, transport.Proxy)
	assert.Zero(t, transport.ResponseHeaderTimeout)
	assert.Zero(t, transport.MaxIdleConns)
	assert.Equal(t, 1024, transport.MaxIdleConnsPerHost)
	assert.Equal(t, time.Minute, transport.IdleConnTimeout)
	assert.Equal(t, 10*time.Second, transport.TLSHandshakeTimeout)
	assert.Equal(t, time.Second, transport.ExpectContinueTimeout)
}

func TestProxyTransportSpeaksHTTP2WithOwnRoots(t *testing.T) {
	backend := httptest.NewTestServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Proto) }))
	backend.EnableHTTP2 = true
	backend.StartTLS()
	transport := rewritehttp.NewProxyTransport()
	defer transport.CloseIdleConnections()
	transport.TLSClientConfig = &tls.Config{RootCAs: x509.NewCertPool()}
	transport.TLSClientConfig.RootCAs.AddCert(backend.Certificate())
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "https", Host: backend.Listener.Addr().String()})
	proxy.Transport = transport
	assert.Equal(t, "HTTP/2.0", outcome(proxy, read(t, "GET /")))
}

func TestAnOfferToUpgradeReachesAnHTTPSBackendByHTTP1(t *testing.T) {
	backend := httptest.NewTestServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Proto, r.Header["Upgrade"])
	}))
	closed := make(chan struct{}, 10)
	backend.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateClosed {
			closed <- struct{}{}
		}
	}
	backend.TLS = &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
	backend.EnableHTTP2 = true
	backend.StartTLS()
	transport := rewritehttp.NewProxyTransport()
	defer transport.CloseIdleConnections()
	transport.TLSClientConfig = &tls.Config{RootCAs: x509.NewCertPool()}
	transport.TLSClientConfig.RootCAs.AddCert(backend.Certificate())
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "https", Host: backend.Listener.Addr().String()})
	proxy.Transport = transport
	offer := func(protocol, credentials string) string {
		r := read(t, "GET /")
		r.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {protocol}, "Authorization": {credentials}}
		return outcome(proxy, r)
	}
	assert.Equal(t, "HTTP/2.0[]", offer("TLS/1.2", ""))
	assert.Equal(t, "HTTP/1.1[SPDY/3.1]", offer("SPDY/3.1", ""))
	<-closed // the backend has declined, and no transport keeps that connection
	assert.Equal(t, "HTTP/1.1[SPDY/3.1]", offer("SPDY/3.1", "Negotiate dGlja2V0"))
	assert.Equal(t, "HTTP/1.1[websocket]", offer("websocket", ""))
	assert.Equal(t, "HTTP/2.0[]", offer("h2c", ""))
}

func TestProxyBuffersAreReused(t *testing.T) {
	pool := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "web"}).BufferPool
	pool.Put(make([]byte, 1)) // of another pool
	assert.Len(t, pool.Get(), 32<<10)
	assert.Zero(t, testing.AllocsPerRun(100, func() { pool.Put(pool.Get()) }))
}
