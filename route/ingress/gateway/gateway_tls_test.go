package gateway_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// caCluster has a certificate in the objects named ca, and Services with the port https.
var caCluster = &ingress.Cluster{
	Object: func(ref ingress.ObjectRef) ([]byte, bool) {
		return []byte(`{"data": {"ca.crt": "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"}}`), ref.Name == "ca"
	},
	Service: func(_, _ string) (ingress.ServiceInfo, bool) {
		return ingress.ServiceInfo{Ports: []ingress.ServicePort{{Name: "https", Number: 443}}}, true
	},
}

func ExampleGateway_ClientValidation() {
	var g gateway.Gateway
	if err := json.Unmarshal([]byte(`{"spec": {"tls": {"frontend": {
		"default": {"validation": {"caCertificateRefs": [{"kind": "ConfigMap", "name": "ca"}]}},
		"perPort": [
			{"port": 444, "tls": {}},
			{"port": 445, "tls": {"validation": {"caCertificateRefs": [{"kind": "ConfigMap", "name": "ca", "namespace": "pki"}]}}},
			{"port": 446, "tls": {"validation": {"caCertificateRefs": [{"kind": "Service", "name": "ca"}, {"kind": "ConfigMap", "name": "ca"}]}}}
		]}}}}`), &g); err != nil {
		panic(err)
	}
	for port := 443; port <= 446; port++ {
		if v := g.ClientValidation(port, caCluster); v != nil {
			fmt.Println(port, v.CA != "", v.ResolvedRefs.Reason)
		}
	}
	// Output:
	// 443 true ResolvedRefs
	// 445 false RefNotPermitted
	// 446 true InvalidCACertificateKind
}

func TestGatewayClientCertificate(t *testing.T) {
	for backend, want := range map[string]string{
		``: " ResolvedRefs",
		`"clientCertificateRef": {"name": "own"}`:                      "own ResolvedRefs",
		`"clientCertificateRef": {"name": "own", "kind": "ConfigMap"}`: " InvalidClientCertificateRef",
		`"clientCertificateRef": {"name": "own", "namespace": "pki"}`:  " RefNotPermitted",
	} {
		var g gateway.Gateway
		require.NoError(t, json.Unmarshal([]byte(`{"spec": {"tls": {"backend": {`+backend+`}}}}`), &g))
		secret, resolved := g.ClientCertificate(nil)
		assert.Equal(t, want, secret.Name+" "+resolved.Reason)
		assert.Nil(t, g.ClientValidation(443, nil))
	}
}

func TestPolicyStatuses(t *testing.T) {
	const valid = `"kind": "ConfigMap", "name": "ca"`
	policies, want := []*gateway.BackendTLSPolicy{nil}, []string{}
	route := ingress.Entry{}
	for i, c := range []struct{ service, section, ca, want string }{
		{"a", "", valid, "Accepted ResolvedRefs"},
		{"a", "", valid, "Conflicted ResolvedRefs"},
		{"a", "https", valid, "Accepted ResolvedRefs"},
		{"a", "htps", valid, "TargetNotFound ResolvedRefs"},
		{"b", "", `"kind": "ConfigMap", "name": "absent"`, "NoValidCACertificate InvalidCACertificateRef"},
		{"c", "", `"kind": "Pod", "name": "ca"`, "NoValidCACertificate InvalidKind"},
		{"d", "", `"name": 7`, "Invalid ResolvedRefs"},
		{"unused", "", valid, ""},
	} {
		p := new(gateway.BackendTLSPolicy)
		require.NoError(t, json.Unmarshal(fmt.Appendf(nil, `{"metadata": {"name": "p%d"}, "spec": {"targetRefs": [{"name": %q, "sectionName": %q}],
			"validation": {"hostname": "web.test", "caCertificateRefs": [{%s}]}}}`, i, c.service, c.section, c.ca), p))
		policies = append(policies, p)
		if c.want != "" {
			want = append(want, c.want)
			route.Backends = append(route.Backends, ingress.Backend{Service: ingress.Service{Namespace: "default", Name: c.service, Port: 443}})
		}
	}
	user := gateway.AttachedGateway{Source: ingress.Source{Name: "edge"}, Listeners: []gateway.AttachedListener{{Entries: []ingress.Entry{route}}}}
	var got []string
	for _, s := range gateway.PolicyStatuses(policies, []gateway.AttachedGateway{{}, user}, caCluster) {
		assert.Equal(t, []ingress.Source{user.Source}, s.Ancestors)
		got = append(got, s.Conditions[0].Reason+" "+s.Conditions[1].Reason)
	}
	assert.Equal(t, want, got)
}
