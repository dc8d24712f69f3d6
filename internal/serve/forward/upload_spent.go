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

// noteSpent lists the body of u if a second proxy could take it for an empty one.
func (u *upload) noteSpent() {
	ctx := u.in.Context()
	mayLookEmpty := u.length < 0 && u.hasBytes()                                // with a declared length, the transport notices the lack
	isSureToEnd := ctx.Value(http.ServerContextKey) != nil && ctx.Done() != nil // or else the entry would never be freed
	if mayLookEmpty && isSureToEnd && isComparable(u.source) {
		spent.Store(u.source, true)
		context.AfterFunc(ctx, func() { spent.Delete(u.source) })
	}
}

func isSpent(body io.ReadCloser) (isListed bool) {
	if isComparable(body) {
		_, isListed = spent.Load(body)
	}
	return isListed
}
