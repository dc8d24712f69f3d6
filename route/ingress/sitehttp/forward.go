package sitehttp

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"
)

const (
	// maxRefusals is how often an HTTP/2 endpoint may turn a request away unprocessed
	// before it counts as unreachable.
	maxRefusals = 8
	// After sharedRefusals, the request opens a connection. In a burst, it could otherwise lose
	// each time to others, but a working backend takes the first request of a connection.
	sharedRefusals = 3
)

// An outcome is the result of sending a request once.
type outcome struct {
	res         *http.Response // nil if err is set
	framing     framing        // of res
	err         error
	sent        bool // the backend may have seen the request
	unreachable bool // no connection could be opened
	refused     bool // an HTTP/2 backend is known not to have processed it
	unwritten   bool // Options.Transport wrote nothing, for a fault of its connection or of the request

	hungUp bool          // a reused HTTP/1 connection was closed without an answer
	idle   time.Duration // how long that had been unused
}

// forward sends the request to a backend and relays the response.
func (x *exchange) forward() {
	ctx, cancel := withTimeout(x.r.Context(), x.route.timeouts.Request)
	defer cancel()
	c := x.firstChoice()
	if !x.prepare(c) {
		return
	}
	if len(x.route.mirrors) > 0 {
		defer x.mirror()()
	}
	if err := x.readBody(); err != nil {
		x.fail(err)
		return
	}
	defer x.endUpload()
	if x.wasRemovedDuringUpload(c) {
		c = x.choose(c.backend)
		if !x.prepare(c) {
			return
		}
	}
	for {
		var again bool
		c, again = x.attempt(ctx, c)
		if !again {
			return
		}
		if !x.prepare(c) {
			return
		}
		if err := sleep(ctx, cmp.Or(x.route.Retry, &x.h.opts.Retry).Backoff); err != nil {
			x.fail(err)
			return
		}
	}
}

// prepare rewrites the request for a backend. If that cannot take the request,
// prepare answers it and returns false.
func (x *exchange) prepare(c choice) bool {
	if x.route.secondary {
		x.target = x.decision.ForwardTo(x.route.backends[0].Backend)
	} else {
		x.target = x.decision.Forward(c.backend, nil)
	}
	x.rec.Backend = x.target.Backend
	switch {
	case x.target.Status != 0 && x.route.Closed != "":
		x.refuse(x.target.Status, closedError{x.route.Closed, x.target.Err})
	case x.target.Status != 0:
		x.refuse(x.target.Status, x.target.Err)
	case x.route.backends[c.backend].err != nil:
		x.refuse(http.StatusInternalServerError, x.route.backends[c.backend].err)
	case c.endpoint == "":
		x.refuse(http.StatusServiceUnavailable, errNoEndpoint)
	default:
		x.backend, x.rec.Backend, x.rec.Endpoint = c.to, c.to.Backend, c.endpoint
		x.target.Backend, x.target.URL.Scheme = c.to.Backend, cmp.Or(c.to.Scheme, "http")
		if c.to == x.route.lastResort {
			x.describeError(x.header, http.StatusServiceUnavailable)
		}
		return true
	}
	return false
}

// attempt sends the request once. It either answers the client, or returns where
// to try again.
func (x *exchange) attempt(request context.Context, c choice) (next choice, again bool) {
	ctx, cancel := withTimeout(request, x.route.timeouts.Attempt)
	defer cancel()
	x.rec.Attempts++
	if c.to.countsRequests() {
		c.to.balancer.count(c.endpoint, 1)
		defer c.to.balancer.count(c.endpoint, -1)
	}
	seen := x.view(c.to, c.endpoint)
	x.h.health.trying(seen, x.rec.Start)
	began := x.elapsed()
	defer func() { x.rec.UpstreamDuration = x.elapsed() - began }()

	o := x.send(ctx)
	x.rec.UpstreamHeader, x.rec.UpstreamStatus = x.elapsed()-began, 0
	if o.err == nil {
		defer o.res.Body.Close()
		x.rec.UpstreamStatus = o.res.StatusCode
		x.h.health.answered(seen, x.rec.Start, o.res.StatusCode == http.StatusSwitchingProtocols)
	} else {
		x.blame(seen, o)
	}

	if x.wantsRetry(o) && request.Err() == nil {
		x.failed = append(x.failed, failure{c.endpoint, o.unreachable})
		next = x.choose(c.backend)
		if next.endpoint != "" {
			canResend := x.upload.withdraw()
			if canResend {
				return next, true
			}
		}
	}
	switch {
	case o.err != nil:
		x.fail(o.err)
	case o.res.StatusCode == http.StatusSwitchingProtocols:
		x.tunnel(o.res)
	case c.to == x.route.lastResort:
		x.keptStatus = x.route.lastStatus
		x.deliver(ctx, seen, o)
	case len(x.route.pages) > 0:
		replaced := x.intercept(o.res)
		if !replaced {
			x.deliver(ctx, seen, o)
		}
	default:
		x.deliver(ctx, seen, o)
	}
	return choice{}, false
}

// deliver relays the final response within the time of its attempt.
func (x *exchange) deliver(ctx context.Context, seen view, o outcome) {
	if end, ok := ctx.Deadline(); ok {
		x.client.endBy(end)
	}
	if x.keptStatus != 0 {
		asError(o.res, x.keptStatus)
	}
	err := x.relay(o.res, o.framing)
	if err != nil {
		err = x.cause(ctx, err)
	}
	// A timeout is no fault here, because that is how idle streams end.
	if x.brokeOff && !isTimeout(err) {
		x.blame(seen, outcome{err: err, sent: true})
	} else {
		x.h.health.answered(seen, x.rec.Start, true)
	}
	if err != nil {
		x.abort(err)
	}
}

// elapsed returns the age of the request. It reads the clock only for Options.Done.
func (x *exchange) elapsed() time.Duration {
	if x.h.opts.Done == nil {
		return 0
	}
	return time.Since(x.rec.Start)
}

// send is one attempt. It sends the request to the same endpoint again only if the
// failure was that of a connection on its way out.
func (x *exchange) send(ctx context.Context) outcome {
	x.interim = 0
	for refusals, sent := 0, false; ; {
		o := x.sendOnce(ctx, refusals >= sharedRefusals)
		if o.err == nil {
			return x.accept(o.res)
		}
		live := ctx.Err() == nil && !isTimeout(o.err)
		refused := false
		if live && (o.refused || o.unwritten) {
			refused = x.upload.withdraw()
		}
		sent = sent || o.sent && !refused
		if refused {
			refusals++
			o.unreachable = refusals == maxRefusals && o.refused
		}
		if refused && refusals < maxRefusals {
			// Calls that were refused together should not all come back at once.
			if err := sleep(ctx, rand.N(time.Millisecond<<refusals)); err == nil {
				continue
			}
		}
		if live && o.hungUp {
			again := x.repeat(o.idle)
			if again {
				continue
			}
		}
		o.sent = sent
		o.err = x.cause(ctx, o.err)
		return o
	}
}

// accept returns the outcome of an attempt that has got a response, by whichever way.
func (x *exchange) accept(res *http.Response) outcome {
	f, err := normalize(x.r.Method, res)
	if err != nil {
		res.Body.Close()
		return outcome{err: err, sent: true}
	}
	return outcome{res: res, framing: f, sent: true}
}

func (x *exchange) sendOnce(ctx context.Context, first bool) outcome {
	switch {
	case ctx.Err() != nil:
		return outcome{err: ctx.Err()}
	case x.h.opts.Transport != nil:
		return x.sendThroughTransport(ctx)
	case x.needsHTTP2(x.backend):
		return x.sendHTTP2(ctx, first)
	}
	return x.sendHTTP1(ctx)
}

// cause returns the reason behind an error on the backend's connection, which is
// closed when the client's body fails or the time is up.
func (x *exchange) cause(ctx context.Context, err error) error {
	if x.upload != nil && !x.upload.complete.Load() && x.r.ProtoMajor == 1 && x.clientLeft() {
		// The server cancels the request before the failed read of its body returns.
		return cmp.Or(x.client.failure(), x.upload.failure(), errBody)
	}
	return cmp.Or(x.client.failure(), x.upload.failure(), context.Cause(ctx), err)
}

// wantsRetry reports whether the route's policy asks for another attempt.
func (x *exchange) wantsRetry(o outcome) bool {
	policy := cmp.Or(x.route.Retry, &x.h.opts.Retry)
	switch {
	case x.rec.Attempts >= cmp.Or(policy.Attempts, x.h.opts.Retry.Attempts):
		return false
	case policy.Within > 0 && time.Since(x.rec.Start)+policy.Backoff >= policy.Within:
		return false
	case !o.sent:
		return o.unreachable
	case o.unreachable && (x.isSafe() || x.repeated): // the backend closed an idle connection, and is gone
		return true
	case !policy.NonIdempotent && !isIdempotent(x.r.Method):
		return false
	case o.err == nil:
		return slices.Contains(policy.OnStatus, o.res.StatusCode)
	case x.interim > 0 || errors.Is(o.err, errBody):
		return false
	case isTimeout(o.err):
		return policy.OnTimeout
	}
	byDefault := x.route.Retry == nil && !policy.OnTimeout && len(policy.OnStatus) == 0
	return policy.OnReset || byDefault && x.isSafe()
}

// isSafe reports whether the request has no effect (RFC 9110, section 9.2.1).
func (x *exchange) isSafe() bool {
	m := x.r.Method
	return x.r.ContentLength == 0 && (m == http.MethodGet || m == http.MethodHead || m == http.MethodOptions)
}

func isIdempotent(method string) bool {
	switch method {
	case http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodPut, http.MethodDelete:
		return true
	}
	return false
}

// withTimeout returns ctx itself unless d is positive.
func withTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	if d <= 0 {
		return ctx, func() {}
	}
	return context.WithTimeoutCause(ctx, d, errTimeout)
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
