package forward

// Keeping a second proxy from sending a body that the first has used up.
//
// If an ErrorHandler falls back to another proxy, that makes an upload of its own for the same body. A wrapper such as
// http.MaxBytesReader repeats io.EOF even after Close, so the second upload would send an empty body as the whole. The
// first cannot warn it through the context, because the second proxy gets the caller's own request.

import (
	"context"
	"io"
	"net/http"
	"sync"
)

// spent has as its keys the bodies that an upload has read and closed, until their requests end. It is
// global because the two proxies share nothing but the body.
var spent sync.Map

// A Wrapper is a body that a pool has put around the caller's. Each pool makes its own, so spent has what is inside.
type Wrapper interface{ CallersBody() io.ReadCloser }

// spentKey returns the key of the body of u in spent, or nil if that body cannot be a key.
func (u *upload) spentKey() io.ReadCloser {
	body := u.source
	if wrapper, isWrapped := body.(Wrapper); isWrapped {
		body = wrapper.CallersBody()
	}
	if !isComparable(body) {
		return nil
	}
	return body
}

// noteSpent lists the body of u if a second proxy could take it for an empty one. With a declared length, the transport
// would notice the lack. Only a server's request is sure to end, and so to free the entry.
func (u *upload) noteSpent() {
	ctx := u.in.Context()
	mayLookEmpty := u.length < 0 && u.hasBytes()
	isSureToEnd := ctx.Value(http.ServerContextKey) != nil && ctx.Done() != nil
	if !mayLookEmpty || !isSureToEnd {
		return
	}
	if key := u.spentKey(); key != nil {
		spent.Store(key, true)
		context.AfterFunc(ctx, func() { spent.Delete(key) })
	}
}

func (u *upload) isSpent() bool {
	_, isListed := spent.Load(u.spentKey())
	return isListed
}
