package rewritehttp_test

// NewProxy over real connections.

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// mountedProxy starts a backend and a proxy that has it below /app, and returns the URL of that.
func mountedProxy(t *testing.T, backend http.HandlerFunc) string {
	target := &url.URL{Scheme: "http", Host: serve(t, backend)}
	return "http://" + serve(t, rewritehttp.Mount("/app", rewritehttp.NewProxy(target))) + "/app/"
}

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
	backend := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Proto) }))
	backend.EnableHTTP2 = true
	backend.StartTLS()
	defer backend.Close()
	transport := rewritehttp.NewProxyTransport()
	defer transport.CloseIdleConnections()
	transport.TLSClientConfig = &tls.Config{RootCAs: x509.NewCertPool()}
	transport.TLSClientConfig.RootCAs.AddCert(backend.Certificate())
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "https", Host: backend.Listener.Addr().String()})
	proxy.Transport = transport
	assert.Equal(t, "HTTP/2.0", outcome(proxy, read(t, "GET /")))
}

func TestOtherUpgradesOverTLSNeedHTTP1(t *testing.T) {
	backend := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header.Get("Upgrade"))
	}))
	backend.TLS = &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
	backend.EnableHTTP2 = true
	backend.StartTLS()
	defer backend.Close()
	onlyHTTP1 := new(http.Protocols)
	onlyHTTP1.SetHTTP1(true)
	for protocols, want := range map[*http.Protocols]string{nil: "502", onlyHTTP1: "SPDY/3.1"} {
		transport := rewritehttp.NewProxyTransport()
		transport.Protocols, transport.TLSClientConfig = protocols, &tls.Config{RootCAs: x509.NewCertPool()}
		transport.TLSClientConfig.RootCAs.AddCert(backend.Certificate())
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "https", Host: backend.Listener.Addr().String()})
		proxy.Transport = transport
		r := read(t, "GET /")
		r.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"SPDY/3.1"}}
		assert.Equal(t, want, outcome(proxy, r))
		transport.CloseIdleConnections()
	}
}

func TestProxyBuffersAreReused(t *testing.T) {
	pool := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "web"}).BufferPool
	pool.Put(make([]byte, 1)) // of another pool
	assert.Len(t, pool.Get(), 32<<10)
	assert.Zero(t, testing.AllocsPerRun(100, func() { pool.Put(pool.Get()) }))
}

func TestWebSocketThroughNewProxy(t *testing.T) {
	r, err := http.NewRequest("GET", mountedProxy(t, func(w http.ResponseWriter, _ *http.Request) {
		conn, buffered, err := http.NewResponseController(w).Hijack()
		if !assert.NoError(t, err) {
			return
		}
		defer conn.Close()
		io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSet-Cookie: id=1; Path=/\r\n\r\n")
		io.Copy(conn, buffered)
	}), nil)
	require.NoError(t, err)
	r.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"websocket"}}
	res, err := http.DefaultTransport.RoundTrip(r)
	require.NoError(t, err)
	defer res.Body.Close()
	require.Equal(t, http.StatusSwitchingProtocols, res.StatusCode)
	assert.Equal(t, "id=1; Path=/app", res.Header.Get("Set-Cookie"))

	_, err = io.WriteString(res.Body.(io.Writer), "ping\n")
	require.NoError(t, err)
	line, _ := bufio.NewReader(res.Body).ReadString('\n')
	assert.Equal(t, "ping\n", line)
}

func TestEventsThroughNewProxyArriveAtOnce(t *testing.T) {
	res, err := http.Get(mountedProxy(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		io.WriteString(w, "data: first\n\n")
		w.(http.Flusher).Flush()
		<-r.Context().Done() // the client's leaving has to arrive too
	}))
	require.NoError(t, err)
	defer res.Body.Close()
	line, _ := bufio.NewReader(res.Body).ReadString('\n')
	assert.Equal(t, "data: first\n", line)
}

func TestUploadThroughNewProxy(t *testing.T) {
	address := mountedProxy(t, func(w http.ResponseWriter, r *http.Request) {
		hash := sha256.New()
		io.Copy(hash, r.Body)
		w.Write(hash.Sum(nil))
	})
	data := bytes.Repeat([]byte("0123456"), 1<<20)
	want := sha256.Sum256(data)
	for name, body := range map[string]io.Reader{"with a length": bytes.NewReader(data), "in chunks": io.MultiReader(bytes.NewReader(data))} {
		res, err := http.Post(address, "text/plain", body)
		require.NoError(t, err, name)
		got, _ := io.ReadAll(res.Body)
		res.Body.Close()
		assert.Equal(t, want[:], got, name)
	}
}

// The client keeps its half of the stream open, as one of gRPC does.
func TestHTTP2StreamEndsWhenTheBackendEndsIt(t *testing.T) {
	h2c := new(http.Protocols)
	h2c.SetUnencryptedHTTP2(true)
	serveH2C := func(h http.Handler) *url.URL {
		server := httptest.NewUnstartedServer(h)
		server.Config.Protocols = h2c
		server.Start()
		t.Cleanup(server.Close)
		return &url.URL{Scheme: "http", Host: server.Listener.Addr().String()}
	}
	transport := rewritehttp.NewProxyTransport()
	transport.Protocols = h2c
	defer transport.CloseIdleConnections()
	proxy := rewritehttp.NewProxy(serveH2C(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.(http.Flusher).Flush()
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", "0")
	})))
	proxy.Transport = transport

	silent, _ := io.Pipe()
	res, err := (&http.Client{Transport: transport, Timeout: time.Minute}).Post(serveH2C(proxy).String(), "application/grpc", silent)
	require.NoError(t, err)
	defer res.Body.Close()
	_, err = io.ReadAll(res.Body)
	require.NoError(t, err)
	assert.Equal(t, "0", res.Trailer.Get("Grpc-Status"))
}
