package sitehttp

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"sync"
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

	mu       sync.Mutex
	patience time.Duration // for the backend's current step
	detached bool          // the response has begun, or the trip has failed
	reading  bool          // a read of the response's body is pending
	lane     *lane         // nil unless the trip counts towards one
	weight   int64         // its part of the lane's load
}

// weigh counts at least n bytes towards the trip's lane.
func (t *trip) weigh(n int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.lane != nil && n > t.weight {
		t.lane.load.Add(n - t.weight)
		t.weight = n
	}
}

func (t *trip) leaveLane() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.lane != nil {
		t.lane.leave(t.weight)
		t.lane = nil
	}
}

func (x *exchange) newTrip(ctx context.Context) *trip {
	t := &trip{timeouts: &x.route.timeouts, patience: x.route.timeouts.Read}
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
	t.patience = d
	if !t.detached {
		resetTimer(t.watchdog, d)
	} else if t.reading {
		resetTimer(t.watchdog, t.timeouts.Read)
	}
}

// waitFor reports whether c was closed before the trip ended.
func (t *trip) waitFor(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	case <-t.ctx.Done():
		return false
	}
}

// progressed gives the backend the time for its current step anew. t may be nil.
func (t *trip) progressed() {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.detached {
		resetTimer(t.watchdog, t.patience)
	}
}

// detach ends the wait for the response.
func (t *trip) detach() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.detached = true
	t.watchdog.Stop()
}

// result makes t the body of a response, or ends t and returns the cause of err.
func (t *trip) result(res *http.Response, err error) (*http.Response, error) {
	t.detach()
	if err != nil {
		t.cancel(err)
		t.leaveLane()
		return nil, context.Cause(t.ctx)
	}
	t.body, res.Body = cmp.Or[io.ReadCloser](res.Body, http.NoBody), t
	return res, nil
}

// bareBody returns the body of res without the trip that watches it.
func bareBody(res *http.Response) io.ReadCloser {
	if t, ok := res.Body.(*trip); ok {
		return t.body
	}
	return res.Body
}

func (t *trip) setReading(reading bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.reading = reading
	if reading {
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
	defer t.cancel(nil)
	t.leaveLane() // first, because only closing a stuck connection lets the body close
	return t.body.Close()
}

func resetTimer(timer *time.Timer, d time.Duration) {
	if d > 0 {
		timer.Reset(d)
	} else {
		timer.Stop()
	}
}
