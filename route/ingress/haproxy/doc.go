// Package haproxy translates the annotations of two controllers that run HAProxy:
// [haproxytech] (haproxy.org/) and [haproxy-ingress] (haproxy-ingress.github.io/).
// The links lead to the list of annotations of each.
//
//	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: haproxy.New(nil)})
//	result := d.Dispatch(ingresses, cluster)
//
// An Ingress is haproxy-ingress's if its class is haproxy-ingress, or if it has an
// annotation with that prefix. With class haproxy and the prefixes of both, it is
// haproxytech's, like any other. Both read the prefix ingress.kubernetes.io/, so a
// guard of either controller under that prefix closes the path. So does one controller's
// guard under the other's own prefix, as in haproxy.org/allowlist-source-range. That is reported
// as a mistake, because the controller ignores it and leaves the path open.
//
// If only haproxy-ingress reads another annotation under the shared prefix, and the class haproxy is
// not mapped to a dialect, the warning says how to choose that controller. That advice is left out
// if there are settings that haproxy-ingress would ignore: a ConfigMap of haproxytech, or an annotation
// under haproxy.org/ or haproxy.com/ on one of this rewriter's Ingresses or their Services.
//
// A Service's annotation overrides the Ingress's. In values, %% is a percent sign;
// log-format expressions such as %[src] are unsupported. In a backend snippet,
// unconditional set-header, add-header and del-header rules are applied, and a
// directive that is unknown or can reject requests closes the path.
//
// Both controllers make one backend of a Service's port, so a snippet affects the paths of all
// Ingresses that lead there. In Compat they also get the header rules of its snippets, and
// haproxy-ingress's headers.
//
// A rule such as "http-request deny if { path_beg /admin }" closes only the requests that its
// condition can match, on every host that leads to the backend. The tests that narrow it are path
// with the methods str, beg, end, sub and reg, hdr(host), method and the ACLs METH_*, also in a
// named ACL. Any other test, and any negated one, is taken to hold. All of a path is closed if the
// rule has "unless" or more than 64 alternatives, if the path is rewritten before the rule sees it, or
// if the path is an expression that may overlap. So is every path by a rule in haproxytech's ConfigMap.
//
// In either mode, a guard also covers the further paths that the controller matches with it.
// Where the controller drops a guard or has another defect, [CodeDefect] reports it.
//
// # haproxytech
//
// An ImplementationSpecific path is a text prefix. The expression of a path-rewrite
// line is searched for anywhere in the path, and its replacement, with \0 to \9,
// becomes the whole path. A default backend is not rewritten or redirected.
//
// An Ingress's allow-list adds to that of the ConfigMap instead of replacing it, so a client has
// to pass both.
//
// [Strict] differs from the controller as [CodeScope], [CodeSlash], [CodeStatus] and [CodePort]
// describe, and an invalid ssl-redirect does not turn the redirect off. Compat adds:
//
//   - The oldest default backend serves all hosts, and redirects to https have CORS headers.
//   - A rule of the ConfigMap that no Ingress inherits applies to all requests. A guard does so
//     in Strict too.
//   - A route-acl on one header or cookie is a condition, if the Ingress has the same path for
//     another Service. Unlike in the controller, it does not take the requests of longer paths.
//   - "http-request deny if { path_beg /a }", or path, in frontend-config-snippet answers 403
//     for those paths alone, unless a path-rewrite could lead to them.
//
// With [Options].RefuseLikeController:
//
//   - Of equal paths, the one whose Service is first by name wins.
//   - An item of spec.tls without hosts does not turn the redirect on.
//   - An Ingress that names its class only in the annotation is not served, if the IngressClass
//     shows that the controller runs with --ingress.class and is not the default.
//
// # haproxy-ingress
//
// A default backend is a path "/" like any other. The regular expressions of a host
// are tried from the longest to the shortest. An Ingress path that begins with
// /.well-known/acme-challenge is not redirected, unless the ConfigMap says so.
// auth-tls-secret and ssl-passthrough cover the paths that other Ingresses have on the host.
// Such a host falls back on no open route.
// A path of type begin ignores letter case only if it is guarded or closed. Compat adds:
//
//   - spec.tls and server-alias cover the paths that other Ingresses have on the host.
//   - A request that no path of its host matches goes on to the wildcard, and then to the rules
//     without a host. Those routes are repeated for each host. An Ingress gets 16 such copies for each
//     of its own routes, and pays for the others from the budget of its namespace.
//   - A Prefix of a wildcard host matches as text.
//   - Redirects come before guards and CORS.
//
// With RefuseLikeController:
//
//   - A host has https only if spec.tls lists it literally, or with ssl-always-add-https.
//   - The oldest default backend replaces the others, and the expressions without a host. It is
//     not subject to redirect-to.
//   - The paths of a wildcard host are tried as expressions, from the longest to the shortest.
//   - app-root and redirect-to need a host. app-root covers the hosts of a wildcard but no
//     aliases, and first redirects to https unless the path "/" does not.
//
// [haproxytech]: https://github.com/readdress/readdress/blob/main/docs/gateway/annotations/haproxytech.md
// [haproxy-ingress]: https://github.com/readdress/readdress/blob/main/docs/gateway/annotations/haproxy-ingress.md
package haproxy
