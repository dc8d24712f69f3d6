package routehttp_test

import (
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

// Three kinds of path in OpenAPI documents need a regular expression instead of a template.
// Handlers read its named groups with PathValue, as they read parameters.
//
// A RegexFirst is tried before all templates, so give the other routes that it overlaps a higher Priority.
func ExampleNewHandler_expressions() {
	printing := func(name string) http.Handler {
		return http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { fmt.Println(name, r.PathValue(name)) })
	}
	onExpression := func(expr string, h http.Handler) route.Route[http.Handler] {
		return route.Route[http.Handler]{
			Pattern: route.Pattern{Type: route.RegexFirst, Path: expr},
			When:    route.Conditions{Methods: []string{"GET", "HEAD"}},
			Value:   h,
		}
	}
	private := routehttp.On("/files/private/{secret...}", printing("secret"))
	private.Pattern.Priority = 1 // or the last expression would take some of its requests

	handler, err := routehttp.NewHandler(nil,
		private,
		// In /{id}-{slug}, the earlier parameter takes the most, so /7-my-post would have the id 7-my.
		onExpression(`/(?P<id>[0-9]+)-(?P<slug>[^/]+)$`, printing("id")),
		// Many clients escape the punctuation of /users('{key}'), and beside a parameter %27 is not the same as '.
		onExpression(`/users(?:\(|%28)(?:'|%27)(?P<key>[^/]+)(?:'|%27)(?:\)|%29)$`, printing("key")),
		// In /files/{path...}/edit, {path...} is not the last segment. The error for it gives you this expression.
		onExpression(`/files/(?P<path>.*)/edit$`, printing("path")),
	)
	if err != nil {
		log.Fatal(err)
	}
	for _, path := range []string{"/7-my-post", "/users('ann')", "/users%28%27bob%27%29", "/files/a/b/edit", "/files/private/a/edit"} {
		handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", path, nil))
	}
	// Output:
	// id 7
	// key ann
	// key bob
	// path a/b
	// secret a/edit
}
