package sitehttp

import (
	"context"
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

	mu       sync.Mutex
	changed  sync.Cond
	batch    copyBuffer // nil if it is empty
	sending  bool       // the goroutine is running
	deadline time.Time  // applies to a write that has to wait for room
	closed   bool
	err      error
}

type clientConnKey struct{}

// withClientConn is a server's ConnContext, which lets batchWrites find the connection.
func withClientConn(ctx context.Context, c net.Conn) context.Context {
	if c, ok := belowTLS(c).(*clientConn); ok {
		return context.WithValue(ctx, clientConnKey{}, c)
	}
	return ctx
}

func batchWrites(r *http.Request) {
	if c, ok := r.Context().Value(clientConnKey{}).(*clientConn); ok && !c.batching.Load() {
		c.batching.Store(true)
	}
}

func (c *clientConn) Write(p []byte) (n int, err error) {
	if !c.batching.Load() {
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
		batch.free()
		c.mu.Lock()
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

// Close does not wait for the last batches, which are still sent.
func (c *clientConn) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return net.ErrClosed
	}
	if c.closed, c.err = true, net.ErrClosed; !c.sending {
		return c.release()
	}
	c.changed.Broadcast()
	c.Conn.SetReadDeadline(longAgo)
	c.Conn.SetWriteDeadline(deadline(c.h.clientTimeout()))
	c.h.lingering.Add(1)
	go c.linger()
	return nil
}

func (c *clientConn) linger() {
	defer c.h.lingering.Add(-1)
	defer context.AfterFunc(c.h.drained, func() { c.Conn.Close() })()
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.sending {
		c.changed.Wait()
	}
	c.release()
}

func (c *clientConn) release() error {
	c.h.conns.give(1)
	return c.Conn.Close()
}

// CloseWrite is used only with HTTP/1, and so without batches.
func (c *clientConn) CloseWrite() error { return closeWrite(c.Conn) }
