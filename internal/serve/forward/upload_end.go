package forward

// Ending an upload that its backend no longer reads. There are two steps, discard and closeBody, and both leave an unread
// upload alone: another backend may still get it, and reading it would tell a client that expects a 100 to continue.
//
// In HTTP/2, it is enough to close the body. In HTTP/1, the rest of the upload still arrives on the connection. If that
// is closed too early, a client that reads only after sending gets a reset in place of its response. But Go's server
// finishes no response while a read of the body is pending. So the rest is discarded as long as it keeps coming, for
// maxDiscard at most. Closing the body can take as long again, and a client that is silent by then is cut off.

import (
	"context"
	"io"
	"math"
	"net/http"
	"time"
)

const (
	maxDiscard = 5 * time.Second
	maxSilence = time.Second // of a client whose upload nobody needs any more
)

// These say how many bytes discard may read.
const (
	wholeRest = math.MaxInt64
	shortRest = 256 << 10 // the server would discard as much by itself, but wait for it without a limit
)

// Close ends an attempt. It leaves an unread upload to the next attempt, and one with an open answer to earlyAnswer.Close.
// Any other is discarded and closed.
func (u *upload) Close() error {
	if u.hasSubstitute() { // which stays open for now if it is unread, but has to be closed in the end
		context.AfterFunc(u.in.Context(), func() { u.source.Close() })
	}
	var endsNow bool
	u.update(func() {
		u.isClosedSinceRead = true
		endsNow = u.stage != unread && !u.hasOpenAnswer
	})
	if endsNow {
		u.discard(shortRest, maxSilence)
		u.closeBody()
	}
	return nil
}

// Abandon ends the upload of a request r that has failed for good, before its error is written to w. httputil would
// close the body too, but without a limit. Nothing is discarded, since a middleware that hides Close may still retry.
func Abandon(w http.ResponseWriter, r *http.Request) {
	if u := uploadOf(r); u != nil && u.isHTTP1() && !u.is(complete) {
		u.claim()
		u.closeBody()
		w.Header().Set("Connection", "close")
	}
}

// raiseIfClaimed raises the stage to stopped or closed, unless the upload is unread. It returns the stage that it has found.
func (u *upload) raiseIfClaimed(next stage) (was stage) {
	u.update(func() {
		was = u.stage
		if was != unread {
			u.raise(next)
		}
	})
	return was
}

// discard stops the upload, and reads up to maxBytes of its rest, as long as the client pauses for less than patience.
// It reports whether the client has sent all of it.
func (u *upload) discard(maxBytes int64, patience time.Duration) (isWhole bool) {
	u.raiseIfClaimed(stopped)
	if !u.is(stopped) || !u.isHTTP1() {
		return u.is(complete)
	}
	deadline := time.Now().Add(u.timeToDiscard())
	buffer := make([]byte, 32<<10)
	u.Lock()
	defer u.Unlock()
	start := u.total
	for u.stage == stopped && u.discardErr == nil && u.total-start < maxBytes && time.Now().Before(deadline) {
		if !u.isReading { // or else the transport's last read is still pending, and is waited for in the same way
			u.isReading = true
			go u.discardPiece(buffer) // in a goroutine, because without a Loan nothing can interrupt it
		}
		hasRead := u.await(func() bool { return !u.isReading }, min(patience, time.Until(deadline)))
		if !hasRead {
			break
		}
	}
	return u.discardErr == io.EOF || u.stage == complete
}

// discardPiece makes one read for discard. That never completes the upload, since the transport lacks these bytes.
func (u *upload) discardPiece(buffer []byte) {
	n, err := u.source.Read(buffer)
	u.touch()
	if IsTimeout(err) { // the server's ReadTimeout cancels the request's context, although the client has not left
		u.loan.hasCutOff.Store(true)
	}
	u.update(func() {
		u.isReading = false
		u.total += int64(n)
		u.discardErr = err
	})
}

// timeToDiscard leaves half of the request's remaining time for sending the response.
func (u *upload) timeToDiscard() time.Duration {
	ctx := u.in.Context()
	limit := maxDiscard
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/2)
	}
	if server, ok := ctx.Value(http.ServerContextKey).(*http.Server); ok && server.WriteTimeout > 0 {
		limit = min(limit, time.Until(u.began.Add(server.WriteTimeout))/2)
	}
	return limit
}

// closeBody stops a claimed upload. It closes the source in HTTP/1, but the client's body in HTTP/2, where a substitute is left
// to Close. A second call does nothing, unless the upload is complete: that stage stays, so the body is closed again.
func (u *upload) closeBody() {
	was := u.raiseIfClaimed(closed)
	if was == unread || was == closed {
		return
	}
	u.noteSpent()
	switch {
	case !u.isHTTP1():
		u.closeHTTP2()
	case was == complete: // nothing is left to wait for
		u.source.Close()
	default:
		u.closeHTTP1()
	}
}

// closeHTTP1 limits the server's Close, which waits for a pending read, and then reads up to 256 KB by itself.
// A substitute decides for itself whether to pass the call on to the client's body.
func (u *upload) closeHTTP1() {
	if u.hasPendingRead() {
		u.loan.cutReads()
	}
	timer := time.AfterFunc(maxDiscard, u.loan.cutReads)
	defer timer.Stop()
	u.source.Close()
}

// closeHTTP2 frees the window of the client's connection. It also ends a pending read, unless a middleware hides Close.
func (u *upload) closeHTTP2() {
	u.in.Body.Close()
	u.Lock()
	hasReadEnded := u.await(func() bool { return !u.isReading }, maxSilence)
	u.Unlock()
	if !hasReadEnded {
		u.loan.cutReads()
	}
}
