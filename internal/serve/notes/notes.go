// Package notes carries what our handlers know about a request to the observehttp.Handler around them.
//
// That handler puts [Notes] into the request's context. Without them, everything here does nothing and allocates
// nothing. Looking them up still walks the context, so a handler does that only if it has something to note.
//
// Up to three parts see one attempt to reach a server: a pool, a proxy of NewProxy, and a ProxyTransport. A caller can
// do without any of them, so each calls [Begin] and [End]. The first call of each counts, and the others find its [Try].
package notes

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// Facts are what has been noted about one request.
type Facts struct {
	Pattern        string // as an observehttp.Handler further in has found it
	ForwardedFor   string // the end of that header, if a trusted balancer has sent it
	Redirect       int    // the index of the rule, or -1
	Checks, Passes int    // how many guards have called their check, and how many of those have passed the request on
	Version        string // the last one that a pool has chosen
	Runs           []Run
	Tries          []*Try // the last maxTries
	Err            error
	Break          error // why an exchange of a proxy has ended early, which explains a response that has broken off
}

const maxTries = 64

// A Run is a hook that has changed or refused a URL.
type Run struct {
	Program *rewrite.Program
	Hook    rewrite.Hook
	Input   rewrite.URL
}

// A Try is one attempt.
type Try struct {
	Version      string
	URL          *url.URL // nil before the request is ready to be sent, or if it was refused
	Began, Ended time.Time
	Status       int
	Err          error
}

// Notes collect the Facts for one observehttp.Handler. They have a lock, because a handler behind
// http.TimeoutHandler goes on noting while they are read. Nested Handlers share it, as they share each Try.
type Notes struct {
	outer *Notes // those of the next Handler further out, or nil
	lock  *sync.Mutex
	own   sync.Mutex
	facts Facts
}

type notesKey struct{}
type tryKey struct{}

// Open returns a context under which handlers write to n.
func (n *Notes) Open(ctx context.Context) context.Context {
	n.outer, n.lock, n.facts.Redirect = of(ctx), &n.own, -1
	if n.outer != nil {
		n.lock = n.outer.lock
	}
	return context.WithValue(ctx, notesKey{}, n)
}

func of(ctx context.Context) *Notes {
	n, _ := ctx.Value(notesKey{}).(*Notes)
	return n
}

// Locked calls use under the lock.
func (n *Notes) Locked(use func(*Facts)) {
	n.lock.Lock()
	defer n.lock.Unlock()
	use(&n.facts)
}

// Edit changes the Facts of each Handler around r, under the lock.
func Edit(r *http.Request, change func(*Facts)) {
	if n := of(r.Context()); n != nil {
		n.Locked(func(*Facts) { n.editAll(change) })
	}
}

func (n *Notes) editAll(change func(*Facts)) {
	for ; n != nil; n = n.outer {
		change(&n.facts)
	}
}

// Balanced notes that r comes from a trusted balancer, unless that is known. Balancers append to X-Forwarded-For,
// so its end is the part that a client can neither forge nor push out.
func Balanced(r *http.Request) {
	Edit(r, func(f *Facts) {
		list := strings.Join(r.Header["X-Forwarded-For"], ", ")
		f.ForwardedFor = cmp.Or(f.ForwardedFor, list[max(len(list)-256, 0):])
	})
}

// Apply is Program.Apply on a URL of r. It notes the run if that has changed or refused the URL.
func Apply(r *http.Request, p *rewrite.Program, h rewrite.Hook, u *rewrite.URL) (rewrite.Result, error) {
	run := Run{p, h, *u}
	result, err := p.Apply(h, u, nil)
	if err != nil || result.Changed() != 0 {
		Edit(r, run.AddTo)
	}
	return result, err
}

// AddTo keeps only a program's latest run of Forward rules, because those run anew for each attempt.
func (run *Run) AddTo(f *Facts) {
	f.Runs = slices.DeleteFunc(f.Runs, func(old Run) bool { return old.Hook == rewrite.Forward && old.Program == run.Program })
	f.Runs = append(f.Runs, *run)
}

// Begin returns a context for r that has an open Try, or that of r if nobody observes it. version may be empty.
// to is nil, or the URL to which r is about to go, so that a record has the server even if that never answers.
func Begin(r *http.Request, version string, to *url.URL) context.Context {
	ctx, n := r.Context(), of(r.Context())
	if n == nil {
		return ctx
	}
	n.lock.Lock()
	defer n.lock.Unlock()
	t := openTry(ctx)
	if t == nil {
		t = &Try{Version: version, Began: time.Now()}
		ctx = context.WithValue(ctx, tryKey{}, t)
		n.editAll(func(f *Facts) {
			f.Version = cmp.Or(version, f.Version)
			f.Tries = append(f.Tries[max(len(f.Tries)+1-maxTries, 0):], t)
		})
	}
	if to != nil {
		t.URL = to.Clone()
	}
	return ctx
}

func openTry(ctx context.Context) *Try {
	if t, ok := ctx.Value(tryKey{}).(*Try); ok && t.Ended.IsZero() {
		return t
	}
	return nil
}

// End ends the open Try of ctx with the outcome of sending a request to a URL. That is the outcome of the whole
// request so far, so a response clears the failure of an earlier attempt.
func End(ctx context.Context, to *url.URL, res *http.Response, err error) {
	n := of(ctx)
	if n == nil {
		return
	}
	n.lock.Lock()
	defer n.lock.Unlock()
	if t := openTry(ctx); t != nil {
		t.URL, t.Ended, t.Err = to.Clone(), time.Now(), httpcopy.WithoutURL(err)
		if res != nil {
			t.Status = res.StatusCode
		}
		n.editAll(func(f *Facts) { f.Err = t.Err })
	}
}

// Answered is End for the request that res answers. A transport of the caller's may have left that out.
func Answered(res *http.Response) {
	if res.Request != nil {
		End(res.Request.Context(), res.Request.URL, res, nil)
	}
}

// Fail notes why r has failed. If it was refused, its Try does not count, and may have a dummy for an address.
func Fail(r *http.Request, err error) {
	to, cause := r.URL, cmp.Or(httpcopy.RefusalOf(r), err)
	if errors.Is(cause, rewrite.ErrRefused) {
		to = nil
	}
	End(r.Context(), to, nil, cause)
	Edit(r, func(f *Facts) { f.Err = httpcopy.WithoutURL(cause) })
}

// Break notes why the exchange of r has ended early.
func Break(r *http.Request, cause error) { Edit(r, func(f *Facts) { f.Break = cause }) }

// Refuse notes err, and answers 400 with its text.
func Refuse(w http.ResponseWriter, r *http.Request, err error) {
	Fail(r, err)
	http.Error(w, err.Error(), http.StatusBadRequest)
}
