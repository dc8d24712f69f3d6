package sitehttp

import (
	"math"
	"sync/atomic"
)

// A quota is an amount that goroutines share.
type quota struct {
	limit int64
	used  atomic.Int64
}

func (q *quota) take(n int64) bool {
	for used := q.used.Load(); n <= q.limit-used; used = q.used.Load() {
		if q.used.CompareAndSwap(used, used+n) {
			return true
		}
	}
	return false
}

func (q *quota) give(n int64) { q.used.Add(-n) }

func orUnlimited(limit int) int64 {
	if limit <= 0 {
		return math.MaxInt64
	}
	return int64(limit)
}
