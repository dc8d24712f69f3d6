package dialects_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

func gatewayObject(kind, name, spec string) string {
	return fmt.Sprintf("---\n{apiVersion: gateway.networking.k8s.io/v1, kind: %s, metadata: {name: %s}, spec: {%s}}\n", kind, name, spec)
}

// entryAt returns the entry that gets the requests for a path, and all problems.
func entryAt(t *testing.T, objects, path string) (*ingress.Entry, string) {
	t.Helper()
	var set manifests.Set
	require.NoError(t, set.Read("objects", strings.NewReader(objects)))
	s, problems := dialects.Load(&set, nil, nil)
	var d site.Decision
	s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "h", Path: path}}, nil)
	require.NotNil(t, d.Route, problems)
	return d.Route.Entry, fmt.Sprint(problems)
}

func TestGatewayClassDecidesTheOrderOfRegularExpressions(t *testing.T) {
	rules := ""
	for _, m := range []string{"PathPrefix /", "RegularExpression /a.*", "RegularExpression /a/b.*", "PathPrefix /a/longer", "Exact /a/b"} {
		kind, value, _ := strings.Cut(m, " ")
		rules += fmt.Sprintf("{matches: [{path: {type: %s, value: %q}}], backendRefs: [{name: web, port: 80}]},", kind, value)
	}
	rules += "{matches: [{path: {value: /a/g}}], filters: [{type: ExtensionRef, extensionRef: {group: x, kind: Auth, name: a}}]}"
	objects := gatewayObject("Gateway", "edge", "gatewayClassName: traefik, listeners: [{name: http, port: 80, protocol: HTTP}]") +
		gatewayObject("HTTPRoute", "web", "parentRefs: [{name: edge}], rules: ["+rules+"]") +
		gatewayObject("HTTPRoute", "without-rules", "parentRefs: [{name: edge}]")
	// For each controllerName, want has the index of the rule that gets each of the paths below.
	for controller, want := range map[string][]int{
		"": {1, 2, 3, 4, 5},
		"gateway.envoyproxy.io/gatewayclass-controller": {1, 2, 1, 4, 5},
		"istio.io/gateway-controller":                   {0, 0, 3, 4, 5},
		"example.com/other":                             {0, 0, 3, 4, 5},
	} {
		class := gatewayObject("GatewayClass", "traefik", fmt.Sprintf("controllerName: %q", controller))
		for i, path := range []string{"/a", "/a/bc", "/a/longer", "/a/b", "/a/g"} {
			e, problems := entryAt(t, objects+class, path)
			assert.Equal(t, controller == "", strings.Contains(problems, "Traefik finds this expression anywhere"))
			assert.Equal(t, want[i], e.Source.Rule, "%s %s", controller, path)
		}
	}
}

func TestBackendTLSPolicy(t *testing.T) {
	const (
		ca      = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
		system  = "hostname: web.test, wellKnownCACertificates: System"
		service = "---\n{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {ports: [{name: api, port: 80}]}}\n"
	)
	objects := gatewayObject("HTTPRoute", "web", "rules: [{backendRefs: [{name: web, port: 80}]}]")
	for kind, text := range map[string]string{"ConfigMap": ca + strings.ReplaceAll(ca, "CERTIFICATE", "KEY"), "Secret": base64.StdEncoding.EncodeToString([]byte(ca))} {
		objects += fmt.Sprintf("---\n{apiVersion: v1, kind: %s, metadata: {name: ca}, data: {ca.crt: %q}}\n", kind, text)
	}
	policy := func(name, port, validation string) string {
		return gatewayObject("BackendTLSPolicy", name, fmt.Sprintf("targetRefs: [{kind: Service, name: web, sectionName: %q}], validation: {%s}", port, validation))
	}
	for policies, want := range map[string]*ingress.Verification{
		policy("a, namespace: other", "", system):                  nil,
		policy("a", "metrics", system) + service:                   nil,
		policy("a", "metrics", system):                             {},
		policy("a, labels: {rejected: 1}", "", system):             {},
		policy("b", "", "") + policy("a", "", system):              {},
		policy("a", "", "") + policy("b", "api", system) + service: {},

		policy("a", "", "hostname: web.test, caCertificateRefs: [{kind: ConfigMap, name: ca}, {kind: Secret, name: ca}]"): {CA: ca + ca},
		policy("a", "", system+", subjectAltNames: [{type: Hostname, hostname: a}, {type: URI, uri: 'b://c'}]"):           {Hosts: []string{"a"}, URIs: []string{"b://c"}},
	} {
		e, _ := entryAt(t, objects+policies, "/")
		text, err := json.Marshal(e)
		require.NoError(t, err)
		var stored ingress.Entry
		require.NoError(t, json.Unmarshal(text, &stored))
		b := stored.Backends[0]
		assert.Equal(t, want, b.Verify, policies)
		assert.Equal(t, want != nil, b.Scheme == "https" && b.SNI == "web.test", policies)
	}
	for validation, want := range map[string]string{
		"hostname: web.test":                                              "the CA is unclear",
		"wellKnownCACertificates: System":                                 "hostname",
		"hostname: [1]":                                                   "validation: ",
		system + ", subjectAltName: []":                                   "no field",
		system + ", subjectAltNames: [{type: URI}]":                       "subjectAltNames[0]",
		"hostname: a, caCertificateRefs: [{kind: ConfigMap, name: none}]": "no certificate in ConfigMap default/none",
	} {
		e, problems := entryAt(t, objects+policy("a", "", validation), "/")
		assert.True(t, e.IsClosed(), validation)
		assert.Contains(t, problems, want)
	}
}
