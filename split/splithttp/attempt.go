package splithttp

// Sending a request to one server, and deciding after a failure whether it may go to another.

import (
	"cmp"
	"errors"
	"io"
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

const maxReceivers = 3

// slowDial is how long a client has to wait for a connection before its leaving counts against the server. A host
// that is switched off refuses nothing, and most clients give up before the dial does.
const slowDial = time.Second

// An attempt has all that one try needs, in one allocation.
type attempt struct {
	request
	server *server
	proxy  httputil.ReverseProxy // a copy of the server's, whose functions belong to this attempt
	trace  httptrace.ClientTrace
	ctx    httpcopy.LoanContext
	in     http.Request // a copy of the original, with the trace

	// If a server crashes on a reused connection, net/http may dial again, so both of these can hold.
	wasConnected atomic.Bool
	isDialing    atomic.Bool // the transport has asked for a connection, and has not got one

	began       time.Time
	answers     uint64      // how many the server had given by then
	isFirstOwed atomic.Bool // the server owed no answer before this one
	hasResponse bool
}

func (r request) send(w http.ResponseWriter, t turn) {
	defer t.end()
	a := &attempt{request: r, server: t.server, proxy: *t.server.proxy, began: time.Now(), answers: t.server.silence.answers.Load()}
	a.proxy.ModifyResponse, a.proxy.ErrorHandler = a.receive, a.fail
	a.trace.GetConn, a.trace.GotConn = a.getConn, a.gotConn
	a.ctx.Context = notes.Begin(r.original, t.server.version, nil)
	a.ctx.Begin(w)
	defer a.ctx.End(r.original)
	a.in = *r.original.WithContext(httptrace.WithClientTrace(&a.ctx, &a.trace))
	if r.body != nil {
		a.in.Body = r.body
	}
	a.proxy.ServeHTTP(w, &a.in)
}

// getConn already counts the request as one that the server has got, because a frozen one stalls a TLS handshake too.
func (a *attempt) getConn(address string) {
	a.isDialing.Store(true)
	a.isFirstOwed.CompareAndSwap(false, a.server.silence.schedule())
	if a.server.address.Load() != address {
		a.server.address.Store(address)
	}
}

func (a *attempt) gotConn(httptrace.GotConnInfo) {
	a.isDialing.Store(false)
	a.wasConnected.Store(true)
	a.server.noteReachable()
}

// receive is the ModifyResponse of the attempt.
func (a *attempt) receive(res *http.Response) error {
	a.hasResponse = true
	notes.Answered(res)
	a.server.noteAnswer(res.StatusCode)
	if a.body != nil {
		a.body.isAnswered.Store(true)
	}
	if modify := a.server.proxy.ModifyResponse; modify != nil {
		return modify(res)
	}
	return nil
}

// fail is the ErrorHandler of the attempt. The next one has to run inside it, because the proxy closes the
// body when it returns. That attempt starts from the original request, since out is already rewritten.
func (a *attempt) fail(w http.ResponseWriter, out *http.Request, failure error) {
	failure = cmp.Or(httpcopy.CheckUpgrade(out.Header), failure)
	notes.Fail(out, failure)
	_, isTooLarge := errors.AsType[*http.MaxBytesError](failure)
	isRefused := isTooLarge || errors.Is(failure, rewrite.ErrRefused) || a.body != nil && a.body.isBroken.Load()
	if isRefused && a.isFirstOwed.Load() && !a.hasServedOthers() { // the server has had no chance to answer
		a.server.silence.end()
	}
	// The context ends if the client has left or the proxy has refused the request, which is not the server's fault.
	isOver := a.hasResponse || isRefused || out.Context().Err() != nil
	isUnreachable := a.isDialing.Load() && (!isOver || time.Since(a.began) >= slowDial)
	if isUnreachable {
		a.server.noteUnreachable(httpcopy.WithoutURL(failure))
	}
	if isOver {
		a.answer(w, out, failure)
		return
	}
	isLogged := isUnreachable || a.noteSilence(out, failure)
	next := a.turnAfter(out, failure, !isUnreachable || a.wasConnected.Load())
	if next.server == nil {
		a.answer(w, out, failure)
		return
	}
	if !isLogged {
		a.server.logf("splithttp: trying another server, because %v has failed: %v", a.server, httpcopy.WithoutURL(failure))
	}
	a.send(w, next)
}

// noteSilence is for an attempt that has ended without a response. It reports whether it has logged the failure.
func (a *attempt) noteSilence(out *http.Request, failure error) (isLogged bool) {
	isUpgrade := len(out.Header["Upgrade"]) > 0 // which a transport for HTTP/2 fails by itself
	if !a.wasConnected.Load() || a.hasServedOthers() || isUpgrade {
		return false
	}
	a.server.silence.beginNow()
	return a.server.reportSilence(httpcopy.WithoutURL(failure))
}

func (a *attempt) hasServedOthers() bool { return a.server.silence.answers.Load() != a.answers }

// turnAfter returns the turn of the next attempt, or the zero turn if this one was the last.
func (a *attempt) turnAfter(out *http.Request, failure error, wasReceived bool) turn {
	if wasReceived {
		a.receivers++
	}
	if wasReceived && forward.IsTimeout(failure) {
		if a.hasServedOthers() { // so it is the request that is slow, and it would be as slow elsewhere
			return turn{}
		}
		a.receivers = max(a.receivers, maxReceivers-1) // which leaves one more
	}
	if !a.mayRepeat(out, wasReceived) {
		return turn{}
	}
	if a.tried == nil {
		a.tried = make(map[*server]bool)
	}
	a.tried[a.server] = true
	return a.nextTurn()
}

// mayRepeat reports whether the request cannot have been executed, or may be executed twice.
func (a *attempt) mayRepeat(out *http.Request, wasReceived bool) bool {
	if !wasReceived {
		return a.body == nil || !a.body.isTouched.Load()
	}
	onlyReads := func(r *http.Request) bool { // the proxy may have changed the method, or added a body
		return r.ContentLength == 0 && (r.Method == http.MethodGet || r.Method == http.MethodHead)
	}
	return onlyReads(a.original) && onlyReads(out) && a.receivers < maxReceivers
}

// answer leaves the failure to the server's proxy, or else answers 400 to a refusal and 502 to anything else.
func (a *attempt) answer(w http.ResponseWriter, out *http.Request, failure error) {
	if wrapper, ok := w.(tunnelWriter); ok { // the caller may assert the type of its own
		w = wrapper.ResponseWriter
	}
	if handle := a.server.proxy.ErrorHandler; handle != nil {
		handle(w, out, failure)
		return
	}
	if errors.Is(failure, rewrite.ErrRefused) {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	a.server.logf("http: proxy error: %v", httpcopy.WithoutURL(failure))
	w.WriteHeader(http.StatusBadGateway)
}

// A keptBody stays open as long as another server can get it, although a transport closes it after a failed dial.
type keptBody struct {
	body       io.ReadCloser
	isTouched  atomic.Bool
	isAnswered atomic.Bool
	isClosed   atomic.Bool
	isBroken   atomic.Bool // a read has failed before Close, as when the client is too slow
}

func (b *keptBody) Read(p []byte) (int, error) {
	b.isTouched.Store(true)
	n, err := b.body.Read(p)
	b.isBroken.Store(err != nil && err != io.EOF && !b.isClosed.Load())
	return n, err
}

func (b *keptBody) Close() error {
	if !b.isTouched.Load() && !b.isAnswered.Load() {
		return nil
	}
	b.isClosed.Store(true)
	return b.body.Close()
}
