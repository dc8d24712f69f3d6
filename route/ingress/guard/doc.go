// Package guard enforces the policies of routes in a proxy built with package sitehttp:
// source ranges, basic and external authentication, client certificates, blocked headers,
// and limits on rates and connections. A policy that keeps clients out is called a guard.
// Without this package, a path with a guard answers 500, and limits are not applied.
//
// Create one [Guard] for the life of the proxy, and pass it in whenever you load routes.
// For entries, such as one with "policies": [{"access": {"allow": ["10.0.0.0/8"]}}] in a file:
//
//	g := guard.New(nil)
//	s, problems := site.New(entries, &site.Options{Guard: g})
//	…
//	handler := sitehttp.New(s, nil)
//
// For Kubernetes objects in a manifests.Set, whose annotations package dialects turns into policies:
//
//	s, problems := dialects.Load(set, nil, &dialects.Options{Enforce: g.Enforce})
//
// To reload, load the routes again with the same Guard, which keeps the counters of
// limits, and call handler.Swap(s).
//
// Check the problems. If a guard cannot be enforced, such as a web application firewall
// or a login whose Secret is missing, its path answers 500, and a problem says why.
//
// The manual's page on [guards and limits] lists the annotations that are enforced, and
// explains how other routes are kept from offering a way around a guard.
//
// # The client's address
//
// Source ranges and limits apply to the nearest address that is not a trusted proxy.
// Behind a load balancer, list it in [sitehttp.Options].TrustedProxies.
//
// # Passwords
//
// A login takes its users, in the format of an htpasswd file, from a Kubernetes Secret or
// from [Options].Users. This package reads no file, so supply the contents yourself:
//
//	g := guard.New(&guard.Options{Users: func(name string) []byte { return users[name] }})
//
// A line that cannot be used, such as one with an unsupported hash, locks out only its
// user, and a warning names the line. If no line can be used, the path answers 500.
//
// Password hashes are slow on purpose, so a Guard remembers a keyed digest of each password
// that it has verified, and does not hash it for every request. That memory no longer
// applies once the user's hash changes. At most half of the processors hash at a time. If
// 1,024 requests are waiting for their turn, further ones get 503.
//
// A Secret is parsed and held once, however many policies name it. An entry holds only the
// name of its Secret, so comparing two configurations does not compare their users.
//
// # Limits
//
// Every rate limit is a token bucket, which refuses the requests that exceed it. That
// differs from HAProxy, which counts in a sliding window, and from F5's controller and
// Traefik, which can delay requests. Limits on bandwidth, such as ingress-nginx's
// limit-rate, are not enforced, and a comparison of routes does not cover them.
//
// Each replica of a proxy counts on its own. A Guard remembers up to 131,072 rate
// counters, in less than 16 MB, and forgets first those that were not used recently.
//
// If a route has several rate limits and one of them refuses a request, the request is
// not counted against the others. Limits with PerRoute set are the exception, and each
// counts on its own.
//
// Other spellings of a path count against its limits, as [site.Decision.OtherLimits] describes.
//
// # External authentication
//
// With external authentication, another service decides on each request, as
// [policy.ExternalAuth] describes. It needs [Options].Transport. The service has a minute
// to answer. For auth-url of ingress-nginx, it also gets X-Sent-From: nginx-ingress-controller.
//
// If the policy asks for a cache, a Guard keeps up to 4,096 answers with at most 8 KiB of
// headers each. It does not keep an answer that sets a cookie or has Expires or Vary, and
// it obeys a Cache-Control header that is stricter than the policy.
//
// # Client certificates
//
// Have the TLS listener ask for a certificate without verifying it, and set
// [Options].ClientCertificates. The Guard then checks each request against ca.crt and
// ca.crl in the policy's Secret. A request gets 400 without a valid certificate, even over
// plain HTTP, and 421 if its TLS connection was made for another server name. The backend gets
// ssl-client-* headers that the client cannot supply itself. A certificate is not valid if a value in
// the name of its subject or its issuer is no UTF8String, PrintableString, IA5String, T61String,
// NumericString or BMPString.
//
// The paths of ACME challenges need no certificate, as long as they are listed in
// no-tls-redirect-locations in ingress-nginx's ConfigMap, which they are by default.
//
// # Details of particular controllers
//
// For ingress-nginx, "satisfy: any", no-auth-locations, block-cidrs, block-user-agents and
// block-referers apply, and the authentication service gets the headers of
// auth-proxy-set-headers and auth-snippet. A canary Ingress has the guards of its main
// Ingress, and gets no requests if it asks for different ones.
//
// With ssl-passthrough, the proxy does not see the requests of a host, so it can enforce
// only source ranges, which it applies to each connection. If such a host has any other
// guard, TLS ends at the proxy instead, and an error says so.
//
// Traefik's default ipStrategy and Contour's source Peer mean the address of the
// connection. Here they too mean the nearest address that is not a trusted proxy.
//
// In two cases, a controller applies the guard of one Ingress to the requests of another,
// which stay open here:
//
//   - A host is not listed in spec.tls, and is asked for over https. haproxy-ingress and
//     F5's controller give that request to the routes of another host, and so to its guards.
//     Here the host's own routes serve it, unless [dialects.Options].RefuseLikeController is set.
//   - One Ingress has a guard that its controller applies to the whole host, such as
//     auth-tls-secret of ingress-nginx. In Strict mode, that annotation covers only the
//     Ingresses of its own namespace, and not the paths which other namespaces have on the host.
//
// [guards and limits]: https://github.com/readdress/readdress/blob/main/docs/gateway/policies.md
package guard
