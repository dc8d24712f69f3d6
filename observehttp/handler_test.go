package observehttp_test

// What Handler sees by itself: the status, the bodies, the route and the ways in which a request can end.

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/traffictest"
	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// A routersWriter has what gin expects of a writer. Like gin, it does not follow Unwrap.
type routersWriter interface {
	http.ResponseWriter
	http.Flusher
	http.Hijacker
	CloseNotify() <-chan bool
}

func TestTraffic(t *testing.T) {
	for name, around := range map[string]func(*testing.T, *httputil.ReverseProxy) http.Handler{
		"a pool": func(t *testing.T, proxy *httputil.ReverseProxy) http.Handler {
			return rewritehttp.Mount("/app", poolOf(t, stable, proxy))
		},
		"a router": func(_ *testing.T, proxy *httputil.ReverseProxy) http.Handler {
			app := rewritehttp.Mount("/app", proxy)
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				app.ServeHTTP(struct{ routersWriter }{w.(routersWriter)}, r)
			})
		},
	} {
		for protocol, h2c := range map[string]bool{" to HTTP1": false, " to HTTP2": true} {
			transport := rewritehttp.NewProxyTransport()
			transport.Protocols = traffictest.Protocols(h2c)
			newHandler := func(t *testing.T, target *url.URL) http.Handler {
				return observehttp.Handler(around(t, proxyTo(target.Host, transport)), observehttp.Log(debugLogger(io.Discard)))
			}
			t.Run(name+protocol, func(t *testing.T) { traffictest.Run(t, traffictest.Proxy{New: newHandler, H2C: h2c}) })
		}
	}
}

func TestTheRecordHasTheStatusThatWasSent(t *testing.T) {
	for name, tt := range map[string]struct {
		serve  func(w http.ResponseWriter)
		status int
		bytes  int64
	}{
		"nothing":         {func(http.ResponseWriter) {}, 200, 0},
		"too late":        {func(w http.ResponseWriter) { io.WriteString(w, "half"); w.WriteHeader(500) }, 200, 4},
		"flushed":         {func(w http.ResponseWriter) { w.(http.Flusher).Flush(); w.WriteHeader(500) }, 200, 0},
		"after hints":     {func(w http.ResponseWriter) { w.WriteHeader(103); w.WriteHeader(404) }, 404, 0},
		"copied":          {func(w http.ResponseWriter) { w.(io.ReaderFrom).ReadFrom(strings.NewReader("file")) }, 200, 4},
		"nothing to copy": {func(w http.ResponseWriter) { io.Copy(w, iotest.ErrReader(errDown)); w.WriteHeader(503) }, 503, 0},
		"needless body":   {func(w http.ResponseWriter) { w.WriteHeader(304); io.WriteString(w, "page") }, 304, 0},
	} {
		front, nextRecord := serveObserved(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { tt.serve(w) }))
		res, err := http.Get("http://" + front)
		require.NoError(t, err, name)
		res.Body.Close()
		rec := nextRecord()
		assert.Equal(t, []any{tt.status, tt.status, tt.bytes, nil}, []any{res.StatusCode, rec.Status, rec.BytesOut, rec.Err}, name)
	}
}

func TestBodiesAndTimeAreMeasured(t *testing.T) {
	echoTwice := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		time.Sleep(time.Millisecond)
		w.Write(append(body, body...))
	})
	before := time.Now()
	rec := observe(t, echoTwice, httptest.NewRequest("POST", "/", strings.NewReader("order")))
	assert.Equal(t, []int64{5, 10}, []int64{rec.BytesIn, rec.BytesOut})
	assert.WithinRange(t, rec.Start, before, time.Now().Add(-rec.Duration))
	assert.GreaterOrEqual(t, rec.Duration, time.Millisecond)
	assert.Zero(t, observe(t, http.NotFoundHandler(), httptest.NewRequest("HEAD", "/", nil)).BytesOut)
}

type sendingFiles struct {
	*httptest.ResponseRecorder
	source io.Reader
}

func (w *sendingFiles) ReadFrom(r io.Reader) (int64, error) {
	w.source = r
	return 0, nil
}

func TestTheServerGetsTheFileToSend(t *testing.T) {
	w, file := &sendingFiles{ResponseRecorder: httptest.NewRecorder()}, io.LimitReader(strings.NewReader("file"), 4)
	observehttp.Handler(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.Copy(w, file) })).ServeHTTP(w, get("/"))
	assert.Same(t, file, w.source)
}

func TestEveryOutcomeOfABackendIsReported(t *testing.T) {
	outcomes := map[string]struct {
		response         string
		status, upstream int
		err              error
	}{
		"/whole":  {"HTTP/1.0 200 OK\r\n\r\n", 200, 200, nil},
		"/failed": {"HTTP/1.0 502 Bad Gateway\r\n\r\n", 502, 502, nil},
		"/cut":    {"HTTP/1.0 200 OK\r\nContent-Length: 10\r\n\r\nhalf", 200, 200, http.ErrAbortHandler},
		"/hints":  {"HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.0 404 Not Found\r\n\r\n", 404, 404, nil},
		"/socket": {"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n", 101, 101, nil},
		"/silent": {"", 502, 0, io.EOF},
	}
	front, nextRecord := serveObserved(t, proxyTo("web", newNetwork(t, func(w http.ResponseWriter, r *http.Request) {
		conn, _, err := http.NewResponseController(w).Hijack()
		if assert.NoError(t, err) {
			io.WriteString(conn, outcomes[r.URL.Path].response)
			conn.Close()
		}
	})))
	for path, want := range outcomes {
		conn := send(t, front, "GET "+path+" HTTP/1.1\r\nHost: shop\r\nConnection: Upgrade, close\r\nUpgrade: websocket\r\n\r\n")
		io.Copy(io.Discard, conn)
		conn.Close()
		rec := nextRecord()
		require.Len(t, rec.Attempts, 1, path)
		assert.Equal(t, []int{want.status, want.upstream}, []int{rec.Status, rec.Attempts[0].Status}, path)
		assert.ErrorIs(t, rec.Err, want.err, path)
	}
}

func TestAClientThatLeavesIsNoFailureOfOurs(t *testing.T) {
	arrived := make(chan struct{})
	stream := func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/during" {
			w.(routersWriter).Flush()
		}
		arrived <- struct{}{}
		<-w.(routersWriter).CloseNotify()
		<-r.Context().Done()
		if r.URL.Path == "/during" {
			assert.Eventually(t, func() bool {
				io.WriteString(w, "data: 1\n\n")
				return http.NewResponseController(w).Flush() != nil
			}, live.Patience, time.Millisecond)
		}
	}
	for _, next := range []http.Handler{http.HandlerFunc(stream), proxyTo("web", newNetwork(t, stream))} {
		front, nextRecord := serveObserved(t, next)
		for path, status := range map[string]int{"/before": 499, "/during": 200} {
			conn := send(t, front, "GET "+path+" HTTP/1.1\r\nHost: shop\r\n\r\n")
			<-arrived
			if status == http.StatusOK {
				conn.Read(make([]byte, 1))
			}
			conn.Close()
			rec := nextRecord()
			assert.Equal(t, []any{status, context.Canceled}, []any{rec.Status, rec.Err}, path)
		}
	}
}

func TestTheServersWriteTimeoutIsNotBlamedOnTheClient(t *testing.T) {
	front, nextRecord := serveObserved(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		for http.NewResponseController(w).Flush() == nil {
			io.WriteString(w, "data: 1\n\n")
		}
	}), func(s *http.Server) { s.WriteTimeout = time.Millisecond })
	send(t, front, "GET / HTTP/1.1\r\nHost: shop\r\n\r\n")
	err := nextRecord().Err
	assert.ErrorIs(t, err, http.ErrAbortHandler)
	assert.ErrorContains(t, err, "i/o timeout")
}

// The timeout has always passed when the handler returns, so the test depends on no speed.
func TestAShortResponseAfterTheWriteTimeoutIsNoSuccess(t *testing.T) {
	for name, c := range map[string]struct {
		respond   func(http.ResponseWriter)
		isSuccess bool
	}{
		"a page":   {func(w http.ResponseWriter) { io.WriteString(w, "done") }, false},
		"a status": {func(w http.ResponseWriter) { w.WriteHeader(http.StatusNoContent) }, false},
		"nothing":  {func(http.ResponseWriter) {}, false},
		"a later deadline": {func(w http.ResponseWriter) {
			http.NewResponseController(w).SetWriteDeadline(time.Time{})
			io.WriteString(w, "done")
		}, true},
		"a hijack": {func(w http.ResponseWriter) {
			conn, _, _ := http.NewResponseController(w).Hijack()
			io.WriteString(conn, "HTTP/1.1 204 Done\r\n\r\n")
			conn.Close()
		}, true},
	} {
		front, nextRecord := serveObserved(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			time.Sleep(20 * time.Millisecond)
			c.respond(w)
		}), func(s *http.Server) { s.WriteTimeout = time.Millisecond })
		_, err := http.ReadResponse(bufio.NewReader(send(t, front, "GET / HTTP/1.1\r\nHost: shop\r\n\r\n")), nil)
		assert.Equal(t, c.isSuccess, err == nil, name)
		assert.Equal(t, c.isSuccess, nextRecord().Err == nil, name)
	}
}

// A failingWriter fails each write.
type failingWriter struct {
	http.ResponseWriter
	err error
}

func (w failingWriter) Write([]byte) (int, error) { return 0, w.err }

// In HTTP/2, a write can fail before the server has canceled the context.
func TestAnHTTP2ClientWhoseConnectionFailsHasLeft(t *testing.T) {
	for failure, hasLeft := range map[error]bool{
		&net.OpError{Op: "write", Err: net.ErrClosed}:          true,
		errors.New("client disconnected"):                      true,
		&net.OpError{Op: "write", Err: os.ErrDeadlineExceeded}: false,
		http.ErrContentLength:                                  false,
	} {
		r := get("/film")
		r.ProtoMajor = 2
		download := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "a film") })
		observehttp.Handler(download, func(_ *http.Request, rec observehttp.Record) {
			assert.Equal(t, hasLeft, errors.Is(rec.Err, context.Canceled), failure)
			assert.Equal(t, !hasLeft, errors.Is(rec.Err, http.ErrAbortHandler), failure)
		}).ServeHTTP(failingWriter{httptest.NewRecorder(), failure}, r)
	}
}

func explode(http.ResponseWriter, *http.Request) { panic("boom") }

func TestEachFunctionIsCalledOnceAfterAPanic(t *testing.T) {
	var calls []string
	note := func(name string) func(*http.Request, observehttp.Record) {
		return func(_ *http.Request, rec observehttp.Record) {
			calls = append(calls, name)
			assert.Equal(t, http.StatusInternalServerError, rec.Status)
			assert.ErrorIs(t, rec.Err, http.ErrAbortHandler)
			assert.ErrorContains(t, rec.Err, "boom")
		}
	}
	func() {
		defer func() {
			assert.Equal(t, "boom", recover())
			assert.Contains(t, string(debug.Stack()), "explode", "the server logs where the panic began")
		}()
		observehttp.Handler(http.HandlerFunc(explode), note("a"), note("b")).ServeHTTP(httptest.NewRecorder(), get("/"))
	}()
	faulty := func(*http.Request, observehttp.Record) { panic("faulty") }
	assert.Panics(t, func() {
		observehttp.Handler(http.HandlerFunc(explode), note("c"), faulty, note("d")).ServeHTTP(httptest.NewRecorder(), get("/"))
	})
	assert.Equal(t, []string{"a", "b", "c", "d"}, calls)
}

func TestNilIsRefusedAtOnce(t *testing.T) {
	assert.PanicsWithValue(t, "observehttp: Handler: the handler is nil: pass the one to observe, such as a router",
		func() { observehttp.Handler((*http.ServeMux)(nil)) })
	assert.PanicsWithValue(t, "observehttp: Handler: function 1 is nil: leave it out, or pass Log(nil) for the default logger",
		func() { observehttp.Handler(nothing, observehttp.Log(nil), nil) })
}

func TestTheURLIsTheClientsAfterARewriteInPlace(t *testing.T) {
	program := programAt(rewrite.AfterLocation, rewrite.SetPath("/new"), rewrite.DropQuery())
	rec := observe(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		rewritehttp.Rewrite(program, rewrite.AfterLocation, nil, r)
	}), get("/old?a=1"))
	assert.Equal(t, "/old?a=1", rec.URL.String())
	assert.Len(t, rec.Rules(), 2)
}

func TestThePatternIsTheWholeRoute(t *testing.T) {
	mux := func(pattern string, next http.Handler) http.Handler {
		mux := http.NewServeMux()
		mux.Handle(pattern, next)
		return mux
	}
	router, mounted := mux("GET /app/u/{id}", nothing), mux("GET /u/{id}", nothing)
	for name, next := range map[string]http.Handler{
		"a router":                  router,
		"a mount":                   mux("/app/", rewritehttp.Mount("/app", mounted)),
		"a Handler inside a mount":  rewritehttp.Mount("/app", observehttp.Handler(mounted)),
		"restored":                  copying(observehttp.Handler(router)),
		"restored behind a router":  mux("/app/", copying(observehttp.Handler(router))),
		"restored around a mount":   copying(observehttp.Handler(rewritehttp.Mount("/app", mounted))),
		"restored behind a timeout": http.TimeoutHandler(observehttp.Handler(router), live.Patience, ""),
	} {
		r := get("/app/u/7")
		assert.Equal(t, "GET /app/u/{id}", observe(t, next, r).Pattern, name)
		assert.Equal(t, "GET /app/u/{id}", r.Pattern, "for tracing further out, with %s", name)
	}
	assert.Empty(t, observe(t, copying(router), get("/app/u/7")).Pattern)
	assert.Empty(t, observe(t, mux("/u/{id}/", nothing), httptest.NewRequest("CONNECT", "/u/7", nil)).Pattern)
}

func TestUploadedFilesAreRemoved(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	r := httptest.NewRequest("POST", "/", strings.NewReader("--b\r\nContent-Disposition: form-data; name=f; filename=f\r\n\r\ntext\r\n--b--"))
	r.Header.Set("Content-Type", "multipart/form-data; boundary=b")
	var passed *http.Request
	observe(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		passed = r
		require.NoError(t, r.ParseMultipartForm(0))
	}), r)
	_, err := passed.MultipartForm.File["f"][0].Open()
	assert.Error(t, err)
}

func TestACanceledDownloadOfAFileIsNoFailureOfOurs(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "large"))
	require.NoError(t, err)
	require.NoError(t, errors.Join(file.Truncate(1<<28), file.Close()))
	front, nextRecord := serveObserved(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { http.ServeFile(w, r, file.Name()) }))
	for range 20 {
		conn := send(t, front, "GET / HTTP/1.1\r\nHost: shop\r\n\r\n")
		io.CopyN(io.Discard, conn, 100_000)
		conn.Close()
		assert.Equal(t, context.Canceled, nextRecord().Err)
	}
}

func TestAFileThatCannotBeReadIsNoClientThatHasLeft(t *testing.T) {
	file, err := os.OpenFile(filepath.Join(t.TempDir(), "large"), os.O_CREATE|os.O_WRONLY, 0o600)
	require.NoError(t, err)
	defer file.Close()
	front, nextRecord := serveObserved(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "100000")
		w.Write(make([]byte, 1000))
		w.(http.Flusher).Flush() // after which the server uses sendfile
		w.(io.ReaderFrom).ReadFrom(io.LimitReader(file, 99_000))
	}))
	send(t, front, "GET / HTTP/1.1\r\nHost: shop\r\n\r\n")
	assert.ErrorIs(t, nextRecord().Err, http.ErrAbortHandler)
}

func TestASourceThatFailsBreaksTheResponseOff(t *testing.T) {
	rec := observe(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.(io.ReaderFrom).ReadFrom(io.MultiReader(strings.NewReader("half"), iotest.ErrReader(&url.Error{URL: "/?token=1", Err: errDown})))
	}), get("/"))
	assert.EqualError(t, rec.Err, "observehttp: the response has broken off: the server is down")
	assert.ErrorIs(t, rec.Err, http.ErrAbortHandler)
}
