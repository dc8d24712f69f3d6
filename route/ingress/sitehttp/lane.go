package sitehttp

// This file holds the HTTP/2 connections to backends, because an http.Transport repeats
// requests that a backend may have processed.

import (
	"context"
	"crypto/tls"
	"errors"
	"math"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"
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

// lanes are the HTTP/2 connections that take new requests.
type lanes struct {
	opts  *Options
	mu    sync.Mutex
	byKey map[laneKey][]*lane
}

type laneKey struct {
	destination
	connect time.Duration // requests wait for one attempt to connect together
	guessed bool          // the backend has no Protocol, so it may know only HTTP/1.1
}

// A lane is an HTTP/2 connection, from the moment that it is dialed.
type lane struct {
	pool  *lanes
	key   laneKey
	load  atomic.Int64 // see laneSize
	close context.CancelFunc
	age   *time.Timer

	dialed  chan struct{} // closed once conn or err is set
	conn    *http.ClientConn
	err     error
	settled chan struct{} // closed once conn knows the backend's limit on streams, or has ended

	// The pool's mutex guards these.
	trips       int
	retired     bool
	silentSince time.Time // the first call since the last response, or zero
}

// reserve returns a lane on which t can begin without waiting.
//
// Only the trip that opens a lane goes ahead of the backend's SETTINGS. Reservations beyond
// the backend's limit would be refused, or would wait for each other for ever.
func (p *lanes) reserve(t *trip, key laneKey, weight int64, first bool) (*lane, error) {
	for {
		l, reserved, isNew := p.enter(t.ctx, key, weight, first)
		t.lane, t.weight = l, max(weight, 0)
		if reserved {
			return l, nil
		}
		t.await(0) // connecting has its own timeout
		if !t.waitFor(l.dialed) {
			return nil, t.ctx.Err()
		}
		t.await(t.timeouts.Read)
		if l.err != nil {
			return l, l.err
		}
		if !isNew {
			settled := t.waitFor(l.settled)
			if !settled {
				l.observe(false, context.Cause(t.ctx))
				return nil, t.ctx.Err()
			}
		}
		if err := l.conn.Reserve(); err == nil {
			return l, nil
		}
		t.leaveLane()
		if isNew && l.conn.InFlight() == 0 { // otherwise others were quicker
			return nil, errUnusable
		}
	}
}

// enter counts a trip towards the first lane that has room or may have some, or a new one.
func (p *lanes) enter(ctx context.Context, key laneKey, weight int64, first bool) (l *lane, reserved, isNew bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.byKey[key], func(l *lane) bool {
		if first || weight >= 0 && l.load.Load() >= laneSize {
			return false
		}
		if !l.isSettled() {
			return true
		}
		reserved = l.conn.Reserve() == nil
		return reserved
	})
	isNew = i < 0
	if isNew {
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

func (l *lane) isSettled() bool { return isClosed(l.dialed) && l.err == nil && isClosed(l.settled) }

// open dials a lane, which outlives the request. The caller holds p.mu.
func (p *lanes) open(ctx context.Context, key laneKey) *lane {
	for _, l := range slices.Clone(p.byKey[key]) {
		if l.isSettled() && l.conn.Err() != nil {
			l.retireLocked()
		}
	}
	l := &lane{pool: p, key: key, dialed: make(chan struct{}), settled: make(chan struct{})}
	ctx, l.close = context.WithCancel(context.WithoutCancel(ctx))
	l.age = time.AfterFunc(p.opts.MaxConnAge, l.retire)
	p.byKey[key] = append(p.byKey[key], l)
	go func() {
		defer close(l.dialed)
		l.conn, l.err = l.connect(ctx)
		if l.err == nil {
			context.AfterFunc(ctx, func() { l.conn.Close() })
		} else if l.err != errNoHTTP2 { // that answer is kept for later requests
			l.retire()
		}
	}()
	return l
}

func (l *lane) connect(ctx context.Context) (*http.ClientConn, error) {
	opts, key := l.pool.opts, l.key
	ctx, cancel := withTimeout(ctx, key.connect)
	defer cancel()
	socket, err := l.dialHTTP2(ctx)
	if err != nil {
		return nil, err
	}
	socket = &settler{Conn: socket, settle: sync.OnceFunc(func() { close(l.settled) })}
	settings := &http.Transport{
		DialContext:            func(context.Context, string, string) (net.Conn, error) { return socket, nil },
		Protocols:              new(http.Protocols),
		HTTP2:                  &http.HTTP2Config{MaxReceiveBufferPerStream: backendWindow, MaxReceiveBufferPerConnection: backendConnWindow},
		DisableCompression:     true,
		IdleConnTimeout:        min(opts.MaxConnAge, key.idleTime(nil)),
		MaxResponseHeaderBytes: maxResponseHeader,
	}
	settings.Protocols.SetUnencryptedHTTP2(true) // any TLS is in the socket
	defer context.AfterFunc(ctx, func() { socket.Close() })()
	return settings.NewClientConn(ctx, "http", "backend:80")
}

// dialHTTP2 returns errNoHTTP2 if the backend is to be asked in HTTP/1.1.
func (l *lane) dialHTTP2(ctx context.Context) (net.Conn, error) {
	if !l.key.guessed {
		socket, _, err := l.dial(ctx, "h2")
		return socket, err
	}
	// A server that knows none of the offered protocols refuses the handshake (RFC 7301, section 3.2).
	socket, chosen, err := l.dial(ctx, "h2", "http/1.1")
	if chosen != "http/1.1" {
		return socket, err
	}
	// Some servers know both and prefer HTTP/1.1, but take gRPC only in HTTP/2.
	socket, _, err = l.dial(ctx, "h2")
	if err == nil || isDialError(err) || ctx.Err() != nil {
		return socket, err // such a failure may pass, whereas errNoHTTP2 is remembered
	}
	return nil, errNoHTTP2
}

// dial connects to the backend. With TLS it offers some protocols, and returns the backend's choice.
func (l *lane) dial(ctx context.Context, protocols ...string) (socket net.Conn, chosen string, err error) {
	socket, err = l.pool.opts.DialContext(ctx, "tcp", l.key.endpoint)
	if err != nil || l.key.tls == nil {
		return socket, "", err
	}
	secure := tls.Client(socket, l.key.tlsConfig(protocols...))
	err = secure.HandshakeContext(ctx)
	if err != nil {
		secure.Close()
		return nil, "", err
	}
	chosen = secure.ConnectionState().NegotiatedProtocol
	if chosen != "h2" {
		secure.Close()
		return nil, chosen, errNoHTTP2
	}
	return secure, chosen, nil
}

// A settler tells when net/http has dealt with the first bytes of a backend, which are its SETTINGS.
type settler struct {
	net.Conn
	settle func()
	heard  bool
}

func (s *settler) Read(p []byte) (int, error) {
	if s.heard {
		s.settle()
	}
	s.heard = true
	return s.Conn.Read(p)
}

func (s *settler) Close() error {
	s.settle()
	return s.Conn.Close()
}

// observe retires a lane that has fallen silent, so that later calls get a new one. Pings
// cannot tell: gRPC servers hang up on more than one in five minutes.
func (l *lane) observe(answered bool, interrupted error) {
	l.pool.mu.Lock()
	defer l.pool.mu.Unlock()
	switch {
	case answered:
		l.silentSince = time.Time{}
	case interrupted == nil || l.silentSince.IsZero():
	case interrupted == errTimeout || time.Since(l.silentSince) >= maxSilence:
		l.retireLocked()
	}
}

func (l *lane) leave(weight int64) {
	l.pool.mu.Lock()
	defer l.pool.mu.Unlock()
	l.load.Add(-weight)
	l.trips--
	if l.trips == 0 && l.retired {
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
	byKey[l.key] = slices.DeleteFunc(byKey[l.key], func(other *lane) bool { return other == l })
	if len(byKey[l.key]) == 0 {
		delete(byKey, l.key)
	}
	l.age.Stop()
	l.retired = true
	if l.trips == 0 {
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
