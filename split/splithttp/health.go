package splithttp

// What the outcome of each request says about its server. The package's comment defines the words.

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"time"
)

// A health is all that a pool knows about the servers of one name. It outlives a generation.
type health struct {
	active int           // the requests in progress
	idle   chan struct{} // closed when active reaches 0; nil unless a drain has waited for that
	isOut  bool

	debt         int           // the requests that it has got since its last answer
	owesSince    time.Time     // when the first of those began
	errorsInARow int           // how many of its latest responses were a 5xx
	responses    uint64        // all that it has ever sent
	answerTime   time.Duration // about as long as the slowest of its recent answers took, up to a second
	wait         wait

	lastDial dialResult
	silence  silence
	check    checkResult

	report  report
	address atomic.Value // the string that its transport has last dialed, which unlike a URL no client can choose
}

func (h *health) isFailing() bool { return h.errorsInARow >= 3 }

// isOverdue reports whether its debt had lasted for a second at that time.
func (h *health) isOverdue(at time.Time) bool {
	return h.debt > 0 && at.Sub(h.owesSince) >= time.Second
}

// leastDebtBehind is the smallest debt with which a server can be behind another.
const leastDebtBehind = 2

// A wait spaces the requests to a server that is passed over. Each request begins one, and when that is over, the
// server may have one more. The zero wait is over.
type wait struct {
	began  time.Time
	length time.Duration // or 0 for shortestWait
}

const (
	shortestWait = time.Second
	longestWait  = 10 * time.Second
)

func (w wait) isOver(now time.Time) bool { return now.Sub(w.began) >= max(w.length, shortestWait) }

// double makes the next wait twice as long, which gives 1, 2, 4, 8, 10, 10 seconds and so on.
func (w *wait) double() { w.length = min(2*max(w.length, shortestWait), longestWait) }

// A dialResult says how the latest try to connect to a server has ended.
type dialResult int8

const (
	connected    dialResult = iota // or there has been no try
	failedAtOnce                   // within a second, as when nothing listens on the port
	failedSlowly                   // as when the host is switched off
)

// isPaused reports whether it is too early to dial again. Another quick failure costs a request next to nothing,
// so that pause is short.
func (h *health) isPaused(now time.Time) bool {
	switch h.lastDial {
	case failedAtOnce:
		return now.Sub(h.wait.began) < shortestWait
	case failedSlowly:
		return !h.wait.isOver(now)
	}
	return false
}

// A visit is one request at one server. It keeps some of the server's state from before it began.
type visit struct {
	*server
	began           time.Time
	responsesBefore uint64
	waitBefore      wait
	spanBefore      span
}

// beginVisit adds a request to the debt, and begins a wait.
func (s *server) beginVisit(now time.Time) visit {
	if s.debt == 0 {
		s.owesSince = now
		s.silence = silence{}
	}
	v := visit{server: s, began: now, responsesBefore: s.responses, waitBefore: s.wait, spanBefore: s.silence.span}
	mayBePassedOver := s.debt >= leastDebtBehind || s.lastDial != connected
	if mayBePassedOver && s.wait.isOver(now) {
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
		v.silence.span = v.spanBefore
	}
}
