// Package nginxorg translates the nginx.org/ annotations and the ConfigMap of F5's
// NGINX Ingress Controller v5.5.4. The [reference] lists them. Package nginx is for
// ingress-nginx, which is a different controller.
//
// Exact paths are tried first, then regular expressions in the order written
// (minions by namespace and name), then the longest prefix. An
// ImplementationSpecific path is a text prefix, and if it is /tea/, then /tea is
// redirected to it. Redirects to https cover the whole host, ACME challenges too.
//
// A minion gets the TLS, redirects, headers and guards of its host's master. As in
// nginx, a minion or a location snippet that adds a response header replaces all
// those that the host adds, including Strict-Transport-Security.
//
// In either mode, a guarded Prefix matches as text, and the guard or server-snippets of the
// Ingress that has a host close the open paths of other Ingresses there. In Compat, a missing
// Service answers 502. With [Options].RefuseLikeController:
//
//   - A host has https only if spec.tls lists it literally. Its https requests otherwise go to a
//     wildcard that has TLS, or to the rules without a host, which always have it.
//   - A default backend serves only the hosts of its Ingress.
//   - An Ingress with an invalid value, a repeated host or no rules is not served, and the next
//     one gets its hosts. Its guarded paths answer 500.
//
// The controller's wildcards match names of any depth, so build the table with
// route.Options.AnyDepthWildcard. Package dialects does that if no other dialect has a wildcard,
// and either such a host is guarded, or RefuseLikeController or DropIn is set.
//
// [reference]: https://github.com/readdress/readdress/blob/main/docs/gateway/annotations/nginxorg.md
package nginxorg
