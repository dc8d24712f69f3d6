package dialects_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/ingress/indialects"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// These are the mistakes that the test in slips_test.go does not make, and the objects
// without a guard that the same mistakes must not close.

const compression = `{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: ip}, spec: {compress: {}}}`

// answersOf returns what each path of shop.example gets, with all guards enforced. The Site is not
// refused for the mistakes, as it is not if a program has filled in the objects, or calls Dispatch.
func answersOf(t *testing.T, objects []string, paths ...string) string {
	t.Helper()
	set, opts := read(t, objects...), &dialects.Options{Enforce: admitAll}
	s := indialects.Unrefused(dialects.ObjectsOf(set, opts).Compile(dialects.ClusterOf(set, opts), opts)).Site
	var answers []string
	for _, path := range paths {
		answers = append(answers, decide(s, "https://shop.example"+path))
	}
	return strings.Join(answers, " ")
}

func routeWithRules(annotations string, rules ...string) string {
	return fmt.Sprintf(`{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: admin, annotations: {%s}},
  spec: {hostnames: [shop.example], rules: [%s]}}`, annotations, strings.Join(rules, ", "))
}

func ruleToApp(matches, filters string) string {
	return fmt.Sprintf(`{matches: [%s], filters: [%s], backendRefs: [{name: app, port: 80}]}`, matches, filters)
}

func TestARuleThatCannotBeServedIsClosedOnlyIfItIsGuarded(t *testing.T) {
	admin := func(path string) string { return ruleToApp("{path: "+path+"}", useFilter) }
	fillers := func(rules, matches int) []string {
		return slices.Repeat([]string{ruleToApp(times(matches, "{path: {value: /page#}}", ","), "")}, rules)
	}
	for name, rules := range map[string][]string{
		"the 17th rule":                 append(fillers(16, 1), admin("{value: /admin}")),
		"the 40th rule":                 append(fillers(39, 1), admin("{value: /admin}")),
		"the 129th match":               append(fillers(2, 64), admin("{value: /admin}")),
		"a path without a slash":        {admin("{value: admin}")},
		"a path with a space before it": {admin("{value: ' /admin'}")},
		"a path with a fragment":        {admin("{value: '/admin#top'}")},
		"a path with a dot-segment":     {admin("{value: /./admin}")},
		"an expression as a prefix":     {admin("{value: '^/admin/.*'}")},
	} {
		route := routeWithRules("", rules...)
		assert.Equal(t, "500 app", answersOf(t, []string{openRoute, route, allowList}, "/admin/users", "/news"), name)
		assert.Equal(t, "app app", answersOf(t, []string{openRoute, route, compression}, "/admin/users", "/news"), name)
	}
	for _, path := range []string{"{type: Regex, value: '/admin/.*'}", "{type: Prefix, value: admin}"} {
		assert.Equal(t, "500 app", answersOf(t, []string{openRoute, routeWithRules("", admin(path)), allowList}, "/admin/users", "/news"), path)
		open := routeWithRules("", ruleToApp("{path: "+path+"}", ""))
		assert.Equal(t, "app", answersOf(t, []string{openRoute, open}, "/admin/users"), path)
	}
	onBackend := "{matches: [{path: {value: %s}}], backendRefs: [{name: app, port: 80, filters: [{type: ExternalAuth}]}]}"
	for _, rules := range [][]string{append(fillers(16, 1), fmt.Sprintf(onBackend, "/admin")), {fmt.Sprintf(onBackend, "admin")}} {
		assert.Equal(t, "500 app", answersOf(t, []string{openRoute, routeWithRules("", rules...)}, "/admin/users", "/news"), len(rules))
	}
	withoutMatches := routeWithRules("", append(fillers(16, 1), ruleToApp("", useFilter))...)
	assert.Equal(t, "500 app", answersOf(t, []string{withoutMatches, allowList}, "/news", "/page0"))
}

func TestAnInvalidConditionOfKongClosesOnlyAGuardedRule(t *testing.T) {
	for annotations, want := range map[string]string{
		"konghq.com/methods: GET POST, konghq.com/plugins: key-auth": "500 app",
		"konghq.com/headers.a: '~*(', konghq.com/plugins: key-auth":  "500 app",
		"konghq.com/headers.: a, konghq.com/plugins: key-auth":       "500 app",
		"konghq.com/methods: GET POST":                               "app app",
	} {
		route := routeWithRules(annotations, ruleToApp("{path: {value: /admin}}", ""))
		assert.Equal(t, want, answersOf(t, []string{openRoute, route}, "/admin", "/news"), annotations)
	}
	aliased := routeWithRules("konghq.com/methods: GET POST, konghq.com/plugins: key-auth, konghq.com/host-aliases: shop.example", ruleToApp("{path: {value: /admin}}", ""))
	aliased = strings.Replace(aliased, "hostnames: [shop.example]", "hostnames: [ops.example]", 1)
	assert.Equal(t, "500 app", answersOf(t, []string{openRoute, aliased}, "/admin", "/news"), "under an alias")
}

func TestAGuardedIngressThatHasLostItsRulesIsClosed(t *testing.T) {
	const (
		login      = "nginx.ingress.kubernetes.io/auth-url: 'http://sso.example'"
		middleware = "traefik.ingress.kubernetes.io/router.middlewares: default-ip@kubernetescrd"
		rules      = "[{host: shop.example, http: {paths: [{path: /admin, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]"
	)
	for _, c := range []struct{ guard, rest, want string }{
		{login, "spec: {ruels: " + rules + "}", "500 app"},
		{login, "sepc: {rules: " + rules + "}", "500 app"},
		{login, "spec: {}, rules: " + rules, "500 app"},
		{login, "spec: {tls: [{secretName: a, rules: " + rules + "}]}", "500 app"},
		{login, "spec: {tls: [{secretname: a}]}", "app app"},
		{login, "spec: {ruels: " + rules + ", defaultBackend: {service: {name: other, port: {number: 80}}}}", "app app"},
		{middleware, "spec: {ruels: " + rules + "}", "app app"},
		{"team: ops", "spec: {ruels: " + rules + "}", "app app"},
	} {
		lost := fmt.Sprintf("{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: admin, annotations: {%s}}, %s}", c.guard, c.rest)
		objects := []string{withClass(openIngress, "nginx", ""), lost, compression}
		assert.Equal(t, c.want, answersOf(t, objects, "/admin/users", "/news"), lost)
	}
}

func TestAListInPlaceOfAnAnnotationClosesOnlyAGuardedService(t *testing.T) {
	for annotation, want := range map[string]string{
		"haproxy.org/allow-list: [192.0.2.0/24, 198.51.100.0/24]":      "500",
		"haproxy.org/deny-list: [192.0.2.0/24]":                        "500",
		"haproxy.org/backend-config-snippet: [http-request deny]":      "500",
		"haproxy.org/backend-config-snippet: [option http-keep-alive]": "app",
		"haproxy.org/allow-list: [{cidr: 192.0.2.0/24}]":               "500",
		"haproxy.org/allow-list: {cidr: 192.0.2.0/24}":                 "500",
		"haproxy.org/allow-list: []":                                   "app",
		"haproxy.org/path-rewrite: [/a]":                               "app",
	} {
		service := fmt.Sprintf("{kind: Service, metadata: {name: app, annotations: {%s}}, spec: {ports: [{port: 80}]}}", annotation)
		assert.Equal(t, want, answersOf(t, []string{withClass(openIngress, "haproxy", ""), service}, "/"), annotation)
	}
}

func TestAMisplacedAddressListOfContourClosesUnlessItIsEmpty(t *testing.T) {
	const proxy = `{apiVersion: projectcontour.io/v1, kind: HTTPProxy, metadata: {name: web}, spec: {virtualhost: {fqdn: shop.example, tls: {secretName: a, %s}},
  routes: [{services: [{name: app, port: 80}]}, {conditions: [{prefix: /admin, %s}], services: [{name: app, port: 80}]}]}}`
	for _, c := range []struct{ belowTLS, belowCondition, want string }{
		{"", "ipDenyPolicy: [{cidr: 192.0.2.0/24, source: Peer}]", "500 app"},
		{"ipDenyPolicy: [{cidr: 192.0.2.0/24, source: Peer}]", "", "500 500"},
		{"ipAllowPolicy: [{cidr: 192.0.2.0/24, source: Peer}]", "", "500 500"},
		{"ipAllowPolicy: []", "ipAllowPolicy: []", "app app"},
		{"", "header: {name: a, present: true, ipAllowPolicy: [{cidr: 192.0.2.0/24, source: Peer}]}", "500 app"},
		{"", "authPolicy: {disabled: true}", "app app"},
	} {
		assert.Equal(t, c.want, answersOf(t, []string{fmt.Sprintf(proxy, c.belowTLS, c.belowCondition)}, "/admin", "/news"), c)
	}
	root := strings.Replace(openProxy, "{name: admin}", "{name: admin, conditions: [{prefix: /admin, ipAllowPolicy: [{cidr: 192.0.2.0/24, source: Peer}]}]}", 1)
	child := "{apiVersion: projectcontour.io/v1, kind: HTTPProxy, metadata: {name: admin}, spec: {routes: [{services: [{name: app, port: 80}]}]}}"
	assert.Equal(t, "500 app", answersOf(t, []string{root, child}, "/admin", "/news"), "below the condition of an include")
}

func TestAGuardStaysInForceInAConfigMapWhoseDataIsAList(t *testing.T) {
	const configMap = "{apiVersion: v1, kind: ConfigMap, metadata: {name: ingress-nginx-controller}, data: [{whitelist-source-range: 192.0.2.0/24}]}"
	s, problems := dialects.Load(read(t, withClass(openIngress, "nginx", ""), configMap), nil, nil)
	assert.Equal(t, "500", decide(s, "https://shop.example/"))
	assert.Contains(t, fmt.Sprint(problems), "remove the dashes")
}

func TestARejectedGatewayWithoutAGuardLeavesItsRoutesServed(t *testing.T) {
	const rejected = `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: edge}, spec: {listeners: 1, %s}}`
	route := strings.Replace(openRoute, "hostnames:", "parentRefs: [{name: edge}], hostnames:", 1)
	assert.Equal(t, "app", answersOf(t, []string{fmt.Sprintf(rejected, "infrastructure: {labels: {frontend: 'yes'}}"), route}, "/"))
	for _, guard := range []string{"tls: {frontend: {}}", "a: [{type: ExternalAuth}]", "a: {gateway.istio.io/tls-terminate-mode: MUTUAL}"} {
		s, _ := dialects.Load(read(t, fmt.Sprintf(rejected, guard), route), nil, nil)
		assert.Error(t, s.Err(), guard)
	}
}

func TestARejectedBackendTLSPolicyClosesItsServices(t *testing.T) {
	const policy = `{apiVersion: gateway.networking.k8s.io/v1, kind: BackendTLSPolicy, metadata: {name: a}, spec: {
  targetRefs: [%s], validation: {hostname: a.example, hostname: a.example, wellKnownCACertificates: System}}}`
	for targets, want := range map[string]string{
		"{kind: Service, name: app}":                             "500",
		"{kind: Service, name: other, kind: Service, name: app}": "500",
		"{kind: Service, name: other}":                           "app",
	} {
		assert.Equal(t, want, answersOf(t, []string{openRoute, fmt.Sprintf(policy, targets)}, "/"), targets)
	}
}

func TestAClusterWideObjectIsFoundDespiteANamespace(t *testing.T) {
	class := func(namespace, controller string) string {
		return fmt.Sprintf(`{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: c, namespace: %q}, spec: {controllerName: %s}}`, namespace, controller)
	}
	ref := ingress.ObjectRef{Group: "gateway.networking.k8s.io", Kind: "GatewayClass", Name: "c"}
	for want, objects := range map[string][]string{
		"first":   {class("shop", "first"), class("blog", "second")},
		"without": {class("shop", "first"), class("", "without")},
	} {
		set := read(t, objects...)
		data, _ := set.Cluster().Object(ref)
		assert.Contains(t, string(data), want)
		require.NotNil(t, set.Find(ref))
		assert.Len(t, set.Objects(), 2, "they are no duplicates")
	}
	assert.Nil(t, read(t, allowList).Find(ingress.ObjectRef{Group: "traefik.io", Kind: "Middleware", Name: "ip"}))
}

func TestIstiosMutualTLSClosesItsListenerUnlessItIsEnforced(t *testing.T) {
	const (
		option   = "gateway.istio.io/tls-terminate-mode"
		frontend = "spec.tls.frontend"
		ca       = "validation: {caCertificateRefs: [{kind: ConfigMap, name: ca}]"
		edge     = `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: edge}, spec: {gatewayClassName: istio, tls: {%s},
  listeners: [{name: a, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: a}], options: {%s: %s}}}]}}`
	)
	for _, c := range []struct {
		mode, tls, handled string
		closes             bool
	}{
		{"MUTUAL", "", "", true},
		{"ISTIO_MUTUAL", "", "", true},
		{"mutual", "", "", true},
		{"SIMPLE", "", "", false},
		{"MUTUAL", "", frontend, true},
		{"MUTUAL", "frontend: {perPort: [{port: 8443, tls: {" + ca + "}}}]}", frontend, true},
		{"MUTUAL", "frontend: {default: {" + ca + ", mode: AllowInsecureFallback}}}", frontend, true},
		{"MUTUAL", "frontend: {default: {" + ca + "}}}", frontend, false},
		{"MUTUAL", "frontend: {default: {" + ca + "}}}", "", false},
		{"MUTUAL", "", option, false},
		{"OPTIONAL_MUTUAL", "", "", false},
	} {
		_, problems := dialects.Load(read(t, fmt.Sprintf(edge, c.tls, option, c.mode)), nil, &dialects.Options{Handled: []string{c.handled}})
		closes := slices.ContainsFunc(problems, func(p ingress.Problem) bool {
			return p.Code == gateway.CodeGuard && p.Origin.Key == "spec.listeners[0].tls.options"
		})
		assert.Equal(t, c.closes, closes, c)
	}
}

func TestIstiosMutualTLSClosesTheListenerOfAListenerSet(t *testing.T) {
	const set = `{apiVersion: gateway.networking.k8s.io/v1, kind: ListenerSet, metadata: {name: more}, spec: {
  listeners: [{name: a, port: 443, protocol: HTTPS, tls: {options: {gateway.istio.io/tls-terminate-mode: MUTUAL}}}]}}`
	route := strings.Replace(openRoute, "hostnames:", "parentRefs: [{kind: ListenerSet, name: more}], hostnames:", 1)
	assert.Equal(t, "500", answersOf(t, []string{set, route}, "/"))

	_, problems := dialects.Load(read(t, strings.Replace(set, "protocol: HTTPS", "protocol: TLS", 1), route), nil, nil)
	assert.NotContains(t, fmt.Sprint(problems), "MUTUAL", "such a listener serves no HTTPRoute")
}
