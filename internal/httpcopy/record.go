package httpcopy

// Copies that remember their rewrite, so that the response can be mapped back.

import (
	"context"
	"net/http"
	"sync/atomic"

	"github.com/readdress/readdress/rewrite"
)

// A Change has the fields of rewritehttp.Change.
type Change struct {
	Before, After rewrite.URL
	Result        rewrite.Result
}

// A Record is the context of a copy that remembers its rewrite. Allocating is most of what a
// middleware costs, so it holds the request itself, and only as much of the client's URL as
// an inverse needs, which fits into the allocator's size class of 576 bytes.
type Record struct {
	copyContext
	request           http.Request
	host, path, query string // of the client
	details           atomic.Pointer[details]
	NewPath           string // kept apart from the URL, which a handler may change
	Result            rewrite.Result
}

// Copy implements rewritehttp.WithInverse in the memory of w, which becomes the context of the
// copy and derives from parent. It may modify c. oldPath is as for [SetURL].
func (w *Record) Copy(parent context.Context, r *http.Request, c *Change, oldPath string) *http.Request {
	return w.copyWith(parent, 0, r, c, oldPath)
}

// CopyForward is like Copy for a request that is about to be sent, whose URL names the upstream.
func (w *Record) CopyForward(r *http.Request, c *Change) *http.Request {
	return w.copyWith(r.Context(), isForward, r, c, "")
}

func (w *Record) copyWith(parent context.Context, f flags, r *http.Request, c *Change, oldPath string) *http.Request {
	if before := recordIn(parent); before != nil {
		if _, _, ok := c.Result.Splice(); !ok || c.Before.Path == EscapedPath(&before.url, "") {
			c.Result = before.Result.Then(c.Result)
		} else {
			c.Result = before.Result
		}
		c.Before = before.Client()
		f |= before.loadDetails().flags & (isBalanced | hasSecureBackend)
		if before.Mount() != nil {
			f |= isBehindMount
		}
	}
	namesUpstream := f&isForward != 0 || r.URL.Host != "" && r.URL.Host != c.Before.Host
	if !namesUpstream && hasHTTPSInURL(r) {
		f |= isBalanced
	}
	w.setDetails(c.Before.Scheme, f)
	w.Context = parent
	w.url = *r.URL
	w.host, w.path, w.query = c.Before.Host, c.Before.Path, c.Before.RawQuery
	w.NewPath, w.Result = c.After.Path, c.Result
	w.request = *r.WithContext(w) // inlined, so this copy stays on the stack
	r = &w.request
	r.URL = &w.url
	SetURL(r, &c.After, oldPath)
	return r
}

// Client returns the URL before the first rewrite.
func (w *Record) Client() rewrite.URL {
	return rewrite.URL{Scheme: w.loadDetails().scheme, Host: w.host, Path: w.path, RawQuery: w.query}
}

// Outer returns the Record that the request went through before w, or nil. It does not look past a [Mount].
func (w *Record) Outer() *Record { return recordIn(w.Context) }

// All iterates over w and all Records before it, even those past a Mount.
func (w *Record) All(yield func(*Record) bool) {
	for latest := w; latest != nil; latest = latest.Mount().Earlier() {
		for record := latest; record != nil; record = record.Outer() {
			if !yield(record) {
				return
			}
		}
	}
}

// First returns the outermost of [Record.All], which has the URL that the client has sent.
func (w *Record) First() (first *Record) {
	for record := range w.All {
		first = record
	}
	return first
}

// OwnsURL reports whether r has the very URL of the copy that w made for a handler.
func (w *Record) OwnsURL(r *http.Request) bool { return r.URL == &w.url && !w.has(isForward) }

type recordKey struct{}

// Value implements context.Context.
func (w *Record) Value(key any) any {
	if key == (recordKey{}) {
		return w
	}
	return w.copyContext.Value(key)
}

// RecordOf returns the latest Record that r went through, or nil.
func RecordOf(r *http.Request) *Record { return recordIn(r.Context()) }

func recordIn(ctx context.Context) *Record {
	w, _ := ctx.Value(recordKey{}).(*Record)
	return w
}

// RouterKey is the key under which a context has the rewrite.Router of its request.
type RouterKey struct{}
