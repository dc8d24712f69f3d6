package rewritehttp

// How the transport of NewProxy reads and closes the body of a request.

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httputil"
	"reflect"
	"sync/atomic"
)

// wrapBody gives pr.Out the body that suits the client's protocol. A transport closes it after a failed
// dial, but the caller may then give the request to another backend, so the body of pr.In has to stay open.
func wrapBody(pr *httputil.ProxyRequest) {
	body := pr.Out.Body
	if body == nil || body == http.NoBody {
		return
	}
	// Go 1.27 shares the body of pr.In, and closes it in the end. Any other is a wrapper of Go 1.26 or
	// a substitute of the caller, and is ours to close.
	isShared := isSameBody(body, pr.In.Body)
	buffered, isBuffered := body.(io.ReadSeeker) // by the caller, whose transport may need to seek
	switch {
	case pr.In.ProtoMajor >= 2:
		pr.Out.Body = &http2Body{body: body, isShared: isShared, client: pr.In.Body, request: pr.In.Context()}
	case !isBuffered:
		pr.Out.Body = &http1Body{body: body, isShared: isShared, length: pr.Out.ContentLength}
	case isShared:
		pr.Out.Body = seekingNopCloser{buffered}
	}
}

// isSameBody goes by the types alone where == would panic.
func isSameBody(a, b io.ReadCloser) bool {
	return reflect.TypeOf(a) == reflect.TypeOf(b) && (!reflect.ValueOf(a).Comparable() || a == b)
}

// A seekingNopCloser is an io.NopCloser that keeps the method Seek.
type seekingNopCloser struct{ io.ReadSeeker }

func (seekingNopCloser) Close() error { return nil }

// An http2Body lets the transport close the client's body. Go 1.26 prevents that, because closing blocks
// in HTTP/1. But only that ends a read from a silent client, for which the transport waits, so a gRPC
// stream would hang whenever its server ends first.
//
// Closing takes effect only with the first read, or with a response.
type http2Body struct {
	body     io.ReadCloser
	isShared bool
	client   io.Closer
	request  context.Context

	// claim and Close can run at once. Each sets its flag before it reads the other, so one of them sees both.
	isClaimed, isClosed atomic.Bool
}

// claim says that no other backend will get the body.
func (b *http2Body) claim() {
	b.isClaimed.Store(true)
	if b.isClosed.Load() {
		b.client.Close() // a read would report a failure
	}
}

func (b *http2Body) Read(p []byte) (int, error) {
	b.claim()
	return b.body.Read(p)
}

func (b *http2Body) Close() error {
	wasClosed := b.isClosed.Swap(true)
	if !wasClosed && !b.isShared {
		context.AfterFunc(b.request, func() { b.body.Close() }) // until then, a retry may read it
	}
	if !b.isClaimed.Load() {
		return nil
	}
	return b.client.Close()
}

// claimBody is for a request that has got its response. An upload that stays open and unread would hold
// the window of the client's connection, and stall the other uploads on it.
func claimBody(r *http.Request) {
	if r == nil {
		return
	}
	if body, ok := r.Body.(*http2Body); ok {
		body.claim()
	}
}

// An http1Body remembers its end. The transport reads once more after the last byte, and the server closes
// the body when the response begins. If that comes first, the read would fail, and the transport would cut
// off the response. See https://go.dev/issue/40747.
type http1Body struct {
	body      io.ReadCloser
	isShared  bool
	isClaimed atomic.Bool // a read has begun, so no other backend can get all of it

	length   int64 // as the request declares it, or -1
	read     int64
	hasEnded bool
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

func (b *http1Body) Close() error {
	if b.isShared && !b.isClaimed.Load() {
		return nil
	}
	return b.body.Close()
}
