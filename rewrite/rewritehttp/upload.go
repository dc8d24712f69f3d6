package rewritehttp

// The body of an HTTP/1 request on its way to a backend.
//
// Three parties can read such a body: the transport, a second backend to which the caller falls back, and the
// proxy's own server, which discards what is left when the response begins. If two of them each get a part of a
// chunked body, the one that reads its end takes that part for the whole. An upload keeps them apart.

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httputil"
	"sync"
	"time"
)

var errUploadStopped = errors.New("rewritehttp: the backend has ended its response before the request's body")

// An upload is what the transport reads in place of the body of an HTTP/1 request.
type upload struct {
	body       io.ReadCloser // clientBody, or a substitute; see proxy_body.go
	clientBody io.ReadCloser
	length     int64  // as the request declares it, or -1
	address    string // of the backend
	requestCtx context.Context
	began      time.Time
	isLast     bool // the client has asked to close its connection

	mu      sync.Mutex
	changed sync.Cond // of mu; is signalled when a read begins or ends, and by Close
	attempt
	isClaimed bool // a read has begun, so no other backend can get all of it
	wasRead   bool // an earlier attempt has got some bytes
	isReading bool // the transport or discardUntil is in a read, and a middleware's reader allows no second one beside it
}

// An attempt is the state of an upload in one round trip. A caller's transport may make several.
type attempt struct {
	received   int64 // the bytes that the transport has got
	isFinished bool  // it has got all of them
	isStopped  bool  // it gets no more
	isClosed   bool  // it has called Close
	readErr    error // of a read that has failed, unless the body had been closed

	staysOpen  bool         // a response is awaited or is being passed on, so Close is put off
	isCloseDue bool         // that has happened
	answer     *earlyAnswer // the body of a response that has begun before the upload's end
}

type uploadKey struct{}

// wrapUpload puts an upload into pr.Out. It goes into the context too, because the caller may wrap the body again.
func wrapUpload(pr *httputil.ProxyRequest) {
	out := pr.Out
	if !hasBody(out) {
		return
	}
	if buffered, isBuffered := out.Body.(io.ReadSeeker); isBuffered { // by the caller, whose transport may need Seek
		if isSameBody(out.Body, pr.In.Body) { // it can be rewound for another backend, so the transport never closes it
			out.Body = seekingNopCloser{buffered}
		}
		return
	}
	u := &upload{
		body: out.Body, clientBody: pr.In.Body, length: out.ContentLength,
		address: out.URL.Host, requestCtx: pr.In.Context(), began: time.Now(), isLast: pr.In.Close,
	}
	u.changed.L = &u.mu
	*out = *out.WithContext(context.WithValue(out.Context(), uploadKey{}, u))
	out.Body = u
}

// uploadOf returns the upload of a request that is being sent, or nil. r may be nil.
func uploadOf(r *http.Request) *upload {
	if r == nil || r.Body == nil {
		return nil
	}
	u, _ := r.Context().Value(uploadKey{}).(*upload)
	return u
}

// A seekingNopCloser is an io.NopCloser that keeps the method Seek.
type seekingNopCloser struct{ io.ReadSeeker }

func (seekingNopCloser) Close() error { return nil }

// Read goes on reading after the end, because a caller may have buffered the body and rewound it.
func (u *upload) Read(p []byte) (int, error) {
	if !u.beginRead() {
		return 0, errUploadStopped
	}
	n, err := u.body.Read(p)
	if n == 0 && err == io.EOF && u.isUsedUp() {
		err = errUsedUp
	} else if isFailure(err) && !u.hasCallersSubstitute() {
		err = blameClient(u.requestCtx, err)
	}
	state, err := u.endRead(n, err)
	// If the response begins before a client has been told to continue, the server closes the body.
	// The transport ends its connection when it learns of that, so the response gets some time to arrive first.
	if state.answer != nil && state.received == 0 && errors.Is(err, http.ErrBodyReadAfterClose) {
		time.Sleep(time.Second)
	}
	return n, err
}

// beginRead reports whether the transport may read.
func (u *upload) beginRead() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if !u.isStopped {
		u.isClaimed, u.isReading = true, true
		u.changed.Broadcast()
	}
	return !u.isStopped
}

// endRead notes the result of a read, and returns the error for the transport. The transport reads once more after
// the last byte. If the response has begun by then, the server has closed the body, and the failure would cut the
// response off. So it becomes io.EOF. See https://go.dev/issue/40747.
func (u *upload) endRead(n int, err error) (attempt, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.isFinished && errors.Is(err, http.ErrBodyReadAfterClose) {
		err = io.EOF
	}
	if isFailure(err) && !errors.Is(err, http.ErrBodyReadAfterClose) {
		u.readErr = err
	}
	u.received += int64(n)
	// The server returns EOF together with the last byte, but a middleware's reader may not pass that on.
	u.isFinished = err == io.EOF || u.received == u.length
	u.isReading = false
	u.changed.Broadcast()
	return u.attempt, err
}

func (u *upload) state() attempt {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.attempt
}

// Close leaves the client's body open for another backend unless it is claimed. While an unfinished upload stays
// open, because its rest may have to be discarded, Close takes effect only at release.
func (u *upload) Close() error {
	u.mu.Lock()
	u.isClosed, u.isCloseDue = true, u.staysOpen && !u.isFinished
	u.changed.Broadcast()
	state, isClaimed := u.attempt, u.isClaimed
	u.mu.Unlock()
	if state.isCloseDue {
		return nil
	}
	if isClaimed && !state.isStopped { // whoever has stopped the upload has decided on its rest
		u.spoil()
	}
	if u.hasCallersSubstitute() {
		return u.body.Close()
	}
	return nil
}

// beginAttempt keeps the upload open until release. A failed write closes the body, perhaps just before the
// transport returns a response.
func (u *upload) beginAttempt() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.wasRead = u.wasRead || u.received > 0
	u.attempt = attempt{staysOpen: true, isStopped: u.isReading} // an earlier attempt may still take a piece
}

// claim is for a transport that has sent the header, and so is about to read.
func (u *upload) claim() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.isClaimed = true
}

// release carries out a Close that has been put off.
func (u *upload) release() {
	u.mu.Lock()
	isCloseDue := u.isCloseDue
	u.staysOpen = false
	u.mu.Unlock()
	if isCloseDue {
		u.Close() // nobody waits for its error
	}
}

// stop makes the further reads of an unfinished upload fail, so that the backend cannot take its part for the whole.
// It reports whether this call has left a part of a claimed body over.
func (u *upload) stop() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	wasRunning := !u.isStopped && !u.isFinished
	u.isStopped = u.isStopped || wasRunning
	return wasRunning && u.isClaimed
}

// isSentBy tells the request of u, whose body the caller may have wrapped again, from a mirror that shares its context.
func (u *upload) isSentBy(r *http.Request) bool {
	body, _ := r.Body.(*upload)
	return body == u || r.URL.Host == u.address
}
