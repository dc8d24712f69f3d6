package sitehttp

// This file ends the connections of clients, in one of two ways.
//
// After a complete response, a connection lingers. A socket that is closed while its peer is still
// sending answers with a reset, which destroys what the peer has not read (RFC 9112, section 9.6).
//
// After an incomplete response, it is reset if the client speaks HTTP/1.0, which would take an orderly
// end for that of the response, or if the client has stopped reading. Any other sees from the framing
// that the response is cut. A reset would only take from it what it has yet to receive, which may
// include whole responses to pipelined requests.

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
	// The system is asked whether a client has got everything at intervals that double, so that one
	// which has paused costs next to nothing.
	minDeliveryInterval = 20 * time.Millisecond
	maxDeliveryInterval = time.Second
	// A client that has not answered maxRetries repetitions of a packet may have left the network.
	maxRetries = 3
)

// A delivery is what the system knows about the output of a socket.
type delivery struct {
	inFlight   bool // some of it was sent, and is not yet acknowledged
	endPending bool // the socket is half closed, and the peer has yet to receive all that came before
	retries    int  // how often in a row it was sent again, or room for it was asked for, without an answer
}

// Close does not wait for the client. The last batches are still sent.
func (c *clientConn) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed.Swap(true) {
		return net.ErrClosed
	}
	broken := c.err != nil
	c.err = net.ErrClosed
	if broken || !c.wrote.Load() { // there is no response to protect
		return c.release()
	}

	// As with any connection, closing it ends the reads and writes that are under way.
	c.changed.Broadcast()
	c.Conn.SetReadDeadline(longAgo)
	if c.http2.Load() {
		c.Conn.SetWriteDeadline(deadline(c.h.clientTimeout()))
	} else {
		c.Conn.SetWriteDeadline(longAgo)
	}

	end := c.linger
	if c.mustReset.Load() {
		if setReset(c.Conn, true) == nil {
			return c.release()
		}
		end = c.awaitArrival
	}
	c.h.lingering.Add(1) // first, so that the connection is counted at all times
	c.freeSlot()
	go func() {
		defer c.h.lingering.Add(-1)
		defer c.hangUp()
		defer context.AfterFunc(c.h.drained, c.hangUp)()
		end()
	}()
	return nil
}

// CloseWrite is used only with HTTP/1, and so without batches. A server calls it when it has refused a large
// body, and then sleeps for half a second in place of lingering. The connection needs no slot for that.
func (c *clientConn) CloseWrite() error {
	if c.unread.Load() && !c.handled.Load() {
		return c.Close()
	}
	return closeWrite(c.Conn)
}

func (c *clientConn) hangUp() { c.Conn.Close() }

func (c *clientConn) freeSlot() {
	c.h.clients.Delete(&c.local)
	c.h.conns.give(1)
}

func (c *clientConn) release() error {
	c.freeSlot()
	return c.Conn.Close()
}

// linger tells the client that the connection has ended, and discards what it sends for a limited time.
func (c *clientConn) linger() {
	c.awaitBatches()
	limit := lingerTime
	if c.http2.Load() {
		limit = http2LingerTime
	}
	if closeWrite(c.Conn) != nil {
		if _, isTCP := c.Conn.LocalAddr().(*net.TCPAddr); !isTCP {
			return
		}
		limit = time.Millisecond // the client may be waiting for the end, so only what has arrived is discarded
	}
	defer time.AfterFunc(limit, c.hangUp).Stop()
	c.discardInput(deliveryOf)
}

// discardInput reads until the client closes the connection, has received everything or has vanished.
// A client that may be sending is given lingerTimeout after its last sign of life in any case.
func (c *clientConn) discardInput(poll func(net.Conn) delivery) {
	buf := newCopyBuffer(false)
	defer buf.free()
	c.reading.Lock() // the server's last read has returned
	defer c.reading.Unlock()

	var patience time.Duration
	if c.http2.Load() || c.unread.Load() {
		patience = lingerTimeout
	}
	lastAlive := time.Now()
	for interval := minDeliveryInterval; ; interval = min(2*interval, maxDeliveryInterval) {
		pause := interval
		if left := patience - time.Since(lastAlive); left > 0 {
			pause = min(pause, left)
		}
		c.Conn.SetReadDeadline(deadline(pause))
		_, err := c.Conn.Read(buf)
		if err == nil {
			lastAlive, patience = time.Now(), lingerTimeout
			continue
		}
		if !isTimeout(err) {
			return
		}
		d := poll(c.Conn)
		if d.endPending && d.retries == 0 { // it is still receiving, or has paused
			lastAlive = time.Now()
		}
		// Many idle clients have vanished without a word, and each would hold up Drain.
		isOver := !d.endPending || d.retries >= maxRetries
		if isOver && time.Since(lastAlive) >= patience {
			return
		}
	}
}

// awaitArrival keeps a reset from overtaking the beginning of the response. A client that has
// received nothing at all might send the request again.
func (c *clientConn) awaitArrival() {
	ctx, cancel := context.WithTimeout(context.Background(), lingerTimeout)
	defer cancel()
	_ = waitWhile(ctx, func() bool { return deliveryOf(c.Conn).inFlight }) // the reset follows either way
}

// setReset says whether closing the socket below c resets it. It returns that socket, or nil if it is hidden.
func setReset(c net.Conn, reset bool) net.Conn {
	type resettable interface {
		net.Conn
		SetLinger(seconds int) error
	}
	seconds := -1
	if reset {
		seconds = 0
	}
	socket, ok := unwrap[resettable](c)
	if !ok {
		return nil
	}
	if err := socket.SetLinger(seconds); err != nil {
		return nil
	}
	return socket
}

// reset ends the connection of an HTTP/1.0 client whose response is incomplete. It does not leave that
// to the server, whose orderly end of TLS would vouch for the response.
func reset(client net.Conn) {
	if _, resetsItself := unwrap[*clientConn](client); !resetsItself {
		if socket := setReset(client, true); socket != nil {
			socket.Close()
		}
	}
	belowTLS(client).Close()
}
