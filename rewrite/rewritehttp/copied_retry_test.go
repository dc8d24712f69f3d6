package rewritehttp_test

// The hard cases of the retrier in example_retry_test.go.

import (
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
)

// retrierOf returns a retrier that begins with the first proxy.
func retrierOf(t *testing.T, proxies ...*httputil.ReverseProxy) *retrier {
	backends := slices.Repeat([]split.Backend{{Weight: 1}}, len(proxies))
	backends[0].Weight = 1000
	picker, err := split.New(backends, nil)
	require.NoError(t, err)
	return &retrier{backends, picker, proxies}
}

func deadProxy(t *testing.T) *httputil.ReverseProxy {
	return rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: live.ReserveAddr(t), Path: "/dead"})
}

func crashingProxy(t *testing.T, crashes *atomic.Int32) *httputil.ReverseProxy {
	return rewritehttp.NewProxy(backendOf(t, func(http.ResponseWriter, *http.Request) {
		crashes.Add(1)
		panic(http.ErrAbortHandler)
	}))
}

func TestTrafficThroughTheRetrier(t *testing.T) {
	runTraffic(t, func(t *testing.T, proxy *httputil.ReverseProxy) http.Handler {
		return rewritehttp.Mount("/app", retrierOf(t, proxy))
	})
}

func TestTrafficThroughTheRetrierAfterAFailedDial(t *testing.T) {
	runTraffic(t, func(t *testing.T, proxy *httputil.ReverseProxy) http.Handler {
		dead := deadProxy(t)
		dead.Transport = proxy.Transport
		return rewritehttp.Mount("/app", retrierOf(t, dead, proxy))
	})
}

func TestRetrierShowsAnErrorHandlerOnlyTheLastFailure(t *testing.T) {
	failures := 0
	dead := deadProxy(t)
	dead.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { failures++ }
	outcome(retrierOf(t, dead, newProxy("http://web", showTarget)), read(t, "GET /"))
	assert.Zero(t, failures)
	outcome(retrierOf(t, dead, dead, dead), read(t, "GET /"))
	assert.Equal(t, 1, failures)
}

func TestRetrierExecutesNoWriteTwice(t *testing.T) {
	for _, c := range []struct{ method, body, want string }{
		{"GET", "", "example.com/"}, {"HEAD", "", "example.com/"},
		{"GET", "query", "502"}, {"POST", "", "502"}, {"POST", "order", "502"}, {"DELETE", "", "502"},
	} {
		var crashes atomic.Int32
		h := retrierOf(t, crashingProxy(t, &crashes), newProxy("http://web", showTarget))
		assert.Equal(t, c.want, outcome(h, httptest.NewRequest(c.method, "/", strings.NewReader(c.body))), c)
		assert.EqualValues(t, 1, crashes.Load(), c)
	}
}

func TestRetrierMakesThreeAttemptsBesidesFailedDials(t *testing.T) {
	var crashes atomic.Int32
	h := retrierOf(t, slices.Repeat([]*httputil.ReverseProxy{deadProxy(t), deadProxy(t), crashingProxy(t, &crashes)}, 5)...)
	for range 3 {
		assert.Equal(t, "502", outcome(h, read(t, "GET /")))
		assert.EqualValues(t, 3, crashes.Swap(0))
	}
}

func TestRetrierTellsACrashFromAFailedDial(t *testing.T) {
	for _, c := range []struct {
		method  string
		header  http.Header
		crashes int32
	}{{"GET", nil, 3}, {"POST", nil, 1}, {"POST", http.Header{"Idempotency-Key": {"1"}}, 3}} {
		var crashes atomic.Int32
		var proxies []*httputil.ReverseProxy
		for range 5 {
			proxy := rewritehttp.NewProxy(backendOf(t, func(_ http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/crash" {
					crashes.Add(1)
					r.Context().Value(http.ServerContextKey).(*http.Server).Close()
				}
			}))
			require.Empty(t, outcome(proxy, read(t, "GET /"))) // which leaves a connection to reuse
			proxies = append(proxies, proxy)
		}
		r := read(t, c.method+" /crash")
		maps.Copy(r.Header, c.header)
		assert.Equal(t, "502", outcome(retrierOf(t, proxies...), r), c)
		assert.Equal(t, c.crashes, crashes.Load(), c)
	}
}

func TestRetrierPassesOverAnInvalidBackendAndLogsTheFailure(t *testing.T) {
	var logged strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&logged)
	backends := []split.Backend{{Name: "dead", Weight: 1000}, {Weight: 100, Invalid: true}, {Name: "web", Weight: 1}}
	picker, err := split.New(backends, nil)
	require.NoError(t, err)
	h := &retrier{backends, picker, []*httputil.ReverseProxy{deadProxy(t), nil, newProxy("http://web", showTarget)}}
	assert.Equal(t, "shop.example/", outcome(h, read(t, "GET /")))
	assert.Contains(t, logged.String(), "trying web, because dead has failed: dial")
}

func TestRetrierRepeatsNothingAfterAResponse(t *testing.T) {
	for _, failure := range []error{assert.AnError, &net.OpError{Op: "dial", Err: assert.AnError}} {
		first := newProxy("http://web", showTarget)
		first.ModifyResponse = func(*http.Response) error { return failure }
		for _, line := range []string{"GET /", "POST /"} {
			assert.Equal(t, "502", outcome(retrierOf(t, first, newProxy("http://web", showTarget)), read(t, line)), line)
		}
	}
}

// Only the first proxy refuses this request, since its target has a path.
func TestRetrierDoesNotRepeatARefusedRequest(t *testing.T) {
	assert.Equal(t, "400", outcome(retrierOf(t, deadProxy(t), newProxy("http://web", showTarget)), read(t, "GET /..%2Fsecret")))
}

func TestRetrierRewritesEachAttemptOnce(t *testing.T) {
	h := retrierOf(t, deadProxy(t), newProxy("http://web/green", showTarget))
	withRule := rewritehttp.Handler(forwardRules(rewrite.AddQuery("via", "1")), nil, h)
	assert.Equal(t, "shop.example/green/a?x;y&via=1", outcome(withRule, read(t, "GET /a?x;y")))
}
