package sitehttp

// This file sends a request in HTTP/2. It holds the connections itself, because an
// http.Transport repeats requests that a backend may have processed.

import (
	"context"
	"crypto/tls"
	"errors"
	"math"
	"net"
	"net/http"
	"net/http/httptrace"
	"slices"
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

var (
	errNoHTTP2  = errors.New("sitehttp: the upstream has not agreed to HTTP/2")
	errUnusable = errors.New("sitehttp: the upstream's connection takes no more requests")
)

func (x *exchange) needsHTTP2(b *backend) bool {
	switch {
	case x.upgrade != "": // only HTTP/1.1 has upgrades
		return false
	case b.Protocol != "":
		return b.speaksHTTP2()
	}
	return x.isGRPC(b)
}

func (b *backend) speaksHTTP2() bool { return b.Protocol != "" && b.Protocol != ingress.HTTP1 }

func (x *exchange) isGRPC(b *backend) bool {
	if b.Protocol == ingress.GRPC || x.r.ProtoMajor < 2 {
		return b.Protocol == ingress.GRPC
	}
	mediaType, _, _ := strings.Cut(x.header.Get("Content-Type"), "+")
	return mediaType == "application/grpc"
}

// sendHTTP2 falls back on HTTP/1.1 if TLS has not negotiated HTTP/2. A wary request has been refused before.
func (x *exchange) sendHTTP2(ctx context.Context, wary bool) outcome {
	t := x.newTrip(ctx)
	t.await(0) // connecting has its own timeout
	l, err := x.h.lanes.reserve(t, laneKey{x.destination(), t.timeouts.Connect}, x.weight(), wary)
	if err != nil {
		if _, err = t.result(nil, err); err == errNoHTTP2 {
			return x.sendHTTP1(ctx)
		}
		return outcome{err: err, refused: err == errUnusable, unreachable: err != errUnusable}
	}
	t.await(t.timeouts.Read)
	var written atomic.Bool
	res, err := x.roundTrip(t, l.conn, &httptrace.ClientTrace{WroteHeaders: func() { written.Store(true) }})
	interrupted := context.Cause(t.ctx)
	l.observe(err == nil, interrupted)
	o := outcome{sent: err == nil || interrupted != nil || written.Load()}
	// A connection with room has left out the request for a fault of the request.
	o.refused = err != nil && isRefusal(err) || !o.sent && (l.conn.Err() != nil || l.conn.Available() == 0)
	o.res, o.err = t.result(res, err)
	return o
}

// weight returns what the body adds to a lane at first, or -1 if there is none.
func (x *exchange) weight() int64 {
	switch {
	case x.upload == nil && len(x.body) == 0:
		return -1
	case x.upload == nil:
		return int64(len(x.body))
	case x.upload.length >= 0:
		return min(x.upload.length, laneSize)
	case x.isGRPC(x.backend): // most calls are short, so theirs is counted as it is sent
		return 0
	}
	return laneSize
}

// lanes are the HTTP/2 connections that take new requests.
type lanes struct {
	opts  *Options
	mu    sync.Mutex
	byKey map[laneKey][]*lane
}

type laneKey struct {
	destination
	connect time.Duration // requests wait for one attempt to connect together
}

// A lane is an HTTP/2 connection, from the moment that it is dialed.
type lane struct {
	pool  *lanes
	key   laneKey
	load  atomic.Int64 // see laneSize
	close context.CancelFunc
	age   *time.Timer

	ready chan struct{} // closed once conn or err is set
	conn  *http.ClientConn
	err   error

	// The pool's mutex guards these.
	trips       int
	retired     bool
	answered    bool      // so the backend's limit on streams is known
	silentSince time.Time // the first call since the last response, or zero
}

// reserve returns a lane on which t can begin without waiting.
func (p *lanes) reserve(t *trip, key laneKey, weight int64, wary bool) (*lane, error) {
	for {
		l, reserved, isNew := p.enter(t.ctx, key, weight, wary)
		if t.lane, t.weight = l, max(weight, 0); reserved {
			return l, nil
		}
		select {
		case <-l.ready:
		case <-t.ctx.Done():
			return nil, t.ctx.Err()
		}
		if l.err != nil || l.conn.Reserve() == nil {
			return l, l.err
		}
		if t.leaveLane(); isNew {
			return nil, errUnusable
		}
	}
}

// enter counts a trip towards the first lane that has room or is being dialed, or a new one.
// A wary trip avoids those that others may be about to overfill.
func (p *lanes) enter(ctx context.Context, key laneKey, weight int64, wary bool) (l *lane, reserved, isNew bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.byKey[key], func(l *lane) bool {
		if weight >= 0 && l.load.Load() >= laneSize || wary && !l.answered {
			return false
		}
		if !l.connected() {
			return true
		}
		reserved = l.conn.Reserve() == nil
		return reserved
	})
	if isNew = i < 0; isNew {
		l = p.open(ctx, key)
	} else {
		l = p.byKey[key][i]
	}
	l.trips++
	l.load.Add(max(weight, 0))
	if l.silentSince.IsZero() {
		l.silentSince = time.Now()
	}
	return l, reserved, isNew
}

func (l *lane) connected() bool {
	select {
	case <-l.ready:
		return l.err == nil
	default:
		return false
	}
}

// open dials a lane, which outlives the request. The caller holds p.mu.
func (p *lanes) open(ctx context.Context, key laneKey) *lane {
	for _, l := range slices.Clone(p.byKey[key]) {
		if l.connected() && l.conn.Err() != nil {
			l.retireLocked()
		}
	}
	l := &lane{pool: p, key: key, ready: make(chan struct{})}
	ctx, l.close = context.WithCancel(context.WithoutCancel(ctx))
	l.age = time.AfterFunc(p.opts.MaxConnAge, l.retire)
	p.byKey[key] = append(p.byKey[key], l)
	go func() {
		defer close(l.ready)
		if l.conn, l.err = p.connect(ctx, key); l.err == nil {
			context.AfterFunc(ctx, func() { l.conn.Close() })
		} else if l.err != errNoHTTP2 { // that answer is kept for later requests
			l.retire()
		}
	}()
	return l
}

func (p *lanes) connect(ctx context.Context, key laneKey) (*http.ClientConn, error) {
	ctx, cancel := withTimeout(ctx, key.connect)
	defer cancel()
	socket, err := p.opts.DialContext(ctx, "tcp", key.endpoint)
	if err == nil && key.tls != nil {
		secure := tls.Client(socket, key.tlsConfig("h2"))
		if err = secure.HandshakeContext(ctx); err == nil && secure.ConnectionState().NegotiatedProtocol == "" {
			err = errNoHTTP2
		}
		if socket = secure; err != nil {
			socket.Close()
		}
	}
	if err != nil {
		return nil, err
	}
	settings := &http.Transport{
		DialContext:            func(context.Context, string, string) (net.Conn, error) { return socket, nil },
		Protocols:              new(http.Protocols),
		HTTP2:                  &http.HTTP2Config{MaxReceiveBufferPerStream: backendWindow, MaxReceiveBufferPerConnection: backendConnWindow},
		DisableCompression:     true,
		IdleConnTimeout:        min(p.opts.MaxConnAge, key.idleTime(nil)),
		MaxResponseHeaderBytes: maxResponseHeader,
	}
	settings.Protocols.SetUnencryptedHTTP2(true) // any TLS is in the socket
	defer context.AfterFunc(ctx, func() { socket.Close() })()
	return settings.NewClientConn(ctx, "http", "backend:80")
}

// observe retires a lane that has fallen silent, so that later calls get a new one. Pings
// cannot tell: gRPC servers hang up on more than one in five minutes.
func (l *lane) observe(answered bool, interrupted error) {
	l.pool.mu.Lock()
	defer l.pool.mu.Unlock()
	switch {
	case answered:
		l.answered, l.silentSince = true, time.Time{}
	case interrupted == nil || l.silentSince.IsZero():
	case interrupted == errTimeout || time.Since(l.silentSince) >= maxSilence:
		l.retireLocked()
	}
}

func (l *lane) leave(weight int64) {
	l.pool.mu.Lock()
	defer l.pool.mu.Unlock()
	l.load.Add(-weight)
	if l.trips--; l.trips == 0 && l.retired {
		l.close()
	}
}

// retire gives l no further requests, and closes it after the last one.
func (l *lane) retire() {
	l.pool.mu.Lock()
	defer l.pool.mu.Unlock()
	l.retireLocked()
}

func (l *lane) retireLocked() {
	byKey := l.pool.byKey
	if byKey[l.key] = slices.DeleteFunc(byKey[l.key], func(other *lane) bool { return other == l }); len(byKey[l.key]) == 0 {
		delete(byKey, l.key)
	}
	l.age.Stop()
	if l.retired = true; l.trips == 0 {
		l.close()
	}
}

func (p *lanes) retireAll() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, list := range p.byKey {
		for _, l := range slices.Clone(list) {
			l.retireLocked()
		}
	}
}
