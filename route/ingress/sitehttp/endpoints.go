package sitehttp

import (
	"cmp"
	"slices"
	"time"
)

// A choice is a backend of the route, or -1, and one of its endpoints, or "".
type choice struct {
	backend  int
	to       *backend // that backend, or the one that takes its place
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
	failing          // its last attempts broke or timed out
	tried            // it was reached, but the attempt failed
	down             // an earlier request could not reach it
	unreachable      // this request could not reach it
	missing          // there is no endpoint
)

func (x *exchange) rank(b *backend, endpoint string) rank {
	switch {
	case slices.Contains(x.failed, failure{endpoint, true}):
		return unreachable
	case slices.Contains(x.failed, failure{endpoint, false}):
		return tried
	}
	return x.h.health.rank(x.view(b, endpoint), x.rec.Start)
}

func (x *exchange) firstChoice() choice {
	if x.route.secondary {
		return x.choose(0)
	}
	if c, ok := x.pinned(); ok {
		return c
	}
	return x.choose(x.decision.Pick(0))
}

// slowUpload is the age from which a request with a body checks that its endpoint is still listed.
// A younger one is spared a second call of Options.Endpoints.
const slowUpload = 100 * time.Millisecond

// wasRemovedDuringUpload reports whether the endpoint of c has left the list while the body was being
// buffered. Its address may belong to another server by then.
func (x *exchange) wasRemovedDuringUpload(c choice) bool {
	isBuffered := x.body != nil || x.upload != nil && x.upload.complete.Load()
	if !isBuffered || x.h.opts.Endpoints == nil || time.Since(x.rec.Start) < slowUpload {
		return false
	}
	return !slices.Contains(x.h.opts.Endpoints(c.to.Backend), c.endpoint)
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
		i = x.decision.PickExcept(func(i int) bool { return seen[i] })
		if i < 0 {
			break
		}
		if c, r := x.nextEndpoint(i); r < bestRank && c.to != x.route.lastResort {
			best, bestRank = c, r
		}
	}
	// Connecting to the same endpoint again is pointless without a pause.
	if bestRank == unreachable && cmp.Or(x.route.Retry, &x.h.opts.Retry).Backoff == 0 {
		best.endpoint = ""
	}
	return best
}

// nextEndpoint returns the best endpoint for backend i.
func (x *exchange) nextEndpoint(i int) (choice, rank) {
	to, endpoints := x.endpoints(i)
	if len(endpoints) == 0 {
		return choice{backend: i}, missing
	}
	endpoint, r := x.balance(to, endpoints)
	return choice{i, to, endpoint}, r
}

// endpoints returns backend i with its endpoints, if it may be used. If it has none,
// its fallback or the route's error page takes its place.
func (x *exchange) endpoints(i int) (*backend, []string) {
	if i < 0 {
		return nil, nil
	}
	own := &x.route.backends[i]
	if !own.usable() || own.Weight == 0 && !x.route.secondary {
		return nil, nil
	}
	for _, b := range [...]*backend{own, own.fallback, x.route.lastResort} {
		if !b.usable() {
			continue
		}
		if x.h.opts.Endpoints == nil {
			return b, b.addresses
		}
		if endpoints := x.h.opts.Endpoints(b.Backend); len(endpoints) > 0 {
			return b, endpoints
		}
	}
	return nil, nil
}

func (b *backend) usable() bool { return b != nil && !b.Invalid && b.err == nil }
