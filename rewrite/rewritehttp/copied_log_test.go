package rewritehttp_test

// The hard cases of the access log in example_log_test.go.

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestTrafficThroughTheAccessLog(t *testing.T) {
	runTraffic(t, func(_ *testing.T, proxy *httputil.ReverseProxy) http.Handler {
		proxy.Transport = loggedTransport{proxy.Transport}
		return logAccess(log.New(io.Discard, "", 0), rewritehttp.Mount("/app", proxy))
	})
}

// A routersWriter has what gin expects of a writer. Like gin, it does not follow Unwrap.
type routersWriter interface {
	http.ResponseWriter
	http.Flusher
	http.Hijacker
	CloseNotify() <-chan bool
}

func TestTrafficThroughARouterInsideTheAccessLog(t *testing.T) {
	runTraffic(t, func(_ *testing.T, proxy *httputil.ReverseProxy) http.Handler {
		app := rewritehttp.Mount("/app", proxy)
		return logAccess(log.New(io.Discard, "", 0), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			app.ServeHTTP(struct{ routersWriter }{w.(routersWriter)}, r)
		}))
	})
}

func TestAStreamInsideTheAccessLogLearnsThatItsClientHasLeft(t *testing.T) {
	logged, logging := io.Pipe()
	front := serve(t, logAccess(log.New(logging, "", 0), http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.(routersWriter).Flush()
		<-w.(routersWriter).CloseNotify()
		assert.Eventually(t, func() bool {
			io.WriteString(w, "data: 1\n\n")
			return http.NewResponseController(w).Flush() != nil
		}, live.Patience, time.Millisecond)
	})))
	res, err := http.Get("http://" + front)
	require.NoError(t, err)
	res.Body.Close()
	line, err := bufio.NewReader(logged).ReadString('\n')
	require.NoError(t, err)
	assert.Contains(t, line, "status=200 broken=false")
}

func TestAccessLogHasALineForEveryOutcome(t *testing.T) {
	responses := map[string]string{
		"/whole":  "HTTP/1.0 200 OK\r\n\r\n",
		"/cut":    "HTTP/1.0 200 OK\r\nContent-Length: 10\r\n\r\nhalf",
		"/hints":  "HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.0 404 Not Found\r\n\r\n",
		"/socket": "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n",
	}
	target := backendOf(t, func(w http.ResponseWriter, r *http.Request) {
		conn, _, err := http.NewResponseController(w).Hijack()
		if assert.NoError(t, err) {
			io.WriteString(conn, responses[r.URL.Path])
			conn.Close()
		}
	})
	proxy := rewritehttp.NewProxy(target)
	proxy.Transport = loggedTransport{proxy.Transport}
	logged, logging := io.Pipe()
	lines, front := bufio.NewScanner(logged), serve(t, logAccess(log.New(logging, "", 0), proxy))

	for path, want := range map[string]string{
		`/whole?a="`: `url="/whole?a=\"" backend="B/whole?a=\"" status=200 broken=false`,
		"/cut":       `url="/cut" backend="B/cut" status=200 broken=true`,
		"/hints":     `url="/hints" backend="B/hints" status=404 broken=false`,
		"/socket":    `url="/socket" backend="B/socket" status=101 broken=false`,
		"/silent":    `url="/silent" backend="B/silent" status=502 broken=false`,
		"/../a":      `url="/../a" backend="" status=400 broken=false`,
	} {
		conn, err := net.Dial("tcp", front)
		require.NoError(t, err)
		fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: shop\r\nConnection: Upgrade, close\r\nUpgrade: websocket\r\n\r\n", path)
		go func() {
			io.Copy(io.Discard, conn)
			conn.Close()
		}()
		require.True(t, lines.Scan())
		assert.Equal(t, `method="GET" host="shop" `+want, strings.ReplaceAll(lines.Text(), target.String(), "B"))
	}
	assert.NoError(t, lines.Err())
}

func TestAccessLogHasNoStatusThatWasNotSent(t *testing.T) {
	var lines strings.Builder
	get := func(h http.HandlerFunc) { outcome(logAccess(log.New(&lines, "", 0), h), read(t, "GET /")) }
	get(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, "half")
		http.Error(w, "too late", http.StatusInternalServerError)
	})
	assert.Contains(t, lines.String(), "status=200 broken=false")
	lines.Reset()
	get(func(w http.ResponseWriter, _ *http.Request) {
		w.(http.Flusher).Flush()
		w.WriteHeader(http.StatusInternalServerError)
	})
	assert.Contains(t, lines.String(), "status=200 broken=false")
	assert.Panics(t, func() { get(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }) })
	assert.Contains(t, lines.String(), "status=0 broken=true")
}
