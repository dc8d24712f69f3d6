// Package guard enforces the commonest access controls of Ingresses as middleware
// for package sitehttp: source ranges, basic authentication and external
// authentication.
//
// A dialect closes a guarded path, so that it answers 500. [Dispatch] opens the
// paths of an Ingress only if [Result.Middleware] can enforce what the Ingress asks
// for. An invalid value, an unsupported option, or a Secret that is missing or in
// another namespace leaves them closed, and a problem says why.
//
// A request gets 400 if repeated slashes or %2F take it around a guarded or closed
// path, as //admin would go around /admin to a route for "/".
//
// # Annotations
//
//	nginx            allowlist-source-range, whitelist-source-range,
//	                 denylist-source-range, satisfy
//	                 auth-type, auth-secret, auth-secret-type, auth-realm
//	                 auth-url, auth-method, auth-response-headers, auth-signin,
//	                 auth-signin-redirect-param, auth-request-redirect
//	haproxy          allow-list, whitelist, deny-list, blacklist
//	                 auth-type, auth-secret, auth-realm
//	haproxy-ingress  allowlist-source-range, whitelist-source-range,
//	                 denylist-source-range
//	                 auth-secret, auth-realm
//	nginxorg         basic-auth-secret, basic-auth-realm
//
// The ConfigMap of ingress-nginx supplies defaults in whitelist-source-range,
// denylist-source-range, and global-auth-url with its options. Paths below its
// no-auth-locations, by default those of ACME challenges, need no authentication.
// A canary has the guards of its main Ingress. It gets no requests if it asks for
// different ones.
//
// Every other guard closes its paths as usual. That includes the guards of
// Services, of other ConfigMaps, and of Traefik's Middlewares.
//
// # External authentication
//
// The service at auth-url gets the request's headers, but not its body, along with
// X-Original-URL and X-Original-Method. A 2xx status admits the request, 401 and 403
// are passed on, and any other result is a 500. With auth-signin, a 401 becomes a
// redirect. The backend gets the headers of auth-response-headers only from the
// service, never from the client.
//
// URLs may use the variables $scheme, $pass_access_scheme, $host, $http_host,
// $best_http_host, $request_uri, $escaped_request_uri, $request_method and
// $remote_addr.
//
// These things differ from ingress-nginx:
//   - In the host of auth-url, $host and its variants stand for the route's host,
//     which must not be a wildcard. A client cannot choose who authenticates it.
//   - Variables in a query are escaped, so a client cannot add parameters.
//   - The service's cookies are always passed on, and its answers are never cached.
package guard
