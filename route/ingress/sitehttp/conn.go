package sitehttp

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

	// Most exchanges end long before any timeout, and watching each one would cost a
	// tenth of the proxy's time. Consecutive exchanges therefore share one deadline,
	// the alarm, at most this far ahead. Only an exchange that meets it gets its real
	// deadlines and is canceled with its request.
	alarmInterval = 200 * time.Millisecond
	// Shorter timeouts are set at once, as the alarm would noticeably extend them.
	shortTimeout = 50 * alarmInterval
)

var (
	errStale      = errors.New("sitehttp: the upstream closed or wrote to an idle connection")
	errLongHeader = errors.New("sitehttp: the upstream's response headers exceed 1 MiB")
)

// A conn is an HTTP/1 connection. It belongs to the pool or to one
// request at a time. Its Read and Write are below TLS, which could not go on after
// the alarm had interrupted a write.
type conn struct {
	net.Conn
	pool       *pool
	to         destination
	retires    time.Time       // by its age
	expires    time.Time       // by its age, or for being idle
	used       time.Time       // when the last response began
	raw        syscall.RawConn // nil if the socket is hidden, or cannot be probed
	ahead      *readAhead      // takes the place of raw while the connection is idle
	tls        *tls.Conn       // nil for cleartext
	reader     *bufio.Reader   // above TLS
	writer     io.Writer       // above TLS
	reused     bool
	alarm      time.Time
	onReadable func(uintptr) bool // checkAndWrite, bound once

	// These fields concern the current request.
	idle     time.Duration // since the last response
	ctx      context.Context
	timeouts *ingress.Timeouts
	unsent   []byte
	offline  bool        // Write appends to unsent, and Read finds nothing
	answered bool        // the response has begun
	unwatch  func() bool // nil until the exchange is watched
	budget   int64       // the bytes that may still be read
	err      error       // the first failure
}

// send writes a whole request. It returns errStale, having written nothing, if anything
// has arrived since the last response.
func (c *conn) send(ctx context.Context, request []byte, timeouts *ingress.Timeouts) error {
	c.ctx, c.timeouts, c.unsent, c.budget = ctx, timeouts, request, maxResponseHeader
	if _, ok := ctx.Deadline(); ok || !c.reused || isShort(timeouts.Read) || isShort(timeouts.Write) {
		c.watch()
	} else if time.Until(c.alarm) < alarmInterval/2 {
		c.alarm = time.Now().Add(alarmInterval)
		c.SetDeadline(c.alarm)
	}
	if !c.reused {
		return c.write()
	}
	err := c.raw.Read(c.onReadable)
	if c.err == nil && c.isAlarm(err) {
		c.watch()
		err = nil // Read goes on waiting
		if len(c.unsent) > 0 {
			err = errStale // the alarm came before the connection was checked
		}
	}
	return cmp.Or(c.err, err)
}

// seal returns the request in buf as it goes to the socket. TLS records are put
// behind it, where buf may grow.
func (c *conn) seal(buf *[]byte) ([]byte, error) {
	request := *buf
	if c.tls == nil {
		return request, nil
	}
	c.unsent, c.offline = request, true
	_, err := c.tls.Write(request)
	*buf, c.offline = c.unsent[:len(request)], false
	return c.unsent[len(request):], err
}

// begin prepares for a request whose trip enforces the timeouts. Like send, it can
// return errStale.
func (c *conn) begin(ctx context.Context) error {
	c.ctx, c.timeouts, c.budget = ctx, &noTimeouts, maxResponseHeader
	c.watch()
	if c.reused && !c.isIdle() {
		return errStale
	}
	return nil
}

var noTimeouts ingress.Timeouts

// checkAndWrite is called in place of a read, which would find the socket empty
// and then wait. Writing the request between those two steps checks the connection
// without an extra system call.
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
	if c.offline {
		c.unsent = append(c.unsent, p...)
		return len(p), nil
	}
	return c.Conn.Write(p)
}

func (c *conn) Read(p []byte) (int, error) {
	if c.offline {
		return 0, os.ErrDeadlineExceeded // TLS survives only a timeout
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
		open = c.unwatch()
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

// isDrained reports whether all that was read from the socket has been used.
func (c *conn) isDrained() bool {
	c.offline, c.unsent = true, nil
	_, err := c.reader.Peek(1)
	c.offline = false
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
