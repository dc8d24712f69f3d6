package splithttp

// Noticing a server that accepts connections but does not answer. Handler defines when it is silent. A long poll
// or a request that crashes its handler looks the same, so unlike a pause, silence moves no turn to another version.

import (
	"sync/atomic"
	"time"
)

const patience, firstWait, longestWait = time.Second, time.Second, 10 * time.Second

type silence struct {
	epoch    time.Time
	begins   atomic.Int64 // in nanoseconds from epoch, or 0 if the server owes no answer
	answers  atomic.Uint64
	lastTurn atomic.Pointer[keptTurn] // of this silence, or nil
}

// A keptTurn is one that a silent server keeps. If the first is at 0 s, the next ones are at 1, 3, 7, 15 and 25 s.
type keptTurn struct {
	began time.Time
	wait  time.Duration // until the next one
}

func (s *server) isSilent() bool {
	begins := s.silence.begins.Load()
	return begins != 0 && int64(time.Since(s.silence.epoch)) >= begins
}

// keepsTurn reports whether s gets the request whose turn it is.
func (s *server) keepsTurn() bool {
	if !s.isSilent() {
		return true
	}
	last := s.silence.lastTurn.Load()
	if last == nil { // this is not logged, because s may be an idle server whose last client has left
		return s.silence.lastTurn.CompareAndSwap(nil, &keptTurn{time.Now(), firstWait})
	}
	s.reportSilence("it has answered nothing for over a second")
	isDue := time.Since(last.began) >= last.wait
	return isDue && s.silence.lastTurn.CompareAndSwap(last, &keptTurn{time.Now(), min(2*last.wait, longestWait)})
}

// schedule lets the silence begin after patience, and reports whether no earlier request has done so.
func (s *silence) schedule() bool {
	return s.begins.Load() == 0 && s.begins.CompareAndSwap(0, int64(time.Since(s.epoch)+patience))
}

func (s *silence) beginNow() { s.begins.Store(-1) }

func (s *silence) end() {
	s.begins.Store(0)
	s.lastTurn.Store(nil)
}
