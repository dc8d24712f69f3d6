package httpcopy

// Copies that are made by a handler that maps the response back itself.

import (
	"cmp"
	"net/http"
	"sync/atomic"

	"github.com/readdress/readdress/rewrite"
)

// A Mount is the state of a request in rewritehttp.Handler. Its Record has no outer one, so its
// rewrite is not combined with the earlier ones, and can be undone alone.
type Mount struct {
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

// Copy is [Record.Copy] for the Record of m.
func (m *Mount) Copy(r *http.Request, c *Change, oldPath string) *http.Request {
	m.NewHost, m.Original, m.Record.mount = c.After.Host, r, m
	if r.URL.Scheme == "https" { // an earlier rule may have changed the host by which that is recognized
		earlier := RecordOf(r)
		m.Record.hadHTTPS = earlier != nil && earlier.hadHTTPS
	}
	return m.Record.Copy(r, c, oldPath)
}

// Earlier returns the latest Record before m, or nil. m may be nil.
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

// IsLatestRewrite reports whether no rules but those of m, and those of the hook Forward, have led to rec.
func (m *Mount) IsLatestRewrite(rec *Record) bool {
	for rec != nil && rec.isForward {
		rec = rec.Outer()
	}
	return rec == &m.Record
}

// SentURL returns the URL in the client's request line, which outer handlers may have rewritten since.
// Without a request line, it returns the URL that r had in front of all mounts.
func SentURL(r *http.Request) rewrite.URL {
	r = beforeMounts(r)
	u, _ := rewrite.ParseTarget("", "", cmp.Or(r.RequestURI, r.URL.RequestURI())) // it has been accepted before
	return u
}

// URLForRedirect is like SentURL, but its query is the client's even under CGI, FastCGI and Lambda, which
// leave RequestURI empty. An outer rule may have added a secret, which a Location must not show.
//
// A guard cannot rely on that query, because r may merely share the context of the recorded request.
func URLForRedirect(r *http.Request) rewrite.URL {
	u, first := SentURL(r), RecordOf(r).First()
	if first != nil && first.request.RequestURI == "" && beforeMounts(r).RequestURI == "" {
		u.RawQuery, u.ForceQuery = first.Client.RawQuery, first.Client.ForceQuery
	}
	return u
}

func beforeMounts(r *http.Request) *http.Request {
	for m := RecordOf(r).Mount(); m != nil; m = m.Earlier().Mount() {
		r = m.Original
	}
	return r
}
