package routehttp

// Patterns in the notation of http.ServeMux.

import (
	"cmp"
	"errors"
	"net/http"
	"strings"

	"github.com/readdress/readdress/route"
)

// On returns a route to h for a pattern of the form [METHOD ][HOST]/PATH, as [http.ServeMux] reads it:
//
//	/static/
//	GET /users/{id}
//	POST *.shop.example/jobs/{id}:cancel
//
// The path is a [route.Template], so a final slash matches all paths below it. The host can be a
// wildcard. GET stands for both GET and HEAD.
//
// The result is plain data, to which you can add conditions or a priority. On validates nothing. A faulty
// pattern, such as one without a path, gives a route that [NewHandler] and [route.NewTable] report.
func On(pattern string, h http.Handler) route.Route[http.Handler] {
	const blanks = " \t"
	method, address := "", pattern
	if i := strings.IndexAny(pattern, blanks); i >= 0 {
		method, address = pattern[:i], strings.TrimLeft(pattern[i:], blanks)
	}

	r := route.Route[http.Handler]{Pattern: route.Pattern{Type: route.Template}, Value: h}
	if i := strings.IndexByte(address, '/'); i >= 0 {
		r.Pattern.Host, r.Pattern.Path = address[:i], address[i:]
	} else {
		r.Pattern.Path = cmp.Or(address, "(no path)") // an empty one would be valid, and match everything
	}
	if method == http.MethodGet {
		r.When.Methods = []string{http.MethodGet, http.MethodHead}
	} else if method != "" {
		r.When.Methods = []string{method}
	}
	return r
}

// causeInNotation returns the cause of a fault of p. For two mistakes in the notation of On, it
// replaces that of package route, which would mislead.
func causeInNotation(p route.Pattern, fault *route.RouteError) error {
	switch {
	case fault.Field == "Pattern.Path" && p.Type == route.Template && !strings.Contains(p.Path, "/"):
		return errors.New(`the pattern does not end in a path: write one such as "GET /users/{id}" or "shop.example/", with %20 for a space in it`)
	case fault.Field == "Pattern.Host" && (p.Host == "http:" || p.Host == "https:"):
		return errors.New(`the pattern is a URL: remove the scheme and its "//", and set When.Scheme to match only one`)
	}
	return fault.Err
}
