package splithttp

// What the beginning and the outcome of a request change in the health of its server.

import (
	"net/http"
	"time"
)

// A visit is one request at one server. Its own fields never change, but v.debt, v.wait and the like belong to the server's
// health, through two embedded pointers. So its methods change shared state despite their value receivers. They have to
// run inside Pool.locked, which also writes the log lines that they queue.
type visit struct {
	*server
	began time.Time

	// The server's state from before the visit, for hasServedOthers and takeBack.
	responsesBefore uint64
	waitBefore      wait
	spanEndBefore   time.Time // of its silence
}

// beginVisit holds a request against the server until that answers: it adds to the debt and the span, and restarts the wait.
func (s *server) beginVisit(now time.Time) visit {
	if s.debt == 0 {
		s.owesSince = now
		s.silence = silence{} // which may still have the span of requests that were taken back
	}
	v := visit{server: s, began: now, responsesBefore: s.responses, waitBefore: s.wait, spanEndBefore: s.silence.span.latest}
	mayBePassedOver := s.debt >= leastDebtBehind || s.lastDial != connected
	if mayBePassedOver && s.wait.isOver(now) { // this is the single try after a wait, so the next wait is longer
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
			v.reportFault(errFailing)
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
		hasWorseFault := peer.silence.extent != noPath || peer.lastDial != connected // which the same wait holds off
		if peer.isFailing() && !hasWorseFault {
			peer.wait = wait{}
		}
	}
}

// clearDebt records an answer.
func (s *server) clearDebt() {
	s.debt = 0
	s.excusedTime = 0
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
	case kind == badRequest:
		v.takeBack()
	case kind == clientLeft && v.hasHadNoTime(took):
		v.excusedTime += took
		v.takeBack()
	default:
		v.noteLoss(kind, cause, path)
	}
}

// hasHadNoTime reports whether a client that has left after took has given the server less time than its recent answers needed.
// A frozen server sends no more answers that could correct answerTime, so that excuses only so much waiting in vain.
func (h *health) hasHadNoTime(took time.Duration) bool {
	const maxExcusedTime = 3 * time.Second
	return took < h.answerTime && h.excusedTime < maxExcusedTime
}

// noteFailedDial pauses the server.
func (s *server) noteFailedDial(cause error, took time.Duration) {
	if s.lastDial == connected {
		s.reportPause(cause)
	}
	s.lastDial = failedAtOnce
	if took >= time.Second {
		s.lastDial = failedSlowly
	}
	s.wait.began = time.Now() // a dial can take longer than the wait
	s.silence = silence{}     // the process that was silent is gone
}

// takeBack undoes beginVisit for a request that the server has had no chance to answer. Call it only if hasServedOthers
// is false. Otherwise an answer may have cleared the debt, which would become negative.
func (v visit) takeBack() {
	v.debt--
	if v.wait.began.Equal(v.began) { // or else a later request has restarted it
		v.wait = v.waitBefore
	}
	v.silence.span.takeBack(extension{from: v.spanEndBefore, to: v.began})
}
