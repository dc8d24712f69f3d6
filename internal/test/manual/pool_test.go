package manual_test

// The manual's recipes for a splithttp.Pool.

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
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

var draining sync.Map // the names that have to stay out

func checkHealth(pool *splithttp.Pool) {
	client := &http.Client{
		Timeout:       time.Second,
		Transport:     &http.Transport{DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	for _, s := range pool.Servers() {
		res, err := client.Get("http://" + s.Name + "/healthz")
		if err == nil {
			res.Body.Close()
		}
		_, isDraining := draining.Load(s.Name)
		pool.SetOut(s.Name, isDraining || err != nil || res.StatusCode >= 500)
	}
}

func drain(ctx context.Context, pool *splithttp.Pool, name string) error {
	draining.Store(name, true)
	if !pool.SetOut(name, true) {
		return fmt.Errorf("the pool has no server %q", name)
	}
	isBusy := func(s splithttp.Status) bool { return s.Name == name && s.Active > 0 }
	for slices.ContainsFunc(pool.Servers(), isBusy) && ctx.Err() == nil {
		time.Sleep(100 * time.Millisecond)
	}
	return ctx.Err()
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

func TestTheHealthCheckTakesAServerOutAndPutsItBack(t *testing.T) {
	var status atomic.Int32
	backend := serving(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/healthz" {
			w.Header().Set("Location", "/healthz") // which would loop if the check followed it
			w.WriteHeader(int(status.Load()))
		}
	})
	pool := new(splithttp.Pool)
	reload(pool, []string{live.ReserveAddr(t), backend.Host}, rewritehttp.NewProxyTransport())
	for _, c := range []struct{ health, inUse, answer int }{{200, 1, 200}, {503, 0, 502}, {302, 1, 200}} {
		status.Store(int32(c.health))
		checkHealth(pool)
		assert.EqualValues(t, c.inUse, serversInUse(pool), c.health)
		assert.Equal(t, c.answer, get(pool, "/").Code, c.health)
	}
}

func TestADrainWaitsForTheRequestsOfItsServer(t *testing.T) {
	arrived, mayEnd := make(chan struct{}), make(chan struct{})
	slow := serving(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/healthz" {
			close(arrived)
			<-mayEnd
		}
	}).Host
	t.Cleanup(draining.Clear)
	pool, transport, status := new(splithttp.Pool), rewritehttp.NewProxyTransport(), make(chan int)
	reload(pool, []string{slow}, transport)
	go func() { status <- get(pool, "/").Code }()
	<-arrived
	reload(pool, []string{slow, serving(t, http.NotFound).Host}, transport)

	briefly, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	assert.ErrorIs(t, drain(briefly, pool, slow), context.DeadlineExceeded)
	checkHealth(pool)
	for range 4 {
		assert.Equal(t, http.StatusNotFound, get(pool, "/").Code)
	}
	close(mayEnd)
	require.NoError(t, drain(t.Context(), pool, slow))
	assert.Equal(t, http.StatusOK, <-status)
	assert.ErrorContains(t, drain(t.Context(), pool, "misspelled"), "no server")

	draining.Delete(slow)
	checkHealth(pool)
	assert.EqualValues(t, 2, serversInUse(pool))
}
