package forward

// Ending an upload that its backend no longer reads.
//
// In HTTP/2, it is enough to close the body. In HTTP/1, the rest of the upload still arrives on the connection. If that
// is closed too early, a client that reads only after sending gets a reset in place of its response. But Go's server
// finishes no response while a read of the body is pending. So the rest is discarded as long as it keeps coming, for
// maxDiscard at most. Closing the body can take as long again, and a client that is silent by then is cut off.

import (
	"io"
	"math"
	"net/http"
	"time"
)

// maxSilence is how long the proxy waits for a read from a client whose upload nobody needs any more.
const maxDiscard, maxSilence = 5 * time.Second, time.Second

// A reason says why an upload ends, and what becomes of its rest.
type reason struct {
	maxBytes  int64         // how much is discarded
	patience  time.Duration // how long the client may send nothing meanwhile
	keepsBody bool          // the body is closed later, when the response has been sent
}

var (
	// ModifyResponse has a whole page, and lets the upload finish so that the client can keep its connection.
	pageIsHeld = reason{maxBytes: math.MaxInt64, patience: maxDiscard, keepsBody: true}
	// An early answer has been sent, and the server is about to close the connection abruptly.
	answerIsSent = reason{maxBytes: math.MaxInt64, patience: maxSilence}
	// The attempt is over in any other way. The server would discard as much, but wait for it without a limit.
	attemptIsOver = reason{maxBytes: 256 << 10, patience: maxSilence}
	// The clock or the ErrorHandler gives the request up.
	requestIsOver = reason{}
)

// end stops an upload and gets rid of its rest. It reports whether the client has sent all of it. An upload that no
// backend has claimed is left alone, so that another can still get it. A complete one is closed, and keeps its stage.
// end may be called more than once, and can take twice maxDiscard.
func (u *upload) end(why reason) (isWhole bool) {
	was := u.shift(from{flowing}, stopped)
	if was == unread || was == betweenAttempts || was == closed {
		return false
	}
	isWhole = was == complete
	if !isWhole && u.isHTTP1() && why.maxBytes > 0 {
		isWhole = u.discard(why)
	}
	if why.keepsBody && !expects100(u.in) { // with Expect, a pending read would keep the response from the client
		return isWhole
	}
	u.shift(from{stopped}, closed)
	u.noteSpent()
	switch {
	case !u.isHTTP1():
		u.closeHTTP2()
	case isWhole:
		u.source.Close()
	default:
		u.closeHTTP1()
	}
	return isWhole
}

// discard reads the rest of a stopped upload within the limits, and reports whether it has reached the end.
// Each read has a goroutine of its own, because without a Loan nothing can interrupt it.
func (u *upload) discard(why reason) bool {
	deadline, buffer := time.Now().Add(u.timeToDiscard()), make([]byte, 32<<10)
	var lastErr error
	readPiece := func() {
		n, err := u.source.Read(buffer)
		u.touch()
		if IsTimeout(err) { // the server's ReadTimeout acts like a cut
			u.loan.hasCutOff.Store(true)
		}
		u.update(func() { u.isReading, u.total, lastErr = false, u.total+int64(n), err })
	}
	u.Lock()
	defer u.Unlock()
	for start := u.total; u.stage == stopped && lastErr == nil && u.total-start < why.maxBytes && time.Now().Before(deadline); {
		if !u.isReading { // or else the transport's last read is still pending
			u.isReading = true
			go readPiece()
		}
		hasRead := u.await(func() bool { return !u.isReading }, min(why.patience, time.Until(deadline)))
		if !hasRead {
			break
		}
	}
	return lastErr == io.EOF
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

// closeHTTP1 limits the server's Close, which waits for a pending read, and then reads up to 256 KB by itself.
// A substitute decides for itself whether to pass the call on to the client's body.
func (u *upload) closeHTTP1() {
	if u.hasPendingRead() {
		u.loan.cutReads()
	}
	defer time.AfterFunc(maxDiscard, u.loan.cutReads).Stop()
	u.source.Close()
}

// closeHTTP2 frees the window of the client's connection. It also ends a pending read, unless a middleware hides Close.
func (u *upload) closeHTTP2() {
	u.in.Body.Close()
	u.update(func() { u.await(func() bool { return !u.isReading }, maxSilence) })
	if u.hasPendingRead() {
		u.loan.cutReads()
	}
}

// Abandon ends the upload of a request r that has failed for good, before its error is written to w. httputil would
// close the body too, but without a limit. Nothing is discarded, since a middleware that hides Close may still retry.
func Abandon(w http.ResponseWriter, r *http.Request) {
	if u := uploadOf(r); u != nil && u.isHTTP1() && !u.is(complete) {
		u.claim()
		u.end(requestIsOver)
		w.Header().Set("Connection", "close")
	}
}
