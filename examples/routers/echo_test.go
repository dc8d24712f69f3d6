package routers_test

import (
	"net/http"

	"github.com/labstack/echo/v5"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func newEcho() *echo.Echo {
	e := echo.New()
	e.GET("/files/:name", func(c *echo.Context) error { return c.String(http.StatusOK, "file "+c.Param("name")) })
	e.GET("/old", func(c *echo.Context) error { return c.Redirect(http.StatusFound, "/files/new") })
	e.GET("/*", echo.WrapHandler(http.HandlerFunc(rewritetest.Echo)))
	return e
}

func Example_echo() {
	handler := rewritehttp.Mount("/api", newEcho())

	show(handler, "/api/files/a%2Fb")
	show(handler, "/api/old")
	// Output:
	// 200 file a%2Fb
	// 302 /api/files/new
}

// rewritingEcho changes the request in place, before echo routes it. It maps nothing back.
func rewritingEcho(program *rewrite.Program) http.Handler {
	e := newEcho()
	e.Pre(func(next echo.HandlerFunc) echo.HandlerFunc {
		return func(c *echo.Context) error {
			_, err := rewritehttp.Rewrite(program, rewrite.AfterLocation, nil, c.Request())
			if err != nil {
				return echo.NewHTTPError(http.StatusBadRequest, err.Error())
			}
			return next(c)
		}
	})
	return e
}

func Example_echoPre() {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.ReplacePathPrefix("/downloads", "/files")}}, nil)
	show(rewritingEcho(program), "/downloads/a")
	// Output: 200 file a
}
