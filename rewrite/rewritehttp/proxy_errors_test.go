package rewritehttp_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestNewProxyAnswersAndLogsErrors(t *testing.T) {
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	expired, cancel := context.WithDeadlineCause(t.Context(), time.Time{}, errors.New("too slow"))
	defer cancel()
	const sent = "GET /a%2Fb from web"
	for _, c := range []struct {
		ctx            context.Context
		err            error
		answer, logged string
	}{
		{t.Context(), rewrite.ErrDotSegment, "400 Bad Request", ""},
		{t.Context(), fmt.Errorf("reading: %w", &http.MaxBytesError{Limit: 1}), "413 Request Entity Too Large", ""},
		{canceled, io.ErrUnexpectedEOF, "499 Client Closed Request", ""},
		{expired, context.Cause(expired), "504 Gateway Timeout", "504 for " + sent + ": too slow"},
		{t.Context(), &net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded}, "504 Gateway Timeout", "504 for " + sent + ": dial: i/o timeout"},
		{t.Context(), context.Canceled, "502 Bad Gateway", "502 for " + sent + ": context canceled"},
		{t.Context(), &url.Error{Op: "Get", URL: "http://web/?token=secret", Err: io.EOF}, "502 Bad Gateway", "502 for " + sent + ": EOF"},
	} {
		var logged strings.Builder
		proxy := newProxy("http://web/site?key=secret", nil)
		proxy.Transport = roundTripper(func(*http.Request) (*http.Response, error) { return nil, c.err })
		proxy.ErrorLog = log.New(&logged, "", 0)
		w := httptest.NewRecorder()
		proxy.ServeHTTP(w, read(t, "GET /a%2Fb?token=secret").WithContext(c.ctx))
		assert.Equal(t, c.answer+"\n", fmt.Sprint(w.Code, " ", w.Body))
		assert.Equal(t, c.logged, strings.TrimPrefix(strings.TrimSpace(logged.String()), "rewritehttp: "))
	}
}

func TestTheErrorLogHasNoSecretAndNoLongLine(t *testing.T) {
	var logged strings.Builder
	proxy := newProxy("http://web/hooks/secret", nil)
	proxy.Transport = roundTripper(func(r *http.Request) (*http.Response, error) { return nil, errors.New(r.Header.Get("Cause")) })
	proxy.ErrorLog = log.New(&logged, "", 0)
	lineFor := func(h http.Handler, r *http.Request, cause string) string {
		logged.Reset()
		r.Header.Set("Cause", cause)
		outcome(h, r)
		return strings.TrimPrefix(logged.String(), "rewritehttp: 502 for ")
	}
	secretive := rewritehttp.Mount("/app", rewritehttp.Handler(rules(rewrite.AddPathPrefix("/secret")), nil, proxy))
	for _, h := range []http.Handler{proxy, secretive} {
		for _, target := range []string{"/app/cart;jsessionid=secret/a", "/app/cart%3bjsessionid=secret", "/app/cart?secret"} {
			assert.Equal(t, "GET /app/cart from web: EOF\n", lineFor(h, read(t, "GET "+target), "EOF"), target)
			withoutRequestLine := read(t, "GET "+target)
			withoutRequestLine.RequestURI = ""
			assert.Equal(t, "GET /app/cart from web: EOF\n", lineFor(h, withoutRequestLine, "EOF"), target)
		}
	}
	assert.Equal(t, `GET / from web: a\nforged line`+"\n", lineFor(proxy, read(t, "GET /"), "a\nforged line"))

	long := strings.Repeat("A", 5000)
	line := lineFor(proxy, read(t, long+" /"+long), "the cause"+long)
	assert.LessOrEqual(t, len(line), 1024)
	assert.Contains(t, line, "from web: the cause")
}

func TestANameThatNoTransportSendsIsRefused(t *testing.T) {
	for name, change := range map[string]func(*http.Request){
		"method":  func(r *http.Request) { r.Method = "GET IT" },
		"trailer": func(r *http.Request) { r.Trailer = http.Header{"a b": nil} },
	} {
		r := read(t, "GET /")
		change(r)
		assert.Equal(t, "400", outcome(newProxy("http://web", showTarget), r), name)
	}
}

func TestNewProxyLogsTheRemedyForADirector(t *testing.T) {
	var logged strings.Builder
	proxy := newProxy("http://web", nil)
	proxy.Transport = roundTripper(func(*http.Request) (*http.Response, error) { return nil, io.EOF })
	proxy.ErrorLog = log.New(&logged, "", 0)
	//lint:ignore SA1019 This is the mistake.
	proxy.Director = func(*http.Request) {}
	assert.Equal(t, "502", outcome(proxy, read(t, "GET /a")))
	assert.Contains(t, logged.String(), "leave Director nil, set headers in a Rewrite that calls the old one")
	assert.NotContains(t, logged.String(), "exactly one of")

	proxy.Rewrite = nil
	assert.Equal(t, "502", outcome(proxy, read(t, "GET /a")))
	assert.Contains(t, logged.String(), "EOF", "with only a Director, the error is that of the backend")
}

func TestNewProxyAnswers413ForALimitedBody(t *testing.T) {
	backend := serve(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) }))
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: backend})
	for size, want := range map[int]string{10: "", 11: "413"} {
		r := httptest.NewRequest("POST", "/", strings.NewReader(strings.Repeat("x", size)))
		assert.Equal(t, want, outcome(http.MaxBytesHandler(proxy, 10), r))
	}
}

func TestARefusedRequestIsNeverSent(t *testing.T) {
	backend := serve(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("the backend got %s", r.RequestURI) }))
	plain := rewritehttp.NewProxyTransport()
	defer plain.CloseIdleConnections()
	detaching := func(r *http.Request) (*http.Response, error) { return plain.RoundTrip(r.WithContext(t.Context())) }
	transports := map[string]http.RoundTripper{
		"a plain one":                plain,
		"one that drops the context": roundTripper(detaching),
		"one that answers by itself": inMemory{http.HandlerFunc(showTarget)},
		"one that also sets the host": roundTripper(func(r *http.Request) (*http.Response, error) {
			out := r.Clone(r.Context())
			out.URL.Host = backend
			return detaching(out)
		}),
	}
	cutting := forwardRules(rewrite.RewritePath(`^/x(.*)`, "/$1"))
	for name, transport := range transports {
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: backend})
		proxy.Transport = transport
		assert.Equal(t, "400", outcome(proxy, read(t, "GET /../a")), name)
		assert.Equal(t, "400", outcome(rewritehttp.Handler(cutting, nil, proxy), read(t, "GET /x../a")), name)
	}
}

func TestAnotherErrorHandlerGetsTheRefusal(t *testing.T) {
	var got, cause error
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "127.0.0.1:1"})
	proxy.ErrorHandler = func(_ http.ResponseWriter, r *http.Request, err error) { got, cause = err, context.Cause(r.Context()) }
	outcome(proxy, read(t, "GET /../a"))
	assert.ErrorIs(t, got, rewrite.ErrDotSegment)
	assert.ErrorIs(t, cause, rewrite.ErrDotSegment)
}
