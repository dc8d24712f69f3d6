// Package routehttp routes and rewrites net/http requests with a [route.Table].
//
// [NewHandler] serves a set of routes, as an [http.ServeMux] does:
//
//	handler, err := routehttp.NewHandler(nil,
//		routehttp.On("GET /users/{id}", users),
//		routehttp.On("/app/", rewritehttp.Mount("/app", rewritehttp.NewProxy(target))),
//	)
//
// [Route] is for a proxy that keeps a table of its own, whose routes have rules instead
// of handlers. examples/proxy is a whole program with weighted backends and a reload.
package routehttp

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
)

// Route cleans the URL of r with in, finds its route in t, and runs the
// BeforeLocation and AfterLocation rules of the program that rules returns for
// the route's value. As in [route.Table.Route], BeforeLocation rules may lead to a
// second route, whose AfterLocation rules then run instead. rules may be nil or
// return nil, and a nil in uses safe defaults.
//
// Route returns the value and a rewritten copy of r. The copy is made by
// [rewritehttp.WithInverse], so [rewritehttp.ModifyResponse] can map the response
// back. Forward rules are left to [rewritehttp.NewProxy] or [rewritehttp.Transport]. r is not modified.
// A Location keeps the backend's own path only if the same route of t takes that, and
// no condition on a header or the method is involved; see [rewrite.NewInverse].
//
// If a condition on a header or a cookie takes part in the choice, ModifyResponse names that header in Vary, so
// that a cache does not give one route's response to the clients of another. Route has no response to change,
// so use [NewHandler] if such a route, or the one that answers instead, does not lead to a proxy.
//
// The error is [route.ErrNoRoute] or matches [rewrite.ErrRefused], and the request
// is then nil. Respond with the error's [Status].
//
// net/http removes the temporary files of an upload only for its own request. A proxy makes none,
// but before you pass the copy, out, to a handler that may parse a multipart form, write:
//
//	defer func() {
//		if out.MultipartForm != nil && out.MultipartForm != r.MultipartForm {
//			out.MultipartForm.RemoveAll()
//		}
//	}()
//
// Route is safe for concurrent use. It allocates once for the copy, once more to
// decode a new path that has escapes, for the names of the headers that it has asked about,
// and otherwise only as the rules do without a [rewrite.Scratch].
func Route[T any](t *route.Table[T], rules func(T) *rewrite.Program, in *rewrite.Input, r *http.Request) (T, *http.Request, error) {
	return RouteWithPattern(t, rules, nil, in, r)
}

// RouteWithPattern is like [Route], but also records the route that matched, as [http.ServeMux]
// does. pattern returns the Pattern under which a value was added to t. If it is nil, nothing
// is recorded. As after Route, the caller has to remove the files of an upload.
//
// [http.Request.Pattern] becomes the pattern's host and path, such as /users/{id}, and
// [http.Request.PathValue] returns the parameters of a [route.Template] or the named groups of a
// [route.Regex] or [route.RegexFirst], decoded. They come from the path that matched, which is the
// one after the BeforeLocation rules and before all others.
//
// Do not trust a value as the name of a file. It can contain a slash, and a group can be "..", as that
// of /(?P<name>[^/]+)-[0-9]+ is for /..-1. A group that takes no part in the match is empty, and
// one that begins or ends inside an escape has the digits or the "%" of that escape as they are.
// An expression that matches every path refuses none, so its groups are empty if finding them takes
// far more than its budget. That never happens to a simple one such as /(?P<rest>.*).
//
// Like ServeMux, it sets both in r itself as well as in the copy, because middleware such as
// OpenTelemetry's reads the pattern from the request that it has passed on. It does so as soon as
// it has found the route, even if the route's rules then refuse the URL.
//
// Unlike a nested ServeMux, it keeps the path values that an outer ServeMux has set, and replaces
// only those with the same name. PathValue can therefore return a value that the route lacks. A named
// group replaces the outer value as a parameter does, so give groups names that the outer mux does not use.
//
// A pattern with a host costs one more allocation. The parameters cost two for their map, and one
// for each value with an escape. An expression with named groups is matched a second time, which
// usually costs one more. Other routes do not pay for that.
func RouteWithPattern[T any](
	t *route.Table[T], rules func(T) *rewrite.Program, pattern func(T) route.Pattern, in *rewrite.Input, r *http.Request,
) (_ T, _ *http.Request, err error) {
	var none T
	defer func() {
		if err != nil && err != route.ErrNoRoute { // after a miss, the caller may try another handler
			notes.Fail(r, err)
		}
	}()
	client, err := rewritehttp.URL(r)
	if err != nil {
		return none, nil, err
	}
	if err := in.Clean(&client, nil); err != nil {
		return none, nil, err
	}
	u := client
	u.Scheme = schemeOfClient(r, &client)
	routed := u
	watched := watch(r)
	first := notes.Run{Hook: rewrite.BeforeLocation, Input: u}
	value, result, err := t.Route(&u, watched, func(matched T) *rewrite.Program {
		if rules != nil {
			first.Program = rules(matched)
		}
		return first.Program
	}, nil)
	asked := watched.finish()
	if first.Program != nil && (err != nil || result.Changed() != 0) {
		notes.Edit(r, first.AddTo)
	}
	if err != nil {
		return none, nil, err
	}
	if pattern != nil {
		p := pattern(value)
		r.Pattern = p.Host + cmp.Or(p.Path, "/")
		setPathValues(r, t, &p, u.Path)
	}
	var program *rewrite.Program
	if rules != nil {
		program = rules(value)
		after, err := notes.Apply(r, program, rewrite.AfterLocation, &u)
		if err != nil {
			return none, nil, err
		}
		result = result.Then(after)
	}
	if result.Changed()&rewrite.SchemeChanged == 0 {
		u.Scheme = client.Scheme // a Record has the connection's, and finds out about a balancer itself
	}
	own := &router[T]{table: t, rules: rules, routed: routed, asked: asked}
	own.record.Router, own.record.Program, own.record.Hook = own, program, rewrite.AfterLocation
	return value, own.record.Copy(r, &httpcopy.Change{Before: client, After: u, Result: result}, ""), nil
}

// schemeOfClient returns the scheme by which r is routed, which behind [rewritehttp.TrustHTTPS] need not be
// that of its URL u.
func schemeOfClient(r *http.Request, u *rewrite.URL) string {
	if r.TLS == nil && httpcopy.TrustsHTTPS(r.Context()) {
		return "https"
	}
	return u.Scheme
}

// Status returns the status with which a proxy answers err: 404 if there is no
// route, 400 if the URL or its rewrite was refused, and 502 for anything else.
// Use it in the ErrorHandler of an httputil.ReverseProxy that you build by hand too, which gets the
// refusals of Forward rules among the failures of the backend.
//
// It does not know the errors of package split, which are the caller's to answer: with 500 if
// there is no backend or an invalid one, and as the last attempt failed if a retry finds none.
func Status(err error) int {
	switch {
	case errors.Is(err, route.ErrNoRoute):
		return http.StatusNotFound
	case errors.Is(err, rewrite.ErrRefused):
		return http.StatusBadRequest
	}
	return http.StatusBadGateway
}
