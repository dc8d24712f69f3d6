package forward

// Keeping a request that cannot be repeated off a connection that its backend may be closing.
//
// Backends close idle connections after a few seconds: gunicorn after two, and Express and uvicorn after five. A request
// that is written at that moment is lost. The transport repeats a GET, but it cannot know whether a POST has run. A short
// IdleConnTimeout would prevent that, but would also make each GET of a burst pay for a handshake, even in HTTP/2.
//
// So connections are kept for long, and one that has been idle for over maxFreshTime is "stale". A request that may change
// something closes a stale HTTP/1 connection before a byte is written, and starts again in a new exchange.

import (
	"net"
	"net/http"
	"net/http/httptrace"
	"time"
)

// DefaultIdleConnTimeout is that of a proxy's transport. With any other value, no connection counts as stale, because the
// program knows its backends. The same holds for the transport of a login, whose one connection cannot be replaced.
const DefaultIdleConnTimeout = time.Minute

const maxFreshTime = 1500 * time.Millisecond

// isSafeToRepeat reports whether r can be sent twice without harm.
func isSafeToRepeat(r *http.Request) bool {
	return !hasBody(r) && (r.Method == http.MethodGet || r.Method == http.MethodHead)
}

// mustAvoid reports whether x has got a stale connection that it must not use.
func (x *exchange) mustAvoid(info httptrace.GotConnInfo) bool {
	isStale := info.IdleTime > maxFreshTime && x.Transport.IdleConnTimeout == DefaultIdleConnTimeout
	if !isStale || isSafeToRepeat(x.given) || x.speaksHTTP2(info.Conn) {
		return false
	}
	// If the transport is repeating the request itself, it may have read the body, which a new exchange would then lack.
	isFirstConnection := x.holds(func() bool { return x.use.conn == nil })
	return isFirstConnection
}

// avoid closes conn, and makes x fail with errStale. The request's body stays unread and open for the next exchange.
func (x *exchange) avoid(conn net.Conn) {
	x.update(func() {
		x.use.isStale = true
		if x.request != nil {
			x.request.custody = released
		}
	})
	x.cancel(errStale) // or the transport might dial, and a failure of that would be taken for one of conn
	conn.Close()
}
