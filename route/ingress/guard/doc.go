// Package guard enforces the policies of routes for package sitehttp: source ranges,
// basic and external authentication, client certificates, blocked headers, and limits
// on rates and connections.
//
//	g := guard.New(nil) // one for the life of the proxy
//	s, problems := dialects.Load(set, nil, &dialects.Options{Enforce: g.Enforce})
//	handler := sitehttp.New(s, nil) // or handler.Swap(s)
//
// For entries that no dialect has made, such as those of a file:
//
//	s, problems := site.New(entries, &site.Options{Guard: g})
//
// The dialects find the policies, and this package reads no annotation. A guard that
// it cannot enforce, such as a firewall or a login whose Secret is missing,
// leaves its path closed, and a problem says why.
//
// # Passwords
//
// A login takes its users from a Secret, or by name from Options.Users. This package reads no file.
//
// A password that was verified is remembered as a keyed digest, so that it is hashed
// once and not for each request. Changing its hash in the Secret ends that. At most
// half of the processors hash at a time. If 1,024 requests are waiting for their turn,
// further ones get 503.
//
// A line of an htpasswd file that cannot be used, such as one with an unsupported hash,
// locks out only its user, and a warning names the line. The path closes if no line can be
// used. A Secret is parsed and held once, however many policies name it. Entries only name
// their Secrets, so a comparison of routes does not compare the users.
//
// # Limits
//
// A Guard keeps the counters of limits across reloads. It remembers up to 131,072
// rate counters, in less than 16 MB, and forgets first those that were not used
// recently. Each replica of a proxy counts on its own. A request that one of a route's
// rate limits refuses uses up none of the others, unless they are PerRoute.
//
// Every rate limit is a token bucket. HAProxy counts in a sliding window instead, and F5's
// controller and Traefik can delay requests. Limits on bandwidth, such as limit-rate, are
// neither enforced nor compared.
//
// # External authentication
//
// [policy.ExternalAuth] describes the exchange. The service has a minute to answer.
// If the policy asks for a cache, a Guard keeps up to 4,096 answers with at most 8 KiB of
// headers each. It keeps none that sets a cookie or has Expires or Vary, and obeys a
// stricter Cache-Control.
//
// # Client certificates
//
// The listener only asks for a certificate; see Options.ClientCertificates. Each request
// is checked against ca.crt and ca.crl of the policy's Secret. It gets 400 without a valid
// certificate, even over plain HTTP, and 421 if its connection was made for another name.
// Paths for ACME challenges need none, unless no-tls-redirect-locations leaves them out.
//
// # Dialects
//
// For ingress-nginx, "satisfy: any", no-auth-locations, block-cidrs, block-user-agents and
// block-referers apply, and the authentication service gets the headers of
// auth-proxy-set-headers and auth-snippet. A canary has the guards of its main Ingress, and
// gets no requests if it asks for different ones. Source ranges also apply to the
// connections of ssl-passthrough. If that host has any other guard, TLS ends at the proxy
// instead, and an error says so.
//
// The client is the nearest address that is not a trusted proxy. That also holds for
// Traefik's default strategy and Contour's Peer.
//
// In two cases, a controller would guard a path that is open here:
//
//   - Without RefuseLikeController, the https requests of an open host outside spec.tls,
//     which haproxy-ingress and F5's controller give to another host's routes and guards.
//   - In Strict mode, a path that is covered only by another Ingress's guard for the whole
//     host, such as auth-tls-secret of ingress-nginx.
package guard
