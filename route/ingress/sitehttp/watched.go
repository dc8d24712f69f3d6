package sitehttp

import (
	"net"
	"sync"
	"syscall"
	"time"
)

// A watchedConn is an HTTP/1 connection of an http.Transport. It settles two races
// that the Transport leaves open:
//
//   - It hands a connection to the next request before it has looked for bytes
//     beyond the last response, which that request would get as its own.
//   - If a backend refuses an upload and closes, it may report the failed write
//     instead of the response.
type watchedConn struct {
	net.Conn
	raw syscall.RawConn // nil if the socket cannot be probed

	mu      sync.Mutex
	changed sync.Cond
	state   connState
	expires time.Time // zero until there is a response
}

type connState int

const (
	busy    connState = iota // the Transport may have unread bytes in its buffers
	waiting                  // it has used them up, and waits for more
	ended                    // a read failed, or the connection was closed
)

func watch(socket net.Conn) *watchedConn {
	c := &watchedConn{Conn: socket}
	c.changed.L = &c.mu
	if tcp, ok := socket.(*net.TCPConn); ok && canProbe {
		c.raw, _ = tcp.SyscallConn()
	}
	return c
}

// asWatched returns the watchedConn below a Transport's connection, or nil.
func asWatched(socket net.Conn) *watchedConn {
	c, _ := belowTLS(socket).(*watchedConn)
	return c
}

func (c *watchedConn) expireIn(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.expires = time.Now().Add(d)
}

// closeIfStale closes a connection that is about to be reused, if it has expired or
// anything has arrived since its last response. It reports whether it did. c may be nil.
func (c *watchedConn) closeIfStale() bool {
	if c == nil || c.isIdle() {
		return false
	}
	c.Close()
	return true
}

// isIdle waits for the Transport's next move after a response. It reads on if its
// buffers are empty, and closes the connection if they are not.
func (c *watchedConn) isIdle() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.state == busy {
		c.changed.Wait()
	}
	idle := c.state == waiting && (c.expires.IsZero() || time.Now().Before(c.expires))
	return idle && (c.raw == nil || isIdle(c.raw))
}

func (c *watchedConn) setState(s connState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state != ended {
		c.state = s
		c.changed.Broadcast()
	}
}

func (c *watchedConn) Read(p []byte) (n int, err error) {
	c.setState(waiting)
	if c.raw != nil {
		// Bytes stay in the socket until the state has changed, so isIdle cannot miss
		// them. If the wait fails, so does the read below.
		_ = c.raw.Read(func(fd uintptr) bool {
			var quiet bool
			quiet, err = probe(fd)
			return !quiet
		})
		c.setState(busy)
	}
	if err == nil {
		n, err = c.Conn.Read(p)
	}
	if err != nil {
		c.setState(ended)
	} else {
		c.setState(busy)
	}
	return n, err
}

// Write leaves it to Read to report a broken connection, after any response.
func (c *watchedConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil && !isTimeout(err) && c.state != ended {
		return len(p), nil
	}
	return n, err
}

func (c *watchedConn) Close() error {
	c.setState(ended)
	return c.Conn.Close()
}

// CloseWrite lets an upgraded connection be closed by halves.
func (c *watchedConn) CloseWrite() error { return closeWrite(c.Conn) }
