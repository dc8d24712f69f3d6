package rewritehttp

import (
	"net/http"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/rewrite"
)

// Middleware returns a handler that cleans each request's URL with in, applies
// the rules of p for hook h, and passes a rewritten copy of the request to
// next. The copy is made by [WithInverse], so [ModifyResponse] works. To run
// two hooks, nest two handlers with BeforeLocation outermost. Forward is run by
// [NewProxy] or [Transport]. Rules of a hook that nothing runs have no effect, which
// [rewrite.Program.LintFor] reports.
//
// A rejected URL gets 400 Bad Request with the error text, and next is not
// called. A nil in uses safe defaults. If p is nil or has no rules for h, the
// URL is only cleaned.
//
// When next returns or panics, the temporary files of a multipart form that it has parsed in the
// copy are removed. A handler behind a further copy, such as that of http.StripPrefix or chi, has to
// remove its own, as it does without Middleware.
//
// If next has set the copy's Pattern and the original request has none, that gets the Pattern too,
// for tracing and metrics. As with net/http, next must therefore not change its request after it has
// returned, and as with a ServeMux, other goroutines must not copy the original in the meantime. Path
// values and parsed forms stay with the copy, which in turn gets only those request trailers that
// the client has announced.
//
// Code between two hooks should only read the URL, because a change of its own would not be mapped back.
//
// The response is not changed. To map its redirects and cookies back as well, use [Handler] or [Mount].
//
// The copy costs one allocation. Any single action adds at most one for its result,
// and a new path with escapes one more for its decoded form.
func Middleware(p *rewrite.Program, h rewrite.Hook, in *rewrite.Input, next http.Handler) http.Handler {
	refuseNil("Middleware", next)
	serve := func(w http.ResponseWriter, r *http.Request) {
		var c Change
		oldPath, err := c.compute(p, h, in, r)
		if err != nil {
			notes.Refuse(w, r, err)
			return
		}
		rec := &httpcopy.Record{Program: p, Hook: h}
		rewritten := rec.Copy(r, (*httpcopy.Change)(&c), oldPath)
		defer httpcopy.Release(rewritten, r, r.MultipartForm)
		next.ServeHTTP(w, rewritten)
	}
	if h == rewrite.Forward {
		return &httpcopy.Passage{HandlerFunc: serve, Next: next}
	}
	return &httpcopy.Passage{HandlerFunc: serve, Next: next, Touches: p.Touches(h)}
}

// Rewrite cleans and rewrites the URL as [Middleware] does, but changes r in
// place and leaves the response to the caller. It is for frameworks that have
// their own error handling, or that keep a pointer to the request. It sets the
// same fields as [With] and allocates like [Apply].
//
// An error matches [rewrite.ErrRefused] and leaves r unchanged; respond with
// 400 Bad Request.
//
// Rewrite records no inverse in the request's context, which [SetUpstream],
// [SetForwarded], [Inverse] and the Forward rules of [NewProxy] rely on. Use Middleware
// in front of an httputil.ReverseProxy.
func Rewrite(p *rewrite.Program, h rewrite.Hook, in *rewrite.Input, r *http.Request) (c Change, err error) {
	oldPath, err := c.compute(p, h, in, r)
	if err != nil {
		notes.Fail(r, err)
		return Change{}, err
	}
	httpcopy.SetURL(r, &c.After, oldPath)
	return c, nil
}

// A Change describes what [Rewrite] did to a request.
type Change struct {
	Before rewrite.URL // the client's URL, after cleaning
	After  rewrite.URL
	Result rewrite.Result
}

// Inverse returns the inverse of the change for a handler in the same process.
// An https URL stays https, unless a rule has set that scheme for the backend.
// For a backend with its own scheme or address, use [rewrite.NewInverse].
func (c Change) Inverse() rewrite.Inverse {
	v := rewrite.NewInverse(c.Before, c.After, c.Result)
	return inrewrite.WithExchange(v, inspect.Exchange{InProcess: c.After.Scheme == c.Before.Scheme})
}

// compute fills in c without modifying r. It returns the escaped path of r, for httpcopy.SetURL.
func (c *Change) compute(p *rewrite.Program, h rewrite.Hook, in *rewrite.Input, r *http.Request) (oldPath string, err error) {
	if err := readURL(r, &c.Before); err != nil {
		return "", err
	}
	oldPath = c.Before.Path
	if err := in.Clean(&c.Before, nil); err != nil {
		return "", err
	}
	c.After = c.Before
	c.Result, err = notes.Apply(r, p, h, &c.After)
	return oldPath, err
}

// A Request adapts an *http.Request to the Request interface of package route,
// for matching conditions. It does not copy or modify the request.
type Request struct{ r *http.Request }

// Of returns r as a Request. It does not allocate, nor does making an
// interface value of the result.
func Of(r *http.Request) Request { return Request{r} }

// Method returns the request's method; "GET" if it is empty, as net/http has it.
func (q Request) Method() string {
	if q.r.Method == "" {
		return http.MethodGet
	}
	return q.r.Method
}

// Header returns the value of the named header, ignoring case, and whether it
// is present. Repeated headers are joined with ", ", or "; " for Cookie (RFC
// 9110, section 5.2; RFC 9113, section 8.2.3). "Host" returns the request's
// Host. It allocates only to join values or canonicalize the name.
func (q Request) Header(name string) (string, bool) {
	name = http.CanonicalHeaderKey(name)
	if name == "Host" {
		return q.r.Host, q.r.Host != ""
	}
	if name == "Transfer-Encoding" && len(q.r.TransferEncoding) > 0 { // net/http moves it there
		return strings.Join(q.r.TransferEncoding, ", "), true
	}
	switch values := q.r.Header[name]; len(values) {
	case 0:
		return "", false
	case 1:
		return values[0], true
	default:
		sep := ", "
		if name == "Cookie" {
			sep = "; "
		}
		return strings.Join(values, sep), true
	}
}
