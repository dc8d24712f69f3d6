package gateway_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
)

const plainListener = "{name: plain, protocol: HTTP, port: 80}"

func edge(listeners string) string {
	return `{kind: Gateway, metadata: {name: edge}, spec: {gatewayClassName: example, listeners: [` + listeners + `]}}`
}

const edgeRoute = `{kind: HTTPRoute, metadata: {name: web}, spec: {parentRefs: [{name: edge}], rules: [{` + toWeb + `}]}}`

func readSet(t *testing.T, documents ...string) *manifests.Set {
	t.Helper()
	var set manifests.Set
	require.NoError(t, set.Read("test.yaml", strings.NewReader("---\n"+strings.Join(documents, "\n---\n"))))
	require.Len(t, set.Objects(), len(documents), "%v", set.Problems)
	return &set
}

func attach(t *testing.T, opts *gateway.Options, documents ...string) gateway.Attachment {
	t.Helper()
	set := readSet(t, documents...)
	return gateway.Attach(set.Gateways(), set.HTTPRoutes(), set.Cluster(), opts)
}

// serve returns the entry that gets a GET request, or nil.
func serve(t *testing.T, g *gateway.AttachedGateway, port int, host, path string) *ingress.Entry {
	i := g.Match(port, host)
	if i < 0 {
		return nil
	}
	c := &ingress.Cluster{Table: &route.Options{AnyDepthWildcard: true, TryNextHost: true}}
	return find(t, g.Listeners[i].Entries, c, "http://"+host+path, request{method: "GET"})
}

// faultsIn lists the conditions that report a fault, each as type and reason, such as
// "Accepted:NoMatchingParent".
func faultsIn(conditions []gateway.Condition) string {
	var list []string
	for _, c := range conditions {
		if wanted := c.Type == "Accepted" || c.Type == "ResolvedRefs"; wanted != (c.Status == "True") {
			list = append(list, c.Type+":"+c.Reason)
		}
	}
	return strings.Join(list, " ")
}

func TestRouteStatusSaysWhyAListenerRejectsTheRoute(t *testing.T) {
	const notAllowed, noParent = "Accepted:NotAllowedByListeners", "Accepted:NoMatchingParent"
	selector := func(s string) string { return "namespaces: {from: Selector, selector: {" + s + "}}" }
	for _, c := range []struct {
		allowed, ref, hosts, rules, want string
		served                           bool
	}{
		{ref: "sectionName: plain, port: 80", served: true},
		{ref: "sectionName: other", want: noParent},
		{ref: "sectionName: plain, port: 81", want: noParent},
		{ref: "sectionName: raw", want: notAllowed},
		{hosts: "shop.example", want: "Accepted:NoMatchingListenerHostname"},
		{hosts: "other.example, a.b.shop.example", served: true},
		{hosts: `"*.example"`, served: true},
		{allowed: "namespaces: {}", want: notAllowed},
		{allowed: "namespaces: {from: All}, kinds: [{kind: GRPCRoute}]", want: notAllowed},
		{allowed: `namespaces: {from: All}, kinds: [{kind: HTTPRoute, group: ""}]`, want: notAllowed},
		{allowed: "namespaces: {from: All}, kinds: [{kind: GRPCRoute}, {kind: HTTPRoute}]", served: true},
		{allowed: "namespaces: {from: Selector}", want: notAllowed},
		{allowed: selector(""), served: true},
		{allowed: selector("matchLabels: {team: a, kubernetes.io/metadata.name: shop}"), served: true},
		{allowed: selector(`matchLabels: {tier: ""}`), want: notAllowed},
		{allowed: selector("matchExpressions: [{key: team, operator: In, values: [a]}, {key: tier, operator: NotIn, values: [a]}]"), served: true},
		{allowed: selector("matchExpressions: [{key: team, operator: Exists}, {key: tier, operator: DoesNotExist}]"), served: true},
		{allowed: selector("matchExpressions: [{key: team, operator: NotIn, values: [a]}]"), want: notAllowed},
		{allowed: selector("matchExpressions: [{key: tier, operator: NotIn}]"), want: notAllowed},
		{rules: "{}", served: true},
		{rules: "{backendRefs: [{name: gone, port: 80}]}", want: "ResolvedRefs:BackendNotFound", served: true},
		{rules: "{backendRefs: [{name: web, kind: Bucket}]}", want: "ResolvedRefs:InvalidKind", served: true},
		{rules: "{backendRefs: [{name: web, namespace: other, port: 80}]}", want: "ResolvedRefs:RefNotPermitted", served: true},
		{rules: "{filters: [{type: ExtensionRef}]}", want: "Accepted:UnsupportedValue ResolvedRefs:InvalidKind", served: true},
		{rules: "{filters: [{type: URLRewrite, urlRewrite: {}}, {type: RequestRedirect, requestRedirect: {}}]}", want: "Accepted:IncompatibleFilters", served: true},
		{rules: "{matches: [{method: get}]}, {" + toWeb + "}", want: "PartiallyInvalid:UnsupportedValue", served: true},
	} {
		a := attach(t, nil,
			edge(`{name: plain, protocol: HTTP, port: 80, hostname: "*.shop.example", allowedRoutes: {`+cmp.Or(c.allowed, "namespaces: {from: All}")+`}},
			 {name: raw, protocol: TCP, port: 81, allowedRoutes: {namespaces: {from: All}}}`),
			`{kind: Namespace, metadata: {name: shop, labels: {team: a}}}`,
			`{kind: Service, metadata: {name: web, namespace: shop}, spec: {ports: [{port: 80}]}}`,
			`{kind: HTTPRoute, metadata: {name: web, namespace: shop}, spec: {parentRefs: [{name: foreign}, {name: edge, namespace: default, `+c.ref+`}],
			 hostnames: [`+c.hosts+`], rules: [`+cmp.Or(c.rules, "{"+toWeb+"}")+`]}}`)
		require.Len(t, a.Routes[0].Parents, 1)
		assert.Equal(t, c.want, faultsIn(a.Routes[0].Parents[0].Conditions), "%+v", c)
		assert.Equal(t, c.served, serve(t, &a.Gateways[0], 80, "a.b.Shop.example.:80", "/") != nil, "%+v", c)
		assert.Equal(t, !strings.HasPrefix(c.want, "Accepted"), a.Gateways[0].Listeners[0].AttachedRoutes == 1, "%+v", c)
	}
}

func TestInvalidListenerReportsWhyAndServesNothing(t *testing.T) {
	const secure, invalid = "{name: a, protocol: HTTPS, port: 443, tls: ", "Accepted:UnsupportedValue"
	for _, c := range [][2]string{
		{secure + "{certificateRefs: [{name: shared, namespace: certs}]}}", ""},
		{secure + "{certificateRefs: [{name: private, namespace: certs}]}}", "ResolvedRefs:RefNotPermitted"},
		{secure + "{certificateRefs: [{name: a, kind: ConfigMap}]}}", "ResolvedRefs:InvalidCertificateRef"},
		{secure + "{mode: Passthrough}}", invalid},
		{secure + "{}}", invalid},
		{"{name: a, protocol: HTTP, port: 80, tls: {}}", invalid},
		{"{name: a, protocol: HTTP, port: 80, hostname: 10.0.0.1}", invalid},
		{"{name: a, protocol: HTTP, port: 80, allowedRoutes: {namespaces: {from: all}}}", invalid},
		{"{protocol: HTTP, port: 80}", invalid},
		{"{name: a, protocol: HTTP}", "Accepted:PortUnavailable"},
		{"{name: a, protocol: http, port: 80}", "Accepted:UnsupportedProtocol"},
		{"{name: a, protocol: HTTP, port: 80, allowedRoutes: {kinds: [{kind: Other}]}}", "ResolvedRefs:InvalidRouteKinds"},
		{plainListener + ", {name: a, protocol: HTTP, port: 80}", "Accepted:HostnameConflict Conflicted:HostnameConflict"},
		{plainListener + ", {name: a, protocol: HTTPS, port: 80}", "Accepted:ProtocolConflict Conflicted:ProtocolConflict"},
	} {
		a := attach(t, nil, edge(c[0]), edgeRoute, `{kind: ReferenceGrant, metadata: {name: g, namespace: certs},
		 spec: {from: [{group: gateway.networking.k8s.io, kind: Gateway, namespace: default}], to: [{kind: Secret, name: shared}]}}`)
		assert.Equal(t, c[1] == "", a.Problems == nil, c[0])
		for _, l := range a.Gateways[0].Listeners {
			assert.Equal(t, c[1], faultsIn(l.Conditions), c[0])
			assert.Equal(t, c[1] == "", l.Entries != nil, c[0])
		}
	}
}

func TestListenersForOtherImplementationsAreNoMistake(t *testing.T) {
	for protocol, isMistake := range map[string]bool{
		"TLS": false, "TCP": false, "UDP": false, "HBONE": false, "istio.io/PROXY": false, "hbone": true, "HTTP/2": true,
	} {
		a := attach(t, nil, edge("{name: mesh, port: 15008, protocol: "+protocol+"}"))
		assert.Equal(t, isMistake, a.Problems != nil, protocol)
		assert.Equal(t, "Accepted:UnsupportedProtocol", faultsIn(a.Gateways[0].Listeners[0].Conditions), protocol)
	}
}

func TestClientCertificatesCloseHTTPS(t *testing.T) {
	const g = `{kind: Gateway, metadata: {name: edge}, spec: {tls: {frontend: {default: {validation: {}}}}, listeners: [` + plainListener + `, {name: a, protocol: HTTPS, port: 443}]}}`
	a := attach(t, nil, g, edgeRoute)
	assert.Equal(t, []ingress.Code{gateway.CodeGuard}, codes(a.Problems))
	assert.False(t, serve(t, &a.Gateways[0], 80, "h", "/").Backends[0].Invalid)
	assert.True(t, serve(t, &a.Gateways[0], 443, "h", "/").Backends[0].Invalid)

	a = attach(t, &gateway.Options{Handled: []string{"spec.tls.frontend"}}, g, edgeRoute)
	assert.False(t, serve(t, &a.Gateways[0], 443, "h", "/").Backends[0].Invalid)
}

func TestInferredListenersFollowThePortSectionNameOrRedirect(t *testing.T) {
	infer := &gateway.Options{InferListeners: true}
	for _, c := range []struct{ ref, rule, want string }{
		{"", toWeb, "http https"},
		{"sectionName: shop", toWeb, "http https"},
		{"sectionName: web", toWeb, "http"},
		{"sectionName: websecure", toWeb, "https"},
		{"sectionName: secure-example-http", toWeb, "http"},
		{"sectionName: https-shop", toWeb, "https"},
		{"sectionName: web, port: 443", toWeb, "https"},
		{"port: 80", toWeb, "http"},
		{"sectionName: first", "filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]", "http"},
	} {
		a := attach(t, infer, `{kind: HTTPRoute, metadata: {name: web}, spec: {parentRefs: [{name: edge, `+c.ref+`}], rules: [{`+c.rule+`}]}}`)
		var got []string
		for _, l := range a.Gateways[0].Listeners {
			if l.Entries != nil {
				got = append(got, l.Name)
			}
		}
		assert.Equal(t, c.want, strings.Join(got, " "), c.ref)
		assert.Equal(t, c.ref != "", slices.Contains(codes(a.Problems), gateway.CodeInferred), c.ref)
	}
	assert.Empty(t, attach(t, nil, edgeRoute).Gateways, "nothing is inferred by default")
	a := attach(t, infer, edge(plainListener), strings.Replace(edgeRoute, "edge", "egde", 1))
	assert.Len(t, a.Gateways, 1, "nothing is inferred beside a Gateway")
	assert.Equal(t, []ingress.Code{gateway.CodeParent}, codes(a.Problems))
}

// The reference follows the specification step by step: the most specific listener,
// then among its routes the most specific hostname, the longest path, and the name.
func TestAttachChoosesTheSameRouteAsTheSpecification(t *testing.T) {
	names := []string{"a.b.c", "*.b.c", "b.c", "*.c", ""} // the most specific first
	matching := map[string][]int{"a.b.c": {0, 1, 3, 4}, "x.a.b.c": {1, 3, 4}, "b.c": {2, 3, 4}, "x.c": {3, 4}, "c": {4}}
	best := func(host string, among []int) int {
		return slices.IndexFunc(matching[host], func(n int) bool { return slices.Contains(among, n) })
	}
	rng := testseed.Rand(t, 1, 2)
	for range 300 {
		g, listeners := &gateway.Gateway{Name: "edge"}, rng.Perm(5)[:3]
		for _, n := range listeners {
			g.Listeners = append(g.Listeners, gateway.Listener{Name: fmt.Sprint(n), Hostname: names[n], Port: 80, Protocol: "HTTP"})
		}
		var routes []*gateway.HTTPRoute
		want, scores := make(map[string]string), make(map[string]int)
		for i := range 4 {
			section, path, hosts := []string{"", g.Listeners[i%3].Name}[rng.IntN(2)], "/a"[:1+rng.IntN(2)], rng.Perm(4)[:rng.IntN(3)]
			r := decode(t, fmt.Sprint(i), `{"parentRefs": [{"name": "edge", "sectionName": "`+section+`"}], "rules": [{"matches": [{"path": {"value": "`+path+`"}}]}]}`)
			for _, n := range hosts {
				r.Hostnames = append(r.Hostnames, names[n])
			}
			routes = append(routes, r)
			if len(hosts) == 0 {
				hosts = []int{4}
			}
			for host := range matching {
				l, h := best(host, listeners), best(host, hosts)
				if score := 100 - 10*h + len(path); l >= 0 && h >= 0 && (section == "" || section == fmt.Sprint(matching[host][l])) && score > scores[host] {
					want[host], scores[host] = r.Name, score
				}
			}
		}
		a := gateway.Attach([]*gateway.Gateway{nil, g}, routes, nil, nil)
		for host := range matching {
			e := cmp.Or(serve(t, &a.Gateways[0], 80, host, "/a"), new(ingress.Entry))
			require.Equal(t, want[host], e.Source.Name, "%s\n%s\n%s", host, jsonOf(t, g), jsonOf(t, routes))
		}
	}
}

func TestGatewayJSON(t *testing.T) {
	const text = `{"apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway", "metadata": {"name": "edge"}, "spec": {"gatewayClassName": "example", "listeners": [
		{"name": "a", "port": 443, "protocol": "HTTPS", "tls": {"certificateRefs": [{"name": "t"}]}, "allowedRoutes": {"namespaces": {"from": "All"}}}]}}`
	var g gateway.Gateway
	require.NoError(t, json.Unmarshal([]byte(text), &g))
	assert.Error(t, json.Unmarshal([]byte(`{"kind": "HTTPRoute"}`), &g))
	assert.Error(t, json.Unmarshal([]byte(`{"spec": {"listeners": [{"port": "80"}]}}`), &g))
	assert.JSONEq(t, text, jsonOf(t, g))
}

// attaching returns a function that attaches n routes to n/10 Gateways.
func attaching(t testing.TB, n int) func() {
	var gateways []*gateway.Gateway
	var routes []*gateway.HTTPRoute
	for i := range n {
		if i%10 == 0 {
			gateways = append(gateways, &gateway.Gateway{Name: fmt.Sprint(i / 10), Listeners: []gateway.Listener{{Name: "a", Port: 80, Protocol: "HTTP"}}})
		}
		routes = append(routes, decode(t, fmt.Sprint(i), fmt.Sprintf(`{"parentRefs": [{"name": "%d"}], "hostnames": ["h%d.example"], "rules": [{%s}]}`, i/10, i, toWeb)))
	}
	return func() { require.Empty(t, gateway.Attach(gateways, routes, nil, nil).Problems) }
}

func TestAttachWorkIsLinear(t *testing.T) {
	cost.NewCounter(t).Linear("Attach", 300, func(n int) func() { return attaching(t, n) })
}

func BenchmarkAttach(b *testing.B) {
	run := attaching(b, 1000)
	for b.Loop() {
		run()
	}
}
