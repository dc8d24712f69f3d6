package forward

// A second attempt must never take a part of the body for the whole. Close prepares for one by this proxy, and spent
// for one by another.

import (
	"context"
	"io"
	"net/http"
	"sync"
)

// Close ends an attempt. Another one can then read the body if it is untouched, or if the caller has stored and
// rewound it. Otherwise it has been closed, so that reading fails.
func (u *upload) Close() error {
	if u.hasSubstitute() { // which another attempt may need until the request ends
		context.AfterFunc(u.in.Context(), func() { u.source.Close() })
	}
	wasUnread := u.shift(from{unread}, betweenAttempts) == unread
	if wasUnread || u.holds(func() bool { return u.hasOpenAnswer }) { // the next attempt gets all of it, or earlyAnswer.Close will end it
		return nil
	}
	u.end(attemptIsOver)
	u.update(func() {
		if !u.isReading { // the next attempt may then read it, which succeeds only if the caller has rewound it
			u.beforeAttempt = u.total
			u.shiftLocked(from{closed}, betweenAttempts)
		}
	})
	return nil
}

// spent has the bodies of unknown length that an upload has read and closed, until their requests end. A wrapper such as
// http.MaxBytesReader repeats io.EOF even after Close, so a fallback to another proxy would send an empty body as the
// whole. That proxy gets the caller's own request, in whose context nothing can be noted.
var spent sync.Map

func (u *upload) noteSpent() {
	ctx, mayLookEmpty := u.in.Context(), u.length < 0 && u.hasBytes()
	if mayLookEmpty && isComparable(u.source) && ctx.Value(http.ServerContextKey) != nil && ctx.Done() != nil { // only a server's request is sure to end, and to free the entry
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
