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

	mu      sync.Mutex
	x       *exchange // nil once the response has begun, or the trip has failed
	reading bool      // a read of the response's body is pending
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
		t.cancel(err)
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
	defer t.cancel(nil)
	return t.body.Close()
}

func resetTimer(timer *time.Timer, d time.Duration) {
	if d > 0 {
		timer.Reset(d)
	} else {
		timer.Stop()
	}
}
