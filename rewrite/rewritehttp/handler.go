package rewritehttp

// Rewriting a request and mapping its response back, in one handler.

import (
	"maps"
	"net/http"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/httpedit"
	"github.com/readdress/readdress/internal/serve/nilcheck"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/rewrite"
)

// Handler returns a handler that cleans each request's URL with in, applies the BeforeLocation and
// AfterLocation rules of p, passes a rewritten copy of the request to next, and maps the response back
// as a [ResponseWriter] does. more names further headers to map, as for [ModifyResponse]. For one
// fixed prefix, use [Mount].
//
// next finds the new URL in RequestURI as well as in URL. It does not see X-Forwarded-Prefix in any
// spelling, because frameworks would put that into their redirects. The caller's header is not
// changed. Refused URLs, uploads and the request's Pattern are treated as by [Middleware].
//
// Only p and in may be nil, which means no rules and the default Input. Handler panics if next is nil.
//
// # Mapping back
//
// A Handler undoes only its own rewrite, as it has recorded it. Handlers can therefore be nested,
// and are not disturbed by rules outside them, or by a handler that changes its URL. What a
// Middleware or http.StripPrefix outside it has changed stays changed, so make those Handlers too if
// clients must not see their paths or hosts.
//
// There is one exception, so that Handler(nil, nil, proxy) changes no response. A [NewProxy] looks through a Handler without
// a program, or a Mount at the root, that stands directly between it and an earlier rewrite. It then undoes that rewrite and
// honors a [Public] outside, as it would without the Handler. It does not look through if the path has changed since
// that rewrite, if [TrustHTTPS] has believed the request only since then, or if a Public stands between the Handler and the proxy.
//
// A Location that equals the request's Referer is left alone if it already lies below the [Prefix], or begins with
// the same segment as the client's path. If it has a host, its query and fragment may differ from the Referer's.
// An http or https Location with an empty host, such as https:///login, gets the client's host, because
// a browser would take its first segment for one.
//
// next may be a [NewProxy], which runs the Forward rules of p, and whose responses are mapped once. Through the
// Handler, a proxy anywhere behind it can drop a client that has fallen silent.
//
// If a middleware has preset a Content-Type and a backend sends one too, the Handler keeps only the backend's, which
// is the last line. It keeps the first instead if that only adds parameters to the last, such as a charset, or if the last is empty.
//
// If next panics with [http.ErrAbortHandler], as a proxy does when its backend breaks off, the Handler resets the
// connection of an HTTP/1.0 client, which could otherwise take the part for the whole. It does the same for a request
// with an Expect header, for whose body the server would wait.
//
// It may also be an [httputil.ReverseProxy] of your own. If that calls [SetUpstream], the backend's address and
// base path are mapped back too. So is the client's host name with the backend's scheme and port, of
// which nginx builds its redirects, unless that port is 80 or 443. Such a proxy needs [ModifyResponse] only
// if it takes uploads, finds its backend in another way, runs Forward rules, adjusts the mapping, is chosen by
// a header in routehttp.Route, or gets cookies with an upgrade, whose header it writes itself. The Handler then
// leaves the backend's headers to that function.
//
// A backend that adds the prefix itself, as after [SetForwarded], would get it twice. See [Public].
// If next mirrors requests through a proxy, heed the warning on that at [Mount].
//
// [httputil.ReverseProxy]: https://pkg.go.dev/net/http/httputil#ReverseProxy
func Handler(p *rewrite.Program, in *rewrite.Input, next http.Handler, more ...string) http.Handler {
	refuseNil("Handler", next)
	headers := mappedHeaders(more)
	serve := func(w http.ResponseWriter, r *http.Request) {
		var c Change
		oldPath, err := c.compute(p, rewrite.BeforeLocation, in, r)
		if err == nil {
			err = c.then(p, rewrite.AfterLocation, r)
		}
		if err != nil {
			notes.Refuse(w, r, err)
			return
		}
		x := new(exchange)
		x.mount.Record.Program, x.mount.Record.Hook = p, rewrite.AfterLocation
		rewritten := x.begin(w, r, &c, oldPath, headers)
		defer x.mount.Loan.End(r)
		defer httpcopy.Release(rewritten, r, r.MultipartForm)
		defer x.writer.Finish()
		next.ServeHTTP(&x.writer, rewritten)
	}
	return &httpcopy.Passage{HandlerFunc: serve, Next: next, Touches: p.Touches(rewrite.BeforeLocation) | p.Touches(rewrite.AfterLocation)}
}

// then adds the rules of another hook to c.
func (c *Change) then(p *rewrite.Program, h rewrite.Hook, r *http.Request) error {
	result, err := notes.Apply(r, p, h, &c.After)
	c.Result = c.Result.Then(result)
	return err
}

// An exchange has all that a Handler needs for one request, in one allocation.
type exchange struct {
	mount  httpcopy.Mount
	writer ResponseWriter
}

// begin records a change to r, and returns the request for the next handler.
func (x *exchange) begin(w http.ResponseWriter, r *http.Request, c *Change, oldPath string, headers *headerList) *http.Request {
	rewritten := x.mount.Copy(r, (*httpcopy.Change)(c), oldPath)
	rewritten.RequestURI = requestURI(&c.After, r.RequestURI)
	if httpcopy.ClaimsHTTPS(r) { // without the request line, it would look like the word of a middleware
		rewritten.URL.Scheme, rewritten.URL.Host = "", ""
	}
	x.readHeader(rewritten)

	x.mount.Loan.Begin(w)
	x.writer.w, x.writer.headers = w, headers
	x.writer.begin(x)
	return rewritten
}

func (x *exchange) inverse() rewrite.Inverse { return inverseOfMount(&x.mount, x.mount.Hop()) }

// finish makes no Inverse if a proxy has mapped everything, because after a template that would replay the rules again.
func (x *exchange) finish(w *ResponseWriter) {
	header := w.Header()
	httpedit.KeepOneContentType(header)
	if w.headers.anyIn(header, &x.mount.Record) {
		w.mapHeader(inMount, x.inverse)
	}
}

// requestURI returns the path and query of u. They are usually the end of old, which saves an allocation.
func requestURI(u *rewrite.URL, old string) string {
	mark := ""
	if u.RawQuery != "" || u.ForceQuery {
		mark = "?"
	}
	query := len(old) - len(u.RawQuery)
	pathEnd := query - len(mark)
	path := pathEnd - len(u.Path)
	if path >= 0 && old[path:pathEnd] == u.Path && old[pathEnd:query] == mark && old[query:] == u.RawQuery {
		return old[path:]
	}
	return u.Path + mark + u.RawQuery
}

// readHeader notes the Referer of r. If r has X-Forwarded-Prefix, it gets a header of its own without that.
// The name has too many spellings to look each of them up.
func (x *exchange) readHeader(r *http.Request) {
	hasPrefix := false
	for name, values := range r.Header {
		switch {
		case len(name) == len(forwardedPrefix):
			hasPrefix = hasPrefix || isAliasOf(name, forwardedPrefix)
		case name == "Referer" && len(values) > 0:
			x.mount.Referer = values[0]
		}
	}
	if hasPrefix {
		r.Header = maps.Clone(r.Header)
		maps.DeleteFunc(r.Header, func(name string, _ []string) bool { return isAliasOf(name, forwardedPrefix) })
	}
}

// refuseNil panics when a handler is set up, and not at its first request.
func refuseNil(function string, next http.Handler) {
	if nilcheck.IsNil(next) {
		panic("rewritehttp: " + function + ": the handler is nil")
	}
}
