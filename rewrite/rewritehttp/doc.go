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
// request goes on to a NewProxy. For mapping back, no Mount or Handler may stand between the two.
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
