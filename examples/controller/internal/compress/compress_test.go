package compress

import (
	"cmp"
	"compress/gzip"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/andybalholm/brotli"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

var route = &site.Route{Entry: &ingress.Entry{Compression: []ingress.Compression{
	{Encoding: "unknown"},
	{Encoding: "br", Types: []string{"text/css"}},
	{Encoding: "gzip", Level: 99, MinLength: 5, SkipAgents: "Antique"},
}}}

func decode(t *testing.T, encoding string, r io.Reader) (string, error) {
	var err error
	switch encoding {
	case "br":
		r = brotli.NewReader(r)
	case "gzip":
		r, err = gzip.NewReader(r)
		require.NoError(t, err)
	}
	text, err := io.ReadAll(r)
	return string(text), err
}

func TestMiddleware(t *testing.T) {
	for _, c := range []struct {
		accept, agent, header, value, want string
		status                             int
		varies                             bool
	}{
		{accept: "gzip, br", want: "br", varies: true},
		{accept: "br;q=0, GZIP; q=0.5", want: "gzip", varies: true},
		{accept: "br, gzip", header: "Content-Type", value: "text/plain", want: "gzip", varies: true},
		{accept: "unknown, *", varies: true},
		{accept: "gzip", agent: "Antique/1", varies: true},
		{accept: "gzip", header: "Content-Length", value: "4", varies: true},
		{accept: "gzip", header: "Content-Encoding", value: "zstd", want: "zstd"},
		{accept: "gzip", header: "Cache-Control", value: "public, no-transform"},
		{accept: "gzip", header: "Content-Type", value: "application/grpc+proto"},
		{accept: "gzip", status: http.StatusPartialContent},
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
		r.Header = http.Header{"Accept-Encoding": {c.accept}, "User-Agent": {c.agent}}
		Middleware(route, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			maps.Copy(w.Header(), http.Header{"Content-Type": {"text/css; charset=utf-8"}, "Content-Length": {"5"}, "Etag": {`"1"`}})
			w.Header().Set(c.header, c.value)
			w.WriteHeader(cmp.Or(c.status, http.StatusOK))
			io.WriteString(w, "hello")
		})).ServeHTTP(w, r)

		h, compressed := w.Header(), codecs[c.want] != nil
		require.Equal(t, c.want, h.Get("Content-Encoding"), "%+v", c)
		assert.Equal(t, c.varies, len(h["Vary"]) == 1, "%+v", c)
		assert.Equal(t, compressed, h.Get("Etag") == `W/"1"`, "%+v", c)
		assert.Equal(t, compressed, h["Content-Length"] == nil, "%+v", c)
		text, err := decode(t, c.want, w.Body)
		assert.NoError(t, err)
		assert.Equal(t, "hello", text)
	}
}

func TestStreamThatBreaksOff(t *testing.T) {
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
	r.Header.Set("Accept-Encoding", "gzip")
	h := Middleware(route, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, "first")
		assert.NoError(t, http.NewResponseController(w).Flush())
		panic(http.ErrAbortHandler)
	}))
	assert.Panics(t, func() { h.ServeHTTP(w, r) })
	text, err := decode(t, "gzip", w.Body)
	assert.Equal(t, "first", text)
	assert.ErrorIs(t, err, io.ErrUnexpectedEOF)
}

func TestVaryHasOneLine(t *testing.T) {
	for want, lines := range map[string][]string{
		"Accept-Encoding":              {""},
		"Cookie, Accept-Encoding":      {"Cookie"},
		"Cookie, Dnt, Accept-Encoding": {"accept-encoding, Cookie", "Dnt"},
		"*":                            {"Cookie, *"},
	} {
		w, shared := httptest.NewRecorder(), slices.Clone(lines)
		Middleware(route, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header()["Vary"] = shared
			io.WriteString(w, "hello")
		})).ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
		assert.Equal(t, []string{want}, w.Result().Header["Vary"])
		assert.Equal(t, lines, shared)
	}
}
