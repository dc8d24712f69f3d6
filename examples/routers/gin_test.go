package routers_test

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func newGin() http.Handler {
	gin.SetMode(gin.ReleaseMode)
	router := gin.New()
	router.UseRawPath = true // or gin routes %2F as a slash
	router.GET("/files/:name", func(c *gin.Context) { c.String(http.StatusOK, "file %s", c.Param("name")) })
	router.NoRoute(func(c *gin.Context) { c.Status(http.StatusOK) }, gin.WrapF(rewritetest.Echo))
	return router
}

// Wrap the whole router, because gin's own middleware runs after routing.
func Example_gin() {
	handler := rewritehttp.Mount("/api", newGin())

	show(handler, "/api/files/a%2Fb")
	show(handler, "/api/files/a/")
	// Output:
	// 200 file a/b
	// 301 /api/files/a
}
