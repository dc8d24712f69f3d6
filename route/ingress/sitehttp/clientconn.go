package sitehttp

// This file keeps the state of a client's connection, as the server and the Handler report it.
// Drain and Close act on that state.

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/http2"
)

const (
	// handoverTime is enough for a server to pass a request whose head it has read to its handler. It
	// drops the request if it is shut down in between.
	handoverTime = 100 * time.Millisecond
	// prefaceLine is what a server reads first, to recognize HTTP/2 without TLS.
	prefaceLine = "PRI * HTTP/2.0"
)

// A clientConn is a connection that a listener has accepted.
type clientConn struct {
	net.Conn
	h *Handler

	local     net.TCPAddr // see LocalAddr
	copyLocal sync.Once

	askTLS    sync.Once // whether it has negotiated HTTP/2
	http2     atomic.Bool
	active    atomic.Bool // the server is in the middle of an HTTP/1 request, or has given the connection away
	handled   atomic.Bool // the same, as the Handler sees it; a server need not report
	unread    atomic.Bool // the latest HTTP/1 request has left part of its body
	mustReset atomic.Bool // an orderly end would mislead the client, or the client has been given up
	// awaitedUntil is the Handler.age at which Drain gives up a request that has begun to arrive, or 0.
	awaitedUntil atomic.Int64
	wrote        atomic.Bool
	closed       atomic.Bool

	reading  sync.Mutex
	hasBegun bool // the client has sent something

	// These serve the batches of HTTP/2.
	mu       sync.Mutex
	changed  sync.Cond
	batch    copyBuffer // nil if it is empty
	sending  bool       // the goroutine is running
	deadline time.Time  // applies to a write that has to wait for room
	err      error
}

// setHandled notes that the Handler has begun an HTTP/1 request, or has finished it.
func (c *clientConn) setHandled(handled bool) {
	c.handled.Store(handled)
	c.awaitedUntil.Store(0)
}

// noteConnState is a server's ConnState. It covers the requests that other handlers serve.
func noteConnState(conn net.Conn, state http.ConnState) {
	c, ok := unwrap[*clientConn](conn)
	if !ok || c.http2.Load() {
		return
	}
	switch state {
	case http.StateActive:
		c.active.Store(true)
		c.awaitFor(handoverTime)
		c.askTLS.Do(func() {
			if secure, ok := conn.(*tls.Conn); ok && secure.ConnectionState().NegotiatedProtocol == http2.NextProtoTLS {
				c.http2.Store(true)
			}
		})
	case http.StateIdle:
		c.awaitedUntil.Store(0)
		c.active.Store(false)
		c.unread.Store(false) // the server has discarded the rest
	case http.StateHijacked:
		c.awaitedUntil.Store(0)
	}
}

func (c *clientConn) awaitFor(d time.Duration) { c.awaitedUntil.Store(int64(c.h.age() + d)) }

// isAsking reports whether an HTTP/1 request has begun to arrive, and has not reached a handler.
func (c *clientConn) isAsking() bool {
	return c.h.age() < time.Duration(c.awaitedUntil.Load()) && !c.http2.Load() && !c.closed.Load()
}

// isBetweenRequests reports whether the next bytes of the client belong to the head of an HTTP/1 request.
func (c *clientConn) isBetweenRequests() bool {
	return !c.http2.Load() && !c.active.Load() && !c.handled.Load()
}

func (c *clientConn) Read(p []byte) (int, error) {
	c.reading.Lock()
	defer c.reading.Unlock()
	if c.closed.Load() {
		return 0, net.ErrClosed
	}
	n, err := c.Conn.Read(p)
	if n == 0 {
		return n, err
	}
	if !c.hasBegun && bytes.HasPrefix(p[:n], []byte(prefaceLine)) {
		c.http2.Store(true)
	}
	c.hasBegun = true
	// A server reports a request only when it has all of its head.
	if c.isBetweenRequests() && (c.isAsking() || !isBlank(p[:n])) {
		c.awaitFor(lingerTimeout)
	}
	return n, err
}

// isBlank reports whether input has only the line ends that some clients send behind a request.
func isBlank(input []byte) bool { return len(bytes.TrimLeft(input, "\r\n")) == 0 }

func (c *clientConn) Write(p []byte) (int, error) {
	c.wrote.Store(true)
	if c.http2.Load() {
		return c.addToBatch(p)
	}
	if c.closed.Load() {
		return 0, net.ErrClosed
	}
	c.awaitedUntil.Store(0) // whatever had arrived is being answered
	return c.Conn.Write(p)
}

// ReadFrom is used only with HTTP/1, and so without batches.
func (c *clientConn) ReadFrom(r io.Reader) (int64, error) {
	buf := newCopyBuffer(true)
	defer buf.free()
	return io.CopyBuffer(c.Conn, r, buf)
}

// NetConn returns the connection that was accepted.
func (c *clientConn) NetConn() net.Conn { return c.Conn }

// LocalAddr returns a pointer that no other connection has. Every server puts it in the context of
// its requests, so they can find the connection even if it is wrapped, or the server lacks our ConnContext.
func (c *clientConn) LocalAddr() net.Addr {
	addr := c.Conn.LocalAddr()
	tcp, _ := addr.(*net.TCPAddr)
	if tcp == nil {
		return addr
	}
	c.copyLocal.Do(func() { c.local = *tcp })
	return &c.local
}

type socketKey struct{}

// withSocket is a server's ConnContext.
func withSocket(ctx context.Context, c net.Conn) context.Context {
	return context.WithValue(ctx, socketKey{}, belowTLS(c))
}

// connectionOf returns the connection of r below any TLS, and the clientConn that it is or wraps.
// The second is nil unless r has come through Handler.Listener. So is the first, unless the server
// is one of NewServer.
func (h *Handler) connectionOf(r *http.Request) (socket net.Conn, accepted *clientConn) {
	socket, _ = r.Context().Value(socketKey{}).(net.Conn)
	if c, ok := unwrap[*clientConn](socket); ok {
		return socket, c
	}
	local, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	found, ok := h.clients.Load(local)
	if !ok {
		return socket, nil
	}
	accepted = found.(*clientConn)
	if socket == nil {
		socket = accepted
	}
	return socket, accepted
}
