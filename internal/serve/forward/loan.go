package forward

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"sync"
	"sync/atomic"
	"time"
)

// A Loan is a handler's ResponseWriter, which the proxies behind that handler find in the request's context. They use
// it to end a read or a write that a silent client blocks. A bare proxy gets an empty Loan, which does nothing.
type Loan struct {
	mu        sync.Mutex
	w         http.ResponseWriter // nil once it has been taken back
	uploads   atomic.Int32        // how many are flowing, which can be two if the request is mirrored
	hasCutOff atomic.Bool
}

// Begin lends w. The handler has to defer End.
func (l *Loan) Begin(w http.ResponseWriter) { l.w = w }

// End takes the writer back, since its connection may serve other requests. If the response to r is being aborted, the
// server would just close that connection. End resets it for two kinds of clients. One speaks HTTP/1.0, where a response
// can end with its connection, so that a part would look whole. The other expects a 100, and the server would wait for its body.
func (l *Loan) End(r *http.Request) {
	l.mu.Lock()
	w := l.w
	l.w = nil
	l.mu.Unlock()
	if r.ProtoMajor != 1 || r.ProtoMinor != 0 && !expects100(r) {
		return
	}
	if failure := recover(); failure != nil {
		defer panic(failure)
		if failure == http.ErrAbortHandler {
			reset(w)
		}
	}
}

// reset ends a connection in a way that its client takes for a failure. Errors leave nothing else to try.
func reset(w http.ResponseWriter) {
	if wrapper, isWrapped := w.(interface{ Unwrap() http.ResponseWriter }); isWrapped { // which may wrap the connection too
		reset(wrapper.Unwrap())
		return
	}
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	switch c := conn.(type) {
	case *tls.Conn: // over which nginx takes even a reset for a proper end
		conn = c.NetConn()
		conn.SetWriteDeadline(time.Now().Add(time.Minute))
		conn.Write(append([]byte{23, 3, 3, 0, 32}, make([]byte, 32)...)) // a record of 32 bytes that cannot be decrypted
	case *net.TCPConn:
		c.SetLinger(0)
	}
	conn.Close()
}

// cut sets a deadline that has passed. No other kind is ever set on a writer, so none of the program's is extended.
func (l *Loan) cut(setDeadline func(*http.ResponseController, time.Time) error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.w != nil {
		l.hasCutOff.Store(true)
		_ = setDeadline(http.NewResponseController(l.w), time.Unix(1, 0)) // a middleware may hide the method
	}
}

// cutReads makes all reads from the client fail, unless another upload of the request still needs them.
func (l *Loan) cutReads() {
	if l.uploads.Load() == 0 {
		l.cut((*http.ResponseController).SetReadDeadline)
	}
}

// HasClientLeft reports whether a request's context has been canceled, unless that is because a proxy has cut the
// client off. The server cancels it whenever a read or a write fails.
func HasClientLeft(ctx context.Context) bool {
	return ctx.Err() == context.Canceled && !loanOf(ctx).hasCutOff.Load()
}

// LoanKey is the key for the *Loan of a context.
type LoanKey struct{}

func loanOf(ctx context.Context) *Loan { return new(Loan).Outermost(ctx) }

// Outermost returns the value for LoanKey in a context that holds l and has the given parent. An outer Loan is
// preferred, because a middleware in between may hide the deadlines of the writer.
func (l *Loan) Outermost(parent context.Context) *Loan {
	outer, _ := parent.Value(LoanKey{}).(*Loan)
	return cmp.Or(outer, l)
}

// A LoanContext is a context that holds a Loan. A handler can keep it in an allocation that it makes anyway.
type LoanContext struct {
	context.Context
	Loan
}

func (c *LoanContext) Value(key any) any {
	if key == (LoanKey{}) {
		return c.Outermost(c.Context)
	}
	return c.Context.Value(key)
}

// String keeps a handler that logs its context from logging the writer.
func (c *LoanContext) String() string { return fmt.Sprint(c.Context) }

// LendToProxy returns h, or if that is a proxy, a handler that makes a Loan for it. It is for guards and routes, which
// allocate nothing for other handlers.
func LendToProxy(h http.Handler) http.Handler {
	if _, isProxy := h.(*httputil.ReverseProxy); !isProxy {
		return h
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx := &LoanContext{Context: r.Context()}
		ctx.Begin(w)
		defer ctx.End(r)
		h.ServeHTTP(w, r.WithContext(ctx))
	})
}
