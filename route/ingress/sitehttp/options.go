package sitehttp

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// Options configures a [Handler]. The zero value trusts no client, verifies
// backend certificates and times out on silent backends. The functions must be
// safe for concurrent use.
type Options struct {
	// Endpoints returns the ready addresses of a backend, as host:port. They take
	// turns, unless b has a Balance. It is called for each request, so endpoints can
	// change without a Swap, but a slice must not change once it is returned. b is one of
	// [ingress.Entry.AllBackends]. If Endpoints is nil, the endpoints are b.Addresses, or else
	// b.Upstream alone. Otherwise only its result counts.
	//
	// If a request is over 100 ms old when its body has been buffered, Endpoints is called again. The
	// request goes to another endpoint if its own is no longer listed, and gets 503 if there is none.
	Endpoints func(b *ingress.Backend) []string
	// TrustedProxies lists the peers that are believed about the client's address
	// and scheme.
	TrustedProxies []netip.Prefix
	// Forwarded chooses the forwarding headers that are accepted and sent. Its
	// TrustedProxies add to those above. See also [Handler.SetForwarded].
	Forwarded ingress.Forwarded
	// Port is the listener's port as clients see it, or 0 if it is not known. The
	// Gateway API chooses listeners and builds redirects by it.
	Port int

	// Timeouts applies where a route sets none. The defaults are 5 seconds for
	// Connect, and 60 seconds for Read and Write.
	Timeouts ingress.Timeouts
	// Retry applies to routes without one. The default is 3 attempts. If it names
	// no reason to retry, a GET, HEAD or OPTIONS is still retried after a reset.
	Retry ingress.Retry
	// MaxBodySize applies to routes without one. The default is no limit.
	MaxBodySize int64
	// Balance applies to backends without one. If it is not valid, they answer 500.
	Balance *ingress.Balance
	// Verbatim turns off the derived reverse mapping of all routes, as
	// [ingress.Entry.Verbatim] does for one.
	Verbatim bool
	// DownTime is how long an endpoint is left out, as long as there is another, after
	// it was unreachable or three attempts in a row broke or timed out. The default is
	// 10 seconds, and a negative value leaves none out.
	DownTime time.Duration

	// ClientTimeout is how long a client may take to send the next piece of its body,
	// or to accept the next piece of the response. The default is one minute, except
	// where the server has a ReadTimeout or WriteTimeout, and a negative value means no
	// limit. A stream may pause for the Read timeout if that is longer, and need not send
	// while it receives. Any wrapper of the server's ResponseWriter needs an Unwrap
	// method; see [http.ResponseController]. HTTP/2 also needs the WriteByteTimeout that
	// [NewServer] sets.
	ClientTimeout time.Duration
	// MaxRequests limits the requests in flight, including WebSockets. Further ones get
	// 503. The default is no limit.
	MaxRequests int
	// MaxConns limits the connections that are accepted through [Handler.Listener].
	// Further ones are closed. Up to MaxConns of them first wait 200 ms for a slot, because a client
	// can connect again before the server has closed its last connection. Another MaxConns
	// connections may linger, and only those beyond that number take up slots. The default is no limit.
	MaxConns int
	// Buffers limits the memory and disk space for request bodies.
	Buffers Buffers

	// MaxConnAge is how long a connection to a backend takes new requests, which
	// bounds how long a change in DNS goes unnoticed. The default is 30 seconds.
	MaxConnAge time.Duration
	// DialContext connects to an endpoint. The default is a [net.Dialer]. A connection
	// that does not implement [syscall.Conn] is slower, and has a goroutine while it is idle.
	DialContext func(ctx context.Context, network, addr string) (net.Conn, error)
	// TLSConfig is called by New and Swap for each https backend, typically to load
	// its CASecret. After an error, the backend answers 500. Return the same
	// pointer to keep using the same connections. If TLSConfig is nil, certificates
	// are verified against the system's roots, and a CASecret is an error.
	//
	// The server name is the backend's SNI, the config's ServerName, the endpoint's
	// DNS name or the host of Upstream, whichever is found first. A backend's Verify
	// overrides InsecureSkipVerify, and with a CA also RootCAs.
	TLSConfig func(b *ingress.Backend) (*tls.Config, error)
	// Transport, if set, sends every request. It then takes the place of MaxConnAge,
	// DialContext and TLSConfig, and of each backend's Protocol, SNI and CASecret.
	// A backend with Verify answers 500. The Transport has to obey Request.Close, because a
	// backend that declines an upgrade may read its body as another request.
	//
	// An [http.Transport] should have DisableCompression set. It may take surplus
	// bytes after a response for the next one, which the Handler's own connections
	// are checked for. It also ignores the time that Keep-Alive announces, cannot keep a
	// connection for an NTLM login, lets uploads share an HTTP/2 connection, and takes
	// the chunks of an HTTP/1.0 response for its content. It can lose requests of a burst to
	// an HTTP/2 backend that allows only a few streams or requests on a connection.
	//
	// An http.Transport does not report when it has sent the end of a chunked body, so the
	// tunnel of an upgrade with such a body opens 250 ms late. If the Transport stalls for longer,
	// the tunnel's first bytes can corrupt the body. A buffered body has no such risk.
	Transport http.RoundTripper

	// Middleware is called by New and Swap for each route, and may wrap next, which
	// forwards a request. This is the place to enforce a guard that a dialect was
	// told is handled. Redirects, CORS preflights and the route's policies come first.
	//
	// The request already has the forwarding headers that the backend will get.
	// Changes to its headers and body are forwarded, but changes to its URL are not.
	// A replacement body needs its own ContentLength, or -1 if that is unknown.
	// A replacement context must derive from the request's. See also [ClientOf]
	// and [Error].
	Middleware func(route *site.Route, next http.Handler) http.Handler
	// ErrorPage writes the response when the Handler refuses a request or cannot
	// forward it. The default is one line of text. err may name internal addresses.
	ErrorPage func(w http.ResponseWriter, r *http.Request, status int, err error)
	// Done is called once after each request, for logs and metrics.
	Done func(r *http.Request, rec Record)
}

// withDefaults returns a copy of o, which may be nil, with the defaults filled in.
func (o *Options) withDefaults() Options {
	out := *cmp.Or(o, &Options{})
	out.TrustedProxies = slices.Clone(out.TrustedProxies)
	out.Timeouts = mergeTimeouts(out.Timeouts, ingress.Timeouts{Connect: 5 * time.Second, Read: time.Minute, Write: time.Minute})
	out.Retry.Attempts = cmp.Or(out.Retry.Attempts, 3)
	out.Retry.OnStatus = slices.Clone(out.Retry.OnStatus)
	out.DownTime = cmp.Or(out.DownTime, 10*time.Second)
	if out.MaxConnAge <= 0 {
		out.MaxConnAge = 30 * time.Second
	}
	if out.DialContext == nil {
		out.DialContext = new(net.Dialer).DialContext
	}
	if out.ErrorPage == nil {
		out.ErrorPage = plainErrorPage
	}
	return out
}

func mergeTimeouts(t, defaults ingress.Timeouts) ingress.Timeouts {
	return ingress.Timeouts{
		Request: cmp.Or(t.Request, defaults.Request),
		Attempt: cmp.Or(t.Attempt, defaults.Attempt),
		Connect: cmp.Or(t.Connect, defaults.Connect),
		Read:    cmp.Or(t.Read, defaults.Read),
		Write:   cmp.Or(t.Write, defaults.Write),
	}
}
