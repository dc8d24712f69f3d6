package main

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/golden"
	"github.com/readdress/readdress/internal/test/optin"
)

// edited returns config.yaml with one text replaced.
func edited(t *testing.T, from, to string) string {
	t.Helper()
	require.Contains(t, configText, from)
	return strings.Replace(configText, from, to, 1)
}

func demonstration(t *testing.T, configText string) string {
	t.Helper()
	var out strings.Builder
	require.NoError(t, run(&out, configText, ""))
	return out.String()
}

func TestDemonstration(t *testing.T) {
	golden.File(t, "testdata/demonstration.txt", demonstration(t, configText))
}

func TestDemonstrationFollowsTheConfiguration(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"weight: 90", "weight: 30", "25 times: 200 canary.internal"},
		{`"/v2", "order": 2`, `"/v2", "order": 0`, "got /v2/api/cart?page=2"},
		{"Visibility: NAMESPACE", "Visibility: PUBLIC", "namespace shop\n    200 ledger.internal"},
		{"weight: 10", "weight: 0", "100 times: 200 stable.internal"},
		{"name: canary.internal", "name: ledger.internal", "10 times: 500"},
		{"path: /api", "path: /other", "100 times: 404"},
	} {
		assert.Contains(t, demonstration(t, edited(t, c.from, c.to)), c.want)
	}
}

func TestMistakesInTheConfiguration(t *testing.T) {
	const stable = "- host: stable.internal"
	for _, c := range []struct{ from, to, want string }{
		{"meshConfig:", "mesh:", `the key "mesh" is unknown`},
		{"defaultVisibility:", "default:", "serviceEntryVisibility.default"},
		{"  serviceEntryVisibility:", "  defaultServiceExportTo: ['~']\n  serviceEntryVisibility:", "is restricted by exportTo or its default"},
		{"\nroutes:", "\n---\nroutes:", "a second document begins"},
		{stable, stable + "\n  url: localhost:9001", "service stable.internal: give it a url"},
		{stable, stable + "\n  url: http://user:password@localhost", "service stable.internal: give it a url"},
		{"host: canary.internal", "host: stable.internal", "shop/stable.internal"},
		{"name: canary.internal", "name: canary", `route "/api": the backend "canary" is unknown`},
		{"weight: 90", "weight: 9000000", `route "/api": split:`},
		{"bfe.ingress.kubernetes.io/rewrite-url.query-delete", "query-delete", `route "/api": query-delete would be ignored`},
		{`"/v2", "order": 2`, `"/v2", "order": 1`, `route "/api": annotation:`},
		{"path: /ledger", "path: ledger", `route "ledger": `},
		{"path: /ledger", "path:", `"path" has no value`},
		{"path: /ledger", `path: ""`, "it has no path"},
		{"defaultVisibility: NAMESPACE", "", `"serviceEntryVisibility" has no value`},
		{", weight: 1}", ", weight: 0}", `route "/ledger": give a backend a weight`},
		{`"/api", "when": "BeforeLocation"`, `"/api"`, `route "/old": AddPathPrefix("/api") would have no effect`},
		{configText, "", "the file is empty"},
		{"path: /ledger", "path: /api", "route 2 is never chosen"},
	} {
		var out strings.Builder
		err := run(&out, edited(t, c.from, c.to), "")
		assert.ErrorContains(t, err, "config.yaml: ", c.to)
		assert.ErrorContains(t, err, c.want)
		assert.Empty(t, out.String(), c.to)
	}
}

func TestListeningPrintsACommandThatWorks(t *testing.T) {
	server := newTestServer(t, configText)
	printed, out := io.Pipe()
	go func() { out.CloseWithError(listenAndServe(out, server, "127.0.0.1:0")) }()
	defer server.Close()

	lines := bufio.NewScanner(printed)
	for !strings.Contains(lines.Text(), "curl") {
		require.True(t, lines.Scan(), lines.Err())
	}
	res, err := http.Get(strings.Split(lines.Text(), "'")[1])
	require.NoError(t, err)
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	require.NoError(t, err)
	assert.Equal(t, "stable.internal got /v2/cart?page=2\n", string(body))

	assert.ErrorContains(t, run(io.Discard, configText, res.Request.URL.Host), "a free port")
	assert.Equal(t, "localhost:8080", reachable(&net.TCPAddr{IP: net.IPv6unspecified, Port: 8080}))
}

// Somebody who passes a file would otherwise take the demonstration for its result.
func TestLinkedAStrayArgumentIsRefused(t *testing.T) {
	optin.Linked.Require(t)
	out, err := exec.Command("go", "run", ".", "other.yaml").CombinedOutput()
	require.Error(t, err, "%s", out)
	assert.Contains(t, string(out), `unexpected arguments ["other.yaml"]`)
}
