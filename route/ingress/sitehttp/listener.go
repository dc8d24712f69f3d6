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
// It also makes HTTP/2 cheaper by writing in batches, and decides how a connection ends.
//
// If l wraps its connections, give them CloseWrite and NetConn methods, or they can neither linger
// nor be reset. A wrapper on top of the result should have NetConn too.
//
// # Closing connections
//
// If a socket is closed while the client is still sending, the client gets a reset and can lose a
// response that it has not read yet, such as the 413 for its upload, or the end of a response during
// Drain. So as a rule, a connection that the server has closed lingers: the proxy discards what arrives
// until the client has the response, and Drain waits for that. A connection is reset instead if its
// client has stalled, or if an HTTP/1.0 response is incomplete.
//
// A connection lingers for at most 30 seconds, or five minutes in HTTP/2, whose clients send
// acknowledgements for as long as they download. A client that does not take the end of its response
// can hold up Drain for that long. Lingering ends earlier if the client is silent for five seconds, as
// one that has left the network is, or sooner for an idle client of HTTP/1. These times are fixed. On
// Linux, the proxy can ask the kernel whether the client has received everything, and the silence
// counts only from then on.
//
// # The limit on connections
//
// Clients that keep within Options.MaxConns can connect again as soon as they have their responses. To
// allow that, the proxy holds up to three times as many sockets:
//
//   - Up to MaxConns connections are open. Beyond that, a new connection waits up to 200 ms for a
//     slot, and is then closed.
//   - Up to MaxConns connections wait for a slot. Beyond that, a new connection is closed at once. That
//     also happens for 200 ms after another has waited in vain.
//   - Up to MaxConns connections linger without a slot. Further ones take up the slots of open
//     connections, so that no response is cut to make room.
//
// Over TLS, net/http keeps a connection open for half a second after the refusal of an upload of more
// than 256 KiB, and the connection has its slot for that time.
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
