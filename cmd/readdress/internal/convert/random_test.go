package convert

// Random manifests of every dialect.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
)

// A dialect has groups of annotations that belong together. An "@" stands for its
// prefix.
type dialect struct {
	prefix, regexMark string
	groups            []string
}

var vocabularies = map[string]dialect{
	"nginx": {"nginx.ingress.kubernetes.io/", "", []string{
		`@use-regex: "true"`, `@rewrite-target: /$2`, `@rewrite-target: /`, `@app-root: /app`, `@force-ssl-redirect: "true"`,
		`@permanent-redirect: "https://new.example/a"`, `@auth-url: "https://login.example/"`, `@upstream-vhost: in.example`,
		`@canary: "true", @canary-weight: "30"`, `@canary: "true", @canary-by-header: X-A, @canary-by-header-value: "yes", @canary-by-cookie: c`,
		`@enable-cors: "true"`, `@enable-cors: "true", @cors-allow-origin: "https://a.example, https://*.b.example"`,
		`@proxy-read-timeout: "360000"`, `@affinity: cookie`, `@backend-protocol: GRPC`, `@from-to-www-redirect: "true"`,
		`@proxy-body-size: 8m`, `@rewrite-target: /, @x-forwarded-prefix: /api`, `@configuration-snippet: "proxy_set_header X-A b;"`,
	}},
	"nginxorg": {"nginx.org/", "", []string{
		`@rewrites: "serviceName=s1 rewrite=/v2/"`, `@path-regex: case_sensitive`, `@redirect-to-https: "true"`, `@basic-auth-secret: users`, `@ssl-services: s2`,
	}},
	"haproxy": {"haproxy.org/", "", []string{
		`@path-rewrite: '/api/(.*) /\1'`, `@path-rewrite: /x`, `@ssl-redirect: "true"`, `@set-host: in.example`, `@allow-list: 10.0.0.0/8`,
		`@response-set-header: X-A on`, `@request-redirect: new.example`, `@cors-enable: "true"`, `@timeout-server: 1500ms`,
	}},
	"haproxy-ingress": {"haproxy-ingress.github.io/", "", []string{
		`@rewrite-target: /`, `@path-type: regex`, `@app-root: /app`, `@redirect-to: "https://new.example"`, `@auth-secret: users`, `@server-alias: c.example`,
	}},
	"traefik": {"traefik.ingress.kubernetes.io/", "", []string{
		`@router.middlewares: default-strip@kubernetescrd`, `@router.middlewares: default-auth@kubernetescrd`, `@router.priority: "100"`,
		`@router.pathmatcher: PathRegexp`, `@rule-type: PathPrefixStrip`, `@rewrite-target: /v2`,
	}},
	"contour": {"projectcontour.io/", "", []string{
		`@response-timeout: 90s`, `@retry-on: 5xx, @per-try-timeout: 2m`, `ingress.kubernetes.io/force-ssl-redirect: "true"`, `kubernetes.io/ingress.allow-http: "false"`,
	}},
	"kong": {"konghq.com/", "/~", []string{
		`@strip-path: "true"`, `@methods: "GET,PURGE"`, `@headers.x-a: "1,2"`, `@protocols: https, @https-redirect-status-code: "301"`,
		`@plugins: auth`, `@regex-priority: "5"`, `@preserve-host: "false"`,
	}},
	"bfe": {"bfe.ingress.kubernetes.io/", "", []string{
		`@rewrite-url.path-prefix-trim: '[{"params": "/api"}]'`, `@rewrite-url.query-add: '[{"params": {"a": "1"}}]'`, `@router.cookie: "c: 1"`,
		`@router.header: "X-A: 1"`, `@redirect.scheme-set: https`, `@rewrite-url.host: '[{"params": "in.example"}]'`,
	}},
	"HTTPRoute": {groups: []string{
		`filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /v2}}}]`, `timeouts: {request: 0s, backendRequest: 1s}`,
		`filters: [{type: CORS, cors: {allowOrigins: ["*"], allowCredentials: true}}]`, `filters: [{type: ExtensionRef}]`,
		`filters: [{type: RequestMirror, requestMirror: {backendRef: {name: s3, port: 80}, percent: 7}}]`,
	}},
	"HTTPProxy": {groups: []string{
		`pathRewritePolicy: {replacePrefix: [{replacement: /v2}]}`, `timeoutPolicy: {response: 1s}`, `ipAllowPolicy: [{source: Peer, cidr: 10.0.0.0/8}]`,
	}},
}

const middlewares = `{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: strip}, spec: {stripPrefix: {prefixes: [/api, /app]}}}
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: auth}, spec: {basicAuth: {secret: users}}}
`

// randomManifests returns up to three objects, which mostly compete for one host.
// Low seeds give one object, and the lowest no annotations.
func randomManifests(t *testing.T, name string, seed uint64) string {
	r, d, text := testseed.Rand(t, seed, uint64(len(name))), vocabularies[name], middlewares
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	for i := range 1 + r.IntN(min(3, 1+int(seed/4))) {
		meta := fmt.Sprintf("name: web%d, namespace: %s", i, pick("default", "default", "default", "shop"))
		host := pick("a.example", "a.example", "a.example", "a.example", "b.example", "*.example")
		group := pick("", pick(d.groups...), pick(d.groups...))
		if seed < 2 {
			group = ""
		}
		var rules string
		for range 1 + r.IntN(2) {
			path, service := pick("/", "/", "/api", "/api/", "/api/v1", "/app"), pick("s1", "s2", `"on"`)
			switch kind := pick("Prefix", "Prefix", "Exact", "ImplementationSpecific"); name {
			case "HTTPRoute":
				rules += fmt.Sprintf("{matches: [{path: {value: %s}, %s}], backendRefs: [{name: %s, port: 80}], %s},",
					path, pick("", "", "method: GET", "queryParams: [{name: q, type: RegularExpression, value: a|b}]"), service, group)
			case "HTTPProxy":
				rules += fmt.Sprintf("{conditions: [{%s: %s}, %s], services: [{name: %s, port: 80}], %s},",
					pick("prefix", "exact"), path, pick("", "", "", "{header: {name: X-A, notpresent: true}}"), service, group)
			default:
				if kind == "ImplementationSpecific" {
					path = pick(path, d.regexMark+"/api(/|$)(.*)", d.regexMark+pick("/api/v[0-9]+", `/.*\.png$`))
				}
				rules += fmt.Sprintf("{path: '%s', pathType: %s, backend: {service: {name: %s, port: {number: 80}}}},", path, kind, service)
			}
		}
		switch name {
		case "HTTPRoute":
			text += fmt.Sprintf("---\nkind: HTTPRoute\nmetadata: {%s}\nspec: {hostnames: [%q], rules: [%s]}\n", meta, host, rules)
		case "HTTPProxy":
			text += fmt.Sprintf("---\nkind: HTTPProxy\nmetadata: {%s}\nspec: {virtualhost: {fqdn: h%d.example, %s}, routes: [%s]}\n", meta, i, pick("", "", "tls: {secretName: tls}"), rules)
		default:
			text += fmt.Sprintf("---\nkind: Ingress\nmetadata: {%s, annotations: {%s}}\nspec: {ingressClassName: %s, rules: [{host: %q, http: {paths: [%s]}}], %s}\n",
				meta, strings.ReplaceAll(" "+group, " @", " "+d.prefix), name, host, rules,
				pick("", "", "", fmt.Sprintf("tls: [{hosts: [%q], secretName: tls}]", host), "defaultBackend: {service: {name: s3, port: {number: 80}}}"))
		}
	}
	return text
}
