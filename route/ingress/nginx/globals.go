package nginx

// This file reads the keys of the ConfigMap that apply only with Options.DropIn. They are
// read once for all Ingresses.

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
	"github.com/readdress/readdress/route/ingress/policy"
)

const compressedTypes = `application/atom+xml application/javascript application/json application/rss+xml
		application/vnd.ms-fontobject application/x-font-ttf application/x-javascript application/x-web-app-manifest+json
		application/xhtml+xml application/xml font/opentype image/svg+xml image/x-icon text/css text/javascript text/plain text/x-component`

var (
	versionList = validIf("list of TLS versions", "names such as TLSv1.2 TLSv1.3", func(s string) bool { _, _, ok := parseVersions(s); return ok })
	expression  = validIf("regular expression", "one in RE2 syntax", func(s string) bool { _, err := regexp.Compile(s); return err == nil })
	duration    = validIf("duration", "one such as 5s", func(s string) bool { _, err := time.ParseDuration(s); return err == nil })
)

// elsewhere is the function of a key that is only validated here.
func elsewhere(*globals, value) {}

var globalKeys = dialect.New(dialect.Table[*globals]{
	Controller: &dialect.Controller{Name: dialect.IngressNginx.Name, Prefixes: []string{prefix}},
	On:         dialect.ConfigMap,
	Untrimmed:  true,
	Codes:      dialect.Codes{Value: CodeValue},
	Rows: []dialect.Row[*globals]{
		// The listener.
		{Name: "use-proxy-protocol", Class: class.Route, Type: dialect.Bool, Default: "false", Read: elsewhere, Doc: "Expects a PROXY header on each connection."},
		{Name: "proxy-protocol-header-timeout", With: "use-proxy-protocol", Type: duration, Default: "5s", Doc: "The time allowed for the PROXY header that use-proxy-protocol expects."},
		{Name: "use-forwarded-headers", Class: class.Header, Type: dialect.Bool, Default: "false", Read: elsewhere, Doc: "Trusts the X-Forwarded headers of the proxies in proxy-real-ip-cidr."},
		{Name: "enable-real-ip", With: "use-forwarded-headers", Type: dialect.Bool, Default: "false", Doc: "Takes the client's address from the proxies in proxy-real-ip-cidr, without trusting their other X-Forwarded headers."},
		{Name: "forwarded-for-header", With: "use-forwarded-headers", Default: "X-Forwarded-For", Doc: "The header from which use-forwarded-headers and enable-real-ip take the client's address."},
		{Name: "compute-full-forwarded-for", With: "use-forwarded-headers", Type: dialect.Bool, Default: "false", Doc: "With use-forwarded-headers, appends to the X-Forwarded-For of a trusted proxy instead of replacing it with the client's address."},
		{Name: "proxy-real-ip-cidr", Class: class.Header, Default: "0.0.0.0/0", Read: checkTrusted, Doc: "The networks of the proxies that use-forwarded-headers, enable-real-ip and use-proxy-protocol trust."},
		{Name: "generate-request-id", Class: class.Header, Type: dialect.Bool, Default: "true", Read: elsewhere, Doc: "Adds X-Request-ID to requests without one."},
		{Name: "ignore-invalid-headers", Class: class.Header, Type: dialect.Bool, Default: "true", Read: elsewhere, Doc: "Drops request headers whose names have anything but letters, digits and hyphens, unless enable-underscores-in-headers is true."},
		{Name: "use-http2", Class: class.Harmless, Type: dialect.Bool, Default: "true", Read: elsewhere, Doc: "Offers HTTP/2 to clients."},
		{Name: "ssl-protocols", Class: class.Scheme, Type: versionList, Default: "TLSv1.2 TLSv1.3", Read: elsewhere, Doc: "Allows the TLS versions from the lowest to the highest of these."},
		{Name: "ssl-ciphers", Class: class.Scheme, Type: cipherList, Read: elsewhere, Doc: "The ciphers up to TLS 1.2, in OpenSSL's syntax. Their order is ignored."},
		{Name: "ssl-reject-handshake", Class: class.Scheme, Type: dialect.Bool, Default: "false", Read: elsewhere, Doc: "Refuses TLS handshakes for unknown server names."},

		// Headers.
		{Name: "hsts", Class: class.Header, Type: dialect.Bool, Default: "true", Read: readHSTS, Doc: "Sets Strict-Transport-Security over TLS."},
		{Name: "hsts-max-age", With: "hsts", Type: dialect.Age, Default: "31536000", Doc: "The lifetime of Strict-Transport-Security, in seconds."},
		{Name: "hsts-include-subdomains", With: "hsts", Type: dialect.Bool, Default: "true", Doc: "Extends Strict-Transport-Security to subdomains."},
		{Name: "hsts-preload", With: "hsts", Type: dialect.Bool, Default: "false", Doc: "Adds preload to Strict-Transport-Security."},
		{Name: "server-tokens", Class: class.Header, Type: dialect.Bool, Read: elsewhere, Doc: "If false, removes the Server header from responses. Otherwise the header names this proxy, unless allow-backend-server-header applies."},
		{Name: "allow-backend-server-header", Class: class.Header, Type: dialect.Bool, Default: "false", Read: readServerHeader, Doc: "With server-tokens, passes the backend's Server header on."},
		{Name: "hide-headers", Class: class.Header, Read: readHidden, Doc: "Removes these headers from the responses of the backends."},
		{Name: "add-headers", Class: class.Header, Doc: "Names a ConfigMap of headers for responses.",
			Read: func(g *globals, v value) { g.readHeaders(v, &g.http.response) }},
		{Name: "proxy-set-headers", Class: class.Header, Doc: "Names a ConfigMap of headers for the backends.",
			Read: func(g *globals, v value) { g.readHeaders(v, &g.http.request) }},
		{Name: "proxy-add-original-uri-header", Class: class.Header, Type: dialect.Bool, Default: "false", Read: readOriginalURI, Doc: "Sends X-Original-URI to the backends."},
		{Name: "server-snippet", Class: class.Snippet, Doc: "Adds nginx header directives to each host. A directive that may refuse or divert requests closes all paths.",
			Read: func(g *globals, v value) { g.server = readSnippet(g.standIn(), v) }},
		{Name: "location-snippet", Class: class.Snippet, Doc: "Adds nginx header directives to each path. A directive that may refuse or divert requests closes all paths.",
			Read: func(g *globals, v value) { g.location = readSnippet(g.standIn(), v) }},

		// Compression.
		{Name: "enable-brotli", Class: class.Harmless, Type: dialect.Bool, Default: "false", Read: readCompression("brotli", "br", 11), Doc: "Compresses responses with Brotli."},
		{Name: "brotli-level", With: "enable-brotli", Type: dialect.Count, Default: "4", Doc: "The Brotli compression level, up to 11."},
		{Name: "brotli-min-length", With: "enable-brotli", Type: dialect.Bytes, Default: "20", Doc: "The size in bytes of the smallest response to compress with Brotli."},
		{Name: "brotli-types", With: "enable-brotli", Doc: "The media types to compress with Brotli, besides text/html. The default is common text and font types."},
		{Name: "use-gzip", Class: class.Harmless, Type: dialect.Bool, Default: "false", Read: readCompression("gzip", "gzip", 9), Doc: "Compresses responses with gzip."},
		{Name: "gzip-level", With: "use-gzip", Type: dialect.Count, Default: "1", Doc: "The gzip compression level, up to 9."},
		{Name: "gzip-min-length", With: "use-gzip", Type: dialect.Bytes, Default: "256", Doc: "The size in bytes of the smallest response to compress with gzip."},
		{Name: "gzip-types", With: "use-gzip", Doc: "The media types to compress with gzip, besides text/html. The default is common text and font types."},
		{Name: "gzip-disable", With: "use-gzip", Type: expression, Doc: "Turns gzip off for the User-Agents that match."},

		// What Ingresses may do.
		{Name: "annotation-value-word-blocklist", Class: class.Route, Doc: "Rejects an Ingress with one of these words in an annotation.",
			Read: func(g *globals, v value) {
				g.blockedWords = strings.FieldsFunc(v.Text, func(r rune) bool { return r == ',' })
			}},
		{Name: "allow-cross-namespace-resources", Class: class.Route, Type: dialect.Bool, Default: "false", Read: elsewhere, Doc: "Lets annotations name Secrets and ConfigMaps of other namespaces."},
		{Name: "proxy-ssl-location-only", Class: class.Backend, Type: dialect.Bool, Default: "false", Read: elsewhere, Doc: "Keeps proxy-ssl-secret from applying to the other Ingresses of a host."},
	},
})

// isGlobal reports whether globalKeys applies a key with this text.
func isGlobal(key, text string) bool {
	if strings.HasSuffix(key, "-snippet") {
		list, bad := snippet.Nginx(text)
		if bad >= 0 || len(list) > maxDirectives || slices.ContainsFunc(list, func(d snippet.Directive) bool {
			return snippet.NginxClass(d).Outcome() > class.Warned || d.Block != "" && hasReturn(d)
		}) {
			return false
		}
	}
	return slices.ContainsFunc(globalKeys.Rows, func(row dialect.Row[*globals]) bool { return row.Name == key })
}

// readGlobals also returns the ConfigMap with only the other keys, or nil if there is none.
func (r *rewriter) readGlobals(p profile, c *ingress.Cluster, out *ingress.Translation) (g *globals, rest *ingress.ConfigMap) {
	g = &globals{cluster: c, retry: &ingress.Retry{Attempts: 3, OnReset: true, OnTimeout: true}, lists: make(map[extension][]string)}
	g.Table, g.Out, g.Source = globalKeys, out, controllerSource
	if r.DefaultBackend.Name != "" {
		g.defaultBackend = resolveService(&g.Report, c, r.DefaultBackend, rewrite.Origin{})
	}
	if !p.appliesGlobals {
		g.withholdHeaders(r.ConfigMap, r.Handled)
		return g, r.ConfigMap
	}
	g.ClosedStatus = p.closedStatus
	if own := dialect.CloneConfig(r.ConfigMap); own != nil {
		rest = dialect.CloneConfig(own)
		maps.DeleteFunc(rest.Data, isGlobal)
		maps.DeleteFunc(own.Data, func(key, text string) bool { return strings.TrimSpace(text) == "" || !isGlobal(key, text) })
		g.Source = ingress.Source{Kind: "ConfigMap", Namespace: own.Namespace, Name: own.Name}.Object()
		g.Use(globalKeys.ReadConfig(own, r.Handled, out))
	}
	g.http = new(script)
	g.Apply(g)
	return g, rest
}

// withholdHeaders removes the client's own values of the headers that m would set if it were applied.
func (g *globals) withholdHeaders(m *ingress.ConfigMap, handled []string) {
	if m == nil {
		return
	}
	applied := &globals{cluster: g.cluster, http: new(script), location: new(script)}
	applied.Table, applied.Out = globalKeys, new(ingress.Translation)
	setting := &ingress.ConfigMap{Data: map[string]string{"location-snippet": m.Data["location-snippet"], "proxy-set-headers": m.Data["proxy-set-headers"]}}
	maps.DeleteFunc(setting.Data, func(_, text string) bool { return strings.TrimSpace(text) == "" })
	if len(setting.Data) == 0 {
		return
	}
	applied.Use(globalKeys.ReadConfig(setting, handled, applied.Out))
	applied.Apply(applied)

	note := ingress.Problem{Severity: ingress.Note, Code: CodeIgnored, Detail: "its headers for the backends are not set"}
	note.Source = ingress.Source{Kind: "ConfigMap", Namespace: m.Namespace, Name: m.Name}.Object()
	g.http = new(script)
	for _, h := range slices.Concat(applied.http.request, applied.http.withheld, applied.location.request, applied.location.withheld) {
		g.http.withheld = append(g.http.withheld, dialect.Replacement{Name: h.Name, Value: h.Value}.Withhold(&note)...)
	}
	if g.http.withheld != nil {
		g.Out.Problems = append(g.Out.Problems, note)
	}
}

// adviseDropIn rewords the problems of a ConfigMap whose keys DropIn would apply.
func adviseDropIn(problems []ingress.Problem, s settings) {
	for i := range problems {
		p := &problems[i]
		if key := strings.TrimPrefix(p.Origin.Key, dialect.ConfigPrefix); isGlobal(key, s[key]) && p.Code != CodeValue {
			dialect.Advise(p, ingress.Suggest(ingress.OptionDropIn, ingress.OptionHandled))
			p.Detail = "this setting is left to the proxy: " + p.Remedy.String()
		}
	}
}

// standIn returns an Ingress without annotations, whose problems are the ConfigMap's.
func (g *globals) standIn() *object {
	o := &object{cluster: g.cluster}
	o.Report = g.Report
	o.Table = dialect.New(dialect.Table[*object]{Controller: g.Table.Controller})
	return o
}

func checkTrusted(g *globals, v value) {
	for at, item := range v.Items(",") {
		if err := new(policy.Networks).Add(item); err != nil {
			g.Error(CodeValue, at, "%v; it is not trusted", err)
		}
	}
}

func readHSTS(g *globals, v value) {
	if !v.Bool() {
		return
	}
	age, subdomains, preload := g.Get("hsts-max-age"), g.Get("hsts-include-subdomains"), g.Get("hsts-preload")
	g.hsts = "max-age=" + age.Text
	if subdomains.Bool() {
		g.hsts += "; includeSubDomains"
	}
	if preload.Bool() {
		g.hsts += "; preload"
	}
}

// ownServer hides the backend's software, as the controller does by default. That sends
// no Server at all, but the conformance scenarios for Ingresses demand one.
var ownServer = ingress.HeaderOp{Name: "Server", Value: "readdress"}

func readServerHeader(g *globals, pass value) {
	switch tokens := g.Get("server-tokens"); {
	case tokens.Set && !tokens.Bool():
		g.http.response = []ingress.HeaderOp{{Op: ingress.RemoveHeader, Name: "Server"}}
	case !tokens.Bool() || !pass.Bool():
		g.http.response = []ingress.HeaderOp{ownServer}
	}
}

func readHidden(g *globals, v value) {
	r := g.standIn().newSnippetReader(v)
	for _, name := range v.Items(",") {
		r.header(snippet.Directive{Name: name}, &g.http.hidden, ingress.RemoveHeader, name, "")
	}
}

func readOriginalURI(g *globals, v value) {
	if v.Bool() {
		g.http.request = append(g.http.request, ingress.HeaderOp{Name: "X-Original-URI", Value: "$request_uri"})
	}
}

// readHeaders appends the headers of the ConfigMap that v names.
func (g *globals) readHeaders(v value, list *[]ingress.HeaderOp) {
	o := g.standIn()
	data, err := o.headerMap(v.Text, true)
	if err != nil {
		g.Warn(CodeValue, v.Origin(), "%v; paths are served without its headers", err)
	}
	r := o.newSnippetReader(v)
	read := &r.response
	if list == &g.http.request {
		read = &r.request
	}
	for _, name := range slices.Sorted(maps.Keys(data)) {
		r.header(snippet.Directive{Name: name}, read, ingress.SetHeader, name, strings.TrimSpace(data[name]))
	}
	*list, g.http.withheld = append(*list, *read...), append(g.http.withheld, r.withheld...)
}

// readCompression returns the function for the key that turns one of nginx's modules on.
func readCompression(module, encoding string, maxLevel int) func(*globals, value) {
	return func(g *globals, v value) {
		if !v.Bool() {
			return
		}
		c := ingress.Compression{Encoding: encoding, Level: min(g.Get(module+"-level").Int, maxLevel), MinLength: int64(g.Get(module + "-min-length").Int)}
		c.Types = strings.Fields("text/html " + strings.ToLower(cmp.Or(g.Get(module+"-types").Text, compressedTypes)))
		if slices.Contains(c.Types, "*") {
			c.Types = nil
		}
		if skip := g.Get(module + "-disable").Text; skip == "msie6" {
			c.SkipAgents = `MSIE [4-6]\.`
		} else if skip != "" {
			c.SkipAgents = "(?i)" + skip
		}
		g.compression = append(g.compression, c)
	}
}
