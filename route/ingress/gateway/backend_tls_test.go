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

func TestBackendTLSPolicyForMissingPort(t *testing.T) {
	routes := []*gateway.HTTPRoute{decode(t, "r", `{"rules": [{"backendRefs": [{"name": "web", "port": 443}]}]}`)}
	c := &ingress.Cluster{Service: func(_, _ string) (ingress.ServiceInfo, bool) {
		return ingress.ServiceInfo{Ports: []ingress.ServicePort{{Name: "https", Number: 443}, {Name: "metrics", Number: 90}}}, true
	}}
	for section, want := range map[string]int{"": 0, "https": 0, "metrics": 0, "htps": 1} {
		var o gateway.Options
		require.NoError(t, json.Unmarshal(fmt.Appendf(nil, `[{"metadata": {"name": "p", "namespace": %q}, "spec": {
			"targetRefs": [{"name": "web", "sectionName": %q}],
			"validation": {"hostname": "web.test", "wellKnownCACertificates": "System"}}}]`, routes[0].Namespace, section), &o.BackendTLSPolicies))
		problems := o.Translate(routes, c).Problems
		require.Len(t, problems, want, section)
		for _, p := range problems {
			assert.Equal(t, ingress.Warning, p.Severity)
			assert.Contains(t, p.Detail, "names no port of Service web: write the name of a port")
		}
	}
}

func TestPoliciesShareTheirCA(t *testing.T) {
	const ca = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
	reads := 0
	c := &ingress.Cluster{Object: func(ref ingress.ObjectRef) ([]byte, bool) {
		if ref.Name != "ca" {
			return nil, false
		}
		reads++
		return fmt.Appendf(nil, `{"data": {"ca.crt": %q}}`, ca), true
	}}
	var routes []*gateway.HTTPRoute
	var o gateway.Options
	for _, name := range []string{"a", "b", "c"} {
		r, p := decode(t, name, fmt.Sprintf(`{"hostnames": [%q], "rules": [{"backendRefs": [{"name": %[1]q, "port": 443}]}]}`, name)), new(gateway.BackendTLSPolicy)
		require.NoError(t, json.Unmarshal(fmt.Appendf(nil, `{"metadata": {"name": %q, "namespace": %q}, "spec": {"targetRefs": [{"name": %[1]q}],
			"validation": {"hostname": %[1]q, "caCertificateRefs": [{"kind": "ConfigMap", "name": "ca"}]}}}`, name, r.Namespace), p))
		routes, o.BackendTLSPolicies = append(routes, r), append(o.BackendTLSPolicies, p)
	}
	entries := o.Translate(routes, c).Entries
	require.Len(t, entries, 3)
	for _, e := range entries {
		assert.Equal(t, ca, e.Backends[0].Verify.CA)
	}
	assert.Equal(t, 1, reads)
}
