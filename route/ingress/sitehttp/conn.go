package sitehttp

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"net"
	"syscall"
	"time"

	"github.com/readdress/readdress/route/ingress"
)

const maxResponseHeader = 1 << 20

var (
	errStale      = errors.New("sitehttp: the upstream closed or wrote to an idle connection")
	errLongHeader = errors.New("sitehttp: the upstream's response headers exceed 1 MiB")
)

// A conn is a connection for plain requests. It belongs to the pool or to one
// request at a time.
type conn struct {
	pool     *pool
	endpoint string
	expires  time.Time
	socket   net.Conn
	raw      syscall.RawConn // nil if the socket is hidden
	reader   *bufio.Reader   // reads from the conn itself
	reused   bool

	// These fields concern the current request.
	timeouts *ingress.Timeouts
	unwatch  func() bool
	budget   int64 // the bytes that may still be read
	err      error // the first failure
}

// send writes a request. It returns errStale, having written nothing, if anything
// has arrived since the last response.
func (c *conn) send(ctx context.Context, request []byte, timeouts *ingress.Timeouts) error {
	c.timeouts, c.budget = timeouts, maxResponseHeader
	c.unwatch = context.AfterFunc(ctx, func() { c.socket.Close() })
	c.socket.SetWriteDeadline(deadline(timeouts.Write))
	if !c.reused {
		_, c.err = c.socket.Write(request)
		return c.err
	}
	// A read normally finds the socket empty, and then waits. Writing the request
	// between those two steps checks the connection without an extra system call.
	c.socket.SetReadDeadline(deadline(timeouts.Read))
	written := false
	err := c.raw.Read(func(fd uintptr) (done bool) {
		switch {
		case written:
			return true
		case isQuiet(fd):
			written = true
			_, c.err = c.socket.Write(request)
		default:
			c.err = errStale
		}
		return c.err != nil
	})
	return cmp.Or(c.err, err)
}

func isQuiet(fd uintptr) bool {
	quiet, _ := probe(fd)
	return quiet
}

func deadline(timeout time.Duration) time.Time {
	if timeout <= 0 {
		return time.Time{}
	}
	return time.Now().Add(timeout)
}

func (c *conn) Read(p []byte) (n int, err error) {
	if c.budget <= 0 {
		c.err = errLongHeader
	}
	if c.err == nil {
		c.socket.SetReadDeadline(deadline(c.timeouts.Read))
		n, c.err = c.socket.Read(p)
		c.budget -= int64(n)
	}
	return n, c.err
}

// release ends the current request. Bytes beyond the response would reach the
// next client, so a connection that has any is closed.
func (c *conn) release(keep bool) {
	if c.unwatch() && keep && c.err == nil && c.reader.Buffered() == 0 && c.raw != nil {
		c.reused, c.timeouts, c.unwatch = true, nil, nil
		c.pool.put(c)
	} else {
		c.socket.Close()
	}
}
