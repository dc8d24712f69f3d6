package rewritehttp_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"net/textproto"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// underAPI serves next under /api, behind a ResponseWriter.
func underAPI(t *testing.T, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		change, err := rewritehttp.Rewrite(rules(rewrite.TrimPathPrefix("/api")), rewrite.AfterLocation, nil, r)
		assert.NoError(t, err)
		mapped := rewritehttp.NewResponseWriter(w, change.Inverse, "hx-redirect")
		defer mapped.Finish()
		next(mapped, r)
	}
}

// fetchHeader returns the response of h as soon as its header has arrived.
func fetchHeader(ctx context.Context, t *testing.T, h http.Handler) *http.Response {
	t.Helper()
	r, err := http.NewRequestWithContext(ctx, "GET", "http://"+serve(t, h)+"/api/x", nil)
	require.NoError(t, err)
	res, err := (&http.Transport{DisableKeepAlives: true, ResponseHeaderTimeout: time.Minute}).RoundTrip(r)
	require.NoError(t, err)
	res.Body.Close()
	return res
}

func TestResponseWriterMapsOnce(t *testing.T) {
	for name, send := range map[string]http.HandlerFunc{
		"nothing":     func(http.ResponseWriter, *http.Request) {},
		"WriteHeader": func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(302) },
		"101":         func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(101) },
		"Write":       func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "a") },
		"ReadFrom":    func(w http.ResponseWriter, _ *http.Request) { io.CopyN(w, strings.NewReader("ab"), 1) },
		"Flusher": func(w http.ResponseWriter, r *http.Request) {
			w.(http.Flusher).Flush()
			<-r.Context().Done()
		},
		"ResponseController": func(w http.ResponseWriter, r *http.Request) {
			c := http.NewResponseController(w)
			assert.NoError(t, c.SetWriteDeadline(time.Time{}))
			assert.NoError(t, c.EnableFullDuplex())
			assert.NoError(t, c.Flush())
			<-r.Context().Done()
		},
		"Finish first": func(w http.ResponseWriter, _ *http.Request) { w.(*rewritehttp.ResponseWriter).Finish() },
	} {
		t.Run(name, func(t *testing.T) {
			shared := []string{"/login"}
			res := fetchHeader(t.Context(), t, underAPI(t, func(w http.ResponseWriter, r *http.Request) {
				w.Header()["Location"], w.Header()["Hx-Redirect"] = shared, shared
				send(w, r)
			}))
			assert.Equal(t, "/api/login", res.Header.Get("Location"))
			assert.Equal(t, "/api/login", res.Header.Get("Hx-Redirect"))
			assert.Equal(t, []string{"/login"}, shared)
		})
	}
}

// An empty copy sends no header, so the handler can still change it. The caller's function runs once even then.
func TestResponseWriterAfterAnEmptyCopy(t *testing.T) {
	change, err := rewritehttp.Rewrite(rules(rewrite.TrimPathPrefix("/api")), rewrite.AfterLocation, nil, read(t, "GET /api/x"))
	require.NoError(t, err)
	calls, w := 0, httptest.NewRecorder()
	mapped := rewritehttp.NewResponseWriter(w, func() rewrite.Inverse {
		calls++
		return change.Inverse()
	})
	mapped.Header().Set("Set-Cookie", "a=1; Path=/x")
	for range 2 {
		_, err = mapped.ReadFrom(strings.NewReader(""))
		require.NoError(t, err)
	}
	mapped.Header().Set("Location", "/error")
	mapped.WriteHeader(http.StatusFound)

	assert.Equal(t, http.Header{"Set-Cookie": {"a=1; Path=/api/x"}, "Location": {"/api/error"}}, w.Result().Header)
	assert.Equal(t, 1, calls)
}

func TestResponseWriterEarlyHints(t *testing.T) {
	var early int
	ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{
		Got1xxResponse: func(status int, _ textproto.MIMEHeader) error { early = status; return nil },
	})
	res := fetchHeader(ctx, t, underAPI(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Location", "/before")
		w.WriteHeader(http.StatusEarlyHints)
		http.Redirect(w, r, "/after", http.StatusFound)
	}))
	assert.Equal(t, http.StatusEarlyHints, early)
	assert.Equal(t, "/api/before", res.Header.Get("Content-Location"))
	assert.Equal(t, "/api/after", res.Header.Get("Location"))
}

func TestResponseWriterHijack(t *testing.T) {
	res := fetchHeader(t.Context(), t, underAPI(t, func(w http.ResponseWriter, _ *http.Request) {
		if conn, _, err := w.(http.Hijacker).Hijack(); assert.NoError(t, err) {
			io.WriteString(conn, "HTTP/1.1 204 No Content\r\n\r\n")
			conn.Close()
		}
	}))
	assert.Equal(t, http.StatusNoContent, res.StatusCode)
}

func TestResponseWriterUnsupported(t *testing.T) {
	plain := struct{ http.ResponseWriter }{httptest.NewRecorder()}
	c := http.NewResponseController(rewritehttp.NewResponseWriter(plain, rewritehttp.Change{}.Inverse))
	_, _, err := c.Hijack()
	assert.ErrorIs(t, err, http.ErrNotSupported)
	assert.ErrorIs(t, c.Flush(), http.ErrNotSupported)
}

func TestResponseWriterKeepsOuterValues(t *testing.T) {
	w := httptest.NewRecorder()
	w.Header().Set("Set-Cookie", "outer=1; Path=/x")
	underAPI(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Add("Set-Cookie", "inner=1; Path=/x")
	})(w, read(t, "GET /api/x"))
	assert.Equal(t, []string{"outer=1; Path=/x", "inner=1; Path=/api/x"}, w.Header()["Set-Cookie"])
}

type notifyingWriter struct {
	http.ResponseWriter
	closed <-chan bool
}

func (w notifyingWriter) CloseNotify() <-chan bool { return w.closed }

type unwrappingWriter struct{ http.ResponseWriter }

func (w unwrappingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func TestCloseNotifyFindsTheServersChannel(t *testing.T) {
	server := notifyingWriter{httptest.NewRecorder(), make(chan bool)}
	assert.Equal(t, server.closed, rewritehttp.NewResponseWriter(unwrappingWriter{server}, rewritehttp.Change{}.Inverse).CloseNotify())
	assert.Nil(t, rewritehttp.NewResponseWriter(httptest.NewRecorder(), rewritehttp.Change{}.Inverse).CloseNotify())
}

// An assertingWriter takes it for granted that the writer below it has CloseNotify, as that of gin does.
type assertingWriter struct{ unwrappingWriter }

func (w assertingWriter) CloseNotify() <-chan bool {
	return w.ResponseWriter.(interface{ CloseNotify() <-chan bool }).CloseNotify()
}

type panickingWriter struct{ http.ResponseWriter }

func (panickingWriter) CloseNotify() <-chan bool { panic("broken") }

func TestCloseNotifyBehindAWriterThatTakesItForGranted(t *testing.T) {
	channelOver := func(below http.ResponseWriter) <-chan bool {
		return rewritehttp.NewResponseWriter(assertingWriter{unwrappingWriter{below}}, rewritehttp.Change{}.Inverse).CloseNotify()
	}
	server := notifyingWriter{httptest.NewRecorder(), make(chan bool)}
	assert.Equal(t, server.closed, channelOver(server))
	assert.Equal(t, server.closed, channelOver(unwrappingWriter{server}))
	assert.Nil(t, channelOver(httptest.NewRecorder()))
	assert.PanicsWithValue(t, "broken", func() { channelOver(panickingWriter{server}) })
}
