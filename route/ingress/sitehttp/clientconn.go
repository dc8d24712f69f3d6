package sitehttp

import (
	"context"
	"io"
	"net"
	"net/http"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// A clientConn is a connection that a listener has accepted.
//
// Once it carries HTTP/2, it collects writes and sends them in batches from another
// goroutine. net/http would make a system call for each head, and two for each full
// frame over TLS. To the server, the batches are like more room in the socket.
type clientConn struct {
	net.Conn
	h        *Handler
	batching atomic.Bool
	unread   atomic.Bool  // the latest HTTP/1 request has left part of its body
	heard    atomic.Int64 // when the client last sent, as Handler.age; 0 if it was answered since
	closed   atomic.Bool
	reading  sync.Mutex

	mu       sync.Mutex
	changed  sync.Cond
	batch    copyBuffer // nil if it is empty
	sending  bool       // the goroutine is running
	deadline time.Time  // applies to a write that has to wait for room
	err      error
}

type clientConnKey struct{}

// withClientConn is a server's ConnContext, which lets a request find the connection.
func withClientConn(ctx context.Context, c net.Conn) context.Context {
	if c, ok := belowTLS(c).(*clientConn); ok {
		return context.WithValue(ctx, clientConnKey{}, c)
	}
	return ctx
}

// clientConnOf returns nil unless r has come through Handler.Listener and NewServer.
func clientConnOf(r *http.Request) *clientConn {
	c, _ := r.Context().Value(clientConnKey{}).(*clientConn)
	return c
}

func (c *clientConn) Read(p []byte) (int, error) {
	c.reading.Lock()
	defer c.reading.Unlock()
	if c.closed.Load() {
		return 0, net.ErrClosed
	}
	n, err := c.Conn.Read(p)
	if n > 0 && !c.batching.Load() {
		c.heard.Store(int64(c.h.age()) + 1)
	}
	return n, err
}

// isAsking reports whether an HTTP/1 client may be in the middle of a request.
func (c *clientConn) isAsking() bool {
	heard := time.Duration(c.heard.Load())
	return heard > 0 && c.h.age()-heard < lingerTimeout && !c.batching.Load() && !c.closed.Load()
}

func (c *clientConn) Write(p []byte) (n int, err error) {
	if !c.batching.Load() {
		c.heard.Store(0)
		return c.Conn.Write(p)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for n < len(p) {
		if err := c.awaitRoom(); err != nil {
			return n, err
		}
		n += c.batch.add(p[n:])
		if !c.sending {
			c.sending = true
			c.Conn.SetWriteDeadline(time.Time{}) // one may be left from before the batches
			go c.send()
		}
	}
	return n, nil
}

func (c *clientConn) awaitRoom() error {
	for c.err == nil && c.batch.full() {
		c.Conn.SetWriteDeadline(c.deadline)
		if c.changed.Wait(); c.err == nil {
			c.Conn.SetWriteDeadline(time.Time{})
		}
	}
	return c.err
}

func (c *clientConn) send() {
	runtime.Gosched() // lets the other streams add their frames
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.batch != nil {
		batch := c.batch
		c.batch = nil
		c.changed.Broadcast()
		c.mu.Unlock()
		_, err := c.Conn.Write(batch)
		c.mu.Lock()
		batch.free()
		if err != nil {
			c.batch, c.err = nil, err
			c.Conn.Close() // the server may never write again, but it is reading
		}
	}
	c.sending = false
	c.changed.Broadcast()
}

func (c *clientConn) SetWriteDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.deadline = t; c.batching.Load() {
		return nil
	}
	return c.Conn.SetWriteDeadline(t)
}

// ReadFrom is used only with HTTP/1, and so without batches. So is CloseWrite.
func (c *clientConn) ReadFrom(r io.Reader) (int64, error) {
	buf := newCopyBuffer(true)
	defer buf.free()
	return io.CopyBuffer(c.Conn, r, buf)
}

// NetConn returns the connection that was accepted.
func (c *clientConn) NetConn() net.Conn { return c.Conn }

func (c *clientConn) CloseWrite() error { return closeWrite(c.Conn) }
