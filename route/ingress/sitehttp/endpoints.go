package sitehttp

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// A choice is a backend of the route, or -1, and one of its endpoints, or "".
type choice struct {
	backend  int
	endpoint string
}

// A failure is an attempt that is being retried.
type failure struct {
	endpoint    string
	unreachable bool
}

// A rank orders the endpoints for one request. Lower is better.
type rank int

const (
	up          rank = iota
	tried            // it was reached, but the attempt failed
	down             // an earlier request could not reach it
	unreachable      // this request could not reach it
	missing          // there is no endpoint
)

func (x *exchange) rank(endpoint string) rank {
	switch {
	case slices.Contains(x.failed, failure{endpoint, true}):
		return unreachable
	case slices.Contains(x.failed, failure{endpoint, false}):
		return tried
	case x.h.health.isDown(endpoint, x.rec.Start):
		return down
	}
	return up
}

func (x *exchange) firstChoice() choice {
	if c, ok := x.pinned(); ok {
		return c
	}
	return x.choose(x.decision.Pick(0))
}

// choose returns the best endpoint of backend i. It turns to other backends only
// if all of those are down, so that weights hold as long as they can.
func (x *exchange) choose(i int) choice {
	best, bestRank := x.nextEndpoint(i)
	if bestRank < down || bestRank == missing && len(x.failed) == 0 {
		return best
	}
	seen := make([]bool, len(x.route.backends))
	for bestRank >= down {
		seen[i] = true
		if i = x.decision.PickExcept(func(i int) bool { return seen[i] }); i < 0 {
			break
		}
		if c, r := x.nextEndpoint(i); r < bestRank {
			best, bestRank = c, r
		}
	}
	// Connecting to the same endpoint again is pointless without a pause.
	if bestRank == unreachable && cmp.Or(x.route.Retry, &x.h.opts.Retry).Backoff == 0 {
		best.endpoint = ""
	}
	return best
}

// nextEndpoint returns the endpoint of backend i whose turn it is, among those of
// the best rank.
func (x *exchange) nextEndpoint(i int) (choice, rank) {
	endpoints := x.endpoints(i)
	n := uint64(len(endpoints))
	switch n {
	case 0:
		return choice{backend: i}, missing
	case 1:
		return choice{i, endpoints[0]}, x.rank(endpoints[0])
	}
	turn := x.route.backends[i].turn
	start := turn.Add(1) - 1
	skipped, best := uint64(0), missing
	for k := uint64(0); k < n && best != up; k++ {
		if r := x.rank(endpoints[(start+k)%n]); r < best {
			skipped, best = k, r
		}
	}
	turn.Add(skipped) // or the endpoint after one that is down would get both shares
	return choice{i, endpoints[(start+skipped)%n]}, best
}

// endpoints returns the endpoints of backend i, if it may be used.
func (x *exchange) endpoints(i int) []string {
	if i < 0 {
		return nil
	}
	switch b := &x.route.backends[i]; {
	case b.Invalid || b.Weight == 0 || b.err != nil:
		return nil
	case x.h.opts.Endpoints != nil:
		return x.h.opts.Endpoints(b.Backend)
	default:
		return b.upstream[:]
	}
}

// health remembers which endpoints could not be reached.
type health struct {
	latest atomic.Pointer[time.Time] // in until; saves the lock while all is well

	mu      sync.RWMutex
	until   map[string]time.Time
	pruneAt int // the size at which expired endpoints are forgotten
}

func (h *health) isDown(endpoint string, now time.Time) bool {
	if latest := h.latest.Load(); latest == nil || now.After(*latest) {
		return false
	}
	h.mu.RLock()
	defer h.mu.RUnlock()
	return now.Before(h.until[endpoint])
}

func (h *health) markDown(endpoint string, d time.Duration) {
	if d < 0 {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	now := time.Now()
	if h.until == nil {
		h.until = make(map[string]time.Time)
	}
	if len(h.until) > h.pruneAt {
		maps.DeleteFunc(h.until, func(_ string, until time.Time) bool { return now.After(until) })
		h.pruneAt = 2 * len(h.until)
	}
	h.until[endpoint] = now.Add(d)
	h.latest.Store(new(now.Add(d)))
}

// markUp ends the down time of an endpoint that was tried as a last resort.
func (h *health) markUp(endpoint string, now time.Time) {
	if h.isDown(endpoint, now) {
		h.mu.Lock()
		defer h.mu.Unlock()
		delete(h.until, endpoint)
	}
}
