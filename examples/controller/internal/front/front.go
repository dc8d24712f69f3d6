// Package front deals with the beginning of a connection, before an HTTP server reads
// it: the PROXY protocol, and TLS that is passed on to a backend unopened.
package front

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pires/go-proxyproto"
)

// Settings apply to one connection. The zero value leaves it alone.
type Settings struct {
	// ProxyTimeout, unless it is 0, is the time within which a PROXY header must arrive.
	ProxyTimeout time.Duration
	// Proxies are the peers whose header is believed. That of others is skipped.
	Proxies []netip.Prefix
	// Passthrough, if set, gets the server name of the TLS handshake. It returns the
	// backend for the connection, nil to leave it to the server, or an error to end it.
	Passthrough func(ctx context.Context, name string, client netip.Addr) (net.Conn, error)
}

// A Listener applies Settings to its connections. It does so when they are first used,
// so a slow client does not hold up Accept.
type Listener struct {
	net.Listener
	settings func() Settings

	tunnels atomic.Int64
	live    context.Context // done once the tunnels have to end
	cut     context.CancelFunc
}

// NewListener returns a Listener that calls settings for each connection of l.
func NewListener(l net.Listener, settings func() Settings) *Listener {
	live, cut := context.WithCancel(context.Background())
	return &Listener{Listener: l, settings: settings, live: live, cut: cut}
}

// Accept implements [net.Listener].
func (l *Listener) Accept() (net.Conn, error) {
	raw, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	s := l.settings()
	if s.ProxyTimeout == 0 && s.Passthrough == nil {
		return raw, nil
	}
	c := &conn{Conn: raw, raw: raw, listener: l, passthrough: s.Passthrough}
	if s.ProxyTimeout != 0 {
		peer := peerOf(raw)
		trusted := slices.ContainsFunc(s.Proxies, func(p netip.Prefix) bool { return p.Contains(peer) })
		c.Conn = proxyproto.NewConn(raw, proxyproto.WithPolicy(proxyproto.REQUIRE), proxyproto.SetReadHeaderTimeout(s.ProxyTimeout),
			proxyproto.ValidateHeader(func(h *proxyproto.Header) error {
				if !trusted {
					h.Command = proxyproto.LOCAL // keeps the addresses of the connection
				}
				return nil
			}))
	}
	return c, nil
}

// Drain waits for the connections that are passed through, and cuts them when ctx ends.
func (l *Listener) Drain(ctx context.Context) {
	for l.tunnels.Load() > 0 && ctx.Err() == nil {
		time.Sleep(10 * time.Millisecond)
	}
	l.cut()
}

// peerOf returns the remote IP address of c, which is invalid if there is none.
func peerOf(c net.Conn) netip.Addr {
	addr, _ := c.RemoteAddr().(*net.TCPAddr)
	return addr.AddrPort().Addr().Unmap().WithZone("")
}

type conn struct {
	net.Conn
	raw         net.Conn
	listener    *Listener
	passthrough func(context.Context, string, netip.Addr) (net.Conn, error) // nil after the first Read
	unread      []byte
	tunneling   atomic.Bool
}

// Read runs a tunnel to its end before it returns, so that it counts as one of the
// server's connections.
func (c *conn) Read(p []byte) (int, error) {
	if dial := c.passthrough; dial != nil {
		var name string
		c.passthrough = nil
		name, c.unread = readHello(c.Conn)
		if backend, err := dial(c.listener.live, name, peerOf(c)); err != nil {
			c.unread = nil
			return 0, errors.Join(err, c.Close())
		} else if backend != nil {
			c.tunnel(backend)
			return 0, io.EOF
		}
	}
	if len(c.unread) == 0 {
		c.unread = nil
		return c.Conn.Read(p)
	}
	n := copy(p, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

// Close leaves a tunnel open, which a server that shuts down takes for an idle connection.
func (c *conn) Close() error {
	if c.tunneling.Load() {
		return nil
	}
	return c.raw.Close()
}

func (c *conn) CloseWrite() error { return closeWrite(c.raw) }

// NetConn and ReadFrom let the proxy reset the socket, and splice into it.
func (c *conn) NetConn() net.Conn                   { return c.raw }
func (c *conn) ReadFrom(r io.Reader) (int64, error) { return io.Copy(c.raw, r) }

func closeWrite(c net.Conn) error {
	if half, ok := c.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return c.Close()
}

// halfOpenTimeout is how long a tunnel lasts after one side has finished.
const halfOpenTimeout = time.Minute

func (c *conn) tunnel(backend net.Conn) {
	c.tunneling.Store(true)
	c.listener.tunnels.Add(1)
	defer c.listener.tunnels.Add(-1)
	end := func() {
		c.raw.Close()
		backend.Close()
	}
	defer end()
	defer context.AfterFunc(c.listener.live, end)()

	c.SetDeadline(time.Time{}) // the server has set one for the handshake
	done := make(chan error, 2)
	relay := func(to net.Conn, from io.Reader) {
		_, err := io.Copy(to, from)
		done <- errors.Join(err, closeWrite(to))
	}
	go relay(backend, io.MultiReader(bytes.NewReader(c.unread), c.Conn))
	go relay(c.raw, backend)
	c.unread = nil
	if <-done == nil {
		select {
		case <-done:
		case <-time.After(halfOpenTimeout):
		}
	}
}

// maxHello is more than crypto/tls accepts of a ClientHello.
const maxHello = 128 << 10

// readHello returns the server name in a ClientHello, or "", and the bytes that it has read.
func readHello(c net.Conn) (name string, read []byte) {
	var seen bytes.Buffer
	_ = tls.Server(muted{c, io.TeeReader(io.LimitReader(c, maxHello), &seen)}, &tls.Config{
		GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			name = hello.ServerName
			return nil, io.EOF // ends the handshake
		},
	}).Handshake()
	return name, seen.Bytes()
}

// A muted connection reads from r, and sends nothing.
type muted struct {
	net.Conn
	r io.Reader
}

func (m muted) Read(p []byte) (int, error)  { return m.r.Read(p) }
func (m muted) Write(p []byte) (int, error) { return len(p), nil }
