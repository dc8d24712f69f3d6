package guard

import (
	"cmp"
	"hash/maphash"
	"net/http"
	"sync"
	"time"

	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// This file enforces limits on rates and connections.

const (
	maxRateCounters = 1 << 17
	shardCount      = 16
)

// counters holds the state of all limits. A counter is known by a hash of its limit
// and its client, so a reload finds it again, and a limit that is gone needs no cleanup.
type counters struct {
	seed   maphash.Seed
	start  time.Time
	shards [shardCount]shard
}

type shard struct {
	sync.Mutex
	buckets recent[uint64, bucket]
	active  map[uint64]int // has only clients with requests in progress
}

// A bucket counts the requests that have not yet drained away. The zero bucket is empty.
type bucket struct {
	level float64
	at    time.Duration // since counters.start
}

func newCounters() *counters {
	c := &counters{seed: maphash.MakeSeed(), start: time.Now()}
	for i := range c.shards {
		c.shards[i].buckets.limit, c.shards[i].active = maxRateCounters/shardCount, make(map[uint64]int)
	}
	return c
}

func (c *counters) limitRate(l *policy.RateLimit) middleware {
	return c.limit(l, &l.Limit, func(s *shard, key uint64) bool {
		b, now := s.buckets.get(key), time.Since(c.start)
		level := max(0, b.level-(now-b.at).Seconds()*float64(l.Requests)/l.Seconds) + 1
		if level > float64(l.Burst) {
			return false
		}
		s.buckets.put(key, bucket{level, now})
		return true
	}, nil)
}

func (c *counters) limitConnections(l *policy.ConnectionLimit) middleware {
	return c.limit(l, &l.Limit, func(s *shard, key uint64) bool {
		if s.active[key] >= l.Max {
			return false
		}
		s.active[key]++
		return true
	}, func(s *shard, key uint64) {
		s.Lock()
		defer s.Unlock()
		if s.active[key]--; s.active[key] == 0 {
			delete(s.active, key)
		}
	})
}

// limit returns middleware that calls enter, with the shard locked, for each request
// that counts. If enter admits the request, leave is called after it, unless it is nil.
func (c *counters) limit(spec policy.Spec, l *policy.Limit, enter func(*shard, uint64) bool, leave func(*shard, uint64)) middleware {
	type counter struct {
		limit  uint64
		client [16]byte
	}
	return func(route *site.Route, next http.Handler) http.Handler {
		name := [4]string{spec.String(), l.Scope}
		if l.PerRoute {
			name[2], name[3] = route.Entry.Pattern.Host, route.Entry.Pattern.Path
		}
		id := maphash.Comparable(c.seed, name)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			addr, key := sitehttp.ClientOf(r).Addr, id
			if l.Exempt.Contains(addr) {
				next.ServeHTTP(w, r)
				return
			}
			if !l.Shared {
				key = maphash.Comparable(c.seed, counter{id, addr.As16()})
			}
			s := &c.shards[key%shardCount]
			s.Lock()
			admitted := enter(s, key)
			s.Unlock()
			if !admitted {
				refuse(w, r, cmp.Or(l.Status, http.StatusTooManyRequests))
				return
			}
			if leave != nil {
				defer leave(s, key)
			}
			next.ServeHTTP(w, r)
		})
	}
}
