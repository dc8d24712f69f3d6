package forward

// Ending an upload that its backend no longer reads.
//
// In HTTP/2, it is enough to close the body. In HTTP/1, the rest of the upload still arrives on the connection. If that
// is closed too early, a client that reads only after sending gets a reset in place of its response. But Go's server
// finishes no response while a read of the body is pending. So the rest is discarded as long as it keeps coming,
// within limits, and a client that has fallen silent is cut off.

import (
	"cmp"
	"context"
	"io"
	"math"
	"net/http"
	"sync"
	"time"
)

const (
	maxDiscard = 5 * time.Second // for the rest of an upload
	maxSilence = time.Second     // of a client whose backend is done
)

// A reason says why an upload ends, and what becomes of its rest.
type reason struct {
	maxBytes  int64         // how much is discarded
	patience  time.Duration // how long the client may send nothing meanwhile
	keepsBody bool          // the body is not closed yet, because the response is still to be sent
}

var (
	pageIsHeld     = reason{maxBytes: math.MaxInt64, patience: maxDiscard, keepsBody: true}
	answerIsClosed = reason{maxBytes: math.MaxInt64, patience: maxSilence}
	attemptIsOver  = reason{maxBytes: 256 << 10, patience: maxSilence} // the server would discard as much, but wait for ever
	timeIsUp       = reason{}
)

// end stops an upload and gets rid of its rest. It reports whether the client has sent all of it. An upload that no
// backend has claimed is left alone, so that another can still get it. end may be called more than once.
func (u *upload) end(why reason) (isWhole bool) {
	was := u.shift(stopped, flowing)
	if was == unread || was == closed {
		return false
	}
	isWhole = was == complete || u.isHTTP1() && u.discard(why)
	if !why.keepsBody {
		u.closeBody(isWhole)
	}
	return isWhole
}

// discard reads the rest of a stopped upload within the limits, and reports whether it has reached the end.
// Each read has a goroutine of its own, because without a Loan nothing can interrupt it.
func (u *upload) discard(why reason) bool {
	deadline, buffer := time.Now().Add(u.timeToDiscard()), make([]byte, 32<<10)
	u.Lock()
	defer u.Unlock()
	start, isIdle := u.total, func() bool { return u.calls == 0 }
	for u.restErr == nil && u.total-start < why.maxBytes && time.Now().Before(deadline) {
		if isIdle() {
			u.calls++
			go func() {
				n, err := u.source.Read(buffer)
				u.update(func() { u.noteRead(n, err) })
			}()
		}
		if !u.await(isIdle, min(why.patience, time.Until(deadline))) {
			break
		}
	}
	return u.restErr == io.EOF
}

// timeToDiscard leaves half of the request's remaining time for sending the response.
func (u *upload) timeToDiscard() time.Duration {
	ctx, limit := u.in.Context(), maxDiscard
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/2)
	}
	if server, ok := ctx.Value(http.ServerContextKey).(*http.Server); ok && server.WriteTimeout > 0 {
		limit = min(limit, time.Until(u.began.Add(server.WriteTimeout))/2)
	}
	return limit
}

// closeBody keeps any other backend from getting what is left. In HTTP/1, the server's Close waits for a pending read,
// and then reads on by itself. In HTTP/2, it ends that read, but a middleware's reader may not pass the call on.
func (u *upload) closeBody(isWhole bool) {
	body := u.in.Body
	if u.isHTTP1() {
		body = u.source // a substitute decides for itself whether the client's body is concerned
	}
	if !isWhole {
		u.update(func() { u.restErr = cmp.Or(u.restErr, errStopped) })
		time.AfterFunc(maxDiscard, u.cutIfBlocked)
	}
	if !isWhole && u.isHTTP1() {
		u.cutIfBlocked()
	}
	u.update(func() { u.calls++ })
	u.noteSpent()
	body.Close() // nobody waits for its error
	u.update(func() { u.calls-- })
}

func (u *upload) isBlocked() bool { return u.holds(func() bool { return u.calls > 0 }) }

func (u *upload) cutIfBlocked() {
	if u.isBlocked() {
		u.loan.cutReads()
	}
}

// Close ends an attempt. Another one can then read the body if it is untouched, or if the caller has stored and
// rewound it. Otherwise it has been closed, so that reading fails.
func (u *upload) Close() error {
	if u.hasSubstitute() { // which another attempt may need until the request ends
		context.AfterFunc(u.in.Context(), func() { u.source.Close() })
	}
	if u.shift(closed, unread) == unread || u.holds(func() bool { return u.hasOpenAnswer }) {
		return nil
	}
	u.end(attemptIsOver)
	if !u.isBlocked() {
		u.update(func() { u.earlier, u.restErr = u.total, nil })
		u.shift(closed, stopped)
	}
	return nil
}

// Abandon ends the upload of a request r that has failed for good, before its error is written to w. httputil would
// close the body too, but could wait for ever. Nothing is discarded, since a middleware may have the body retried.
func Abandon(w http.ResponseWriter, r *http.Request) {
	if u := uploadOf(r); u != nil && u.isHTTP1() && u.claim() != complete {
		u.end(timeIsUp)
		w.Header().Set("Connection", "close")
	}
}

// spent has the bodies of unknown length that an upload has read and closed, until their requests end. A wrapper such as
// http.MaxBytesReader repeats io.EOF even after Close, so a fallback to another proxy would send an empty body as the
// whole. That proxy gets the caller's own request, in whose context nothing can be noted.
var spent sync.Map

func (u *upload) noteSpent() {
	ctx, body := u.in.Context(), u.source
	mayLookEmpty := u.length < 0 && isComparable(body) && u.progress() > 0
	if mayLookEmpty && ctx.Value(http.ServerContextKey) != nil && ctx.Done() != nil {
		spent.Store(body, true)
		context.AfterFunc(ctx, func() { spent.Delete(body) })
	}
}

func isSpent(body io.ReadCloser) (isListed bool) {
	if isComparable(body) {
		_, isListed = spent.Load(body)
	}
	return isListed
}
