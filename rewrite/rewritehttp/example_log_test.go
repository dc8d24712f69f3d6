package rewritehttp_test

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// logAccess writes a line for each request. It goes around all mounts, rules and guards, so that it sees the
// client's URL, and the requests that they refuse. Values are quoted, or a client could forge a field.
//
// Queries hold secrets, such as access tokens and the codes of a login. Cut both URLs at the "?" unless
// every reader of the log may know those.
func logAccess(logger *log.Logger, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		a, isBroken := &access{ResponseWriter: w, request: r}, true
		defer func() { // a proxy panics if its backend or its client leaves during the response
			logger.Printf("method=%q host=%q url=%q backend=%q status=%d broken=%t",
				r.Method, r.Host, r.RequestURI, a.backend, a.status, isBroken)
		}()
		next.ServeHTTP(a, r.WithContext(context.WithValue(r.Context(), accessKey{}, a)))
		isBroken = false
		a.status = cmp.Or(a.status, http.StatusOK)
	})
}

// An access is the writer of one response, and collects its line of the log.
type access struct {
	http.ResponseWriter
	request *http.Request
	status  int    // 0 until a final one is written
	backend string // the last one that was tried, if any
}

type accessKey struct{}

func (a *access) WriteHeader(status int) {
	if status >= http.StatusOK { // a 100 or 103 is not final
		a.status = cmp.Or(a.status, status)
	}
	a.ResponseWriter.WriteHeader(status)
}

func (a *access) Write(data []byte) (int, error) {
	a.status = cmp.Or(a.status, http.StatusOK)
	return a.ResponseWriter.Write(data)
}

// Unwrap serves http.ResponseController. gin and chi's Compress do not follow it, so their events and
// WebSockets need the methods below.
func (a *access) Unwrap() http.ResponseWriter { return a.ResponseWriter }

func (a *access) Flush() { _ = a.FlushError() }

// FlushError lets http.ResponseController report that the client has left, which Flush would hide.
func (a *access) FlushError() error {
	a.status = cmp.Or(a.status, http.StatusOK)
	return http.NewResponseController(a.ResponseWriter).Flush()
}

func (a *access) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffered, err := http.NewResponseController(a.ResponseWriter).Hijack()
	if err == nil && a.request.Header.Get("Upgrade") != "" { // the 101 is written to conn, where we cannot see it
		a.status = cmp.Or(a.status, http.StatusSwitchingProtocols)
	}
	return conn, buffered, err
}

// CloseNotify is for gin, whose Stream panics without it.
func (a *access) CloseNotify() <-chan bool {
	closed := make(chan bool, 1)
	context.AfterFunc(a.request.Context(), func() { closed <- true })
	return closed
}

// A loggedTransport tells logAccess the URL that the backend is asked for.
type loggedTransport struct{ next http.RoundTripper }

func (t loggedTransport) RoundTrip(out *http.Request) (*http.Response, error) {
	a, ok := out.Context().Value(accessKey{}).(*access)
	if ok && out.Context().Err() == nil { // a refused request is canceled, and will not be sent
		a.backend = out.URL.String()
	}
	return t.next.RoundTrip(out)
}

// An access log with the client's URL and the backend's.
func ExampleNewProxy_accessLog() {
	backend := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer backend.Close()
	target := &url.URL{Scheme: "http", Host: backend.Listener.Addr().String(), Path: "/v2"}

	var lines strings.Builder
	proxy := rewritehttp.NewProxy(target)
	proxy.Transport = loggedTransport{proxy.Transport}
	handler := logAccess(log.New(&lines, "", 0), rewritehttp.Mount("/app", proxy))

	for _, path := range []string{"/app/cart?page=2", "/app/../admin"} {
		handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", path, nil))
	}
	fmt.Print(strings.ReplaceAll(lines.String(), target.Host, "127.0.0.1:9001")) // the real port varies
	// Output:
	// method="GET" host="example.com" url="/app/cart?page=2" backend="http://127.0.0.1:9001/v2/cart?page=2" status=200 broken=false
	// method="GET" host="example.com" url="/app/../admin" backend="" status=400 broken=false
}
