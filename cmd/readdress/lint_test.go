package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testsize"
)

// numberedIngress has TLS and a rewrite. Lint has notes on it, but no warnings.
const numberedIngress = `---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: app-%[1]d
  annotations:
    nginx.ingress.kubernetes.io/rewrite-target: /$2
    nginx.ingress.kubernetes.io/use-regex: "true"
spec:
  ingressClassName: nginx
  tls:
  - hosts: [app-%[1]d.example.com]
    secretName: app-%[1]d
  rules:
  - host: app-%[1]d.example.com
    http:
      paths:
      - path: /api%[1]d(/|$)(.*)
        pathType: ImplementationSpecific
        backend:
          service:
            name: api-%[1]d
            port:
              number: 80
`

// writeNumbered writes a file with n numbered copies of a manifest.
func writeNumbered(t testing.TB, format string, n int) string {
	var data []byte
	for i := range n {
		data = fmt.Appendf(data, format, i)
	}
	file := filepath.Join(t.TempDir(), "cluster.yaml")
	require.NoError(t, os.WriteFile(file, data, 0o644))
	return file
}

// BenchmarkLint reports the CPU time and peak memory of the whole process. To
// compare with another version, set READDRESS_BINARY to its path.
func BenchmarkLint(b *testing.B) {
	program := os.Getenv("READDRESS_BINARY")
	if program == "" {
		program = binary(b)
	}
	for _, n := range []int{1_000, 10_000, 50_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			file := writeNumbered(b, numberedIngress, n)
			var seconds, peak float64
			for b.Loop() {
				cmd := exec.Command(program, "lint", file)
				used, err := runForMemory(cmd)
				require.NoError(b, err)
				seconds += (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
				peak = max(peak, float64(used))
			}
			b.ReportMetric(seconds/float64(b.N), "cpu-sec/op")
			b.ReportMetric(peak/(1<<20), "peak-MiB")
		})
	}
}

func TestLintWorkIsLinear(t *testing.T) {
	counter := cost.NewCounter(t)
	for _, format := range []string{"text", "sarif"} {
		counter.Linear(format, testsize.Of(t, 50, 200), func(n int) func() {
			file := writeNumbered(t, numberedIngress, n)
			return func() {
				exit, _, stderr := inProcess("lint", "-format", format, file)
				assert.Equal(t, exitOK, exit, stderr)
			}
		})
	}
}

func TestLintFolds(t *testing.T) {
	notes := writeNumbered(t, "--- {kind: Deployment, metadata: {name: d%d}}\n", 25)
	warning := writeNumbered(t, "--- {kind: GRPCRoute, metadata: {name: g%d}}\n", 1)
	exit, out, _ := inProcess("lint", notes, warning)
	assert.Equal(t, exitFound, exit)
	findings, summary, _ := strings.Cut(out, "\n\n")
	assert.Equal(t, 10, strings.Count(findings, "manifest-kind: note"))
	assert.Contains(t, findings, "manifest-kind: warning")
	assert.Equal(t, "11 of 26 findings are shown; -all shows the rest.\n      1  warning  manifest-kind\n     25  note     manifest-kind\n", summary)

	for _, unfolded := range []string{"-all", "-json", "-format=github", "-format=sarif"} {
		_, out, _ := inProcess("lint", notes, unfolded)
		assert.Equal(t, 25, strings.Count(out, "Deployment default/d"), unfolded)
	}
}

func TestExplainFoldsTheWarningsOfRules(t *testing.T) {
	const twice = "- action: {last: {rewriteURL: [/p%[1]d, /a]}}\n- action: {last: {rewriteURL: [/p%[1]d, /b]}}"
	file := writeLines(t, t.TempDir(), "rules.yaml", numbered(25, twice)...)
	_, out, _ := inProcess("explain", file, "http://a.example/x")
	assert.Equal(t, 10, strings.Count(out, ": warning: "))
	assert.Contains(t, out, "10 of 25 findings are shown; -json shows the rest.")

	_, out, _ = inProcess("explain", "-json", file, "http://a.example/x")
	assert.Equal(t, 25, strings.Count(out, `"warning"`))
}

func TestLintSARIF(t *testing.T) {
	t.Chdir(t.TempDir())
	manifest := "\uFEFF#\r\n" + `{kind: Service, metadata: {labels: {a: é😀}, name: "{0}[a](1)\e"}}`
	require.NoError(t, os.WriteFile("a #1.yaml", []byte(manifest), 0o644))
	exit, out, _ := inProcess("lint", "-format", "sarif", "a #1.yaml")
	assert.Equal(t, exitFound, exit)
	var log struct {
		Version string
		Runs    []struct {
			Tool struct {
				Driver struct{ Rules []struct{ ID string } }
			}
			Results []struct {
				RuleID, Level string
				RuleIndex     int
				Message       struct{ Text string }
				Locations     json.RawMessage
			}
		}
	}
	require.NoError(t, json.Unmarshal([]byte(out), &log))
	assert.Equal(t, "2.1.0", log.Version)
	require.Len(t, log.Runs[0].Results, 1)
	result := log.Runs[0].Results[0]
	assert.Equal(t, "warning manifest-field", result.Level+" "+result.RuleID)
	assert.Equal(t, result.RuleID, log.Runs[0].Tool.Driver.Rules[result.RuleIndex].ID)
	assert.Contains(t, result.Message.Text, `{{0}}\[a\](1)\\x1b`)
	assert.JSONEq(t, `[{"physicalLocation": {"artifactLocation": {"uri": "a%20%231.yaml"}, "region": {"startLine": 2, "startColumn": 52}}}]`, string(result.Locations))
}
