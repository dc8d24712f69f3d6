package rewritehttp

// Saying that a handler writes the client's own paths.

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// Public returns a handler that tells the enclosing mounts that next writes paths as the client sees
// them, so that they get no prefix. That suits a login that returns to next=/app/cart, and a redirect to a
// sibling of the mount. It also suits a proxy whose backend expects /cart but writes /app/cart. Other backends
// that know their prefix need no mount at all, so see how to [choose a handler].
//
// Wrap single handlers and not a router, whose own redirects need the prefix. next has to write every path
// whole, as in Prefix(r) + "/login", because http.Redirect resolves a relative one against the path without
// the prefix. Public does not validate a return address: next has to check one that comes from the client.
//
// kinds says which paths stay as they are written. Without any, it is MapLocation.
//
//   - [rewrite.MapLocation] stands for Location, and for the other headers with URLs
//     that a mount or [ModifyResponse] maps. It also stands for a cookie's Path that is the [Prefix] or
//     lies below it. Any other Path, such as /, gets the prefix, so that other applications do not get the cookie.
//   - [rewrite.MapCookiePath] stands for the Path of all cookies. A handler outside Public then cannot
//     delete such a cookie with the same Path, since its own gets the prefix.
//
// Schemes, hosts and cookie domains are still mapped, and explicit mappings still apply. A value from a
// middleware outside Public, such as the cookie of a session, is mapped as usual. So is one of next if such
// a middleware changes its host or path, or copies it to another header. Cookies are told apart by their
// name and Path.
//
// ModifyResponse and a [ResponseWriter] keep the paths too if they use the function [Inverse], but not with
// [Change.Inverse]. A mount inside Public adds its own prefix. [Prefix] and [SetForwarded] are not affected.
// With MapLocation, a [NewProxy] tells its backend the prefix in X-Forwarded-Prefix.
// Outside a [Mount] or [Handler], as behind [Middleware] alone, Public changes nothing in the response.
//
// next gets a writer that supports what a ResponseWriter does. When it returns, the original request gets
// the Pattern that it has set, and the temporary files of an upload are removed.
//
// Public panics if next is nil, or if it is given another kind.
//
// [choose a handler]: https://github.com/readdress/readdress/blob/main/docs/proxies.md#choose-a-handler
func Public(next http.Handler, kinds ...rewrite.MappingKind) http.Handler {
	if next == nil {
		panic("rewritehttp: Public: the handler is nil")
	}
	if len(kinds) == 0 {
		kinds = []rewrite.MappingKind{rewrite.MapLocation}
	}
	for _, kind := range kinds {
		if kind != rewrite.MapLocation && kind != rewrite.MapCookiePath {
			panic(fmt.Sprintf("rewritehttp: Public: the kind %v has no path: pass MapLocation or MapCookiePath", kind))
		}
	}
	return &public{next, httpcopy.KindsOf(kinds)}
}

type public struct {
	next  http.Handler
	kinds httpcopy.Kinds
}

func (p *public) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	record := httpcopy.RecordOf(r)
	if record.Mount() == nil {
		defer httpcopy.ReleaseUnchanged(r, r, r.MultipartForm)
		p.next.ServeHTTP(w, r)
		return
	}
	x := &publicExchange{record: record, kinds: p.kinds}
	if len(w.Header()) > 0 {
		x.outer = w.Header().Clone()
	}
	x.writer.w, x.writer.finisher, x.writer.headers = w, x, &noHeaders
	passed := httpcopy.WithPublic(r, p.kinds)
	defer httpcopy.ReleaseUnchanged(passed, r, r.MultipartForm)
	defer x.writer.Finish()
	p.next.ServeHTTP(&x.writer, passed)
}

// noHeaders is the list of a writer that maps none itself.
var noHeaders headerList

// A publicExchange is the state of one request in Public.
type publicExchange struct {
	writer ResponseWriter
	record *httpcopy.Record
	kinds  httpcopy.Kinds
	outer  http.Header // the values that were there before the handler ran
}

// finish marks the values that the handler has written. Each outer writer has its own list of headers,
// so any value that may have a path counts.
func (x *publicExchange) finish(w *ResponseWriter) {
	marks := markReader{latest: x.record.Marks()}
	var results []httpcopy.Marked
	for name, values := range w.Header() {
		isKnown := slices.ContainsFunc(defaultHeaders, func(h mappedHeader) bool { return h.name == name })
		for _, value := range values {
			isPublic := x.kinds.Has(rewrite.MapLocation) && (isKnown || strings.Contains(value, "/"))
			if name == "Set-Cookie" {
				isPublic = hasPublicPath(value, x.kinds, x.record)
			}
			if isPublic && !slices.Contains(x.outer[name], value) {
				inrewrite.EditURLs(name, value, func(part, relations string) string {
					result := httpcopy.Marked{Header: name + pagingRelation(relations), From: part, To: part}
					result.Mark = marks.of(result.Header, part)
					result.Path = httpcopy.Finished
					results = append(results, result)
					return part
				})
			}
		}
	}
	if len(results) > 0 {
		x.record.AddMarks(results, "")
	}
}

// hasPublicPath reports whether a cookie from a handler behind rec has the client's Path already. An application that
// writes its prefix into redirects may write it there too, as Gitea does, or may leave the Path at /, as Flask does.
func hasPublicPath(cookie string, kinds httpcopy.Kinds, rec *httpcopy.Record) bool {
	return kinds.Has(rewrite.MapCookiePath) || kinds.Has(rewrite.MapLocation) && pathLiesBelow(inrewrite.CookieOf(cookie).Path, prefixOf(rec))
}
