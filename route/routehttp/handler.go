package routehttp

// Serving a set of routes.

import (
	"net/http"
	"strings"

	"github.com/readdress/readdress/internal/httpcopy"
	"github.com/readdress/readdress/internal/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
)

// Options configures [NewHandler]. A nil or zero Options uses safe defaults.
type Options struct {
	// Input cleans each URL before it is routed. With [rewrite.KeepDotSegments], /x/../admin
	// is routed as a path below /x, so that no route can guard a handler that resolves it.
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
// Invalid routes, duplicates as in [route.Table.Conflicts], and nil handlers are reported in a
// [route.RouteErrors], by their indexes in routes. The handler then answers every request with 500,
// because the route that is missing might be a guard. Text such as /admin/* or /users/:id is valid
// but literal, as in a ServeMux. To find that, build a table of the routes and call [route.Table.Lint].
//
// The handler is safe for concurrent use. Later changes to opts or routes do not affect it.
//
// # Choosing a route
//
// As in an [http.ServeMux], a route for /admin/ can be a guard beside an open one for /:
//
//   - If no route of the request's host matches, wildcard hosts are tried, and then the routes without a host.
//   - A path that has "//" after cleaning is redirected to the one with single slashes. /admin is redirected
//     to /admin/, unless it has a route of its own. A regular expression counts as that if it does not
//     match /admin/ too. These redirects have the status 307, and keep the client's host, escapes and query.
//   - A literal segment matches however its punctuation is escaped, so /%40me/ and /@me/ are the same
//     pattern. Regular expressions and text beside a parameter, as in /{id}:cancel, match only their own spelling.
//   - A route for HEAD wins a tie with one for GET.
//   - If only other methods have a route, the answer is 405, with those methods in Allow.
//
// A URL that Input refuses gets 400, as does a request that is too much work for a regular
// expression. It reaches neither another route nor NotFound.
//
// Neither this handler nor a ServeMux takes %2F for a slash, but a file server does. If one is beside
// a guard, set [rewrite.Input].Strict, which refuses /admin%2Fsecret. A proxy belongs inside
// [rewritehttp.Mount] or [rewritehttp.Handler], which record what is needed to map its responses back.
//
// # Differences from ServeMux
//
//   - Dot-segments, invalid hosts and the method CONNECT get 400.
//   - Hosts are compared without their case, port and final dot, in patterns too.
//   - Patterns that overlap, such as /a/{x} and /{y}/b, are accepted.
//   - The path values of an outer ServeMux stay, unless the route has one of the same name.
//   - Escapes are never lost or doubled in a redirect, and a segment that is only %2F is no final slash.
//
// # The request
//
// The request's Pattern, such as "GET shop.example/users/{id}", and its path values are set in the
// caller's request. [RouteWithPattern] describes the values. A route with several methods gives
// Pattern that of the request.
//
// The request is copied only if cleaning changes its URL. When the route's handler returns or panics,
// the caller's request then gets the Pattern of the copy, and the files of an upload are removed.
//
// A request for a fixed path costs no allocation. Path values cost two for their map, and at most one for
// each value with an escape. Trying the path with a final slash or in another spelling costs one.
func NewHandler(opts *Options, routes ...route.Route[http.Handler]) (http.Handler, error) {
	if opts == nil {
		opts = new(Options)
	}
	set, err := newRouteSet(routes, opts.Table)
	if err != nil {
		return statusHandler(http.StatusInternalServerError), err
	}
	h := &handler{routes: set, notFound: http.NotFoundHandler()}
	if opts.Input != nil {
		h.input = *opts.Input
	}
	if !isNil(opts.NotFound) {
		h.notFound = opts.NotFound
	}
	return h, nil
}

func isNil(h http.Handler) bool {
	f, isFunc := h.(http.HandlerFunc)
	return h == nil || isFunc && f == nil
}

type handler struct {
	routes   *routeSet
	input    rewrite.Input
	notFound http.Handler
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	r.Pattern = ""
	u, err := rewritehttp.URL(r)
	if err != nil {
		refuse(w, err)
		return
	}
	oldPath, oldQuery := u.Path, u.RawQuery
	err = h.input.Clean(&u, nil)
	if err != nil {
		refuse(w, err)
		return
	}
	next, err := h.choose(r, &u)
	if err != nil {
		refuse(w, err)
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

// choose returns the handler for r, whose clean URL is u, and records the route in r. An error is a refusal.
func (h *handler) choose(r *http.Request, u *rewrite.URL) (http.Handler, error) {
	request := rewritehttp.Of(r)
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
		return h.chooseForMiss(u, request, m.others)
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
func (h *handler) chooseForMiss(u *rewrite.URL, request route.Request, others token.Methods) (http.Handler, error) {
	allowed, err := h.routes.allowedMethods(u, request, others)
	if err != nil {
		return nil, err
	}
	if allowed != "" {
		return allowOnly(allowed), nil
	}
	return h.notFound, nil
}

func refuse(w http.ResponseWriter, err error) { http.Error(w, err.Error(), http.StatusBadRequest) }

// A statusHandler answers with its status.
type statusHandler int

func (status statusHandler) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	http.Error(w, http.StatusText(int(status)), int(status))
}

// allowOnly answers 405. It is the value of the Allow header.
type allowOnly string

func (methods allowOnly) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Allow", string(methods))
	statusHandler(http.StatusMethodNotAllowed).ServeHTTP(w, r)
}

// redirectTo sends the client to another escaped path.
type redirectTo string

func (path redirectTo) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	target := httpcopy.SentURL(r)
	target.Path = string(path)
	w.Header().Set("Location", target.Location())
	w.WriteHeader(http.StatusTemporaryRedirect)
}
