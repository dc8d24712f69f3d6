package forward

import (
	"cmp"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"strings"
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

// LoanKey is the key for the *Loan of a context.
type LoanKey struct{}

// Outermost returns the value for LoanKey in a context that holds l and has the given parent. An outer Loan is
// preferred, because a middleware in between may hide the deadlines of the writer.
func (l *Loan) Outermost(parent context.Context) *Loan {
	outer, _ := parent.Value(LoanKey{}).(*Loan)
	return cmp.Or(outer, l)
}

func loanOf(ctx context.Context) *Loan { return new(Loan).Outermost(ctx) }

// Begin lends w. The handler has to defer End itself, since that recovers.
func (l *Loan) Begin(w http.ResponseWriter) { l.w = w }

// End takes the writer back, since its connection may serve other requests.
//
// If a panic is aborting the response to r, End also resets the connection of two kinds of clients, and then lets the
// panic go on. For one that speaks HTTP/1.0, a response can end with its connection, so an ordinary close would make
// a part look whole. For one that expects a 100, the server would wait for the body before it closes.
func (l *Loan) End(r *http.Request) {
	l.mu.Lock()
	w := l.w
	l.w = nil
	l.mu.Unlock()
	if needsReset := r.ProtoMajor == 1 && (r.ProtoMinor == 0 || expects100(r)); !needsReset {
		return
	}
	failure := recover()
	if failure == http.ErrAbortHandler {
		reset(serversOwn(w))
	}
	if failure != nil {
		panic(failure)
	}
}

// serversOwn returns the writer below all those of middlewares.
func serversOwn(w http.ResponseWriter) http.ResponseWriter {
	if wrapper, isWrapped := w.(interface{ Unwrap() http.ResponseWriter }); isWrapped {
		return serversOwn(wrapper.Unwrap())
	}
	return w
}

// reset ends a connection in a way that its client takes for a failure. After an error, there is nothing else to try.
func reset(w http.ResponseWriter) {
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
// In HTTP/1, the server then cancels the context of the whole connection, which must therefore serve no other request.
// A body that exceeds its MaxBytesReader is the one way to tell it so after the header has been written.
func (l *Loan) cut(setDeadline func(*http.ResponseController, time.Time) error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.w != nil {
		l.hasCutOff.Store(true)
		io.ReadAll(http.MaxBytesReader(serversOwn(l.w), io.NopCloser(strings.NewReader("x")), 0))
		setDeadline(http.NewResponseController(l.w), time.Unix(1, 0)) // which fails if a middleware hides the method
	}
}

// cutReads makes all reads from the client fail, unless another upload of the request still needs them.
func (l *Loan) cutReads() {
	if l.uploads.Load() == 0 {
		l.cut((*http.ResponseController).SetReadDeadline)
	}
}

// HasClientLeft reports whether a request's context has been canceled, unless a proxy has caused that by a cut.
func HasClientLeft(ctx context.Context) bool {
	return ctx.Err() == context.Canceled && !loanOf(ctx).hasCutOff.Load()
}
