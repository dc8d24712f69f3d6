package sitehttp

import (
	"maps"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxStrikes is how many attempts in a row must break or time out before an endpoint
	// is left out. One may be due to the request, or to an idle connection that closed.
	maxStrikes = 3
	// forgetAfter is how long failures count once their down time is over.
	forgetAfter = 5 * time.Minute
)

// health remembers the endpoints that have not answered since they last failed.
type health struct {
	downTime time.Duration
	expires  atomic.Pointer[time.Time] // of all suspects; saves the lock while all is well

	mu       sync.RWMutex
	suspects map[string]suspect
	pruneAt  int // the size at which old suspects are deleted
}

// A fault is how an attempt failed.
type fault int

const (
	noResponse fault = iota
	noConnection
	cutShort // the response broke off
)

type suspect struct {
	strikes int
	cut     bool // only a complete response clears them
	rank    rank
	until   time.Time // the end of that rank
}

func (s suspect) forgotten(now time.Time) bool { return now.After(s.until.Add(forgetAfter)) }

func (h *health) lookup(endpoint string, now time.Time) (suspect, bool) {
	if expires := h.expires.Load(); expires == nil || now.After(*expires) {
		return suspect{}, false
	}
	h.mu.RLock()
	defer h.mu.RUnlock()
	s, ok := h.suspects[endpoint]
	return s, ok
}

func (h *health) rank(endpoint string, now time.Time) rank {
	if s, ok := h.lookup(endpoint, now); ok && now.Before(s.until) {
		return s.rank
	}
	return up
}

// trying leaves a failing endpoint out while one request finds out whether it has
// recovered. Otherwise one that hangs would get its full share until that times out.
func (h *health) trying(endpoint string, now time.Time) {
	if s, _ := h.lookup(endpoint, now); s.rank == failing && !now.Before(s.until) {
		h.failed(endpoint, noResponse)
	}
}

func (h *health) failed(endpoint string, f fault) {
	if h.downTime < 0 {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	now := time.Now()
	if h.suspects == nil {
		h.suspects = make(map[string]suspect)
	}
	if len(h.suspects) > h.pruneAt {
		maps.DeleteFunc(h.suspects, func(_ string, s suspect) bool { return s.forgotten(now) })
		h.pruneAt = 2 * len(h.suspects)
	}
	old, s := h.suspects[endpoint], suspect{strikes: 1, cut: f == cutShort, until: now.Add(h.downTime)}
	if !old.forgotten(now) {
		s.strikes, s.cut = old.strikes+1, s.cut || old.cut
	}
	switch {
	case f == noConnection, old.rank == down && now.Before(old.until):
		s.rank = down
	case s.strikes >= maxStrikes:
		s.rank = failing
	}
	h.suspects[endpoint] = s
	h.expires.Store(new(s.until.Add(forgetAfter)))
}

// answered notes that a response has begun, or is complete.
func (h *health) answered(endpoint string, now time.Time, complete bool) {
	if s, ok := h.lookup(endpoint, now); !ok || s.cut && !complete {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if delete(h.suspects, endpoint); len(h.suspects) == 0 {
		h.expires.Store(nil)
	}
}
