package rewritehttp_test

// Uploads that are stuck, because of the backend or the client.

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// frozenProxy returns a proxy whose backend reads nothing, with a short ResponseHeaderTimeout.
func frozenProxy(t *testing.T) http.Handler {
	backend, err := net.Listen("tcp", "127.0.0.1:0") // the system accepts its connections
	require.NoError(t, err)
	t.Cleanup(func() { backend.Close() })
	transport := rewritehttp.NewProxyTransport()
	transport.ResponseHeaderTimeout = 10 * time.Millisecond
	transport.DialContext = func(_ context.Context, _, _ string) (net.Conn, error) {
		conn, err := net.DialTCP("tcp", nil, backend.Addr().(*net.TCPAddr))
		if err != nil {
			return nil, err
		}
		return conn, conn.SetWriteBuffer(4096) // far less than the client's, so that this connection is full first
	}
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: backend.Addr().String()})
	proxy.Transport = transport
	return proxy
}

// sendAndStay sends h the beginning of a request, and keeps the connection open until the test ends.
func sendAndStay(t *testing.T, h http.Handler, request string) {
	conn, err := net.Dial("tcp", serve(t, h))
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close() })
	_, err = conn.Write([]byte(request))
	require.NoError(t, err)
}

const stalledUpload = "PUT / HTTP/1.1\r\nHost: shop.example\r\nContent-Length: 100\r\n\r\nthe beginning"

func TestAReadDeadlineEndsTheUploadOfAStalledClient(t *testing.T) {
	proxy, done := frozenProxy(t), make(chan error, 1)
	sendAndStay(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		err := http.NewResponseController(w).SetReadDeadline(time.Now().Add(50 * time.Millisecond))
		proxy.ServeHTTP(w, r)
		done <- err
	}), stalledUpload)
	assert.NoError(t, <-done)
}

// The clock is simulated, and the backend takes each of five pieces after a pause.
func TestAnUploadEndsIfItsBackendTakesNothingForTenMinutes(t *testing.T) {
	const pieces, size = 5, 64 << 10
	for name, c := range map[string]struct {
		clientPause, backendPause time.Duration
		answersAsItWaits          bool
		want                      string
	}{
		"frozen backend":             {backendPause: time.Hour, want: "504 after 10m0s"},
		"slow backend":               {backendPause: 9 * time.Minute, want: "200 after 45m0s"},
		"slow client":                {clientPause: time.Hour, want: "200 after 5h0m0s"},
		"backend that still answers": {backendPause: 20 * time.Minute, answersAsItWaits: true, want: "200 after 1h40m0s"},
	} {
		synctest.Test(t, func(t *testing.T) {
			proxy := proxyOverPipe(func(conn net.Conn, r *http.Request) {
				const head = "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n"
				if c.answersAsItWaits {
					io.WriteString(conn, head)
				}
				for range pieces {
					for range c.backendPause / time.Minute {
						time.Sleep(time.Minute)
						if c.answersAsItWaits {
							io.WriteString(conn, ".")
						}
					}
					io.CopyN(io.Discard, r.Body, size)
				}
				io.Copy(io.Discard, r.Body)
				io.WriteString(conn, head)
			})
			body, client := io.Pipe()
			go func() {
				for range pieces {
					time.Sleep(c.clientPause)
					client.Write(make([]byte, size))
				}
				client.Close()
			}()
			w, start := httptest.NewRecorder(), time.Now()
			proxy.ServeHTTP(w, httptest.NewRequest("PUT", "/", body))
			assert.Equal(t, c.want, fmt.Sprint(w.Code, " after ", time.Since(start)), name)
			time.Sleep(24 * time.Hour) // until the backend has ended
		})
	}
}

// proxyOverPipe returns a proxy whose connections have no buffers, and work with a simulated clock.
func proxyOverPipe(backend func(net.Conn, *http.Request)) *httputil.ReverseProxy {
	transport := rewritehttp.NewProxyTransport()
	transport.DisableKeepAlives = true
	transport.DialContext = func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		go func() {
			defer far.Close()
			r, err := http.ReadRequest(bufio.NewReader(far))
			if err == nil {
				backend(far, r)
			}
		}()
		return near, nil
	}
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "web"})
	proxy.Transport, proxy.ErrorLog = transport, log.New(io.Discard, "", 0)
	return proxy
}
