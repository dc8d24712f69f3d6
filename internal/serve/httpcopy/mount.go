package httpcopy

// Mounts: the handlers, rewritehttp.Handler and Mount, that map the response back themselves.
//
// Each rewrite leaves a Record in the request's context (see record.go). An Inverse normally undoes the
// rewrites before its Record too, but a mount undoes only its own. So there are
// two ways back along the Records: Record.Outer stops at a mount, and Mount.Earlier steps past it.
//
//	handler, outermost first   Record   Outer()   Mount()   Mount().Earlier()
//	Middleware                 a        nil       nil       nil
//	Mount                      b        nil       of b      a
//	Mount                      c        nil       of c      b
//	Middleware                 d        c         of c      b

import (
	"cmp"
	"net/http"
	"sync/atomic"

	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/rewrite"
)

// A Mount is the state of one request in a mount.
type Mount struct {
	Record   Record
	Original *http.Request // the request that the mount was given; Record has the rewritten copy

	// The Host after the rewrite, and the Referer. They are saved here, because the next handler may change
	// its request, even from another goroutine.
	NewHost, Referer string

	Loan forward.Loan // of the mount's writer

	hop atomic.Pointer[Hop]
}

// A Hop is where a request has been sent.
type Hop struct {
	Scheme, Address string
	Host            string // the Host header that was sent
	Base            string // the path that was put in front of the request's, or "/"
	Path            string // Base joined with the request's path

	looksThrough bool // the proxy has looked through the mount that has this Hop
}

// HasBase reports whether a path was put in front of the request's. h may be nil.
func (h *Hop) HasBase() bool { return h != nil && h.Base != "/" }

// SetHop records where rewritehttp.SetUpstream sends the request. Every proxy that shares the request's
// context overwrites the value, be it a retry or a mirror.
func (m *Mount) SetHop(h *Hop) { m.hop.Store(h) }

// Hop returns what SetHop was last given, or nil. m may be nil.
func (m *Mount) Hop() *Hop {
	if m == nil {
		return nil
	}
	return m.hop.Load()
}

// Copy is [Record.Copy] for the Record of m.
func (m *Mount) Copy(r *http.Request, c *Change, oldPath string) *http.Request {
	m.NewHost, m.Original, m.Record.mount = c.After.Host, r, m
	// A middleware can signal https with this scheme and the request's own host in r.URL (see scheme.go).
	// hasHTTPSInURL misses that signal once a rule has changed r.Host. The earlier Record has saved it, but
	// a mount inherits nothing from that Record, so the signal is taken over here.
	if r.URL.Scheme == "https" {
		earlier := RecordOf(r)
		m.Record.hadHTTPSInURL = earlier != nil && earlier.hadHTTPSInURL
	}
	return m.Record.Copy(r, c, oldPath)
}

// Earlier returns the latest Record before that of m, or nil. m may be nil.
func (m *Mount) Earlier() *Record {
	if m == nil {
		return nil
	}
	return m.Record.previous()
}

// Mount returns the latest Mount that the request of rec went through, or nil. rec may be nil.
func (rec *Record) Mount() *Mount {
	if rec == nil {
		return nil
	}
	return rec.mount
}

// IsOfMount reports whether rec is the Record of a Mount, and not that of a later rewrite.
func (rec *Record) IsOfMount() bool { return rec.mount != nil && rec == &rec.mount.Record }

// IsLatestRewrite reports whether rec is the Record of m, or follows it with nothing in between but the
// Forward rules that a proxy or transport has run. m may be nil.
func (m *Mount) IsLatestRewrite(rec *Record) bool {
	for rec != nil && rec.isForward {
		rec = rec.Outer()
	}
	return m != nil && rec == &m.Record
}

// SentURL returns the URL in the client's request line, which outer handlers may have rewritten since.
// Without a request line, it returns the URL that r had in front of all mounts.
func SentURL(r *http.Request) rewrite.URL {
	r = beforeMounts(r)
	u, _ := rewrite.ParseTarget("", "", cmp.Or(r.RequestURI, r.URL.RequestURI())) // it has been accepted before
	return u
}

// URLForRedirect is like SentURL, but its query is the client's even under CGI, FastCGI and Lambda, which
// leave RequestURI empty. There SentURL can return a rewritten query, with a secret that a rule has added and
// that a Location must not show. So this function takes the query from the first Record.
//
// An access check must not use the result. If r reuses the context of another request, the Record is that request's.
func URLForRedirect(r *http.Request) rewrite.URL {
	u, first := SentURL(r), RecordOf(r).First()
	if first != nil && first.request.RequestURI == "" && beforeMounts(r).RequestURI == "" {
		u.RawQuery, u.ForceQuery = first.Before.RawQuery, first.Before.ForceQuery
	}
	return u
}

// beforeMounts returns the request that the outermost mount was given, or r if there is no mount.
func beforeMounts(r *http.Request) *http.Request {
	for m := RecordOf(r).Mount(); m != nil; m = m.Earlier().Mount() {
		r = m.Original
	}
	return r
}
