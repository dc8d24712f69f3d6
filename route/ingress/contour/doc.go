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
// Mirrors, TLS passthrough and Envoy's variables in headers are
// unsupported. A cookie policy applies to every cookie.
// Other fields are reported and skipped.
//
// A route answers 500, so that no broader route serves it, if it is invalid or if
// it or its host restricts access. [Options].Handled lists what the proxy
// implements itself. A route can replace the address list of its host, and disable its
// authorization or JWT. The guarded routes of a root or an include that is left out stay
// closed wherever a broader route leads to their Service.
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
// The guards of a root also cover the Ingress paths of its host. If there are both kinds of
// objects, use package dialects, which calls [Options.TranslateWith] and [Options.Merge].
// An address list of the virtual host thus applies to the Ingress of a cert-manager HTTP-01
// challenge, so put it on every route instead, including those of included HTTPProxies.
// authorization and clientValidation cover only https.
//
// # Hosts below a guarded wildcard
//
// If a root for *.apps.example has tls and a guard, and www.apps.example has no tls, Contour gives
// the https requests of that host to the wildcard. In every mode they therefore get the guard or
// 500 if they would reach a guarded Service, and a guard that is not enforced covers all Services
// of its namespace. Give such a host tls of its own. Over http it keeps its routes, apart from
// longer guarded paths of the wildcard.
//
// # Order
//
// Contour and Compat mode choose one host, and sort its Ingress paths and HTTPProxy routes
// together: exact paths, regular expressions, then prefixes, each from the longest, and then
// by their conditions. An HTTPProxy replaces an Ingress path with the same conditions. The
// header changes of a route follow those of its service, and each removes before it sets.
//
// Strict mode tries expressions after the prefixes, in the order written. If Contour would
// give a request to a guarded expression, and a prefix leads to the same Service without
// that guard, the request answers 500.
//
// # What Contour does not serve
//
// Compat follows these rules only with [Options].RefuseLikeController, because each of them
// takes requests away from a server:
//
//   - A named host has only its own routes. It does not fall back on a wildcard, a rule
//     without a host or a default backend, unless it has no route for the scheme.
//   - A name more than one label below a wildcard gets 404.
//   - https needs tls on the root, or for an Ingress path an Ingress that lists its host under tls.
//   - Two roots of one fqdn and class are both invalid, and so is tls without a Secret.
//   - Beside objects of the class contour or of none, HTTPProxies of other classes are not
//     read. Map such a class to "contour" in Cluster.Classes to select it.
//   - The address list of a host comes before its redirect to https.
//
// [reference]: https://github.com/readdress/readdress/blob/main/docs/gateway/annotations/contour.md
package contour
