package compat

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

var (
	services = []string{"red", "green", "blue"}
	paths    = []string{"/", "/a", "/shop", "/shop/", "/shop/cart", "/shop/cart/items", "/old"}
	targets  = append([]string{"/about", "/shopping", "/shop/7", "/old/page?q=a+b"}, paths...)
)

// middlewares has the specs by name. AUTH stands for the authentication service.
var middlewares = map[string]string{
	"https":   `redirectScheme: {scheme: https, permanent: true}`,
	"port":    `redirectScheme: {scheme: https, port: "9443"}`,
	"moved":   `redirectRegex: {regex: "/old/(.*)", replacement: "/new/$1"}`,
	"cors":    `headers: {accessControlAllowOriginList: ["https://app.test"], accessControlAllowMethods: [PUT]}`,
	"strip":   `stripPrefix: {prefixes: [/shop/cart, /shop, /a]}`,
	"slash":   `stripPrefix: {prefixes: [/shop], forceSlash: true}`,
	"word":    `stripPrefixRegex: {regex: ["/[a-z]+"]}`,
	"replace": `replacePathRegex: {regex: "^/shop/(.*)", replacement: "/store/$1"}`,
	"index":   `replacePath: {path: /index}`,
	"add":     `addPrefix: {prefix: /v1}`,
	"host":    `headers: {customRequestHeaders: {Host: inner.test}}`,
	"first":   `headers: {customRequestHeaders: {X-User: first}, customResponseHeaders: {X-Mark: first}}`,
	"second":  `headers: {customRequestHeaders: {X-User: second}, customResponseHeaders: {X-Mark: second}}`,
	"chain":   `chain: {middlewares: [{name: first}, {name: second}]}`,

	"near":    `ipAllowList: {sourceRange: [127.0.0.1]}`,
	"far":     `ipAllowList: {sourceRange: [192.0.2.0/24]}`,
	"hidden":  `ipAllowList: {sourceRange: [192.0.2.0/24], rejectStatusCode: 404}`,
	"basic":   `basicAuth: {secret: users}`,
	"named":   `basicAuth: {secret: users, realm: staff, headerField: X-User, removeHeader: true}`,
	"plain":   `basicAuth: {secret: ann}`,
	"forward": `forwardAuth: {address: "http://AUTH/check", authResponseHeaders: [X-User]}`,
	"narrow":  `forwardAuth: {address: "http://AUTH/check", authRequestHeaders: [Cookie]}`,
	"rate":    `rateLimit: {average: 1, period: 1h, burst: 3}`,
	"single":  `rateLimit: {average: 2, period: 1h}`,
	"free":    `rateLimit: {average: 0}`,
}

// Each of these middlewares gets a host of its name.
var policies = strings.Fields("near far hidden basic named plain forward narrow rate single free")

// A generator writes manifests.
type generator struct {
	strings.Builder
	*rand.Rand
}

func (g *generator) pick(list ...string) string { return list[g.IntN(len(list))] }

func (g *generator) object(version, kind, metadata, format string, args ...any) {
	fmt.Fprintf(g, "---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}\n", version, kind, metadata, fmt.Sprintf(format, args...))
}

// A router is an Ingress with one path.
type router struct {
	host, path, pathType string
	middlewares          string // names, separated by spaces
	annotations          []string
	defaultBackend       bool
}

func (g *generator) ingress(r router, service int) {
	if names := strings.Fields(r.middlewares); len(names) > 0 {
		r.annotations = append(r.annotations, "middlewares: 'default-"+strings.Join(names, "@kubernetescrd,default-")+"@kubernetescrd'")
	}
	annotations := "kubernetes.io/ingress.class: traefik"
	for _, a := range r.annotations {
		if a != "" {
			annotations += ", traefik.ingress.kubernetes.io/router." + a
		}
	}
	backend := fmt.Sprintf("{service: {name: %s, port: {name: http}}}", services[service%len(services)])
	spec := fmt.Sprintf("rules: [{host: %s, http: {paths: [{path: %q, pathType: %s, backend: %s}]}}]", r.host, r.path, r.pathType, backend)
	if r.defaultBackend {
		spec += ", defaultBackend: " + backend
	}
	g.object("networking.k8s.io/v1", "Ingress", fmt.Sprintf("r%d, annotations: {%s}", g.Len(), annotations), "spec: {%s}", spec)
}

// routers writes the Ingresses of a host. Their priorities differ, because Traefik does
// not always break a tie in the same way.
func (g *generator) routers(host string) {
	for taken := make(map[int]bool); len(taken) < len(services); {
		r, matcher := router{host: host, path: g.pick("/", g.pick(paths...)), pathType: "Prefix", defaultBackend: g.IntN(8) == 0}, "PathPrefix"
		switch g.IntN(6) {
		case 0, 1:
			r.path, r.pathType, matcher = g.pick(paths...), "Exact", "Path"
		case 2:
			r.path, r.pathType, matcher = g.pick("/[0-9]+", "/s.*t", "/o"), "ImplementationSpecific", "PathRegexp"
			r.annotations = []string{"pathmatcher: PathRegexp"}
		}
		priority := len(fmt.Sprintf("Host(%q) && %s(%q)", host, matcher, r.path))
		if g.IntN(5) == 0 {
			priority += g.IntN(30) - 15
			r.annotations = append(r.annotations, fmt.Sprintf("priority: '%d'", priority))
		}
		r.annotations = append(r.annotations,
			g.pick("", "", "", "entrypoints: web", "entrypoints: websecure", "entrypoints: 'web,websecure'"), g.pick("", "", "", "", "", "tls: 'true'"))
		r.middlewares = strings.Join([]string{
			g.pick("", "", "", "cors", "https", "port", "cors https", "https cors", "cors port", "cors moved", "moved cors", "https moved"),
			g.pick("", "strip", "strip", "slash", "word", "replace", "index"), g.pick("", "add"), g.pick("", "", "host", "chain"),
		}, " ")
		if !taken[priority] {
			taken[priority] = true
			g.ingress(r, len(taken))
		}
	}
}

const gatewayAPI = "gateway.networking.k8s.io/v1"

// httpRoute writes rules that show by a redirect which of them has matched. Traefik
// would not forward them to an ExternalName.
func (g *generator) httpRoute(host string) {
	matches := []string{"PathPrefix /", "PathPrefix /shop", "PathPrefix /shop/cart/items", "Exact /shop/7", "RegularExpression ^/s.*$", "RegularExpression ^/shop/.+$"}
	rules := ""
	for _, i := range g.Perm(len(matches))[:4] {
		kind, value, _ := strings.Cut(matches[i], " ")
		rules += fmt.Sprintf("{matches: [{path: {type: %s, value: %q}}], filters: [{type: RequestRedirect, requestRedirect: {scheme: https, hostname: rule%d.test}}]},", kind, value, i)
	}
	g.object(gatewayAPI, "HTTPRoute", host, "spec: {parentRefs: [{name: edge}], hostnames: [%s], rules: [%s]}", host, rules)
}

// definitions returns CRDs without schemas for the kinds that Traefik watches.
func definitions() string {
	var g generator
	for kind := range strings.FieldsSeq("IngressRoute IngressRouteTCP IngressRouteUDP Middleware MiddlewareTCP ServersTransport ServersTransportTCP TLSOption TLSStore TraefikService") {
		plural := strings.ToLower(kind) + "s"
		g.object("apiextensions.k8s.io/v1", "CustomResourceDefinition", plural+".traefik.io", `spec: {group: traefik.io, scope: Namespaced, names: {kind: %s, plural: %s},
			versions: [{name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}`, kind, plural)
	}
	return g.String()
}
