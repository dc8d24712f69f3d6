package guard

import (
	"cmp"
	"hash/maphash"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/readdress/readdress/route/ingress/internal/enforcers"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// This file enforces limits on rates and connections.

const (
	maxRateCounters = 1 << 17
	shardCount      = 16
)

// counters holds the state of all limits. Its keys are hashes of a limit's settings and a
// client's address. An unchanged limit therefore keeps its counts across a reload, and a limit
// that is gone needs no cleanup.
type counters struct {
	seed   maphash.Seed
	start  time.Time
	shards [shardCount]shard
}

type shard struct {
	sync.Mutex
	buckets recent[uint64, bucket]
	active  map[uint64]int // the number of requests in progress; a key is deleted at 0
}

// A bucket is the state of a rate limit for one key. Each request raises its level by one, the
// level falls at the limit's rate, and a request that would raise it above Burst is refused.
// That is a token bucket which counts the used tokens, so the zero bucket allows a full burst.
type bucket struct {
	level float64
	at    time.Duration // when level was computed, as the time since counters.start
}

func newCounters() *counters {
	c := &counters{seed: maphash.MakeSeed(), start: time.Now()}
	for i := range c.shards {
		c.shards[i].buckets.limit, c.shards[i].active = maxRateCounters/shardCount, make(map[uint64]int)
	}
	return c
}

// A counter gives access to the state of one limit of a route, for all of its clients.
type counter struct {
	*counters
	limit *policy.Limit
	id    uint64
}

func (c *counters) of(spec policy.Spec, route *site.Route) counter {
	name := enforcers.CounterOf(spec, route.Entry.Pattern)
	return counter{c, enforcers.LimitOf(spec), maphash.Comparable(c.seed, name)}
}

// update calls f with the client's key and its locked shard, and returns the result of f.
// If the client is exempt from the limit, it returns true without calling f.
func (c counter) update(client netip.Addr, f func(s *shard, key uint64) bool) bool {
	type name struct {
		limit  uint64
		client [16]byte
	}
	if c.limit.Exempt.Contains(client) {
		return true
	}
	key := c.id
	if !c.limit.Shared {
		key = maphash.Comparable(c.seed, name{c.id, client.As16()})
	}
	s := &c.shards[key%shardCount]
	s.Lock()
	defer s.Unlock()
	return f(s, key)
}

func (c counter) status() int { return cmp.Or(c.limit.Status, http.StatusTooManyRequests) }

// A rateLimiter is the handler that enforces one rate limit of a route.
type rateLimiter struct {
	counter
	rate *policy.RateLimit
	next http.Handler
}

func (c *counters) limitRate(l *policy.RateLimit) middleware {
	return func(route *site.Route, next http.Handler) http.Handler {
		return &rateLimiter{counter: c.of(l, route), rate: l, next: next}
	}
}

func (l *rateLimiter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	next, status := l.admit(r, sitehttp.ClientOf(r).Addr)
	if status != 0 {
		refuse(w, r, status)
		return
	}
	next.ServeHTTP(w, r)
}

// A junction is the handler that package sitehttp puts behind a limit. It only passes requests on.
type junction interface {
	Next(*http.Request) http.Handler
}

// admit counts a request and returns the handler that gets it, or else the status that refuses it.
func (l *rateLimiter) admit(r *http.Request, client netip.Addr) (next http.Handler, status int) {
	if !l.add(client, 1) {
		return nil, l.status()
	}
	next = l.next
	if j, ok := next.(junction); ok {
		next = j.Next(r)
	}
	// nginx counts a request only if all of its limits admit it. Traefik's limits, which
	// have PerRoute set, each count on their own.
	further, ok := next.(*rateLimiter)
	if !ok || l.rate.PerRoute || further.rate.PerRoute {
		return next, 0
	}
	next, status = further.admit(r, client)
	if status != 0 {
		l.add(client, -1)
	}
	return next, status
}

// add adds n to the level of the client's bucket. If the level would exceed Burst, it changes
// nothing and returns false.
func (l *rateLimiter) add(client netip.Addr, n float64) bool {
	return l.update(client, func(s *shard, key uint64) bool {
		b, now := s.buckets.get(key), time.Since(l.start)
		level := max(0, b.level-(now-b.at).Seconds()*float64(l.rate.Requests)/l.rate.Seconds) + n
		if level > float64(l.rate.Burst) {
			return false
		}
		s.buckets.put(key, bucket{level, now})
		return true
	})
}

func (c *counters) limitConnections(l *policy.ConnectionLimit) middleware {
	enter := func(s *shard, key uint64) bool {
		if s.active[key] >= l.Max {
			return false
		}
		s.active[key]++
		return true
	}
	leave := func(s *shard, key uint64) bool {
		s.active[key]--
		if s.active[key] == 0 {
			delete(s.active, key)
		}
		return true
	}
	return func(route *site.Route, next http.Handler) http.Handler {
		c := c.of(l, route)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			client := sitehttp.ClientOf(r).Addr
			if !c.update(client, enter) {
				refuse(w, r, c.status())
				return
			}
			defer c.update(client, leave)
			next.ServeHTTP(w, r)
		})
	}
}
