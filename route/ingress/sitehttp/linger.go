package sitehttp

// This file ends the connections of clients. A socket that is closed while its peer is still
// sending answers with a reset, which destroys what the peer has not read (RFC 9112, section 9.6).

import (
	"context"
	"net"
	"time"
)

const (
	// A client may go on sending for lingerTime, with pauses of lingerTimeout, as in nginx.
	lingerTime    = 30 * time.Second
	lingerTimeout = 5 * time.Second
	// An HTTP/2 client acknowledges what it reads, so it is sending for as long as it downloads.
	http2LingerTime = 5 * time.Minute
)

// Close does not wait for the client. The last batches are still sent.
func (c *clientConn) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed.Swap(true) {
		return net.ErrClosed
	}
	broken := c.err != nil
	if c.err = net.ErrClosed; broken || !c.batching.Load() && !c.unread.Load() {
		return c.release()
	}
	c.changed.Broadcast()
	c.Conn.SetReadDeadline(longAgo)
	c.Conn.SetWriteDeadline(deadline(c.h.clientTimeout()))
	c.h.lingering.Add(1)
	go c.linger()
	return nil
}

func (c *clientConn) release() error {
	c.h.clients.Delete(c)
	c.h.conns.give(1)
	return c.Conn.Close()
}

func (c *clientConn) linger() {
	defer c.h.lingering.Add(-1)
	defer c.release()
	hangUp := func() { c.Conn.Close() }
	defer context.AfterFunc(c.h.drained, hangUp)()
	c.mu.Lock()
	for c.sending {
		c.changed.Wait()
	}
	c.mu.Unlock()
	if closeWrite(c.Conn) != nil {
		return
	}

	limit := lingerTime
	if c.batching.Load() {
		limit = http2LingerTime
	}
	defer time.AfterFunc(limit, hangUp).Stop()
	c.reading.Lock() // the server's last read has returned
	c.Conn.SetReadDeadline(deadline(lingerTimeout))
	c.reading.Unlock()
	buf := newCopyBuffer(false)
	defer buf.free()
	for {
		if _, err := c.Conn.Read(buf); err != nil && !(isTimeout(err) && hasUnsent(c.Conn)) {
			return
		}
		c.Conn.SetReadDeadline(deadline(lingerTimeout))
	}
}

// reset closes a client's connection so that its last response cannot pass for complete.
func reset(client net.Conn) {
	type lingerer interface {
		net.Conn
		SetLinger(seconds int) error
	}
	if socket, ok := unwrap[lingerer](client); ok && socket.SetLinger(0) == nil {
		socket.Close()
	}
	belowTLS(client).Close() // an orderly end of TLS would vouch for the response too
}
