package sitehttp

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/readdress/readdress/route/ingress"
)

// A trip is one sending of a request that involves other goroutines. It follows their
// progress to enforce the timeouts, and then serves as the response's body.
type trip struct {
	ctx      context.Context
	cancel   context.CancelCauseFunc
	timeouts *ingress.Timeouts
	watchdog *time.Timer
	body     io.ReadCloser

	mu      sync.Mutex
	x       *exchange // nil once the response has begun, or the trip has failed
	reading bool      // a read of the response's body is pending

	lane   *atomic.Int64 // the load of its HTTP/2 transport, while it counts towards one
	weight int64         // its part of that
}

// enter adds n bytes to a lane, unless that is full.
func (t *trip) enter(lane *atomic.Int64, n int64) bool {
	for load := lane.Load(); load < laneSize; load = lane.Load() {
		if lane.CompareAndSwap(load, load+n) {
			t.lane, t.weight = lane, n
			return true
		}
	}
	return false
}

// weigh counts at least n bytes towards the trip's lane.
func (t *trip) weigh(n int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.lane != nil && n > t.weight {
		t.lane.Add(n - t.weight)
		t.weight = n
	}
}

// end cancels the trip, and leaves its lane.
func (t *trip) end(cause error) {
	t.cancel(cause)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.lane != nil {
		t.lane.Add(-t.weight)
		t.lane = nil
	}
}

func (x *exchange) newTrip(ctx context.Context) *trip {
	t := &trip{x: x, timeouts: &x.route.timeouts}
	t.ctx, t.cancel = context.WithCancelCause(ctx)
	t.watchdog = time.AfterFunc(orNever(t.timeouts.Read), func() { t.cancel(errTimeout) })
	return t
}

// await gives the backend d for its next step, or unlimited time if d is not
// positive. Once the response has begun, each step of the upload restarts the Read
// timeout instead: a stream that flows either way is not idle.
func (t *trip) await(d time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.x != nil {
		resetTimer(t.watchdog, d)
	} else if t.reading {
		resetTimer(t.watchdog, t.timeouts.Read)
	}
}

// detach ends the wait for the response.
func (t *trip) detach() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.x = nil
	t.watchdog.Stop()
}

// result makes t the body of a response, or ends t and returns the cause of err.
func (t *trip) result(res *http.Response, err error) (*http.Response, error) {
	if t.detach(); err != nil {
		t.end(err)
		return nil, context.Cause(t.ctx)
	}
	t.body, res.Body = cmp.Or[io.ReadCloser](res.Body, http.NoBody), t
	return res, nil
}

func (t *trip) setReading(reading bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.reading = reading; reading {
		resetTimer(t.watchdog, t.timeouts.Read)
	} else {
		t.watchdog.Stop()
	}
}

func (t *trip) Read(p []byte) (int, error) {
	t.setReading(true)
	defer t.setReading(false)
	n, err := t.body.Read(p)
	if err != nil && err != io.EOF {
		err = cmp.Or(context.Cause(t.ctx), err)
	}
	return n, err
}

func (t *trip) Close() error {
	defer t.end(nil)
	return t.body.Close()
}

func resetTimer(timer *time.Timer, d time.Duration) {
	if d > 0 {
		timer.Reset(d)
	} else {
		timer.Stop()
	}
}
