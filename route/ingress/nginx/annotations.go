package nginx

// This file lists the annotations of ingress-nginx v1.15.1. Its guards are described in
// dialect.IngressNginx, where the other dialects see them too.

import (
	_ "embed"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// onOff is a boolean that may also be spelled as nginx spells it.
var onOff = dialect.Switch("on or off", `"on" or "off"`, func(text string) (on, ok bool) {
	if word := strings.TrimSpace(text); word == "on" || word == "off" {
		return word == "on", true
	}
	n, ok := dialect.Bool.Parse(text)
	return n != 0, ok
})

const needsDropIn = "with `-drop-in`"

//go:embed names.txt
var otherNames string

// exempt reports whether annotations replace a guard of the ConfigMap.
func exempt(key string, annotations map[string]string) bool {
	has := func(name string) bool { return strings.TrimSpace(annotations[prefix+name]) != "" }
	switch key {
	case "global-auth-url":
		enabled, valid := dialect.Bool.Parse(annotations[prefix+"enable-global-auth"])
		switchedOff := valid && enabled == 0
		return switchedOff || has("auth-url")
	case "whitelist-source-range":
		return has("allowlist-source-range")
	}
	return false
}

var annotations = dialect.New(dialect.Table[*object]{
	Controller: dialect.IngressNginx,
	Names:      otherNames,
	Misnomers:  misnomers,
	Exempt:     exempt,
	Untrimmed:  true,
	Foreign:    []string{"nginx.org/", "nginx.com/"},
	Codes:      dialect.Codes{Unknown: CodeUnknown, Value: CodeValue, Ignored: CodeIgnored, Unsupported: CodeRefused, Closed: CodeAccess},
	Rows: []dialect.Row[*object]{
		// Keys of the ConfigMap.
		{Name: "http-redirect-code", On: dialect.ConfigMap, Class: class.Redirect, Type: dialect.OneOf("status", "301", "302", "307", "308"), Default: "308",
			Read: func(o *object, v value) { o.hostStatus = v.Int }, Doc: "The status of the redirects to https and of from-to-www-redirect."},
		{Name: "no-tls-redirect-locations", On: dialect.ConfigMap, Class: class.Scheme, Default: acmePath, Doc: "Ingress paths with these prefixes are not redirected to https.",
			Read: func(o *object, v value) { o.plainPaths = v.Text }},
		{Name: "no-auth-locations", On: dialect.ConfigMap, Class: class.Route, Default: acmePath, Doc: "Ingress paths with these prefixes need no authentication.",
			Read: func(o *object, v value) { o.publicPaths = v.Text }},
		{Name: "strict-validate-path-type", On: dialect.ConfigMap, Class: class.Route, Type: dialect.Bool, Default: "true", Doc: "In Compat without -drop-in, rejects expressions in Exact and Prefix paths.",
			Read: func(o *object, v value) { o.validatePaths = o.validatesPathTypes && v.Bool() }},
		{Name: "allow-snippet-annotations", On: dialect.ConfigMap, With: "configuration-snippet", Type: dialect.Bool,
			Doc: "Whether Ingresses may have snippets. If it is false, Strict only warns. Compat rejects such an Ingress, or " +
				"ignores its snippets if annotations-risk-level is Critical. The tool and `-drop-in` assume false if the key is absent."},
		{Name: "annotations-risk-level", On: dialect.ConfigMap, With: "configuration-snippet",
			Doc: "How risky an annotation may be. Below Critical, Compat rejects an Ingress with a snippet. " +
				"The tool and `-drop-in` assume High if the key is absent."},
		{Name: "enable-underscores-in-headers", On: dialect.ConfigMap, With: "canary", Type: dialect.Bool, Doc: "In Compat, lets clients write the header named in canary-by-header with underscores. With -drop-in, also turns ignore-invalid-headers off."},

		// Paths and rewrites.
		{Name: "use-regex", Class: class.Route, Type: dialect.Bool, Default: "false", Exact: dialect.Always, HostWide: true,
			Doc:  "Makes the paths regular expressions, in RE2 syntax here.",
			Read: func(o *object, v value) { o.useRegex = v.Bool() }},
		{Name: "rewrite-target", Class: class.Rewrite, Read: readTarget, Exact: dialect.Always, HostWide: true,
			Doc: "Replaces the whole path, with captures $1 to $9. A URL redirects with 302."},
		{Name: "upstream-vhost", Class: class.Rewrite, Read: readVhost, Exact: exactHost,
			Doc: "Sets the upstream's Host. It may use $service_name, $service_port, $namespace and $ingress_name."},
		{Name: "x-forwarded-prefix", Class: class.Header, Read: readForwardedPrefix, Exact: dialect.Always,
			Doc: "Sets X-Forwarded-Prefix on rewritten requests. Its captures must be constant."},
		{Name: "server-alias", Class: class.Extra, Read: readAliases, Exact: dialect.Always, HostWide: true,
			Doc: "Gives the first host up to 100 more names."},
		{Name: "configuration-snippet", Class: class.Snippet, Doc: "Adds up to 100 nginx directives to each path.",
			Read: func(o *object, v value) { o.locationSnippet = readSnippet(o, v) }},
		{Name: "server-snippet", Class: class.Snippet, HostWide: true, Doc: "Adds up to 100 nginx directives to the host.",
			Read: func(o *object, v value) { o.serverSnippet = readSnippet(o, v) }},

		// Redirects.
		{Name: "app-root", Class: class.Redirect, Read: readAppRoot, Exact: dialect.Always, HostWide: true,
			Doc: "Redirects / to this path with 302."},
		{Name: "from-to-www-redirect", Class: class.Redirect, Type: dialect.Bool, Default: "false", Read: readWWW, Exact: dialect.Always,
			HostWide: true, Doc: "Redirects www.HOST to the Ingress's HOST, or the reverse if the Ingress names www.HOST. The status is http-redirect-code, by default 308."},
		{Name: "relative-redirects", Class: class.Redirect, Type: dialect.Bool, Default: "false", Exact: dialect.WhenOff,
			Doc:  "Leaves the scheme and host out of the Location of a redirect to a path.",
			Read: func(o *object, v value) { o.relative = v.Bool() }},
		{Name: "temporal-redirect-code", Class: class.Redirect, Type: dialect.Int, Default: "302", Read: readStatus, Exact: dialect.Always,
			Doc: "The status of temporal-redirect."},
		{Name: "permanent-redirect-code", Class: class.Redirect, Type: dialect.Int, Default: "301", Read: readStatus, Exact: dialect.Always,
			Doc: "The status of permanent-redirect."},
		{Name: "temporal-redirect", Class: class.Redirect, Read: readRedirect, Exact: dialect.Always,
			Doc: "Redirects every request to this location, and takes precedence over permanent-redirect."},
		{Name: "permanent-redirect", Class: class.Redirect, Read: readRedirect, Exact: dialect.Always, Doc: "Redirects every request to this location."},
		{Name: "ssl-redirect", Class: class.Scheme, Type: dialect.Bool, Default: "true", Exact: dialect.Always,
			Doc: "Redirects to https, by default with 308, if spec.tls has the host, except for ACME paths. Compat can redirect the other " +
				"hosts of the Ingress too.",
			Read: func(o *object, v value) { o.sslRedirect = v.Bool() }},
		{Name: "force-ssl-redirect", Class: class.Scheme, Type: dialect.Bool, Default: "false", Exact: dialect.Always,
			Doc:  "Redirects to https even without spec.tls.",
			Read: func(o *object, v value) { o.forceSSL = v.Bool() }},
		{Name: "preserve-trailing-slash", Class: class.Redirect, Type: dialect.Bool, Default: "false", Exact: dialect.WhenOff,
			Doc:  "Keeps a trailing slash in the redirect to https, as always happens here.",
			Read: func(o *object, v value) { o.keepSlash = v.Bool() }},
		{Name: "use-port-in-redirects", Class: class.Redirect, Type: dialect.Bool, Exact: dialect.WhenOff,
			Doc: "Puts the listener's port into redirects."},

		// Traffic splitting.
		{Name: "canary", Class: class.Split, Type: dialect.Bool, Default: "false", Read: readCanary, Exact: dialect.Always, HostWide: true,
			Doc: "Makes this Ingress a second backend for the same paths of another."},
		{Name: "canary-by-cookie", With: "canary", Exact: dialect.Always,
			Doc: "The cookie that selects the canary with the value `always`, and the main backend with `never`."},
		{Name: "canary-by-header", With: "canary", Exact: dialect.Always,
			Doc: "The header that selects the canary with the value `always`, and the main backend with `never`."},
		{Name: "canary-by-header-pattern", With: "canary", Exact: dialect.Always, Doc: "Selects the canary if the header named in canary-by-header matches this regular expression."},
		{Name: "canary-by-header-value", With: "canary", Exact: dialect.Always, Doc: "Selects the canary if the header named in canary-by-header has this value."},
		{Name: "canary-weight", With: "canary", Type: dialect.Int, Default: "0", Exact: dialect.Always,
			Doc: "The canary's share, out of canary-weight-total, of the requests that no header or cookie assigns."},
		{Name: "canary-weight-total", With: "canary", Type: dialect.Int, Default: "100", Exact: dialect.Always,
			Doc: "The total of which canary-weight is a share."},
		{Name: "affinity", Class: class.Split, Read: readAffinity, Exact: dialect.Always,
			Doc: "With the value cookie, pins a client to an endpoint."},
		{Name: "affinity-canary-behavior", With: "canary", Exact: dialect.Only("sticky"),
			Doc: "With the value legacy, a request that a header or cookie sends to the canary has no cookie affinity."},
		{Name: "affinity-mode", Class: class.Harmless, Doc: "Whether cookie affinity moves sessions when endpoints are added."},
		{Name: "session-cookie-change-on-failure", Class: class.Harmless, Doc: "Pins a client to another endpoint after a failed request."},
		{Name: "session-cookie-conditional-samesite-none", Class: class.Harmless, Doc: "Omits SameSite=None from the affinity cookie for old browsers."},
		{Name: "session-cookie-domain", With: "affinity", Exact: dialect.Always, Doc: "The affinity cookie's Domain."},
		{Name: "session-cookie-expires", With: "affinity", Type: dialect.Age, Exact: dialect.NonZero,
			Doc: "The affinity cookie's lifetime in seconds. session-cookie-max-age takes precedence."},
		{Name: "session-cookie-max-age", With: "affinity", Type: dialect.Age, Exact: dialect.NonZero, Doc: "The affinity cookie's Max-Age."},
		{Name: "session-cookie-name", With: "affinity", Default: "INGRESSCOOKIE", Exact: dialect.Always, Doc: "The affinity cookie's name."},
		{Name: "session-cookie-path", With: "affinity", Exact: dialect.Always,
			Doc: "The affinity cookie's Path. The default is the Ingress path. For a regular expression it is the literal segments at its beginning, or /."},
		{Name: "session-cookie-samesite", With: "affinity", Exact: dialect.Always, Doc: "The affinity cookie's SameSite."},
		{Name: "session-cookie-secure", With: "affinity", Type: dialect.Bool, Exact: dialect.Always,
			Doc: "Marks the affinity cookie as Secure, as Compat always does over https."},

		// The upstream.
		{Name: "backend-protocol", Class: class.Backend, Default: "HTTP", Read: readProtocol, Exact: dialect.Always,
			Doc: "The upstream's protocol: HTTP, HTTPS, GRPC or GRPCS. AUTO_HTTP needs -drop-in, and with FCGI the path answers 500."},
		{Name: "proxy-body-size", Class: class.Harmless, Read: readBodySize, Exact: dialect.Always,
			Doc: "Limits the request body, in bytes or with k, m or g. 0 is unlimited."},
		{Name: "proxy-ssl-secret", Class: class.Backend, Read: readSecret, HostWide: true,
			Doc: "Names the Secret with the CA of the upstream, and optionally a certificate to show it."},
		{Name: "proxy-ssl-name", Class: class.Backend, Read: readSNI, Doc: "The TLS server name of the upstream."},
		{Name: "proxy-ssl-server-name", With: "proxy-ssl-name", Type: onOff, Default: "off", Exact: dialect.WhenOff,
			Doc: "Sends proxy-ssl-name to the upstream as SNI."},
		{Name: "proxy-ssl-ciphers", Class: class.Harmless, Read: readUpstreamLimit, Support: "ignored; a warning where it matters", Doc: "The TLS ciphers offered to the upstream."},
		{Name: "proxy-ssl-protocols", Class: class.Harmless, Read: readUpstreamLimit, Support: "ignored; a warning where it matters", Doc: "The TLS versions offered to the upstream."},
		{Name: "proxy-ssl-verify", With: "proxy-ssl-secret", Type: onOff, Default: "off", Exact: dialect.WhenOff,
			Doc: "Verifies the upstream's certificate. Without -drop-in, proxy-ssl-secret alone turns verification on."},
		{Name: "proxy-ssl-verify-depth", Class: class.Harmless, Read: readUpstreamLimit, Support: "ignored; a warning where it matters", Doc: "The longest certificate chain of the upstream."},
		{Name: "proxy-http-version", Class: class.Harmless, Read: readHTTPVersion, Exact: dialect.Only("1.1"),
			Doc: "The HTTP version spoken to the upstream. 1.0 gets a warning."},
		{Name: "fastcgi-index", Class: class.Harmless, Doc: "The FastCGI index file."},
		{Name: "fastcgi-params-configmap", Class: class.Harmless, Doc: "The ConfigMap with FastCGI parameters."},

		// Headers.
		{Name: "proxy-redirect-from", Class: class.Header, Default: "off", Read: readProxyRedirect, Exact: dialect.Only("off"),
			Doc: "The text to replace in Location and Refresh."},
		{Name: "proxy-redirect-to", With: "proxy-redirect-from", Exact: dialect.Always, Doc: "The text that replaces proxy-redirect-from in Location and Refresh."},
		{Name: "proxy-cookie-path", Class: class.Header, Read: readCookie(rewrite.MapCookiePath, urlText), Exact: dialect.Always,
			Doc: "Maps the Path of cookies."},
		{Name: "proxy-cookie-domain", Class: class.Header, Read: readCookie(rewrite.MapCookieDomain, basicText), Exact: dialect.Always,
			Doc: "Maps the Domain of cookies."},
		{Name: "enable-cors", Class: class.Header, Type: dialect.Bool, Default: "false", Read: readCORS, Exact: dialect.Always,
			Doc: "Adds CORS headers for allowed origins, and answers their OPTIONS requests with 204."},
		{Name: "cors-allow-origin", With: "enable-cors", Default: "*", Code: CodeCorsOrigin, Exact: dialect.Always,
			Doc: "The allowed origins, separated by commas. The first label of a host may be a wildcard."},
		{Name: "cors-allow-methods", With: "enable-cors", Default: defaultMethods, Exact: dialect.Always, Doc: "The allowed methods."},
		{Name: "cors-allow-headers", With: "enable-cors", Default: defaultHeaders, Exact: dialect.Always,
			Doc: "The allowed request headers."},
		{Name: "cors-allow-credentials", With: "enable-cors", Type: dialect.Bool, Default: "true", Exact: dialect.Always,
			Doc: "Allows requests with credentials."},
		{Name: "cors-expose-headers", With: "enable-cors", Exact: dialect.Always, Doc: "The response headers that scripts may read."},
		{Name: "cors-max-age", With: "enable-cors", Type: dialect.SignedAge, Default: "1728000", Exact: dialect.Always,
			Doc: "How many seconds a preflight is cached."},
		{Name: "custom-headers", Class: class.Header, Read: readCustomHeaders, Exact: dialect.Always,
			Doc: "Names a ConfigMap of headers to set on responses."},
		{Name: "global-allowed-response-headers", On: dialect.ConfigMap, With: "custom-headers", Doc: "The headers that custom-headers may set."},
		{Name: "connection-proxy-header", Class: class.Header, Type: dialect.OneOf("option", "close", "keep-alive"), Exact: dialect.Always,
			Doc:  "Sets the Connection header to the upstream.",
			Read: func(o *object, v value) { o.connection = v.Text }},

		// Other answers and copies of requests.
		{Name: "ssl-passthrough", Class: class.Answer, Type: onOff, Support: needsDropIn + ", else path answers 500",
			Exact: dialect.WhenOff, HostWide: true, Doc: "Passes TLS connections, undecrypted, to the Service of the path /."},
		{Name: "disable-proxy-intercept-errors", With: "custom-http-errors", Type: dialect.Bool, Exact: dialect.Always,
			Doc: "Applies custom-http-errors only to the proxy's own errors, and passes those of the upstream on."},
		{Name: "default-backend", Class: class.Extra, Read: readDefaultBackend, Exact: dialect.Always,
			Doc: "The Service that answers if there are no endpoints, and serves error pages."},
		{Name: "custom-http-errors", Class: class.Extra, Read: readErrors, Exact: dialect.Always,
			Doc: "Lets the default backend answer in place of these statuses."},
		{Name: "mirror-target", Class: class.Extra, Read: readMirror, Exact: exactMirror, Doc: "Sends a copy of each request to this URL."},
		{Name: "mirror-host", With: "mirror-target", Exact: exactHost, Doc: "The Host of the requests copied to mirror-target."},
		{Name: "mirror-request-body", With: "mirror-target", Type: onOff, Default: "on", Exact: dialect.Only("on", "off"),
			Doc: "Whether the requests copied to mirror-target include the body."},
		{Name: "stream-snippet", Class: class.Extra, Doc: "Configures TCP and UDP listeners."},

		// Rate limits.
		{Name: "limit-connections", Class: class.Limit, Type: dialect.Int, Policy: readConnections, Exact: dialect.Always,
			Doc: "Limits the connections of one client."},
		{Name: "limit-rpm", Class: class.Limit, Type: dialect.Int, Policy: readPerMinute, Exact: dialect.Always,
			Doc: "Limits the requests of one client per minute."},
		{Name: "limit-rps", Class: class.Limit, Type: dialect.Int, Policy: readPerSecond, Exact: dialect.Always,
			Doc: "Limits the requests of one client per second."},
		{Name: "limit-burst-multiplier", With: "limit-rps", Exact: dialect.Always, Doc: "The size of a burst, as a multiple of limit-rps or limit-rpm."},
		{Name: "limit-allowlist", Aliases: []string{"limit-whitelist"}, With: "limit-rps", Exact: dialect.Always,
			Doc: "The client networks that are exempt from limit-rps, limit-rpm and limit-connections."},

		// Guards.
		{Name: "allowlist-source-range", Policy: readAllowList, Exact: dialect.Always},
		{Name: "whitelist-source-range", Policy: dialect.Unless("allowlist-source-range", readAllowList), Exact: dialect.Always},
		{Name: "denylist-source-range", Policy: readDenyList, Exact: dialect.Always},
		{Name: "auth-type", Policy: readBasicAuth, Support: "enforced if basic, else path answers 500", Exact: dialect.Always},
		{Name: "auth-url", Policy: readAuthURL, Exact: dialect.Always},
		{Name: "enable-global-auth", Policy: readGlobalAuth},
		{Name: "auth-tls-secret", Policy: readClientCertificate, Exact: dialect.Always, HostWide: true},
		{Name: "auth-tls-match-cn", Support: "see `auth-tls-secret`", Exact: dialect.Always},
		{Name: "block-cidrs", On: dialect.ConfigMap, Class: class.Guard, Policy: readDenyList, Doc: "Rejects these client networks on all paths."},
		{Name: "block-user-agents", On: dialect.ConfigMap, Class: class.Guard, Policy: readBlock("User-Agent"), Doc: "Rejects requests with one of these User-Agents. A regular expression begins with ~, or with ~* to ignore case."},
		{Name: "block-referers", On: dialect.ConfigMap, Class: class.Guard, Policy: readBlock("Referer"), Doc: "Rejects requests with one of these Referers. A regular expression begins with ~, or with ~* to ignore case."},

		// Options of guards.
		{Name: "satisfy", Class: class.Harmless, Support: "enforced", Exact: dialect.Always,
			Doc: "Whether one guard or all of them must admit a request."},
		{Name: "auth-realm", With: "auth-type", Exact: dialect.Always, Doc: "The realm shown in the password prompt."},
		{Name: "auth-secret", With: "auth-type", Exact: dialect.Always, Doc: "The Secret with the users and passwords for auth-type."},
		{Name: "auth-secret-type", With: "auth-type", Exact: dialect.Always, Doc: "Whether the Secret in auth-secret holds one password file or a key for each user."},
		{Name: "auth-always-set-cookie", With: "auth-url", Doc: "Passes the cookies that the auth-url service sets on to the client whatever the response's status, as always happens without -drop-in."},
		{Name: "auth-cache-duration", Support: needsDropIn, With: "auth-url", Doc: "How long a decision of the auth-url service is cached under auth-cache-key."},
		{Name: "auth-cache-key", Support: needsDropIn, With: "auth-url", Doc: "The key under which a decision of the auth-url service is cached."},
		{Name: "auth-keepalive", With: "auth-url", Doc: "The number of idle connections kept to the auth-url service."},
		{Name: "auth-keepalive-requests", With: "auth-url", Doc: "The number of requests that one connection to the auth-url service may carry."},
		{Name: "auth-keepalive-share-vars", With: "auth-url", Doc: "Shares nginx variables between the client's request and the request to auth-url."},
		{Name: "auth-keepalive-timeout", With: "auth-url", Doc: "How long an idle connection to the auth-url service is kept."},
		{Name: "auth-method", With: "auth-url", Exact: dialect.Always, Doc: "The method of the request to auth-url."},
		{Name: "auth-proxy-set-headers", With: "auth-url", Exact: dialect.Always, Doc: "The ConfigMap with headers for the request to auth-url."},
		{Name: "auth-request-redirect", With: "auth-url", Exact: dialect.Always, Doc: "The value of X-Auth-Request-Redirect in the request to auth-url."},
		{Name: "auth-response-headers", With: "auth-url", Exact: dialect.Always, Doc: "The response headers of the auth-url service that are copied to the upstream request."},
		{Name: "auth-signin", With: "auth-url", Exact: dialect.Always, Doc: "The login page for clients that the auth-url service finds unauthenticated."},
		{Name: "auth-signin-redirect-param", With: "auth-url", Exact: dialect.Always,
			Doc: "The query parameter that gives the auth-signin page the original URL."},
		{Name: "auth-snippet", Class: class.Extra, Support: "see `auth-url`", Doc: "Sets headers of the request to auth-url with proxy_set_header."},
		{Name: "auth-tls-error-page", With: "auth-tls-secret", Exact: dialect.Always,
			Doc: "The URL to which a client with a bad certificate is redirected."},
		{Name: "auth-tls-pass-certificate-to-upstream", With: "auth-tls-secret", Exact: dialect.Always,
			Doc: "Passes the client certificate to the upstream in a header."},
		{Name: "auth-tls-verify-depth", With: "auth-tls-secret", Exact: dialect.Always, Doc: "The longest certificate chain of a client."},
		{Name: "enable-owasp-core-rules", With: "enable-modsecurity", Doc: "Loads the OWASP Core Rule Set."},
		{Name: "modsecurity-snippet", Class: class.Extra, Doc: "Adds rules to ModSecurity where that is enabled."},
		{Name: "modsecurity-transaction-id", With: "enable-modsecurity", Doc: "The request ID in ModSecurity's log."},

		// Timeouts, buffers, load balancing and logs.
		{Name: "proxy-connect-timeout", Class: class.Harmless, Type: dialect.Seconds, Read: (*object).SetConnectTimeout,
			Exact: dialect.NonZero, Doc: "The timeout for connecting to the upstream."},
		{Name: "proxy-read-timeout", Class: class.Harmless, Type: dialect.Seconds, Read: (*object).SetReadTimeout, Exact: dialect.NonZero,
			Doc: "The timeout between two reads from the upstream."},
		{Name: "proxy-send-timeout", Class: class.Harmless, Type: dialect.Seconds, Read: (*object).SetWriteTimeout, Exact: dialect.NonZero,
			Doc: "The timeout between two writes to the upstream."},
		{Name: "proxy-next-upstream", Class: class.Harmless, Default: "error timeout", Read: readRetry,
			Exact: dialect.Except("invalid_header"),
			Doc:   "The failures after which a request is retried. Strict applies the default only if another retry setting, such as proxy-next-upstream-tries, is given."},
		{Name: "proxy-next-upstream-timeout", With: "proxy-next-upstream", Type: dialect.Seconds, Exact: dialect.Always,
			Doc: "The time allowed for retries."},
		{Name: "proxy-next-upstream-tries", With: "proxy-next-upstream", Type: dialect.Count, Default: "3", Exact: dialect.Always,
			Doc: "The number of attempts to forward a request. 0 leaves the number to the proxy."},
		{Name: "retry-non-idempotent", With: "proxy-next-upstream", On: dialect.ConfigMap, Type: dialect.Bool, Doc: "Lets proxy-next-upstream retry requests that are not idempotent, such as POST."},
		{Name: "client-body-buffer-size", Class: class.Harmless, Doc: "The buffer for request bodies."},
		{Name: "proxy-request-buffering", Class: class.Harmless, Type: onOff, Default: "on", Read: readBuffering,
			Exact: dialect.Only("on", "off"), Doc: "Reads the whole body before forwarding it. Strict does so only if this is set."},
		{Name: "proxy-buffering", Class: class.Harmless, Doc: "Buffers responses."},
		{Name: "proxy-buffer-size", Class: class.Harmless, Doc: "The buffer for response headers."},
		{Name: "proxy-buffers-number", Class: class.Harmless, Doc: "The number of response buffers."},
		{Name: "proxy-busy-buffers-size", Class: class.Harmless, Doc: "The size of the buffers that are being sent."},
		{Name: "proxy-max-temp-file-size", Class: class.Harmless, Doc: "The part of a response that may be buffered on disk."},
		{Name: "limit-rate", Class: class.Harmless, Doc: "Limits the bandwidth of a response."},
		{Name: "limit-rate-after", Class: class.Harmless, Doc: "How much of a response is sent before limit-rate applies."},
		{Name: "load-balance", Class: class.Harmless, Type: dialect.OneOf("algorithm", "round_robin", "ewma"), Read: readLoadBalance, Doc: "With ewma, prefers the endpoint with the fewest requests in progress."},
		{Name: "service-upstream", Class: class.Harmless, Doc: "Connects to the cluster IP instead of the endpoints."},
		{Name: "upstream-hash-by", Class: class.Harmless, Read: readHashBy, Doc: "Picks an endpoint by a hash of this text with variables."},
		{Name: "upstream-hash-by-subset", With: "upstream-hash-by", Type: dialect.Bool, Doc: "Makes upstream-hash-by pick a group of endpoints instead of a single one."},
		{Name: "upstream-hash-by-subset-size", With: "upstream-hash-by", Type: dialect.Count, Default: "3", Doc: "The number of endpoints in each group of upstream-hash-by-subset."},
		{Name: "ssl-ciphers", Class: class.Harmless, Read: readCiphers, Support: needsDropIn, HostWide: true,
			Doc: "The TLS ciphers offered to clients."},
		{Name: "ssl-prefer-server-ciphers", Class: class.Harmless, Doc: "Prefers the server's order of ciphers."},
		{Name: "http2-push-preload", Class: class.Harmless, Doc: "Pushes preloaded links over HTTP/2."},
		{Name: "enable-access-log", Class: class.Harmless, Support: "supported", Doc: "Logs requests."},
		{Name: "enable-rewrite-log", Class: class.Harmless, Doc: "Logs rewrites."},
		{Name: "enable-opentelemetry", Class: class.Harmless, Doc: "Traces requests."},
		{Name: "opentelemetry-operation-name", Class: class.Harmless, Doc: "The name of the span."},
		{Name: "opentelemetry-trust-incoming-span", Class: class.Harmless, Doc: "Continues the client's trace."},
	},
})
