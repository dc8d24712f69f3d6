package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestServe(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(serve))
	defer server.Close()
	r, err := http.NewRequest("GET", server.URL+"/login?a=%2F", nil)
	require.NoError(t, err)
	r.Host = "api.internal"
	res, err := server.Client().Transport.RoundTrip(r)
	require.NoError(t, err)
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	require.NoError(t, err)

	assert.Equal(t, server.Listener.Addr().String()+" got api.internal/login?a=%2F\n", string(body))
	assert.Equal(t, "/home", res.Header.Get("Location"))
	assert.Equal(t, "session=1; Path=/", res.Header.Get("Set-Cookie"))
}
