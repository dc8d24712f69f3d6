package diff

// Changes that look harmless, and whose effect lies outside what is read.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// expectProof checks that a change is proved, or else undecided.
func expectProof(t *testing.T, proved bool, text string, harmless ...string) {
	t.Helper()
	want := "^undecided"
	if proved {
		want = "^proved"
	}
	assert.Regexp(t, want, verdictOf(t, text, harmless...), text)
}

func TestRenamedSections(t *testing.T) {
	const api = "gateway.networking.k8s.io/v1"
	objects := objectText(api, "Gateway", "edge", "spec: {gatewayClassName: c, listeners: [{name: «old¦new», port: 80, protocol: HTTP}]}") +
		objectText(api, "HTTPRoute", "r", "spec: {parentRefs: [{name: edge, sectionName: «old¦new»}], hostnames: [r.example], rules: ["+
			"{name: «one¦two», backendRefs: [{name: web, port: 80}]}, "+
			"{name: «two¦one», matches: [{path: {value: /a}}], backendRefs: [{name: web, port: 80}]}]}") +
		objectText("v1", "Service", "web", "spec: {selector: {a: b}, ports: [{name: «main¦api», port: 80}]}")
	policy := func(kind, name, section string) string {
		return objectText("gateway.envoyproxy.io/v1alpha1", "BackendTrafficPolicy", "p",
			fmt.Sprintf("spec: {targetRefs: [{kind: %s, name: %s, sectionName: '%s'}]}", kind, name, section))
	}
	for other, proved := range map[string]bool{
		"":                                 true,
		policy("Gateway", "edge", "other"): true,
		policy("Gateway", "edge", ""):      true,
		policy("Gateway", "inner", "old"):  true,
		policy("HTTPRoute", "edge", "old"): true,

		policy("Gateway", "edge", "old"):  false,
		policy("Gateway", "edge", "new"):  false,
		policy("Gateway", "edge", "${A}"): false,
		policy("HTTPRoute", "r", "one"):   false,
		policy("Service", "web", "main"):  false,

		release("wiki", "values: {parentRefs: [{name: edge, sectionName: old}]}"): false,
		release("wiki", "values: 'sectionName: old'"):                             false,
		release("wiki", "parameters: [{name: parent.sectionName, value: old}]"):   false,
	} {
		expectProof(t, proved, objects+other, "HelmRelease")
	}
	named := policy("Gateway", "edge", "old")
	assert.Contains(t, verdictOf(t, objects+named), "may have that name in sectionName")

	in := func(namespace, text string) string {
		return strings.ReplaceAll(text, "metadata: {", "metadata: {namespace: "+namespace+", ")
	}
	placed := in("a", objects) + objectText("v1", "Service", "web", "spec: {ports: [{port: 80}]}")
	expectProof(t, true, placed+in("b", named))
	expectProof(t, false, placed+in("a", named))
	expectProof(t, false, placed+named)
	expectProof(t, false, objects+in("b", named))
}

func TestRenamedPorts(t *testing.T) {
	for name, proved := range map[string]bool{
		"«web¦api»": true, "«grpc¦grpc-orders»": true, "«http-a¦http-b»": true, "«a-grpc¦a-http»": true, "«''¦httpd»": true,
		"«grpc¦api»": false, "«web¦http2-web»": false, "«http¦tcp»": false, "«grpc¦grpc-web»": false, "«''¦grpc»": false,
	} {
		expectProof(t, proved, objectText("v1", "Service", "web", "spec: {selector: {a: b}, ports: [{name: "+name+", port: 80}]}"))
	}
}

func TestOnlyARenamedPortGetsAdviceOnItsName(t *testing.T) {
	const advice = "Istio takes the protocol"
	service := func(ports string) string {
		return objectText("v1", "Service", "web", "spec: {selector: {a: b}, ports: ["+ports+"]}")
	}
	assert.Contains(t, verdictOf(t, service("{name: «grpc¦api», port: 80}")), advice)
	for _, text := range []string{"«¦" + service("{name: http, port: 80}") + "»", "«" + service("{name: http, port: 80}") + "¦»"} {
		assert.Regexp(t, "Service default/web is only on one side.*check the effect on your controller", verdictOf(t, text))
		assert.NotContains(t, verdictOf(t, text), advice)
	}
}

func TestRoutesInTheValuesOfAnExemptKind(t *testing.T) {
	for _, spec := range []string{
		"values: {ingress: {className: «internal¦public»}}",
		"values: {«¦ingress: {enabled: true}»}",
		"values: {server: {ingressClassName: «a¦b»}}",
		"values: {httpRoute: {hostnames: [«a¦b»]}}",
		"values: {gateways: [{name: «a¦b»}]}",
		`values: "ingress:\n  host: «a¦b»"`,
		`values: "ingress: {{ «a¦b»"`,
		"parameters: [{name: ingress.enabled, value: '«true¦false»'}]",
		`patches: [{patch: '[{"op": "add", "path": "/spec/values/route", "value": {"a": «1¦2»}}]'}]`,
	} {
		assert.Regexp(t, "^undecided: .*render the chart", verdictOf(t, release("wiki", spec), "HelmRelease"), spec)
		assert.NotContains(t, verdictOf(t, release("wiki", spec)), "-harmless", "the flag would not help")
	}
	for _, spec := range []string{
		"values: {ingress: {enabled: true}, replicas: «1¦2»}",
		"values: {gateway: {image: {tag: «1¦2»}}}",
		"values: {image: {router: «a¦b»}}",
		"values: {gateway: {image: 'a:«1¦2»'}}",
		"chart: {name: api-gateway, version: «1¦2», url: 'oci://a.example/router:«1¦2»'}",
		`values: "ingress: {host: a}\nreplicas: «1¦2»"`,
		"parameters: [{name: gateway.image.tag, value: '«1¦2»'}]",
	} {
		expectProof(t, true, release("wiki", spec), "HelmRelease")
	}
}

func TestSnippetsInAnotherLayout(t *testing.T) {
	const reformatted = "differs only in comments or white space"
	for snippet, want := range map[string]string{
		`«# it's needed\n¦»auth_request /a;`:            reformatted,
		`auth_request«  ¦\n»/a« ¦»;« # why¦»`:           reformatted,
		`access_by_lua_block {\n«-- why\n¦» f(#a) }`:    reformatted,
		`auth_request /«a¦b»;`:                          "different",
		`auth_request /a#«a¦b»;`:                        "different",
		`auth_request '/a« ¦  »b';`:                     "different",
		`auth_request '/a # «a¦b»';`:                    "different",
		`auth_request /a;\n«# ¦»auth_request_set $a b;`: "different",
		`access_by_lua_block {\n n = #«a¦b»\n}`:         "different",
	} {
		text := ingressText("a", "nginx", "/", "web", `N@configuration-snippet: "`+snippet+`"`)
		assert.Contains(t, verdictOf(t, text), want, snippet)
		assert.Contains(t, verdictOf(t, strings.Replace(text, "name: web", "name: «web¦api»", 1)), "different", snippet)
	}
}
