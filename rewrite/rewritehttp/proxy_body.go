package rewritehttp

// Keeping a request's body usable for a retry, without leaving it open for too long. wrapBody sets that up.
//
// A transport closes the body even after a failed dial, but the caller may then give the request to another
// backend. So the wrappers here keep the client's body, pr.In.Body, open until this backend has "claimed" it.
// The first read claims the body, and in HTTP/2 a response does too, through claimBody.
//
// The transport may be reading a "substitute" instead of the client's body. That is a body that the caller has put
// in pr.Out, or the wrapper that httputil puts there in Go 1.26. (In Go 1.27, httputil has no wrapper, and closes
// the client's body itself when ServeHTTP returns.)

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httputil"
	"reflect"
	"sync/atomic"
)

// wrapBody wraps pr.Out.Body as the client's protocol requires. In HTTP/1, a substitute with Seek needs no wrapper.
func wrapBody(pr *httputil.ProxyRequest) {
	body := pr.Out.Body
	if body == nil || body == http.NoBody {
		return
	}
	isClientBody := isSameBody(body, pr.In.Body)
	buffered, isBuffered := body.(io.ReadSeeker) // the caller has buffered it, and its transport may need Seek
	switch {
	case pr.In.ProtoMajor >= 2:
		pr.Out.Body = &http2Body{body: body, isClientBody: isClientBody, clientBody: pr.In.Body, requestCtx: pr.In.Context()}
	case !isBuffered:
		pr.Out.Body = &http1Body{body: body, isClientBody: isClientBody, length: pr.Out.ContentLength}
	case isClientBody: // a buffered body can be rewound for another backend, so the transport never closes it
		pr.Out.Body = seekingNopCloser{buffered}
	}
}

// isSameBody reports whether a == b. For a type on which == would panic, it compares only the types.
func isSameBody(a, b io.ReadCloser) bool {
	return reflect.TypeOf(a) == reflect.TypeOf(b) && (!reflect.ValueOf(a).Comparable() || a == b)
}

// A seekingNopCloser is an io.NopCloser that keeps the method Seek.
type seekingNopCloser struct{ io.ReadSeeker }

func (seekingNopCloser) Close() error { return nil }

// An http2Body keeps a gRPC stream from hanging when the backend ends first. The transport then waits for its
// pending read, and if the client is silent, only closing the client's body ends that read. The wrapper of Go 1.26
// ignores Close, because closing blocks in HTTP/1. So this type reads any substitute, but closes clientBody itself.
type http2Body struct {
	body         io.ReadCloser // what the transport reads
	isClientBody bool          // body is clientBody itself
	clientBody   io.Closer
	requestCtx   context.Context

	// claim and Close can run at once. Each sets its flag before it reads the other, so one of them sees both.
	isClaimed, isClosed atomic.Bool
}

// claim notes that no other backend will get the body, and carries out a Close that has been put off.
func (b *http2Body) claim() {
	b.isClaimed.Store(true)
	if b.isClosed.Load() {
		b.clientBody.Close() // the error is dropped, since a read would report it
	}
}

func (b *http2Body) Read(p []byte) (int, error) {
	b.claim()
	return b.body.Read(p)
}

// Close closes the client's body if it is claimed, and otherwise leaves that to claim. A substitute is closed
// only when the request has ended.
func (b *http2Body) Close() error {
	wasClosed := b.isClosed.Swap(true)
	if !wasClosed && !b.isClientBody {
		context.AfterFunc(b.requestCtx, func() { b.body.Close() }) // until then, a retry may read it
	}
	if !b.isClaimed.Load() {
		return nil
	}
	return b.clientBody.Close()
}

// claimBody claims the body of a request that has got its response. An upload that stays open and unread would
// hold the flow-control window of the client's connection, and stall the other uploads on that connection.
func claimBody(r *http.Request) {
	if r == nil {
		return
	}
	if body, ok := r.Body.(*http2Body); ok {
		body.claim()
	}
}

// An http1Body keeps the transport from cutting off a response. The transport reads once more after the last byte
// of the request's body. If the response has begun by then, the proxy's http.Server has closed that body, and the
// read fails. This type turns that failure into io.EOF. See https://go.dev/issue/40747.
type http1Body struct {
	body         io.ReadCloser
	isClientBody bool
	isClaimed    atomic.Bool // a read has begun, so no other backend can get all of it

	length   int64 // as the request declares it, or -1
	read     int64 // bytes so far
	hasEnded bool  // the latest Read has returned io.EOF
}

// Read goes on reading after the end, because a caller may have buffered the body and rewound it.
func (b *http1Body) Read(p []byte) (int, error) {
	b.isClaimed.Store(true)
	n, err := b.body.Read(p)
	b.read += int64(n)
	// The server returns EOF together with the last byte, but a middleware's reader may not pass that on.
	isComplete := b.hasEnded || b.read == b.length
	if isComplete && errors.Is(err, http.ErrBodyReadAfterClose) {
		err = io.EOF
	}
	b.hasEnded = err == io.EOF
	return n, err
}

// Close leaves the client's body open unless it is claimed. A substitute is closed at once, and decides
// itself whether to close the client's body.
func (b *http1Body) Close() error {
	if b.isClientBody && !b.isClaimed.Load() {
		return nil
	}
	return b.body.Close()
}
