package routers_test

// An upload without a type, behind a middleware that guesses types before it compresses.

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/labstack/echo/v5"
	"github.com/labstack/echo/v5/middleware"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

const uploadedScript = `<html><script>document.write("it has " + "run")</script>`

// serveUpload returns the URL of a backend that sends content with nosniff and without a type.
func serveUpload(t *testing.T, content string) *url.URL {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header()["Content-Type"], w.Header()["X-Content-Type-Options"] = nil, []string{"nosniff"}
		io.WriteString(w, content)
	}))
	t.Cleanup(backend.Close)
	return &url.URL{Scheme: "http", Host: backend.Listener.Addr().String()}
}

// serveCompressed returns the URL of a proxy behind Gzip. Its query can preset a type in front of the proxy.
func serveCompressed(t *testing.T, proxy http.Handler) string {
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
	res, err := http.Get(serveCompressed(t, rewritehttp.NewProxy(serveUpload(t, uploadedScript))))
	require.NoError(t, err)
	defer res.Body.Close()
	assert.True(t, res.Uncompressed)
	assert.Equal(t, []string{"*/*"}, res.Header["Content-Type"])
}

func TestGzipOfEchoGuessesNoTypeAroundTheGateway(t *testing.T) {
	backend := ingress.Backend{Upstream: serveUpload(t, uploadedScript).Host, Weight: 1}
	s, problems := site.New([]ingress.Entry{{Backends: []ingress.Backend{backend}}}, nil)
	require.Empty(t, problems)

	res, err := http.Get(serveCompressed(t, sitehttp.New(s, nil)))
	require.NoError(t, err)
	defer res.Body.Close()
	assert.Equal(t, "nosniff", res.Header.Get("X-Content-Type-Options"))
	assert.Equal(t, "*/*", res.Header.Get("Content-Type"))
}

func TestAppsChromiumRunsAnUploadOnlyWithAPresetType(t *testing.T) {
	upload := serveCompressed(t, rewritehttp.NewProxy(serveUpload(t, uploadedScript)))
	assert.Contains(t, live.Browse(t, upload), "&lt;script&gt;")
	assert.Contains(t, live.Browse(t, upload+"?preset=text/html"), "it has run")
}

// The documentation of rewritehttp.ModifyResponse states this limit.
func TestAppsChromiumParsesNoXMLOfTheUnknownType(t *testing.T) {
	mux := http.NewServeMux()
	mux.Handle("/feed", rewritehttp.NewProxy(serveUpload(t, `<?xml version="1.0"?><feed/>`)))
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `<html><script>
			const request = new XMLHttpRequest()
			request.open("GET", "/feed", false)
			request.send()
			document.write(request.getResponseHeader("Content-Type") + " gives " + request.responseXML)
		</script>`)
	})
	front := httptest.NewServer(mux)
	defer front.Close()
	assert.Contains(t, live.Browse(t, front.URL), "*/* gives null")
}
