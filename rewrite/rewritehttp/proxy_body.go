package rewritehttp

// Keeping a request's body usable for a retry, without leaving it open for too long. wrapBody sets that up.
//
// A transport closes the body even after a failed dial, but the caller may then give the request to another
// backend. So the wrappers here keep the client's body, pr.In.Body, open until this backend has "claimed" it.
// The first read claims the body, and in HTTP/2 a response does too, through claimBody.
//
// The transport may be reading a "substitute" instead of the client's body, which is a body that the caller has
// put in pr.Out. Either way, httputil closes the client's body when its ServeHTTP returns.

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httputil"
	"reflect"
	"sync/atomic"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// wrapBody wraps pr.Out.Body as the client's protocol requires. The wrapper for HTTP/1 is in upload.go.
func wrapBody(pr *httputil.ProxyRequest) {
	if pr.In.ProtoMajor < 2 {
		wrapUpload(pr)
	} else if body := pr.Out.Body; hasBody(pr.Out) {
		pr.Out.Body = &http2Body{body: body, isClientBody: isSameBody(body, pr.In.Body), clientBody: pr.In.Body, requestCtx: pr.In.Context()}
	}
}

func hasBody(r *http.Request) bool { return r.Body != nil && r.Body != http.NoBody }

// isSameBody reports whether a == b. For a type on which == would panic, it compares only the types.
func isSameBody(a, b io.ReadCloser) bool {
	return reflect.TypeOf(a) == reflect.TypeOf(b) && (!reflect.ValueOf(a).Comparable() || a == b)
}

func isFailure(err error) bool { return err != nil && err != io.EOF }

// blameClient turns the failure of a read from the client's body, such as a broken chunk, into a refusal. Otherwise
// the backend would get the blame. It spares the failures that have a status of their own, and those of the proxy.
func blameClient(requestCtx context.Context, failure error) error {
	_, isTooLarge := errors.AsType[*http.MaxBytesError](failure)
	isClosed := errors.Is(failure, http.ErrBodyReadAfterClose) || failure.Error() == "body closed by handler" // HTTP/2 exports none
	if isTooLarge || isClosed || httpcopy.IsTimeout(failure) || requestCtx.Err() != nil {
		return failure
	}
	return fmt.Errorf("rewritehttp: the request's body is broken: %w: %w", failure, rewrite.ErrRefused)
}

// An http2Body keeps a gRPC stream from hanging when the backend ends first. The transport then waits for its
// pending read, and if the client is silent, only closing the client's body ends that read. A substitute may
// not pass Close on, so this type reads any substitute, but closes clientBody itself.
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
	n, err := b.body.Read(p)
	if isFailure(err) && b.isClientBody && !b.isClosed.Load() {
		err = blameClient(b.requestCtx, err)
	}
	return n, err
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
