package forward_test

// Who lends a writer, and what is done with it.

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/routehttp"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

func admitAll(next http.Handler) http.Handler { return next }

var lenders = map[string]func(*httputil.ReverseProxy) http.Handler{
	"Mount":       func(p *httputil.ReverseProxy) http.Handler { return rewritehttp.Mount("/", p) },
	"Handler":     func(p *httputil.ReverseProxy) http.Handler { return rewritehttp.Handler(nil, nil, p) },
	"observehttp": func(p *httputil.ReverseProxy) http.Handler { return observehttp.Handler(p) },
	"open path":   func(p *httputil.ReverseProxy) http.Handler { return rewritehttp.Guard(p, admitAll, "/admin") },
	"checked":     func(p *httputil.ReverseProxy) http.Handler { return rewritehttp.GuardExcept(p, admitAll, "/about") },
	"route": func(p *httputil.ReverseProxy) http.Handler {
		h, _ := routehttp.NewHandler(nil, routehttp.On("/", p))
		return h
	},
	"no route": func(p *httputil.ReverseProxy) http.Handler {
		h, _ := routehttp.NewHandler(&routehttp.Options{NotFound: p})
		return h
	},
	"pool": func(p *httputil.ReverseProxy) http.Handler {
		picker, _ := split.New([]split.Backend{{Name: "stable", Weight: 1}}, nil)
		return splithttp.Handler(picker, nil, []*httputil.ReverseProxy{p})
	},
}

// A deadlineWriter notes the deadlines that are set on it.
type deadlineWriter struct {
	http.ResponseWriter
	deadlines *counter
}

func (w deadlineWriter) SetReadDeadline(deadline time.Time) error {
	w.deadlines.add(fmt.Sprint("passed: ", !deadline.IsZero() && deadline.Before(time.Now())))
	return http.NewResponseController(w.ResponseWriter).SetReadDeadline(deadline)
}

func TestEachLenderLetsAProxyDropASilentClient(t *testing.T) {
	for name, lender := range lenders {
		simulate(t, name, func(t *testing.T) {
			proxy, _ := proxyTo(serveFunc(t, readAll), 1)
			var deadlines counter
			h, began := lender(proxy), time.Now()
			front := serveFunc(t, func(w http.ResponseWriter, r *http.Request) { h.ServeHTTP(deadlineWriter{w, &deadlines}, r) })
			assert.Equal(t, "408 Request Timeout\n", front.ask("Content-Length: 9\r\n\r\nabc"))
			assert.Equal(t, time.Minute, time.Since(began))
			assert.Zero(t, deadlines.of("passed: false"))
		})
	}
}

// The proxy goes on behind a TimeoutHandler, when the connection may be serving another request.
func TestAWriterIsNotUsedAfterItsHandlerHasReturned(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		proxy, _ := proxyTo(serveFunc(t, readAll), 1)
		var deadlines counter
		h := rewritehttp.Handler(nil, nil, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			go proxy.ServeHTTP(httptest.NewRecorder(), r)
		}))
		front := serveFunc(t, func(w http.ResponseWriter, r *http.Request) {
			r.Body = io.NopCloser(dripping(t, 2, forever))
			r.ContentLength = 80_000
			h.ServeHTTP(deadlineWriter{w, &deadlines}, r)
			time.Sleep(time.Hour)
		})
		assert.Equal(t, "200 ", front.ask("\r\n"))
		assert.Empty(t, deadlines.counts)
	})
}

// This needs real sockets. nginx takes an end of file for a proper end, and over TLS even a reset.
func TestABrokenStreamDoesNotLookWholeInHTTP10(t *testing.T) {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		drip(w, 1, 0)
		if r.URL.Path == "/broken" {
			panic(http.ErrAbortHandler)
		}
	}))
	defer backend.Close()
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: backend.Listener.Addr().String()})
	proxy.ErrorLog = quiet
	for name, lender := range lenders {
		plain, secure := httptest.NewServer(lender(proxy)), httptest.NewTLSServer(lender(proxy))
		defer plain.Close()
		defer secure.Close()
		get := func(conn net.Conn, path string) error {
			defer conn.Close()
			// The second request is read ahead, which makes some lenders wrap the connection.
			fmt.Fprintf(conn, "GET %s HTTP/1.0\r\nHost: shop.example\r\n\r\nGET", path)
			_, err := io.Copy(io.Discard, conn)
			return err
		}
		for _, path := range []string{"/whole", "/broken"} {
			conn, err := net.Dial("tcp", plain.Listener.Addr().String())
			require.NoError(t, err)
			assert.Equal(t, path == "/broken", get(conn, path) != nil, "%s, %s", name, path)

			conn, err = tls.Dial("tcp", secure.Listener.Addr().String(), secure.Client().Transport.(*http.Transport).TLSClientConfig)
			require.NoError(t, err)
			failure, isOfTLS := errors.AsType[*net.OpError](get(conn, path))
			assert.Equal(t, path == "/broken", isOfTLS && strings.Contains(failure.Op, "local error"), "%s, %s over TLS: %v", name, path, failure)
		}
	}
}

func TestAStreamThatAnHTTP10ClientHasStalledDoesNotLookWhole(t *testing.T) {
	isBackendFree := make(chan struct{})
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		defer close(isBackendFree)
		drip(w, math.MaxInt, 0)
	}))
	defer backend.Close()
	proxy, transport := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: backend.Listener.Addr().String()}), rewritehttp.NewProxyTransport()
	proxy.Transport, proxy.ErrorLog, transport.MaxReceiverPause = transport, quiet, 100*time.Millisecond
	front := httptest.NewServer(rewritehttp.Handler(nil, nil, proxy))
	defer front.Close()
	conn, err := net.Dial("tcp", front.Listener.Addr().String())
	require.NoError(t, err)
	defer conn.Close()
	io.WriteString(conn, "GET / HTTP/1.0\r\nHost: shop.example\r\n\r\n")
	<-isBackendFree
	_, err = io.Copy(io.Discard, conn)
	assert.Error(t, err)
}
