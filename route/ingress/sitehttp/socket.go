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

// closeWrite closes the sending half of a connection.
func closeWrite(c any) error {
	if half, ok := c.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}
