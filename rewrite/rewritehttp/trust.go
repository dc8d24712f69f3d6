package rewritehttp

// Saying that a client uses https, although its connection is plain.

import (
	"net/http"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/notes"
)

// TrustHTTPS returns a handler that tells next, through the request's context, that the client uses
// https if isHTTPS says so. It is for a plain listener behind a load balancer that ends TLS. Any client
// can send X-Forwarded-Proto, so let isHTTPS believe that header only if it comes from the balancer.
//
// Put it outside all mounts, rewrites and lists of redirects. Locations are then mapped back for a client
// that uses https, packages routehttp and redirecthttp match that scheme, and [SetForwarded] sends it. The
// request's URL and TLS fields are not changed, and [URL] still goes by the connection.
//
// [NewProxy] takes such a request for one from the balancer. It sends X-Forwarded-Proto: https, and appends
// to X-Forwarded-For instead of replacing it. It also passes on X-Real-IP and some other headers of balancers.
// So a client that isHTTPS believes can also claim any address. observehttp.Log has the end of that list too.
//
// When next returns, the original request gets the Pattern that next has set, and the temporary files of
// an upload are removed, as by [Middleware]. A request for which isHTTPS is true is copied, in one
// allocation, so outer handlers see neither the path values nor the parsed form of next.
//
// TrustHTTPS panics if an argument is nil.
func TrustHTTPS(next http.Handler, isHTTPS func(*http.Request) bool) http.Handler {
	if next == nil {
		panic("rewritehttp: TrustHTTPS: the handler is nil")
	}
	if isHTTPS == nil {
		panic("rewritehttp: TrustHTTPS: isHTTPS is nil: pass a function that recognizes the balancer's https requests")
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		passed := r
		if isHTTPS(r) {
			passed = httpcopy.WithTrustedHTTPS(r)
			notes.Balanced(r)
		}
		defer httpcopy.ReleaseUnchanged(passed, r, r.MultipartForm)
		next.ServeHTTP(w, passed)
	})
}
