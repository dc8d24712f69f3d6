package sitehttp

// This file sends a request through Options.Transport, and keeps that from repeating it.

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"time"

	"github.com/readdress/readdress/internal/serve/forward"
)

var errHungUp = errors.New("sitehttp: the upstream closed the connection or stream without a response")

func (x *exchange) sendThroughTransport(ctx context.Context) (o outcome) {
	t := x.newTrip(ctx)
	tr := &tracer{trip: t, via: x.h.opts.Transport, uploads: x.upload != nil, mayRepeat: x.isSafe() && !x.repeated}
	tr.written = make(chan error, 1)
	tr.closes = forward.LoginOf(x.header) == forward.MayLogIn // a Transport has no private connections
	tr.addsBody = x.needsHTTP2(x.backend) && !x.isSafe()
	o.res, o.err = t.result(x.roundTrip(t, tr, tr.hooks()))

	tr.mu.Lock()
	defer tr.mu.Unlock()
	x.repeated = x.repeated || tr.repeated
	if o.err != nil {
		o.unreachable = tr.connecting || isDialError(o.err)
		o.refused = o.err == errUnusable || isRefusal(o.err)
		o.unwritten = tr.connected && tr.version == 0 && !o.unreachable
		o.hungUp, o.idle = tr.reused && tr.version < 2 && !tr.answered && !o.unreachable, tr.idle
	}
	o.sent = tr.connected || !o.unreachable
	return o
}

// A tracer follows a request through a RoundTripper, as far as that reports its progress.
type tracer struct {
	trip      *trip
	via       http.RoundTripper
	uploads   bool
	mayRepeat bool       // once, if a connection that had been idle is closed
	closes    bool       // the connection must serve no other request
	addsBody  bool       // an empty one, with which a Transport reports a reset instead of retrying
	written   chan error // receives the result of writing the request

	mu                    sync.Mutex
	connecting, connected bool
	repeated              bool
	// These concern the latest connection.
	reused, answered bool
	idle             time.Duration
	version          int // of HTTP, once the request is being written
}

func (tr *tracer) RoundTrip(r *http.Request) (*http.Response, error) {
	r.Close = r.Close || tr.closes
	if tr.addsBody && (r.Body == nil || r.Body == http.NoBody) {
		r.Body, r.TransferEncoding = io.NopCloser(http.NoBody), nil
	}
	res, err := tr.via.RoundTrip(r)
	if err != nil {
		return res, err
	}
	err = trimNames(res.Header)
	if err == nil && res.StatusCode == http.StatusSwitchingProtocols && tr.isWriting(r) {
		err = awaitRequest(tr.trip, tr.written)
	}
	if err != nil {
		res.Body.Close()
	}
	return res, err
}

// isWriting reports whether r has a body, and the RoundTripper is one that will report its end.
func (tr *tracer) isWriting(r *http.Request) bool {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return r.ContentLength != 0 && tr.version > 0
}

// trimNames removes space before a colon, unless it has made a Transport miss the framing.
func trimNames(h http.Header) error {
	for name, values := range h {
		if !strings.HasSuffix(name, " ") {
			continue
		}
		trimmed := http.CanonicalHeaderKey(strings.TrimRight(name, " "))
		if trimmed == "Content-Length" || trimmed == "Transfer-Encoding" {
			return malformed("field", name)
		}
		h[trimmed] = append(h[trimmed], values...)
		delete(h, name)
	}
	return nil
}

func (tr *tracer) hooks() *httptrace.ClientTrace {
	t := tr.trip
	update := func(f func()) {
		tr.mu.Lock()
		defer tr.mu.Unlock()
		f()
	}
	return &httptrace.ClientTrace{
		GetConn: func(string) {
			update(func() { tr.connecting = true })
			t.await(t.timeouts.Connect)
		},
		GotConn: func(info httptrace.GotConnInfo) {
			update(func() { tr.gotConn(info) })
			t.await(t.timeouts.Read)
		},
		WroteHeaderField: func(name string, _ []string) {
			switch name {
			case "Host":
				update(func() { tr.version = 1 })
			case ":authority":
				update(func() { tr.version = 2 })
			}
		},
		WroteRequest: func(info httptrace.WroteRequestInfo) {
			select {
			case tr.written <- info.Err:
			default: // only a request without a body is written twice
			}
		},
		GotFirstResponseByte: func() { update(func() { tr.answered = true }) },
	}
}

// gotConn ends the trip if the Transport is about to try again by itself, and must not.
func (tr *tracer) gotConn(info httptrace.GotConnInfo) {
	tr.connecting = false
	switch {
	case tr.version > 0 && tr.mayRepeat && !tr.repeated:
		tr.repeated = true
	case tr.version > 0:
		tr.trip.cancel(errHungUp)
		if tr.version == 1 {
			info.Conn.Close() // in HTTP/1, a canceled request is still written
		}
		return
	case tr.connected && tr.uploads: // it has closed the body
		tr.trip.cancel(errUnusable)
		return
	}
	tr.connected, tr.reused, tr.idle, tr.version, tr.answered = true, info.Reused, info.IdleTime, 0, false
}
