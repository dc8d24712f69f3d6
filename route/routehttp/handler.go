package routehttp

// Serving a set of routes.

import (
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/httpedit"
	"github.com/readdress/readdress/internal/serve/nilcheck"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
)

// Options configures [NewHandler]. A nil or zero Options uses safe defaults.
type Options struct {
	// Input cleans each URL before it is routed. With [rewrite.KeepDotSegments], /x/../admin
	// is routed as a path below /x, so a handler that resolves the dots serves it past a route for /admin.
	Input *rewrite.Input
	// Table configures the table of the routes. Its TryNextHost is always set.
	Table route.Options
	// NotFound gets the cleaned request if that has no route with any method. If it is nil, the answer is 404.
	NotFound http.Handler
}

// NewHandler returns a handler that passes each request to the handler of its best route, in the
// order of package route. The routes can come from [On], or have any other type of path. Rules and
// proxies are a route's own handler:
//
//	routehttp.On("/app/", rewritehttp.Mount("/app", proxy))
//
// Invalid routes, duplicates as in [route.Table.Conflicts], nil handlers and the patterns of other routers,
// such as /admin/* and /users/:id, are reported in a [route.RouteErrors], by their indexes in routes. So is a
// [route.Regex] that always loses to a route of the same Priority which is no expression, such as one for /. The handler
// then answers every request with 500, because the missing route might have a login. For rarer mistakes, build a table
// of the routes, and call [route.Table.Lint] and [route.Table.Shadows]. Segments such as <id> and [id] are literal text.
//
// The handler is safe for concurrent use. Later changes to opts or routes do not affect it.
//
// # Choosing a route
//
// Routes are chosen as in an [http.ServeMux]:
//
//   - If no route of the request's host matches, wildcard hosts are tried, and then the routes without a host.
//   - A path that has "//" after cleaning is redirected to the one with single slashes. /admin is redirected
//     to /admin/, unless it has a route of its own. A regular expression causes no such redirect, so write
//     that route as /admin(/|$). Redirects have the status 307, and keep the client's host and query, and
//     the escapes of the cleaned path.
//   - A literal segment matches however its punctuation is escaped, so /%40me/ and /@me/ are the same
//     pattern. Regular expressions, text beside a parameter, as in /{id}:cancel, and the prefix of a
//     Mount match only their own spelling.
//   - A route for HEAD wins a tie with one for GET.
//   - If only other methods have a route, the answer is 405, with those methods in Allow.
//
// Unlike a parameter, a [route.RegexFirst] is tried before all patterns of [On]. So /[a-z]+/[^/]+$ takes
// /admin/users from a route for /admin/. Give the other routes that it overlaps a higher Priority.
//
// If a condition on a header or a cookie takes part in the choice, the response names that header in Vary, in
// one line with the names that it already has. That also holds for the route that answers instead. For that,
// the route's handler gets a ResponseWriter that supports what a [rewritehttp.ResponseWriter] does.
//
// A URL that Input refuses gets 400, as does a request that is too much work for a regular
// expression. It reaches neither another route nor NotFound.
//
// A route does not protect pages that the handler of an open route can serve too. A file server or the
// backend of a proxy may find them under /admin%2Fsecret or /Admin/, so put [rewritehttp.GuardExcept]
// or [rewritehttp.Guard] on every route to such a handler.
//
// A proxy other than [rewritehttp.NewProxy] belongs inside [rewritehttp.Mount] or [rewritehttp.Handler],
// which map its responses back.
//
// # Differences from ServeMux
//
//   - Dot-segments, other invalid URLs and the method CONNECT get 400. An empty path is served as /.
//   - An invalid Host gets 400 too. That includes a port alone, such as :8080, which a client
//     sends for a URL that was built from a listener's address.
//   - Hosts are compared without their case, port and final dot, in patterns too.
//   - Patterns that overlap are accepted, and the leftmost literal segment decides. So /pub/ gets
//     /pub/admin/, unless the route /{tenant}/admin/ has a higher Priority.
//   - Patterns with "?", "#", "//", a dot-segment, or a stray "%" or "}" are errors, and so are segments such
//     as * and :id. To match those as text, write %2A and %3Aid.
//   - The path values of an outer ServeMux stay, unless the route has one of the same name.
//   - %2F is never a slash. A ServeMux takes it for one if it is a whole segment, or if the path has a
//     byte such as "|".
//
// # The request
//
// The request's Pattern, such as "GET shop.example/users/{id}", and its path values are set in the
// caller's request. [RouteWithPattern] describes the values. If a route has several methods, Pattern
// names that of the request.
//
// If the request has path values already, it gets its own copy of them first. So the new ones do not show in
// a request of which it is a shallow copy, as outside a mount or an [http.TimeoutHandler].
//
// The request is copied only if cleaning changes its URL. When the route's handler returns or panics,
// the caller's request then gets the Pattern of the copy, and the copy's uploaded files are removed.
//
// A request for a fixed path costs no allocation. Up to eight path values cost two for their map, and at
// most one for each with an escape. Trying the path with a final slash or in another spelling costs one,
// and a choice that has depended on headers costs a few more for Vary.
func NewHandler(opts *Options, routes ...route.Route[http.Handler]) (http.Handler, error) {
	if opts == nil {
		opts = new(Options)
	}
	set, err := newRouteSet(routes, opts.Table)
	if err != nil {
		return unusable(err), err
	}
	h := &handler{routes: set, notFound: http.NotFoundHandler()}
	h.readsHeaders = slices.ContainsFunc(routes, func(r route.Route[http.Handler]) bool { return len(r.When.Headers)+len(r.When.Cookies) > 0 })
	h.readsScheme = slices.ContainsFunc(routes, func(r route.Route[http.Handler]) bool { return r.When.Scheme != "" })
	if opts.Input != nil {
		h.input = *opts.Input
	}
	if !nilcheck.IsNil(opts.NotFound) {
		h.notFound = httpcopy.LendToProxy(opts.NotFound)
	}
	return h, nil
}

type handler struct {
	routes       *routeSet
	input        rewrite.Input
	notFound     http.Handler
	readsHeaders bool // a route has a condition on a header or a cookie
	readsScheme  bool
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	r.Pattern = ""
	u, err := rewritehttp.URL(r)
	if err != nil {
		notes.Refuse(w, r, err)
		return
	}
	oldPath, oldQuery := u.Path, u.RawQuery
	err = h.input.Clean(&u, nil)
	if err != nil {
		notes.Refuse(w, r, err)
		return
	}
	if h.readsScheme {
		u.Scheme = schemeOfClient(r, &u)
	}
	next, asked, err := h.chooseAndWatch(r, &u)
	if len(asked) > 0 {
		varying := httpedit.NewVaryWriter(w, asked)
		defer varying.Edit()
		w = varying
	}
	if err != nil {
		notes.Refuse(w, r, err)
		return
	}
	if u.Path == oldPath && u.RawQuery == oldQuery && r.URL.Path != "" { // an empty path has been read as "/"
		next.ServeHTTP(w, r)
		return
	}
	cleaned := httpcopy.With(r, &u)
	defer httpcopy.ReleaseUnchanged(cleaned, r, r.MultipartForm)
	next.ServeHTTP(w, cleaned)
}

// chooseAndWatch is choose, and also returns the headers that the choice has depended on.
func (h *handler) chooseAndWatch(r *http.Request, u *rewrite.URL) (next http.Handler, asked []string, err error) {
	if !h.readsHeaders {
		next, err = h.choose(r, rewritehttp.Of(r), u)
		return next, nil, err
	}
	watched := watch(r)
	next, err = h.choose(r, watched, u)
	return next, watched.finish(), err
}

// choose returns the handler for r, whose clean URL is u, and records the route in r. The lookups read r
// through request. An error is a refusal.
func (h *handler) choose(r *http.Request, request route.Request, u *rewrite.URL) (http.Handler, error) {
	m, err := h.routes.resolve(u, request)
	needsMerging := (m.endpoint == nil || !m.endpoint.isWholeTemplate()) && strings.Contains(u.Path, "//")
	if needsMerging {
		u = new(h.merged(*u))
		m, err = h.routes.resolve(u, request)
	}
	if err != nil {
		return nil, err
	}
	if m.endpoint != nil {
		r.Pattern = m.endpoint.patternFor(request.Method())
	}
	switch {
	case m.needsSlash:
		return redirectTo(u.Path + "/"), nil
	case needsMerging:
		return redirectTo(u.Path), nil
	case m.endpoint == nil:
		return h.chooseForMiss(u, request, m.otherMethods)
	case !m.endpoint.hasValues:
	case m.endpoint.layout != nil && hasSameSegments(r, m.path):
		m.endpoint.layout.setPathValues(r)
	default:
		setPathValues(r, h.routes.table, &m.endpoint.pattern, m.path)
	}
	return m.endpoint.handler, nil
}

// merged returns a clean URL with single slashes.
func (h *handler) merged(u rewrite.URL) rewrite.URL {
	merging := h.input
	merging.MergeSlashes = true
	_ = merging.Clean(&u, nil) // the same checks have accepted it before
	return u
}

// chooseForMiss is choose for a request that has no route.
func (h *handler) chooseForMiss(u *rewrite.URL, request route.Request, otherMethods token.Methods) (http.Handler, error) {
	allowed, err := h.routes.allowedMethods(u, request, otherMethods)
	if err != nil {
		return nil, err
	}
	if allowed != "" {
		return allowOnly(allowed), nil
	}
	return h.notFound, nil
}

// unusable is the handler for routes that have an error.
func unusable(err error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		notes.Fail(r, err)
		http.Error(w, http.StatusText(http.StatusInternalServerError), http.StatusInternalServerError)
	})
}

// allowOnly answers 405. It is the value of the Allow header.
type allowOnly string

func (methods allowOnly) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Allow", string(methods))
	http.Error(w, http.StatusText(http.StatusMethodNotAllowed), http.StatusMethodNotAllowed)
}

// redirectTo sends the client to another escaped path.
type redirectTo string

func (path redirectTo) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	target := httpcopy.URLForRedirect(r)
	target.Path = string(path)
	w.Header().Set("Location", target.Location())
	w.WriteHeader(http.StatusTemporaryRedirect)
}
