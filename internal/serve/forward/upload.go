package forward

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httputil"
	"reflect"
	"slices"
	"sync/atomic"
	"time"
)

// A stage says how far an upload has come. The package's comment has the transitions.
type stage int8

const (
	unread          stage = iota // another backend can still get all of it
	flowing                      // the transport is sending it
	complete                     // the transport has got all of it
	stopped                      // the transport gets no more, and the rest may be discarded
	closed                       // the body has been closed before its end
	betweenAttempts              // the attempt is over, and the next may try to read it
)

// An upload is what the transport reads in place of the client's body.
//
// Three parties can read the body of an HTTP/1 request: the transport, a second backend to which the caller falls back,
// and the proxy's own server, which discards what is left when the response begins. If two of them each get a part of
// a chunked body, the one that reads its end takes that part for the whole. An upload keeps them apart.
type upload struct {
	in      *http.Request // the client's request
	source  io.ReadCloser // its body, or a substitute that the caller has put in pr.Out
	length  int64         // as the request to the backend declares it, or -1
	address string        // of the backend
	loan    *Loan
	began   time.Time
	latest  atomic.Pointer[exchange] // the last one that has sent it, or nil

	monitor
	stage                stage
	isReading            bool  // a read of source is pending, and a middleware's reader allows no second one beside it
	total, beforeAttempt int64 // the bytes that have been read, and those of them that were read before this attempt
	failure              error // of the transport's read, if that is the client's fault
	hasOpenAnswer        bool  // an early answer is being passed on, which will end the upload when it is closed
}

type uploadKey struct{}

// WrapUpload puts an upload into pr.Out. It goes into the context too, because the caller may wrap the body again.
// A seekable body of an HTTP/1 request gets no upload, since the caller's transport may need Seek.
func WrapUpload(pr *httputil.ProxyRequest) {
	out := pr.Out
	if !hasBody(out) {
		return
	}
	u := &upload{in: pr.In, source: out.Body, length: out.ContentLength, address: out.URL.Host, loan: loanFor(out), began: time.Now()}
	stored, isStored := out.Body.(io.ReadSeeker)
	switch {
	case !isStored || !u.isHTTP1():
		*out = *out.WithContext(context.WithValue(out.Context(), uploadKey{}, u))
		out.Body = u
	case !u.hasSubstitute(): // it can be rewound for another backend, so the transport must not close it
		out.Body = seekingNopCloser{stored}
	}
}

type seekingNopCloser struct{ io.ReadSeeker }

func (seekingNopCloser) Close() error { return nil }

// loanFor returns the Loan by which a read of the body of r can be ended. A mirror that reads from a pipe gets an
// empty one, because it may share the context of the client's request, and must not cut that off.
func loanFor(r *http.Request) *Loan {
	if _, isPipe := r.Body.(*io.PipeReader); isPipe {
		return new(Loan)
	}
	return loanOf(r.Context())
}

// uploadOf returns the upload of a request that is being sent, or nil. r may be nil.
func uploadOf(r *http.Request) (u *upload) {
	if r != nil && hasBody(r) {
		u, _ = r.Context().Value(uploadKey{}).(*upload)
	}
	return u
}

func hasBody(r *http.Request) bool     { return r.Body != nil && r.Body != http.NoBody }
func isComparable(v any) bool          { return reflect.ValueOf(v).Comparable() }
func (u *upload) isHTTP1() bool        { return u.in.ProtoMajor < 2 }
func (u *upload) is(s stage) bool      { return u.holds(func() bool { return u.stage == s }) }
func (u *upload) hasPendingRead() bool { return u.holds(func() bool { return u.isReading }) }
func (u *upload) hasBytes() bool       { return u.holds(func() bool { return u.total > 0 }) }

// hasSubstitute reports whether the transport reads a body of the caller's, which need not come from the client at all.
func (u *upload) hasSubstitute() bool {
	isOtherType := reflect.TypeOf(u.source) != reflect.TypeOf(u.in.Body)
	return isOtherType || isComparable(u.source) && u.source != u.in.Body // which would panic for a struct with a slice
}

type from []stage

// shiftLocked goes to the next stage if the upload is in one of the given ones. The caller has the lock.
func (u *upload) shiftLocked(these from, next stage) {
	if !slices.Contains(these, u.stage) {
		return
	}
	if next == flowing {
		u.loan.uploads.Add(1)
	} else if u.stage == flowing {
		u.loan.uploads.Add(-1)
	}
	u.stage = next
}

// shift is shiftLocked for a caller without the lock. It returns the stage that the upload was in.
func (u *upload) shift(these from, next stage) (was stage) {
	u.update(func() {
		was = u.stage
		u.shiftLocked(these, next)
	})
	return was
}

// touch restarts the clock of the exchange, which does not see the bytes that are discarded or were held.
func (u *upload) touch() {
	if x := u.latest.Load(); x != nil {
		x.move(func() {})
	}
}

// claim notes that no other backend will get the upload, although nothing may have been read yet.
func (u *upload) claim() (was stage) { return u.shift(from{unread, betweenAttempts}, flowing) }

// Read also reads a complete upload, because a caller may have stored the body and rewound it.
func (u *upload) Read(p []byte) (int, error) {
	mayRead := u.beginRead()
	if !mayRead {
		return 0, errStopped
	}
	n, err := u.source.Read(p)
	u.update(func() { err = u.endRead(n, err) })
	// If a response begins before its client has been told to continue, the server closes the body. The transport
	// drops its connection when it learns of that, so the response gets a moment to arrive first.
	const headStart = time.Second
	if errors.Is(err, http.ErrBodyReadAfterClose) && u.holds(func() bool { return u.hasOpenAnswer && u.total == 0 }) {
		time.Sleep(headStart)
	}
	return n, err
}

// beginRead claims the upload. It reports false if that is stopped, or if a read is pending, as of an earlier attempt.
func (u *upload) beginRead() bool {
	wasGivenBack := u.claim() == betweenAttempts
	if wasGivenBack && !u.isHTTP1() {
		u.in.Body.Close() // a transport for HTTP/2 can call Close just before its first read, and then waits for that read
	}
	u.Lock()
	defer u.Unlock()
	if u.isReading || u.stage != flowing && u.stage != complete {
		return false
	}
	u.isReading = true
	return true
}

// endRead counts the bytes of a read, and returns the error for the transport. The caller has the lock.
func (u *upload) endRead(n int, err error) error {
	u.isReading, u.total = false, u.total+int64(n)
	err = u.interpret(err)
	if err == io.EOF || u.total-u.beforeAttempt == u.length { // a middleware's reader may keep the EOF for the next read
		u.shiftLocked(from{flowing}, complete)
	} else {
		u.shiftLocked(from{complete}, flowing)
	}
	return err
}

// interpret returns what the transport gets for the error of a read. The caller has the lock.
func (u *upload) interpret(err error) error {
	isEmpty := u.total == u.beforeAttempt // in this attempt
	switch {
	case err == io.EOF && isEmpty && (u.beforeAttempt > 0 || isSpent(u.source)): // an earlier attempt has used it up
		return errSpent
	case u.stage == complete && !isEmpty && errors.Is(err, http.ErrBodyReadAfterClose):
		// The transport reads once more after the last byte. If the response has begun by then, the server has
		// closed the body, and that failure would cut the response off. See https://go.dev/issue/40747.
		return io.EOF
	case err == nil, err == io.EOF, u.stage == closed, u.hasSubstitute(): // so the client has not caused a failure
		return err
	}
	u.failure = clientsFault(u.in.Context(), err)
	return cmp.Or(u.failure, err)
}
