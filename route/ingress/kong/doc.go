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
// [Compat] follows Kong's router flavors traditional_compatible (the default) and
// traditional. They try the regular expressions of a host before its prefixes, and
// count Exact paths and the path of a Prefix itself among the expressions.
// [Strict] tries expressions last.
//
// [reference]: https://github.com/readdress/readdress/blob/main/docs/annotations/kong.md
package kong

// Each file needs only those before it: code, settings, conditions, service,
// template, annotations, path, order, kong.
