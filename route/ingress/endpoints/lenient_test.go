package endpoints_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/endpoints"
)

func TestLenient(t *testing.T) {
	const external = `"type": "ExternalName", "externalName": "db.example"`
	var slice endpoints.Slice
	require.NoError(t, json.Unmarshal([]byte(`{"metadata": {"name": "s", "labels": {"kubernetes.io/service-name": "s"}},
		"addressType": "IPv4", "ports": [{"name": "web", "port": 8080}], "endpoints": [{"addresses": ["192.0.2.1"]}]}`), &slice))
	for _, c := range []struct {
		spec            string
		port            int
		name            string
		strict, lenient string
	}{
		{`"ports": [{"name": "web", "port": 80, "targetPort": 8080}]`, 8080, "", "", "192.0.2.1:8080"},
		{`"ports": [{"name": "web", "port": 80, "targetPort": 8080}]`, 8081, "", "", ""},
		{`"ports": [{"name": "web", "port": 80, "targetPort": "app"}]`, 0, "app", "", "192.0.2.1:8080"},
		{`"ports": [{"name": "other", "port": 80, "targetPort": 9000}]`, 80, "", "", "192.0.2.1:9000"},
		{`"ports": [{"name": "other", "port": 80, "targetPort": "app"}]`, 80, "", "", ""},
		{`"ports": [{"port": 80}]`, 80, "", "", "192.0.2.1:8080"},
		{external, 81, "", "", "db.example:81"},
		{external + `, "ports": [{"port": 53, "protocol": "UDP"}, {"port": 80, "targetPort": 81}]`, 80, "", "db.example:80", "db.example:81"},
		{`"type": "ExternalName", "externalName": "localhost."`, 80, "", "", ""},
	} {
		var s endpoints.Service
		require.NoError(t, json.Unmarshal([]byte(`{"metadata": {"name": "s"}, "spec": {`+c.spec+`}}`), &s))
		lookup := func(lenient bool, info ingress.ServiceInfo) string {
			x := endpoints.Index{ExternalNames: true, Lenient: lenient}
			x.SetService(&s)
			x.SetSlice(&slice)
			cluster := ingress.Cluster{Service: func(_, _ string) (ingress.ServiceInfo, bool) { return info, true }}
			b, _ := cluster.Resolve("", ingress.BackendRef{Service: "s", Port: c.port, PortName: c.name})
			if b.Invalid && !info.External {
				return ""
			}
			return strings.Join(x.Lookup(&b), " ")
		}
		assert.Equal(t, c.lenient, lookup(true, s.LenientInfo()), c.spec)
		assert.Equal(t, c.strict, lookup(false, s.Info), c.spec)
	}
}
