// Controller is a Kubernetes controller for Ingresses, Contour's HTTPProxies and
// the Gateway API. See README.md, or run it with -help.
//
// # Configuration
//
// CRDs that are installed later need no restart, and neither does a change to the
// ConfigMap. Its settings for addresses and TLS apply to the ports of all Ingresses and
// HTTPProxies, but not to those of Gateways. The files in deploy serve ingress-nginx's
// annotations. Without the Gateway API's CRDs, only their GatewayClass fails to apply.
//
// With -drop-in, a body beyond 1 MiB gets 507 if /tmp is not writable. Without that flag, a
// body is buffered only where an object asks for it. If /tmp is not writable it is then
// streamed, and the log says so at most once a minute.
//
// # Rights and Secrets
//
// Rights to CRDs are needed only if they are used. A replica stays unready, and logs why,
// if it lacks those for Traefik's objects or for the Gateway API while it serves such a class,
// and it serves no route of that class. The Gateway API's rights include those to BackendTLSPolicies
// and Namespaces. Without the right to HTTPProxies it does get ready, and serves none of them. An open watch
// outlives its right, so a withdrawn one shows at the next read or write, or within ten minutes.
//
// Secrets are watched by their metadata, and only those in use are read. If that of an
// Ingress is damaged, a running replica keeps the last good certificate. The client
// certificates of Gateways are enforced, as are those of ingress-nginx.
//
// # Hosts
//
// Both Ingresses get an Event if a canary, alias or host-wide setting crosses namespaces.
// With -host-owners, a host takes routes, settings and certificates only from its owner.
// Aliases count as hosts, and so do the unknown hosts and the names in spec.tls of their
// Ingress. A wildcard conflicts with the hosts one label below it.
//
// # Logs and probes
//
// A problem is logged and becomes an Event once, but the Event of an error returns when it
// has expired. One failed request a second is logged. A replica that has lost the API
// server logs that and raises readdress_stale_watches. So does one whose build of the routes
// panics, which keeps its last routes and tries again every five seconds. A replica is ready
// from its first sync until SIGTERM, then serves for -shutdown-delay, and drains.
package main
