package ingress_test

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/decode/yamlread"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// JSON is YAML, so the stored entries of all releases must decode alike from both.
func TestStoredEntriesAsYAML(t *testing.T) {
	data, err := os.ReadFile("testdata/stored.json")
	require.NoError(t, err)
	var want, got struct{ Entries []ingress.Entry }
	require.NoError(t, json.Unmarshal(data, &want))
	require.NoError(t, yaml.Unmarshal(data, &got))
	require.NotEmpty(t, want.Entries)
	assert.Equal(t, want, got)
}

func TestEntryYAML(t *testing.T) {
	var want, got ingress.Entry
	require.NoError(t, yaml.Unmarshal([]byte(`
host: shop.example
path: /api
path_type: Exact
priority: -2
when: {query: [{name: v, value: 1.10}]}
backends:
- {upstream: "a:80", weight: 90, forward_rules: [{hook: Forward, action: {setPort: 8080}}]}
- {upstream: "b:80", server_skip_verify: yes}
rules: [{action: 'DropQuery()'}, {action: {stripPathSegments: 1}, order: 2}]
request_headers: {Weight: 010, Priority: 1, Debug: true}
max_body_size: 100
timeouts: {read: 30s}
retry: {attempts: 2, on_status: [503], on_reset: true, backoff: 0}
affinity: {cookie: 1, secure: true}
policies:
- {connection_limit: {max: 5}, handled: true}
`), &got))
	require.NoError(t, json.Unmarshal([]byte(`{
"host": "shop.example", "path": "/api", "path_type": "Exact", "priority": -2,
"when": {"query": [{"name": "v", "value": "1.10"}]},
"backends": [
	{"upstream": "a:80", "weight": 90, "forward_rules": [{"hook": "Forward", "action": {"setPort": "8080"}}]},
	{"upstream": "b:80", "server_skip_verify": true}],
"rules": [{"action": {"dropQuery": true}}, {"action": {"stripPathSegments": 1}, "order": 2}],
"request_headers": {"Weight": "010", "Priority": "1", "Debug": "true"},
"max_body_size": 100, "timeouts": {"read": "30s"},
"retry": {"attempts": 2, "on_status": [503], "on_reset": true, "backoff": "0"},
"affinity": {"cookie": "1", "secure": true},
"policies": [{"connection_limit": {"max": 5}, "handled": true}]}`), &want))
	assert.Equal(t, want, got)
}

// Programs have stored entries with the YAML library, which uses the names of the Go fields.
func TestEntryAsTheYAMLLibraryWritesIt(t *testing.T) {
	stored := ingress.Entry{
		Pattern:  route.Pattern{Host: "shop.example", Path: "/api", Type: route.Exact},
		Backends: []ingress.Backend{{Upstream: "a:80", Weight: 3}},
		Rules:    []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api"), Origin: rewrite.Origin{Key: "k"}}},
	}
	text, err := yaml.Marshal(stored)
	require.NoError(t, err)
	for _, text := range []string{string(text), `
pattern: {host: shop.example, path: /api, type: 1}
backends: [{upstream: "a:80", weight: 3}]
rules: [{action: 'TrimPathPrefix("/api")', origin: {key: k}}]`} {
		var got ingress.Entry
		require.NoError(t, yaml.Unmarshal([]byte(text), &got))
		assert.Equal(t, stored.Pattern, got.Pattern)
		assert.Equal(t, stored.Rules, got.Rules)
		assert.Equal(t, uint32(3), got.Backends[0].Weight)
	}
}

// goccy/go-yaml writes the names of the Go fields too, except where a json tag has another.
func TestEntryAsALibraryThatObeysJSONTagsWritesIt(t *testing.T) {
	text := []byte(`{"pattern": {"path": "/api"}, "verbatim": {"cookie_path": true}}`)
	obeysTags := func(out any) error {
		if _, ok := out.(*yamlread.Node); ok {
			return yaml.Unmarshal(text, out)
		}
		return json.Unmarshal(text, out)
	}
	var got ingress.Entry
	require.NoError(t, got.UnmarshalYAML(obeysTags))
	assert.Equal(t, ingress.Entry{Pattern: route.Pattern{Path: "/api"}, Verbatim: ingress.Verbatim{CookiePath: true}}, got)
	assert.ErrorContains(t, yaml.Unmarshal(text, &got), "unknown field", "this library would lose cookie_path")
}

func TestEntryYAMLFaults(t *testing.T) {
	for item, want := range map[string]string{
		`{hots: a}`:                                   `entry: line 2: hots: unknown field "hots"`,
		`{backends: [{}, {wieght: 1}]}`:               `backends[1].wieght: unknown field`,
		`{backends: [{weight: 010}]}`:                 `backends[0].weight: write a whole number`,
		`{rules: [{action: {setPth: /a}}]}`:           `rules[0].action.setPth: unknown action`,
		`{rules: [~]}`:                                `rules[0]`,
		`{retry: {atempts: 1}}`:                       `retry.atempts: unknown field`,
		`{policies: [{acess: {}}]}`:                   `policies[0]`,
		`{pattern: {}, policies: [{spec: {max: 1}}]}`: `unknown field`,
		`{pattern: {pth: /a}}`:                        `unknown field`,
		`{pattern: {path: /a}, host: a}`:              `unknown field "pattern"`,
		`{upstream: "a:1", backends: [{weight: 1}]}`:  `exclude each other`,
		`[a]`: `write an object`,
	} {
		var list []ingress.Entry
		assert.ErrorContains(t, yaml.Unmarshal([]byte("- {path: /}\n- "+item), &list), want, item)
	}
	var list []ingress.Entry
	assert.ErrorContains(t, json.Unmarshal([]byte(`[{}, {"host": "a.example", "path": "/b", "wieght": 1}]`), &list), `"a.example/b"`)
}
