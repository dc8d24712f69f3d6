package rewritehttp

import (
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"sync"
	"time"

	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/notes"
)

// NewProxyTransport returns a new transport with the settings that a reverse proxy needs:
//
//   - It ignores HTTP_PROXY and HTTPS_PROXY. A forward proxy would go by the Host header, and so
//     let the client choose the destination.
//   - It asks for no compression that the client has not asked for, and decompresses nothing.
//   - It allows 10 seconds each for dialing and for the TLS handshake. The wait for a response's header has no limit,
//     so set ResponseHeaderTimeout if you want one. That begins only when the whole request has been sent.
//   - It keeps up to 1,024 idle connections to each host, where [http.DefaultTransport] keeps two. It keeps them for
//     a minute. A POST is lost if its backend closes the connection first, so only a GET or HEAD without a body uses an HTTP/1
//     connection that has been idle for over 1.5 seconds. If you set another IdleConnTimeout, that holds for all requests.
//   - It speaks HTTP/2 over TLS, even if you set TLSClientConfig. For a plain gRPC backend, set Protocols.
//     An offer to upgrade, as to SPDY, goes to an https backend on an HTTP/1 connection of its own.
//   - It gives a backend one second to refuse an upload with "Expect: 100-continue" before the body is sent.
//   - Its DialContext wraps each connection, to notice a hang-up during an upload, bytes behind the end of a response, and
//     HTTP/2 that has been dead for a request of a second or more. Yours has to call it, and to return that connection or a
//     wrapper with the method NetConn.
//
// The proxies of [NewProxy] share one already. Make your own to change a setting, and then use it for all your proxies
// and across reloads, because each has its own idle connections. A ServerName in TLSClientConfig applies to every
// backend, though, so make one transport for each such name.
func NewProxyTransport() *ProxyTransport {
	return &ProxyTransport{Transport: &http.Transport{
		DialContext:           forward.Dial,
		TLSHandshakeTimeout:   10 * time.Second,
		DisableCompression:    true,
		MaxIdleConnsPerHost:   1024,
		IdleConnTimeout:       forward.DefaultIdleConnTimeout,
		ForceAttemptHTTP2:     true,
		ExpectContinueTimeout: time.Second,
	}}
}

// A ProxyTransport is an [http.Transport] for an [httputil.ReverseProxy]. It gives up a client or a backend that falls
// silent in a body, as [the manual] describes. Clients have no such limit in a request that came from no server.
// It never extends a deadline of your server, which alone can limit the wait for the last few kilobytes of a response.
//
// It withholds a backend's interim responses, such as 100 Continue and 103 Early Hints. After each one, httputil would
// clear the headers that a middleware has set, and [http.TimeoutHandler] would take its status for the final one. A client
// that waits for 100 Continue gets that from the proxy's own server. The Got1xxResponse of your own [httptrace.ClientTrace]
// is still called if the request has that trace by the end of the Rewrite of [NewProxy], or when you call [SetUpstream].
//
// A ProxyTransport also refuses a request that has two spellings of one header with different values, such as X_User
// and X-User, with an error that matches [rewrite.ErrRefused]. PHP and WSGI read both as one, so a client could override yours.
//
// If rules or the target have changed the path of a COPY or MOVE, it maps its Destination in the same way, through all mounts.
// It refuses one that it cannot map, unless only a prefix was removed. It leaves alone a header that you have changed since the
// first mount or rewrite. A backend that is told its prefix, by [Public], X-Forwarded-Prefix or a header such as
// X-Script-Name, gets it unchanged, as does one behind [http.StripPrefix]. It then has to lie below what the target or a rule has added.
//
// It sends the first message of a login by NTLM on an HTTP/1 connection of its own. After a 401, that waits for the
// last message for ten seconds, or until 1,024 later logins have begun. It has to come on the same connection of the client,
// and to go to the same server. Logins that overlap can still fail if the client closes its connection after each message,
// as nginx does by default, if Protocols lacks HTTP/1, or if all connections of your listener have one LocalAddr pointer.
//
// To pass interim responses on, give the proxy the field Transport instead, which does none of this, and so lets a Destination leave its folder.
// Then set the headers of your middleware in ModifyResponse, and do not put the proxy inside a TimeoutHandler, which would turn an error into 200.
// Also set IdleConnTimeout below the backend's limit, since that transport sends a POST on any idle connection. So does a
// ProxyTransport with the requests of an [http.Client].
//
// [the manual]: https://github.com/readdress/readdress/blob/main/docs/proxy-settings.md#time-limits
type ProxyTransport struct {
	*http.Transport
	// MaxSenderPause is how long a peer may send nothing of a body that it owes. That is one with a declared length, or
	// an HTTP/1 upload that no stream answers. 0 means one minute, and a negative value no limit.
	MaxSenderPause time.Duration
	// MaxReceiverPause is how long a peer may take nothing of a body. It also replaces MaxSenderPause for an HTTP/2
	// upload, whose window another upload may hold. 0 means ten minutes, and a negative value no limit. That is so long
	// because socket buffers empty in large steps, and one minute would cut a download of 16 KB a second.
	MaxReceiverPause time.Duration
}

// Clone returns a deep copy of t, which is a ProxyTransport too.
func (t *ProxyTransport) Clone() *ProxyTransport {
	return &ProxyTransport{t.Transport.Clone(), t.MaxSenderPause, t.MaxReceiverPause}
}

// RoundTrip implements [http.RoundTripper].
func (t *ProxyTransport) RoundTrip(r *http.Request) (res *http.Response, err error) {
	isOfProxy := r.RequestURI != "" || httpcopy.ProxiedOf(r) != nil // a Client refuses a request that has RequestURI
	if !isOfProxy {
		return t.Transport.RoundTrip(r)
	}
	if hasRivalSpellings(r.Header) {
		return nil, refuse(r, errRivalSpellings)
	}
	r, err = withMappedDestination(r)
	if err != nil {
		return nil, refuse(r, err)
	}
	if httpcopy.RefusalOf(r) == nil {
		observed := notes.Begin(r, "", r.URL)
		defer func() { notes.End(observed, r.URL, res, err) }()
	}
	return forward.Sender{
		Transport: t.Transport, MaxSenderPause: t.MaxSenderPause, MaxReceiverPause: t.MaxReceiverPause,
		Interim: callersInterimHook(r), Report: notes.Break,
	}.Send(r)
}

// callersInterimHook returns the Got1xxResponse that r had before httputil joined it with its own, or nil.
func callersInterimHook(r *http.Request) func(int, textproto.MIMEHeader) error {
	if out, ok := r.Context().Value(httpcopy.OutKey{}).(**http.Request); ok {
		if trace := httptrace.ContextClientTrace((*out).Context()); trace != nil {
			return trace.Got1xxResponse
		}
	}
	return nil
}

// sharedTransport hides the transport of all proxies, so that nobody can change it for the others.
type sharedTransport struct{}

// shared has no initializer, which would link the transport into programs that have no proxy.
var shared struct {
	once      sync.Once
	transport *ProxyTransport
}

func (sharedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	shared.once.Do(func() { shared.transport = NewProxyTransport() })
	return shared.transport.RoundTrip(r)
}

// sharedBuffers is the httputil.BufferPool of all proxies. A buffer has the size that httputil would allocate.
type sharedBuffers struct{}
type buffer [32 << 10]byte

var buffers = sync.Pool{New: func() any { return new(buffer) }}

func (sharedBuffers) Get() []byte { return buffers.Get().(*buffer)[:] }

func (sharedBuffers) Put(b []byte) {
	if len(b) == len(buffer{}) {
		buffers.Put((*buffer)(b))
	}
}
