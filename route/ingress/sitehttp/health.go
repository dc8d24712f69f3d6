package sitehttp

import (
	"errors"
	"hash/maphash"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/http2"

	"github.com/readdress/readdress/route/ingress"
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
	seed     maphash.Seed
	expires  atomic.Pointer[time.Time] // of all suspects; saves the lock while all is well

	mu       sync.RWMutex
	suspects map[view]suspect
	pruneAt  int // the size at which old suspects are deleted
}

// A view is an endpoint as one route sees it with one protocol. A failure can be due to
// the route's settings, or to a protocol that the client has chosen, and then says nothing
// about other requests. Only a socket that cannot be opened counts for all.
type view struct {
	endpoint      string
	route         uint64
	secure, http2 bool
}

func (v view) ofAll() view { return view{endpoint: v.endpoint} }

func (x *exchange) view(b *backend, endpoint string) view {
	return view{endpoint, x.route.id, b.Scheme == "https", x.needsHTTP2(b)}
}

func (h *health) routeID(e *ingress.Entry, secondary bool) uint64 {
	type name struct {
		source     ingress.Source
		host, path string
		secondary  bool
	}
	return maphash.Comparable(h.seed, name{e.Source, e.Pattern.Host, e.Pattern.Path, secondary})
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

func (h *health) lookup(v view, now time.Time) (suspect, bool) {
	if expires := h.expires.Load(); expires == nil || now.After(*expires) {
		return suspect{}, false
	}
	h.mu.RLock()
	defer h.mu.RUnlock()
	s, ok := h.suspects[v]
	return s, ok
}

func (h *health) rank(v view, now time.Time) rank {
	for _, v := range [...]view{v.ofAll(), v} {
		if s, ok := h.lookup(v, now); ok && now.Before(s.until) {
			return s.rank
		}
	}
	return up
}

// trying leaves a failing endpoint out while one request finds out whether it has
// recovered. Otherwise one that hangs would get its full share until that times out.
func (h *health) trying(v view, now time.Time) {
	if s, _ := h.lookup(v, now); s.rank == failing && !now.Before(s.until) {
		h.failed(v, noResponse)
	}
}

func (h *health) failed(v view, f fault) {
	if h.downTime < 0 {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	now := time.Now()
	if h.suspects == nil {
		h.suspects = make(map[view]suspect)
	}
	if len(h.suspects) > h.pruneAt {
		maps.DeleteFunc(h.suspects, func(_ view, s suspect) bool { return s.forgotten(now) })
		h.pruneAt = 2 * len(h.suspects)
	}
	old, s := h.suspects[v], suspect{strikes: 1, cut: f == cutShort, until: now.Add(h.downTime)}
	if !old.forgotten(now) {
		s.strikes, s.cut = old.strikes+1, s.cut || old.cut
	}
	switch {
	case f == noConnection, old.rank == down && now.Before(old.until):
		s.rank = down
	case s.strikes >= maxStrikes:
		s.rank = failing
	}
	h.suspects[v] = s
	h.expires.Store(new(s.until.Add(forgetAfter)))
}

// answered notes that a response has begun, or is complete.
func (h *health) answered(v view, now time.Time, complete bool) {
	for _, v := range [...]view{v.ofAll(), v} {
		if s, ok := h.lookup(v, now); ok && (complete || !s.cut) {
			h.forget(v)
		}
	}
}

func (h *health) forget(v view) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.suspects, v)
	if len(h.suspects) == 0 {
		h.expires.Store(nil)
	}
}

// blame counts a failed attempt against its endpoint, unless the client may have caused it.
func (x *exchange) blame(v view, o outcome) {
	switch {
	case x.clientLeft():
	case isDialError(o.err) && (!isTimeout(o.err) || orNever(x.route.timeouts.Connect) >= x.h.opts.Timeouts.Connect):
		x.h.health.failed(v.ofAll(), noConnection)
	case x.client.isSlow() && (!o.unreachable || o.err == errTimeout):
		// The client may have used up the time.
	case errors.Is(o.err, errBody), x.upload.failure() != nil:
		// The request's body could not be read or kept.
	case o.unreachable:
		x.h.health.failed(v, noConnection)
	case x.isDeclined(o.err):
	case x.brokeOff:
		x.h.health.failed(v, cutShort)
	case o.sent:
		x.h.health.failed(v, noResponse)
	}
}

// isDeclined reports whether a backend may have broken off because of the request: it has
// canceled the stream, as gRPC does when the client's deadline expires, or hung up on a large body.
func (x *exchange) isDeclined(err error) bool {
	reset, ok := errors.AsType[http2.StreamError](err)
	if ok && reset.Code == http2.ErrCodeCancel {
		return true
	}
	largeBody := x.upload != nil && x.upload.size.Load() > int64(len(buffer{}))
	return largeBody && !isTimeout(err)
}
