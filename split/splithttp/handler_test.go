package splithttp_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/traffictest"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

type servers = []*httputil.ReverseProxy

func pickerOf(t testing.TB, backends ...split.Backend) *split.Picker {
	picker, err := split.New(backends, nil)
	require.NoError(t, err)
	return picker
}

// inOrder returns a handler with one version for each proxy. The first is picked for the first hundreds of requests.
func inOrder(t testing.TB, proxies ...*httputil.ReverseProxy) http.Handler {
	backends := slices.Repeat([]split.Backend{{Weight: 1}}, len(proxies))
	backends[0].Weight = split.MaxWeight
	return splithttp.Handler(pickerOf(t, backends...), nil, slices.Collect(slices.Chunk(proxies, 1))...)
}

func proxyTo(address, base string) *httputil.ReverseProxy {
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: address, Path: base})
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	return proxy
}

func listen(t testing.TB, h http.HandlerFunc) (address string) {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func deadProxy(t *testing.T) *httputil.ReverseProxy { return proxyTo(live.ReserveAddr(t), "/dead") }

func echoingProxy(t *testing.T) *httputil.ReverseProxy {
	return proxyTo(listen(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		fmt.Fprint(w, r.RequestURI, string(body))
	}), "")
}

func crashingProxy(t *testing.T, crashes *atomic.Int32) *httputil.ReverseProxy {
	return proxyTo(listen(t, func(http.ResponseWriter, *http.Request) {
		crashes.Add(1)
		panic(http.ErrAbortHandler)
	}), "")
}

// outcome returns the body of a 200, and otherwise the status.
func outcome(h http.Handler, r *http.Request) string {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	if w.Code == http.StatusOK {
		return w.Body.String()
	}
	return fmt.Sprint(w.Code)
}

func request(method, target, body string) *http.Request {
	return httptest.NewRequest(method, target, strings.NewReader(body))
}

func TestTraffic(t *testing.T) {
	for _, h2c := range []bool{false, true} {
		for _, failsFirst := range []bool{false, true} {
			transport := rewritehttp.NewProxyTransport()
			transport.Protocols = traffictest.Protocols(h2c)
			newHandler := func(t *testing.T, target *url.URL) http.Handler {
				proxies := servers{proxyTo(target.Host, "")}
				if failsFirst {
					proxies = slices.Insert(proxies, 0, deadProxy(t))
				}
				for _, proxy := range proxies {
					proxy.Transport = transport
				}
				// A new pool for each request, so that the dead server is never paused.
				return rewritehttp.Mount("/app", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					inOrder(t, proxies...).ServeHTTP(w, r)
				}))
			}
			t.Run(fmt.Sprintf("h2c %t, failed dial %t", h2c, failsFirst), func(t *testing.T) {
				traffictest.Run(t, traffictest.Proxy{New: newHandler, H2C: h2c})
			})
		}
	}
}

func TestOnlyAReadIsSentTwice(t *testing.T) {
	for _, c := range []struct{ method, body, want string }{
		{"GET", "", "/"}, {"HEAD", "", ""},
		{"GET", "query", "502"}, {"POST", "", "502"}, {"POST", "order", "502"}, {"DELETE", "", "502"}, {"PUT", "", "502"},
	} {
		var crashes atomic.Int32
		h := inOrder(t, crashingProxy(t, &crashes), echoingProxy(t))
		assert.Equal(t, c.want, outcome(h, request(c.method, "/", c.body)), c)
		assert.EqualValues(t, 1, crashes.Load(), c)
	}
}

func TestAReadThatTheProxyTurnsIntoAWriteIsSentOnce(t *testing.T) {
	var crashes atomic.Int32
	first := crashingProxy(t, &crashes)
	prepare := first.Rewrite
	first.Rewrite = func(pr *httputil.ProxyRequest) {
		prepare(pr)
		pr.Out.Method = "POST"
	}
	assert.Equal(t, "502", outcome(inOrder(t, first, echoingProxy(t)), request("GET", "/", "")))
}

func TestThreeServersReceiveAReadBesidesThoseThatAreDown(t *testing.T) {
	var crashes atomic.Int32
	h := inOrder(t, slices.Repeat(servers{deadProxy(t), deadProxy(t), crashingProxy(t, &crashes)}, 5)...)
	for range 3 {
		assert.Equal(t, "502", outcome(h, request("GET", "/", "")))
		assert.EqualValues(t, 3, crashes.Swap(0))
	}
}

// After a crash on a reused connection, net/http dials again for some requests, and reports only that failure.
func TestACrashIsNotTakenForAFailedDial(t *testing.T) {
	for _, c := range []struct {
		method  string
		header  http.Header
		crashes int32
	}{{"GET", nil, 3}, {"POST", nil, 1}, {"POST", http.Header{"Idempotency-Key": {"1"}}, 1}} {
		var crashes atomic.Int32
		var proxies servers
		for range 5 {
			proxy := proxyTo(listen(t, func(_ http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/crash" {
					crashes.Add(1)
					r.Context().Value(http.ServerContextKey).(*http.Server).Close()
				}
			}), "")
			require.Empty(t, outcome(proxy, request("GET", "/", ""))) // which leaves a connection to reuse
			proxies = append(proxies, proxy)
		}
		r := request(c.method, "/crash", "")
		maps.Copy(r.Header, c.header)
		assert.Equal(t, "502", outcome(inOrder(t, proxies...), r), c)
		assert.Equal(t, c.crashes, crashes.Load(), c)
	}
}

func TestABodyGoesToAnotherServerOnlyIfItIsUntouched(t *testing.T) {
	assert.Equal(t, "/order", outcome(inOrder(t, deadProxy(t), echoingProxy(t)), request("POST", "/", "order")))

	peeking := deadProxy(t)
	prepare := peeking.Rewrite
	peeking.Rewrite = func(pr *httputil.ProxyRequest) {
		prepare(pr)
		pr.Out.Body.Read(make([]byte, 1))
	}
	r := request("POST", "/", "order")
	r.ContentLength = -1
	assert.Equal(t, "502", outcome(inOrder(t, peeking, echoingProxy(t)), r))
}

func TestTheProxiesOfHttputilWorkToo(t *testing.T) {
	standard := func(address string) *httputil.ReverseProxy {
		proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address})
		proxy.ErrorLog = log.New(io.Discard, "", 0)
		return proxy
	}
	dead, working := standard(live.ReserveAddr(t)), standard(listen(t, echoingProxy(t).ServeHTTP))
	res, err := http.Post("http://"+listen(t, inOrder(t, dead, working).ServeHTTP), "text/plain", strings.NewReader("order"))
	require.NoError(t, err)
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body)
	assert.Equal(t, "/order", string(body))
	assert.Equal(t, "502", outcome(inOrder(t, dead), request("GET", "/", "")))
}

func TestAFailedHandshakeIsAFailedConnection(t *testing.T) {
	plain := rewritehttp.NewProxy(&url.URL{Scheme: "https", Host: listen(t, http.NotFound)})
	plain.ErrorLog = log.New(io.Discard, "", 0)
	assert.Equal(t, "/order", outcome(inOrder(t, plain, echoingProxy(t)), request("POST", "/", "order")))
}

func TestOnlyTheLastFailureReachesAnErrorHandler(t *testing.T) {
	failures := 0
	dead := deadProxy(t)
	withFallback, allDead := inOrder(t, dead, echoingProxy(t)), inOrder(t, dead, dead, dead)
	dead.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { failures++ } // a field may be set this late
	outcome(withFallback, request("GET", "/", ""))
	assert.Zero(t, failures)
	outcome(allDead, request("GET", "/", ""))
	assert.Equal(t, 1, failures)
}

func TestNothingIsRepeatedAfterAResponse(t *testing.T) {
	for _, failure := range []error{assert.AnError, &net.OpError{Op: "dial", Err: assert.AnError}} {
		first := echoingProxy(t)
		first.ModifyResponse = func(*http.Response) error { return failure }
		for _, method := range []string{"GET", "POST"} {
			assert.Equal(t, "502", outcome(inOrder(t, first, echoingProxy(t)), request(method, "/", "")), method)
		}
	}
}

func TestNeitherARefusedNorACanceledRequestIsRepeated(t *testing.T) {
	h := inOrder(t, echoingProxy(t), httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: listen(t, http.NotFound)}))
	assert.Equal(t, "400", outcome(h, request("GET", "/a/../secret", "")))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	assert.Equal(t, "499", outcome(h, request("GET", "/", "").WithContext(ctx)))
	assert.Equal(t, "/", outcome(h, request("GET", "/", "")), "the first server is not paused")
}

func TestEachAttemptIsRewrittenOnce(t *testing.T) {
	h := inOrder(t, deadProxy(t), proxyTo(listen(t, func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.RequestURI) }), "/green"))
	program := rewrite.MustCompile([]rewrite.Rule{{Hook: rewrite.Forward, Action: rewrite.AddQuery("via", "1")}}, nil)
	assert.Equal(t, "/green/a?x;y&via=1", outcome(rewritehttp.Handler(program, nil, h), request("GET", "/a?x;y", "")))
}

func TestSharesWithoutAServer(t *testing.T) {
	working, dead := servers{echoingProxy(t)}, servers{deadProxy(t)}
	one, invalid, drained := split.Backend{Weight: 1}, split.Backend{Weight: 1, Invalid: true}, split.Backend{}
	for name, c := range map[string]struct {
		backends []split.Backend
		versions []servers
		want     map[string]int
	}{
		"an invalid share":        {[]split.Backend{one, invalid}, []servers{working, nil}, map[string]int{"/": 2, "500": 2}},
		"no way to the invalid":   {[]split.Backend{one, invalid}, []servers{dead, working}, map[string]int{"502": 2, "500": 2}},
		"no way to the drained":   {[]split.Backend{one, drained}, []servers{dead, working}, map[string]int{"502": 4}},
		"an empty version":        {[]split.Backend{one, one}, []servers{nil, working}, map[string]int{"/": 4}},
		"no server at all":        {[]split.Backend{one, one}, []servers{nil, nil}, map[string]int{"502": 4}},
		"all weights are 0":       {[]split.Backend{drained}, []servers{working}, map[string]int{"500": 4}},
		"the picker has no entry": {nil, nil, map[string]int{"500": 4}},
	} {
		h, got := splithttp.Handler(pickerOf(t, c.backends...), nil, c.versions...), map[string]int{}
		for range 4 {
			got[outcome(h, request("GET", "/", ""))]++
		}
		assert.Equal(t, c.want, got, name)
	}
}

func TestWrongArgumentsPanic(t *testing.T) {
	picker, some := pickerOf(t, split.Backend{Weight: 1}, split.Backend{}), servers{deadProxy(t)}
	for want, call := range map[string]func(){
		"the picker is nil":                     func() { splithttp.Handler(nil, nil) },
		"has 2 backends, but there are 1 lists": func() { splithttp.Handler(picker, nil, some) },
		"has 2 backends, but there are 3 lists": func() { splithttp.Handler(picker, nil, some, some, some) },
		"server 1 of version 0 is nil":          func() { splithttp.Handler(picker, nil, append(some, nil), some) },
	} {
		func() {
			defer func() { assert.Contains(t, recover(), want) }()
			call()
		}()
	}
}

func TestBytesBeforeA101Arrive(t *testing.T) {
	tunnel := proxyTo(listen(t, func(w http.ResponseWriter, _ *http.Request) {
		conn, buffered, _ := http.NewResponseController(w).Hijack()
		defer conn.Close()
		io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
		io.Copy(conn, buffered)
	}), "")
	conn, err := net.Dial("tcp", listen(t, inOrder(t, deadProxy(t), tunnel).ServeHTTP))
	require.NoError(t, err)
	defer conn.Close()
	io.WriteString(conn, "GET / HTTP/1.1\r\nHost: shop.example\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\nbefore ")
	answers := bufio.NewReader(conn)
	_, err = http.ReadResponse(answers, nil)
	require.NoError(t, err)
	io.WriteString(conn, "after")
	conn.(*net.TCPConn).CloseWrite()
	echoed, _ := io.ReadAll(answers)
	assert.Equal(t, "before after", string(echoed))
}

func TestAnErrorHandlerGetsTheCallersWriterDuringAnUpgrade(t *testing.T) {
	dead, r := deadProxy(t), request("GET", "/", "")
	r.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"websocket"}}
	dead.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { fmt.Fprintf(w, "%T", w) }
	assert.Equal(t, "*httptest.ResponseRecorder", outcome(inOrder(t, dead, dead), r))
}

func TestAnUpgradeThatHTTP2CannotCarrySilencesNoServer(t *testing.T) {
	server := httptest.NewTestServer(t, http.NotFoundHandler())
	server.EnableHTTP2 = true
	server.StartTLS()
	var logged strings.Builder
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "https", Host: server.Listener.Addr().String()})
	proxy.Transport, proxy.ErrorLog = server.Client().Transport, log.New(&logged, "", 0)
	r := request("GET", "/", "")
	r.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"SPDY/3.1"}}
	assert.Equal(t, "502", outcome(inOrder(t, proxy), r))
	assert.NotContains(t, logged.String(), "silent")
}

func TestAClientThatIsTooSlowSilencesNoServer(t *testing.T) {
	var logged strings.Builder
	proxy := echoingProxy(t)
	proxy.ErrorLog = log.New(&logged, "", 0)
	assert.Equal(t, "408", outcome(inOrder(t, proxy), httptest.NewRequest("POST", "/", iotest.ErrReader(os.ErrDeadlineExceeded))))
	assert.NotContains(t, logged.String(), "silent")
}

func TestARefusalIsNeitherRepeatedNorLogged(t *testing.T) {
	address := listen(t, func(_ http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) })
	withHeader := func(header http.Header) *http.Request {
		r := request("GET", "http://forged.example/", "")
		r.Header = header
		return r
	}
	tooLarge := request("POST", "/", "order")
	tooLarge.Body = http.MaxBytesReader(nil, tooLarge.Body, 2)
	for name, c := range map[string]struct {
		r            *http.Request
		isOfHttputil bool
		want         string
	}{
		"invalid upgrade":           {withHeader(http.Header{"Connection": {"Upgrade"}, "Upgrade": {"é"}}), false, "400"},
		"the same, in a bare proxy": {withHeader(http.Header{"Connection": {"Upgrade"}, "Upgrade": {"é"}}), true, "400"},
		"two spellings":             {withHeader(http.Header{"X-User": {"ann"}, "X_user": {"root"}}), false, "400"},
		"broken body":               {httptest.NewRequest("POST", "/", iotest.ErrReader(assert.AnError)), false, "400"},
		"too large":                 {tooLarge, false, "413"},
	} {
		var logged strings.Builder
		proxy := proxyTo(address, "")
		if c.isOfHttputil {
			proxy = httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address})
		}
		proxy.ErrorLog = log.New(&logged, "", 0)
		assert.Equal(t, c.want, outcome(inOrder(t, proxy, httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address})), c.r), name)
		assert.Empty(t, logged.String(), name)
	}
}

// The simulated servers of the other tests have to report their connections as these real ones do.
func TestARealServerThatHangsUpIsPassedOver(t *testing.T) {
	for _, h2c := range []bool{false, true} {
		var crashes atomic.Int32
		server := httptest.NewTestServer(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
			crashes.Add(1)
			panic(http.ErrAbortHandler)
		}))
		server.Config.Protocols = traffictest.Protocols(h2c)
		server.Start()
		transport := rewritehttp.NewProxyTransport()
		transport.Protocols = traffictest.Protocols(h2c)
		var logged strings.Builder
		crashing := proxyTo(server.Listener.Addr().String(), "")
		crashing.Transport, crashing.ErrorLog = transport, log.New(&logged, "", 0)
		count(oneVersion(t, servers{crashing, echoingProxy(t)}), 40)
		assert.Less(t, crashes.Load(), int32(10), "its share is 20, and it gets 2 in the first second")
		assert.Equal(t, 1, strings.Count(logged.String(), " at "+server.Listener.Addr().String()+" is silent"))
	}
}
