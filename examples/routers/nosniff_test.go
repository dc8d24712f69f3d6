package routers_test

// An upload without a type, behind a middleware that guesses types before it compresses.

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/labstack/echo/v4"
	"github.com/labstack/echo/v4/middleware"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// serveCompressedUpload returns the URL of a script. Its query can preset a type in front of the proxy.
func serveCompressedUpload(t *testing.T) string {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header()["Content-Type"], w.Header()["X-Content-Type-Options"] = nil, []string{"nosniff"}
		io.WriteString(w, `<html><script>document.write("it has " + "run")</script>`)
	}))
	t.Cleanup(backend.Close)
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: backend.Listener.Addr().String()})

	e := echo.New()
	e.Use(middleware.Gzip())
	e.GET("/", echo.WrapHandler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header()["Content-Type"] = r.URL.Query()["preset"]
		proxy.ServeHTTP(w, r)
	})))
	front := httptest.NewServer(e)
	t.Cleanup(front.Close)
	return front.URL
}

func TestGzipOfEchoGuessesNoTypeAgainstNosniff(t *testing.T) {
	res, err := http.Get(serveCompressedUpload(t))
	require.NoError(t, err)
	defer res.Body.Close()
	assert.True(t, res.Uncompressed)
	assert.Equal(t, []string{"*/*"}, res.Header["Content-Type"])
}

func TestAppsChromiumRunsAnUploadOnlyWithAPresetType(t *testing.T) {
	upload := serveCompressedUpload(t)
	assert.Contains(t, live.Browse(t, upload), "&lt;script&gt;")
	assert.Contains(t, live.Browse(t, upload+"?preset=text/html"), "it has run")
}
