package play

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/batch"
)

func example(t testing.TB, name string) File {
	text, err := os.ReadFile("web/examples/" + name)
	require.NoError(t, err)
	return File{name, string(text)}
}

func query(url string, files ...File) Query {
	return Query{Files: files, URL: url}
}

func marshal(t *testing.T, v any) []byte {
	data, err := json.Marshal(v)
	require.NoError(t, err)
	return data
}

func ask(t *testing.T, s *Session, q Query) (reply Reply) {
	t.Helper()
	require.NoError(t, s.answer(marshal(t, q), &reply))
	return reply
}

func TestAgreesWithBatch(t *testing.T) {
	text := example(t, "canary.yaml").Text
	for _, url := range []string{"shop.example/api/a", "other.example", "shop.example/../a"} {
		var out bytes.Buffer
		_, err := batch.Run(bytes.NewReader(marshal(t, map[string]any{"url": url, "manifests": []string{text}})), &out)
		require.NoError(t, err)
		var want struct{ Explanation json.RawMessage }
		require.NoError(t, json.Unmarshal(out.Bytes(), &want))
		got := ask(t, new(Session), query(url, File{"manifests[0]", text}))
		assert.JSONEq(t, string(want.Explanation), string(marshal(t, got.Trace.Explanation)))
	}
}

func TestErrorsHavePositions(t *testing.T) {
	for text, want := range map[string][]int{
		"kind: Ingress\nmetadata:\n\tname: a\n": {3},
		"[\n{\"action\": }\n]":                  {2},
		"[":                                     {1},
		"[\n{\"action\": 1},\n{\"hook\": 2}]":   {2, 3},
		"[\n\n{\"action\": {\"setPath\": \"/a/..\"}}]":        {3},
		"serviceEntryVisibility:\n  defaultVisibility: ALL\n": {2},
	} {
		var reply Reply
		assert.Error(t, new(Session).answer(marshal(t, query("h/", File{"f", text})), &reply), text)
		var lines []int
		for _, d := range reply.Diagnostics {
			assert.Equal(t, "f", d.At.File)
			lines = append(lines, d.At.Line)
		}
		assert.Equal(t, want, lines, text)
	}
}

func TestEntries(t *testing.T) {
	file := File{"entries.yaml", "- {path: /a, upstream: a:80}\n- {path: /b, upstream: b:80, policies: [{access: {allow: [10.0.0.1]}}]}"}
	reply := ask(t, new(Session), query("h/a", file))
	assert.Equal(t, "http://a:80", reply.Trace.Upstream)
	require.Len(t, reply.Diagnostics, 1)
	assert.Equal(t, 2, reply.Diagnostics[0].At.Line)
	assert.NotEmpty(t, ask(t, new(Session), query("h/c", file)).Suggestions)

	migrate := query("h/a", file)
	migrate.View = "migrate"
	assert.ErrorContains(t, new(Session).answer(marshal(t, migrate), new(Reply)), "nothing to convert")
	assert.ErrorContains(t, new(Session).answer(marshal(t, query("h/a", file, example(t, "canary.yaml"))), new(Reply)), "runs alone")

	reply = Reply{}
	assert.Error(t, new(Session).answer(marshal(t, query("h/a", File{"typo.yaml", "- path: /a\n  upstrem: a:80"})), &reply))
	assert.Equal(t, 2, reply.Diagnostics[0].At.Line)
}

func TestPastedRules(t *testing.T) {
	const rule = `{"action": {"trimPathPrefix": "/api"}}`
	reply := ask(t, new(Session), query("h/api/a", File{"f", "\ufeff[" + rule + "]"}))
	assert.Equal(t, "http://h/a", reply.Rewrite.URL)

	err := new(Session).answer(marshal(t, query("h/api/a", File{"f", rule})), &reply)
	assert.ErrorContains(t, err, "f:1:1: rules must be in a list")
}

func TestRuleThatNeverMatches(t *testing.T) {
	reply := ask(t, new(Session), query("h/api/a", File{"f", `[{"action": {"trimPathPrefix": "/api/*"}}]`}))
	assert.Equal(t, "http://h/api/a", reply.Rewrite.URL)
	require.Len(t, reply.Diagnostics, 1)
	assert.Equal(t, "rule-never-matches", reply.Diagnostics[0].Code)
}

func TestBadQueries(t *testing.T) {
	for q, want := range map[string]string{
		`{`:                             "reading the query",
		`{"mode": "loose"}`:             "write strict or compat",
		`{"classes": "a"}`:              "write NAME=DIALECT",
		`{"configMaps": "kong=a"}`:      "not a dialect with a ConfigMap",
		`{"headers": "a"}`:              "not a valid header",
		`{"method": "a b"}`:             "such as GET",
		`{"view": "migrate"}`:           "nothing to convert",
		strings.Repeat(" ", MaxQuery+1): "larger than 4 MiB",

		`{"files": [{"text": "[]"}, {"text": "[]"}]}`: "runs alone",
	} {
		assert.Contains(t, string(new(Session).Answer([]byte(q))), want)
	}
}

func TestBadRequestKeepsDiagnostics(t *testing.T) {
	q := query("h/", example(t, "typo.yaml"))
	q.Headers = "X-Half-Typed"
	var reply Reply
	assert.Error(t, new(Session).answer(marshal(t, q), &reply))
	assert.NotEmpty(t, reply.Diagnostics)
}

func TestNamesAreOnlyLabels(t *testing.T) {
	const name = "web/examples/canary.yaml"
	require.FileExists(t, name)
	for _, text := range []string{"", "kind: Namespace\nmetadata: {name: a}"} {
		assert.Equal(t, 404, ask(t, new(Session), query("shop.example/", File{name, text})).Trace.Status)
	}
}

func TestCompilesOnlyAfterChanges(t *testing.T) {
	s, q := new(Session), query("shop.example/admin", example(t, "guard.yaml"))
	assert.Equal(t, 500, ask(t, s, q).Trace.Status)
	first := s.last
	q.URL += "/users"
	ask(t, s, q)
	assert.Same(t, first, s.last)
	q.Handled = "auth-url, whitelist-source-range"
	assert.Equal(t, "http://shop.example/admin/users", ask(t, s, q).Trace.Forwarded)
}

func TestSuggestionsHaveRoutes(t *testing.T) {
	s, q := new(Session), query("", example(t, "httproute.yaml"))
	var backends []string
	for _, q.Request = range ask(t, s, q).Suggestions {
		backends = append(backends, ask(t, s, q).Trace.Picked)
	}
	assert.ElementsMatch(t, []string{"default/api:80", "default/api-next:80"}, backends)
}

func TestMigrate(t *testing.T) {
	s, q := new(Session), query("", example(t, "haproxy.yaml"))
	q.View = "migrate"
	m := ask(t, s, q).Migration
	require.NotEmpty(t, m.Differences)
	for _, d := range m.Differences {
		q.Request = d.Request
		reply := ask(t, s, q)
		assert.Same(t, m, reply.Migration, "a new request needs no conversion")
		assert.Contains(t, d.Was, reply.Trace.Forwarded)
		assert.NotEqual(t, reply.Trace.Forwarded, reply.Migrated.Forwarded)
	}
	q.Gateway = Gateway{"infra/edge", "envoy"}
	assert.Contains(t, ask(t, s, q).Migration.Output, "gatewayClassName: envoy")
}

func TestMigrateListsAFindingOnce(t *testing.T) {
	q := query("", example(t, "canary.yaml"))
	q.View = "migrate"
	findings := ask(t, new(Session), q).Migration.Findings
	require.Len(t, findings, 1)
	assert.Equal(t, "gateway-approximate", findings[0].Code)
}

// FuzzAnswer checks that every text gives either a result or an error.
func FuzzAnswer(f *testing.F) {
	for _, name := range []string{"canary.yaml", "rules.json", "mesh.yaml"} {
		f.Add(example(f, name).Text, "api/cart")
	}
	f.Fuzz(func(t *testing.T, text, path string) {
		var reply struct{ Error, Trace, Rewrite any }
		require.NoError(t, json.Unmarshal(new(Session).Answer(marshal(t, query("shop.example/"+path, File{"f", text}))), &reply))
		assert.Equal(t, reply.Error == nil, reply.Trace != nil || reply.Rewrite != nil)
	})
}

func TestEnforcement(t *testing.T) {
	s := new(Session)
	entries := File{"entries.yaml", `- {upstream: "app:80", policies: [{access: {basic: {users: staff}}}]}`}
	for _, file := range []File{entries, example(t, "guard.yaml")} {
		q := query("https://shop.example/admin", file)
		assert.Equal(t, 500, ask(t, s, q).Trace.Status, file.Name)
		q.Enforce = "on"
		reply := ask(t, s, q)
		assert.Zero(t, reply.Trace.Status, file.Name)
		assert.Empty(t, reply.Diagnostics, file.Name)
	}

	q := query("https://shop.example/admin", example(t, "guard.yaml"))
	q.View, q.Enforce = "migrate", "on"
	assert.Equal(t, 500, ask(t, s, q).Migrated.Status, "the HTTPRoutes have no guard")
}

func TestDiscoverySelectorsGetANote(t *testing.T) {
	mesh := File{"mesh.yaml", "meshConfig:\n  serviceEntryVisibility: {defaultVisibility: PUBLIC}\n  discoverySelectors: [{matchLabels: {a: b}}]\n"}
	var reply Reply
	require.NoError(t, new(Session).answer(marshal(t, query("h/", mesh)), &reply))
	require.Len(t, reply.Diagnostics, 1)
	assert.Equal(t, 3, reply.Diagnostics[0].At.Line)
	assert.Contains(t, reply.Diagnostics[0].Detail, "discoverySelectors")
}
