package contour_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
)

func TestGuardValues(t *testing.T) {
	const v4, v6 = `{"cidr": "0.0.0.0/0", "source": "Peer"}`, `{"cidr": "::/0", "source": "Peer"}`
	for _, c := range []struct {
		host, route string
		open        bool
	}{
		{"", `"authPolicy": {"disabled": true},`, true},
		{"", `"authPolicy": {"disabled": "true"},`, false},
		{"", `"ipAllowPolicy": [` + v4 + `,` + v6 + `],`, true},
		{"", `"ipAllowPolicy": [` + v4 + `],`, false},
		{"", `"ipAllowPolicy": [` + v4 + `, {"cidr": "::/0", "source": "Remote"}],`, false},
		{"", `"ipAllowPolicy": [], "ipDenyPolicy": [],`, true},
		{"", `"ipDenyPolicy": [` + v4 + `,` + v6 + `],`, false},
		{"", `"jwtVerificationPolicy": {"disabled": true},`, true},
		{`"ipAllowPolicy": [` + v4 + `,` + v6 + `],`, "", true},
		{`"authorization": {"authPolicy": {"disabled": true}},`, "", true},
		{`"authorization": {"authPolicy": {"disabled": true}},`, `"authPolicy": {},`, false},
		{`"jwtProviders": [{"name": "a"}],`, "", true},
		{`"jwtProviders": [{"name": "a"}],`, `"jwtVerificationPolicy": {"require": "a"},`, false},
		{`"jwtProviders": [{"name": "a", "default": true}],`, "", false},
		{`"tls": {"secretName": "s", "clientValidation": {"caSecret": "ca", "optionalClientCertificate": true}},`, "", true},
	} {
		p := decode(t, "root", `{"virtualhost": {`+c.host+`"fqdn": "h"}, "routes": [{`+c.route+service+`}]}`)
		got := contour.Translate([]*contour.HTTPProxy{p}, nil)
		want, problems := "500", []ingress.Code{contour.CodeGuard}
		if c.open {
			want, problems = "https://h/", nil
		}
		assert.Equal(t, want, ask(t, got.Entries, "https://h/", nil), "%+v", c)
		assert.Equal(t, problems, codes(got.Problems), "%+v", c)
	}
}

func TestGuardedRouteWithInvalidCondition(t *testing.T) {
	for _, conditions := range []string{
		`{"regex": "/admin/(?!public).*"}`,
		`{"regex": "/admin/(a|bc){1000}"}`,
		`{"header": {"name": ":authority", "exact": "h"}}, {"prefix": "/admin"}`,
		`{"header": {"name": "A", "suffix": "1"}}, {"prefix": "/admin"}`,
	} {
		got := contour.Translate([]*contour.HTTPProxy{root(t, `{"conditions": [`+conditions+`], "authPolicy": {}, `+service+`}, {`+service+`}`)}, nil)
		assert.Equal(t, "500", ask(t, got.Entries, "http://h/admin/x", nil), conditions)
		assert.Equal(t, "http://h/x", ask(t, got.Entries, "http://h/x", nil), conditions)
	}
}

func TestGuardsOfOtherControllersAreReported(t *testing.T) {
	const key = "konghq.com/plugins"
	var annotated contour.HTTPProxy
	require.NoError(t, json.Unmarshal([]byte(`{"metadata": {"annotations": {"`+key+`": "auth", "number": 1}},
		"spec": {"virtualhost": {"fqdn": "h"}, "routes": [{`+service+`}]}}`), &annotated))
	guard := map[string]string{key: "auth"}
	cluster := &ingress.Cluster{Service: func(string, string) (ingress.ServiceInfo, bool) {
		return ingress.ServiceInfo{Ports: []ingress.ServicePort{{Number: 80}, {Number: 443}}, Annotations: guard}, true
	}}
	for on, got := range map[string]ingress.Translation{
		"Ingress":             rewriteOne(made("/", "Prefix", guard), nil),
		"Ingress's Service":   rewriteOne(made("/", "Prefix", nil), cluster),
		"HTTPProxy":           contour.Translate([]*contour.HTTPProxy{&annotated}, nil),
		"HTTPProxy's Service": contour.Translate([]*contour.HTTPProxy{root(t, `{`+service+`}`)}, cluster),
	} {
		require.Equal(t, []ingress.Code{"foreign-dialect"}, codes(got.Problems), on)
		assert.Equal(t, key, got.Problems[0].Origin.Key, on)
	}
}

// The solver's own Ingress keeps its challenge on http, also beside expressions.
// Contour exempts no path from another route's redirect.
func TestCertManagerSolverKeepsItsChallengeOnHTTP(t *testing.T) {
	const challenge = "/.well-known/acme-challenge/token"
	solver := rewriteOne(made(challenge, "Exact", map[string]string{"nginx.ingress.kubernetes.io/whitelist-source-range": "0.0.0.0/0,::/0"}), nil)
	assert.Empty(t, solver.Problems)
	app := (&contour.Options{Mode: contour.Compat}).Translate([]*contour.HTTPProxy{decode(t, "root", `{"virtualhost": {"fqdn": "h", "tls": {"secretName": "s"}},
		"routes": [{"conditions": [{"regex": "/.*"}], `+service+`}, {"conditions": [{"regex": "/.*/.*"}], `+service+`}]}`)}, nil)
	assert.Equal(t, "301 https://h"+challenge, ask(t, app.Entries, "http://h"+challenge, nil))
	app.Add(solver)
	assert.Equal(t, "http://h"+challenge, ask(t, app.Entries, "http://h"+challenge, nil))
}
