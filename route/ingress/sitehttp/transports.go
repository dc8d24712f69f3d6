package sitehttp

import (
	"context"
	"math"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/readdress/readdress/route/ingress"
)

const (
	// backendWindow is how much of an HTTP/2 response is held for a client that does not
	// read. It takes over 8,000 such clients to fill the window of their connection.
	backendWindow     = 256 << 10
	backendConnWindow = math.MaxInt32 - 1<<16 // net/http adds the initial window
	// maxSilence is how long an HTTP/2 endpoint may leave all calls unanswered before
	// a canceled one counts against its connection.
	maxSilence = time.Second
	// laneSize is how many body bytes the unfinished requests of an HTTP/2 connection may
	// have before it gets no further bodies. Many servers, net/http's among them, let one
	// body that they do not read use up the window of the whole connection.
	laneSize = 64 << 10
)

// transports holds a transport for each destination that is in use. Each is retired
// after Options.MaxConnAge, since an http.Transport cannot age its connections.
type transports struct {
	opts  *Options
	byKey sync.Map // transportKey to *transport
}

type transportKey struct {
	destination
	http2 bool
	fresh bool // no connection is reused
}

type transport struct {
	http.Transport
	retire      func()
	silentSince atomic.Pointer[time.Time] // the first call since the last response

	load atomic.Int64              // see laneSize
	next atomic.Pointer[transport] // takes the bodies that this one has no room for
}

// closeIdle closes the idle connections of t and of those that follow it.
func (t *transport) closeIdle() {
	for ; t != nil; t = t.next.Load() {
		t.CloseIdleConnections()
	}
}

// RoundTrip also retires HTTP/2 connections that have fallen silent, so that later calls
// get new ones. Pings cannot tell: gRPC servers hang up on more than one in five minutes.
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.Protocols.HTTP1() {
		return t.Transport.RoundTrip(r)
	}
	t.silentSince.CompareAndSwap(nil, new(time.Now()))
	since := t.silentSince.Load()
	res, err := t.Transport.RoundTrip(r)
	if err == nil {
		t.silentSince.Store(nil)
	} else if cause := context.Cause(r.Context()); cause != nil && since != nil && since == t.silentSince.Load() {
		if cause == errTimeout || time.Since(*since) >= maxSilence {
			t.retire()
		}
	}
	return res, err
}

// connectTimeoutKey passes a route's timeout to the dialer. A Transport keeps
// dialing after the request is canceled.
type connectTimeoutKey struct{}

func (x *exchange) transport(trip *trip) http.RoundTripper {
	if x.h.opts.Transport != nil {
		return x.h.opts.Transport
	}
	key := transportKey{x.destination(), x.needsHTTP2(), x.repeated}
	t := x.h.transports.get(key)
	if !key.http2 || x.upload == nil && len(x.body) == 0 {
		return t
	}
	size := int64(len(x.body))
	if x.upload != nil {
		// Most gRPC calls are short, so theirs is counted as it is sent.
		if size = min(x.upload.length, laneSize); size < 0 && !x.isGRPC() {
			size = laneSize
		}
	}
	for !trip.enter(&t.load, max(size, 0)) {
		if t.next.Load() == nil {
			t.next.CompareAndSwap(nil, x.h.transports.newTransport(key, t.retire))
		}
		t = t.next.Load()
	}
	return t
}

func (x *exchange) needsHTTP2() bool {
	switch {
	case x.upgrade != "": // only HTTP/1.1 has upgrades
		return false
	case x.backend.Protocol != "":
		return x.backend.Protocol != ingress.HTTP1
	}
	return x.isGRPC()
}

func (x *exchange) isGRPC() bool {
	mediaType, _, _ := strings.Cut(x.header.Get("Content-Type"), "+")
	return x.backend.Protocol == ingress.GRPC || x.r.ProtoMajor > 1 && mediaType == "application/grpc"
}

func (ts *transports) get(key transportKey) *transport {
	if t, ok := ts.byKey.Load(key); ok {
		return t.(*transport)
	}
	var t *transport
	t = ts.newTransport(key, func() {
		ts.byKey.CompareAndDelete(key, t)
		t.closeIdle()
	})
	if other, ok := ts.byKey.LoadOrStore(key, t); ok {
		return other.(*transport)
	}
	time.AfterFunc(ts.opts.MaxConnAge, t.retire)
	return t
}

func (ts *transports) newTransport(key transportKey, retire func()) *transport {
	t := &transport{retire: retire, Transport: http.Transport{
		DialContext:            ts.dialWatched,
		TLSClientConfig:        key.tlsConfig(),
		TLSHandshakeTimeout:    time.Minute,
		Protocols:              new(http.Protocols),
		HTTP2:                  &http.HTTP2Config{MaxReceiveBufferPerStream: backendWindow, MaxReceiveBufferPerConnection: backendConnWindow},
		DisableCompression:     true,
		DisableKeepAlives:      key.fresh,
		MaxIdleConnsPerHost:    maxIdle,
		IdleConnTimeout:        min(ts.opts.MaxConnAge, key.idleTime(nil)),
		MaxResponseHeaderBytes: maxResponseHeader,
	}}
	if key.http2 {
		t.DialContext = ts.dial
	}
	t.Protocols.SetHTTP1(!key.http2)
	t.Protocols.SetHTTP2(key.http2)
	t.Protocols.SetUnencryptedHTTP2(key.http2)
	return t
}

func (ts *transports) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	timeout, _ := ctx.Value(connectTimeoutKey{}).(time.Duration)
	ctx, cancel := withTimeout(ctx, timeout)
	defer cancel()
	return ts.opts.DialContext(ctx, network, addr)
}

func (ts *transports) dialWatched(ctx context.Context, network, addr string) (net.Conn, error) {
	socket, err := ts.dial(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	return watch(socket), nil
}

func (ts *transports) closeIdle() {
	for _, t := range ts.byKey.Range {
		t.(*transport).closeIdle()
	}
	if t, ok := ts.opts.Transport.(interface{ CloseIdleConnections() }); ok {
		t.CloseIdleConnections()
	}
}
