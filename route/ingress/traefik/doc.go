// Package traefik translates the Ingress annotations of Traefik 1 to 3, the
// Middlewares that they name, and weighted TraefikServices.
//
//	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: traefik.New(nil)})
//	cluster.Object = func(ref ingress.ObjectRef) (json []byte, ok bool) { … }
//	result := d.Dispatch(ingresses, cluster)
//
// [ingress.Cluster].Object supplies Middlewares, TLSOptions and TraefikServices,
// of group traefik.io or else traefik.containo.us.
//
// # Annotations
//
// The [reference] lists them all. Traefik 1's are also read under the prefix
// ingress.kubernetes.io/, and do not apply to default backends unless they close
// the Ingress. The names router.* and service.* ignore letter case. An unknown one
// makes the affected paths answer 500, because Traefik rejects the object.
//
// # Middlewares
//
// The supported kinds are addPrefix, stripPrefix, stripPrefixRegex, replacePath,
// replacePathRegex, redirectScheme, redirectRegex, chain, the custom headers of
// headers, and buffering for requests. A stripped prefix is sent as
// X-Forwarded-Prefix, though one that varies among the requests of a path can be lost if
// another rewrite follows. X-Replaced-Path is not set. An Ingress can have one
// redirectScheme, followed by one redirectRegex that no rewrite precedes. If two
// middlewares set the same response header, the client gets the value of the first.
//
// A middleware that is missing, is invalid or may restrict access makes the paths
// answer 500, so that no broader route serves them. Other unsupported kinds are
// reported and skipped. [Options].Handled lists what the proxy implements itself.
//
// # Order
//
// Within a host, paths are tried by router.priority or else by the length of their
// rule, as in Traefik. In Strict mode, an exact path comes before all prefixes
// and expressions that have no priority.
//
// # Compat mode
//
// Compat mode also follows Traefik 3 in these ways:
//
//   - The entry points web and http serve only http. websecure, https and router.tls
//     serve only https.
//   - The rule for an exact path is six characters shorter than that for a prefix, so
//     the prefix / takes the requests of the exact path /login.
//   - The default backend of an Ingress that has rules is ignored.
//   - HEAD is redirected with 307 or 308, and a redirectScheme with a port other than
//     the default also redirects requests that have the scheme but not the port.
//   - CORS applies to a redirect only if its middleware comes first, and then answers
//     preflights.
//   - After the whole path has been stripped, addPrefix adds no final slash.
//   - A rewrite is not reversed in the Location and the cookies of a response.
//
// The first three do not apply to a guarded or closed path, because a broader route
// would get its requests. A guarded path for https redirects http instead.
//
// Two more ways need [Options].RefuseLikeController:
//
//   - A redirectScheme to the default port also redirects requests that have the scheme
//     and name another port.
//   - A reference to a Middleware fails if it has a dot or two hyphens in a row. Traefik
//     knows login.v2 in shop--prod only as shop-prod-login-v2, which works in all modes.
//
// # TraefikServices
//
// A resource backend may name a TraefikService with spec.weighted.services, which
// Traefik itself allows only in IngressRoutes. A Service in another namespace needs
// [ingress.Cluster].Grant. An unusable one keeps its share and answers 500.
// Mirroring and failover are unsupported.
//
// [reference]: https://github.com/readdress/readdress/blob/main/docs/gateway/annotations/traefik.md
package traefik
