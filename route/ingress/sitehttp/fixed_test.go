package sitehttp_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// recordEntry serves one request with e, which must have just the given notes.
func recordEntry(t *testing.T, e ingress.Entry, notes ...ingress.Code) *httptest.ResponseRecorder {
	t.Helper()
	s, problems := site.New([]ingress.Entry{e}, nil)
	require.Len(t, problems, len(notes))
	for i, code := range notes {
		require.Equal(t, code, problems[i].Code)
	}
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/a", nil)
	r.Header.Set("X-Peer", "claimed")
	sitehttp.New(s, nil).ServeHTTP(w, r)
	return w
}

func TestFixedResponse(t *testing.T) {
	var e ingress.Entry
	e.Respond(404, "<html>")
	w := recordEntry(t, e)
	assert.Equal(t, []any{404, "<html>", "text/plain; charset=utf-8"}, []any{w.Code, w.Body.String(), w.Header().Get("Content-Type")})

	e.ResponseHeaders = []ingress.HeaderOp{{Op: ingress.AddHeader, Name: "Content-Type", Value: "text/html"}}
	assert.Equal(t, []string{"text/html"}, recordEntry(t, e).Header()["Content-Type"])
}

func TestHeaderTemplates(t *testing.T) {
	echo := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, strings.Join(r.Header["X-Peer"], ","))
	}))
	defer echo.Close()
	e := ingress.Entry{
		Backends:         []ingress.Backend{{Upstream: echo.Listener.Addr().String(), Weight: 1}},
		RequestTemplates: []ingress.HeaderTemplate{{Name: "X-Peer", Value: "$remote_addr"}},
	}
	assert.Equal(t, "claimed,192.0.2.1", recordEntry(t, e, ingress.CodeTemplateAdds).Body.String())
	e.RequestHeaders = []ingress.HeaderOp{{Op: ingress.RemoveHeader, Name: "X-Peer"}}
	assert.Equal(t, "192.0.2.1", recordEntry(t, e).Body.String())
	e.ResponseTemplates = e.RequestTemplates
	assert.Equal(t, "192.0.2.1", recordEntry(t, e).Header().Get("X-Peer"))
}
