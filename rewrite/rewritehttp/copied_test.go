package rewritehttp_test

// The hard cases of the Examples that users are told to copy.

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/mounttest"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
)

func TestRetrierExecutesNoWriteTwice(t *testing.T) {
	const gone = "127.0.0.1:1"
	var crashes atomic.Int32
	crashing := serve(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		crashes.Add(1)
		panic(http.ErrAbortHandler)
	}))
	working := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		fmt.Fprintf(w, "got %q", body)
	}))
	transport := rewritehttp.NewProxyTransport()
	defer transport.CloseIdleConnections()
	for _, c := range []struct{ first, method, body, want string }{
		{crashing, "GET", "", `got ""`},
		{crashing, "GET", "query", "502"},
		{crashing, "POST", "", "502"},
		{crashing, "DELETE", "", "502"},
		{gone, "POST", "", `got ""`},
		{gone, "POST", "order", `got "order"`},
	} {
		instances := []split.Backend{{Name: c.first, Weight: 90}, {Name: working, Weight: 10}}
		picker, err := split.New(instances, nil)
		require.NoError(t, err)
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "users"})
		proxy.Transport, proxy.ErrorLog = &retrier{instances, picker, transport}, log.New(io.Discard, "", 0)
		assert.Equal(t, c.want, outcome(proxy, httptest.NewRequest(c.method, "/", strings.NewReader(c.body))), c)
	}
	assert.EqualValues(t, 4, crashes.Load())
}

func TestHandlerWithBackendsRemovesUploads(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("TMPDIR", folder)
	files := func() int {
		list, err := os.ReadDir(folder)
		require.NoError(t, err)
		return len(list)
	}
	backend := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		require.NoError(t, r.ParseMultipartForm(mounttest.MaxMemory))
		fmt.Fprint(w, files())
	})
	r := httptest.NewRequest("POST", "/old", nil)
	mounttest.Upload(r)
	assert.Equal(t, "1", outcome(handlerWithBackends(rules(rewrite.Last(rewrite.SetPath("/new"))), []http.Handler{backend}), r))
	assert.Zero(t, files())
}
