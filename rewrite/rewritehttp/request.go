package rewritehttp

import (
	"net/http"
	"strings"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// URL returns the URL that the client requested, ready for Input.Clean. It
// returns ErrTarget for "*", CONNECT, an opaque URL, or any other target that
// is not a path or an absolute http or https URL.
//
//   - Scheme is "https" if r.TLS is set and "http" otherwise, whatever the
//     target claims. For a client request (empty RequestURI) it is
//     r.URL.Scheme.
//   - Host is r.Host, or r.URL.Host if that is empty.
//   - Path has the bytes of the request line, unless a handler such as
//     http.StripPrefix has changed r.URL. An empty path becomes "/".
//   - RawQuery and ForceQuery come from r.URL.
//
// The strings are shared with r. URL allocates only if a changed path needs
// escaping.
func URL(r *http.Request) (u rewrite.URL, err error) {
	err = readURL(r, &u)
	return u, err
}

// readURL is URL without the cost of copying the result. On error u is unchanged.
func readURL(r *http.Request, u *rewrite.URL) error {
	if r.URL == nil || r.URL.Opaque != "" || r.URL.Path == "*" || r.Method == http.MethodConnect {
		return rewrite.ErrTarget
	}
	if !strings.HasPrefix(r.RequestURI, "/") {
		if _, err := rewrite.ParseTarget("", "", r.RequestURI); err != nil {
			return err
		}
	}
	switch {
	case r.TLS != nil:
		u.Scheme = "https"
	case r.RequestURI == "":
		u.Scheme = r.URL.Scheme
	default:
		u.Scheme = "http"
	}
	u.Host, u.Path = httpcopy.Host(r), httpcopy.EscapedPath(r.URL, r.RequestURI)
	u.RawQuery, u.ForceQuery = r.URL.RawQuery, r.URL.ForceQuery
	return nil
}

// With returns a shallow copy of r with the URL u, which must be clean. Like
// http.StripPrefix, it copies only the request and its URL, in two allocations,
// and keeps RequestURI. The copy has a derived context that [SetUpstream] uses.
//
// It sets Host, URL.RawQuery, and URL.Path and URL.RawPath so that EscapedPath
// returns u.Path. If the query changes, a parsed Form is discarded. If your version
// of Go also keeps a parsed query in Request.Query, that is refreshed. u.Scheme is
// ignored, and URL.Scheme, URL.Host and URL.User are unchanged.
//
// net/http removes the temporary files of an upload only for its own request. Before you pass the
// copy, out, to a handler that may parse a multipart form, write:
//
//	defer func() {
//		if out.MultipartForm != nil && out.MultipartForm != r.MultipartForm {
//			out.MultipartForm.RemoveAll()
//		}
//	}()
func With(r *http.Request, u rewrite.URL) *http.Request {
	return httpcopy.With(r, &u)
}

// Apply runs the rules of p for hook h on r in place, setting the same fields
// as [With]. The caller must own r and r.URL, as it does ProxyRequest.Out. On
// error r is unchanged. It does nothing if p is nil or has no rules for h.
//
// Apply does not clean the URL, so trimming /api from /api/../admin leaves /../admin. For a client's
// request, use [Handler], or [Rewrite] to change it in place. Both clean the URL first. Call Apply
// only if the URL has already passed [rewrite.Input.Clean], as in the example.
//
// Note that httputil drops unparsable query parameters from Out; to keep them, rewrite the URL of In
// and use With.
//
// Apply allocates once per concatenated component and once to decode a path
// with escapes. Trimming or setting an unescaped path does not allocate.
func Apply(p *rewrite.Program, h rewrite.Hook, r *http.Request) (rewrite.Result, error) {
	touched := p.Touches(h)
	if touched == 0 {
		return rewrite.Result{}, nil
	}
	u, err := URL(r)
	if err != nil {
		return rewrite.Result{}, err
	}
	res, err := p.Apply(h, &u, nil)
	if err != nil {
		return rewrite.Result{}, err
	}
	if httpcopy.IsCopyOfCopy(r) && touched&rewrite.QueryChanged != 0 {
		// r is somebody's copy of a request that With made, such as Out. From
		// now on its query is its own, and SetUpstream must be able to tell.
		*r = *With(r, u)
	} else if res.Changed() != 0 {
		httpcopy.SetURL(r, &u, "")
	}
	return res, nil
}
