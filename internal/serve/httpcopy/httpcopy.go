// Package httpcopy gives an http.Request, or a copy of it, a rewritten URL. Packages rewritehttp and
// routehttp share it, so that each can make its copy in one allocation.
//
// What is known about a request travels in its context, under seven keys:
//
//   - copyKey finds the latest copy, whether or not that remembers its rewrite.
//   - recordKey finds the latest [Record], which leads to the earlier ones and to their Mounts.
//   - proxiedKey finds the [Proxied] of a request that rewritehttp.NewProxy has prepared.
//   - forward.LoanKey finds the writer that a Mount or a [LoanContext] has lent to the proxies behind it.
//   - [DestinationKey] has the values of Destination that the first Record of a COPY or MOVE has seen.
//   - trustKey is there if rewritehttp.TrustHTTPS has believed the request.
//   - publicKindsKey has the [Kinds] of rewritehttp.Public. They are meant for the mounts around
//     that handler, so a Mount inside it hides them.
package httpcopy

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/readdress/readdress/rewrite"
)

// Host returns the host that net/http would send for r.
func Host(r *http.Request) string {
	if r.Host == "" {
		return r.URL.Host
	}
	return r.Host
}

// With implements rewritehttp.With.
func With(r *http.Request, u *rewrite.URL) *http.Request {
	d := &copyContext{Context: r.Context(), url: *r.URL}
	r = r.WithContext(d)
	r.URL = &d.url
	SetURL(r, u, "")
	return r
}

// SetURL sets the Host header, path and query of r. It does not change the
// address to which r is sent. oldPath is empty, or the escaped path of r if u is known
// to be clean.
func SetURL(r *http.Request, u *rewrite.URL, oldPath string) {
	if u.Host != Host(r) {
		r.Host = u.Host
	}
	if !cutPath(r.URL, oldPath, u.Path) {
		SetPath(r.URL, u.Path)
	}
	if r.URL.RawQuery != u.RawQuery {
		r.URL.RawQuery = u.RawQuery
		r.Form = nil
		RefreshQuery(r)
	}
	r.URL.ForceQuery = u.ForceQuery
}

// HasParsedForm reports whether a handler has parsed the form of r or only its query, even if SetURL has
// since discarded Form.
func HasParsedForm(r *http.Request) bool {
	return r.Form != nil || r.PostForm != nil || hasParsedQuery(r)
}

// A copyContext is the context of a request made by this package, by which it
// recognizes the request and its copies. It holds the request's URL to save an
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

// copyContextOf returns the context from the latest copy that r went through, or
// nil.
func copyContextOf(r *http.Request) *copyContext {
	d, _ := r.Context().Value(copyKey{}).(*copyContext)
	return d
}

// IsCopyOfCopy reports whether r descends from a copy that this package made, but has a URL of its own.
func IsCopyOfCopy(r *http.Request) bool {
	d := copyContextOf(r)
	return d != nil && &d.url != r.URL
}

// FromSameCopy reports whether a and b descend from one copy that this package made, and from no later one.
func FromSameCopy(a, b *http.Request) bool {
	d := copyContextOf(a)
	return d != nil && d == copyContextOf(b)
}
