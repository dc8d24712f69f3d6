package forward_test

// Connections that have been idle.

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

// countDials returns the number of dials of transport so far. All after the first limit fail.
func countDials(transport *rewritehttp.ProxyTransport, limit int32) *atomic.Int32 {
	dials := new(atomic.Int32)
	dial := transport.DialContext
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		if dials.Add(1) > limit {
			return nil, net.ErrClosed
		}
		return dial(ctx, network, address)
	}
	return dials
}

// slowEcho takes a while, so that concurrent requests need a connection each in HTTP/1.
func slowEcho(arrivals *counter) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		arrivals.add(r.Method + r.URL.Path)
		body, _ := io.ReadAll(r.Body)
		time.Sleep(time.Millisecond)
		w.Write(body)
	}
}

func TestOnlyARequestThatMayChangeSomethingAvoidsAStaleConnection(t *testing.T) {
	for _, c := range []struct {
		method, body string
		version      int
		pause, own   time.Duration // own is the program's IdleConnTimeout, or 0
		wantDials    int32
	}{
		{"GET", "", 1, 50 * time.Second, 0, 1},
		{"HEAD", "", 1, 50 * time.Second, 0, 1},
		{"GET", "", 1, 61 * time.Second, 0, 2},
		{"GET", "search", 1, 2 * time.Second, 0, 2},
		{"POST", "order", 1, 1500 * time.Millisecond, 0, 1},
		{"POST", "order", 1, 1501 * time.Millisecond, 0, 2},
		{"POST", "", 1, 2 * time.Second, 0, 2},
		{"DELETE", "reason", 1, 2 * time.Second, 0, 2},
		{"POST", "order", 2, 50 * time.Second, 0, 1},
		{"POST", "order", 1, 20 * time.Second, 30 * time.Second, 1},
		{"GET", "", 1, 2 * time.Second, time.Second, 2},
	} {
		simulate(t, fmt.Sprint(c), func(t *testing.T) {
			var arrivals counter
			proxy, transport := proxyTo(serveFunc(t, slowEcho(&arrivals)), c.version)
			if c.own != 0 {
				transport.IdleConnTimeout = c.own
			}
			dials := countDials(transport, 10)
			outcome(proxy, httptest.NewRequest("GET", "/first", nil))
			time.Sleep(c.pause)
			assert.Equal(t, "200 "+c.body, outcome(proxy, httptest.NewRequest(c.method, "/", strings.NewReader(c.body))))
			assert.Equal(t, 1, arrivals.of(c.method+"/"))
			assert.Equal(t, c.wantDials, dials.Load())
		})
	}
}

// A closingBody cannot be read after Close.
type closingBody struct {
	io.Reader
	isClosed atomic.Bool
}

func (b *closingBody) Read(p []byte) (int, error) {
	if b.isClosed.Load() {
		return 0, http.ErrBodyReadAfterClose
	}
	return b.Reader.Read(p)
}

func (b *closingBody) Close() error {
	b.isClosed.Store(true)
	return nil
}

func TestABodyArrivesWholeAfterManyStaleConnections(t *testing.T) {
	for _, method := range []string{"POST", "DELETE"} { // the transport reads ahead in a DELETE without a length
		for _, version := range []int{1, 2} {
			for _, isWrapped := range []bool{false, true} {
				simulate(t, fmt.Sprint(method, version, isWrapped), func(t *testing.T) {
					var arrivals counter
					proxy, _ := proxyTo(serveFunc(t, slowEcho(&arrivals)), 1)
					prepare := proxy.Rewrite
					proxy.Rewrite = func(pr *httputil.ProxyRequest) {
						prepare(pr)
						if isWrapped && pr.Out.Body != nil {
							pr.Out.Body = &closingBody{Reader: pr.Out.Body}
						}
					}
					var burst sync.WaitGroup
					for range 20 {
						burst.Go(func() { outcome(proxy, httptest.NewRequest("GET", "/", nil)) })
					}
					burst.Wait()
					time.Sleep(2 * time.Second)
					r := httptest.NewRequest(method, "/", &closingBody{Reader: strings.NewReader("order")})
					r.ProtoMajor = version
					assert.Equal(t, "200 order", outcome(proxy, r))
					assert.Equal(t, 1, arrivals.of(method+"/"))
				})
			}
		}
	}
}

func TestAFailedDialAfterAStaleConnectionIsNotRepeated(t *testing.T) {
	for _, body := range []string{"", "order"} {
		simulate(t, body, func(t *testing.T) {
			proxy, transport := proxyTo(serveFunc(t, slowEcho(new(counter))), 1)
			dials := countDials(transport, 1)
			outcome(proxy, httptest.NewRequest("GET", "/", nil))
			time.Sleep(2 * time.Second)
			assert.Equal(t, "502 Bad Gateway", outcome(proxy, httptest.NewRequest("POST", "/", strings.NewReader(body))))
			assert.EqualValues(t, 2, dials.Load())
		})
	}
}

func TestAPoolPassesOnAPostThatHasOnlyMetAStaleConnection(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		gone, transport := proxyTo(serveFunc(t, slowEcho(new(counter))), 1)
		dials := countDials(transport, 1)
		sound, _ := proxyTo(serveFunc(t, slowEcho(new(counter))), 1)
		picker, _ := split.New([]split.Backend{{Name: "shop", Weight: 1}}, nil)
		pool := splithttp.Handler(picker, nil, []*httputil.ReverseProxy{gone, sound})
		outcome(gone, httptest.NewRequest("GET", "/", nil))
		time.Sleep(2 * time.Second)
		for range 2 {
			assert.Equal(t, "200 order", outcome(pool, httptest.NewRequest("POST", "/", strings.NewReader("order"))))
		}
		assert.EqualValues(t, 2, dials.Load())
	})
}
