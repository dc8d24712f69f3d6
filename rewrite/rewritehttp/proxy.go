package rewritehttp

// A whole reverse proxy, and its contract.

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
)

// NewProxy returns a reverse proxy to target:
//
//	mux.Handle("/", rewritehttp.NewProxy(target))
//
// Below a prefix, some applications need a [Mount] around it, and some a [Public] too, so first
// [choose a handler]. That page also translates code for [httputil.NewSingleHostReverseProxy], since
// swapping the constructor is often not enough.
//
// It copies target, and panics unless that is an http or https URL with a host and without user
// information. It does not balance or check health, and has no retries beyond those of [http.Transport],
// which can repeat an idempotent request if a reused connection fails. For a canary, pick a backend in a handler,
// and call that backend's proxy.
//
// With Go 1.26, a chunked upload can lose up to 256 KB without an error if the backend begins its answer
// while an HTTP/1.1 client is still sending. Build with Go 1.27, where that loss is never silent, and
// see [incomplete bodies] for a remedy.
//
// # The request
//
// The request is sent as by [SetUpstream]: it gets target's path and query in front of its own, and keeps
// its escapes, its Host and, unless its form has been parsed, its exact query. A virtual host therefore
// needs a [rewrite.SetHost] rule.
//
// Unless [Mount], [Handler], [Middleware] or routehttp.Route has cleaned the URL, the proxy does so with
// the default [rewrite.Input]. It also cleans a path that has changed since one of those handlers. The path
// may lack its first slash, as after [http.StripPrefix]. It does not clean a URL that was given to
// [WithInverse], whose caller has to do that.
//
// The proxy then runs the Forward rules of each program whose AfterLocation rules have been run by a
// Handler, a Middleware or routehttp.Route, the outermost first. They see target's path in front of the
// request's. They also see target's query, so a [rewrite.KeepQuery] there deletes target's pairs too.
// Each program runs once, so neither a Middleware for Forward nor a [Transport] repeats it.
//
// An offer to upgrade to h2c is withdrawn, because the requests in that tunnel would pass no rule or
// guard. Other upgrades are passed on. If an https backend speaks HTTP/2, net/http can upgrade only to
// WebSocket, so for a protocol such as SPDY, set the Protocols of a transport to HTTP/1 alone.
// An offer with a body is sent with "Connection: Upgrade, close" and is the last request of its connection,
// because a backend that declines it may read the body as another request.
//
// # Hidden dots
//
// The default Input takes /..%2Fsecret, /..%5Csecret and /..;/secret for ordinary paths, but servers such as
// nginx and Tomcat find a ".." segment in some of them. If target has a path other than "/", a request
// with such a hidden segment, after the mounts and their rules, is refused in two cases:
//
//   - It has more ".." segments than plain segments at its start. A plain segment is neither empty nor a
//     dot-segment, and has no ";", backslash or escaped slash in any spelling. So
//     /guide/..%2Fimg%2Fa.png is served, as is /group%2Fproject, which has no dots.
//   - A Forward rule changes its path. That includes a request in which this rule creates the segment.
//
// This keeps clients below target's path on a server that decodes a path once. It does not cover the
// prefixes of routes and rules, the rules in a [Transport], or a plain ".." under [rewrite.KeepDotSegments].
// If you rely on such a prefix, put a Handler with Input.Strict in front.
//
// # Behind a parsed form
//
// A form lacks the pairs that package url cannot parse, such as x=1;admin=1, so a check that reads it has to
// call ParseForm first, and refuse the request if that fails. Otherwise the proxy may drop pairs, sorting
// and escaping the rest anew, or answer 400, but it does not notice every pair that the check has missed.
// The same goes for QueryValue and ParseQuery of Go 1.28.
//
// Parsing also consumes a body that is a form, so the check has to put that back, as for any proxy.
//
// # Forwarding headers
//
// The client's Forwarded header is dropped, and these are replaced in all their spellings:
//
//   - X-Forwarded-For is the address in RemoteAddr, which need not have a port. For a request that
//     [TrustHTTPS] believes, the balancer's list precedes it. Without an address, as on a Unix socket,
//     there is only that list.
//   - X-Forwarded-Proto is the scheme of the connection, or https for such a request.
//   - X-Forwarded-Host is the client's host inside a Mount or Handler, and otherwise the Host of the
//     request that the proxy was given.
//   - X-Forwarded-Prefix is sent only inside a [Public] for Locations, where no mount adds the prefix again.
//     No Mount or Handler may stand between the two.
//
// Others, such as X-Real-IP and X-Forwarded-Port, pass as the client has sent them.
//
// # The response
//
// It is mapped back by [ModifyResponse] with [Inverse]. That also recognizes a host name of the request
// with target's port, as nginx writes it, unless the port is 80 or 443. Inside a mount, it recognizes the
// client's host as well. Outside one, if a backend builds redirects from X-Forwarded-Host, set its Host
// at AfterLocation and not at Forward, so that the two headers agree. ModifyResponse also keeps net/http
// from guessing a Content-Type against the backend's nosniff.
//
// If there is no response, the client gets the text of one of these statuses:
//
//   - 400 if the URL or a rewrite was refused. Such a request is never sent.
//   - 413 for an [http.MaxBytesError].
//   - 499 if the request's context was canceled, as it is when the client has left.
//   - 504 for a timeout.
//   - 502 for anything else.
//
// Only the last two are logged, to the proxy's ErrorLog and without the query.
//
// # Adjusting it
//
// Set the fields of the result before it serves requests. A replacement for Rewrite or ModifyResponse has
// to call the old function, unless the latter is another result of this package's ModifyResponse. An
// ErrorHandler of your own gets a refusal as an error that matches [rewrite.ErrRefused], or else finds it
// with [context.Cause] of its request's context.
//
// After a failed dial, an ErrorHandler can give the original request to another proxy. Once ServeHTTP has
// returned, that is too late, because Go 1.27 has closed the body. If your Rewrite wraps the body, call the
// old function first, or the failed dial closes it too.
//
// The proxy may close a body that it has read. If you store an upload in a file to send it again, wrap the
// file in [io.NopCloser], and close it yourself. Never wrap a body that still reads from the client in that
// way, or a stream hangs when its backend ends first.
//
// Leave Director nil, or every request gets 502. Setting Rewrite to nil instead would remove all checks.
// Set headers in a Rewrite that calls the old one, and change the path by a mount or rules. If the old
// function has refused the request, the context of Out is canceled, and yours has to return at once.
//
// All proxies share their buffers and one [NewProxyTransport], so even a proxy for each request leaks
// nothing. To change a setting of the connections, set Transport to a NewProxyTransport of your own.
//
// [choose a handler]: https://github.com/readdress/readdress/blob/main/docs/proxies.md#choose-a-handler
// [incomplete bodies]: https://github.com/readdress/readdress/blob/main/docs/proxies.md#incomplete-bodies
func NewProxy(target *url.URL) *httputil.ReverseProxy {
	if fault := faultOfTarget(target); fault != "" {
		panic("rewritehttp: NewProxy: " + fault) // without the target, which may hold a password
	}
	upstream := *target
	proxy := &httputil.ReverseProxy{
		Rewrite:        func(pr *httputil.ProxyRequest) { prepare(pr, &upstream) },
		ModifyResponse: unlessRefused(ModifyResponse(nil)),
		Transport:      sharedTransport{},
		BufferPool:     sharedBuffers{},
	}
	proxy.ErrorHandler = func(w http.ResponseWriter, r *http.Request, err error) { answerError(proxy, w, r, err) }
	return proxy
}

// faultOfTarget says why NewProxy cannot use target, or returns "".
func faultOfTarget(target *url.URL) string {
	const remedy = ": pass a URL such as http://127.0.0.1:9001"
	switch {
	case target == nil:
		return "the target is nil" + remedy
	case target.Scheme != "http" && target.Scheme != "https":
		return "the target's scheme is neither http nor https" + remedy
	case target.Hostname() == "":
		return "the target has no host" + remedy
	case target.User != nil || strings.Contains(target.Host, "@"):
		return "the target has user information, which would not be sent: set the Authorization header instead"
	}
	return ""
}
