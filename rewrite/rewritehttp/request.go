package rewritehttp

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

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
	u.Host, u.Path = host(r), escapedPath(r.URL, r.RequestURI)
	u.RawQuery, u.ForceQuery = r.URL.RawQuery, r.URL.ForceQuery
	return nil
}

// host returns the host that net/http would send for r.
func host(r *http.Request) string {
	if r.Host == "" {
		return r.URL.Host
	}
	return r.Host
}

// With returns a shallow copy of r with the URL u, which must be clean. Like
// http.StripPrefix, it copies only the request and its URL, in two allocations,
// and keeps RequestURI. The copy has a derived context that [SetUpstream] uses.
//
// It sets Host, URL.RawQuery, and URL.Path and URL.RawPath so that EscapedPath
// returns u.Path. If the query changes, a parsed Form is discarded. u.Scheme is
// ignored, and URL.Scheme, URL.Host and URL.User are unchanged.
func With(r *http.Request, u rewrite.URL) *http.Request {
	d := &copyContext{Context: r.Context(), url: *r.URL}
	r = r.WithContext(d)
	r.URL = &d.url
	setURL(r, &u, "")
	return r
}

// Apply runs the rules of p for hook h on r in place, setting the same fields
// as [With]. The caller must own r and r.URL, as it does ProxyRequest.Out. On
// error r is unchanged. It does nothing if p is nil or has no rules for h.
//
// The URL must already have passed Input.Clean. Note that httputil drops
// unparsable query parameters from Out; to keep them, rewrite the URL of In and
// use With.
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
	if d := copyContextOf(r); d != nil && &d.url != r.URL && touched&rewrite.QueryChanged != 0 {
		// r is somebody's copy of a request that With made, such as Out. From
		// now on its query is its own, and SetUpstream must be able to tell.
		*r = *With(r, u)
	} else if res.Changed() != 0 {
		setURL(r, &u, "")
	}
	return res, nil
}

// setURL sets the Host header, path and query of r. It does not change the
// address to which r is sent. oldPath is empty, or the escaped path of r if u is known
// to be clean.
func setURL(r *http.Request, u *rewrite.URL, oldPath string) {
	if u.Host != host(r) {
		r.Host = u.Host
	}
	if !cutPath(r.URL, oldPath, u.Path) {
		setPath(r.URL, u.Path)
	}
	if r.URL.RawQuery != u.RawQuery {
		r.URL.RawQuery = u.RawQuery
		r.Form = nil
	}
	r.URL.ForceQuery = u.ForceQuery
}

// A copyContext is the context of a request made by With. SetUpstream uses it to
// recognize the request and its copies. It holds the request's URL to save an
// allocation.
type copyContext struct {
	context.Context
	url url.URL
}

// String keeps a handler that logs its context from logging the request and its headers.
func (d *copyContext) String() string { return fmt.Sprint(d.Context) + ".WithValue(rewritehttp)" }

type copyKey struct{}

func (d *copyContext) Value(key any) any {
	if key == (copyKey{}) {
		return d
	}
	return d.Context.Value(key)
}

// copyContextOf returns the context from the latest With that r went through, or
// nil.
func copyContextOf(r *http.Request) *copyContext {
	d, _ := r.Context().Value(copyKey{}).(*copyContext)
	return d
}
