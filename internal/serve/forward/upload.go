package forward

// What an upload is, and how far it has come. upload_read.go has its reads, and upload_end.go its end.
//
// The upload sees an "attempt" as the reads of some transport up to a call of Close. If that transport is ours, an attempt
// is an exchange, which tells the upload more.

import (
	"context"
	"io"
	"net/http"
	"net/http/httputil"
	"reflect"
	"sync/atomic"
	"time"
)

// A stage says how far an upload has come. It only rises, and may skip some. The stage complete is the highest because
// nothing may undo it, and most uploads get there directly from flowing.
type stage int8

const (
	unread   stage = iota // another backend can still get all of it
	flowing               // a backend has claimed it, and the transport may be sending it
	stopped               // the transport gets no more of it, and its rest may be discarded
	closed                // the same, and the proxy has let go of the body
	complete              // the transport has got its last byte, perhaps from a read that was pending when it was stopped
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
	hasForm bool                     // a handler has parsed fields from the body, which therefore cannot be empty
	latest  atomic.Pointer[exchange] // the last one that has sent it, or nil

	monitor           // guards the fields below it
	stage             stage
	isClosedSinceRead bool  // Close has been called since the last read began, so the next read is the first of an attempt
	isReading         bool  // a read of source is pending, and a middleware's reader allows no second one beside it
	wasSent           bool  // an exchange that is over has begun to read it; see upload_rest.go
	total             int64 // the bytes that have been read from source
	size              int64 // the total when it became complete, or 0
	failure           error // of the transport's read, if the backend is not to blame for it
	discardErr        error // of the last read by which the rest was discarded
	hasOpenAnswer     bool  // an early answer is being passed on, which will end the upload when it is closed
}

type uploadKey struct{}

// WrapUpload puts an upload into pr.Out. It goes into the context too, because the caller may wrap the body again.
// A seekable body of an HTTP/1 request gets no upload, since the caller's transport may need Seek.
func WrapUpload(pr *httputil.ProxyRequest) {
	out := pr.Out
	if !hasBody(out) {
		return
	}
	u := &upload{
		in:      pr.In,
		source:  out.Body,
		length:  out.ContentLength,
		hasForm: len(pr.In.PostForm) > 0 || pr.In.MultipartForm != nil,
		address: out.URL.Host,
		loan:    loanFor(out),
		began:   time.Now(),
	}
	stored, isSeekable := out.Body.(io.ReadSeeker)
	switch {
	case !isSeekable || !u.isHTTP1():
		*out = *out.WithContext(context.WithValue(out.Context(), uploadKey{}, u))
		out.Body = u
	case u.hasSubstitute(): // the caller's own seekable body stays as it is
	default: // a middleware has stored the client's body
		out.Body = &storedBody{ReadSeeker: stored, hasForm: u.hasForm}
	}
}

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

// raise is the only function that changes the stage. It ignores one that is not higher, and keeps the Loan's count of
// flowing uploads and the size. The caller has the lock.
func (u *upload) raise(next stage) {
	if next <= u.stage {
		return
	}
	if u.stage == flowing {
		u.loan.uploads.Add(-1)
	}
	if next == flowing {
		u.loan.uploads.Add(1)
	}
	if next == complete {
		u.size = u.total
	}
	u.stage = next
}

// claim notes that no other backend will get the upload, although nothing may have been read yet. It reports whether
// the upload had been given back.
func (u *upload) claim() (wasGivenBack bool) {
	u.update(func() {
		wasGivenBack = u.isGivenBack()
		u.raise(flowing)
	})
	return wasGivenBack
}

// isGivenBack reports whether a transport has called Close without reading. The caller has the lock.
func (u *upload) isGivenBack() bool { return u.stage == unread && u.isClosedSinceRead }

// endExchange is called when the transport of an exchange will read no more. It forgets a Close that has come before any read.
// Read takes a first read after such a Close for a late one of the same attempt, and then closes an HTTP/2 client's body,
// which must not happen to the next attempt.
func (u *upload) endExchange(hasRead bool) {
	u.update(func() {
		u.wasSent = u.wasSent || hasRead
		if u.isGivenBack() {
			u.isClosedSinceRead = false
		}
	})
}

// touch restarts the clock of the exchange, which does not see the bytes that are discarded or were held.
func (u *upload) touch() {
	if x := u.latest.Load(); x != nil {
		x.move(func() {})
	}
}
