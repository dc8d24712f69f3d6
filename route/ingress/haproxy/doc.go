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
// guard of either controller under that prefix closes the path.
//
// A Service's annotation overrides the Ingress's. In values, %% is a percent sign;
// log-format expressions such as %[src] are unsupported. In a backend snippet,
// unconditional set-header, add-header and del-header rules are applied, and a
// directive that is unknown or can reject requests closes the path.
//
// # haproxytech
//
// An ImplementationSpecific path is a text prefix. The expression of a path-rewrite
// line is searched for anywhere in the path, and its replacement, with \0 to \9,
// becomes the whole path. A default backend is not rewritten or redirected.
//
// [Strict] differs from the controller as [CodeScope], [CodeSlash] and [CodePort]
// describe, and an invalid ssl-redirect does not turn the redirect off.
//
// # haproxy-ingress
//
// A default backend is a path "/" like any other. The regular expressions of a host
// are tried from the longest to the shortest. An Ingress path that begins with
// /.well-known/acme-challenge is not redirected, unless the ConfigMap says so.
// In Compat, spec.tls, auth-tls-secret and ssl-passthrough cover the paths that
// other Ingresses have on the host.
//
// [haproxytech]: https://github.com/readdress/readdress/blob/main/docs/annotations/haproxytech.md
// [haproxy-ingress]: https://github.com/readdress/readdress/blob/main/docs/annotations/haproxy-ingress.md
package haproxy

// Each file needs only those before it: codes, format, pathrewrite, target,
// hosts, settings, headers, tech, community, annotations, haproxy.
