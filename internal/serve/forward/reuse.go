package forward

// Noticing that a connection, which other requests have used before, is unfit. Both signs rest on its socket having
// read nothing since the request got it:
//
//   - A response is then a surplus. The backend has sent more than its last response declared, and the transport
//     has found that in its buffer. The true response would go to the next client.
//   - A failure after a second makes the connection a suspect. A balancer may have forgotten it, and in HTTP/2 all
//     further requests would hang on it. The next one asks to close it, so that later ones get another. Closing it
//     at once would cut off the streams on a connection that is merely quiet.

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync"
	"time"
)

// A socketUse describes the connection that the transport has chosen last, as it was at that moment.
type socketUse struct {
	conn                net.Conn
	socket              *socket // below conn, or nil
	reads               uint64
	isHTTP2, hasSurplus bool
	isStale             bool // and so has not been used; see idle.go
}

func (u socketUse) hasReadNothing() bool { return u.socket != nil && u.socket.reads.Load() == u.reads }

// faultOfConnection returns why the connection of x was unfit for it, or nil.
func (x *exchange) faultOfConnection() error {
	x.Lock()
	defer x.Unlock()
	switch {
	case x.use.isStale:
		return errStale
	case x.use.hasSurplus:
		return errSurplus
	}
	return nil
}

// gotConn is a hook of the trace. It is called again if the transport repeats the request.
func (x *exchange) gotConn(info httptrace.GotConnInfo) {
	if x.mustAvoid(info) {
		x.avoid(info.Conn)
		return // without the outer hook, from which a pool would conclude that the server may have got the request
	}
	use := socketUse{conn: info.Conn, socket: socketOf(info.Conn), isHTTP2: x.speaksHTTP2(info.Conn)}
	if use.socket != nil {
		use.reads = use.socket.reads.Load()
	}
	x.update(func() { x.use = use })
	if x.outerGotConn != nil {
		x.outerGotConn(info)
	}
}

func (x *exchange) speaksHTTP2(conn net.Conn) bool {
	if secure, isTLS := conn.(interface{ ConnectionState() tls.ConnectionState }); isTLS {
		return secure.ConnectionState().NegotiatedProtocol == "h2"
	}
	p := x.Transport.Protocols
	return x.given.URL.Scheme == "http" && p != nil && p.UnencryptedHTTP2() && !p.HTTP1()
}

// gotFirstByte is a hook of the trace. It closes a socket with a surplus before the transport can offer it to others.
func (x *exchange) gotFirstByte() {
	x.update(func() {
		if x.use.hasReadNothing() {
			x.use.hasSurplus = true
			x.use.socket.Close()
		}
		if x.request != nil && x.request.invitation == asked {
			x.request.invitation = heard
		}
	})
}

// suspects has the socketUse of a failed request by its destination, because the next one has to ask for the end of its
// connection before it gets one. The transport gives it the same one, as long as that has room.
var suspects sync.Map

type destination struct {
	transport *http.Transport
	host      string
}

// suspectIfSilent is called under the lock when x has failed. In HTTP/1, that has ended the socket.
func (x *exchange) suspectIfSilent() {
	use := x.use
	if use.isSuspect() && time.Since(x.began) >= time.Second {
		key := destination{x.Transport, x.given.URL.Host}
		suspects.Store(key, use)
		context.AfterFunc(use.socket.life, func() { suspects.CompareAndDelete(key, use) })
	}
}

func (u socketUse) isSuspect() bool { return u.hasReadNothing() && !u.socket.hasEnded() }

// takeSuspect reports whether r is to be the last request on its connection. An offer to upgrade needs HTTP/1.
func takeSuspect(t *http.Transport, r *http.Request) bool {
	if len(r.Header["Upgrade"]) > 0 {
		return false
	}
	use, isListed := suspects.LoadAndDelete(destination{t, r.URL.Host})
	return isListed && use.(socketUse).isSuspect()
}
