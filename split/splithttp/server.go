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

// A server is a proxy in one version of one generation. Its methods need the pool's lock, except for the last two.
type server struct {
	*health
	pool                 *Pool
	proxy                *httputil.ReverseProxy
	name, label, version string // label is the name in the log
}

// A health is the state of a name, and outlives a generation. The package's comment defines the debt.
type health struct {
	address atomic.Value // the string that its transport has last dialed, which unlike a URL no client can choose
	active  int
	isOut   bool
	err     error // why it has been reported, until it is back

	debt          int
	isUnreachable bool      // which makes the debt endless
	owesSince     time.Time // when the debt began
	loss          error     // why a part of it will never be answered, or nil
	errorsInARow  int       // how many of its latest responses were a 5xx
	responses     uint64    // all that it has ever sent
	wait          wait
}

// A wait begins with each request. When it is over, even a server that is passed over keeps its next turn.
type wait struct {
	began     time.Time
	doublings int
}

func (w wait) isOver() bool {
	return time.Since(w.began) >= min(time.Second<<min(w.doublings, 4), 10*time.Second)
}

func (h *health) isBehind(leastDebt int) bool { return h.isUnreachable || h.debt-2 >= leastDebt }
func (h *health) isFailing() bool             { return h.errorsInARow >= 3 }

// A turn is one request's place in the debt of a server.
type turn struct {
	*server
	began           time.Time
	responsesBefore uint64
	waitBefore      wait
}

func (s *server) beginTurn() turn {
	t := turn{s, time.Now(), s.responses, s.wait}
	if s.isBehind(0) && s.wait.isOver() {
		s.wait.doublings++
	}
	if s.debt == 0 {
		s.owesSince = t.began
	}
	s.debt, s.active, s.wait.began = s.debt+1, s.active+1, t.began
	return t
}

func (t turn) hasServedOthers() bool { return t.responses != t.responsesBefore }

// The text of a fault continues a sentence about its server.
var (
	errFailing = errors.New("is failing: its last three responses were a 5xx")
	errSilent  = errors.New("is silent: it has answered nothing for a minute")
)

func (s *server) noteResponse(status int) {
	s.responses, s.errorsInARow, s.wait.doublings = s.responses+1, s.errorsInARow+1, 0
	if status < http.StatusInternalServerError {
		s.errorsInARow = 0
	}
	if s.isFailing() {
		s.loss = errFailing
		return
	}
	s.debt, s.loss = 0, nil
	if s.err != nil && !s.isUnreachable { // one that is stopping still answers its last requests
		s.report(nil)
	}
}

func (t turn) noteFailure(kind failure, cause error) {
	switch {
	case kind == notConnected, kind == leftSlowDial:
		if !t.isUnreachable {
			t.report(fmt.Errorf("is paused: %w", cause))
		}
		t.isUnreachable, t.wait.began = true, time.Now() // a dial can take longer than the wait
	case t.hasServedOthers(): // so it no longer owes this turn
	case kind == refused: // it has had no chance to answer
		t.debt, t.wait = t.debt-1, t.waitBefore
	default:
		t.loss = fmt.Errorf("is silent: %w", cause)
	}
}

// notePassedOver reports a fault once that is certain. A debt alone may be long polls.
func (s *server) notePassedOver() {
	if s.err == nil && (s.loss != nil || time.Since(s.owesSince) >= time.Minute) {
		s.report(cmp.Or(s.loss, errSilent))
	}
}

// report tells the log of a fault, or that the server is back if that is nil.
func (s *server) report(fault error) {
	news := fmt.Errorf("splithttp: %v %w", s, cmp.Or(fault, errors.New("is back")))
	s.pool.afterwards = append(s.pool.afterwards, func() { s.logf("%v", news) })
	s.err = nil
	if fault != nil {
		s.err = news
	}
}

func (s *server) logf(format string, args ...any) {
	cmp.Or(s.proxy.ErrorLog, log.Default()).Print(logtext.Printable(fmt.Sprintf(format, args...)))
}

func (s *server) String() string {
	return fmt.Sprintf("server %s of version %q at %v", s.label, s.version, cmp.Or(s.address.Load(), "an unknown address"))
}
