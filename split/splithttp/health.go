package splithttp

// The state of a server. The package's comment defines debts, answers and waits.

import (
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
	responses    uint64        // all that it has ever sent, and the checks that it has passed after a failure
	answerTime   time.Duration // about as long as the slowest of its recent answers took, up to a second
	excusedTime  time.Duration // the sum of the waits of the clients that have left without a debt, since its last answer
	wait         wait

	lastDial dialResult  // which decides whether it is paused
	silence  silence     // whether it is silent
	check    checkResult // and whether it has failed its check

	report  report
	address atomic.Value // the string that its transport has last dialed, which unlike a URL no client can choose
}

// leastErrorsFailing is the number of 5xx in a row from which a server is failing.
const leastErrorsFailing = 3

func (h *health) isFailing() bool { return h.errorsInARow >= leastErrorsFailing }

// isOverdue reports whether its debt had lasted for a second at that time.
func (h *health) isOverdue(at time.Time) bool {
	return h.debt > 0 && at.Sub(h.owesSince) >= time.Second
}

// leastDebtBehind is the smallest debt with which a server can be behind another, whatever their weights.
const leastDebtBehind = 2

// A wait spaces the requests to a server that is passed over. Each request begins one, and when that is over, the
// server may have one more. The zero wait is over.
//
// A server has one wait, whether it is behind, silent or paused. A loss and a failed dial restart it too.
type wait struct {
	began  time.Time
	length time.Duration // 0 counts as shortestWait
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
	connected    dialResult = iota // also if a connection was reused, or if there has been no try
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
