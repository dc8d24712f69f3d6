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
// Below a prefix, some applications need a [Mount] around it, so first [choose a handler]. That page
// also has a recipe for replacing [httputil.NewSingleHostReverseProxy].
//
// It copies target, and panics unless that is an http or https URL with a host and without user
// information. It has no retries beyond those of [http.Transport]. To share requests among several
// servers, and to pass over those that are down, give their proxies to package splithttp.
//
// # Adjusting it
//
// Set the fields of the result before it serves requests:
//
//   - Leave Director nil, or every request gets 502. Do not set Rewrite to nil instead, because that
//     removes all checks.
//   - Set headers in a Rewrite that first calls the old one. If that has refused the request, the context
//     of Out is canceled, and yours has to return at once. To change the path, use a mount or rules.
//   - A new ModifyResponse has to call the old one too, unless it comes from this package's [ModifyResponse].
//   - An ErrorHandler gets a refusal as an error that matches [rewrite.ErrRefused], or else finds it
//     with [context.Cause] of its request's context.
//   - To change a setting of the connections, set Transport to a [NewProxyTransport] of your own. By
//     default, all proxies share one transport and their buffers, so even a proxy for each request leaks nothing.
//
// # The request
//
// The proxy takes these steps:
//
//  1. It cleans the URL with the default [rewrite.Input], unless [Mount], [Handler], [Middleware] or
//     routehttp.Route has done so and the path has not changed since. The path may lack its first slash,
//     as after [http.StripPrefix]. If you call [WithInverse], you have to clean the URL yourself.
//  2. It puts target's path and query in front of the request's, as [SetUpstream] does. The request keeps
//     its escapes and its Host, so a virtual host needs a [rewrite.SetHost] rule.
//  3. It runs the Forward rules of each program whose AfterLocation rules have been run by a Handler, a
//     Middleware or routehttp.Route, the outermost first. They see target's path and query, so a
//     [rewrite.KeepQuery] deletes target's pairs too. Neither a Middleware for Forward nor a [Transport]
//     runs the same program again.
//  4. It refuses some requests with a parsed form, as described below.
//  5. It replaces the forwarding headers, and removes those that only a proxy may send.
//  6. It withdraws an offer to upgrade to h2c, because the requests in that tunnel would pass no rule or
//     guard. It passes on [other upgrades].
//
// A request is refused if its Connection header names another of its headers that is not hop-by-hop, because
// a middleware may have set that one. After a login by NTLM or Negotiate, the backend's connection is closed, so
// that no other client gets it. Each request then has to log in again.
//
// # Uploads
//
// A backend may answer before it has read an upload, as [ModifyResponse] describes. If it stops reading, the
// transport ends the request after ten minutes. The values of a request's trailers
// are not forwarded, because one could bring back a header that a middleware has deleted.
//
// # Behind a parsed form
//
// The proxy keeps the exact query, unless the request's form has been parsed. A form lacks the pairs that
// package url cannot parse, such as x=1;admin=1. Behind such a form, the proxy may drop pairs, sorting and
// escaping the rest anew, or answer 400. It does not notice every such pair, so [a check that reads the form]
// has to call ParseForm, and refuse the request if that fails. The same goes for the request's QueryValue
// and ParseQuery, if your version of Go has them.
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
// X-Real-IP and X-Forwarded-Port, -Server, -Uri and -Method pass only from a balancer that TrustHTTPS believes.
// Otherwise they are deleted, except that an X-Real-IP becomes the address in RemoteAddr, if there is one.
// Any other spelling of these is always deleted, as is any X-Forwarded header that is spelled with "_" or ".".
//
// SCRIPT_NAME, X-Script-Name, X-Original-URL and X-Rewrite-URL are deleted in all their spellings, because
// some backends would serve another path for those. If the backend needs one, set it in Rewrite. Other
// headers pass, including X-Forwarded-User and api_key.
//
// # The response
//
// It is mapped back by [ModifyResponse] with [Inverse]. Interim responses, such as 103 Early Hints, are withheld
// by the [ProxyTransport]. If there is no response, the client gets the text of one of these statuses:
//
//   - 400 if the request or a rewrite was refused. Such a request is never sent.
//   - 413 for an [http.MaxBytesError].
//   - 499 if the request's context was canceled, as it is when the client has left.
//   - 504 for a timeout.
//   - 502 for anything else.
//
// Only the last two are logged, to the proxy's ErrorLog and without the query.
//
// [choose a handler]: https://github.com/readdress/readdress/blob/main/docs/proxies.md#choose-a-handler
// [other upgrades]: https://github.com/readdress/readdress/blob/main/docs/uploads.md#upgrades
// [a check that reads the form]: https://github.com/readdress/readdress/blob/main/SECURITY.md#access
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
