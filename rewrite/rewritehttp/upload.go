package rewritehttp

// The body of an HTTP/1 request on its way to a backend.
//
// Three parties can read such a body: the transport, a second backend to which the caller falls back, and the
// proxy's own server, which discards what is left when the response begins. If two of them each get a part of a
// chunked body, the one that reads its end takes that part for the whole. An upload sees to it that only one can.

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httputil"
	"reflect"
	"sync"
	"time"
)

var errUploadStopped = errors.New("rewritehttp: the backend has ended its response before the request's body")

// An upload is what the transport reads in place of the body of an HTTP/1 request.
type upload struct {
	body       io.ReadCloser // clientBody, or a substitute; see proxy_body.go
	clientBody io.ReadCloser
	requestCtx context.Context
	length     int64 // as the request declares it, or -1
	stall      stallTimer

	mu         sync.Mutex
	readEnded  sync.Cond // of mu
	isReading  bool      // the transport is in a read, and a middleware's reader allows no second one beside it
	received   int64     // the bytes that the transport has got
	isClaimed  bool      // a read has begun, so no other backend can get all of it
	isFinished bool      // the transport has got all of it
	isAnswered bool      // its response has begun
	isStopped  bool      // the transport gets no more
	staysOpen  bool      // a response is awaited or is being passed on, and the rest may have to be discarded
	isCloseDue bool      // the transport has called Close in that time
}

type uploadKey struct{}

// wrapUpload puts an upload into pr.Out. It goes into the context too, because the caller may wrap the body again.
func wrapUpload(pr *httputil.ProxyRequest) {
	body := pr.Out.Body
	if !hasBody(pr.Out) {
		return
	}
	if buffered, isBuffered := body.(io.ReadSeeker); isBuffered { // by the caller, whose transport may need Seek
		if isSameBody(body, pr.In.Body) { // it can be rewound for another backend, so the transport never closes it
			pr.Out.Body = seekingNopCloser{buffered}
		}
		return
	}
	u := &upload{body: body, clientBody: pr.In.Body, requestCtx: pr.In.Context(), length: pr.Out.ContentLength}
	u.readEnded.L = &u.mu
	ctx := u.stall.attach(pr.Out.Context(), u.length)
	*pr.Out = *pr.Out.WithContext(context.WithValue(ctx, uploadKey{}, u))
	pr.Out.Body = u
}

// uploadOf returns the upload of a request that has been sent, or nil. r may be nil.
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
	u.stall.pause() // a slow client is not the backend's fault
	n, err := u.body.Read(p)
	err = u.endRead(n, err)
	if err == nil {
		u.stall.start()
	}
	// If the response begins before a client has been told to continue, the server of Go 1.27 closes the body.
	// The transport ends its connection when it learns of that, so the response gets some time to arrive first.
	if errors.Is(err, http.ErrBodyReadAfterClose) && u.isAnsweredBeforeFirstByte() {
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
	}
	return !u.isStopped
}

// endRead notes the result of a read, and returns the error for the transport. That reads once more after the last
// byte. If the response has begun by then, the server has closed the body, and the failure would cut the response
// off. So it becomes io.EOF. See https://go.dev/issue/40747.
func (u *upload) endRead(n int, err error) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.isFinished && errors.Is(err, http.ErrBodyReadAfterClose) {
		err = io.EOF
	}
	u.received += int64(n)
	// The server returns EOF together with the last byte, but a middleware's reader may not pass that on.
	u.isFinished = err == io.EOF || u.received == u.length
	u.isReading = false
	u.readEnded.Broadcast()
	return err
}

func (u *upload) isAnsweredBeforeFirstByte() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.isAnswered && u.received == 0
}

// Close leaves the client's body open for another backend unless it is claimed. A substitute is closed in any
// case. Between keepOpen and release, an unfinished upload puts all that off.
func (u *upload) Close() error {
	u.stall.end()
	u.mu.Lock()
	u.isCloseDue = u.staysOpen && !u.isFinished
	isPutOff, isFinished := u.isCloseDue, u.isFinished
	isSpoiled := u.isClaimed && !u.isStopped // whoever has stopped the upload decides on its rest
	u.mu.Unlock()
	if isPutOff {
		return nil
	}
	var err error
	if !isSameBody(u.body, u.clientBody) {
		err = u.body.Close()
	}
	if isSpoiled {
		u.closeClientBody(isFinished)
	}
	return err
}

// keepOpen puts off Close, while a response is awaited or after it has begun. It reports whether the upload is unfinished.
func (u *upload) keepOpen(isAnswered bool) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.staysOpen, u.isAnswered = true, isAnswered
	return !u.isFinished
}

// release carries out a Close that has been put off.
func (u *upload) release() {
	u.mu.Lock()
	u.staysOpen = false
	isCloseDue := u.isCloseDue
	u.mu.Unlock()
	if isCloseDue {
		u.Close() // nobody waits for its error
	}
}

// closeClientBody keeps another backend from getting the rest of a claimed body. A caller's substitute decides
// on that itself, because it need not come from the client's body at all.
func (u *upload) closeClientBody(isAtEnd bool) {
	_, canRewind := u.clientBody.(io.Seeker)
	switch {
	case canRewind:
	case isSameBody(u.body, u.clientBody):
		u.clientBody.Close()
	case typeName(u.body) == "*httputil.noopCloseReader" && (isAtEnd || u.serverNoticesClose()): // Go 1.26
		u.clientBody.Close()
	}
}

// serverNoticesClose reports whether the server of Go 1.26 ends the connection if the client's body is closed before
// its end. It does not if a middleware has replaced the body, and then reads the rest as the next request.
func (u *upload) serverNoticesClose() bool {
	name, hasServer := typeName(u.clientBody), u.requestCtx.Value(http.ServerContextKey) != nil
	return name == "*http.body" || name == "*http.expectContinueReader" || !hasServer
}

func typeName(body io.Reader) string { return reflect.TypeOf(body).String() }
