package sitehttp

// This file is one HTTP/1 connection to a backend. A request on a reused connection takes these steps:
//
//  1. encrypt turns the request into TLS records in memory, if the connection has TLS.
//  2. send sets the deadline, and has checkAndWrite verify that the backend has neither closed the idle
//     connection nor written to it. Only then is the request written, and send waits for the response.
//  3. Read supplies the response to c.reader.
//  4. release returns the connection to the pool, if isDrained finds no bytes beyond the response.
//
// To watch a request is to set its real timeouts, and to have the connection closed if its context is
// canceled. That is costly, so most requests begin unwatched, under a short deadline called the alarm. When
// the alarm interrupts step 2 or 3, that step calls watch and goes on. The alarm must never reach a caller as
// a timeout. A request with a streamed body, or on a socket that cannot be probed, calls begin in place of
// steps 1 and 2, and is watched from the start.

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"time"

	"github.com/readdress/readdress/route/ingress"
)

const (
	maxResponseHeader = 1 << 20

	// Most requests end long before any timeout, and watching each one would cost a tenth of the proxy's time.
	// Consecutive requests on a connection therefore share one deadline, the alarm, which is at most this far
	// ahead. Watching can then wait until the alarm interrupts a request.
	alarmInterval = 200 * time.Millisecond
	// Shorter timeouts are set at once, as the alarm would noticeably extend them.
	shortTimeout = 50 * alarmInterval
)

var (
	errStale      = errors.New("sitehttp: the upstream closed or wrote to an idle connection")
	errLongHeader = errors.New("sitehttp: the upstream's response headers exceed 1 MiB")
)

// A conn is an HTTP/1 connection. It belongs to the pool or to one request at a time. It works on the socket,
// below TLS, and absorbs the alarm there, because a tls.Conn cannot go on after a write has timed out.
type conn struct {
	net.Conn
	pool       *pool
	to         destination
	retires    time.Time       // when it is too old to be reused
	expires    time.Time       // when it is too old or has been idle for too long
	used       time.Time       // when the last response began
	raw        syscall.RawConn // for probing the socket without reading; nil if that is impossible
	ahead      *readAhead      // without raw, a pending read that probes an idle connection instead
	tls        *tls.Conn       // nil for cleartext
	reader     *bufio.Reader   // above TLS
	writer     io.Writer       // above TLS
	reused     bool
	alarm      time.Time          // zero after watch has replaced it
	onReadable func(uintptr) bool // checkAndWrite, kept here so that send need not allocate it

	// These fields concern the current request.
	idle        time.Duration // from used until the pool gave the connection to this request
	ctx         context.Context
	timeouts    *ingress.Timeouts
	unsent      []byte      // what has yet to be written to the socket
	skipsSocket bool        // for encrypt and isDrained: Write appends to unsent, and Read finds nothing
	answered    bool        // the response has begun
	unwatch     func() bool // undoes watch; nil while the request is unwatched
	budget      int64       // the bytes that may still be read, which limits headers and trailers
	err         error       // the first failure
}

// send writes a whole request. It returns errStale, having written nothing, if anything has arrived since the
// last response, or if the alarm has come before it could check that. The caller then takes another connection.
func (c *conn) send(ctx context.Context, request []byte, timeouts *ingress.Timeouts) error {
	c.ctx, c.timeouts, c.unsent, c.budget = ctx, timeouts, request, maxResponseHeader
	// The alarm is used only on a reused connection, and only if no real deadline may come soon. It is renewed
	// when half of its time has passed, so most requests set no deadline at all.
	if _, ok := ctx.Deadline(); ok || !c.reused || isShort(timeouts.Read) || isShort(timeouts.Write) {
		c.watch()
	} else if time.Until(c.alarm) < alarmInterval/2 {
		c.alarm = time.Now().Add(alarmInterval)
		c.SetDeadline(c.alarm)
	}
	if !c.reused {
		return c.write()
	}
	err := c.raw.Read(c.onReadable) // this probes, writes the request and waits; see checkAndWrite
	if c.err == nil && c.isAlarm(err) {
		c.watch()
		err = nil // c.Read will go on waiting for the response
		if len(c.unsent) > 0 {
			err = errStale // the alarm came before the connection was checked
		}
	}
	return cmp.Or(c.err, err)
}

// encrypt returns the request in buf as it goes to the socket. It appends the TLS records to the plain
// request, so that they use the spare room of buf, and leaves the plain request in buf for another attempt.
func (c *conn) encrypt(buf *[]byte) ([]byte, error) {
	request := *buf
	if c.tls == nil {
		return request, nil
	}
	c.unsent, c.skipsSocket = request, true
	_, err := c.tls.Write(request) // afterwards, unsent has the request and then the records
	*buf, c.skipsSocket = c.unsent[:len(request)], false
	return c.unsent[len(request):], err
}

// begin prepares for a request whose timeouts the caller enforces by canceling ctx. It can return errStale.
func (c *conn) begin(ctx context.Context) error {
	c.ctx, c.timeouts, c.budget = ctx, &noTimeouts, maxResponseHeader
	c.watch()
	if c.reused && !c.isIdle() {
		return errStale
	}
	return nil
}

var noTimeouts ingress.Timeouts

// checkAndWrite is the callback of raw.Read, which calls it once at the start and, if it returns false, again
// when the socket is readable. The first call probes the socket and writes the request, and the second ends
// the wait. The probe costs no extra system call, because it replaces the read that would find the socket
// empty before waiting for the response.
func (c *conn) checkAndWrite(fd uintptr) (done bool) {
	switch {
	case len(c.unsent) == 0:
		return true
	case isQuiet(fd):
		c.err = c.write()
	default:
		c.err = errStale
	}
	return c.err != nil
}

func (c *conn) write() error {
	n, err := c.Conn.Write(c.unsent)
	c.unsent = c.unsent[n:]
	if c.isAlarm(err) {
		c.watch()
		return c.write()
	}
	return err
}

func (c *conn) Write(p []byte) (int, error) {
	if c.skipsSocket {
		c.unsent = append(c.unsent, p...)
		return len(p), nil
	}
	return c.Conn.Write(p)
}

func (c *conn) Read(p []byte) (int, error) {
	if c.skipsSocket {
		return 0, os.ErrDeadlineExceeded // after any other read error, the tls.Conn would be unusable
	}
	if c.budget <= 0 {
		c.err = errLongHeader
	}
	if c.err != nil {
		return 0, c.err
	}
	if c.unwatch != nil {
		c.SetReadDeadline(deadline(c.timeouts.Read))
	}
	var src io.Reader = c.Conn
	if c.ahead != nil {
		src, c.ahead = c.ahead, nil
	}
	n, err := src.Read(p)
	if n == 0 && c.isAlarm(err) {
		c.watch()
		return c.Read(p)
	}
	c.budget, c.err = c.budget-int64(n), err
	return n, err
}

// isAlarm reports whether err comes from the alarm (see alarmInterval) and not from a real
// timeout. The caller must then call watch before it goes on.
func (c *conn) isAlarm(err error) bool {
	return c.unwatch == nil && c.ctx != nil && errors.Is(err, os.ErrDeadlineExceeded)
}

// watch replaces the alarm by the real timeouts, and has c closed if the request is canceled.
func (c *conn) watch() {
	c.alarm = time.Time{}
	c.unwatch = context.AfterFunc(c.ctx, func() { c.Close() })
	c.SetReadDeadline(deadline(c.timeouts.Read))
	c.SetWriteDeadline(deadline(c.timeouts.Write))
}

// release ends the current request. Bytes beyond the response would reach the
// next client, so a connection that has any is closed.
func (c *conn) release(keep bool) {
	open := true
	if c.unwatch != nil {
		open = c.unwatch() // false if the request was canceled, which closes c
	}
	if open && keep && c.err == nil && c.isDrained() {
		c.reused, c.answered, c.ctx, c.timeouts, c.unsent, c.unwatch = true, false, nil, nil, nil, nil
		if c.raw == nil {
			c.ahead = newReadAhead(c.Conn)
		}
		c.pool.put(c)
	} else {
		c.Close()
	}
}

// isDrained reports whether all that was read from the socket has been used, and TLS has nothing to write. It
// peeks without touching the socket, so only the buffers of c.reader and of TLS can supply a byte.
func (c *conn) isDrained() bool {
	c.skipsSocket, c.unsent = true, nil
	_, err := c.reader.Peek(1)
	c.skipsSocket = false
	return err == os.ErrDeadlineExceeded && c.unsent == nil
}

// retire closes an idle connection in good order.
func (c *conn) retire() {
	if c.tls != nil {
		c.tls.CloseWrite() // or the backend may log an error
	}
	c.Close()
}

// isIdle reports whether the socket is open and has nothing to read.
func (c *conn) isIdle() (idle bool) {
	if c.raw == nil {
		return !isClosed(c.ahead.done)
	}
	_ = c.raw.Control(func(fd uintptr) { idle = isQuiet(fd) }) // fails only after Close
	return idle
}

// upgrade frees c from its request, and returns it as the body of a 101 response.
func (c *conn) upgrade() io.ReadWriteCloser {
	if c.unwatch != nil {
		c.unwatch()
	}
	c.ctx, c.unwatch = nil, nil
	c.SetDeadline(time.Time{})
	return upgraded{c.reader, c.writer, c}
}

type upgraded struct {
	io.Reader
	io.Writer
	conn *conn
}

func (u upgraded) Close() error { return u.conn.Close() }

func (u upgraded) CloseWrite() error {
	if u.conn.tls != nil {
		return u.conn.tls.CloseWrite()
	}
	return closeWrite(u.conn.Conn)
}

func isShort(timeout time.Duration) bool { return 0 < timeout && timeout < shortTimeout }
