// Package traffictest puts a proxy through one table of real traffic, from clients of HTTP/1 and HTTP/2.
// If users are told to copy a proxy that is built on httputil.ReverseProxy, it has to pass the table,
// since no upgrade mends a copy.
package traffictest

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/readdress/readdress/internal/test/live"
)

// A Proxy is the code under test.
type Proxy struct {
	// New returns a handler that serves target below /app. Only the latest one is used.
	New func(t *testing.T, target *url.URL) http.Handler
	H2C bool // it speaks HTTP/2 to its backend
}

// Run tries each row of the table in a subtest, with a new proxy and a new backend.
func Run(t *testing.T, p Proxy) {
	for _, version := range []int{1, 2} {
		for _, row := range table {
			r := &rig{proxy: p, http2: version == 2}
			if row.applies != nil && !row.applies(r) {
				continue
			}
			t.Run(fmt.Sprintf("HTTP%d %s", version, row.name), func(t *testing.T) {
				r.T = t
				r.ctx, r.leave = context.WithTimeout(t.Context(), live.Patience)
				defer r.leave()
				row.try(r)
			})
		}
	}
}

// Protocols returns either HTTP/1 alone, or HTTP/2 without TLS.
func Protocols(http2 bool) *http.Protocols {
	protocols := new(http.Protocols)
	protocols.SetHTTP1(!http2)
	protocols.SetUnencryptedHTTP2(http2)
	return protocols
}

// A rig is the client, the proxy and the backend of one row.
type rig struct {
	*testing.T
	proxy  Proxy
	http2  bool // of the client
	front  string
	client *http.Transport
	ctx    context.Context // of the client's requests
	leave  context.CancelFunc
}

// serve starts a backend, which also passes health checks, and the proxy in front of it.
func (r *rig) serve(backend http.HandlerFunc) {
	r.proxyTo(r.listen(r.proxy.H2C, func(w http.ResponseWriter, req *http.Request) {
		if req.URL.Path != "/healthz" {
			backend(w, req)
		}
	}))
}

// serveRaw is like serve for a backend that takes over its connection. rest is what follows the request's header.
func (r *rig) serveRaw(backend func(conn net.Conn, rest io.Reader)) {
	r.serve(func(w http.ResponseWriter, _ *http.Request) {
		conn, buffered, err := http.NewResponseController(w).Hijack()
		if err != nil {
			r.Error(err)
			return
		}
		defer conn.Close()
		backend(conn, buffered)
	})
}

func (r *rig) proxyTo(address string) {
	r.front = r.listen(r.http2, r.proxy.New(r.T, &url.URL{Scheme: "http", Host: address}).ServeHTTP)
	r.client = &http.Transport{Protocols: Protocols(r.http2), ExpectContinueTimeout: 2 * live.Patience}
	r.Cleanup(r.client.CloseIdleConnections)
}

func (r *rig) listen(http2 bool, h http.HandlerFunc) (address string) {
	server := httptest.NewUnstartedServer(h)
	server.Config.Protocols = Protocols(http2)
	server.Start()
	r.Cleanup(func() { server.Config.Close() }) // server.Close would wait for a handler that hangs
	return server.Listener.Addr().String()
}

// dial connects to the proxy, until the client leaves.
func (r *rig) dial() net.Conn {
	r.Helper()
	conn, err := net.Dial("tcp", r.front)
	r.must(err)
	context.AfterFunc(r.ctx, func() { conn.Close() })
	return conn
}

// send returns once the header of the response has arrived.
func (r *rig) send(method, target string, header http.Header, body io.Reader) *http.Response {
	r.Helper()
	req, err := http.NewRequestWithContext(r.ctx, method, "http://"+r.front+target, body)
	r.must(err)
	req.Host = "shop.example"
	if header != nil {
		req.Header = header
	}
	res, err := r.client.RoundTrip(req)
	r.must(err)
	context.AfterFunc(r.ctx, func() { res.Body.Close() }) // the transport does not watch a tunnel
	return res
}

func (r *rig) get(target string) *http.Response {
	r.Helper()
	return r.send("GET", target, nil, nil)
}

// expectNext reads no more than it wants.
func (r *rig) expectNext(res *http.Response, want string) {
	r.Helper()
	got := make([]byte, len(want))
	_, err := io.ReadFull(res.Body, got)
	r.must(err)
	r.equal("the next part", string(got), want)
}

// expect reads the rest of a response.
func (r *rig) expect(res *http.Response, status int, rest string) {
	r.Helper()
	got, err := io.ReadAll(res.Body)
	r.must(err)
	r.equal("the status", res.StatusCode, status)
	r.equal("the body", string(got), rest)
}

func (r *rig) equal(what string, got, want any) {
	r.Helper()
	if got != want {
		r.Errorf("%s is %#v, want %#v", what, got, want)
	}
}

func (r *rig) must(err error) {
	r.Helper()
	if r.ctx.Err() != nil {
		r.Fatal("the exchange hangs")
	}
	if err != nil {
		r.Fatal(err)
	}
}
