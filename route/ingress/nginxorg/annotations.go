package nginxorg

import (
	_ "embed"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

var prefixes = []string{"nginx.org/", "nginx.com/", "appprotect.f5.com/", "appprotectdos.f5.com/", "nsm.nginx.com/"}

var atRole = rewrite.Origin{Key: "nginx.org/mergeable-ingress-type"}

// ignoredOn lists the annotations that have no effect in each role.
var ignoredOn = map[string][]string{
	"master": strings.Fields(`rewrites rewrite-target path-regex ssl-services grpc-services websocket-services
		sticky-cookie-services nginx.com/sticky-cookie-services`),
	"minion": strings.Fields(`app-root ssl-redirect ingress.kubernetes.io/ssl-redirect redirect-to-https http-redirect-code hsts
		hsts-max-age hsts-include-subdomains listen-ports listen-ports-ssl proxy-hide-headers proxy-pass-headers server-snippets server-tokens`),
}

//go:embed names.txt
var names string

// The guards among the annotations are described in dialect.NginxOrg.
var annotations = dialect.New(dialect.Table[*object]{
	Controller: dialect.NginxOrg,
	Names:      names,
	Labels:     prefixes[1:],
	Foreign:    dialect.NginxOrg.Others(),
	Misnomers: map[string]string{
		"jwt-key":                  "nginx.com/jwt-key",
		"proxy-body-size":          "client-max-body-size",
		"proxy-connection-timeout": "proxy-connect-timeout",
		"proxy-max-body-size":      "client-max-body-size",
		"ssl-redirect-code":        "http-redirect-code",
		"use-regex":                "path-regex",
	},
	Codes: dialect.Codes{Unknown: CodeUnknown, Value: CodeValue, Ignored: CodeIgnored, Duplicate: CodeIgnored,
		Unsupported: CodeUnsupported, Closed: CodeUnsupported},
	Rows: []dialect.Row[*object]{
		{Name: "mergeable-ingress-type", Class: class.Route, Read: readRole, Exact: dialect.Always,
			Doc: "A master configures a host, and its minions add paths."},
		{Name: "path-regex", Class: class.Route, Read: readPathRegex, Exact: dialect.Always,
			Doc: "How the paths match: as regular expressions with case_sensitive or case_insensitive, or as whole paths with exact."},
		{Name: "listen-ports", Class: class.Route, Read: readPorts, Exact: dialect.Only("80"),
			Doc: "The ports for http. Other ports than 80 get a warning."},
		{Name: "listen-ports-ssl", Class: class.Route, Read: readPorts, Exact: dialect.Only("443"),
			Doc: "The ports for https, of which ssl-redirect uses the first. Ports other than 443 get a warning."},
		{Name: "rewrites", Class: class.Rewrite, Read: readRewrites, Exact: dialect.Always,
			Doc: "Replaces the matched prefix, for each Service."},
		{Name: "rewrite-target", Class: class.Rewrite, Read: readTarget, Exact: dialect.Always,
			Doc: "Replaces the whole path, with captures $1 to $9."},
		{Name: "app-root", Class: class.Redirect, Read: readAppRoot, Exact: dialect.Always, Doc: "Redirects / to this path with 302."},
		{Name: "ssl-redirect", Aliases: []string{"ingress.kubernetes.io/ssl-redirect"}, Class: class.Scheme, Type: dialect.Bool,
			Default: "true", Exact: dialect.Always,
			Doc: "Redirects hosts with TLS to https.", Read: func(o *object, v value) { o.sslRedirect = v }},
		{Name: "redirect-to-https", Class: class.Scheme, Type: dialect.Bool, Read: readForwarded, Exact: dialect.Always,
			Doc: "Redirects to https if X-Forwarded-Proto is http, and otherwise sets that header to https."},
		{Name: "http-redirect-code", Class: class.Scheme, Type: dialect.OneOf("status", "301", "302", "307", "308"), Default: "301",
			Exact: dialect.Always,
			Doc:   "The status of redirects to https.", Read: func(o *object, v value) { o.status = v.Int }},

		{Name: "ssl-services", Class: class.Backend, Read: eachService(func(s *service) { s.tls = true }), Exact: dialect.Always,
			Doc: "The Services that expect TLS."},
		{Name: "websocket-services", Class: class.Backend, Read: eachService(func(s *service) { s.protocol = ingress.HTTP1 }), Doc: "The Services that accept WebSockets."},
		{Name: "grpc-services", Class: class.Backend, Read: readGRPC, Exact: dialect.Always, Doc: "The Services that expect gRPC."},
		{Name: "http2", With: "grpc-services", On: dialect.ConfigMap, Type: dialect.Bool, Doc: "Enables grpc-services. It is assumed if no ConfigMap is given."},
		{Name: "sticky-cookie-services", Aliases: []string{"nginx.com/sticky-cookie-services"}, Class: class.Split, Read: readSticky,
			Exact: exactSticky, Doc: "Cookie affinity, for each Service."},
		{Name: "client-max-body-size", Class: class.Harmless, Read: readBodySize, Exact: dialect.Always,
			Doc: "Limits the request body; 0 is unlimited."},
		{Name: "proxy-connect-timeout", Class: class.Harmless, Type: duration, Read: (*object).SetConnectTimeout, Exact: dialect.NonZero,
			Doc: "The timeout for connecting to the upstream."},
		{Name: "proxy-read-timeout", Class: class.Harmless, Type: duration, Read: (*object).SetReadTimeout, Exact: dialect.NonZero,
			Doc: "The timeout between two reads from the upstream."},
		{Name: "proxy-send-timeout", Class: class.Harmless, Type: duration, Read: (*object).SetWriteTimeout, Exact: dialect.NonZero,
			Doc: "The timeout between two writes to the upstream."},
		{Name: "proxy-next-upstream", Class: class.Harmless, Default: "error timeout",
			Exact: unlessMerged(dialect.Except("invalid_header")), Doc: "The failures after which a request is retried.",
			Read: func(o *object, _ value) { o.Retry = o.NextUpstream() }},
		{Name: "proxy-next-upstream-timeout", With: "proxy-next-upstream", Type: duration, Exact: unlessMerged(dialect.Always),
			Doc: "The time allowed for retries."},
		{Name: "proxy-next-upstream-tries", With: "proxy-next-upstream", Type: dialect.Count, Exact: unlessMerged(dialect.Always),
			Doc: "The number of attempts to forward a request."},

		{Name: "proxy-set-headers", Class: class.Header, Read: readSetHeaders, Doc: "Sets request headers. A name without a value passes the client's header on."},
		{Name: "add-header", Class: class.Header, Read: readAddHeader, Doc: "Adds response headers, here to responses of any status."},
		{Name: "proxy-hide-headers", Class: class.Header, Read: readHideHeaders, Doc: "Removes response headers."},
		{Name: "proxy-pass-headers", With: "proxy-hide-headers", Doc: "Keeps headers that nginx removes by default. Here all are kept."},
		{Name: "hsts", Class: class.Header, Type: dialect.Bool, Read: readHSTS, Exact: dialect.Always,
			Doc: "Sets Strict-Transport-Security on https responses."},
		{Name: "hsts-max-age", With: "hsts", Type: dialect.SignedAge, Default: "2592000", Exact: dialect.Always, Doc: "The lifetime of Strict-Transport-Security, in seconds."},
		{Name: "hsts-include-subdomains", With: "hsts", Type: dialect.Bool, Exact: dialect.Always, Doc: "Extends HSTS to subdomains."},
		{Name: "hsts-behind-proxy", With: "hsts", Type: dialect.Bool, Exact: dialect.Always,
			Doc: "Takes the scheme for HSTS from X-Forwarded-Proto."},
		{Name: "proxy-redirect-from", Class: class.Header, Read: readProxyRedirect, Exact: dialect.Except("off"),
			Doc: "The text to replace in the Location of responses."},
		{Name: "proxy-redirect-to", With: "proxy-redirect-from", Exact: dialect.Always, Doc: "The text that replaces proxy-redirect-from in the Location of responses."},
		{Name: "server-snippets", Class: class.Snippet, Read: readSnippets, HostWide: true,
			Doc: "Directives for the host. Only those for headers are applied."},
		{Name: "location-snippets", Class: class.Snippet, Read: readSnippets, Doc: "Directives for each path. Only those for headers are applied."},

		{Name: "add-header-inherit", Class: class.Header, Off: []string{"on"}, Doc: "Changes how paths inherit the host's response headers."},
		{Name: "server-tokens", Class: class.Header, Off: []string{"false", "False"}, Doc: "Shows the version of nginx in the Server header."},
		{Name: "nsm.nginx.com/internal-route", Class: class.Backend, Type: dialect.Bool, Exact: dialect.WhenOff,
			Doc: "Makes this an egress route of NGINX Service Mesh."},
		{Name: "limit-req-rate", Class: class.Limit, Policy: readRate, Exact: dialect.Always, Doc: "Limits the rate of requests."},
		{Name: "limit-req-burst", With: "limit-req-rate", Exact: unlessMerged(dialect.Always), Doc: "The number of requests allowed in a burst above limit-req-rate."},
		{Name: "limit-req-delay", With: "limit-req-rate", Doc: "How many requests of limit-req-burst are forwarded without delay."},
		{Name: "limit-req-no-delay", With: "limit-req-rate", Doc: "Forwards all requests of limit-req-burst without delay."},
		{Name: "limit-req-dry-run", With: "limit-req-rate", Exact: unlessMerged(dialect.Always), Doc: "Lets the requests that exceed limit-req-rate through. nginx only logs them."},
		{Name: "limit-req-key", With: "limit-req-rate", Exact: unlessMerged(dialect.Always), Doc: "The key by which limit-req-rate counts requests. Only the client's address, ${binary_remote_addr}, is supported."},
		{Name: "limit-req-log-level", With: "limit-req-rate", Doc: "The log level for requests that limit-req-rate rejects."},
		{Name: "limit-req-reject-code", With: "limit-req-rate", Exact: unlessMerged(dialect.Always), Doc: "The status for requests that limit-req-rate rejects."},
		{Name: "limit-req-scale", With: "limit-req-rate", Doc: "Divides limit-req-rate among the controller's replicas."},
		{Name: "limit-req-zone-size", With: "limit-req-rate", Doc: "The memory for the counters of limit-req-rate."},
		{Name: "basic-auth-secret", Policy: readBasicAuth, Exact: dialect.Always},
		{Name: "basic-auth-realm", With: "basic-auth-secret", Exact: dialect.Always, Doc: "The realm of basic authentication."},
		{Name: "nginx.com/jwt-login-url", With: "nginx.com/jwt-key", Doc: "Where clients without a valid JSON Web Token are redirected."},
		{Name: "nginx.com/jwt-realm", With: "nginx.com/jwt-key", Doc: "The realm of token authentication."},
		{Name: "nginx.com/jwt-token", With: "nginx.com/jwt-key", Doc: "The nginx variable that holds the request's JSON Web Token."},
		{Name: "appprotect.f5.com/app-protect-policy", With: "appprotect.f5.com/app-protect-enable", Doc: "The policy of the App Protect firewall."},
		{Name: "appprotect.f5.com/app-protect-security-log", Class: class.Harmless, Doc: "Configures the App Protect firewall's log."},
		{Name: "appprotect.f5.com/app-protect-security-log-destination", Class: class.Harmless, Doc: "Where the App Protect firewall logs."},
		{Name: "appprotect.f5.com/app-protect-security-log-enable", Class: class.Harmless, Doc: "Turns the App Protect firewall's log on."},
		{Name: "nginx.com/health-checks", Class: class.Harmless, Doc: "Probes the endpoints."},
		{Name: "nginx.com/health-checks-mandatory", Class: class.Harmless, Doc: "Probes new endpoints before using them."},
		{Name: "nginx.com/health-checks-mandatory-queue", Class: class.Harmless, Doc: "The number of requests that may wait while health-checks-mandatory probes new endpoints."},
		{Name: "nginx.com/slow-start", Class: class.Harmless, Doc: "Ramps up traffic to a recovered endpoint."},
		{Name: "client-body-buffer-size", Class: class.Harmless, Doc: "The buffer for request bodies."},
		{Name: "fail-timeout", Class: class.Harmless, Doc: "How long a failed endpoint is avoided."},
		{Name: "keepalive", Class: class.Harmless, Doc: "The number of idle upstream connections."},
		{Name: "lb-method", Class: class.Harmless, Doc: "The load-balancing algorithm."},
		{Name: "max-conns", Class: class.Harmless, Doc: "Limits the connections to each endpoint."},
		{Name: "max-fails", Class: class.Harmless, Doc: "The number of failures after which an endpoint is avoided."},
		{Name: "proxy-buffer-size", Class: class.Harmless, Doc: "The buffer for response headers."},
		{Name: "proxy-buffering", Class: class.Harmless, Doc: "Buffers responses."},
		{Name: "proxy-buffers", Class: class.Harmless, Doc: "The number and size of response buffers."},
		{Name: "proxy-busy-buffers-size", Class: class.Harmless, Doc: "Limits the buffers that are being sent."},
		{Name: "proxy-max-temp-file-size", Class: class.Harmless, Doc: "Limits buffering on disk."},
		{Name: "ssl-ciphers", Class: class.Harmless, Doc: "The TLS ciphers offered to clients."},
		{Name: "ssl-prefer-server-ciphers", Class: class.Harmless, Doc: "Lets the server choose the cipher."},
		{Name: "upstream-zone-size", Class: class.Harmless, Doc: "The shared memory of an upstream."},
		{Name: "use-cluster-ip", Class: class.Harmless, Doc: "Forwards to the Service's cluster IP."},
	},
})

// Facts implements dialect.Annotated.
func (r *rewriter) Facts() map[string]dialect.Facts {
	return map[string]dialect.Facts{r.Name(): annotations}
}
