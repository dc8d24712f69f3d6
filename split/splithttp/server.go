package splithttp

import (
	"cmp"
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/http/httputil"
	"sync/atomic"
	"time"

	"github.com/readdress/readdress/internal/text/logtext"
)

// A server is a proxy in one version of one generation. Its methods need the pool's lock, except logf and String.
type server struct {
	*health
	pool                 *Pool
	proxy                *httputil.ReverseProxy
	name, label, version string // label is the name in the log
}

// A health is the state of a name, and outlives a generation. The package's comment defines the debt.
type health struct {
	address       atomic.Value // the string that its transport has last dialed, which unlike a URL no client can choose
	active        int
	isOut         bool
	reportedFault error // the fault that its log has been told of, until it is back

	debt         int
	isPaused     bool      // which makes the debt endless
	owesSince    time.Time // when the debt began
	pendingFault error     // why a request of that debt will never be answered; logged when the server first loses a turn
	errorsInARow int       // how many of its latest responses were a 5xx
	responses    uint64    // all that it has ever sent
	wait         wait
}

// A wait begins with each request. When it is over, even a server that is passed over keeps its next turn.
type wait struct {
	began     time.Time
	doublings int // one for each single request after a wait, until there is a response
}

func (w wait) isOver() bool {
	return time.Since(w.began) >= min(time.Second<<min(w.doublings, 4), 10*time.Second) // 1, 2, 4, 8, 10, 10 and so on
}

func (h *health) isBehind(leastDebt int) bool { return h.isPaused || h.debt-leastDebt >= 2 }
func (h *health) mayBeBehind() bool           { return h.isBehind(0) } // as it would be beside a server without debt
func (h *health) isOverdue() bool             { return h.debt > 0 && time.Since(h.owesSince) >= time.Second }
func (h *health) isFailing() bool             { return h.errorsInARow >= 3 }

// A turn is one request at one server, with the server's state from before it began.
type turn struct {
	*server
	began           time.Time
	responsesBefore uint64
	waitBefore      wait
}

func (s *server) beginTurn() turn {
	t := turn{s, time.Now(), s.responses, s.wait}
	if s.mayBeBehind() && s.wait.isOver() {
		s.wait.doublings++
	}
	if s.debt == 0 {
		s.owesSince = t.began
	}
	s.debt++
	s.active++
	s.wait.began = t.began
	return t
}

func (t turn) hasServedOthers() bool { return t.responses != t.responsesBefore }

func (s *server) noteResponse(status int) {
	s.responses++
	s.wait.doublings = 0
	s.errorsInARow++
	if status < http.StatusInternalServerError {
		s.errorsInARow = 0
	}
	if s.isFailing() {
		s.pendingFault = errors.New("is failing: its last three responses were a 5xx")
		return
	}
	s.debt, s.pendingFault = 0, nil
	if s.reportedFault != nil && !s.isPaused { // one that is stopping still answers its last requests
		s.tell(errors.New("is back"))
		s.reportedFault = nil
	}
}

func (t turn) noteFailure(kind failure, cause error) {
	switch {
	case kind == notConnected, kind == leftSlowDial:
		if !t.isPaused {
			t.reportedFault = t.tell(fmt.Errorf("is paused: %w", cause))
		}
		t.isPaused, t.wait.began = true, time.Now() // a dial can take longer than the wait
	case kind == afterResponse, t.hasServedOthers(): // it has responded since this turn began, so the failure says nothing about it
	case kind == badRequest: // it has had no chance to answer
		t.debt--
		if t.wait.began.Equal(t.began) { // no later request has begun a wait
			t.wait = t.waitBefore
		}
	default:
		t.pendingFault = fmt.Errorf("is silent: %w", cause)
	}
}

// notePassedOver reports a fault once that is certain. A debt alone may be long polls.
func (s *server) notePassedOver() {
	if s.reportedFault == nil && (s.pendingFault != nil || time.Since(s.owesSince) >= time.Minute) {
		s.reportedFault = s.tell(cmp.Or(s.pendingFault, errors.New("is silent: it has answered nothing for a minute")))
	}
}

// tell queues a line for the log until the lock is free, and returns it. what follows the server's name, as in "is back".
func (s *server) tell(what error) error {
	news := fmt.Errorf("splithttp: %v %w", s, what)
	s.pool.afterwards = append(s.pool.afterwards, func() { s.logf("%v", news) })
	return news
}

func (s *server) logf(format string, args ...any) {
	cmp.Or(s.proxy.ErrorLog, log.Default()).Print(logtext.Printable(fmt.Sprintf(format, args...)))
}

func (s *server) String() string {
	return fmt.Sprintf("server %s of version %q at %v", s.label, s.version, cmp.Or(s.address.Load(), "an unknown address"))
}
