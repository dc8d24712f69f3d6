package splithttp

// Sending a request to one server, and deciding after a failure whether another may get it.

import (
	"cmp"
	"errors"
	"net/http"
	"net/http/httptrace"
	"net/http/httputil"
	"sync/atomic"
	"time"

	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/rewrite"
)

// An attempt sends a request to one server, and passes it on after a failure. It has all it needs in one allocation.
type attempt struct {
	request
	visit visit
	proxy httputil.ReverseProxy // a copy of the server's, whose functions belong to this attempt
	trace httptrace.ClientTrace
	ctx   httpcopy.LoanContext
	in    http.Request // a copy of the original, with the trace

	// If a server crashes on a reused connection, net/http may dial again, so the first two can both hold.
	wasConnected, isDialing atomic.Bool
	hasResponse, hasEnded   bool
}

func (r request) send(w http.ResponseWriter, v visit) {
	a := &attempt{request: r, visit: v, proxy: *v.proxy}
	defer a.end()
	a.proxy.ModifyResponse = a.receive
	a.proxy.ErrorHandler = a.fail
	a.trace.GetConn = a.getConn
	a.trace.GotConn = a.gotConn
	a.ctx.Context = notes.Begin(r.original, v.version.name, nil)
	a.ctx.Begin(w)
	defer a.ctx.End(r.original)
	a.in = *r.original.WithContext(httptrace.WithClientTrace(&a.ctx, &a.trace))
	if r.body != nil {
		a.in.Body = r.body
	}
	a.proxy.ServeHTTP(w, &a.in)
}

// end takes the attempt out of its server's active requests, unless it has done so before passing the request on.
func (a *attempt) end() {
	if !a.hasEnded {
		a.hasEnded = true
		a.pool.locked(a.visit.endRequest)
	}
}

func (a *attempt) getConn(address string) {
	a.isDialing.Store(true)
	a.visit.noteAddress(address)
}

func (a *attempt) gotConn(httptrace.GotConnInfo) {
	a.isDialing.Store(false)
	a.wasConnected.Store(true)
	a.pool.locked(func() { a.visit.lastDial = connected })
}

// receive is the ModifyResponse of the attempt.
func (a *attempt) receive(res *http.Response) error {
	a.hasResponse = true
	notes.Answered(res)
	a.pool.locked(func() { a.visit.noteResponse(res.StatusCode) })
	if a.body != nil {
		a.body.isClaimed.Store(true)
	}
	if modify := a.visit.proxy.ModifyResponse; modify != nil {
		return modify(res)
	}
	return nil
}

// A failure says how an attempt has come to its ErrorHandler.
type failure int8

const (
	afterResponse failure = iota // ModifyResponse or a tunnel has failed
	badRequest                   // the request itself is at fault, or was over before it asked for a connection
	clientLeft                   // its client has left, or its deadline has passed
	leftSlowDial                 // the same, after a second without a connection, as to a host that is switched off
	notConnected                 // the dial or the TLS handshake has failed
	timedOut                     // the server has the request, and has not answered in time
	brokeOff                     // it has hung up, or has sent nonsense
)

// classify takes the first cause that holds.
func (a *attempt) classify(out *http.Request, err error) failure {
	_, isTooLarge := errors.AsType[*http.MaxBytesError](err)
	switch isOver := out.Context().Err() != nil; {
	case a.hasResponse:
		return afterResponse
	case isTooLarge, errors.Is(err, rewrite.ErrRefused), httpcopy.RefusalOf(out) != nil, a.body != nil && a.body.isBroken.Load():
		return badRequest
	case isOver && !a.isDialing.Load() && !a.wasConnected.Load():
		return badRequest
	case isOver && a.isDialing.Load() && time.Since(a.visit.began) >= time.Second:
		return leftSlowDial
	case isOver:
		return clientLeft
	case a.isDialing.Load():
		return notConnected
	case forward.IsTimeout(err):
		return timedOut
	}
	return brokeOff
}

// fail is the ErrorHandler of the attempt. The next one has to run inside it, because the proxy closes the
// body when it returns. That attempt starts from the original request, since out is already rewritten.
func (a *attempt) fail(w http.ResponseWriter, out *http.Request, err error) {
	err = cmp.Or(httpcopy.CheckUpgrade(out.Header), err)
	notes.Fail(out, err)
	kind := a.classify(out, err)
	cause := httpcopy.WithoutURL(err)
	var next visit
	a.pool.locked(func() {
		a.visit.noteFailure(kind, cause, a.original.URL.Path)
		if a.countReceiver(kind, out) {
			next = a.visitAfter(a.visit.health)
		}
	})
	if next.server == nil {
		a.writeError(w, out, err)
		return
	}
	if kind != notConnected {
		a.visit.logf("splithttp: trying another server, because %v has failed: %v", a.visit.server, cause)
	}
	a.end()
	a.request.send(w, next) // a new attempt, with a copy of the request's state
}

// countReceiver counts this server if it may have received the request, and reports whether another may get it.
func (a *attempt) countReceiver(kind failure, out *http.Request) bool {
	switch {
	case kind == notConnected && !a.wasConnected.Load(): // no server has seen it, so any method may go on
		return a.body == nil || !a.body.isClaimed.Load()
	case kind == notConnected, kind == brokeOff: // after an earlier connection, the server may have got it in both cases
		a.receiversLeft--
	case kind == timedOut && !a.visit.hasServedOthers(): // or else it is the request that is slow, here as elsewhere
		a.receiversLeft = min(a.receiversLeft-1, 1) // one more at most
	default:
		return false
	}
	return onlyReads(a.original) && onlyReads(out) && a.receiversLeft > 0 // the proxy may have changed the request
}

func onlyReads(r *http.Request) bool {
	return r.ContentLength == 0 && (r.Method == http.MethodGet || r.Method == http.MethodHead)
}

// writeError leaves the failure to the server's proxy, or else answers 400 to a refusal and 502 to anything else.
func (a *attempt) writeError(w http.ResponseWriter, out *http.Request, err error) {
	if wrapper, ok := w.(tunnelWriter); ok { // the caller may assert the type of its own
		w = wrapper.ResponseWriter
	}
	switch handle := a.visit.proxy.ErrorHandler; {
	case handle != nil:
		handle(w, out, err)
	case errors.Is(err, rewrite.ErrRefused):
		w.WriteHeader(http.StatusBadRequest)
	default:
		a.visit.logf("http: proxy error: %v", httpcopy.WithoutURL(err))
		w.WriteHeader(http.StatusBadGateway)
	}
}
