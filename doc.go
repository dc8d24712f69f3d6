// Package readdress is a library for authors of HTTP proxies, gateways and
// ingress controllers. Inside your own program, it rewrites URLs, matches routes and
// splits traffic among backends, such as a stable one and a canary.
//
// The usual way to remove /api from a path turns %2F into a slash, forwards /../admin,
// and leaves the backend's redirects without the prefix. Here, rules work on the escaped
// path, /../admin is refused, and redirects and cookies get the prefix back. That has
// [limits]: some rewrites cannot be undone in a response.
//
// This package has no code of its own. The five core packages are:
//
//   - [github.com/readdress/readdress/rewrite] rewrites URLs and maps
//     Location and Set-Cookie back. [github.com/readdress/readdress/rewrite/redirect]
//     builds on it to serve lists of redirects.
//   - [github.com/readdress/readdress/route] matches routes by host, path,
//     conditions and priority.
//   - [github.com/readdress/readdress/annotation] parses BFE's rewrite
//     annotations into rules.
//   - [github.com/readdress/readdress/split] picks backends by weight.
//   - [github.com/readdress/readdress/visibility] decides which services of an
//     Istio mesh a client can discover.
//
// They have no mutable global configuration, and use no goroutines, logging, clocks or I/O.
// Compiled configuration is safe for concurrent use, so a reload is one atomic store.
//
// # Where to start
//
// The [tutorial] shows how to write, run and test your first rules.
//
// With net/http, start from one of these functions, or read the [manual]:
//
//   - [github.com/readdress/readdress/rewrite/rewritehttp.Mount] serves a handler below a
//     prefix, and gives its redirects and cookies that prefix back.
//   - [github.com/readdress/readdress/rewrite/rewritehttp.Handler] runs your own rules in front of a
//     handler, and maps its redirects and cookies back.
//   - [github.com/readdress/readdress/rewrite/rewritehttp.NewProxy] forwards requests to a backend.
//   - [github.com/readdress/readdress/rewrite/rewritehttp.GuardExcept] sends every path except the
//     listed ones through your middleware, such as a login.
//   - [github.com/readdress/readdress/route/routehttp.NewHandler] serves a set of routes.
//   - [github.com/readdress/readdress/rewrite/redirect/redirecthttp.Handler] serves a list of redirects.
//   - [github.com/readdress/readdress/rewrite/redirect/redirectcsv.Parse] reads redirects from a spreadsheet, and serves them.
//   - [github.com/readdress/readdress/split/splithttp.Handler] shares requests among servers, with failover.
//     A Pool of that package also keeps their state across reloads.
//   - [github.com/readdress/readdress/observehttp.Handler] reports each request to an access log or to metrics.
//
// In these adapters, only NewProxy, the transports of rewritehttp, splithttp and observehttp open connections,
// read the clock or log.
//
// To keep rules, routes or other settings in a YAML file, read it with
// [github.com/readdress/readdress/rewrite/rewriteyaml.Unmarshal].
//
// The packages below route/ingress and the readdress command are a gateway and a tool that are
// built on the library. The core packages and their adapters do not import them.
//
// # Handling a request
//
// A proxy built on the core packages takes the first two of these steps, and those
// of the others that it needs:
//
//  1. Get the escaped URL with rewritehttp.URL or rewrite.ParseTarget.
//  2. Validate it with rewrite.Input.Clean.
//  3. Apply the BeforeLocation rules, which may change the route.
//  4. Find the route in a route.Table.
//  5. Apply the AfterLocation rules.
//  6. For each attempt, pick a backend with a split.Picker and apply the
//     Forward rules to a copy of the URL.
//  7. Map the response back with rewritehttp.ModifyResponse or
//     rewrite.NewInverse.
//
// With net/http, routehttp.Route takes the first five steps. Once you have picked a backend,
// its rewritehttp.NewProxy takes the rest. If validation or a rewrite fails, the URL is
// unchanged and the proxy responds with 400 Bad Request.
//
// This package's Example joins the five packages without net/http. [examples/compose] puts them
// into a real proxy, and [examples/proxy] shows failover, health checks and reloading.
//
// [limits]: https://github.com/readdress/readdress/blob/main/README.md#limits
// [tutorial]: https://github.com/readdress/readdress/blob/main/docs/tutorial.md
// [manual]: https://github.com/readdress/readdress/blob/main/docs/README.md
// [examples/compose]: https://github.com/readdress/readdress/blob/main/examples/compose/proxy.go
// [examples/proxy]: https://github.com/readdress/readdress/blob/main/examples/proxy/main.go
package readdress
