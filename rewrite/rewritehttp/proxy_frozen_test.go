package rewritehttp_test

// What the comment of NewProxyTransport says about a backend that stops reading an upload.

import (
	"bytes"
	"context"
	"net"
	"net/http"
	"net/url"
	"testing"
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

// uploadAndLeave sends h an upload until it is stuck, and closes the connection. The channel is closed when h returns.
func uploadAndLeave(t *testing.T, h http.Handler) <-chan struct{} {
	done := make(chan struct{})
	stopped, stop := context.WithCancel(context.Background())
	address := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer close(done)
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		context.AfterFunc(stopped, cancel)
		h.ServeHTTP(w, r.WithContext(ctx))
	}))
	t.Cleanup(stop)

	conn, err := net.Dial("tcp", address)
	require.NoError(t, err)
	defer conn.Close()
	_, err = conn.Write([]byte("PUT / HTTP/1.1\r\nHost: shop.example\r\nContent-Length: 1000000000000\r\n\r\n"))
	piece := bytes.Repeat([]byte("x"), 64<<10)
	for err == nil {
		conn.SetWriteDeadline(time.Now().Add(200 * time.Millisecond))
		_, err = conn.Write(piece)
	}
	return done
}

func TestAnUploadToAFrozenBackendOutlivesItsClient(t *testing.T) {
	select {
	case <-uploadAndLeave(t, frozenProxy(t)):
		t.Error("the request has ended, so the comment of NewProxyTransport is out of date")
	case <-time.After(100 * time.Millisecond):
	}
}

func TestADeadlineEndsAnUploadToAFrozenBackend(t *testing.T) {
	proxy := frozenProxy(t)
	var cause error
	<-uploadAndLeave(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), 100*time.Millisecond)
		defer cancel()
		proxy.ServeHTTP(w, r.WithContext(ctx))
		cause = ctx.Err()
	}))
	assert.ErrorIs(t, cause, context.DeadlineExceeded)
}

func TestAReadDeadlineEndsTheUploadOfAStalledClient(t *testing.T) {
	proxy, done := frozenProxy(t), make(chan error, 1)
	conn, err := net.Dial("tcp", serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		err := http.NewResponseController(w).SetReadDeadline(time.Now().Add(50 * time.Millisecond))
		proxy.ServeHTTP(w, r)
		done <- err
	})))
	require.NoError(t, err)
	defer conn.Close()
	_, err = conn.Write([]byte("PUT / HTTP/1.1\r\nHost: shop.example\r\nContent-Length: 100\r\n\r\nthe beginning"))
	require.NoError(t, err)
	assert.NoError(t, <-done)
}
