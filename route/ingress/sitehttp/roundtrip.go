package sitehttp

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress"
)

// A trip is one attempt through a RoundTripper. It follows the request's progress
// to enforce the timeouts, and then serves as the response's body.
type trip struct {
	ctx      context.Context
	cancel   context.CancelCauseFunc
	timeouts ingress.Timeouts
	watchdog *time.Timer
	body     io.ReadCloser

	connecting, connected, stale atomic.Bool

	mu sync.Mutex
	x  *exchange // nil once RoundTrip has returned or is abandoned
}

// roundTrip sends any request that sendPlain does not.
func (x *exchange) roundTrip(ctx context.Context) outcome {
	t := &trip{x: x, timeouts: x.route.timeouts}
	t.ctx, t.cancel = context.WithCancelCause(context.WithValue(ctx, connectTimeoutKey{}, t.timeouts.Connect))
	t.watchdog = time.AfterFunc(time.Hour, func() { t.cancel(errTimeout) })
	t.await(t.timeouts.Read) // not every RoundTripper reports its progress

	res, err := t.send(x.transport(), x.outgoing(t))
	if t.stale.Load() {
		if err == nil {
			res.Body.Close() // it is not the response to this request
		}
		return x.roundTrip(ctx)
	}
	if err != nil {
		op, ok := errors.AsType[*net.OpError](err)
		unreachable := t.connecting.Load() || ok && op.Op == "dial"
		t.cancel(err)
		return outcome{err: context.Cause(t.ctx), unreachable: unreachable, sent: t.connected.Load() || !unreachable}
	}
	t.body, res.Body = cmp.Or[io.ReadCloser](res.Body, http.NoBody), t
	return outcome{res: res, sent: true}
}

func (t *trip) send(transport http.RoundTripper, out *http.Request) (*http.Response, error) {
	defer func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.x = nil
		t.watchdog.Stop()
	}()
	return transport.RoundTrip(out)
}

func (x *exchange) outgoing(t *trip) *http.Request {
	out := &http.Request{
		Method:        x.r.Method,
		URL:           &url.URL{Scheme: x.target.URL.Scheme, Host: x.rec.Endpoint},
		Proto:         "HTTP/1.1",
		ProtoMajor:    1,
		ProtoMinor:    1,
		Header:        x.requestHeader().Clone(),
		ContentLength: x.r.ContentLength,
	}
	out = rewritehttp.With(out.WithContext(httptrace.WithClientTrace(t.ctx, t.trace())), x.target.URL)
	if _, ok := out.Header["User-Agent"]; !ok {
		out.Header["User-Agent"] = nil // keeps Go's own out
	}
	switch {
	case x.streams():
		x.attachUpload(out, t)
		body := out.Body
		context.AfterFunc(t.ctx, func() { body.Close() })
	case x.body != nil:
		out.Body = io.NopCloser(bytes.NewReader(x.body))
	default:
		// A Transport repeats even a POST if it finds one of these in canonical form.
		for _, name := range [...]string{"Idempotency-Key", "X-Idempotency-Key"} {
			if values, ok := out.Header[name]; ok {
				delete(out.Header, name)
				out.Header[strings.ToLower(name)] = values
			}
		}
	}
	return out
}

func (t *trip) trace() *httptrace.ClientTrace {
	return &httptrace.ClientTrace{
		GetConn: func(string) {
			t.connecting.Store(true)
			t.await(t.timeouts.Connect)
		},
		GotConn: func(info httptrace.GotConnInfo) {
			if info.Reused && closeIfStale(info.Conn) {
				t.abandon()
			}
			t.connected.Store(true)
			t.connecting.Store(false)
			t.await(t.timeouts.Read)
		},
		Got1xxResponse: func(status int, header textproto.MIMEHeader) error {
			t.mu.Lock()
			defer t.mu.Unlock()
			if t.x == nil {
				return nil
			}
			return t.x.inform(status, http.Header(header))
		},
	}
}

// abandon ends a trip that got a stale connection, before anything is sent.
func (t *trip) abandon() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.x != nil {
		t.x.upload.withdraw()
		t.x = nil
	}
	t.stale.Store(true)
	t.cancel(errStale)
}

// await gives the backend d for its next step, or unlimited time if d is not
// positive. It has no effect once the response has begun.
func (t *trip) await(d time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.x != nil {
		resetTimer(t.watchdog, d)
	}
}

func resetTimer(timer *time.Timer, d time.Duration) {
	if d > 0 {
		timer.Reset(d)
	} else {
		timer.Stop()
	}
}

func (t *trip) Read(p []byte) (int, error) {
	resetTimer(t.watchdog, t.timeouts.Read)
	defer t.watchdog.Stop()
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
