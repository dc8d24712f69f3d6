package observehttp_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func debugLogger(w io.Writer) *slog.Logger {
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

// A rawHandler keeps the last line as a slog.Handler that escapes nothing would get it.
type rawHandler struct {
	slog.Handler
	level  slog.Level
	values map[string]string
}

func (h *rawHandler) Enabled(context.Context, slog.Level) bool { return true }

func (h *rawHandler) Handle(_ context.Context, line slog.Record) error {
	h.level, h.values = line.Level, map[string]string{}
	for a := range line.Attrs {
		h.values[a.Key] = a.Value.String()
	}
	return nil
}

func logged(r *http.Request, rec observehttp.Record) *rawHandler {
	h := new(rawHandler)
	rec.URL = r.URL
	observehttp.Log(slog.New(h))(r, rec)
	return h
}

func TestALineHasTheKeysOfTheManual(t *testing.T) {
	var line strings.Builder
	r := get("http://shop.example/cart?token=1")
	observehttp.Log(slog.New(slog.NewJSONHandler(&line, nil)))(r, observehttp.Record{
		URL: r.URL, Pattern: "/cart", Redirect: 3, Checked: true, Version: "stable", Endpoint: "c", Status: 502,
		BytesIn: 1, BytesOut: 2, Duration: 1500 * time.Millisecond, Err: errDown,
		Attempts: []observehttp.Attempt{
			{URL: &url.URL{Host: "a"}, Err: errDown}, {URL: &url.URL{Host: "b"}, Status: 503}, {URL: &url.URL{Host: "c"}, Duration: time.Second},
		},
	})
	_, afterTime, _ := strings.Cut(line.String(), ",")
	assert.Equal(t, `"level":"WARN","msg":"request","client":"192.0.2.1","method":"GET","host":"shop.example","path":"/cart",`+
		`"status":502,"bytes_in":1,"bytes_out":2,"seconds":1.5,"route":"/cart","redirect":3,"checked":true,"denied":false,`+
		`"version":"stable","endpoint":"c","attempts":3,"upstream_status":0,"upstream_header_seconds":1,`+
		`"earlier_attempts":"a: the server is down; b: 503","error":"the server is down"}`+"\n", afterTime)
}

func TestOnlyA5xxOrABrokenResponseIsAWarning(t *testing.T) {
	for _, tt := range []struct {
		status int
		err    error
		want   slog.Level
	}{
		{200, nil, slog.LevelInfo}, {400, rewrite.ErrPath, slog.LevelInfo}, {499, context.Canceled, slog.LevelInfo},
		{200, context.Canceled, slog.LevelInfo}, {500, nil, slog.LevelWarn}, {404, http.ErrAbortHandler, slog.LevelWarn},
	} {
		assert.Equal(t, tt.want, logged(get("/"), observehttp.Record{Status: tt.status, Err: tt.err}).level, tt)
	}
}

func TestTheDefaultLoggerMayBeSetLater(t *testing.T) {
	handler := observehttp.Handler(nothing, observehttp.Log(nil))
	defer log.SetFlags(log.Flags())
	defer log.SetOutput(log.Writer())
	defer slog.SetDefault(slog.Default())
	var lines strings.Builder
	slog.SetDefault(debugLogger(&lines))
	handler.ServeHTTP(httptest.NewRecorder(), get("/"))
	assert.Regexp(t, `^time=\S+ level=INFO msg=request client=192.0.2.1 method=GET host=example.com path=/ status=200 bytes_in=0 bytes_out=0 seconds=\S+\n$`, lines.String())
}

func TestDebugAddsTheRulesAndTheBackendsPathButNoSecret(t *testing.T) {
	program := programAt(rewrite.AfterLocation, rewrite.TrimPathPrefix("/other"), rewrite.TrimPathPrefix("/api"), rewrite.AddQuery("key", "SECRET"))
	for _, host := range []string{"web", "dead"} {
		for _, session := range []string{";jsessionid=", ";JSESSIONID=", ";a=1;jsessionid=", "%3bjsessionid%3d"} {
			var lines strings.Builder
			handler := observehttp.Handler(rewritehttp.Handler(program, nil, proxyTo(host, inMemory)), observehttp.Log(debugLogger(&lines)))
			r := get("http://ann:SECRET@shop/api/a"+session+"SECRET/b?token=SECRET", "Cookie", "id=SECRET", "Referer", "/?SECRET")
			r.RequestURI = r.URL.RequestURI()
			handler.ServeHTTP(httptest.NewRecorder(), r)
			assert.NotContains(t, lines.String(), "SECRET")
			assert.Regexp(t, ` upstream_path="?/a`+session+`/b"? rules="1 TrimPathPrefix, 2 AddQuery"\n$`, lines.String())
		}
	}
}

func FuzzNoTextCanForgeALineOrMakeItLong(f *testing.F) {
	for _, seed := range []string{"a\nlevel=INFO", "\r\x1b[2J\u2028\u0085", "\xff\x80", strings.Repeat("é", 600), "a" + strings.Repeat("é", 600),
		strings.Repeat("\x00", 2000), strings.Repeat("\x80", 2000), strings.Repeat(";jsessionid=", 200)} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		u := &url.URL{Host: text, Path: text, RawPath: text}
		attempt := observehttp.Attempt{URL: u, Err: errors.New(text)}
		line := logged(&http.Request{Method: text, Host: text, RemoteAddr: text, URL: u}, observehttp.Record{
			Pattern: text, Version: text, Endpoint: text, Err: attempt.Err, Attempts: []observehttp.Attempt{attempt, attempt},
		})
		require.NotEmpty(t, line.values)
		for key, value := range line.values {
			assert.LessOrEqual(t, len(value), 1024, key)
			assert.True(t, utf8.ValidString(value), key)
			assert.False(t, strings.ContainsFunc(value, func(c rune) bool { return !strconv.IsPrint(c) }), key)
		}
	})
}

func TestAValueIsClippedAt1024Bytes(t *testing.T) {
	path := fmt.Sprint("/", strings.Repeat("a", 2000))
	assert.Equal(t, path[:1024], logged(get(path), observehttp.Record{}).values["path"])
}

func TestWhatAnErrorQuotesIsLeftOut(t *testing.T) {
	for _, response := range []string{"HTTP/1.1 200 OK\r\nSet-Cookie: id=\"SECRET\x01\r\n\r\n", "GET /a;jsessionid=SECRET?b=SECRET HTTP/1.1\r\n\r\n"} {
		_, err := http.ReadResponse(bufio.NewReader(strings.NewReader(response)), nil)
		require.ErrorContains(t, err, "SECRET")
		attempt := observehttp.Attempt{URL: &url.URL{Host: "web"}, Err: err}
		line := logged(get("/"), observehttp.Record{Err: err, Attempts: []observehttp.Attempt{attempt, attempt}})
		assert.Regexp(t, `^malformed [\w :]+…$`, line.values["error"])
		assert.Equal(t, "web: "+line.values["error"], line.values["earlier_attempts"])
	}
}

func TestTheLogHasTheEndOfATrustedBalancersList(t *testing.T) {
	isHTTPS := func(r *http.Request) bool { return r.Header.Get("X-Forwarded-Proto") == "https" }
	editing := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { r.Header.Set("X-Forwarded-For", "edited") })
	line := new(rawHandler)
	report := observehttp.Log(slog.New(line))
	for _, h := range []http.Handler{
		observehttp.Handler(rewritehttp.TrustHTTPS(editing, isHTTPS), report),
		rewritehttp.TrustHTTPS(observehttp.Handler(editing, report), isHTTPS),
	} {
		h.ServeHTTP(httptest.NewRecorder(), get("/", "X-Forwarded-Proto", "https", "X-Forwarded-For", strings.Repeat("\x80", 5000), "X-Forwarded-For", "198.51.100.7"))
		assert.Equal(t, strings.Repeat(`\x80`, 242)+", 198.51.100.7", line.values["forwarded_for"])
		assert.Equal(t, "192.0.2.1", line.values["client"])
		h.ServeHTTP(httptest.NewRecorder(), get("/", "X-Forwarded-For", "203.0.113.66"))
		assert.NotContains(t, line.values, "forwarded_for")
	}
}

func TestALargeFormBehindALimitArrivesWhole(t *testing.T) {
	for size, want := range map[int]string{11 << 20: "11 <nil>", 13 << 20: "0 http: request body too large"} {
		var got string
		var read int64
		app := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			err := r.ParseForm()
			got = fmt.Sprint(len(r.PostForm.Get("text"))>>20, " ", err)
		})
		r := httptest.NewRequest("POST", "/", strings.NewReader("text="+strings.Repeat("a", size)))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		observed := observehttp.Handler(app, func(_ *http.Request, rec observehttp.Record) { read = rec.BytesIn })
		http.MaxBytesHandler(observed, 12<<20).ServeHTTP(httptest.NewRecorder(), r)
		assert.Equal(t, want, got)
		assert.EqualValues(t, min(size+len("text="), 12<<20), read)
	}
}
