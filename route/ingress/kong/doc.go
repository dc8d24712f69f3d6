// Package kong translates the konghq.com/ annotations of Kong's ingress
// controller, on Ingresses and on Services. The [reference] lists them.
//
//	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: kong.New(nil)})
//	result := d.Dispatch(ingresses, cluster)
//
// A supported Service annotation that is set on the Ingress gets a warning, and
// applies unless the Service sets it too.
//
// # Paths
//
// An ImplementationSpecific path is a text prefix. After /~ it is a regular
// expression that is anchored at the start of the path but not at its end.
//
// The Service's path and what strip-path leaves are joined by one slash. With the
// Ingress path /share and the Service path /base, /share becomes /base, /share/
// becomes /base/ and /share/x becomes /base/x. rewrite replaces the whole path.
//
// # Order
//
// [Compat] follows Kong's router flavor traditional_compatible, which is the default. It has
// one list for all hosts, so wildcards, rules without a host and default backends serve what
// a host's own paths do not. A route comes first if it has, in this order: more kinds of
// conditions among hosts, methods, headers and snis; hosts without a wildcard; more headers; a
// regular expression; a higher regex-priority; a longer prefix. Exact paths and the path of a
// Prefix itself count as expressions.
//
// [Strict] chooses one host, lets the longer path win, and tries expressions last. If Kong
// would give a request to a guarded route, and the longer path leads to the same Service
// without that guard, the request answers 500.
//
// [reference]: https://github.com/readdress/readdress/blob/main/docs/gateway/annotations/kong.md
package kong
