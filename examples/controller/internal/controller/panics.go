package controller

// This file keeps the last routes in service if a build panics. One tenant's object can trigger such a bug,
// and a restart would meet that object again, in every replica.

import (
	"runtime/debug"
	"sync/atomic"
	"time"
)

// A buildPanic says when to repeat a build that has panicked. It is zero if the last one has not.
type buildPanic struct{ retry time.Time }

// isDue reports whether to build now. After a panic, changes cause no build, since each would probably
// panic again. The retry then happens whether or not anything has changed.
func (p *buildPanic) isDue(isOutdated bool) bool {
	if p.retry.IsZero() {
		return isOutdated
	}
	return !time.Now().Before(p.retry)
}

// tryBuild runs a build, and counts it unless it panics. Of a series of panics, it logs only the first.
func (c *controller) tryBuild(build func(), count *atomic.Uint64, last *buildPanic) {
	wasStale := !last.retry.IsZero()
	defer func() {
		cause := recover()
		if cause == nil {
			return
		}
		last.retry = time.Now().Add(retryInterval)
		if !wasStale {
			c.metrics.staleWatches.Inc()
			c.Logger.Error("a build has panicked, so the routes are stale", "panic", cause, "stack", string(debug.Stack()))
		}
	}()
	build()
	count.Add(1)
	*last = buildPanic{}
	if wasStale {
		c.metrics.staleWatches.Dec()
		c.Logger.Info("the routes are no longer stale")
	}
}
