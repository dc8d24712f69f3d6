package splithttp

// What the beginning and the outcome of a request change in the health of its server.

import (
	"fmt"
	"net/http"
	"time"
)

// A visit is one request at one server.
type visit struct {
	*server
	began time.Time

	// The server's state from before the visit, for hasServedOthers and takeBack.
	responsesBefore uint64
	waitBefore      wait
	latestBefore    time.Time // the end of the span of its silence
}

// beginVisit adds a request to the debt, and begins a wait.
func (s *server) beginVisit(now time.Time) visit {
	if s.debt == 0 {
		s.owesSince = now
		s.silence = silence{} // which may still have the span of requests that were taken back
	}
	v := visit{server: s, began: now, responsesBefore: s.responses, waitBefore: s.wait, latestBefore: s.silence.span.latest}
	mayBePassedOver := s.debt >= leastDebtBehind || s.lastDial != connected
	if mayBePassedOver && s.wait.isOver(now) { // so this is the single request after a wait
		s.wait.double()
	}
	s.wait.began = now
	s.silence.span.extendTo(now)
	s.debt++
	s.active++
	return v
}

// hasServedOthers reports whether the server has responded to anything since the visit began.
func (v visit) hasServedOthers() bool { return v.responses != v.responsesBefore }

// noteResponse records the response to a visit. It counts as an answer unless the server is failing.
func (v visit) noteResponse(status int) {
	v.noteSignOfLife()
	if status < http.StatusInternalServerError {
		v.endFailing()
	} else {
		v.errorsInARow++
	}
	if v.isFailing() {
		if v.isOverdue(v.began) { // a moment of errors, as for a page with broken images, is not worth a line
			v.reportOnce(errFailing)
		}
		return
	}
	// A slow answer raises answerTime at once, whereas each quick one lowers it only by a sixteenth.
	took := min(time.Since(v.began), time.Second)
	v.answerTime = max(took, v.answerTime-v.answerTime/16)
	v.clearDebt()
}

// noteSignOfLife records what any response shows, even a 5xx.
func (h *health) noteSignOfLife() {
	h.responses++
	h.silence = silence{}
	h.wait.length = shortestWait
}

// endFailing ends a row of 5xx. If that has made the server failing, its failing peers get a request at once. They often
// recover together, as when their database is back, and the first of them would otherwise get all requests for a second.
func (s *server) endFailing() {
	wasFailing := s.isFailing()
	s.errorsInARow = 0
	if !wasFailing {
		return
	}
	for _, peer := range s.version.servers {
		if peer.isFailing() {
			peer.wait = wait{}
		}
	}
}

// clearDebt records an answer.
func (s *server) clearDebt() {
	s.debt = 0
	if s.lastDial == connected { // one that is stopping still answers its last requests
		s.reportRecovery()
	}
}

// noteFailure records that a visit has ended in the ErrorHandler. path is that of the client's request.
func (v visit) noteFailure(kind failure, cause error, path string) {
	took := time.Since(v.began)
	switch {
	case kind == notConnected, kind == leftSlowDial:
		v.noteFailedDial(cause, took)
	case kind == afterResponse, v.hasServedOthers():
		// It has responded since this visit began, so the failure says nothing about it.
	case kind == badRequest, kind == clientLeft && took < v.answerTime:
		v.takeBack() // it has had no chance to answer
	default:
		v.noteLoss(kind, cause, path)
	}
}

// noteFailedDial pauses the server.
func (s *server) noteFailedDial(cause error, took time.Duration) {
	if s.lastDial == connected {
		s.reportFault(fmt.Errorf("is paused: %w", cause))
	}
	s.lastDial = failedAtOnce
	if took >= time.Second {
		s.lastDial = failedSlowly
	}
	s.wait.began = time.Now() // a dial can take longer than the wait
	s.silence = silence{}     // the process that was silent is gone
}

// takeBack undoes what beginVisit has held against the server, except where a later request has replaced that.
func (v visit) takeBack() {
	v.debt--
	if v.wait.began.Equal(v.began) {
		v.wait = v.waitBefore
	}
	if v.silence.span.latest.Equal(v.began) {
		v.silence.span.shrinkTo(v.latestBefore)
	}
}
