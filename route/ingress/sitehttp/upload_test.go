package sitehttp_test

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// A stalledBody tells when its only read begins, and whether it has returned.
type stalledBody struct {
	io.ReadCloser
	began    chan struct{}
	returned atomic.Bool
}

func (b *stalledBody) Read(p []byte) (int, error) {
	close(b.began)
	defer b.returned.Store(true)
	return b.ReadCloser.Read(p)
}

func TestNoReadOfTheBodyOutlivesTheHandler(t *testing.T) {
	body := &stalledBody{began: make(chan struct{})}
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		<-body.began
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer backend.Close()
	s, _ := site.New([]ingress.Entry{{Backends: []ingress.Backend{{Upstream: backend.Listener.Addr().String(), Weight: 1}}}}, nil)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r = r.Clone(r.Context())
		body.ReadCloser, r.Body = r.Body, body
		sitehttp.New(s, nil).ServeHTTP(w, r)
		assert.True(t, body.returned.Load())
	}))
	defer proxy.Close()

	client, err := net.Dial("tcp", proxy.Listener.Addr().String())
	require.NoError(t, err)
	defer client.Close()
	_, err = io.WriteString(client, post(length(10<<20)))
	require.NoError(t, err)
	got, _ := io.ReadAll(client)
	assert.True(t, strings.HasPrefix(string(got), "HTTP/1.1 401"), "%s", got)
}
