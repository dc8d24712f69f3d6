// Long lists of old addresses.

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// numbered returns n lines, each made of a format with its number.
func numbered(n int, format string) []string {
	lines := make([]string, n)
	for i := range lines {
		lines[i] = fmt.Sprintf(format, i)
	}
	return lines
}

func writeLines(t *testing.T, dir, name string, lines ...string) string {
	file := filepath.Join(dir, name)
	require.NoError(t, os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o644))
	return file
}

func TestListOfFiveMegabytes(t *testing.T) {
	dir, page := t.TempDir(), strings.Repeat("chapter-", 650)
	for name, format := range map[string]string{
		"rules.yaml":   "- action: {last: {rewriteURL: [/old/%d, /" + page + "]}}",
		"entries.yaml": "- {path: /old/%d, redirect: {location: 'https://n.example/" + page + "'}}",
	} {
		exit, stdout, stderr := inProcess("lint", writeLines(t, dir, name, numbered(1000, format)...))
		require.Equal(t, exitOK, exit, stdout+stderr)
	}
}

// A case costs the same however many routes or rules it does not meet, whether it passes or not.
func TestCasesDoNotTraceTheList(t *testing.T) {
	const rule = "{action: {last: {rewriteURL: [/old/%[1]d, /new/%[1]d]}}}"
	for name, c := range map[string]struct {
		key, head, item, expected string
		exit                      int
	}{
		"entries":           {"manifests: [list.yaml]", "", "- {path: /old/%[1]d, redirect: {location: /new/%[1]d}}", "redirect: 302 /new/%[1]d", exitOK},
		"failing":           {"manifests: [list.yaml]", "", "- {path: /old/%[1]d, redirect: {location: /new/%[1]d}}", "redirect: 301 /new/%[1]d", exitFound},
		"rules":             {"rules: list.yaml", "", "- " + rule, "url: 'http://a.example/new/%[1]d'", exitOK},
		"rules of a route":  {"manifests: [list.yaml]", "- upstream: a:80\n  rules:", "  - " + rule, "url: 'http://a.example/new/%[1]d'", exitOK},
		"rules of redirect": {"manifests: [list.yaml]", "- path: /old\n  redirect:\n    rules:", "    - " + rule, "redirect: '302 http://a.example/new/%[1]d'", exitOK},
	} {
		allocations := func(n int) float64 {
			dir := t.TempDir()
			writeLines(t, dir, "list.yaml", append([]string{c.head}, numbered(n, c.item)...)...)
			cases := numbered(n, "- {request: 'http://a.example/old/%[1]d', "+c.expected+"}")
			table := writeLines(t, dir, "table.yaml", append([]string{c.key, "cases:"}, cases...)...)
			return testing.AllocsPerRun(1, func() {
				exit, stdout, stderr := inProcess("test", table)
				require.Equal(t, c.exit, exit, "%s: %.500s%s", name, stdout, stderr)
				require.Contains(t, stdout, "100.0 % of", name)
			})
		}
		require.Less(t, allocations(800), 4.5*allocations(200), name)
	}
}

func TestDiffNamesTheChangedRule(t *testing.T) {
	dir, rules := t.TempDir(), numbered(2000, "- action: {last: {rewriteURL: [h.example/old/%[1]d, /new/%[1]d]}}")
	old := writeLines(t, dir, "old.yaml", rules...)

	slices.Reverse(rules)
	exit, stdout, _ := inProcess("diff", "-require-proof", old, writeLines(t, dir, "reversed.yaml", rules...))
	require.Equal(t, exitOK, exit, stdout)
	require.Contains(t, stdout, "reached 4000 of 4000 rules")

	rules[499] = strings.Replace(rules[499], "/new/", "/changed/", 1)
	exit, stdout, _ = inProcess("diff", old, writeLines(t, dir, "changed.yaml", rules...))
	require.Equal(t, exitFound, exit)
	require.Contains(t, stdout, "such as GET http://h.example/old/1500\n")
	require.Contains(t, stdout, `changed.yaml:500:3: only here does Last(RewriteURL("h.example/old/1500", "/changed/1500")) take`)
	require.Less(t, strings.Count(stdout, "\n"), 30)
}

func TestDiffSumsUpOutrankedRoutes(t *testing.T) {
	dir, entries := t.TempDir(), make([]string, 300)
	for i := range entries {
		entries[i] = "- {path: " + strings.Repeat("/a", i+1) + ", upstream: 'a:80'}"
	}
	old := writeLines(t, dir, "old.yaml", entries...)
	entries[299] = strings.Replace(entries[299], "a:80", "b:80", 1)
	exit, stdout, _ := inProcess("diff", old, writeLines(t, dir, "new.yaml", entries...))
	require.Equal(t, exitFound, exit)
	require.Contains(t, stdout, "291 more routes of this host match too")
	require.Less(t, strings.Count(stdout, "\n"), 100)
}
