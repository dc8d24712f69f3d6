package sitehttp_test

// This file starts the proxies and backends of the tests.

import (
	"context"
	"fmt"
	"go/build"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// A testRig is a test with a network. What it starts ends with the test.
type testRig struct {
	*testing.T
	transport bool          // whether proxies get Options.Transport
	patience  time.Duration // how long to wait before the test fails
	pipes     *sync.Map     // listeners by address, or nil to use sockets
}

// newRig returns a rig on loopback sockets. It gives up before the proxy's default
// timeouts expire, so that they cannot make a test pass.
func newRig(t *testing.T) *testRig { return &testRig{T: t, patience: 45 * time.Second} }

// bothPaths runs a test with the handler's own connections to backends, and again
// with an http.Transport in their place.
func bothPaths(t *testing.T, test func(rig *testRig)) {
	for _, path := range []string{"default", "transport"} {
		newRig(t).run(path, func(rig *testRig) {
			rig.transport = path == "transport"
			test(rig)
		})
	}
}

func (rig *testRig) run(name string, test func(rig *testRig)) {
	rig.Run(name, func(sub *testing.T) { test(&testRig{T: sub, transport: rig.transport, patience: rig.patience}) })
}

// simulate runs a subtest with a fake clock and an in-memory network, in which
// durations are exact and take no time. Its connections count as hidden sockets.
func (rig *testRig) simulate(name string, test func(rig *testRig)) {
	rig.Run(name, func(sub *testing.T) {
		synctest.Test(sub, func(sub *testing.T) {
			sub.Cleanup(func() { time.Sleep(24 * time.Hour) }) // lets sleeping backends end
			test(&testRig{T: sub, transport: rig.transport, patience: 24 * time.Hour, pipes: new(sync.Map)})
		})
	})
}

// expect checks the keys of got that want has, where "" stands for an absent key.
// The message must be complete unless want says otherwise.
func (rig *testRig) expect(got, want message) bool {
	rig.Helper()
	matches := got["end"] == want["end"]
	for key, value := range want {
		matches = matches && got[key] == value
	}
	if !matches {
		rig.Errorf("\n got %.200q\nwant %.200q", got, want)
	}
	return matches
}

func receive[T any](rig *testRig, c <-chan T) (v T) {
	rig.Helper()
	select {
	case v = <-c:
	case <-time.After(rig.patience):
		rig.Fatalf("timed out waiting for a %T", v)
	}
	return v
}

func (rig *testRig) eventually(what string, holds func() bool) {
	rig.Helper()
	require.Eventually(rig, holds, rig.patience, time.Millisecond, what)
}

// sinceGo128 is for the tests that show how net/http has changed in the candidate for that release.
var sinceGo128 = slices.Contains(build.Default.ReleaseTags, "go1.28")

// scaled returns n if the run is exhaustive, half of it for [optin.Heavy], and otherwise a tenth.
// With -short, which is for the race detector, it is a tenth in either case.
func scaled(t testing.TB, n int) int {
	t.Helper()
	switch {
	case testsize.Exhaustive():
		return n
	case testing.Short():
		return n / 10
	}
	return optin.Sample(t, n/2)
}

func (rig *testRig) listen() net.Listener {
	if rig.pipes != nil {
		l := &pipeListener{port: int(pipePorts.Add(1)%60000 + 1), conns: make(chan net.Conn)}
		l.ctx, l.cancel = context.WithCancel(rig.Context())
		rig.pipes.Store(l.Addr().String(), l)
		return l
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(rig, err)
	rig.Cleanup(func() { l.Close() })
	return l
}

func (rig *testRig) dialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	if rig.pipes == nil {
		return new(net.Dialer).DialContext(ctx, network, addr)
	}
	if l, ok := rig.pipes.Load(addr); ok {
		return l.(*pipeListener).dial()
	}
	return nil, errRefused
}

func (rig *testRig) dial(addr string) *wire {
	c, err := rig.dialContext(rig.Context(), "tcp", addr)
	require.NoError(rig, err)
	return rig.adopt(c)
}

func (rig *testRig) adopt(c net.Conn) *wire {
	c.SetDeadline(time.Now().Add(rig.patience))
	context.AfterFunc(rig.Context(), func() {
		if tcp, ok := c.(*net.TCPConn); ok {
			tcp.SetLinger(0) // frees the port at once, or fuzzing would use them all
		}
		c.Close()
	})
	return newWire(c)
}

// down returns an address that refuses connections. One connection stays open, so
// that no other program is given the port.
func (rig *testRig) down() string {
	l := rig.listen()
	defer l.Close()
	if rig.pipes == nil {
		rig.dial(l.Addr().String())
		c, err := l.Accept()
		require.NoError(rig, err)
		rig.adopt(c)
	}
	return l.Addr().String()
}

var (
	errRefused = &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
	pipePorts  atomic.Int64
)

type pipeListener struct {
	port   int
	conns  chan net.Conn
	ctx    context.Context
	cancel func()
}

func (l *pipeListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: l.port} }
func (l *pipeListener) Close() error   { l.cancel(); return nil }

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) dial() (net.Conn, error) {
	client, server := net.Pipe()
	select {
	case l.conns <- server:
		return client, nil
	case <-l.ctx.Done():
		return nil, errRefused
	}
}

// A backend is a mock HTTP/1 server.
type backend struct {
	addr                  string
	conns, open, requests atomic.Int32
}

// A behavior is what a backend does once it has read the head of a request. The
// connection stays open unless the behavior closes it.
type behavior func(w *wire, r message)

func (rig *testRig) backend(behave behavior) *backend { return rig.backendOn(rig.listen(), behave) }

func (rig *testRig) backendOn(l net.Listener, behave behavior) *backend {
	b := &backend{addr: l.Addr().String()}
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			b.conns.Add(1)
			b.open.Add(1)
			go func() {
				defer b.open.Add(-1)
				defer c.Close()
				w := rig.adopt(c)
				w.SetDeadline(time.Time{})
				for r := w.readHead(); r["end"] == ""; r = w.readHead() {
					b.requests.Add(1)
					behave(w, r)
				}
			}()
		}
	}()
	return b
}

func replies(text string) behavior {
	return func(w *wire, r message) { w.readBody(r); w.send(text) }
}

func closesAfter(text string) behavior {
	return func(w *wire, r message) { replies(text)(w, r); w.Close() }
}

func hangsUp(w *wire, r message)     { w.readBody(r); w.Close() }
func staysSilent(w *wire, _ message) { w.rest() }

// echoes responds with the X-Id header and the body, or echoes a WebSocket's bytes.
func echoes(w *wire, r message) {
	if r["Upgrade"] != "" {
		w.send(response(101, webSocket))
		io.Copy(w, w.in)
	} else if w.readBody(r)["end"] == "" {
		w.send(ok(r["X-Id"] + r["body"]))
	}
}

// inTurn uses one behavior for each request, and the last for all further ones.
func inTurn(behaviors ...behavior) behavior {
	var n atomic.Int32
	return func(w *wire, r message) { behaviors[min(int(n.Add(1)), len(behaviors))-1](w, r) }
}

// named starts a backend that responds with its name, and returns its address.
func (rig *testRig) named(name string) string { return rig.backend(replies(ok(name))).addr }

// recorder starts a backend that reports the complete requests it gets.
func (rig *testRig) recorder(reply string) (addr string, seen <-chan message) {
	requests := make(chan message, 16)
	return rig.backend(func(w *wire, r message) {
		if w.readBody(r)["end"] == "" {
			requests <- r
			w.send(reply)
		}
	}).addr, requests
}

// server starts a backend on net/http that speaks HTTP/1 and h2c.
func (rig *testRig) server(h http.HandlerFunc) string {
	s := &http.Server{Handler: h, Protocols: new(http.Protocols)}
	s.Protocols.SetHTTP1(true)
	s.Protocols.SetUnencryptedHTTP2(true)
	return rig.serve(s)
}

func (rig *testRig) serve(s *http.Server) string {
	l := rig.listen()
	go s.Serve(l)
	rig.Cleanup(func() { s.Close() })
	return l.Addr().String()
}

// api returns a route from site.test/api to /v2 on backends of equal weight.
func api(upstreams ...string) ingress.Entry {
	e := ingress.Entry{
		Source:  ingress.Source{Kind: "Ingress", Namespace: "shop", Name: "api"},
		Pattern: route.Pattern{Host: "site.test", Path: "/api"},
		Rules:   []rewrite.Rule{{Action: rewrite.ReplacePathPrefix("/api", "/v2")}},
	}
	for i, upstream := range upstreams {
		service := ingress.Service{Namespace: "shop", Name: fmt.Sprint("api-", i), Port: 80}
		e.Backends = append(e.Backends, ingress.Backend{Service: service, Upstream: upstream, Weight: 1})
	}
	return e
}

func (rig *testRig) site(entries ...ingress.Entry) *site.Site {
	s, problems := site.New(entries, nil)
	require.Empty(rig, slices.DeleteFunc(problems, func(p ingress.Problem) bool {
		return p.Code == ingress.CodeOneAddress // Options.Endpoints supplies the others
	}))
	return s
}

// endpoints returns an Options.Endpoints that is the same for all backends.
func endpoints(addrs ...string) func(*ingress.Backend) []string {
	return func(*ingress.Backend) []string { return addrs }
}

// A proxy is a Handler that is being served.
type proxy struct {
	*sitehttp.Handler
	rig     *testRig
	server  *http.Server
	addr    string
	records chan sitehttp.Record // of the first requests, unless Options.Done is set
}

func (rig *testRig) proxy(opts sitehttp.Options, entries ...ingress.Entry) *proxy {
	p := &proxy{rig: rig, records: make(chan sitehttp.Record, 16)}
	if opts.Done == nil {
		opts.Done = func(_ *http.Request, rec sitehttp.Record) {
			select {
			case p.records <- rec:
			default:
			}
		}
	}
	if opts.DialContext == nil && rig.pipes != nil {
		opts.DialContext = rig.dialContext
	}
	if opts.Transport == nil && rig.transport {
		transport := rig.newTransport()
		transport.DialContext = opts.DialContext
		opts.Transport = transport
	}
	p.Handler = sitehttp.New(rig.site(entries...), &opts)
	p.server = sitehttp.NewServer(p.Handler)
	l := p.Listener(rig.listen())
	go p.server.Serve(l)
	p.addr = l.Addr().String()
	rig.Cleanup(func() { p.server.Close() })
	rig.Cleanup(func() { p.Drain(rig.Context(), p.server) })
	return p
}

// proxyTo starts a proxy with default options for the api route.
func (rig *testRig) proxyTo(upstreams ...string) *proxy {
	return rig.proxy(sitehttp.Options{}, api(upstreams...))
}

func (rig *testRig) newTransport() *http.Transport {
	transport := &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: 1024, ExpectContinueTimeout: rig.patience}
	rig.Cleanup(transport.CloseIdleConnections)
	return transport
}

func (rig *testRig) newH2CTransport() *http.Transport {
	transport := rig.newTransport()
	transport.Protocols = new(http.Protocols)
	transport.Protocols.SetUnencryptedHTTP2(true)
	return transport
}

func (p *proxy) dial() *wire { return p.rig.dial(p.addr) }

// do sends a request on a new connection.
func (p *proxy) do(request string) message {
	w := p.dial()
	defer w.Close()
	return w.do(request)
}

// tally sends a request n times. It counts 200s by body and the rest by status.
func (p *proxy) tally(n int, request string) map[string]int {
	counts := map[string]int{}
	for range n {
		if m := p.do(request); assert.Empty(p.rig, m["end"]) && m["status"] == "200" {
			counts[m["body"]]++
		} else {
			counts[m["status"]]++
		}
	}
	return counts
}

// newRequest returns a request for the api route, for a net/http client.
func (p *proxy) newRequest(method string, body io.Reader) *http.Request {
	ctx, cancel := context.WithTimeout(p.rig.Context(), p.rig.patience)
	p.rig.Cleanup(cancel)
	r, err := http.NewRequestWithContext(ctx, method, "http://"+p.addr+"/api/x", body)
	require.NoError(p.rig, err)
	r.Host = "site.test"
	return r
}

func (rig *testRig) roundTrip(transport http.RoundTripper, r *http.Request) *http.Response {
	rig.Helper()
	res, err := transport.RoundTrip(r)
	require.NoError(rig, err)
	rig.Cleanup(func() { res.Body.Close() })
	return res
}

func (rig *testRig) readAll(r io.Reader) string {
	rig.Helper()
	data, err := io.ReadAll(r)
	assert.NoError(rig, err)
	return string(data)
}
