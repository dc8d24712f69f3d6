package sitehttp

import (
	"crypto/tls"
	"errors"
	"net"
	"time"
)

// longAgo is a deadline that interrupts at once.
var longAgo = time.Unix(1, 0)

func deadline(timeout time.Duration) time.Time {
	if timeout <= 0 {
		return time.Time{}
	}
	return time.Now().Add(timeout)
}

func belowTLS(c net.Conn) net.Conn {
	if secure, ok := c.(*tls.Conn); ok {
		return secure.NetConn()
	}
	return c
}

// unwrap returns c or the first connection below it that is a T.
func unwrap[T any](c net.Conn) (T, bool) {
	found, ok := c.(T)
	if wrapper, wraps := c.(interface{ NetConn() net.Conn }); !ok && wraps {
		return unwrap[T](wrapper.NetConn())
	}
	return found, ok
}

// closeWrite closes the sending half of a connection.
func closeWrite(c any) error {
	if half, ok := c.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}

// A readAhead waits for the next byte of an idle connection that cannot be probed.
type readAhead struct {
	done chan struct{}
	b    [1]byte
	n    int
	err  error
}

func newReadAhead(socket net.Conn) *readAhead {
	a, began := &readAhead{done: make(chan struct{})}, make(chan struct{})
	go func() {
		defer close(a.done)
		close(began)
		a.n, a.err = socket.Read(a.b[:])
	}()
	<-began
	return a
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func (a *readAhead) Read(p []byte) (int, error) {
	<-a.done
	return copy(p, a.b[:a.n]), a.err
}

func isDialError(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "dial"
}
