package guard_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

// A remedy is a mistake in manifests, the advice that it gets, and the result of following that advice.
type remedy struct {
	objects  []string
	dropIn   bool
	advice   string   // a part of the message
	old, new string   // the edit that follows it
	handled  []string // what it says to implement in the proxy
	check    func(*testing.T, *proxy)
}

const (
	unlessGuard = "remove it only if it is not meant to restrict access"
	needsLogin  = prefix + "auth-url: 'http://auth/'"
	officeList  = "ipAllowList: {sourceRange: [" + office + "]}"
	toOffice    = "extensionRef: {group: traefik.io, kind: Middleware, name: m}"

	twoListeners = `kind: Gateway
metadata: {name: g}
spec:
  gatewayClassName: traefik
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: c}]}}`
)

func nginxConfig(data string) string { return configMap("ingress-nginx-controller", data) }

// routeOn returns an HTTPRoute for one of twoListeners, with further YAML for its rule.
func routeOn(listener, rule string) string {
	return fmt.Sprintf("kind: HTTPRoute\nmetadata: {name: r}\n"+
		"spec: {parentRefs: [{name: g, sectionName: %s}], rules: [{backendRefs: [{name: web, port: 80}], %s}]}", listener, rule)
}

// backendPolicy returns the Service of routeOn and a BackendTLSPolicy for it, with further YAML for its validation.
func backendPolicy(port, validation string) string {
	return fmt.Sprintf(`kind: Service
metadata: {name: web}
spec: {ports: [{name: secure, port: 80}]}
---
kind: BackendTLSPolicy
metadata: {name: p}
spec:
  targetRefs: [{group: "", kind: Service, name: web, sectionName: %s}]
  validation: {hostname: web.example, wellKnownCACertificates: System, %s}`, port, validation)
}

// answers returns a check of the statuses that an insider and an outsider get.
func answers(toInsider, toOutsider int) func(*testing.T, *proxy) {
	return func(t *testing.T, p *proxy) {
		assert.Equal(t, toInsider, p.get(insider, "/").Code)
		assert.Equal(t, toOutsider, p.get(outsider, "/").Code)
	}
}

// upstream returns the backend for "/", which has to be valid.
func (p *proxy) upstream(t *testing.T) ingress.Backend {
	var d site.Decision
	p.site.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "h", Path: "/"}}, nil)
	backend := d.Route.Entry.Backends[0]
	require.False(t, backend.Invalid)
	return backend
}

var remedies = map[string]remedy{
	"a blacklist": {
		objects: []string{annotated("nginx", prefix+"blacklist-source-range: "+office)},
		advice:  "did you mean " + prefix + "denylist-source-range?",
		old:     "blacklist", new: "denylist", check: answers(403, 200),
	},
	"a blacklist in the ConfigMap": {
		objects: []string{annotated("nginx"), nginxConfig("blacklist-source-range: " + office)},
		advice:  "did you mean denylist-source-range?",
		old:     "blacklist", new: "denylist", check: answers(403, 200),
	},
	"a blacklist for HAProxy": {
		objects: []string{annotated("haproxy", "haproxy.org/blacklist-source-range: "+office)},
		advice:  "did you mean haproxy.org/deny-list?",
		old:     "blacklist-source-range", new: "deny-list", check: answers(403, 200),
	},
	"a mistyped blacklist beside the ConfigMap's list": {
		objects: []string{annotated("nginx", prefix+"blacklist-source-ranges: '"+office+"'"), nginxConfig("denylist-source-range: 203.0.113.1")},
		advice:  "denylist-source-range? It can replace the ConfigMap's value",
		old:     "blacklist-source-ranges: '", new: "denylist-source-range: '203.0.113.1,", check: answers(403, 403),
	},
	"a synonym": {
		objects: []string{annotated("nginx", prefix+"temporary-redirect: 'https://b.example/'")},
		advice:  "did you mean " + prefix + "temporal-redirect?",
		old:     "temporary", new: "temporal", check: answers(302, 302),
	},
	"the opposite of an annotation": {
		objects: []string{annotated("nginx", prefix+"disable-cors: 'true'")},
		advice:  "replace it with one from the controller's documentation",
		old:     "disable-cors: 'true'", new: "enable-cors: 'false'",
		check: func(t *testing.T, p *proxy) {
			assert.NotContains(t, p.get(outsider, "/", "Origin", "https://b.example").Header(), "Access-Control-Allow-Origin")
		},
	},
	"the opposite of a key": {
		objects: []string{
			annotated("nginx", prefix+"configuration-snippet: 'add_header X-Snippet ran;'"),
			nginxConfig("annotations-risk-level: Critical, disable-snippet-annotations: 'true'"),
		},
		dropIn: true, advice: "replace it with one from the controller's documentation",
		old: "disable-snippet-annotations: 'true'", new: "allow-snippet-annotations: 'false'",
		check: func(t *testing.T, p *proxy) { assert.NotContains(t, p.get(outsider, "/").Header(), "X-Snippet") },
	},
	"another unit": {
		objects: []string{annotated("haproxy-ingress", "haproxy-ingress.github.io/limit-rpm: '60'")},
		advice:  "replace it with one from the controller's documentation",
		old:     "limit-rpm: '60'", new: "limit-rps: '1'",
		check: func(t *testing.T, p *proxy) {
			var statuses []int
			for range 30 {
				statuses = append(statuses, p.get(outsider, "/").Code)
			}
			assert.Contains(t, statuses, 429)
		},
	},
	"a misnamed guard": {
		objects: []string{annotated("nginx", prefix+"allowed-ips: "+office)},
		advice:  unlessGuard,
		old:     "allowed-ips", new: "allowlist-source-range", check: answers(200, 403),
	},
	"a misnamed guard in the ConfigMap": {
		objects: []string{annotated("nginx"), nginxConfig("allowed-ips: " + office)},
		advice:  unlessGuard,
		old:     "allowed-ips", new: "whitelist-source-range", check: answers(200, 403),
	},
	"a misnamed guard that Traefik rejects": {
		objects: []string{annotated("traefik", "traefik.ingress.kubernetes.io/router.ipallowlist: "+office), middleware(officeList)},
		advice:  unlessGuard,
		old:     "ipallowlist: " + office, new: "middlewares: default-m@kubernetescrd", check: answers(200, 403),
	},
	"an exemption that is meant for one Ingress, and so stays out of the ConfigMap": {
		objects: []string{
			object{path: "/admin", annotations: []string{needsLogin, prefix + "no-auth-locations: /admin"}}.String(),
			object{name: "other", host: "other", path: "/admin", annotations: []string{needsLogin}}.String(),
		},
		advice: "only if it should apply to every Ingress",
		old:    needsLogin + ", " + prefix + "no-auth-locations: /admin", new: "",
		check: func(t *testing.T, p *proxy) {
			assert.Equal(t, 200, p.get(outsider, "/admin").Code)
			assert.Equal(t, 401, p.get(outsider, "http://other/admin").Code)
		},
	},
	"source ranges with the PROXY protocol": {
		objects: []string{annotated("nginx", officeOnly), nginxConfig("use-proxy-protocol: 'true'")},
		advice:  "list it in Options.Handled; if you turn the protocol off, all clients count as the load balancer",
		handled: []string{"use-proxy-protocol"}, check: answers(200, 403),
	},
	"a snippet with the PROXY protocol": {
		objects: []string{annotated("nginx", prefix+"configuration-snippet: 'allow "+office+"; deny all;'"), nginxConfig("use-proxy-protocol: 'true'")},
		advice:  "implement use-proxy-protocol in the listener; if you turn the protocol off, all clients count as the load balancer",
		handled: []string{"use-proxy-protocol"}, check: answers(200, 403),
	},
	"a forbidden snippet": {
		objects: []string{annotated("nginx", prefix+"configuration-snippet: 'deny all;'")},
		dropIn:  true, advice: "replace the snippet, and any guard in it, with annotations",
		old: "configuration-snippet: 'deny all;'", new: "denylist-source-range: '" + everyone + "'", check: answers(403, 403),
	},
	"passthrough beside a login": {
		objects: []string{annotated("nginx", needsLogin, prefix+"ssl-passthrough: 'true'")},
		dropIn:  true, advice: "keep the guards and turn passthrough off",
		old: "'true'", new: "'false'", check: answers(401, 401),
	},
	"the former annotation for a backend's CA": {
		objects: []string{annotated("nginx", prefix+"backend-protocol: HTTPS", prefix+"secure-verify-ca-secret: default/ca")},
		dropIn:  true, advice: `proxy-ssl-secret together with proxy-ssl-verify: "on"`,
		old: "secure-verify-ca-secret", new: "proxy-ssl-verify: 'on', " + prefix + "proxy-ssl-secret",
		check: func(t *testing.T, p *proxy) {
			assert.False(t, p.upstream(t).SkipVerify)
			assert.Equal(t, "ca", p.upstream(t).CASecret)
		},
	},
	"an expression for the headers of a login": {
		objects: []string{annotated("traefik", useMiddleware), middleware("forwardAuth: {address: 'http://auth/', authResponseHeadersRegex: ^X-}")},
		advice:  "list each header that it covers in authResponseHeaders",
		old:     "Regex: ^X-", new: ": [X-User, X-Role]",
		check: func(t *testing.T, p *proxy) {
			require.Equal(t, 200, p.get(outsider, "/", "Cookie", "session=ann", "X-User", "root", "X-Role", "admin").Code)
			assert.Equal(t, []string{"ann"}, p.forwarded.Header["X-User"])
			assert.Empty(t, p.forwarded.Header["X-Role"])
		},
	},
	"an unread field of a Middleware": {
		objects: []string{annotated("traefik", useMiddleware), middleware("ipAllowList: {sourceRange: [192.0.0.0/4], except: [200.0.0.0/5]}")},
		advice:  "get the same effect from other fields",
		old:     "/4], except: [200.0.0.0/5]", new: "/5]", check: answers(200, 403),
	},
	"two kinds in one Middleware": {
		objects: []string{middleware("addPrefix: {prefix: /a}, " + officeList), annotated("traefik", useMiddleware)},
		advice:  "give each kind a Middleware of its own and refer to them all",
		old:     "addPrefix: {prefix: /a}, ",
		new: "chain: {middlewares: [{name: a}, {name: b}]}}\n---\n" +
			"kind: Middleware\nmetadata: {name: a}\nspec: {addPrefix: {prefix: /a}}\n---\nkind: Middleware\nmetadata: {name: b}\nspec: {",
		check: answers(200, 403),
	},
	"two tests in one condition": {
		objects: []string{strings.Replace(annotated("HTTPProxy"), `prefix: "/"`, "header: {name: a, contains: b, notcontains: c}", 1)},
		advice:  "give each test a condition of its own",
		old:     ", notcontains", new: "}}, {header: {name: a, notcontains",
		check: func(t *testing.T, p *proxy) {
			assert.Equal(t, 200, p.get(outsider, "/", "A", "b").Code)
			assert.Equal(t, 404, p.get(outsider, "/", "A", "bc").Code)
		},
	},
	"a depth in X-Forwarded-For": {
		objects: []string{annotated("traefik", useMiddleware), middleware("ipAllowList: {sourceRange: [" + office + "], ipStrategy: {depth: 2}}")},
		advice:  "make it a trusted proxy before you remove this setting",
		old:     ", ipStrategy: {depth: 2}", new: "",
		check: func(t *testing.T, p *proxy) {
			assert.Equal(t, 200, p.get("198.51.100.1:1", "/", "X-Forwarded-For", "192.0.2.1, 198.51.100.2").Code)
			assert.Equal(t, 403, p.get("198.51.100.1:1", "/", "X-Forwarded-For", "192.0.2.1, 203.0.113.1, 198.51.100.2").Code)
		},
	},
	"annotations under spec": {
		objects: []string{strings.Replace(annotated("nginx"), ", annotations: {}}\nspec: {", "}\nspec: {annotations: {"+officeOnly+"}, ", 1)},
		advice:  unlessGuard,
		old:     "}\nspec: {annotations: {" + officeOnly + "}, ", new: ", annotations: {" + officeOnly + "}}\nspec: {", check: answers(200, 403),
	},
	"a misspelt field of a match": {
		objects: []string{twoListeners, routeOn("http", "matches: [{header: [{name: X-Key, value: k}]}]")},
		advice:  "remove it only if it is not meant to select or restrict requests",
		old:     "header:", new: "headers:",
		check: func(t *testing.T, p *proxy) {
			assert.Equal(t, 200, p.get(outsider, "/", "X-Key", "k").Code)
			assert.Equal(t, 404, p.get(outsider, "/").Code)
		},
	},
	"a misspelt listener": {
		objects: []string{twoListeners, routeOn("htps", "")},
		advice:  "correct them to match a listener of the Gateway; without them",
		old:     "htps", new: "https",
		check: func(t *testing.T, p *proxy) {
			assert.Equal(t, 200, p.get(outsider, "https://h/").Code)
			assert.Equal(t, 404, p.get(outsider, "http://h/").Code)
		},
	},
	"a guard inside another filter": {
		objects: []string{twoListeners, middleware(officeList), routeOn("http", "filters: [{type: URLRewrite, urlRewrite: {hostname: b}, "+toOffice+"}]")},
		advice:  "type ExtensionRef: put it in a filter of its own",
		old:     ", extensionRef", new: "}, {type: ExtensionRef, extensionRef", check: answers(200, 403),
	},
	"another filter inside a guard": {
		objects: []string{twoListeners, middleware(officeList), routeOn("http", "filters: [{type: ExtensionRef, "+toOffice+", requestHeaderModifier: {remove: [X-User]}}]")},
		advice:  "type RequestHeaderModifier: put it in a filter of its own",
		old:     ", requestHeaderModifier", new: "}, {type: RequestHeaderModifier, requestHeaderModifier",
		check: func(t *testing.T, p *proxy) {
			require.Equal(t, 200, p.get(insider, "/", "X-User", "root").Code)
			assert.Empty(t, p.forwarded.Header["X-User"])
		},
	},
	"a misspelt field of a BackendTLSPolicy": {
		objects: []string{twoListeners, routeOn("http", ""), backendPolicy("secure", "subjectAltName: [{type: Hostname, hostname: pay.example}]")},
		advice:  "correct its name or indentation, because without it",
		old:     "subjectAltName", new: "subjectAltNames",
		check: func(t *testing.T, p *proxy) { assert.Equal(t, []string{"pay.example"}, p.upstream(t).Verify.Hosts) },
	},
	"a misspelt port of a BackendTLSPolicy": {
		objects: []string{twoListeners, routeOn("http", ""), backendPolicy("secrue", "")},
		advice:  "write the name of a port; without sectionName",
		old:     "secrue", new: "secure",
		check: func(t *testing.T, p *proxy) { assert.NotNil(t, p.upstream(t).Verify) },
	},
}

// messages applies manifests, and returns what both their reader and the dialects report.
func (p *proxy) messages(t *testing.T, text string) string {
	var set manifests.Set
	require.NoError(t, set.Read("test.yaml", strings.NewReader(text)))
	return fmt.Sprint(set.Problems, p.apply(t, text).problems)
}

func TestFollowingARemedyKeepsWhatWasMeant(t *testing.T) { follow(t, remedies) }

// follow checks the advice for each mistake, applies it, and checks the result.
func follow(t *testing.T, remedies map[string]remedy) {
	for name, r := range remedies {
		t.Run(name, func(t *testing.T) {
			p := newProxy()
			if r.dropIn {
				p.opts.DropIn, p.opts.Mode = true, ingress.Compat
			}
			wrong := strings.Join(r.objects, "\n---\n")
			assert.Contains(t, p.messages(t, wrong), r.advice)

			p.opts.Handled = r.handled
			mended := strings.Replace(wrong, r.old, r.new, 1)
			assert.NotContains(t, p.messages(t, mended), r.advice)
			r.check(t, p)
		})
	}
}
