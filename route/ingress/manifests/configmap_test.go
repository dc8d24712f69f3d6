package manifests_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func configMap(metadata, data string) string {
	return "kind: ConfigMap\nmetadata: {name: " + metadata + "}\ndata: {" + data + "}\n---\n"
}

func TestUsualConfigMaps(t *testing.T) {
	for _, c := range []struct{ metadata, data, want string }{
		{"ingress-nginx-controller", "", "nginx"},
		{"rke2-ingress-nginx-controller", "", "nginx"},
		{"ingress-nginx-internal-controller", "", "nginx"},
		{"nginx-load-balancer-microk8s-conf", "", "nginx"},
		{"ingress-nginx-tcp", "", ""},
		{"nginx-config", "", "nginxorg"},
		{"nginx-config", "nginx.conf: x", ""},
		{"nginx-config", "SERVER_NAME: x", ""},
		{"dashboard-ingress-nginx-controller", "nginx.json: x", ""},
		{"dashboard-ingress-nginx-controller", `dashboard: '{"title": "x"}'`, ""},
		{"ingress-nginx-controller", "values.yaml: x", ""},
		{"ingress-nginx-controller", "error.html: x, block-cidrs: 10.0.0.0/8", "nginx"},
		{"ingress-nginx-controller", "Whitelist_Source_Range: 10.0.0.0/8", "nginx"},
		{"ingress-nginx-controller", `log-format-upstream: '{"status": "$status"}'`, "nginx"},
		{"haproxy-kubernetes-ingress", "", "haproxy"},
		{"haproxy-ingress", "", "haproxy-ingress"},
		{"haproxy-ingress, labels: {app.kubernetes.io/name: kubernetes-ingress}", "", "haproxy"},
		{"edge, labels: {app.kubernetes.io/name: readdress, app.kubernetes.io/instance: edge}", "", "nginx"},
		{"haproxy-ingress, labels: {app.kubernetes.io/name: readdress, app.kubernetes.io/instance: haproxy-ingress}", "", "nginx"},
		{"headers, labels: {app.kubernetes.io/name: readdress, app.kubernetes.io/instance: edge}", "", ""},
	} {
		s := read(t, configMap(c.metadata, c.data))
		found, _ := s.ConfigMaps(nil)
		assert.Equal(t, c.want, strings.Join(slices.Collect(maps.Keys(found)), " "), c.metadata)
		assert.Equal(t, c.want == "", len(s.Problems) == 1, "only an unread ConfigMap gets a note")
	}
}

func TestClassOfTheChart(t *testing.T) {
	const class = "kind: IngressClass\nmetadata: {name: public}\nspec: {controller: readdress.example/"
	assert.Equal(t, "nginx", read(t, class+"infra/edge}").Cluster().Classes["public"])
	assert.Empty(t, read(t, class+"controller}").Cluster().Classes, "without the chart, a flag chooses the dialect")
}

func TestConfigMapWithCAGetsNoNote(t *testing.T) {
	assert.Empty(t, read(t, configMap("ca", "ca.crt: x")).Problems)
}

func TestSelectedConfigMaps(t *testing.T) {
	s := read(t, configMap("nginx-configuration", "")+configMap("nginx-configuration, namespace: b", "")+configMap("own", "a: off, b: [c], d: null"))
	found, problems := s.ConfigMaps(nil)
	assert.Equal(t, "default", found["nginx"].Namespace)
	require.Len(t, problems, 1)
	assert.Equal(t, "f:6:18", s.Locate(problems[0].Source, problems[0].Origin).String())

	found, problems = s.ConfigMaps(map[string]string{"nginx": "b/nginx-configuration"})
	assert.Equal(t, "b", found["nginx"].Namespace)
	assert.Empty(t, problems)

	found, problems = s.ConfigMaps(map[string]string{"nginx": "", "haproxy": "own"})
	assert.Nil(t, found["nginx"])
	assert.Equal(t, map[string]string{"a": "false", "b": `["c"]`, "d": ""}, found["haproxy"].Data)
	assert.Len(t, problems, 2)
}
