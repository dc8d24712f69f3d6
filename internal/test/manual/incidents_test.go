package manual_test

// The answers 400, 502 and 504 in Troubleshooting. Each test shows the symptom, and then its remedy.

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/repo"
	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
)

const troubleshootingPage = "docs/troubleshooting.md"

// firstCells returns the code spans in the first column of a section's table.
func firstCells(t *testing.T, heading string) (spans []string) {
	for _, row := range manualRows(t, troubleshootingPage, heading) {
		spans = append(spans, row[0]...)
	}
	return spans
}

// rawAnswer sends a request that no client of net/http would, and returns the body of the answer. rest follows Host.
func rawAnswer(t *testing.T, server *url.URL, target, rest string) string {
	conn, err := net.Dial("tcp", server.Host)
	require.NoError(t, err)
	defer conn.Close()
	fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: shop.example\r\n%s\r\n", target, rest)
	res, err := http.ReadResponse(bufio.NewReader(conn), nil)
	require.NoError(t, err)
	body, err := io.ReadAll(res.Body)
	require.NoError(t, err)
	assert.Equal(t, http.StatusBadRequest, res.StatusCode, target)
	return strings.TrimRight(string(body), ".\n")
}

func quietTLSServer(t *testing.T) *httptest.Server {
	server := answering(t, requestURI)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	return server
}

func TestTheErrorsOfA400(t *testing.T) {
	var logged strings.Builder
	records := make(chan observehttp.Record, 10)
	proxyTo := func(target *url.URL) *url.URL {
		proxy := rewritehttp.NewProxy(target)
		proxy.ErrorLog = log.New(&logged, "", 0)
		strict := rewritehttp.Handler(nil, &rewrite.Input{Strict: true}, proxy)
		return serving(t, observehttp.Handler(strict, func(_ *http.Request, rec observehttp.Record) { records <- rec }).ServeHTTP)
	}
	front := proxyTo(serving(t, func(_ http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) }))
	incidents := [][2]string{
		{"/a/../b", ""},
		{"/a%2Fb", ""},
		{"/", "Connection: X-User\r\nX-User: ann\r\n"},
		{"/", "X-User: ann\r\nX_User: bob\r\n"},
		{"/", "Connection: Upgrade\r\nUpgrade: é\r\n"},
		{"/", "Transfer-Encoding: chunked\r\nTrailer: a b\r\n\r\n0\r\n"},
		{"/", "Transfer-Encoding: chunked\r\n\r\nno length"},
	}
	texts := firstCells(t, "The proxy answers 400")
	require.Len(t, texts, len(incidents))
	for i, incident := range incidents {
		rawAnswer(t, front, incident[0], incident[1])
		assert.ErrorContains(t, (<-records).Err, texts[i])
	}
	rawAnswer(t, front, "/a/..;/b", "")
	assert.ErrorContains(t, (<-records).Err, texts[0])

	assert.Equal(t, rawAnswer(t, front, "/a b", ""), rawAnswer(t, front, "/100%", ""))
	assert.Empty(t, records)

	toTLS := proxyTo(&url.URL{Scheme: "http", Host: quietTLSServer(t).Listener.Addr().String()})
	assert.Contains(t, repo.Read(t, troubleshootingPage), "`"+rawAnswer(t, toTLS, "/", "")+"`")
	rec := <-records
	assert.NoError(t, rec.Err)
	assert.Equal(t, http.StatusBadRequest, rec.Attempts[0].Status)
	assert.Empty(t, logged.String())
}

func TestAnErrorHandlerGetsTheReasonForA400(t *testing.T) {
	var reason error
	proxy := rewritehttp.NewProxy(echoingTarget(t))
	proxy.ErrorHandler = func(_ http.ResponseWriter, _ *http.Request, err error) { reason = err }
	get(proxy, "/a/../b")
	assert.ErrorIs(t, reason, rewrite.ErrDotSegment)
}

func TestDotsAreResolvedAroundTheWholeRouter(t *testing.T) {
	resolving := &rewrite.Input{DotSegments: rewrite.ResolveDotSegments}
	proxy := rewritehttp.NewProxy(echoingTarget(t))
	router := func(open http.Handler) http.Handler {
		mux := http.NewServeMux()
		mux.Handle("/app/", open)
		mux.Handle("/", requireLogin(proxy))
		return mux
	}
	inside := router(rewritehttp.Handler(nil, resolving, proxy))
	assert.Equal(t, "/admin", get(inside, "/app/%2e%2e/admin").Body.String())

	around := rewritehttp.Handler(nil, resolving, router(proxy))
	assert.Equal(t, http.StatusSeeOther, get(around, "/app/%2e%2e/admin").Code)
	assert.Equal(t, "/app/b", get(around, "/app/a/../b").Body.String())

	aroundStrict := rewritehttp.Handler(nil, resolving, rewritehttp.Handler(nil, &rewrite.Input{Strict: true}, router(proxy)))
	assert.Equal(t, "/app/b", get(aroundStrict, "/app/a/../b").Body.String())
	for _, path := range []string{"/app/..;/admin", "/app/..%2Fadmin"} {
		assert.Equal(t, http.StatusBadRequest, get(aroundStrict, path).Code, path)
	}
}

// silentTarget returns an https address that accepts connections, and never answers.
func silentTarget(t *testing.T) *url.URL {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { listener.Close() })
	return &url.URL{Scheme: "https", Host: listener.Addr().String()}
}

func TestTheLogOfA502Or504(t *testing.T) {
	crashing := serving(t, func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	resetting := serving(t, func(w http.ResponseWriter, _ *http.Request) {
		conn, _, _ := http.NewResponseController(w).Hijack()
		conn.(*net.TCPConn).SetLinger(0)
		conn.Close()
	})
	frozen := serving(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	secure := quietTLSServer(t)
	untrusted := &url.URL{Scheme: "https", Host: secure.Listener.Addr().String()}
	asItIs := func(*http.Transport) {}
	incidents := []struct {
		target *url.URL
		adjust func(*http.Transport)
		status int
	}{
		{&url.URL{Scheme: "http", Host: live.ReserveAddr(t)}, asItIs, 502},
		{crashing, asItIs, 502},
		{resetting, asItIs, 502},
		{&url.URL{Scheme: "https", Host: frozen.Host}, asItIs, 502},
		{untrusted, asItIs, 502},
		{frozen, func(tr *http.Transport) { tr.DialContext = (&net.Dialer{Timeout: time.Nanosecond}).DialContext }, 504},
		{silentTarget(t), func(tr *http.Transport) { tr.TLSHandshakeTimeout = time.Millisecond }, 504},
		{frozen, func(tr *http.Transport) { tr.ResponseHeaderTimeout = time.Millisecond }, 504},
	}
	texts := firstCells(t, "The proxy answers 502 or 504")
	require.Len(t, texts, len(incidents)+3)
	var cause error
	observed := func(h http.Handler) http.Handler {
		return observehttp.Handler(h, func(_ *http.Request, rec observehttp.Record) { cause = rec.Err })
	}
	for i, incident := range incidents {
		var logged strings.Builder
		proxy, transport := rewritehttp.NewProxy(incident.target), rewritehttp.NewProxyTransport()
		incident.adjust(transport.Transport)
		proxy.Transport, proxy.ErrorLog = transport, log.New(&logged, "", 0)
		assert.Equal(t, incident.status, get(observed(proxy), "/").Code, texts[i])
		assert.Contains(t, logged.String(), texts[i])
		assert.ErrorContains(t, cause, texts[i])
	}
	straying := serving(t, func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, fmt.Sprint("http://", r.Context().Value(http.LocalAddrContextKey), "/other"), http.StatusFound)
	})
	assert.Equal(t, http.StatusBadGateway, get(observed(rewritehttp.NewProxy(straying.JoinPath("/v2"))), "/").Code)
	assert.ErrorContains(t, cause, texts[len(incidents)+2])

	impatient, transport := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: silentTarget(t).Host}), rewritehttp.NewProxyTransport()
	impatient.Transport, impatient.ErrorLog, transport.MaxReceiverPause = transport, log.New(io.Discard, "", 0), 50*time.Millisecond
	w := httptest.NewRecorder()
	observed(impatient).ServeHTTP(w, httptest.NewRequest("PUT", "/", rand.Reader))
	assert.Equal(t, http.StatusGatewayTimeout, w.Code)
	assert.ErrorContains(t, cause, texts[len(incidents)])
	// The tests of package forward provoke a surplus, which needs a simulated clock.
	assert.Contains(t, repo.Read(t, "internal/serve/forward/fault.go"), texts[len(incidents)+1])

	roots := x509.NewCertPool()
	roots.AddCert(secure.Certificate())
	proxy := rewritehttp.NewProxy(untrusted)
	adjustTransport(proxy, roots)
	assert.Equal(t, http.StatusOK, get(proxy, "/").Code)
}

func TestTheDefaultTimeLimits(t *testing.T) {
	transport := rewritehttp.NewProxyTransport()
	assert.Equal(t, 10*time.Second, transport.TLSHandshakeTimeout)
	assert.Equal(t, time.Minute, transport.IdleConnTimeout)
	assert.Zero(t, transport.ResponseHeaderTimeout)
}

func statusOf(h http.Handler, method string) int {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(method, "/", nil))
	return w.Code
}

// closingIdleConnections returns a backend that has always just closed an idle connection when the next
// request arrives on it. closed gets a value when a connection has ended.
func closingIdleConnections(t *testing.T) (target *url.URL, closed <-chan struct{}) {
	type usedKey struct{}
	server := httptest.NewTestServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		wasUsed := r.Context().Value(usedKey{}).(*atomic.Bool).Swap(true)
		if wasUsed {
			panic(http.ErrAbortHandler)
		}
	}))
	server.Config.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
		return context.WithValue(ctx, usedKey{}, new(atomic.Bool))
	}
	ends := make(chan struct{}, 10)
	server.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateClosed {
			ends <- struct{}{}
		}
	}
	return started(server), ends
}

func TestOnlyAPOSTFailsOnAConnectionThatTheBackendCloses(t *testing.T) {
	target, _ := closingIdleConnections(t)
	proxy := rewritehttp.NewProxy(target)
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	assert.Equal(t, []int{200, 200, 502}, []int{statusOf(proxy, "GET"), statusOf(proxy, "GET"), statusOf(proxy, "POST")})

	target, closed := closingIdleConnections(t)
	proxy, transport := rewritehttp.NewProxy(target), rewritehttp.NewProxyTransport()
	transport.IdleConnTimeout = time.Millisecond
	proxy.Transport = transport
	assert.Equal(t, http.StatusOK, statusOf(proxy, "GET"))
	<-closed
	assert.Equal(t, http.StatusOK, statusOf(proxy, "POST"))
}

func TestABackendLeavesThePickerBeforeItStops(t *testing.T) {
	old := answering(t, requestURI)
	stopped := rewritehttp.NewProxy(started(old))
	stopped.ErrorLog = log.New(io.Discard, "", 0)
	proxies := []http.Handler{stopped, rewritehttp.NewProxy(echoingTarget(t))}
	failures := func(picker *split.Picker) (n int) {
		for range 10 {
			i, err := picker.Pick()
			require.NoError(t, err)
			if statusOf(proxies[i], "POST") != http.StatusOK {
				n++
			}
		}
		return n
	}
	backends := []split.Backend{{Name: "old", Weight: 1}, {Name: "new", Weight: 1}}
	picker, err := split.New(backends, nil)
	require.NoError(t, err)
	require.Zero(t, failures(picker))
	withoutOld, err := picker.With(split.Renormalize(backends, func(i int) bool { return i != 0 }))
	require.NoError(t, err)

	require.NoError(t, old.Config.Shutdown(t.Context()))
	assert.Equal(t, 5, failures(picker))
	assert.Zero(t, failures(withoutOld))
}
