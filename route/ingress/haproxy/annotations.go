package haproxy

import (
	_ "embed"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

const (
	techPrefix      = "haproxy.org/"
	techOldPrefix   = "haproxy.com/"
	communityPrefix = "haproxy-ingress.github.io/"
	sharedPrefix    = "ingress.kubernetes.io/" // other controllers read it too, so it claims nothing
)

var ownPrefixes = []string{techPrefix, techOldPrefix, communityPrefix}

var (
	status  = dialect.OneOf("status", "301", "302", "303", "307", "308")
	boolean = dialect.Switch("boolean", `"true" or "false"`, func(s string) (on, ok bool) {
		s = strings.ToLower(s)
		on, err := strconv.ParseBool(s)
		on = on || s == "on" || s == "enabled"
		return on, on || err == nil || s == "off" || s == "disabled"
	})
	port = &dialect.Type{Name: "port", Want: "1 to 65535", Parse: func(s string) (int, bool) {
		n, err := strconv.ParseUint(s, 10, 16)
		return int(n), err == nil && s[0] != '0'
	}}
)

var (
	//go:embed tech.txt
	techNames string
	//go:embed community.txt
	communityNames string
)

type row = dialect.Row[*reader]

// withGuardsOf adds rows for the guards of the sibling controller. Under the shared
// prefix they may be meant for the sibling, so they close the path. They do under
// the own prefixes too, where they are mistakes, unless the name has a row already.
func withGuardsOf(sibling *dialect.Controller, rows []row) []row {
	for _, g := range sibling.Guards {
		if g.With != "" {
			continue
		}
		guard := row{Name: sharedPrefix + g.Name, Aliases: slices.Clone(g.Aliases), Class: class.Guard, Type: g.Type, Borrowed: true}
		guard.Doc = "An annotation of " + sibling.Name + " that can restrict access. " + g.Doc
		if g.Class == class.Snippet {
			guard.Class, guard.Type, guard.Read = g.Class, nil, readBackendSnippet
			guard.Doc += "Adds HAProxy directives to the backend."
		} else if !slices.ContainsFunc(rows, func(r row) bool { return r.Name == g.Name }) {
			guard.Aliases = append(guard.Aliases, g.Name)
		}
		rows = append(rows, guard)
	}
	return rows
}

// newTable returns the table of one controller. Its own guards are in package dialect.
func newTable(own, sibling *dialect.Controller, names string, misnomers map[string]string, onlyOn map[string]dialect.Scope, rows []row) *dialect.Table[*reader] {
	rows = withGuardsOf(sibling, append(rows, commonRows...))
	return dialect.New(dialect.Table[*reader]{
		Controller: own, Rows: rows, On: dialect.Ingress | dialect.Service, Invalid: ingress.Warning,
		Names: names, Misnomers: misnomers, OnlyOn: onlyOn, BlankOverrides: true,
		Foreign: append(ownPrefixes, "nginx.ingress.kubernetes.io/", "nginx.org/", "traefik.ingress.kubernetes.io/",
			"traefik.frontend.", "projectcontour.io/", "konghq.com/", "bfe.ingress.kubernetes.io/"),
		Codes: dialect.Codes{
			Unknown: CodeUnknown, Value: CodeValue, Ignored: CodeIgnored, Unsupported: CodeNotTranslated,
			Omitted: CodeRefused, Closed: CodeAccess, Duplicate: CodeDuplicate, Misplaced: CodeDead,
		},
	})
}

var commonRows = []row{
	{Name: "ssl-passthrough", Class: class.Answer, Type: boolean, Exact: dialect.WhenOff, HostWide: true,
		Doc: "Passes TLS connections to the Service undecrypted."},
}

var techAnnotations = newTable(dialect.HAProxyTech, dialect.HAProxyIngress, techNames, techMisnomers, techOnlyOn, []row{
	{Name: "path-rewrite", Class: class.Rewrite, On: dialect.Ingress, Read: readPathRewrite, Exact: dialect.Always,
		Doc: "Rewrites the path. Each line is FORMAT or REGEX FORMAT, and the lines apply in turn."},
	{Name: "set-host", Class: class.Rewrite, On: dialect.Ingress, Read: readSetHost, Exact: dialect.Always,
		Doc: "The Host that the Service gets."},
	{Name: "request-set-header", Class: class.Header, On: dialect.Ingress, Read: readRequestHeaders, Exact: dialect.Always,
		Doc: "Sets request headers, as lines of NAME VALUE. A line for Host overrides set-host."},
	{Name: "response-set-header", Class: class.Header, On: dialect.Ingress, Read: readResponseHeaders, Exact: dialect.Always,
		Doc: "Sets response headers, as lines of NAME VALUE."},
	{Name: "request-redirect", Class: class.Answer, On: dialect.Ingress, Read: readRequestRedirect, Exact: dialect.Always,
		Doc: "Redirects to [scheme://]host[:port], keeping path and query."},
	{Name: "request-redirect-code", With: "request-redirect", Type: status, Default: "302", Code: CodeStatus, Exact: dialect.Always,
		Doc: "The status of request-redirect."},
	{Name: "ssl-redirect", Class: class.Scheme, Type: boolean, On: dialect.Ingress, Read: readSSLRedirect, Exact: dialect.Always,
		Doc: "Redirects http to https; on by default with spec.tls."},
	{Name: "ssl-redirect-code", With: "ssl-redirect", Type: status, Default: "302", Code: CodeStatus, Exact: dialect.Always,
		Doc: "The status of ssl-redirect."},
	{Name: "ssl-redirect-port", With: "ssl-redirect", Type: port, Exact: dialect.Always,
		Doc: "The https port to which ssl-redirect sends clients. The default is 443, or 8443 in Compat."},
	{Name: "server-ssl", Class: class.Backend, Type: boolean, Read: readSecure, Exact: dialect.Always,
		Doc: "Connects to the Service with TLS."},
	{Name: "server-ca", Class: class.Backend, Read: readServerCA, Exact: dialect.Always,
		Doc: "Connects with TLS and verifies the Service with the CA in this Secret."},
	{Name: "server-crt", Class: class.Backend, Read: readServerCertificate, Doc: "Connects with TLS. The client certificate in this Secret is not sent."},
	{Name: "server-sni", Class: class.Backend, Read: readServerSNI, Doc: "The TLS server name sent to the Service. The HAProxy Technologies controller itself does not read this annotation."},
	{Name: "backend-config-snippet", Class: class.Snippet, Read: readBackendSnippet, Doc: "HAProxy directives for the backend. Each is treated according to its own class."},

	{Name: "route-acl", Class: class.Route, Code: CodeACL, Doc: "Selects the Service's requests by an HAProxy condition."},
	{Name: "allow-list", Policy: readTechAllow, Exact: dialect.Always},
	{Name: "whitelist", Policy: dialect.Unless("allow-list", readTechAllow), Exact: dialect.Always},
	{Name: "deny-list", Policy: readTechDeny, Exact: dialect.Always},
	{Name: "client-ca", Policy: readTechCertificate, Support: "path answers 500", Exact: dialect.Always},
	{Name: "auth-type", Policy: readTechAuth, Exact: dialect.Always},
	{Name: "auth-secret", With: "auth-type", Exact: dialect.Always, Doc: "The Secret with users and passwords."},
	{Name: "auth-realm", With: "auth-type", Exact: dialect.Always, Doc: "The realm shown in the password prompt."},
	{Name: "src-ip-header", With: "allow-list", On: dialect.Ingress, Doc: "The header with the client address."},
	{Name: "cors-enable", Class: class.Header, Type: boolean, On: dialect.Ingress, Read: readTechCORS, Exact: dialect.Always,
		Doc: "Adds CORS headers for allowed origins."},
	{Name: "cors-allow-origin", With: "cors-enable", Default: "*", Exact: dialect.Always,
		Doc: "A regular expression for the origins allowed; it is not anchored."},
	{Name: "cors-allow-methods", With: "cors-enable", Default: "*", Exact: dialect.Always, Doc: "The methods allowed."},
	{Name: "cors-allow-headers", With: "cors-enable", Default: "*", Exact: dialect.Always, Doc: "The request headers allowed."},
	{Name: "cors-allow-credentials", With: "cors-enable", Type: boolean, Exact: dialect.Always, Doc: "Whether credentials are allowed."},
	{Name: "cors-max-age", With: "cors-enable", Type: techMaxAge, Default: "5s", Exact: dialect.Always,
		Doc: "How long a preflight is cached."},
	{Name: "cors-respond-to-options", With: "cors-enable", Type: boolean, Exact: dialect.Always, Doc: "Answers OPTIONS with 204."},
	{Name: "rate-limit-requests", Class: class.Limit, On: dialect.Ingress, Policy: readTechRate, Exact: dialect.Always,
		Doc: "The number of requests that one client may send in each rate-limit-period."},
	{Name: "rate-limit-period", With: "rate-limit-requests", Exact: dialect.Always, Doc: "The period over which rate-limit-requests counts requests."},
	{Name: "rate-limit-size", With: "rate-limit-requests", Doc: "The number of clients that rate-limit-requests tracks."},
	{Name: "rate-limit-status-code", With: "rate-limit-requests", Exact: dialect.Always, Doc: "The status for requests that exceed rate-limit-requests."},
	{Name: "rate-limit-whitelist", With: "rate-limit-requests", Exact: dialect.Always, Doc: "The client networks that are exempt from rate-limit-requests."},
	{Name: "cookie-persistence", Class: class.Split, Read: readPersistence, Exact: exactPersistence,
		Doc: "Keeps a client on one pod by a cookie of this name."},
	{Name: "cookie-persistence-no-dynamic", Class: class.Split, Read: readPersistence, Doc: "Keeps a client on one pod by a cookie of this name. HAProxy puts the server's name in the cookie; here it works like cookie-persistence."},
	{Name: "server-proto", Class: class.Backend, Type: dialect.OneOf("protocol", "h1", "h2"), Read: readServerProto, Exact: dialect.Always,
		Doc: "The Service's protocol, h1 or h2."},
	{Name: "send-proxy-protocol", Class: class.Backend, Doc: "Sends the PROXY protocol to the Service."},

	{Name: "abortonclose", Class: class.Harmless, Doc: "Drops queued requests of clients that have left."},
	{Name: "check", Class: class.Harmless, Doc: "Enables health checks."},
	{Name: "check-http", Class: class.Harmless, Doc: "The health check request."},
	{Name: "check-interval", Class: class.Harmless, Doc: "The time between health checks."},
	{Name: "timeout-connect", Class: class.Harmless, Type: techTimeout, On: dialect.ConfigMap, Read: (*reader).SetConnectTimeout, Doc: "Timeout for connecting to the upstream."},
	{Name: "timeout-server", Class: class.Harmless, Type: techTimeout, Read: readServerTimeout, Exact: dialect.Always,
		Doc: "Timeout for an inactive upstream."},
	{Name: "timeout-check", Class: class.Harmless, Doc: "Timeout for a health check."},
	{Name: "forwarded-for", Class: class.Harmless, Doc: "Adds X-Forwarded-For, which is left to the proxy."},
	{Name: "load-balance", Class: class.Harmless, Doc: "The load balancing algorithm."},
	{Name: "pod-maxconn", Class: class.Harmless, Doc: "Concurrent connections to each pod."},
	{Name: "request-capture", Class: class.Harmless, On: dialect.Ingress, Doc: "Logs parts of requests."},
	{Name: "request-capture-len", With: "request-capture", Doc: "The greatest length of what request-capture logs."},
	{Name: "scale-server-slots", Aliases: []string{"servers-increment", "server-slots"}, Class: class.Harmless, Doc: "Server slots reserved for new pods."},
	{Name: "standalone-backend", Class: class.Harmless, Doc: "Gives the Ingress its own HAProxy backend."},
})

var communityAnnotations = newTable(dialect.HAProxyIngress, dialect.HAProxyTech, communityNames, communityMisnomers, nil, []row{
	{Name: "path-type", Class: class.Route, On: dialect.Ingress, Read: readPathType, Exact: dialect.Always,
		Doc: "How ImplementationSpecific paths match: begin (default), exact, prefix or regex."},
	{Name: "rewrite-target", Class: class.Rewrite, Read: readTarget, Exact: dialect.Always,
		Doc: "Replaces the matched prefix, or the whole path of a regex."},
	{Name: "server-alias", Class: class.Extra, On: dialect.Ingress, Read: readAliases, Exact: dialect.Always, HostWide: true,
		Doc: "Up to 64 more names for the hosts."},
	{Name: "app-root", Class: class.Redirect, On: dialect.Ingress, Read: readAppRoot, Exact: dialect.Always, HostWide: true,
		Doc: "Redirects / to this location."},
	{Name: "redirect-to", Class: class.Answer, Read: readRedirectTo, Exact: dialect.Always,
		Doc: "Redirects every request to this location."},
	{Name: "redirect-to-code", With: "redirect-to", On: dialect.ConfigMap, Type: status, Default: "302", Code: CodeStatus, Doc: "The status of redirect-to."},
	{Name: "no-redirect-locations", With: "redirect-to", On: dialect.ConfigMap, Default: acmePath, Doc: "Ingress paths with these prefixes are exempt from redirect-to."},
	{Name: "redirect-from", Class: class.Redirect, On: dialect.Ingress, Read: readRedirectFrom, Exact: dialect.Always, HostWide: true,
		Doc: "Redirects this host to the first host of the Ingress."},
	{Name: "redirect-from-code", With: "redirect-from", On: dialect.ConfigMap, Type: status, Default: "302", Code: CodeStatus, Doc: "The status of redirect-from."},
	{Name: "ssl-redirect", Class: class.Scheme, Type: boolean, Read: readSSLRedirect, Exact: dialect.Always,
		Doc: "Redirects http to https for hosts with TLS, unless false."},
	{Name: "ssl-redirect-code", With: "ssl-redirect", On: dialect.ConfigMap, Type: status, Default: "302", Code: CodeStatus, Doc: "The status of ssl-redirect."},
	{Name: "no-tls-redirect-locations", With: "ssl-redirect", On: dialect.ConfigMap, Default: acmePath, Doc: "Ingress paths with these prefixes are exempt from ssl-redirect."},
	{Name: "ssl-always-add-https", With: "ssl-redirect", Type: boolean, On: dialect.Ingress, Exact: dialect.Always, HostWide: true,
		Doc: "Serves hosts over https even without spec.tls, so that ssl-redirect applies to them."},
	{Name: "ssl-always-follow-redirect", With: "ssl-redirect", Type: boolean, Default: "true", On: dialect.Ingress, Exact: dialect.Always,
		Doc: "If false, ssl-redirect applies only to the hosts in spec.tls, not to those of ssl-always-add-https."},
	{Name: "headers", Class: class.Header, Read: readHeaders, Exact: dialect.Always,
		Doc: "Request headers, as lines of NAME: VALUE; %[service] and %[namespace] are replaced."},
	{Name: "backend-protocol", Class: class.Backend, Read: readProtocol, Exact: dialect.Always,
		Doc: "The Service's protocol; h1-ssl, h2-ssl and grpcs use TLS."},
	{Name: "secure-backends", Class: class.Backend, Type: boolean, Read: readSecure, Exact: dialect.Always,
		Doc: "Connects to the Service with TLS."},
	{Name: "secure-verify-ca-secret", Class: class.Backend, Read: readCA, Exact: dialect.Always, Doc: "The Secret with the Service's CA."},
	{Name: "secure-sni", Class: class.Backend, Read: readSecureSNI, Exact: dialect.Except("host", "sni"),
		Doc: "The TLS server name sent to the Service. The values `host` and `sni` take it from each request, which is left to the proxy."},
	{Name: "proxy-body-size", Class: class.Harmless, Read: readBodySize, Exact: dialect.Always,
		Doc: "The largest request body, with k, m or g."},
	{Name: "config-backend-early", Class: class.Snippet, Read: readEarlySnippet, Doc: "HAProxy directives that run before the controller's."},
	{Name: "config-backend", Class: class.Snippet, Read: readLateSnippet, Doc: "HAProxy directives for the backend. Each is treated according to its own class."},
	{Name: "config-backend-late", Class: class.Snippet, Read: readLateSnippet, Doc: "The newer name of config-backend."},

	{Name: "http-header-match", Class: class.Route, On: dialect.Ingress, Doc: "Matches only requests with these headers."},
	{Name: "http-header-match-regex", Class: class.Route, On: dialect.Ingress, Doc: "Matches only requests whose headers match these regular expressions."},
	{Name: "redirect-from-regex", Class: class.Redirect, On: dialect.Ingress, Code: CodeRefused, Doc: "Redirects the hosts that this expression matches to the host of the Ingress."},
	{Name: "server-alias-regex", Class: class.Extra, On: dialect.Ingress, Code: CodeRefused, Doc: "Also serves the hosts that an expression matches."},
	{Name: "tcp-service-port", Class: class.Answer, On: dialect.Ingress, Code: CodeRefused, Doc: "Serves plain TCP on this port."},
	{Name: "tcp-service-log-format", With: "tcp-service-port", Doc: "The log format of the TCP service on tcp-service-port."},
	{Name: "tcp-service-proxy-protocol", With: "tcp-service-port", Doc: "Expects the PROXY protocol from the clients of tcp-service-port."},
	{Name: "config-tcp-service", With: "tcp-service-port", Doc: "HAProxy directives for the TCP service on tcp-service-port."},
	{Name: "ssl-passthrough-http-port", With: "ssl-passthrough", On: dialect.Ingress, Doc: "The Service port that gets the plain http requests of a host with ssl-passthrough."},
	{Name: "http-passthrough", Class: class.Scheme, On: dialect.Ingress, Type: boolean, Exact: dialect.WhenOff,
		Doc: "Accepts requests from a proxy that terminates TLS."},
	{Name: "bind-http-passthrough", With: "http-passthrough", Doc: "The address and port on which http-passthrough accepts requests from a proxy that terminates TLS."},
	{Name: "http-frontend", Class: class.Extra, On: dialect.Ingress, Doc: "Selects the listening ports."},
	{Name: "http-response-*", Class: class.Extra, Doc: "Replaces HAProxy's own response for the status that ends the annotation's name."},

	{Name: "allowlist-source-range", Policy: readCommunityAllow, Exact: dialect.Always},
	{Name: "whitelist-source-range", Policy: dialect.Unless("allowlist-source-range", readCommunityAllow), Exact: dialect.Always},
	{Name: "denylist-source-range", Policy: readCommunityDeny, Exact: dialect.Always},
	{Name: "auth-secret", Policy: readCommunityAuth, Exact: dialect.Always},
	{Name: "auth-tls-secret", Policy: readCommunityCertificate, Support: "path answers 500", Exact: dialect.Always, HostWide: true},
	{Name: "allowlist-source-header", With: "allowlist-source-range", Doc: "The header with the client address for allowlist-source-range and denylist-source-range."},
	{Name: "auth-type", With: "auth-secret", Exact: dialect.Always, Doc: "Enabled basic authentication before version 0.13."},
	{Name: "auth-realm", With: "auth-secret", Exact: dialect.Always, Doc: "The realm shown in the password prompt."},
	{Name: "auth-external-placement", With: "auth-url", Doc: "Whether HAProxy asks the auth-url service in its frontend or in its backend."},
	{Name: "auth-headers-request", With: "auth-url", Doc: "Headers sent to the authorization service."},
	{Name: "auth-headers-succeed", With: "auth-url", Doc: "Authorization response headers copied to the Service."},
	{Name: "auth-headers-fail", With: "auth-url", Doc: "Authorization response headers copied to a rejected client."},
	{Name: "auth-method", With: "auth-url", Doc: "The method of the authorization request."},
	{Name: "auth-signin", With: "auth-url", Doc: "Where clients that the auth-url service rejects are redirected."},
	{Name: "auth-tls-cert-header", With: "auth-tls-secret", Doc: "Forwards the client certificate."},
	{Name: "auth-tls-error-page", With: "auth-tls-secret", On: dialect.Ingress, Doc: "Where clients without a valid certificate are redirected."},
	{Name: "auth-tls-strict", With: "auth-tls-secret", On: dialect.Ingress, Doc: "Rejects every client if the Secret in auth-tls-secret is invalid."},
	{Name: "ssl-fingerprint-lower", With: "auth-tls-secret", Doc: "Forwards the fingerprint of the client certificate in lower case."},
	{Name: "ssl-fingerprint-sha2-bits", With: "auth-tls-secret", Doc: "Forwards a SHA-2 fingerprint of the client certificate, with this many bits."},
	{Name: "oauth-headers", With: "oauth", Doc: "Headers copied from oauth2-proxy."},
	{Name: "oauth-uri-prefix", With: "oauth", Doc: "The path of oauth2-proxy."},
	{Name: "limit-connections", Class: class.Limit, Policy: readCommunityConnections, Exact: dialect.Always,
		Doc: "Concurrent connections for each client."},
	{Name: "limit-rps", Class: class.Limit, Policy: readCommunityRate, Exact: dialect.Always,
		Doc: "Limits the requests of one client per second. haproxy-ingress itself counts connections."},
	{Name: "limit-whitelist", With: "limit-rps", Exact: dialect.Always, Doc: "The client networks that are exempt from limit-rps and limit-connections."},

	{Name: "affinity", Class: class.Split, Type: dialect.OneOf("affinity", "cookie"), Read: readAffinity, Exact: dialect.Always,
		Doc: "Keeps a client on one pod by a cookie."},
	{Name: "session-cookie-domain", With: "affinity", Exact: exactCookie, Doc: "The affinity cookie's domain."},
	{Name: "session-cookie-dynamic", Class: class.Harmless, Doc: "Derives the affinity cookie from the pod's address."},
	{Name: "session-cookie-keywords", With: "affinity", Default: "indirect nocache httponly", Exact: exactKeywords,
		Doc: "HAProxy's options for the affinity cookie, of which secure and httponly apply."},
	{Name: "session-cookie-name", With: "affinity", Default: "INGRESSCOOKIE", Exact: exactCookie, Doc: "The affinity cookie's name."},
	{Name: "session-cookie-preserve", Class: class.Harmless, Doc: "Keeps an affinity cookie that the Service sets itself."},
	{Name: "session-cookie-same-site", With: "affinity", Type: boolean, Exact: exactCookie, Doc: "Adds SameSite=None to the affinity cookie."},
	{Name: "session-cookie-shared", Class: class.Harmless, Doc: "Shares the affinity cookie among hosts."},
	{Name: "session-cookie-strategy", With: "affinity", Type: dialect.OneOf("strategy", "insert", "rewrite", "prefix"), Default: "insert",
		Exact: exactCookie, Doc: "How the affinity cookie is set; rewrite and prefix are unsupported."},
	{Name: "session-cookie-value-strategy", Class: class.Harmless, Doc: "Whether the affinity cookie's value identifies HAProxy's server or the pod."},
	{Name: "blue-green-balance", Aliases: []string{"blue-green-deploy"}, Class: class.Split, Doc: "Weights pods by label."},
	{Name: "blue-green-mode", With: "blue-green-balance", Doc: "Whether a weight in blue-green-balance is for each pod or for its whole group."},
	{Name: "blue-green-cookie", Class: class.Split, Doc: "Selects pods by a cookie."},
	{Name: "blue-green-header", Class: class.Split, Doc: "Selects pods by a header."},
	{Name: "cors-enable", Class: class.Header, Type: boolean, Read: readCommunityCORS, Exact: dialect.Always,
		Doc: "Adds CORS headers for allowed origins, and answers OPTIONS with 204."},
	{Name: "cors-allow-methods", With: "cors-enable", Default: "GET, PUT, POST, DELETE, PATCH, OPTIONS", Exact: dialect.Always,
		Doc: "The methods allowed."},
	{Name: "cors-allow-headers", With: "cors-enable", Exact: dialect.Always, Doc: "The request headers allowed.",
		Default: "DNT,X-CustomHeader,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Authorization"},
	{Name: "cors-allow-credentials", With: "cors-enable", Type: boolean, Exact: dialect.Always, Doc: "Whether credentials are allowed."},
	{Name: "cors-max-age", With: "cors-enable", Type: dialect.SignedAge, Default: "86400", Exact: dialect.Always,
		Doc: "How many seconds a preflight is cached."},
	{Name: "cors-allow-origin", With: "cors-enable", Default: "*", Exact: dialect.Always, Doc: "The origins allowed, separated by commas."},
	{Name: "cors-allow-origin-regex", With: "cors-enable", Exact: dialect.Always, Doc: "The origins allowed, as expressions."},
	{Name: "cors-expose-headers", With: "cors-enable", Exact: dialect.Always, Doc: "The response headers that scripts may read."},
	{Name: "hsts", Class: class.Header, Type: boolean, Doc: "Adds Strict-Transport-Security."},
	{Name: "hsts-include-subdomains", Class: class.Header, Doc: "Extends HSTS to subdomains."},
	{Name: "hsts-max-age", Class: class.Header, Doc: "How long HSTS lasts."},
	{Name: "hsts-preload", Class: class.Header, Doc: "Allows HSTS preloading."},
	{Name: "request-add-headers", Class: class.Header, Doc: "Adds request headers."},
	{Name: "request-del-headers", Class: class.Header, Doc: "Removes request headers."},
	{Name: "request-set-headers", Class: class.Header, Doc: "Sets request headers."},
	{Name: "response-add-headers", Class: class.Header, Doc: "Adds response headers."},
	{Name: "response-del-headers", Class: class.Header, Doc: "Removes response headers."},
	{Name: "response-set-headers", Class: class.Header, Doc: "Sets response headers."},
	{Name: "fcgi-app", Class: class.Backend, Doc: "The FastCGI application."},
	{Name: "proxy-protocol", Class: class.Backend, Off: []string{"no"}, Exact: dialect.Only("no"),
		Doc: "Sends the PROXY protocol to the Service."},
	{Name: "secure-crt-secret", Class: class.Backend, Doc: "The client certificate shown to the Service."},
	{Name: "secure-verify-hostname", Class: class.Backend, Doc: "The name required in the Service's certificate."},

	{Name: "acme-preferred-chain", With: "cert-signer", Doc: "The preferred certificate chain."},
	{Name: "agent-check-addr", Class: class.Harmless, Doc: "The address of the health agent."},
	{Name: "agent-check-interval", Class: class.Harmless, Doc: "The time between agent checks."},
	{Name: "agent-check-port", Class: class.Harmless, Doc: "The port of the health agent."},
	{Name: "agent-check-send", Class: class.Harmless, Doc: "The text sent to the health agent."},
	{Name: "assign-backend-server-id", Class: class.Harmless, Doc: "Gives servers stable IDs."},
	{Name: "backend-check-interval", Class: class.Harmless, Doc: "The older name of health-check-interval."},
	{Name: "backend-server-naming", Class: class.Harmless, Doc: "How HAProxy's servers are named."},
	{Name: "backend-server-slots-increment", Class: class.Harmless, Doc: "Server slots added at a time."},
	{Name: "balance-algorithm", Class: class.Harmless, Doc: "The load balancing algorithm."},
	{Name: "cert-signer", Class: class.Harmless, On: dialect.Ingress, Doc: "Obtains certificates by ACME."},
	{Name: "dynamic-scaling", Class: class.Harmless, Doc: "Adds pods without a reload."},
	{Name: "health-check-addr", Class: class.Harmless, Doc: "The address for health checks."},
	{Name: "health-check-fall-count", Class: class.Harmless, Doc: "Failures before a pod is down."},
	{Name: "health-check-interval", Class: class.Harmless, Doc: "The time between health checks."},
	{Name: "health-check-port", Class: class.Harmless, Doc: "The port for health checks."},
	{Name: "health-check-rise-count", Class: class.Harmless, Doc: "Successes before a pod is up."},
	{Name: "health-check-uri", Class: class.Harmless, Doc: "The health check request."},
	{Name: "initial-weight", Class: class.Harmless, Doc: "The base weight of every pod."},
	{Name: "maxconn-server", Class: class.Harmless, Doc: "Concurrent connections to each pod."},
	{Name: "maxqueue-server", Class: class.Harmless, Doc: "Queued requests for each pod."},
	{Name: "peers-table", Class: class.Harmless, Doc: "A stick table shared among replicas."},
	{Name: "service-upstream", Class: class.Harmless, Doc: "Connects to the Service's address instead of its pods."},
	{Name: "slots-min-free", Class: class.Harmless, Doc: "Server slots kept free."},
	{Name: "source-address-intf", Class: class.Harmless, Doc: "Interfaces for upstream connections."},
	{Name: "ssl-ciphers", Class: class.Harmless, On: dialect.Ingress, Doc: "TLS ciphers for clients."},
	{Name: "ssl-ciphers-backend", Class: class.Harmless, Doc: "TLS ciphers for upstreams."},
	{Name: "ssl-cipher-suites", Class: class.Harmless, On: dialect.Ingress, Doc: "TLS 1.3 ciphers for clients."},
	{Name: "ssl-cipher-suites-backend", Class: class.Harmless, Doc: "TLS 1.3 ciphers for upstreams."},
	{Name: "ssl-options-host", Class: class.Harmless, On: dialect.Ingress, Doc: "TLS options for clients."},
	{Name: "ssl-options-backend", Class: class.Harmless, Doc: "TLS options for upstreams."},
	{Name: "timeout-connect", Class: class.Harmless, Type: communityTimeout, Read: (*reader).SetConnectTimeout, Exact: dialect.Always,
		Doc: "Timeout for connecting to the upstream."},
	{Name: "timeout-server", Class: class.Harmless, Type: communityTimeout, Read: readServerTimeout, Exact: dialect.Always,
		Doc: "Timeout for an inactive upstream."},
	{Name: "timeout-http-request", Class: class.Harmless, Doc: "Timeout for receiving request headers."},
	{Name: "timeout-keep-alive", Class: class.Harmless, Doc: "Timeout for an idle connection."},
	{Name: "timeout-queue", Class: class.Harmless, Doc: "Timeout for a queued request."},
	{Name: "timeout-server-fin", Class: class.Harmless, Doc: "Timeout for a half-closed upstream."},
	{Name: "timeout-tunnel", Class: class.Harmless, Doc: "Timeout for an inactive WebSocket."},
	{Name: "tls-alpn", Class: class.Harmless, On: dialect.Ingress, Doc: "The protocols offered to TLS clients."},
	{Name: "use-resolver", Class: class.Harmless, Doc: "Finds pods by DNS."},
	{Name: "var-namespace", Class: class.Harmless, On: dialect.Ingress, Doc: "Makes the namespace available to logs."},
})

// Facts implements dialect.Annotated.
func (*rewriter) Facts() map[string]dialect.Facts {
	return map[string]dialect.Facts{techClass: techAnnotations, communityClass: communityAnnotations}
}
