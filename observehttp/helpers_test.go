package observehttp_test

import (
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

var (
	nothing = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	quiet   = log.New(io.Discard, "", 0)
	errDown = errors.New("the server is down")
)

// observe returns the record of r, and checks that it has the status that was sent.
func observe(t *testing.T, next http.Handler, r *http.Request) observehttp.Record {
	t.Helper()
	var records []observehttp.Record
	w := httptest.NewRecorder()
	observehttp.Handler(next, func(_ *http.Request, rec observehttp.Record) { records = append(records, rec) }).ServeHTTP(w, r)
	require.Len(t, records, 1)
	require.Equal(t, w.Code, records[0].Status)
	return records[0]
}

func get(target string, header ...string) *http.Request {
	r := httptest.NewRequest("GET", target, nil)
	for i := 0; i < len(header); i += 2 {
		r.Header.Add(header[i], header[i+1])
	}
	return r
}

// serveObserved starts a server, and returns its address and a function that waits for the next record.
func serveObserved(t *testing.T, next http.Handler, adjust ...func(*http.Server)) (address string, nextRecord func() observehttp.Record) {
	records := make(chan observehttp.Record, 10)
	server := httptest.NewUnstartedServer(observehttp.Handler(next, func(_ *http.Request, rec observehttp.Record) { records <- rec }))
	server.Config.ErrorLog = quiet
	for _, f := range adjust {
		f(server.Config)
	}
	server.Start()
	t.Cleanup(server.Close)
	return server.Listener.Addr().String(), func() observehttp.Record {
		select {
		case rec := <-records:
			return rec
		case <-time.After(live.Patience):
			t.Fatal("no request was reported")
			return observehttp.Record{}
		}
	}
}

// send writes a raw request to a new connection.
func send(t *testing.T, address, request string) net.Conn {
	conn, err := net.Dial("tcp", address)
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close() })
	io.WriteString(conn, request)
	return conn
}

// newNetwork returns a transport that takes all hosts to backend, except those whose names begin with "dead".
func newNetwork(t testing.TB, backend http.HandlerFunc) *rewritehttp.ProxyTransport {
	server := httptest.NewServer(backend)
	t.Cleanup(server.Close)
	transport := rewritehttp.NewProxyTransport()
	transport.DialContext = func(_ context.Context, network, address string) (net.Conn, error) {
		if strings.HasPrefix(address, "dead") {
			return nil, errDown
		}
		return net.Dial(network, server.Listener.Addr().String())
	}
	return transport
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// inMemory answers like a newNetwork whose backend is nothing.
var inMemory = roundTripper(func(r *http.Request) (*http.Response, error) {
	if strings.HasPrefix(r.URL.Host, "dead") {
		return nil, errDown
	}
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody, Request: r}, nil
})

func proxyTo(host string, transport http.RoundTripper) *httputil.ReverseProxy {
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: host})
	proxy.Transport, proxy.ErrorLog = transport, quiet
	return proxy
}

func poolOf(t testing.TB, version split.Backend, servers ...*httputil.ReverseProxy) http.Handler {
	picker, err := split.New([]split.Backend{version}, nil)
	require.NoError(t, err)
	return splithttp.Handler(picker, nil, servers)
}

var stable = split.Backend{Name: "stable", Weight: 1}

func programAt(h rewrite.Hook, actions ...rewrite.Action) *rewrite.Program {
	var rules []rewrite.Rule
	for _, action := range actions {
		rules = append(rules, rewrite.Rule{Hook: h, Action: action})
	}
	return rewrite.MustCompile(rules, nil)
}

// copying is a middleware that hides the Pattern of next.
func copying(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { next.ServeHTTP(w, r.WithContext(r.Context())) })
}
