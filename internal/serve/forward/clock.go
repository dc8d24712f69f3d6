package forward

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"os"
	"time"
)

// The buffers of a socket empty in large steps, so a peer that reads 16 KB a second can take nothing for over a minute.
const (
	defaultSenderPause   = time.Minute
	defaultReceiverPause = 10 * time.Minute
)

const never = time.Duration(math.MaxInt64)

// A flow says what one body of an exchange is waiting for.
type flow int8

const (
	waiting flow = iota // it has not begun
	reading             // for its sender to send the next piece
	writing             // for its receiver to take the last piece
	done
)

// A state has all that the limit of an exchange depends on.
type state struct {
	request, response                   flow
	requestHasLength, responseHasLength bool
	isRefusal                           bool // the response has a status above 299
	isSendingOver                       bool // the transport has closed the request's body, or its connection has ended
	isHTTP1                             bool // the client speaks that
	hasServer                           bool // the request has come from a server, and not from the program itself
}

// limit returns how long an exchange may stay in the state s, and the error that names the culprit. There is no limit
// if the time is not positive. Receivers come first, because a peer whose bytes are not taken may well stop sending.
func (s state) limit(forSender, forReceiver time.Duration) (time.Duration, error) {
	isAnswered := s.response != waiting
	isStream := isAnswered && !s.responseHasLength && !s.isRefusal // whose client may be waiting for the next event
	isUploadOwed := s.request == reading && (s.requestHasLength || s.isHTTP1 && !isStream)
	isUninvited := s.request == waiting && isAnswered // and yet the backend may be waiting for the body
	switch {
	case s.response == done: // the exchange is over, or has become a tunnel
		return 0, nil
	case s.request == reading && !isAnswered && s.isSendingOver: // the transport reports that only after its read
		return maxSilence, errHungUp
	case (s.response == writing || isUploadOwed) && !s.hasServer:
		return 0, nil
	case s.response == writing:
		return forReceiver, ErrSlowDownload
	case s.request == writing, isUninvited:
		return forReceiver, errFullBackend
	case isUploadOwed && s.isHTTP1:
		return forSender, ErrSlowUpload
	case isUploadOwed: // in HTTP/2, another upload may hold the window of the client's connection
		return forReceiver, ErrSlowUpload
	case s.response == reading && s.responseHasLength:
		return forSender, errSilentBackend
	}
	return 0, nil // for a connection, for the response's header, or for the next piece of a stream
}

// move makes a change under the lock, and restarts the clock.
func (x *exchange) move(change func()) {
	x.update(func() {
		change()
		x.movedAt = time.Since(x.began)
		x.schedule(x.movedAt)
	})
}

// schedule lets tick run no later than the limit is reached. An early tick does no harm, so a timer that is due
// sooner is left alone, and most exchanges set theirs only once. The caller has the lock.
func (x *exchange) schedule(now time.Duration) {
	limit, _ := x.state.limit(x.MaxSenderPause, x.MaxReceiverPause)
	due := never
	if limit > 0 {
		due = min(x.movedAt, never-limit) + limit
	}
	if x.state.request == reading && x.state.response == waiting { // only a look at the socket shows a hang-up then
		due = min(due, now+maxSilence)
	}
	if due < x.dueAt {
		x.dueAt = due
		x.timer.Reset(due - now)
	}
}

// tick gives the exchange up if its limit has been reached, and ends whatever is waiting for either peer.
func (x *exchange) tick() {
	s, verdict := x.judge()
	if verdict == nil {
		return
	}
	x.Report(x.given, verdict)
	// The server closes a connection whose write has failed, which makes a stream look whole in HTTP/1.0.
	if errors.Is(verdict, ErrSlowDownload) && (s.responseHasLength || x.given.ProtoAtLeast(1, 1)) {
		loanOf(x.given.Context()).cut((*http.ResponseController).SetWriteDeadline)
	}
	if x.request != nil {
		x.cancel(verdict)
	}
	if s.response == reading && x.response.conn != nil {
		x.response.conn.Close()
	} else if s.response != waiting {
		x.response.body.Close()
	}
	if s.request == reading {
		x.request.interrupt()
	}
}

// judge returns the state of x, and why it has to be given up. Otherwise that is nil, and the next tick is scheduled.
func (x *exchange) judge() (state, error) {
	x.Lock()
	defer x.Unlock()
	x.dueAt = never
	x.state.isSendingOver = x.request != nil && (x.request.custody != withTransport || x.use.socket.hasEnded())
	limit, culprit := x.state.limit(x.MaxSenderPause, x.MaxReceiverPause)
	switch now := time.Since(x.began); {
	case limit <= 0 || now-x.movedAt < limit:
		x.schedule(now)
		return x.state, nil
	case culprit == errHungUp: // the transport also closes its connection when the request's context ends
		x.verdict = cmp.Or(x.verdict, context.Cause(x.given.Context()), errHungUp)
	default:
		x.verdict = cmp.Or(x.verdict, fmt.Errorf("%w: %w after %v", culprit, os.ErrDeadlineExceeded, limit))
	}
	return x.state, x.verdict
}
