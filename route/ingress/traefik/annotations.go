package traefik

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

const (
	prefix    = "traefik.ingress.kubernetes.io/"
	frontend  = "traefik.frontend." // Traefik 1 also reads some of its container labels
	backend   = "traefik.backend."
	onService = dialect.Service
)

// schemeType is a protocol towards a Service.
var schemeType = dialect.OneOf("scheme", "http", "https", "h2c")

// rows are the annotations, besides the guards in [dialect.Traefik].
var rows = []dialect.Row[*router]{
	{Name: "router.middlewares", Class: class.Guard, Type: dialect.List, Read: (*router).readMiddlewares, Exact: dialect.Always,
		Doc: "Runs these Middlewares in order, each written namespace-name@kubernetescrd."},
	{Name: "router.pathmatcher", Class: class.Route, Default: matchPrefix, Read: (*router).readMatcher, Exact: dialect.Always,
		Doc: "Matches ImplementationSpecific paths as PathPrefix, Path or PathRegexp."},
	{Name: "router.priority", Class: class.Route, Type: dialect.Int, Read: (*router).readPriority, Exact: dialect.Always,
		Doc: "Ranks the paths within their host, in place of the rule's length."},
	{Name: "router.rulesyntax", Class: class.Route, Read: (*router).readRuleSyntax, Doc: "With v2, braces in a path hold an expression; such a path is left out."},
	{Name: "router.entrypoints", Class: class.Harmless, Read: (*router).readEntryPoints, Doc: "The entry points that serve the paths. In Compat, `web` and `http` serve only http, and `websecure` and `https` only https."},
	{Name: "router.tls", Class: class.Scheme, Type: dialect.Bool, Read: (*router).readTLS, Exact: dialect.WhenOff,
		Doc: "In Compat, serves only https."},
	{Name: "router.tls.options", Class: class.Guard, Read: (*router).readTLSOptions, Doc: "Names a TLSOption. The paths answer 500 if it is missing or requires client certificates."},
	{Name: "router.tls.certresolver", Class: class.Harmless, Doc: "Names the issuer of certificates."},
	{Name: "router.tls.domains.N.main", Class: class.Harmless, Doc: "The main name of certificate N."},
	{Name: "router.tls.domains.N.sans", Class: class.Harmless, Doc: "The subject alternative names of certificate N."},
	{Name: "router.observability", Class: class.Harmless, Doc: "Enables the default logs, metrics and traces."},
	{Name: "router.observability.accesslogs", Class: class.Harmless, Doc: "Logs requests."},
	{Name: "router.observability.metrics", Class: class.Harmless, Doc: "Counts requests."},
	{Name: "router.observability.tracing", Class: class.Harmless, Doc: "Traces requests."},
	{Name: "router.observability.traceverbosity", Class: class.Harmless, Doc: "The level of detail of traces."},
	{Name: "router.respondingtimeouts.readtimeout", Class: class.Harmless, Doc: "Limits the time for reading a request."},
	{Name: "router.respondingtimeouts.writetimeout", Class: class.Harmless, Doc: "Limits the time for writing a response."},

	{Name: "service.serversscheme", On: onService, Class: class.Backend, Type: schemeType, Read: (*router).readScheme, Doc: "The upstream protocol. The default is https for port 443 and ports named https*."},
	{Name: "service.passhostheader", On: onService, Class: class.Rewrite, Type: dialect.Bool, Read: (*router).readPassHost, Doc: "Sends the client's Host upstream, unless it is false."},
	{Name: "service.middlewares", On: onService, Class: class.Guard, Code: CodeRefused, Type: dialect.List, Doc: "Runs Middlewares for this Service."},
	{Name: "service.serverstransport", On: onService, Class: class.Backend, Doc: "Names the upstream TLS settings and timeouts."},
	{Name: "service.nativelb", On: onService, Class: class.Harmless, Doc: "Connects to the cluster IP."},
	{Name: "service.nodeportlb", On: onService, Class: class.Harmless, Doc: "Connects to node ports."},
	{Name: "service.sticky.cookie", Aliases: []string{"service.sticky"}, On: onService, Class: class.Split, Type: dialect.Bool, Default: "false", Read: (*router).readSticky, Doc: "Pins a client to a Pod with a cookie."},
	{Name: "service.sticky.cookie.name", With: "service.sticky.cookie", Doc: "The affinity cookie's name."},
	{Name: "service.sticky.cookie.domain", With: "service.sticky.cookie", Doc: "The affinity cookie's Domain."},
	{Name: "service.sticky.cookie.path", With: "service.sticky.cookie", Default: "/", Doc: "The affinity cookie's Path."},
	{Name: "service.sticky.cookie.maxage", With: "service.sticky.cookie", Type: dialect.Age, Doc: "The affinity cookie's Max-Age."},
	{Name: "service.sticky.cookie.samesite", With: "service.sticky.cookie", Doc: "The affinity cookie's SameSite."},
	{Name: "service.sticky.cookie.secure", With: "service.sticky.cookie", Type: dialect.Bool, Doc: "Marks the affinity cookie Secure."},
	{Name: "service.sticky.cookie.httponly", With: "service.sticky.cookie", Type: dialect.Bool, Doc: "Marks the affinity cookie HttpOnly."},

	{Name: "rule-type", Aliases: []string{frontend + "rule.type"}, Class: class.Rewrite, Read: (*router).readRuleType,
		Exact: dialect.Always, Doc: "Traefik 1: how the paths match: PathPrefix or Path, or PathPrefixStrip or PathStrip to also remove what matched."},
	{Name: "rewrite-target", Class: class.Rewrite, Read: (*router).readRewriteTarget, Exact: dialect.Always,
		Doc: "Traefik 1: replaces the matched part of the path."},
	{Name: "request-modifier", Class: class.Rewrite, Code: CodeRefused, Doc: "Traefik 1: prefixes or replaces the path."},
	{Name: "preserve-host", Aliases: []string{frontend + "passHostHeader"}, Class: class.Rewrite, Type: dialect.Bool,
		Read: (*router).readPassHost, Exact: dialect.Always, Doc: "Traefik 1: sends the client's Host upstream."},
	{Name: "protocol", On: dialect.Ingress | onService, Class: class.Backend, Type: schemeType, Read: (*router).readScheme,
		Exact: dialect.Always, Doc: "Traefik 1: the upstream protocol."},
	{Name: "priority", Aliases: []string{frontend + "priority"}, Class: class.Route, Type: dialect.Int, Read: (*router).readPriority,
		Exact: dialect.Always, Doc: "Traefik 1: ranks the paths within their host, like router.priority."},
	{Name: "frontend-entry-points", Aliases: []string{frontend + "entryPoints"}, Class: class.Harmless, Doc: "Traefik 1: selects listeners."},
	{Name: "redirect-permanent", Aliases: []string{frontend + "redirect.permanent"}, Class: class.Redirect, Type: dialect.Bool,
		Read: needs("redirect-entry-point", "redirect-regex"), Exact: dialect.Always, Doc: "Traefik 1: makes redirect-entry-point and redirect-regex answer 301 instead of 302."},
	{Name: "redirect-entry-point", Aliases: []string{frontend + "redirect.entryPoint", frontend + "redirect.entrypoint"},
		Class: class.Redirect, Read: (*router).readRedirectEntryPoint, Exact: dialect.Only("https"),
		Doc: "Traefik 1: redirects to the entry point https or websecure."},
	{Name: "redirect-regex", Aliases: []string{frontend + "redirect.regex"}, Class: class.Redirect, Read: (*router).readRedirectRegex,
		Exact: dialect.Always, Doc: "Traefik 1: redirects the URLs that match to redirect-replacement."},
	{Name: "redirect-replacement", Aliases: []string{frontend + "redirect.replacement"}, Class: class.Redirect,
		Read: needs("redirect-regex"), Exact: dialect.Always, Doc: "Traefik 1: the target of redirect-regex."},
	{Name: "app-root", Class: class.Redirect, Read: (*router).readAppRoot, Exact: dialect.Always, HostWide: true,
		Doc: "Traefik 1: redirects / to this path."},
	{Name: "service-weights", Class: class.Split, Code: CodeRefused, Doc: "Traefik 1: splits requests among the Services of a path."},
	{Name: "error-pages", Class: class.Extra, Doc: "Traefik 1: replaces error responses."},
	{Name: "rate-limit", Class: class.Limit, Doc: "Traefik 1: limits the request rate."},

	{Name: "whitelist-source-range", Policy: readSourceRange, Exact: dialect.Always},
	{Name: "auth-secret", With: "auth-type", Doc: "Traefik 1: the Secret with the users and passwords for auth-type."},
	{Name: "auth-realm", With: "auth-type", Doc: "Traefik 1: the realm shown in the password prompt."},
	{Name: "auth-header-field", With: "auth-type", Doc: "Traefik 1: the header that carries the authenticated user's name upstream."},
	{Name: "auth-remove-header", With: "auth-type", Doc: "Traefik 1: removes the Authorization header before forwarding a request."},
	{Name: "auth-url", With: "auth-type", Doc: "Traefik 1: the server that authorizes each request if auth-type is forward."},
	{Name: "auth-trust-headers", With: "auth-type", Doc: "Traefik 1: passes the client's X-Forwarded headers to the auth-url server."},
	{Name: "auth-response-headers", With: "auth-type", Doc: "Traefik 1: the response headers of the auth-url server that are copied to the upstream request."},
	{Name: "auth-tls-secret", With: "auth-type", Doc: "Traefik 1: the Secret with the certificate shown to the auth-url server."},
	{Name: "auth-tls-insecure", With: "auth-type", Doc: "Traefik 1: skips verification of the auth-url server's certificate."},
	{Name: "whitelist-x-forwarded-for", Aliases: []string{"whitelist-use-x-forwarded-for", "ip-white-list-depth"}, With: "whitelist-source-range", Doc: "Traefik 1: takes the client address for whitelist-source-range from X-Forwarded-For."},

	{Name: "ssl-redirect", Class: class.Scheme, Type: dialect.Bool, Exact: dialect.WhenOff, Doc: "Traefik 1: redirects http to https."},
	{Name: "ssl-temporary-redirect", Class: class.Scheme, Type: dialect.Bool, Exact: dialect.WhenOff,
		Doc: "Traefik 1: redirects to https with 302."},
	{Name: "ssl-host", With: "ssl-redirect", Doc: "Traefik 1: the host to which ssl-redirect sends clients."},
	{Name: "ssl-force-host", With: "ssl-redirect", Doc: "Traefik 1: redirects requests for other hosts to ssl-host, even if they already use https."},
	{Name: "ssl-proxy-headers", Class: class.Scheme, Doc: "Traefik 1: the headers that mark a request as https."},
	{Name: "proxy-headers", Class: class.Header, Doc: "Traefik 1: the headers that carry the original host."},
	{Name: "custom-request-headers", Class: class.Header, Doc: "Traefik 1: sets request headers."},
	{Name: "custom-response-headers", Class: class.Header, Doc: "Traefik 1: sets response headers."},
	{Name: "hsts-max-age", Class: class.Header, Doc: "Traefik 1: sets Strict-Transport-Security."},
	{Name: "hsts-include-subdomains", With: "hsts-max-age", Doc: "Traefik 1: extends Strict-Transport-Security to subdomains."},
	{Name: "hsts-preload", With: "hsts-max-age", Doc: "Traefik 1: adds preload to Strict-Transport-Security."},
	{Name: "force-hsts", With: "hsts-max-age", Doc: "Traefik 1: sends Strict-Transport-Security over http as well as https."},
	{Name: "frame-deny", Class: class.Header, Type: dialect.Bool, Exact: dialect.WhenOff, Doc: "Traefik 1: forbids framing."},
	{Name: "custom-frame-options-value", Class: class.Header, Doc: "Traefik 1: sets X-Frame-Options."},
	{Name: "content-type-nosniff", Class: class.Header, Type: dialect.Bool, Exact: dialect.WhenOff,
		Doc: "Traefik 1: sets X-Content-Type-Options."},
	{Name: "browser-xss-filter", Class: class.Header, Type: dialect.Bool, Exact: dialect.WhenOff,
		Doc: "Traefik 1: enables X-XSS-Protection."},
	{Name: "custom-browser-xss-value", Class: class.Header, Doc: "Traefik 1: sets X-XSS-Protection."},
	{Name: "content-security-policy", Class: class.Header, Doc: "Traefik 1: sets Content-Security-Policy."},
	{Name: "public-key", Class: class.Header, Doc: "Traefik 1: sets Public-Key-Pins."},
	{Name: "referrer-policy", Class: class.Header, Doc: "Traefik 1: sets Referrer-Policy."},
	{Name: "pass-client-tls-cert", Class: class.Header, Doc: "Traefik 1: sends details of the client certificate upstream."},
	{Name: "pass-tls-cert", Aliases: []string{frontend + "passTLSCert"}, Class: class.Backend, Type: dialect.Bool, Exact: dialect.WhenOff,
		Doc: "Traefik 1: sends the client certificate upstream."},

	{Name: "affinity", Aliases: []string{backend + "loadbalancer.stickiness"}, On: onService, Class: class.Split, Type: dialect.Bool, Read: (*router).readAffinity, Doc: "Traefik 1: pins a client to a Pod with a cookie."},
	{Name: "session-cookie-name", Aliases: []string{backend + "loadbalancer.stickiness.cookieName"}, With: "affinity", Doc: "Traefik 1: the affinity cookie's name."},
	{Name: "session-same-site", With: "affinity", Doc: "Traefik 1: the affinity cookie's SameSite."},
	{Name: "session-secure", With: "affinity", Type: dialect.Bool, Doc: "Traefik 1: marks the affinity cookie Secure."},
	{Name: "session-http-only", With: "affinity", Type: dialect.Bool, Doc: "Traefik 1: marks the affinity cookie HttpOnly."},
	{Name: "max-conn-amount", On: onService, Class: class.Harmless, Doc: "Traefik 1: bounds upstream connections."},
	{Name: "max-conn-extractor-func", With: "max-conn-amount", Doc: "Traefik 1: the key by which max-conn-amount counts connections."},
	{Name: "load-balancer-method", Aliases: []string{backend + "loadbalancer.method"}, On: onService, Class: class.Harmless, Doc: "Traefik 1: the balancing algorithm."},
	{Name: "circuit-breaker-expression", Aliases: []string{backend + "circuitbreaker"}, On: onService, Class: class.Harmless, Doc: "Traefik 1: when to stop sending requests."},
	{Name: "buffering", On: onService, Class: class.Harmless, Doc: "Traefik 1: buffers bodies."},
	{Name: "responseforwarding-flushinterval", On: onService, Class: class.Harmless, Doc: "Traefik 1: how often responses are flushed."},
}

var ingressTable = dialect.New(dialect.Table[*router]{
	Controller: dialect.Traefik,
	Rows:       rows,
	Codes: dialect.Codes{
		Unknown: CodeUnknown, Value: CodeValue, Ignored: CodeIgnored, Unsupported: CodeNotTranslated,
		Omitted: CodeRefused, Closed: CodeAccess, Duplicate: CodeDead, Misplaced: CodeOnService,
	},
	Invalid: ingress.Warning,
	Foreign: []string{
		"nginx.ingress.kubernetes.io/", "nginx.org/", "haproxy.org/", "haproxy.com/", "haproxy-ingress.github.io/",
		"projectcontour.io/", "konghq.com/", "bfe.ingress.kubernetes.io/",
	},
	Canonical: canonical,
	Labels:    []string{frontend},
	Rejected:  []string{prefix + "router."},
})

// serviceTable reads the same rows on a Service, which other controllers may use too.
var serviceTable = func() *dialect.Table[*router] {
	t := *ingressTable
	t.Codes.Misplaced, t.Foreign, t.Rejected = CodeDead, nil, []string{prefix + "service."}
	return &t
}()

var domainIndex = regexp.MustCompile(`\.domains\.\d+\.`)

// canonical returns a key as the rows spell it. Traefik ignores letter case in
// router.* and service.*.
func canonical(key string) string {
	switch lower := strings.ToLower(key); {
	case !strings.HasPrefix(key, prefix):
	case strings.HasPrefix(lower, prefix+"router.tls.domains."):
		return domainIndex.ReplaceAllString(lower, ".domains.N.")
	case strings.HasPrefix(lower, prefix+"router."), strings.HasPrefix(lower, prefix+"service."):
		return lower
	}
	return key
}

func (r *router) readMatcher(v dialect.Value) { r.matcher = v }

func (r *router) readTLS(v dialect.Value) {
	if v.Bool() {
		r.noHTTP = r.compat
		if r.noHTTPS {
			r.Warn(CodeDead, v.Origin(), "a router with TLS gets no requests from an entry point for http: add websecure to router.entrypoints")
		}
		r.Note(CodeIgnored, v.Origin(), "Traefik and Compat mode serve these paths only over https; Strict mode leaves that to the proxy's listeners")
	}
}

func (r *router) readPassHost(v dialect.Value) {
	r.upstream.passHost, r.upstream.passAt = new(v.Bool()), v.Origin()
}

// The annotations of Traefik 2 come first in rows, and win over those of Traefik 1.
func (r *router) readPriority(v dialect.Value) { r.priority = cmp.Or(r.priority, v) }
func (r *router) readScheme(v dialect.Value)   { r.upstream.scheme = cmp.Or(r.upstream.scheme, v.Text) }

func (r *router) readRuleSyntax(v dialect.Value) {
	if v.Text == "v2" {
		r.braces = v
	}
	r.Note(CodeIgnored, v.Origin(), "the rule syntax only matters for paths with braces")
}

// Facts implements dialect.Annotated.
func (r *rewriter) Facts() map[string]dialect.Facts {
	return map[string]dialect.Facts{r.Name(): ingressTable}
}
