// Package echo looks operations up with the router of echo.
//
// A parameter of echo ends at a slash, or at a colon that is followed by text, as in {name}:cancel. Other
// text after it is part of its value, so the handlers here cut that off, as an application has to.
package echo

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/labstack/echo/v5"

	"github.com/readdress/readdress/bench/routing"
)

// parameter matches one with the text that echo takes for a part of it, which is the second group.
var parameter = regexp.MustCompile(`\{([^}]*)\}([^/:\\]*)`)

// prepare is HandlerPeer.Prepare with echo's own type.
func prepare(operations []routing.Operation, got *routing.Served) (build func() *echo.Echo) {
	paths, handlers := make([]string, len(operations)), make([]echo.HandlerFunc, len(operations))
	for i, o := range operations {
		paths[i] = parameter.ReplaceAllString(strings.ReplaceAll(o.Path, ":", `\:`), ":$1")
		handlers[i] = reader(o.Path, got)
	}
	return func() *echo.Echo {
		e := echo.New()
		for i, o := range operations {
			e.Add(o.Method, paths[i], handlers[i])
		}
		return e
	}
}

// reader returns the handler of a template.
func reader(template string, got *routing.Served) echo.HandlerFunc {
	separator := "" // in the last value, which is where these APIs have one
	for _, match := range parameter.FindAllStringSubmatch(template, -1) {
		separator, _, _ = strings.Cut(match[2], "{")
	}
	return func(c *echo.Context) error {
		values := c.PathValues()
		for _, value := range values {
			got.Size += len(value.Value)
		}
		if separator != "" && strings.Contains(values[len(values)-1].Value, separator) {
			got.Size -= len(separator)
		}
		got.Template = template
		return nil
	}
}

// APIs is echo with methods and parameters. It calls Route with one context, which does less than ServeHTTP.
var APIs = routing.APIPeer{Name: "echo", New: func(_ testing.TB, operations []routing.Operation) routing.FindOperation {
	got := new(routing.Served)
	e := prepare(operations, got)()
	request := routing.Request()
	router, c := e.Router(), e.NewContext(request, routing.NewDiscard())
	return func(method, path string) (string, int) {
		*got = routing.Served{}
		request.Method, request.URL.Path = method, path
		_ = router.Route(c)(c) // without a route, got stays empty
		return got.Template, got.Size
	}
}}

// Handler is the whole of echo's ServeHTTP.
var Handler = routing.HandlerPeer{Name: "echo", Prepare: prepareHandler}

func prepareHandler(_ testing.TB, operations []routing.Operation, got *routing.Served) func() http.Handler {
	build := prepare(operations, got)
	return func() http.Handler { return build() }
}
