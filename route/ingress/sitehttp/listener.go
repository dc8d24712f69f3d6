package sitehttp

import (
	"errors"
	"net"
	"sync"
)

// Listener returns a listener that accepts the connections of l for a server of h. If
// the server uses TLS, that goes on top of the result.
//
// It enforces Options.MaxConns, and stops accepting as soon as [Handler.Drain] begins.
// A server that is shut down would otherwise drop the connections that it has just
// accepted.
func (h *Handler) Listener(l net.Listener) net.Listener {
	out := &listener{Listener: l, h: h, stop: sync.OnceValue(l.Close), closed: make(chan struct{})}
	h.listeners.Store(out, nil)
	return out
}

type listener struct {
	net.Listener
	h      *Handler
	stop   func() error
	closed chan struct{}
}

func (l *listener) Accept() (net.Conn, error) {
	for {
		socket, err := l.Listener.Accept()
		if err != nil {
			if l.h.draining.Load() {
				<-l.closed // so that Serve returns ErrServerClosed
			}
			return nil, err
		}
		if l.h.conns.take(1) {
			return &clientConn{Conn: socket, conns: &l.h.conns}, nil
		}
		socket.Close()
	}
}

func (l *listener) Close() error {
	if _, open := l.h.listeners.LoadAndDelete(l); open {
		close(l.closed)
	}
	return l.stop()
}

// A clientConn is a connection that a listener has accepted.
type clientConn struct {
	net.Conn
	conns   *quota
	closing sync.Once
}

func (c *clientConn) Close() error {
	c.closing.Do(func() { c.conns.give(1) })
	return c.Conn.Close()
}

func (c *clientConn) CloseWrite() error { return closeWrite(c.Conn) }

// closeWrite closes the sending half of a connection.
func closeWrite(conn any) error {
	if half, ok := conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}
