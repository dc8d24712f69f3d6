package routers_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"

	"github.com/gin-gonic/gin"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// newGin wraps the whole router, because gin's own middleware runs after routing.
func newGin(program *rewrite.Program) http.Handler {
	gin.SetMode(gin.ReleaseMode)
	router := gin.New()
	router.UseRawPath = true             // or gin routes %2F as a slash
	router.RedirectTrailingSlash = false // without a rewritehttp.ResponseWriter, the redirect would lose the prefix
	router.GET("/files/:name", func(c *gin.Context) { c.String(http.StatusOK, "file %s", c.Param("name")) })
	router.NoRoute(func(c *gin.Context) { c.Status(http.StatusOK) }, gin.WrapF(rewritetest.Echo))
	return rewritehttp.Middleware(program, rewrite.AfterLocation, nil, router)
}

func Example_gin() {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, nil)
	w := httptest.NewRecorder()
	newGin(program).ServeHTTP(w, httptest.NewRequest("GET", "/api/files/a%2Fb", nil))
	fmt.Println(w.Code, w.Body)
	// Output: 200 file a/b
}
