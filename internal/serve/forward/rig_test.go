package forward_test

// A proxy between a client and a backend, on connections that have no buffers, for tests with a simulated clock.

import (
	"bufio"
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// forever is longer than any test waits.
const forever = 1000 * time.Hour

var quiet = log.New(io.Discard, "", 0)

// simulate runs a subtest in a bubble, and lets all its sleepers wake up in the end.
func simulate(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			t.Cleanup(func() { time.Sleep(2 * forever) })
			test(t)
		})
	})
}

// A network is a listener whose connections end with the test.
type network struct {
	t     *testing.T
	conns chan net.Conn
}

func (n network) Accept() (net.Conn, error) {
	select {
	case conn := <-n.conns:
		return conn, nil
	case <-n.t.Context().Done():
		return nil, net.ErrClosed
	}
}

func (n network) Close() error   { return nil }
func (n network) Addr() net.Addr { return new(net.TCPAddr) }

func (n network) dial(context.Context, string, string) (net.Conn, error) {
	near, far := net.Pipe()
	context.AfterFunc(n.t.Context(), func() { far.Close() })
	select {
	case n.conns <- far:
		return near, nil
	case <-n.t.Context().Done():
		return nil, net.ErrClosed
	}
}

func protocols(versions ...int) *http.Protocols {
	p := new(http.Protocols)
	for _, version := range versions {
		p.SetHTTP1(p.HTTP1() || version == 1)
		p.SetUnencryptedHTTP2(p.UnencryptedHTTP2() || version == 2)
	}
	return p
}

func serve(t *testing.T, server *http.Server) network {
	n := network{t, make(chan net.Conn)}
	server.Protocols, server.ErrorLog = protocols(1, 2), quiet
	go server.Serve(n)
	return n
}

func serveFunc(t *testing.T, h http.HandlerFunc) network { return serve(t, &http.Server{Handler: h}) }

// serveConns calls handle for each connection, and then closes that.
func serveConns(t *testing.T, handle func(net.Conn)) network {
	n := network{t, make(chan net.Conn)}
	go func() {
		for conn, err := n.Accept(); err == nil; conn, err = n.Accept() {
			go func() {
				defer conn.Close()
				handle(conn)
			}()
		}
	}()
	return n
}

// serveRaw calls handle for each HTTP/1 request, until it returns false.
func serveRaw(t *testing.T, handle func(net.Conn, *http.Request) (goesOn bool)) network {
	return serveConns(t, func(conn net.Conn) {
		for requests := bufio.NewReader(conn); ; {
			r, err := http.ReadRequest(requests)
			if err != nil || !handle(conn, r) {
				return
			}
		}
	})
}

// proxyTo returns a proxy that speaks one version of HTTP to a backend.
func proxyTo(backend network, version int) (*httputil.ReverseProxy, *rewritehttp.ProxyTransport) {
	transport := rewritehttp.NewProxyTransport()
	transport.Protocols = protocols(version)
	transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
		conn, err := backend.dial(ctx, "", "")
		if err != nil {
			return nil, err
		}
		return forward.Watch(conn), nil
	}
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "backend.example"})
	proxy.Transport, proxy.ErrorLog = transport, quiet
	return proxy, transport
}

// observe serves h, and returns a function that waits for the next Record. Its Status is 0 if none has come in a day.
func observe(t *testing.T, server *http.Server, h http.Handler) (network, func() observehttp.Record) {
	records := make(chan observehttp.Record, 10)
	server.Handler = observehttp.Handler(h, func(_ *http.Request, rec observehttp.Record) { records <- rec })
	return serve(t, server), func() (rec observehttp.Record) {
		select {
		case rec = <-records:
		case <-time.After(24 * time.Hour):
		}
		return rec
	}
}

// post sends a request through net/http. The length -1 is none.
func (n network) post(version int, body io.Reader, length int64) (*http.Response, error) {
	r, _ := http.NewRequestWithContext(n.t.Context(), "POST", "http://shop.example/", body)
	r.ContentLength = length
	return (&http.Transport{DialContext: n.dial, Protocols: protocols(version)}).RoundTrip(r)
}

// ask sends the header lines and the beginning of a POST, and then nothing more. It returns the final status, followed
// by the page, or by "cut" if that has broken off.
func (n network) ask(rest string) string {
	conn, err := n.dial(n.t.Context(), "", "")
	require.NoError(n.t, err)
	go io.WriteString(conn, "POST / HTTP/1.1\r\nHost: shop.example\r\n"+rest)
	return readAnswer(conn)
}

func readAnswer(conn net.Conn) string {
	conn.SetReadDeadline(time.Now().Add(24 * time.Hour))
	answers := bufio.NewReader(conn)
	res, err := http.ReadResponse(answers, nil)
	for err == nil && res.StatusCode == http.StatusContinue {
		res, err = http.ReadResponse(answers, nil)
	}
	if err != nil {
		return "none"
	}
	page, err := io.ReadAll(res.Body)
	if err != nil {
		page = []byte("cut")
	}
	return res.Status[:4] + string(page)
}

// drip writes pieces of 40,000 bytes, with a pause between two of them.
func drip(w io.Writer, pieces int, pause time.Duration) (err error) {
	for i := 0; i < pieces && err == nil; i++ {
		time.Sleep(time.Duration(min(i, 1)) * pause)
		_, err = w.Write(make([]byte, 40_000))
		if flusher, ok := w.(http.Flusher); ok {
			flusher.Flush()
		}
	}
	return err
}

func dripping(t *testing.T, pieces int, pause time.Duration) io.Reader {
	r, w := io.Pipe()
	context.AfterFunc(t.Context(), func() { r.CloseWithError(errors.ErrUnsupported) })
	go func() { w.CloseWithError(drip(w, pieces, pause)) }()
	return r
}

// A counter counts strings.
type counter struct {
	mu     sync.Mutex
	counts map[string]int
}

func (c *counter) add(key string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.counts == nil {
		c.counts = map[string]int{}
	}
	c.counts[key]++
}

func (c *counter) of(key string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.counts[key]
}
