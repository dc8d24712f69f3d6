package manual_test

// The manual's recipes for a splithttp.Pool.

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split/splithttp"
)

func reload(pool *splithttp.Pool, addresses []string, transport *rewritehttp.ProxyTransport) {
	proxies := make(map[string]*httputil.ReverseProxy)
	for _, address := range addresses {
		proxies[address] = rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: address})
		proxies[address].Transport = transport
	}
	pool.Set(nil, nil, proxies)
}

func serversInUse(pool *splithttp.Pool) float64 {
	isLeftOut := func(s splithttp.Status) bool { return s.IsOut || s.Err != nil }
	return float64(len(slices.DeleteFunc(pool.Servers(), isLeftOut)))
}

func newPool(large, small, spare *httputil.ReverseProxy) *splithttp.Pool {
	pool := &splithttp.Pool{SessionOf: clientIP}
	pool.SetServers(nil, nil, map[string]splithttp.Server{
		"large": {Proxy: large, Weight: 3},
		"small": {Proxy: small},
		"spare": {Proxy: spare, IsStandby: true},
	})
	return pool
}

func clientIP(r *http.Request) string {
	ip, _, _ := net.SplitHostPort(r.RemoteAddr)
	return ip
}

func checkHealth(ctx context.Context, pool *splithttp.Pool) error {
	for {
		err := pool.Check("/healthz", time.Second)
		if err != nil {
			return err // the target is malformed
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(2 * time.Second):
		}
	}
}

func TestTheGaugeOmitsADeadServerAcrossReloads(t *testing.T) {
	pool, transport := new(splithttp.Pool), rewritehttp.NewProxyTransport()
	addresses := []string{live.ReserveAddr(t), serving(t, http.NotFound).Host}
	reload(pool, addresses, transport)
	assert.EqualValues(t, 2, serversInUse(pool))
	for range 4 {
		assert.Equal(t, http.StatusNotFound, get(pool, "/").Code)
	}
	assert.EqualValues(t, 1, serversInUse(pool))
	reload(pool, addresses, transport)
	assert.EqualValues(t, 1, serversInUse(pool))
}

func TestASessionStaysOnOneServerUntilOnlyTheStandbyIsLeft(t *testing.T) {
	proxyCalled := func(name string) *httputil.ReverseProxy {
		return rewritehttp.NewProxy(serving(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, name) }))
	}
	pool := newPool(proxyCalled("large"), proxyCalled("small"), proxyCalled("spare"))
	serverOf := func(client, port int) string {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
		r.RemoteAddr = fmt.Sprintf("192.0.2.%d:%d", client, port)
		pool.ServeHTTP(w, r)
		return w.Body.String()
	}
	for client := range 20 {
		first := serverOf(client, 50001)
		assert.NotEqual(t, "spare", first)
		assert.Equal(t, first, serverOf(client, 50002))
	}
	require.NoError(t, pool.Drain(t.Context(), "large"))
	require.NoError(t, pool.Drain(t.Context(), "small"))
	assert.Equal(t, "spare", serverOf(0, 50001))
}

func TestOnlyACheckTakesTheSessionsFromAServerThatSends5xx(t *testing.T) {
	proxyWith := func(status int) *httputil.ReverseProxy {
		return proxyToApp(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) })
	}
	pool := newPool(proxyWith(500), proxyWith(503), proxyWith(200))
	first := get(pool, "/").Code
	assert.GreaterOrEqual(t, first, 500)
	for range 10 {
		assert.Equal(t, first, get(pool, "/").Code)
	}
	require.NoError(t, pool.Check("/healthz", time.Minute))
	assert.Equal(t, http.StatusOK, get(pool, "/").Code)
}

// A healthTransport answers each request with its status.
type healthTransport struct{ status atomic.Int32 }

func (h *healthTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: int(h.status.Load()), Header: http.Header{}, Body: http.NoBody, Request: r}, nil
}

func TestTheHealthCheckGoesOnUntilItsContextEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool, server := new(splithttp.Pool), new(healthTransport)
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "web.example"})
		proxy.Transport = server
		pool.Set(nil, nil, map[string]*httputil.ReverseProxy{"web": proxy})
		go func() { assert.NoError(t, checkHealth(t.Context(), pool)) }()
		for _, c := range []struct{ status, inUse int32 }{{200, 1}, {503, 0}, {302, 1}} {
			server.status.Store(c.status)
			time.Sleep(3 * time.Second)
			assert.EqualValues(t, c.inUse, serversInUse(pool), c.status)
		}
	})
}
