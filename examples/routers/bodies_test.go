package routers_test

// The middleware of gin and echo that damages a proxy's responses, and the remedies in README.md.

import (
	"compress/gzip"
	"io"
	"log"
	"net/http"
	"net/url"
	"runtime/debug"
	"testing"

	gingzip "github.com/gin-contrib/gzip"
	"github.com/gin-gonic/gin"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func proxyTo(t *testing.T, backend http.HandlerFunc) http.Handler {
	return rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: serve(t, backend)})
}

// download accepts gzip, and decodes it once.
func download(t *testing.T, h http.Handler, path string) (*http.Response, string, error) {
	res, err := http.Get("http://" + serve(t, h) + path)
	require.NoError(t, err)
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	return res, string(body), err
}

func ginWith(middleware gin.HandlerFunc) *gin.Engine {
	router := gin.New()
	router.Use(middleware)
	return router
}

func ginWithOwnRecovery() *gin.Engine {
	router := gin.New()
	router.Use(func(c *gin.Context) {
		defer func() {
			failure := recover()
			if failure == nil {
				return
			}
			if failure == http.ErrAbortHandler || c.Writer.Written() {
				panic(failure)
			}
			log.Printf("panic: %v\n%s", failure, debug.Stack())
			c.AbortWithStatus(http.StatusInternalServerError)
		}()
		c.Next()
	})
	return router
}

func TestRemediesForABrokenDownloadInsideGin(t *testing.T) {
	gin.SetMode(gin.ReleaseMode)
	proxy := proxyTo(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Write(make([]byte, 100_000))
		panic(http.ErrAbortHandler)
	})
	for name, c := range map[string]struct {
		router *gin.Engine
		want   error
	}{
		"Default":        {gin.Default(), nil},
		"CustomRecovery": {ginWith(gin.CustomRecovery(func(_ *gin.Context, failure any) { panic(failure) })), nil},
		"New":            {gin.New(), io.ErrUnexpectedEOF},
		"own recovery":   {ginWithOwnRecovery(), io.ErrUnexpectedEOF},
	} {
		c.router.GET("/file", gin.WrapH(proxy))
		_, _, err := download(t, c.router, "/file")
		assert.Equal(t, c.want, err, name)
	}
}

func TestTheRecoveryForGinBreaksOffWhatItCannotAnswer(t *testing.T) {
	gin.SetMode(gin.ReleaseMode)
	router := ginWithOwnRecovery()
	router.GET("/aborted", func(*gin.Context) { panic(http.ErrAbortHandler) })
	router.GET("/begun", func(c *gin.Context) {
		c.Writer.Flush()
		panic("the handler has failed")
	})
	_, err := http.Get("http://" + serve(t, router) + "/aborted")
	assert.ErrorIs(t, err, io.EOF)
	_, _, err = download(t, router, "/begun")
	assert.Equal(t, io.ErrUnexpectedEOF, err)
}

func TestARecoveryOfGinHasToAbort(t *testing.T) {
	gin.SetMode(gin.ReleaseMode)
	proxy := proxyTo(t, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "secret") })
	pastBrokenLogin := func(router *gin.Engine) string {
		router.GET("/admin", func(*gin.Context) { panic("the login has failed") }, gin.WrapH(proxy))
		res, body, err := download(t, router, "/admin")
		require.NoError(t, err)
		return res.Status + ": " + body
	}
	withoutAbort := ginWith(func(c *gin.Context) {
		defer func() { _ = recover() }()
		c.Next()
	})
	assert.Equal(t, "200 OK: secret", pastBrokenLogin(withoutAbort))
	assert.Equal(t, "500 Internal Server Error: ", pastBrokenLogin(ginWithOwnRecovery()))
}

const book = "a book"

func sendBook(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, book) }

// sendCompressedBook ignores Accept-Encoding, as a server does that has only the compressed file.
func sendCompressedBook(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Encoding", "gzip")
	compressed := gzip.NewWriter(w)
	io.WriteString(compressed, book)
	compressed.Close()
}

// hasCompressedBook reports whether the book arrives intact, and was compressed on its way.
func hasCompressedBook(t *testing.T, h http.Handler, path string) bool {
	res, body, err := download(t, h, path)
	return err == nil && res.Uncompressed && body == book
}

func withoutAcceptEncoding(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Accept-Encoding")
		next.ServeHTTP(w, r)
	})
}

func TestRemedyForTheGzipOfGin(t *testing.T) {
	gin.SetMode(gin.ReleaseMode)
	proxy, router := proxyTo(t, sendCompressedBook), gin.New()
	router.GET("/app/book", gin.WrapH(proxy))
	group := router.Group("/", gingzip.Gzip(gingzip.DefaultCompression))
	group.GET("/own", gin.WrapF(sendBook))
	group.GET("/inside", gin.WrapH(proxy))
	group.GET("/unasked", gin.WrapH(withoutAcceptEncoding(proxy)))
	for path, want := range map[string]bool{"/app/book": true, "/own": true, "/inside": false, "/unasked": false} {
		assert.Equal(t, want, hasCompressedBook(t, router, path), path)
	}
}
