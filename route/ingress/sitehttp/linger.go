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
	// An HTTP/2 client acknowledges what it reads. It gets the time to read all at
	// slowestRate, in bytes per second, but at most maxBacklog.
	slowestRate = 16 << 10
	maxBacklog  = 5 * time.Minute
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
	readBy := c.readBy
	c.mu.Unlock()
	if closeWrite(c.Conn) != nil {
		return
	}

	end := time.Now().Add(lingerTime)
	patience := func() time.Duration { return max(min(lingerTimeout, time.Until(end)), time.Until(readBy)) }
	timer := time.AfterFunc(patience(), hangUp)
	defer timer.Stop()
	c.reading.Lock() // the server's last read has returned
	c.Conn.SetReadDeadline(time.Time{})
	c.reading.Unlock()
	buf := newCopyBuffer(false)
	defer buf.free()
	for err := error(nil); err == nil && patience() > 0; _, err = c.Conn.Read(buf) {
		timer.Reset(patience())
	}
}

// noteSent moves the time by which a slow client has read everything. The caller holds c.mu.
func (c *clientConn) noteSent(n int) {
	now := time.Now()
	backlog := max(c.readBy.Sub(now), 0) + time.Duration(n)*time.Second/slowestRate
	c.readBy = now.Add(min(backlog, maxBacklog))
}

// reset closes a client's connection so that its last response cannot pass for complete.
func reset(client net.Conn) {
	for socket := client; socket != nil; {
		if tcp, ok := socket.(interface{ SetLinger(int) error }); ok && tcp.SetLinger(0) == nil {
			socket.Close()
			break
		}
		wrapper, ok := socket.(interface{ NetConn() net.Conn })
		if !ok {
			break
		}
		socket = wrapper.NetConn()
	}
	belowTLS(client).Close() // an orderly end of TLS would vouch for the response too
}
