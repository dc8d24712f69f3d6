package rewritehttp_test

// What the comment of NewProxyTransport says about uploads that are stuck, and about deadlines.

import (
	"bytes"
	"context"
	"io"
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
	h, _ := withDeadline(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		proxy.ServeHTTP(w, r)
		cause = r.Context().Err()
	}))
	<-uploadAndLeave(t, h)
	assert.ErrorIs(t, cause, context.DeadlineExceeded)
}

// withDeadline gives each request of next a deadline, as the comment advises. The channel is closed when next returns.
func withDeadline(next http.Handler) (http.Handler, <-chan struct{}) {
	done := make(chan struct{})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer close(done)
		ctx, cancel := context.WithTimeout(r.Context(), 100*time.Millisecond)
		defer cancel()
		next.ServeHTTP(w, r.WithContext(ctx))
	}), done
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

// A stalledBody closes a channel when it is read again after the beginning of stalledUpload.
type stalledBody struct {
	io.ReadCloser
	received  int
	isWaiting chan struct{}
}

func (b *stalledBody) Read(p []byte) (int, error) {
	if b.received == len("the beginning") {
		close(b.isWaiting)
		b.received++
	}
	n, err := b.ReadCloser.Read(p)
	b.received += n
	return n, err
}

func TestADeadlineDoesNotEndTheUploadOfAStalledClient(t *testing.T) {
	proxy, isWaiting, done := frozenProxy(t), make(chan struct{}), make(chan struct{})
	ctx, expire := context.WithCancel(t.Context()) // in place of a deadline, which could pass too early
	defer expire()
	sendAndStay(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer close(done)
		r = r.WithContext(ctx)
		r.Body = &stalledBody{ReadCloser: r.Body, isWaiting: isWaiting}
		proxy.ServeHTTP(w, r)
	}), stalledUpload)
	<-isWaiting
	expire()
	select {
	case <-done:
		t.Error("the request has ended, so the comment of NewProxyTransport is out of date")
	case <-time.After(100 * time.Millisecond):
	}
}

func TestAReadDeadlineEndsTheUploadOfAStalledClient(t *testing.T) {
	proxy, done := frozenProxy(t), make(chan error, 1)
	sendAndStay(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		err := http.NewResponseController(w).SetReadDeadline(time.Now().Add(50 * time.Millisecond))
		proxy.ServeHTTP(w, r)
		done <- err
	}), stalledUpload)
	assert.NoError(t, <-done)
}

func TestADeadlineAlsoEndsStreamsAndWebSockets(t *testing.T) {
	const upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\n"
	for headers, response := range map[string]string{
		"":      "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: 1\n\n",
		upgrade: "HTTP/1.1 101 Switching Protocols\r\n" + upgrade + "\r\n",
	} {
		backend := backendOf(t, func(w http.ResponseWriter, _ *http.Request) {
			conn, _, err := http.NewResponseController(w).Hijack()
			if assert.NoError(t, err) {
				defer conn.Close()
				io.WriteString(conn, response)
				io.Copy(io.Discard, conn) // so only the proxy can end it
			}
		})
		h, done := withDeadline(rewritehttp.NewProxy(backend))
		sendAndStay(t, h, "GET / HTTP/1.1\r\nHost: shop.example\r\n"+headers+"\r\n")
		select {
		case <-done:
		case <-time.After(time.Minute):
			t.Fatalf("the request is still open after %q", response)
		}
	}
}
