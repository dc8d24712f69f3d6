package routers_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"

	"github.com/labstack/echo/v4"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// newEcho rewrites the request in place. Passing rewritehttp.Middleware to Pre
// does not work: it rewrites a copy, and echo routes the original. Wrapping the
// whole instance in Middleware does.
func newEcho(program *rewrite.Program) http.Handler {
	e := echo.New()
	e.Pre(func(next echo.HandlerFunc) echo.HandlerFunc {
		return func(c echo.Context) error {
			if _, err := rewritehttp.Rewrite(program, rewrite.AfterLocation, nil, c.Request()); err != nil {
				return echo.NewHTTPError(http.StatusBadRequest, err.Error())
			}
			return next(c)
		}
	})
	e.GET("/files/:name", func(c echo.Context) error { return c.String(http.StatusOK, "file "+c.Param("name")) })
	e.GET("/*", echo.WrapHandler(http.HandlerFunc(rewritetest.Echo)))
	return e
}

func Example_echo() {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, nil)
	w := httptest.NewRecorder()
	newEcho(program).ServeHTTP(w, httptest.NewRequest("GET", "/api/files/a%2Fb", nil))
	fmt.Println(w.Code, w.Body)
	// Output: 200 file a%2Fb
}
