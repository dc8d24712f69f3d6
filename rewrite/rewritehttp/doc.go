// Package rewritehttp runs rewrite programs on net/http requests, in a server,
// an [httputil.ReverseProxy] or a client's RoundTripper.
//
// [Mount] serves any handler below a prefix, and maps its redirects and cookies back:
//
//	mux.Handle("/app/", rewritehttp.Mount("/app", app))
//
// [Handler] does the same for any rules, and [Public] exempts a handler that writes the client's own
// paths. If the application is another server, [NewProxy] forwards to it, and the manual helps you
// [choose a handler] for that. [GuardExcept] and [Guard] put a login in front of a part of it.
//
// To rewrite a URL in your own code, take it from [URL], and call [rewrite.Input.Clean] and
// [rewrite.Program.Apply]. Most programs need nothing else from this package.
//
// # Parts for a proxy or a framework of your own
//
// [Middleware] runs one hook, so that your code can stand between two. A gateway that chooses the program by
// route calls Route of package routehttp. With a router of its own, it passes on the result of Apply with
// [WithInverse] or [With]. [Transport] runs per-backend rules on each attempt.
//
// [SetUpstream] and [NewProxyTransport] take a request to its backend, and
// [ModifyResponse] maps Location and Set-Cookie back. Alternatively,
// [SetForwarded] lets the backend build public URLs itself.
//
// In a framework with its own handler type, [Rewrite] changes the request in
// place, and [ResponseWriter] or [MapHeader] maps the response back.
//
// # Ways to rewrite a request
//
// The table says whether each way cleans the URL, maps the response back, leaves the Forward rules of its
// program to NewProxy, and honors a Public behind it. "By proxy" means that this happens only if the
// request goes on to a NewProxy. For mapping back, no Mount or Handler with rules may stand between the two.
//
//	Way              Cleans    Maps back  Forward rules  Public
//	Mount            yes       yes        no             yes
//	Handler          yes       yes        by proxy       yes
//	Middleware       yes       by proxy   by proxy       no
//	routehttp.Route  yes       by proxy   by proxy       no
//	WithInverse      no        by proxy   no             no
//	Rewrite          yes       no         no             no
//	Apply            by proxy  no         no             no
//	With             by proxy  no         no             no
//
// A Mount has no Forward rules, and a Middleware leaves them to the proxy only if its own hook is
// AfterLocation. Clean the URL yourself before WithInverse, Apply and With. After the last two, the proxy
// cleans only the result, when your routes and rules have already seen the URL.
//
// To use Public behind Middleware, WithInverse or routehttp.Route, put Handler(nil, in, next) around
// them. Give it the same Input, since it cleans the URL first.
//
// # Preserving bytes
//
// A [url.URL] stores its path both decoded and escaped. This package rewrites
// the escaped form and sets both fields, so that EscapedPath returns exactly
// the rewritten bytes.
//
// ReverseProxy drops query parameters that package url cannot parse, such as
// "a=1;b=2" or "c=%zz". Rules do see those bytes, so [SetUpstream] restores the
// query that the program produced.
//
// # Host and scheme
//
// Rules change the Host header, path and query, but never the connection, which
// the request's URL.Scheme and URL.Host select. SetScheme therefore has no
// effect here, except on which port a later SetPort treats as the default.
//
// Behind a balancer that ends TLS, [TrustHTTPS] says that the client uses https. Neither a header nor
// the request line can claim that.
//
// # Limits of uploads
//
// [ModifyResponse] says what a proxy does if a backend answers during an upload. These limits remain:
//
//   - If an HTTP/2 backend answers with a status above 299, Go stops sending it the upload, so it must not wait for the rest.
//   - Once the backend is done, the rest of the upload is discarded for a few seconds, and a client that pauses is cut off.
//     If that client reads only after sending, it can get a reset in place of the answer.
//   - nginx stops sending when an answer begins. If its upload is chunked, pauses or takes over five seconds, a backend
//     that waits for the rest does not get it.
//   - Go's server sends no header to a client with "Expect: 100-continue" while that pauses its upload, so the answer is lost
//     if it passes 1 MB and the pause goes on. A backend that answers without inviting the body and then waits for it, as a Go
//     server does after a flush, is given up only after ten minutes.
//   - If a backend resets its connection during an upload, a page with neither a length nor chunks counts as cut off, even
//     if it was whole. The client then gets 502.
//   - Do not give a request to a second backend after the first has read a part of its body. If you store an upload to send it
//     again, wrap the stored copy in [io.NopCloser].
//   - The bytes that a client sends into an upgraded connection before it has received the 101 arrive only if a Mount, a
//     Handler or a pool is in front of the proxy. WebSocket clients send none.
//
// # Dropping a silent client
//
// For that, a proxy needs the server's writer. It gets it from a Mount, a Handler, a pool or observehttp.Handler anywhere in
// front of it, and from a guard or a route of routehttp.NewHandler whose handler is the proxy itself. A middleware further out
// that wraps the writer needs the method Unwrap.
//
// In HTTP/1, dropping a client cancels the context of its request, so an [http.TimeoutHandler] behind the handler that has the
// writer answers 503. An HTTP/1.0 client that stalls a response without a length only loses its backend, because dropping it
// would make the part look whole.
//
// # Memory and concurrency
//
// The strings of a rewritten request are on the heap, not in a Scratch, because net/http may read a request for
// as long as its response is open (see [http.RoundTripper]).
//
// Only NewProxy and the transports open connections or log. Only they and a proxy's uploads start timers.
//
// All functions are safe for concurrent use on different requests. [URL],
// [With] and [Of] are also safe on the same request.
//
// [choose a handler]: https://github.com/readdress/readdress/blob/main/docs/proxies.md#choose-a-handler
package rewritehttp
