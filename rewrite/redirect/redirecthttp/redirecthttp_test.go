package redirecthttp_test

import (
	"fmt"
	"go/build"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/redirect/redirecthttp"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func compile(t testing.TB, rules ...redirect.Rule) *redirect.List {
	list, err := redirect.Compile(rules, nil)
	require.NoError(t, err)
	return list
}

var echo = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.URL.RequestURI()) })

// answer returns the status, Location and body.
func answer(h http.Handler, r *http.Request) string {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return strings.TrimSpace(fmt.Sprintf("%d %s%s", w.Code, w.Header().Get("Location"), w.Body))
}

func get(target string) *http.Request { return httptest.NewRequest("GET", target, nil) }

func TestAnswers(t *testing.T) {
	list := compile(t,
		redirect.Rule{Path: `^/old/kept$`},
		redirect.Rule{Path: `^/old(.*)`, To: "/new/$1//x"},
		redirect.Rule{Path: `^/gone$`, Status: 410},
		redirect.Rule{Path: `^/ping$`, Status: 204},
	)
	handler := redirecthttp.Handler(list, &rewrite.Input{MergeSlashes: true}, echo)
	for target, want := range map[string]string{
		"//olda?b":   "301 /new/a//x?b",
		"/old//kept": "200 /old/kept",
		"/a//b?c":    "200 /a/b?c",
		"/gone":      "410 Gone",
		"/ping":      "204",
		"/a/../gone": "400 " + rewrite.ErrDotSegment.Error(),
		"/old..":     "400 " + rewrite.ErrDotSegment.Error(),
		"*":          "400 " + rewrite.ErrTarget.Error(),
	} {
		assert.Equal(t, want, answer(handler, get(target)), target)
	}
	assert.Equal(t, "200 /a", answer(redirecthttp.Handler(nil, nil, echo), get("/a")))
	assert.Equal(t, "404 404 page not found", answer(redirecthttp.Handler(list, nil, nil), get("/a")))
	assert.Equal(t, "301 /app/new/a//x", answer(rewritehttp.Mount("/app", handler), get("/app/olda")))
}

func TestSchemeOfTheClient(t *testing.T) {
	plain := redirecthttp.Handler(compile(t, redirect.Rule{Host: "{host...}", Path: `^/.*`, To: "https://${host}$0"}), nil, echo)
	const served, redirected = "200 /a", "301 https://example.com/a"
	setHost := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.SetHost("example.com")}}, nil)
	for name, handler := range map[string]http.Handler{
		"alone":         plain,
		"in a mount":    rewritehttp.Mount("/", plain),
		"behind a rule": rewritehttp.Middleware(setHost, rewrite.AfterLocation, nil, plain),
	} {
		assert.Equal(t, served, answer(handler, get("https://example.com/a")), name)

		r := get("/a")
		r.Header.Set("X-Forwarded-Proto", "https")
		assert.Equal(t, redirected, answer(handler, r), "%s: any client can send the header", name)

		r = get("https://example.com/a")
		r.TLS = nil
		assert.Equal(t, redirected, answer(handler, r), "%s: or such a request line", name)

		trusting := rewritehttp.TrustHTTPS(handler, func(*http.Request) bool { return true })
		assert.Equal(t, served, answer(trusting, get("/a")), "%s: behind TrustHTTPS", name)

		for _, urlHost := range []string{"", "example.com:80"} {
			r = get("/a")
			r.Host, r.URL.Scheme, r.URL.Host = "example.com:80", "https", urlHost
			assert.Equal(t, served, answer(handler, r), "%s: a middleware has set the scheme", name)
		}
	}
}

// negotiating returns a list whose answer for /page depends on two headers.
func negotiating(t testing.TB) *redirect.List {
	return compile(t,
		redirect.Rule{Path: `^/page$`, Query: []string{`^raw$`}},
		redirect.Rule{Path: `^/page$`, Headers: map[string]string{"user-agent": "bot"}, Status: 403},
		redirect.Rule{Path: `^/other$`, Headers: map[string]string{"Cookie": "."}, Status: 403},
		redirect.Rule{Path: `^/page$`, Headers: map[string]string{"Accept": "json"}, UnlessHeaders: map[string]string{"User-Agent": "Mozilla"}, To: "/page.json"},
		redirect.Rule{Path: `^/page$`},
		redirect.Rule{Path: `^/page$`, Headers: map[string]string{"Referer": "."}, Status: 403},
	)
}

func TestVaryDependsOnlyOnTheURL(t *testing.T) {
	handler := redirecthttp.Handler(negotiating(t), nil, echo)
	for want, header := range map[int]http.Header{200: {}, 403: {"User-Agent": {"bot"}}, 301: {"Accept": {"text/html", "application/json"}}} {
		for target, vary := range map[string][]string{"/page": {"Origin, Accept, User-Agent"}, "/page?raw": {"Origin"}, "/": {"Origin"}} {
			w, r := httptest.NewRecorder(), get(target)
			r.Header = header
			w.Header().Set("Vary", "Origin")
			handler.ServeHTTP(w, r)
			assert.Equal(t, vary, w.Result().Header["Vary"], "%s with %v", target, header)
			if target == "/page" {
				assert.Equal(t, want, w.Code)
			}
		}
	}
}

func TestVaryOutlastsTheNextHandler(t *testing.T) {
	setting := func(then func(http.ResponseWriter)) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Vary", "Origin")
			then(w)
		})
	}
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusEarlyHints)
		w.Header().Set("Vary", "Origin")
	}))
	defer backend.Close()
	address, err := url.Parse(backend.URL)
	require.NoError(t, err)

	for name, next := range map[string]http.Handler{
		"returns":     setting(func(http.ResponseWriter) {}),
		"WriteHeader": setting(func(w http.ResponseWriter) { w.WriteHeader(http.StatusNotModified) }),
		"Write":       setting(func(w http.ResponseWriter) { io.WriteString(w, "a") }),
		"ReadFrom":    setting(func(w http.ResponseWriter) { w.(io.ReaderFrom).ReadFrom(strings.NewReader("a")) }),
		"Flush":       setting(func(w http.ResponseWriter) { w.(http.Flusher).Flush() }),
		"timeout":     http.TimeoutHandler(setting(func(http.ResponseWriter) {}), time.Minute, ""),
		"early hints": httputil.NewSingleHostReverseProxy(address),
	} {
		server := httptest.NewServer(redirecthttp.Handler(negotiating(t), nil, next))
		res, err := server.Client().Get(server.URL + "/page")
		require.NoError(t, err, name)
		res.Body.Close()
		server.Close()
		want := "Origin, Accept, User-Agent"
		if name == "early hints" && slices.Contains(build.Default.ReleaseTags, "go1.28") { // its release candidate adds Origin last
			want = "Accept, User-Agent, Origin"
		}
		assert.Equal(t, []string{want}, res.Header["Vary"], name)
	}
}

func TestVaryHasOneLine(t *testing.T) {
	for want, added := range map[string][]string{
		"Cookie, Accept, User-Agent":                  {""},
		"Cookie, Accept, User-Agent, Accept-Encoding": {"accept", "Accept-Encoding"},
		"*": {"Dnt, *"},
	} {
		for _, status := range []int{http.StatusOK, http.StatusEarlyHints} {
			shared := []string{"Cookie", "spare"}
			w := httptest.NewRecorder()
			w.Header()["Vary"] = shared[:1]
			redirecthttp.Handler(negotiating(t), nil, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header()["Vary"] = append(w.Header()["Vary"], added...)
				w.WriteHeader(status)
			})).ServeHTTP(w, get("/page"))
			assert.Equal(t, []string{want}, w.Result().Header["Vary"], status)
			assert.Equal(t, []string{"Cookie", "spare"}, shared)
		}
	}
}

func TestNextCanTakeOverTheConnection(t *testing.T) {
	server := httptest.NewServer(redirecthttp.Handler(negotiating(t), nil, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		assert.NoError(t, http.NewResponseController(w).SetWriteDeadline(time.Now().Add(time.Minute)))
		conn, _, err := w.(http.Hijacker).Hijack()
		if assert.NoError(t, err) {
			io.WriteString(conn, "HTTP/1.1 202 Accepted\r\nConnection: close\r\n\r\n")
			conn.Close()
		}
	})))
	defer server.Close()
	res, err := server.Client().Get(server.URL + "/page")
	require.NoError(t, err)
	res.Body.Close()
	assert.Equal(t, http.StatusAccepted, res.StatusCode)
}

func TestNextGetsTheServersWriterIfNoHeaderMatters(t *testing.T) {
	w := httptest.NewRecorder()
	var got http.ResponseWriter
	redirecthttp.Handler(negotiating(t), nil, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { got = w })).ServeHTTP(w, get("/"))
	assert.Same(t, w, got)
}

// discard keeps the cost of a recorder out of a benchmark.
type discard http.Header

func (d discard) Header() http.Header       { return http.Header(d) }
func (discard) Write(b []byte) (int, error) { return len(b), nil }
func (discard) WriteHeader(int)             {}

func BenchmarkHandler(b *testing.B) {
	handler := redirecthttp.Handler(negotiating(b), nil, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	for _, target := range []string{"/other.html", "/page"} {
		b.Run(target[1:], func(b *testing.B) {
			w, r := discard{}, get(target)
			b.ReportAllocs()
			for b.Loop() {
				clear(w)
				handler.ServeHTTP(w, r)
			}
		})
	}
}
