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
// [reference]: https://github.com/readdress/readdress/blob/main/docs/annotations/nginxorg.md
package nginxorg

// Each file needs only those before it: codes, object, headers, annotations, path,
// hosts, nginxorg.
