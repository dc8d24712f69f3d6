package sitehttp

// This file collects the writes to an HTTP/2 client, and sends them in batches from another
// goroutine. net/http would make a system call for each head, and two for each full
// frame over TLS. To the server, the batches are like more room in the socket.

import (
	"runtime"
	"time"
)

func (c *clientConn) addToBatch(p []byte) (n int, err error) {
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
		c.changed.Wait()
		if c.err == nil {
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

// awaitBatches returns once all batches are sent, or one has failed.
func (c *clientConn) awaitBatches() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.sending {
		c.changed.Wait()
	}
}

func (c *clientConn) SetWriteDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deadline = t
	if c.http2.Load() {
		return nil
	}
	return c.Conn.SetWriteDeadline(t)
}
