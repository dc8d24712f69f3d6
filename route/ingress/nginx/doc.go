// Package nginx translates the annotations of ingress-nginx, the retired ingress
// controller of the Kubernetes project.
//
//	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginx.New(nil)})
//	result := d.Dispatch(ingresses, cluster)
//
// docs/gateway/annotations/nginx.md lists every annotation and whether it is supported.
// Whatever is not applied is reported as an [ingress.Problem].
//
// # Guards
//
// A guard is an annotation or a snippet directive that may keep clients out.
// Unless it admits everyone or is listed in [Options].Handled, its paths answer
// 500 under all their hosts and aliases, instead of redirecting. In Compat, app-root
// and from-to-www-redirect still apply. As in the controller,
// a path that begins with /.well-known/acme-challenge is exempt from the redirect
// to https and, unless it is an expression or rewritten, from authentication.
//
// # Paths
//
// A path is a regular expression if use-regex or rewrite-target is set and its
// pathType is ImplementationSpecific. A prefix in disguise, such as /p(/|$)(.*),
// becomes a prefix route, and the target /v2/$2 then trims /p and adds /v2.
// A PCRE construct that RE2 lacks is reported with its offset.
//
// Expressions and the prefixes that compete with them are tried from the longest
// to the shortest. Compat always has the controller's order, which measures each path
// as it is written. Strict measures a prefix in disguise by its prefix alone, so a
// longer expression such as /([a-z]+) gets the requests of /api/?(.*).
//
// Strict makes an exception for a catch-all, which is an expression that matches every
// path, such as /?(.*) or /()(.*), or is /(.+). A prefix in disguise whose whole text is longer than
// the catch-all's precedes it, as in the controller, if all of these conditions hold:
//
//   - The catch-all and all that Strict would try after it, including a default backend,
//     either all lack guards, or all have guards and belong to one Ingress. A closed path
//     counts as guarded. So a guarded Prefix /x of another Ingress breaks this condition,
//     whereas a guarded /administration does not, because it is tried first anyway.
//   - No snippet gives the host routes of its own, as a block or an if does, and no
//     server-snippet rewrites or redirects.
//   - No Ingress that the same Dispatcher gives to another rewriter has a path on the host that
//     may be an expression. Only a plain path of the type Exact or Prefix is known not to be one.
//
// Otherwise the catch-all gets the requests of that prefix, which is reported as shadowed.
//
// # Strict and Compat
//
// [Strict] translates each Ingress on its own, except that a demand for client certificates
// also covers the other Ingresses of its host and namespace. [Compat] reproduces the
// controller, including these surprises:
//
//   - An expression ignores letter case and matches a prefix ([CodeRegexPrefix]).
//   - rewrite-target turns expressions on ([CodeImpliedRegex]).
//   - One expression makes expressions of all paths of its host ([CodeHostWide]).
//     An Exact "/" on such a host gets no requests.
//   - /p is redirected to a path /p/ ([CodeSlashRedirect]).
//   - A host without "/" redirects as its oldest Ingress does ([CodeDefaultLocation]).
//   - Aliases, certificates, client certificates, the oldest server-snippet and
//     the app-root of the longest path apply to the whole host.
//   - Only the oldest Ingress gives a host its default backend, to which rewrite-target
//     applies. Only an Ingress without rules serves unknown hosts.
//   - Of Ingresses created in the same second, the last name counts as the oldest.
//   - spec.tls redirects all hosts of its Ingress to https, but only the aliases it lists.
//     A host that it does not list needs [Options].HasCertificate or RefuseLikeController.
//   - A canary applies to all paths of its main Service ([CodeCanaryService]).
//   - allow-snippet-annotations and annotations-risk-level can forbid snippets. With
//     RefuseLikeController, so does a ConfigMap that lacks either key. What an unused
//     snippet would refuse answers 500, or is refused by its policy if that is enforced.
//   - Requests are buffered, and retried after an error or a timeout. Location and cookies
//     are mapped only as annotations say.
//   - White space invalidates a boolean or a number, a temporal redirect has at
//     most status 307, and a canary's total is at least 100.
//
// Neither mode decodes %2F, merges slashes or drops a trailing slash. A capture
// never becomes part of a host, and $server_name in a target is $host.
// testdata/differences.json gives the reasons.
//
// # In place of the controller
//
// [Options].DropIn adds, in either mode, what could break a proxy that did without it:
// HSTS, a body limit of 1 MiB, the controller's timeouts, unverified https backends, 503
// in place of 500, /healthz for unknown hosts, and snippets that are off unless the ConfigMap
// allows them. It also applies the ConfigMap's headers and compression, the cache of
// auth-url, and ssl-passthrough. [Listener] and [Host] describe what belongs to no route.
//
// # Redirects and snippets
//
// Redirects precede rewrites and see the client's path. The redirect to https
// follows those that answer every request of a path. A redirect to a path or to
// $host has no port. A canary tests headers, then cookies, then weights.
//
// In a snippet, rewrite, return, add_header, proxy_set_header, proxy_hide_header
// and the headers-more directives are translated. Header values may use the
// variables of upstream-vhost and those of [ingress.HeaderTemplate]. allow and deny
// become an access policy. Other directives get the outcome of their class:
// a timeout is ignored, and an unknown directive is taken for a guard.
//
// The rewrites of a server-snippet, and those after which nginx would look for a
// location again, run at BeforeLocation, in Strict only for requests that match a
// path. The others run at AfterLocation, before rewrite-target.
//
// A snippet's redirect of some paths becomes a route of its own if the location
// covers those paths, as "/" always does. Otherwise it tests the whole URL, and
// refuses one that is too long for its expression. A path can have one of those.
//
// # Blocks
//
// A location block, exact, prefix or expression, may contain allow, deny, return, rewrite,
// if and header directives. It becomes routes in nginx's order. It has no Service, so the
// requests that it neither answers nor rewrites get 404, or 403 after deny all.
//
// An if may contain return and rewrite, and test $host, $scheme, $request_method, $uri,
// $request_uri, $http_NAME or $arg_NAME. Under a wildcard, $host is the header "Host" of
// the route.Request. Conditions are tested before the snippet's rewrites, and again after a
// rewrite to another route. In Strict, those of a server-snippet spare other Ingresses.
//
// A block with anything else answers 500 to the requests that it can match, and an if
// that tests anything else can match every request. A fixed response of 400 or more
// protects its paths as a guard does.
package nginx
