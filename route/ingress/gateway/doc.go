// Package gateway converts HTTPRoutes of the Gateway API to entries, and entries
// to HTTPRoutes.
//
//	var r gateway.HTTPRoute
//	err := json.Unmarshal(manifest, &r)
//	t := gateway.Translate([]*gateway.HTTPRoute{&r}, cluster)
//	cluster.Table = &route.Options{AnyDepthWildcard: true, TryNextHost: true}
//	table, problems := ingress.Build(t.Entries, cluster, newSite)
//
// # Reading
//
// [Attach] gives each listener of a Gateway its entries, and returns the conditions
// for the status of routes and listeners. [Translate] reads the routes of one
// listener, which the caller selects.
//
//	field of v1                     meaning here
//	parentRefs                      followed by Attach; ListenerSets and Services are unsupported
//	hostnames                       one entry each; "*.x" matches any depth with the options above
//	matches.path                    Exact, PathPrefix by segment, RegularExpression on the whole path
//	matches.method                  one method
//	matches.headers, queryParams    Exact, or RegularExpression on the whole value
//	URLRewrite.hostname             the whole Host, without a port
//	URLRewrite.path                 ReplaceFullPath, or ReplacePrefixMatch with one PathPrefix match
//	RequestRedirect                 scheme, hostname and path; the query is kept
//	RequestRedirect.port            by default the scheme's, or else RedirectRequest.ListenerPort
//	RequestRedirect.statusCode      301, 302 (default), 303, 307 or 308
//	RequestHeaderModifier           set, add, remove; it can set Host unless a URLRewrite does
//	ResponseHeaderModifier          set, add, remove
//	CORS                            Entry.CORS
//	RequestMirror                   Entry.Mirrors; the rule is served without an invalid one
//	ExtensionRef                    a Middleware of Traefik, see Options.Traefik; or Options.Handled
//	the twin of a rule              no entry, see HTTPRoute.HasTwin
//	other filters                   unsupported: the rule answers 500, as the API requires
//	backendRefs.weight              0 to 1,000,000, by default 1
//	backendRefs.filters             header modifiers, and URLRewrite (at Forward) if the rule has none
//	backendRefs.namespace           needs a ReferenceGrant, see Cluster.Grant
//	backendRefs of other kinds      unsupported: their share answers 500
//	the Service's appProtocol       kubernetes.io/h2c, /ws and /wss, https and grpc
//	timeouts, retry                 Entry.Timeouts and Entry.Retry
//	sessionPersistence              Entry.Affinity; only by cookie, and without idleTimeout
//	useDefaultGateways              ignored, with a note
//
// ReplacePrefixMatch drops the final slashes of the match and the replacement,
// and yields "/" for an empty result. The API leaves a match of "/" unspecified;
// here the replacement "/xyz" turns /foo into /xyz/foo.
//
// Precedence is the API's: host, Exact, longest prefix, method, most headers, most
// query parameters, oldest route, namespace/name, first rule. PathPrefix /foo and
// /foo/ are the same prefix.
//
// [Attach] ranks regular expressions as the implementation in the GatewayClass does,
// longest first. Envoy Gateway, Cilium, Contour and NGINX Gateway Fabric try them
// before prefixes, Traefik among them, and Istio after them. Without the GatewayClass,
// the class names eg, cilium, contour, nginx, traefik and istio stand for these, and
// without the Gateway, a Middleware stands for Traefik. In all other cases,
// expressions come last and in the order of the rules.
//
// A [BackendTLSPolicy] sets the Scheme, SNI and Verify of the backends that it targets.
// One for a port wins over one for the whole Service, and then the oldest wins. Its CA
// is ca.crt in ConfigMaps or Secrets, and its options are ignored. If it is invalid or
// a CA is missing, the backend's share answers 500.
//
// An unknown field, or an empty one that the API forbids such as method: "",
// invalidates its match or filter. One that looks like a misspelled or misplaced filter
// closes its rule, backend or route, and any other is a warning. If a list names a
// header or query parameter twice, the first counts ([CodeSameName]). A header in
// two of set, add and remove invalidates the filter.
//
// The annotation konghq.com/plugins, on a route or on a Service of a rule, can
// restrict access. The rules answer 500 unless [Options].Handled lists it. Another
// controller's annotation for access control closes the rules that have no other guard.
// [Options].Kong applies Kong's other annotations, unless the GatewayClass has another controller.
//
// # Guards of listeners and backends
//
// If a listener of a Gateway or a ListenerSet has an ExternalAuth, an ExtensionRef or an unknown
// type among its filters, all of its routes answer 500. If your proxy implements the filter, list
// ExternalAuth or the kind of the ExtensionRef in [Options].Handled.
//
// Unless it is handled, spec.tls.frontend closes the HTTPS listeners for which it requires client
// certificates. Istio's option gateway.istio.io/tls-terminate-mode closes its listener if it is
// MUTUAL or ISTIO_MUTUAL. If Istio or your own proxy checks the certificates, list the option as
// handled. That is needless if spec.tls.frontend requires client certificates on that port.
//
// A handled filter on a backendRef makes its whole rule count as guarded, unless it is a Middleware
// of Traefik that keeps no client out. The value of its policy ends with the name of that backend.
//
// # Writing
//
// [Write] converts the entries of any dialect, and reports what cannot be
// expressed as an HTTPRoute: conditions on absence, regular expression and query
// rewrites, priorities, body sizes, retries, affinity, TLS to backends, and
// reverse mappings. Adding, trimming or replacing a prefix becomes
// ReplacePrefixMatch, even if a dialect uses captures for it: /app(/|$)(.*) with
// /$2 becomes PathPrefix /app with ReplacePrefixMatch "/". Replacements are
// normalized, so adding /base to the prefix /%61pp gives /base/app.
//
// Regular expressions are anchored at both ends. One that is nearly a prefix, and
// has to win over a broader rule, is also written as a PathPrefix. A condition on
// the value of a cookie becomes an expression for the Cookie header. A read
// timeout becomes the request timeout, with a warning.
package gateway
