package rewritehttp

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
)

// NewProxy returns a reverse proxy to target:
//
//	mux.Handle("/", rewritehttp.Handler(nil, nil, rewritehttp.NewProxy(target)))
//
// The [Handler] lets it drop clients that fall silent. Below a prefix, some applications need a [Mount] in its place, so
// first [choose a handler]. To share requests among servers, and to pass over those that are down, use package splithttp.
//
// NewProxy copies target, and panics unless that is an http or https URL with a host and without user information.
//
// # Adjusting it
//
// Set the fields of the result before it serves requests, and leave Director nil. Your own Rewrite,
// ModifyResponse or ErrorHandler has to call the old one, as [the recipes] show. All proxies share one
// transport, unless you give them a [NewProxyTransport] of your own.
//
// # The request
//
// The proxy takes these steps:
//
//  1. It cleans the URL with the default [rewrite.Input], unless that has been done and the path has not
//     changed since. After [WithInverse], it relies on you for that.
//  2. It puts target's path and query in front of the request's. The request keeps its escapes and its Host. With
//     the target http://web/hook, a request for / becomes /hook/, unless the Forward rule RewriteURL("/hook/{$}", "/hook")
//     removes that slash. Other requests still reach the paths below the target.
//  3. It runs the Forward rules of each program whose AfterLocation rules have been run by a [Handler], a
//     [Middleware] or routehttp.Route, the outermost first.
//  4. It replaces or removes [the headers by which a client could speak for it], such as X-Forwarded-For.
//     X-Forwarded-Host does not follow a Forward rule for the Host.
//  5. It withdraws an offer to upgrade to HTTP or TLS, such as h2c or TLS/1.2, because the requests in that tunnel would pass no guard.
//
// A request is refused if its Connection header names another of its headers that is not hop-by-hop, because
// a middleware may have set that one. For the same reason, the values of trailers are not forwarded. After a login
// by NTLM, Negotiate or Kerberos, the backend's connection is closed, so that no other client gets it. The
// [ProxyTransport] refuses two spellings of one header with different values.
//
// The proxy keeps the exact query, unless a handler has parsed the request's form. It may then drop the pairs that
// the form lacks, such as x=1;admin=1, or answer 400. That does not replace [checking the error] of ParseForm, or
// of the request's ParseQuery if your version of Go has that.
//
// # The response
//
// It is mapped back by [ModifyResponse] with [Inverse]. Interim responses, such as 103 Early Hints, are withheld
// by the [ProxyTransport]. If there is no response, the client gets the text of one of these statuses:
//
//   - 400 if the request or a rewrite was refused. Such a request is never sent. An ErrorHandler gets
//     an error that matches [rewrite.ErrRefused], or else finds that with [context.Cause].
//   - 400 if the client's body is broken, as by an invalid chunk. The error is of the same kind, but the backend
//     may have got the beginning of the request. A reader that a middleware has put in the place of the body
//     counts as the client's, so let an ErrorHandler look for that reader's own errors first, with [errors.Is].
//   - 400 if the header Upgrade is not printable ASCII. That error comes from httputil, and has no type.
//   - 408 if the client has paused its upload for too long, or run past a read deadline. That error is a refusal too.
//   - 413 for an [http.MaxBytesError].
//   - 499 if the request's context was canceled, as it is when the client has left.
//   - 500 if a handler has used up the body by parsing a form with fields, as FormValue does, and has not put a copy back.
//     That error matches ErrRefused too, since the backend is not to blame.
//   - 504 for a timeout.
//   - 502 for anything else.
//
// Package observehttp gets the cause of each. The last three also go to the ErrorLog, with the client's path up to any ";".
//
// [choose a handler]: https://github.com/readdress/readdress/blob/main/docs/proxies.md#choose-a-handler
// [the recipes]: https://github.com/readdress/readdress/blob/main/docs/proxy-settings.md
// [the headers by which a client could speak for it]: https://github.com/readdress/readdress/blob/main/docs/proxy-settings.md#what-the-backend-gets
// [checking the error]: https://github.com/readdress/readdress/blob/main/SECURITY.md#in-every-program
func NewProxy(target *url.URL) *httputil.ReverseProxy {
	if fault := faultOfTarget(target); fault != "" {
		panic("rewritehttp: NewProxy: " + fault) // without the target, which may hold a password
	}
	upstream := *target
	proxy := &httputil.ReverseProxy{
		Rewrite:        func(pr *httputil.ProxyRequest) { prepare(pr, &upstream) },
		ModifyResponse: receiving(ModifyResponse(nil)),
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
