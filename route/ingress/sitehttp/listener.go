package sitehttp

import (
	"net"
	"sync"
)

// Listener returns a listener that accepts the connections of l for a server of h. If
// the server uses TLS, that goes on top of the result.
//
// It enforces Options.MaxConns, and stops accepting as soon as [Handler.Drain] begins.
// A server that is shut down would otherwise drop the connections that it has just
// accepted. The system still resets any that are waiting to be accepted.
//
// It also makes HTTP/2 cheaper by writing in batches, and decides how a connection ends. As a rule
// it lingers: it is closed only when the client has had time to read. Without that, a reset can
// destroy the refusal of a large upload, or the end of a response during Drain. A client that does
// not take the end of its response holds up Drain for up to 30 seconds, or five minutes in HTTP/2.
// An idle one that has left the network does so for about five seconds, or less in HTTP/1.
// A connection is reset if its client has stalled, or if an HTTP/1.0 response is incomplete.
//
// If l wraps its connections, give them CloseWrite and NetConn methods, or they can neither linger
// nor be reset. A wrapper on top of the result should have NetConn too.
func (h *Handler) Listener(l net.Listener) net.Listener {
	out := &listener{Listener: l, h: h, stop: sync.OnceValue(l.Close), closed: make(chan struct{})}
	out.admit = out.admitAny
	if h.opts.MaxConns > 0 {
		out.admit = (&gate{listener: out, arrivals: make(chan arrival)}).next
	}
	h.listeners.Store(out, nil)
	return out
}

type listener struct {
	net.Listener
	h      *Handler
	admit  func() (net.Conn, error) // returns the next connection, for which it has taken a slot
	stop   func() error
	closed chan struct{}
}

func (l *listener) Accept() (net.Conn, error) {
	socket, err := l.admit()
	if err != nil {
		if l.h.draining.Load() {
			<-l.closed // so that Serve returns ErrServerClosed
		}
		return nil, err
	}
	c := &clientConn{Conn: socket, h: l.h}
	c.changed.L = &c.mu
	l.h.clients.Store(&c.local, c)
	return c, nil
}

// admitAny saves the goroutine of a gate where there is no limit.
func (l *listener) admitAny() (net.Conn, error) {
	socket, err := l.Listener.Accept()
	if err == nil {
		l.h.conns.take(1)
	}
	return socket, err
}

func (l *listener) Close() error {
	if _, open := l.h.listeners.LoadAndDelete(l); open {
		close(l.closed)
	}
	return l.stop()
}
