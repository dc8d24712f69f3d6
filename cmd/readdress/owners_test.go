package main

import (
	"cmp"
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// An editCase is manifests with the alternatives «before¦after».
type editCase struct {
	text string
	// want is "proved", or a part of the output of a run that has no proof.
	want string
}

func checkEdits(t *testing.T, flags string, cases map[string]editCase) {
	t.Helper()
	for name, c := range cases {
		dir := t.TempDir()
		before, after := writeLines(t, dir, "a.yaml", alternative(c.text, 0)), writeLines(t, dir, "b.yaml", alternative(c.text, 1))
		exit, output := runInProcess("diff -mode compat -enforce -require-proof -n 1 " + flags + " " + before + " " + after)
		assert.Equal(t, c.want == "proved", exit == exitOK, "%s\n%s", name, output)
		assert.Contains(t, output, c.want, name)
	}
}

func httpRoute(name, host, rules string) string {
	return manifest("gateway.networking.k8s.io/v1", "HTTPRoute", name, "spec: {parentRefs: [{name: edge}], hostnames: ['"+host+"'], rules: ["+rules+"]}")
}

func TestDiffComparesUnreadFieldsWithTheirOwners(t *testing.T) {
	proxy := func(routes ...string) string {
		return manifest("projectcontour.io/v1", "HTTPProxy", "web", "spec: {virtualhost: {fqdn: shop.example}, routes: [{"+strings.Join(routes, "}, {")+"}]}")
	}
	const (
		chat, live = "conditions: [{prefix: /chat}], services: [{name: web, port: 80}]", "conditions: [{prefix: /live}], services: [{name: web, port: 80}]"
		sockets    = ", enableWebsockets: true"
		slow       = ", slowStartPolicy: {window: 5s}"
		header     = "{header: {name: X-A, present: true}}"
	)
	services := func(list string) string { return "services: [" + list + "]" }
	checkEdits(t, "", map[string]editCase{
		"a route loses what another has": {proxy(chat+sockets, live+"«"+sockets+"¦»"), "enableWebsockets"},
		"a route loses what one with the same conditions has": {
			proxy(chat+"«"+sockets+"¦»", chat+sockets), "enableWebsockets",
		},
		"the other one loses it":         {proxy(chat+sockets, chat+"«"+sockets+"¦»"), "enableWebsockets"},
		"a policy is for another cookie": {proxy(chat + ", cookieRewritePolicies: [{name: «a¦b», secure: true}]"), "secure"},
		"a mirror has another port":      {proxy(services("{name: web, port: 80}, {name: copy, port: «80¦81», mirror: true}")), "port"},
		"two Services swap":              {proxy(services("{name: «a¦b», port: 80" + slow + "}, {name: «b¦a», port: 80}")), "slowStartPolicy"},

		"routes are reordered":     {proxy("«"+chat+sockets+"¦"+live+"»", "«"+live+"¦"+chat+sockets+"»"), "proved"},
		"Services are reordered":   {proxy(services("«{name: a, port: 80" + slow + "}, ¦»{name: b, port: 80}«¦, {name: a, port: 80" + slow + "}»")), "proved"},
		"conditions are reordered": {proxy("conditions: [«" + header + ", ¦»{prefix: /a}«¦, " + header + "»], " + services("{name: a, port: 80}") + sockets), "proved"},
		"the prefix / is written":  {proxy("«¦conditions: [{prefix: /}], »" + services("{name: a, port: 80}") + sockets), "proved"},
		"weights are scaled":       {proxy(services("{name: a, port: 80, weight: «1¦50»" + slow + "}, {name: b, port: 80, weight: «1¦50»}")), "proved"},
		"cookie policies are reordered": {
			proxy(chat + ", cookieRewritePolicies: [{name: «a¦b», secure: true}, {name: «b¦a», secure: true}]"), "proved",
		},
	})

	canary := func(name, path, class string) string {
		return edited(hostedIngress(name, "CLASS", "shop.example", path, "N@canary: 'true', N@canary-weight: '10'"), "ingressClassName: CLASS, ", class)
	}
	exact := func(object string) string { return edited(object, "ImplementationSpecific", "Exact") }
	const class = "ingressClassName: nginx, "
	others := hostedIngress("web", "nginx", "shop.example", "/", "") + hostedIngress("api", "nginx", "shop.example", "/api", "") + canary("web-next", "/", "")
	checkEdits(t, "", map[string]editCase{
		"a canary loses its class beside one without": {others + canary("api-next", "/api", "«"+class+"¦»"), "spec.ingressClassName"},
		"a canary loses its class beside one for another type of path": {
			others + canary("api-next", "/api", "") + exact(hostedIngress("root", "nginx", "shop.example", "/api", "")) +
				exact(canary("root-next", "/api", "«"+class+"¦»")), "spec.ingressClassName",
		},
		"a canary without a class is renamed": {edited(others, "{name: web-next, annotations", "{name: «web-next¦next», annotations"), "proved"},
	})
}

func TestDiffComparesHandledGuardsOfBackends(t *testing.T) {
	guard := func(name string) string {
		return ", filters: [{type: ExtensionRef, extensionRef: {group: example.com, kind: Auth, name: " + name + "}}]"
	}
	backends := func(list string) string { return httpRoute("web", "shop.example", "{backendRefs: ["+list+"]}") }
	web, api := "{name: web, port: 80"+guard("office")+"}", "{name: api, port: 80"+guard("staff")+"}"
	weighted := edited(hostedIngress("web", "traefik", "shop.example", "/", ""),
		"service: {name: web, port: {number: 80}}", "resource: {apiGroup: traefik.io, kind: TraefikService, name: web}") +
		manifest("traefik.io/v1alpha1", "TraefikService", "web", "spec: {weighted: {services: [{name: web, port: 80«, middlewares: [{name: office}]¦»}]}}")
	checkEdits(t, "-handled Auth -handled service.middlewares", map[string]editCase{
		"removed":                       {backends("{name: web, port: 80«" + guard("office") + "¦»}"), "policy"},
		"changed":                       {backends("{name: web, port: 80" + guard("«office¦staff»") + "}"), "policy"},
		"moved":                         {backends("{name: «web¦api», port: 80" + guard("office") + "}, {name: «api¦web», port: 80}"), "policy"},
		"removed from a TraefikService": {weighted, "middlewares"},
		"reordered":                     {backends("«" + web + ", " + api + "¦" + api + ", " + web + "»"), "proved"},
	})

	admin := httpRoute("web", "shop.example", "{backendRefs: [{name: web, port: 80}]}, {matches: [{path: {value: /admin}}], backendRefs: ["+web+"]}")
	file := writeLines(t, t.TempDir(), "a.yaml", admin)
	for path, want := range map[string]string{"/admin": "forwarded", "//admin": "400", "//other": "forwarded"} {
		_, stdout, stderr := inProcess("explain", "-json", "-handled", "Auth", "-f", file, "http://shop.example"+path)
		var answer struct{ Status json.Number }
		require.NoError(t, json.Unmarshal([]byte(stdout), &answer), stderr)
		assert.Equal(t, want, cmp.Or(answer.Status.String(), "forwarded"), path)
	}
}

func TestDiffSeesAGatewayClassThatHasANamespace(t *testing.T) {
	objects := httpRoute("web", "shop.example", "{backendRefs: [{name: web, port: 80}]}") +
		manifest("gateway.networking.k8s.io/v1", "Gateway", "edge", "spec: {gatewayClassName: main, listeners: [{name: a, protocol: HTTP, port: 80}]}") +
		manifest("gateway.networking.k8s.io/v1", "GatewayClass", "main, namespace: shop", "spec: {controllerName: «a¦b».example/gateway}")
	checkEdits(t, "", map[string]editCase{"its controller changes": {objects, "controllerName"}})
}
