// Package contour translates Contour's HTTPProxy objects, with [Translate], and
// its Ingresses, with the rewriter that [New] returns.
//
//	var p contour.HTTPProxy
//	err := json.Unmarshal(manifest, &p)
//	t := contour.Translate([]*contour.HTTPProxy{&p}, cluster)
//	table, problems := ingress.Build(t.Entries, cluster, newSite)
//
// # HTTPProxy
//
// These fields of an [HTTPProxy] are read:
//
//   - virtualhost: fqdn, corsPolicy, and tls, which redirects http to https
//   - includes: name, namespace and conditions
//   - conditions: prefix, exact, regex, header and queryParameter
//   - routes: permitInsecure, pathRewritePolicy, requestRedirectPolicy,
//     cookieRewritePolicies, timeoutPolicy, retryPolicy and loadBalancerPolicy
//   - services: name, port, weight, protocol and validation
//   - routes and services: requestHeadersPolicy and responseHeadersPolicy
//
// Mirrors, TLS passthrough, the conditions notexact and notcontains, and Envoy's
// variables in headers are unsupported. A cookie policy applies to every cookie.
// Other fields are reported and skipped.
//
// A route answers 500, so that no broader route serves it, if it is invalid or if
// it or its host restricts access. [Options].Handled lists what the proxy
// implements itself.
//
// Includes can multiply routes, so they are limited. What a namespace includes once
// from its own objects is always served, and each root has a reserved share beyond that.
//
// A prefix is a string: replacing /foo with / turns /foo/v1 into /v1, and /foosball
// into /sball. A rewritten prefix /foo/ matches /foo and the paths below it, and in
// Compat mode also /foosball. If both spellings have routes, each is replaced as written.
//
// # Ingresses
//
// The [reference] lists the annotations. An ImplementationSpecific path is a regular
// expression for the whole path if it has one of ^ + * [ ] %, and otherwise a string prefix.
//
// # Order
//
// Contour and Compat mode try a host's regular expressions before its prefixes, the
// longest first. Strict mode tries them after the prefixes, in the order written.
//
// [reference]: https://github.com/readdress/readdress/blob/main/docs/annotations/contour.md
package contour

// Each file needs only those before it: code, guards, httpproxy, json, fields,
// annotations, condition, headers, backend, route, limit, walk, order, translate,
// contour.
