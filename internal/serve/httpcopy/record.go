package httpcopy

// Copies of a request that remember their rewrite, so that the response can be mapped back.
//
// Each rewriting handler passes on a copy whose context is a Record, so nested handlers form a chain. An Inverse
// undoes the rewrite of one Record and those of the Records before it, which are called its outer ones. Only a mount,
// which is a handler that maps the response back itself, has no outer ones; see mount.go.

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/rewrite"
)

// A Change has the fields of rewritehttp.Change.
type Change struct {
	Before, After rewrite.URL
	Result        rewrite.Result
}

// A Record is the context of a copy that remembers its rewrite. Allocating is most of what a
// middleware costs, so it holds the request itself.
type Record struct {
	copyContext              // has the parent Context, and url, the URL of the copy
	request     http.Request // the copy

	// The caller may set these before it makes the copy.
	Router  rewrite.Router   // if it is nil, it becomes that of the outer Record
	Program *rewrite.Program // whose rules have run, or nil
	Hook    rewrite.Hook     // the last one of Program that has run

	FormWasParsed bool // before this rewrite, so a handler may have checked the form of the old query
	isForward     bool // the request was on its way to an upstream when it was copied
	hadHTTPSInURL bool // a middleware has signalled https in the URL, here or earlier; see scheme.go

	// Only these change once the copy has been made. They are atomic, because a handler behind
	// http.TimeoutHandler may still be mapping its header while an outer one reads them.
	hasSecureBackend atomic.Bool              // see SetSecureBackend
	marks            atomic.Pointer[MarkList] // only in the first Record; see marks.go

	mount   *Mount      // the latest one that the request went through, or nil
	Before  rewrite.URL // the input of this rewrite
	NewPath string      // its output; kept apart from the URL, which a handler may change
	Result  rewrite.Result
}

// A VaryingRouter is the Router of a Record whose route may have been chosen by the request's headers.
type VaryingRouter interface {
	// Vary returns the names of the headers on which the choice has depended.
	Vary() []string
}

// Copy returns a copy of r that has the URL c.After, and rec as its context. rewritehttp.WithInverse calls it.
// oldPath only saves work, and may be empty. Otherwise it is the escaped path of r, and c.After must be clean,
// as a URL is after rewrite.Input.Clean.
func (rec *Record) Copy(r *http.Request, c *Change, oldPath string) *http.Request {
	rec.Context, rec.url, rec.FormWasParsed = r.Context(), *r.URL, HasParsedForm(r)
	if IsCopyOrMove(r) && rec.Context.Value(DestinationKey{}) == nil { // the copy shares the header, which a handler may change
		rec.Context = context.WithValue(rec.Context, DestinationKey{}, slices.Clone(r.Header["Destination"]))
	}
	rec.Before, rec.NewPath, rec.Result = c.Before, c.After.Path, c.Result
	if outer := rec.Outer(); outer != nil {
		rec.inherit(outer)
	}
	// Once a proxy has pointed the URL at an upstream, an https in it says nothing about the client.
	namesUpstream := rec.isForward || r.URL.Host != "" && r.URL.Host != rec.Client().Host
	if !namesUpstream && hasHTTPSInURL(r) {
		rec.hadHTTPSInURL = true
	}
	rec.request = *r.WithContext(rec) // inlined, so this copy stays on the stack
	rec.request.URL = &rec.url
	SetURL(&rec.request, &c.After, oldPath)
	return &rec.request
}

// CopyForward is like Copy for a request that is about to be sent, whose URL names the upstream.
func (rec *Record) CopyForward(r *http.Request, c *Change) *http.Request {
	rec.isForward = true
	return rec.Copy(r, c, "")
}

// inherit gives rec what outer knows about the request.
func (rec *Record) inherit(outer *Record) {
	rec.mount, rec.hadHTTPSInURL = outer.mount, outer.hadHTTPSInURL
	rec.hasSecureBackend.Store(outer.HasSecureBackend())
	if rec.Router == nil {
		rec.Router = outer.Router
	}
}

func (rec *Record) previous() *Record { return recordIn(rec.Context) }

// Client returns the URL before the rewrites of rec and of its outer Records.
func (rec *Record) Client() rewrite.URL {
	if rec.mount != nil {
		return rec.mount.Record.Before
	}
	return rec.First().Before
}

// Outer returns the previous Record, or nil for the Record of a [Mount].
func (rec *Record) Outer() *Record {
	if rec.IsOfMount() {
		return nil
	}
	return rec.previous()
}

// All iterates over rec and all Records before it, even those past a Mount. rec may be nil.
func (rec *Record) All(yield func(*Record) bool) {
	for ; rec != nil; rec = rec.previous() {
		if !yield(rec) {
			return
		}
	}
}

// First returns the outermost of [Record.All], which has the URL that the client has sent.
func (rec *Record) First() (first *Record) {
	for record := range rec.All {
		first = record
	}
	return first
}

// Query returns the query of the copy that rec has made.
func (rec *Record) Query() string { return rec.url.RawQuery }

// OwnsURL reports whether r.URL is the very pointer that rec has given to a handler, and not a copy of that
// URL, such as a proxy or http.StripPrefix makes.
func (rec *Record) OwnsURL(r *http.Request) bool { return r.URL == &rec.url && !rec.isForward }

// IsCopyOrMove reports whether r has a method of WebDAV that takes a Destination. Some servers ignore its case.
func IsCopyOrMove(r *http.Request) bool {
	return len(r.Method) == len("COPY") && (strings.EqualFold(r.Method, "COPY") || strings.EqualFold(r.Method, "MOVE"))
}

type recordKey struct{}
type DestinationKey struct{} // see the package's comment

// Value implements context.Context.
func (rec *Record) Value(key any) any {
	switch {
	case key == recordKey{}:
		return rec
	case key == publicKindsKey{} && rec.IsOfMount(): // a rewritehttp.Public outside a mount does not apply inside it
		return nil
	case key == forward.LoanKey{} && rec.IsOfMount():
		return rec.mount.Loan.Outermost(rec.Context)
	}
	return rec.copyContext.Value(key)
}

// RecordOf returns the latest Record that r went through, or nil.
func RecordOf(r *http.Request) *Record { return recordIn(r.Context()) }

func recordIn(ctx context.Context) *Record {
	rec, _ := ctx.Value(recordKey{}).(*Record)
	return rec
}
