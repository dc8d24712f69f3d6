package ingress_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/manifests"
)

func TestForwardingJSON(t *testing.T) {
	const stored = `{"host": "h", "path": "/", "upstream": "a:80", "scheme": "http", "protocol": "grpc",
		"timeouts": {"request": "none", "attempt": "1s", "connect": "2s", "read": "3s", "write": "4s"},
		"retry": {"attempts": 3, "on_reset": true, "on_timeout": true, "on_status": [503], "non_idempotent": true, "backoff": "5ms", "within": "1m0s"},
		"affinity": {"cookie": "c", "path": "/", "domain": "h", "max_age": "1h0m0s", "secure": true, "http_only": true, "same_site": "Lax"},
		"cors": {"allow_origins": ["*"], "single_label": true, "allow_origin_patterns": ["a"], "allow_methods": "PUT", "allow_headers": "A",
			"expose_headers": "B", "allow_credentials": true, "max_age": -1, "reflect": true, "preflight_status": 204, "forward_denied": true, "any_options": true}}`
	var e ingress.Entry
	for _, text := range []string{`{"host": "h", "path": "/"}`, `{"host": "h", "path": "/", "retry": {}, "affinity": {}, "cors": {}}`, stored} {
		require.NoError(t, json.Unmarshal([]byte(text), &e))
		written, err := json.Marshal(e)
		require.NoError(t, err)
		assert.JSONEq(t, text, string(written))
	}
	assert.Equal(t, ingress.Timeouts{Request: ingress.NoTimeout, Attempt: time.Second, Connect: 2 * time.Second, Read: 3 * time.Second, Write: 4 * time.Second}, e.Timeouts)

	for text, want := range map[string]string{
		`{"timeouts": {"read": "30"}}`: "not a valid duration",
		`{"timeouts": {"read": 30}}`:   "read",
		`{"retry": {"tries": 3}}`:      "tries",
		`{"affinity": {"name": "c"}}`:  "name",
		`{"cors": {"origins": []}}`:    "origins",
		`{"protocol": "grpc"}`:         "require an upstream",
	} {
		assert.ErrorContains(t, json.Unmarshal([]byte(text), &e), want, text)
	}
}

func TestInvalidForwarding(t *testing.T) {
	for field, want := range map[string]string{
		`"protocol": "h3"`:                          "protocol: ",
		`"timeouts": {"read": "-1s"}`:               "timeouts: -1s",
		`"retry": {"backoff": "none"}`:              "negative",
		`"retry": {"on_status": [503, 200]}`:        "retry.on_status[1]",
		`"affinity": {"cookie": "a b"}`:             "cookie name",
		`"affinity": {"path": "/; Secure"}`:         "cookie path",
		`"affinity": {"domain": "a;b"}`:             "cookie domain",
		`"affinity": {"max_age": "-1s"}`:            "lifetime",
		`"affinity": {"same_site": "yes"}`:          "SameSite",
		`"cors": {"allow_origins": ["a.example"]}`:  "valid origin",
		`"cors": {"allow_origins": ["https://a/"]}`: "valid origin",
		`"cors": {"allow_origins": ["https://*a"]}`: "valid origin",
		`"cors": {"allow_origin_patterns": ["("]}`:  "origin pattern",
		`"cors": {"allow_headers": "A\nB"}`:         "valid list",
		`"cors": {"max_age": -2}`:                   "max_age",
		`"cors": {"preflight_status": 302}`:         "preflight_status",
	} {
		var out ingress.Translation
		require.NoError(t, json.Unmarshal([]byte(`[{"path": "/", "upstream": "a:80", `+field+`}]`), &out.Entries))
		out.Validate(nil)
		require.Len(t, out.Problems, 1, field)
		assert.Contains(t, out.Problems[0].Detail, want)
		assert.True(t, out.Entries[0].Backends[0].Invalid, field)
	}
}

// A forwardingCase is an item of testdata/forwarding.yaml, which explains its fields.
type forwardingCase struct {
	Name, Class, Prefix     string
	Ingress, Service        map[string]string
	Middleware, Proxy, Want map[string]any
	Problems                []ingress.Code
}

func jsonText(t *testing.T, v any) string {
	data, err := json.Marshal(v)
	require.NoError(t, err)
	return string(data)
}

func (c *forwardingCase) translate(t *testing.T) ([]ingress.Entry, []ingress.Problem) {
	var set manifests.Set
	add := func(version, kind string, short map[string]string, spec string) {
		annotations := make(map[string]string)
		for name, value := range short {
			annotations[c.Prefix+name] = value
		}
		text := fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata: {name: a, annotations: %s}\nspec: %s\n", version, kind, jsonText(t, annotations), spec)
		require.NoError(t, set.Read(kind+".yaml", strings.NewReader(text)))
	}
	add("v1", "Service", c.Service, "{ports: [{port: 80}]}")
	if c.Proxy != nil {
		add("projectcontour.io/v1", "HTTPProxy", nil, jsonText(t, c.Proxy))
		out := contour.Translate(set.HTTPProxies(), set.Cluster())
		return out.Entries, out.Problems
	}
	if c.Middleware != nil {
		add("traefik.io/v1alpha1", "Middleware", nil, jsonText(t, c.Middleware))
		c.Ingress = map[string]string{"router.middlewares": "default-a@kubernetescrd"}
	}
	add("networking.k8s.io/v1", "Ingress", c.Ingress, "{ingressClassName: "+c.Class+
		", rules: [{host: h, http: {paths: [{path: /app, pathType: Exact, backend: {service: {name: a, port: {number: 80}}}}]}}]}")
	var all []ingress.Registration
	for _, rw := range rewriters() {
		all = append(all, ingress.Registration{Rewriter: rw})
	}
	d, err := ingress.NewDispatcher(all...)
	require.NoError(t, err)
	out := d.Dispatch(set.Ingresses(), set.Cluster())
	return out.Entries, out.Problems
}

func TestForwardingInDialects(t *testing.T) {
	data, err := os.ReadFile("testdata/forwarding.yaml")
	require.NoError(t, err)
	var file struct{ Cases []forwardingCase }
	require.NoError(t, yaml.Unmarshal(data, &file))
	require.NotEmpty(t, file.Cases)
	for _, c := range file.Cases {
		t.Run(c.Class+"/"+c.Name, func(t *testing.T) {
			entries, problems := c.translate(t)
			var codes []ingress.Code
			for _, p := range problems {
				codes = append(codes, p.Code)
			}
			assert.Equal(t, c.Problems, codes, "%v", problems)
			require.Len(t, entries, 1)
			assert.False(t, entries[0].Backends[0].Invalid, "these settings never close a path")
			var got map[string]any
			require.NoError(t, json.Unmarshal([]byte(jsonText(t, entries[0])), &got))
			for _, key := range []string{"protocol", "timeouts", "retry", "affinity", "cors"} {
				assert.Equal(t, jsonText(t, c.Want[key]), jsonText(t, got[key]), key)
			}
		})
	}
}
