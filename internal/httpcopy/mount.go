package httpcopy

// Copies that are made by a handler that maps the response back itself.

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"sync/atomic"

	"github.com/readdress/readdress/rewrite"
)

// A Mount is the state of a request in rewritehttp.Handler. It is the parent context of its Record,
// and hides the earlier Records. So its rewrite is not combined with theirs, and can be undone alone.
type Mount struct {
	context.Context
	Record   Record
	Original *http.Request // of which Record has the copy

	// The handler may change its request, even from another goroutine, so these are read beforehand.
	NewHost, Referer string

	upstream atomic.Pointer[Upstream]
}

// An Upstream is where a request has been sent.
type Upstream struct {
	Scheme, Address string
	Host            string // the header
	Base            string // the path that was put in front of the request's, or "/"
	Path            string // the result of that
}

// HasBase reports whether a path was put in front of the request's.
func (u *Upstream) HasBase() bool { return u.Base != "/" }

// SetUpstream records where rewritehttp.SetUpstream sends the request.
func (m *Mount) SetUpstream(u *Upstream) { m.upstream.Store(u) }

// Upstream returns what SetUpstream was last given, or nil. m may be nil.
func (m *Mount) Upstream() *Upstream {
	if m == nil {
		return nil
	}
	return m.upstream.Load()
}

// Copy is [Record.Copy] for the Record of m, whose Context has to be set.
func (m *Mount) Copy(r *http.Request, c *Change, oldPath string) *http.Request {
	m.NewHost, m.Original = c.After.Host, r
	var f flags
	if r.URL.Scheme == "https" { // an earlier rule may have changed the host by which that is recognized
		if earlier := m.Earlier(); earlier != nil && earlier.has(isBalanced) {
			f = isBalanced
		}
	}
	return m.Record.copyWith(m, f, r, c, oldPath)
}

type mountKey struct{}

// Value implements context.Context.
func (m *Mount) Value(key any) any {
	switch key.(type) {
	case recordKey, RouterKey, publicKey:
		return nil
	case mountKey:
		return m
	}
	return m.Context.Value(key)
}

// String keeps a handler that logs its context from logging the request and its headers.
func (m *Mount) String() string { return fmt.Sprint(m.Context) }

// Earlier returns the latest Record that m hides, or nil. m may be nil.
func (m *Mount) Earlier() *Record {
	if m == nil {
		return nil
	}
	return recordIn(m.Context)
}

// Mount returns the latest Mount that the request of w went through, or nil. w may be nil.
func (w *Record) Mount() *Mount {
	if w == nil {
		return nil
	}
	m, isParent := w.Context.(*Mount)
	if !isParent && w.has(isBehindMount) {
		m, _ = w.Context.Value(mountKey{}).(*Mount)
	}
	return m
}

// IsOfMount reports whether w is the Record of a Mount, and not that of a later rewrite.
func (w *Record) IsOfMount() bool {
	m := w.Mount()
	return m != nil && w == &m.Record
}

// IsLatestRewrite reports whether no rules but those of m, and those of the hook Forward, have led to w.
func (m *Mount) IsLatestRewrite(w *Record) bool {
	for w != nil && w.has(isForward) {
		w = w.Outer()
	}
	return w == &m.Record
}

// SentURL returns the URL in the client's request line, which outer handlers may have rewritten since.
// A redirect takes its query from there, because an outer rule may have added a secret.
func SentURL(r *http.Request) rewrite.URL {
	for m := RecordOf(r).Mount(); m != nil; m = m.Earlier().Mount() {
		r = m.Original
	}
	u, _ := rewrite.ParseTarget("", "", cmp.Or(r.RequestURI, r.URL.RequestURI())) // it has been accepted before
	return u
}
