// Package echo looks operations up with the router of echo.
//
// A parameter of echo ends at a slash, or at a colon that is followed by text, as in {name}:cancel. Other
// text after it is part of its value, so the handlers here cut that off, as an application has to.
package echo

import (
	"regexp"
	"strings"
	"testing"

	"github.com/labstack/echo/v4"

	"github.com/readdress/readdress/bench/routing"
)

// parameter matches one with the text that echo takes for a part of it, which is the second group.
var parameter = regexp.MustCompile(`\{([^}]*)\}([^/:\\]*)`)

// APIs is echo with methods and parameters. It calls Find with one context, which does less than ServeHTTP.
var APIs = routing.APIPeer{Name: "echo", New: func(_ testing.TB, operations []routing.Operation) routing.FindOperation {
	e := echo.New()
	found, size := "", 0
	for _, o := range operations {
		separator := "" // in the last value, which is where these APIs have one
		for _, match := range parameter.FindAllStringSubmatch(o.Path, -1) {
			separator, _, _ = strings.Cut(match[2], "{")
		}
		path := parameter.ReplaceAllString(strings.ReplaceAll(o.Path, ":", `\:`), ":$1")
		e.Add(o.Method, path, func(c echo.Context) error {
			values := c.ParamValues()
			for _, value := range values {
				size += len(value)
			}
			if separator != "" && strings.Contains(values[len(values)-1], separator) {
				size -= len(separator)
			}
			found = o.Path
			return nil
		})
	}
	router, c := e.Router(), e.NewContext(routing.Request(), routing.NewDiscard())
	return func(method, path string) (string, int) {
		found, size = "", 0
		router.Find(method, path, c)
		_ = c.Handler()(c) // without a route, found stays empty
		return found, size
	}
}}
