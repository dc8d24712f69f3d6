package diff

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/route/ingress/manifests"
)

func loadText(t *testing.T, text string, opts engine.Options) *engine.Config {
	set := new(manifests.Set)
	require.NoError(t, set.Read("f", strings.NewReader(text)))
	c, err := engine.Load(set, &opts)
	require.NoError(t, err)
	return c
}

// verdict compares as the command does. It returns "proved", what differs, or the reasons of the gaps.
func verdict(t *testing.T, a, b *engine.Config, harmless ...string) string {
	parts := ByAddress(a, b, 0, harmless)
	for _, d := range parts {
		require.NoError(t, d.Run(Sample{N: 1}))
		d.CompareListeners(0)
		d.Harmless = harmless
		d.CompareInput(0)
	}
	parts.CompareObjects(a, b)
	total := parts.Total()
	if total.Different > 0 {
		return "different " + total.Groups()[0].What
	} else if total.Proved() {
		return "proved"
	}
	reasons := "undecided"
	for _, g := range total.Gaps {
		reasons += ": " + g.Reason
	}
	return reasons
}

var spelledOut = strings.NewReplacer("N@", "nginx.ingress.kubernetes.io/", "T@", "traefik.ingress.kubernetes.io/", "@crd", "@kubernetescrd")

func ingressText(name, class, path, service, annotations string) string {
	pathType := "Prefix"
	if strings.Contains(path, "[") {
		pathType = "ImplementationSpecific"
	}
	return spelledOut.Replace(fmt.Sprintf("---\n{kind: Ingress, metadata: {name: %s, annotations: {%s}}, spec: {ingressClassName: %s, rules: [{host: h.example, "+
		"http: {paths: [{path: '%s', pathType: %s, backend: {service: {name: %s, port: {number: 80}}}}]}}]}}\n", name, annotations, class, path, pathType, service))
}

func objectText(apiVersion, kind, name, rest string) string {
	return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}\n", apiVersion, kind, name, rest)
}

func TestInput(t *testing.T) {
	nginx := func(annotations string) string { return ingressText("a", "nginx", "/", "web", annotations) }
	middleware := func(name, spec string) string {
		return objectText("traefik.io/v1alpha1", "Middleware", name, "spec: {"+spec+"}")
	}
	traefik := func(list ...string) string {
		return ingressText("a", "traefik", "/", "web", "T@router.middlewares: 'default-"+strings.Join(list, "@crd,default-")+"@crd'") +
			middleware("office", "ipAllowList: {sourceRange: [10.0.0.0/8]}") + middleware("vpn", "ipAllowList: {sourceRange: [10.1.0.0/16]}") +
			middleware("login", "basicAuth: {secret: users}") + middleware("limit", "rateLimit: {average: 1}") + middleware("strip", "stripPrefix: {prefixes: [/a]}") +
			middleware("https", "redirectScheme: {scheme: https}") + middleware("cors", "headers: {accessControlAllowOriginList: ['https://ui.example']}") +
			middleware("token", "headers: {customRequestHeaders: {Authorization: a}}") + middleware("errors", "errors: {service: {name: pages, port: 80}}") +
			middleware("csp", "headers: {contentSecurityPolicy: a}") + middleware("chain", "chain: {middlewares: [{name: csp}]}")
	}
	route := func(gateway string) string {
		return objectText("gateway.networking.k8s.io/v1", "HTTPRoute", "r", "spec: {parentRefs: [{name: "+gateway+"}], hostnames: [h.example], rules: [{backendRefs: [{name: web, port: 80}]}]}")
	}
	gateway := func(rest string) string {
		return objectText("gateway.networking.k8s.io/v1", "Gateway", "edge", "spec: {gatewayClassName: c, listeners: [{name: a, port: 80, protocol: HTTP}]"+rest+"}")
	}
	service := func(spec string) string { return nginx("") + objectText("v1", "Service", "web", "spec: {"+spec+"}") }
	config := func(name, data string) string { return objectText("v1", "ConfigMap", name, "data: {"+data+"}") }
	settings := func(data string) string { return config("ingress-nginx-controller", data) }
	class := func(name string) string {
		return objectText("networking.k8s.io/v1", "IngressClass", name, "spec: {controller: k8s.io/ingress-nginx}")
	}
	private := func(name, path, service string) string {
		return ingressText(name, "private", path, service, "") + class("private")
	}
	policy := func(value string) string {
		return objectText("gateway.envoyproxy.io/v1alpha1", "BackendTrafficPolicy", "p", "spec: {targetRefs: [{kind: HTTPRoute, name: r}], x: "+value+"}")
	}
	endpoints := func(ip string) string {
		return objectText("v1", "Endpoints", "web", "subsets: [{addresses: [{ip: "+ip+"}]}]")
	}
	guarded := ingressText("g", "nginx", "/admin/area", "web", "N@allowlist-source-range: 10.0.0.0/8")
	const port, canary = "ports: [{port: 80}]", "N@canary: 'true', N@canary-weight: '10'"
	const login = "N@auth-url: 'http://login.default.svc/check'"
	services := func(name, app string) string {
		return objectText("v1", "Service", "web", "spec: {"+port+"}") + objectText("v1", "Service", name, "spec: {selector: {app: "+app+"}}")
	}
	ciphers := func(name, list string) string {
		return ingressText(name, "nginx", "/"+name, "web", "N@ssl-ciphers: "+list)
	}
	limited := func(name string) string { return ingressText(name, "nginx", "/"+name, "web", "N@limit-rps: '1'") }
	replace := strings.ReplaceAll
	for _, c := range []struct{ a, b, want string }{
		{nginx("N@proxy-buffer-size: 8k"), ingressText("b", "nginx", "/", "web", "N@proxy-buffer-size: 8k"), "proved"},
		{nginx("N@proxy-buffer-size: 8k"), ingressText("b", "nginx", "/", "web", "N@proxy-buffer-size: 16k"), "Ingress default/a differs in nginx.ingress.kubernetes.io/proxy-buffer-size"},
		{nginx("N@proxy-ssl-secret: default/ca, N@proxy-ssl-verify: 'on'"), nginx("N@proxy-ssl-secret: default/ca"), "undecided"},
		{nginx("N@proxy-body-size: 1m"), nginx(""), "proved"},
		{nginx("N@enable-cors: 'true', N@cors-allow-methods: PUT"), nginx("N@enable-cors: 'true', N@cors-allow-methods: put"), "different CORS"},
		{nginx("owner: a, meta.helm.sh/release-name: a"), nginx(""), "proved"},
		{nginx("cert-manager.io/issuer: a"), nginx(""), "cert-manager.io/issuer"},
		{nginx("") + ingressText("c", "nginx", "/", "next", canary), nginx("") + ingressText("c", "nginx", "/", "next", canary+", example.com/x: a"), "example.com/x"},

		{nginx("") + settings("ssl-protocols: TLSv1.3"), nginx("") + settings(""), "data.ssl-protocols"},
		{nginx("") + settings("ssl-redirect: 'true'"), nginx("") + settings(""), "proved"},
		{nginx("") + config("tcp-services", "'22': a/b:22"), nginx(""), "ConfigMap default/tcp-services is only on one side"},
		{nginx("") + config("web", "a: b"), nginx("") + config("web", "a: c"), "proved"},
		{nginx("") + objectText("apps/v1", "Deployment", "ingress-nginx-controller", "spec: {x: 1}"), nginx(""), "undecided"},

		{nginx("") + settings("ssl-redirect: 'true'"), nginx("") + config("ingress-nginx-next-controller", "ssl-redirect: 'true'"), "only on one side"},
		{traefik("strip") + config("traefik", "traefik.yaml: a"), traefik("strip") + config("traefik", "traefik.yaml: b"), "ConfigMap default/traefik"},
		{ciphers("a", "A") + ciphers("b", "B"), replace(ciphers("a", "A"), "name: a", "name: c") + ciphers("b", "B"), "its age, which decides"},
		{limited("a") + limited("b"), replace(limited("a"), "}}]}}]", "}}, {path: /b, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]"), "share a limit"},

		{nginx(login) + services("login", "a"), nginx(login) + services("login", "b"), "Service default/login"},
		{service(port + ", selector: {a: b}"), service(port + ", selector: {a: c}"), "Service default/web differs in spec.selector.a"},
		{service("ports: [{name: b, port: 80}]"), service("ports: [{name: a, port: 9}, {name: b, port: 80, targetPort: 80, protocol: TCP}], type: ClusterIP, clusterIP: 10.0.0.1"), "proved"},
		{service(port), service("ports: [{port: 80, targetPort: 81}]"), "targetPort"},
		{service(port) + endpoints("10.0.0.1"), service(port) + endpoints("10.0.0.2"), "Endpoints default/web"},
		{service(port+", selector: {a: b}") + endpoints("10.0.0.1"), service(port + ", selector: {a: b}"), "proved"},

		{traefik("csp"), replace(traefik("csp"), "csp", "policy"), "undecided"}, // the annotation has a warning
		{traefik("chain"), replace(traefik("chain"), "Policy: a", "Policy: b"), "Middleware default/csp differs in spec.headers.contentSecurityPolicy"},
		{traefik("strip"), replace(traefik("strip"), "Policy: a", "Policy: b"), "proved"},
		{traefik("office"), replace(traefik("office"), "office", "staff"), "proved"},
		{traefik("office", "vpn", "strip"), traefik("strip", "vpn", "office"), "proved"},
		{traefik("limit", "login"), traefik("login", "limit"), "different policy"},
		{traefik("cors", "login"), traefik("login", "cors"), "the place of CORS after a guard or limit"},
		{traefik("token", "login"), traefik("login", "token"), "after request headers Authorization"},
		{replace(traefik("token", "strip"), "Authorization", "X-Forwarded-Prefix"), replace(traefik("strip", "token"), "Authorization", "X-Forwarded-Prefix"), "after a rewrite"},
		{traefik("token", "strip"), traefik("strip", "token"), "proved"},
		{traefik("limit", "limit"), traefik("limit"), "different policy"},
		{traefik("office"), replace(traefik("office"), "traefik.io/", "traefik.containo.us/"), "apiVersion"},
		{traefik("errors") + services("pages", "a"), traefik("errors") + services("pages", "b"), "Service default/pages"},
		{traefik("https", "office"), traefik("office", "https"), "undecided"},
		{traefik("login") + objectText("v1", "Secret", "users", "data: {a: YQ==}"), traefik("login") + objectText("v1", "Secret", "users", "data: {a: Yg==}"), "Secret default/users differs in data.a,"},

		{route("private"), route("public"), "move from Gateway default/private to Gateway default/public"},
		{route("edge") + gateway(""), route("edge"), "different"},
		{route("edge") + gateway(""), route("edge") + gateway(", addresses: [{value: 192.0.2.1}]"), "spec.addresses[0].value"},
		{route("edge") + gateway(""), route("edge") + replace(gateway(""), "name: edge", "name: edge, labels: {istio.io/rev: a, team: b}"), "differs in label istio.io/rev,"},
		{route("edge") + policy("1"), route("edge") + policy("2"), "BackendTrafficPolicy default/p differs in spec.x"},
		{nginx(""), route("edge"), "add -converted"},
		{nginx("") + private("b", "/", "admin"), ingressText("z", "nginx", "/", "web", "") + private("b", "/", "admin"), "proved"},
		{nginx("") + private("b", "/", "admin"), nginx("") + private("b", "/", "other"), "different backends"},
		{nginx("") + private("b", "/admin", "admin"), nginx("") + ingressText("b", "nginx", "/admin", "admin", ""), "move from class private to class nginx"},
		{private("a", "/", "web"), private("a", "/", "web") + ingressText("b", "nginx", "/", "web", ""), "undecided"},
		{nginx("") + ingressText("c", "nginx", "/", "next", canary), nginx("") + ingressText("c", "private", "/", "next", canary) + class("private"), "different"},

		// Only the controller tries the longer expression before the guard.
		{guarded + ingressText("b", "nginx", "/[a-z]", "web", "N@use-regex: 'true'"), guarded + ingressText("b", "nginx", "/[a-mn-uv-xyz]", "web", "N@use-regex: 'true'"), "your controller may not"},
	} {
		opts := engine.Options{Compat: true, Enforce: true}
		a, b := loadText(t, c.a, opts), loadText(t, c.b, opts)
		assert.Contains(t, verdict(t, a, b), c.want, "%s\n%s", c.a, c.b)
		assert.Equal(t, c.want == "proved", verdict(t, b, a) == "proved", "in reverse:\n%s\n%s", c.a, c.b)
	}
}

// The paths of an Ingress share its list of networks, so their product must not count.
func TestInputTakesLinearMemory(t *testing.T) {
	testsize.SkipRace(t)
	allocated := func(n int) uint64 {
		var paths, networks []string
		for i := range n {
			paths = append(paths, fmt.Sprintf("{path: /p%d, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}", i))
			networks = append(networks, fmt.Sprintf("2001:db8:%d::/48", 2*i))
		}
		text := strings.Replace(ingressText("a", "nginx", "/", "web", "N@allowlist-source-range: '"+strings.Join(networks, ",")+"'"), "paths: [", "paths: ["+strings.Join(paths, ",")+",", 1)
		opts := engine.Options{Enforce: true}
		a, b := loadText(t, text, opts), loadText(t, text, opts)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		require.Equal(t, "proved", verdict(t, a, b))
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	assert.Less(t, allocated(800), 6*allocated(200))
}
