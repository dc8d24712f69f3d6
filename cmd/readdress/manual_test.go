package main

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestManual runs the code blocks of the pages about the tool, in page order, in
// a copy of testdata/manifests. With -update it rewrites the transcripts.
func TestManual(t *testing.T) {
	for _, page := range []string{"docs/gateway/tool.md", "docs/gateway/diff.md", "docs/gateway/migrating.md"} {
		t.Run(page, func(t *testing.T) {
			file, err := filepath.Abs(filepath.Join(root, page))
			require.NoError(t, err)
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			require.Contains(t, string(text), "```console\n")
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/manifests")))
			t.Chdir(dir)

			blocks := strings.Split(string(text), "```")
			for i := 1; i < len(blocks); i += 2 {
				language, body, _ := strings.Cut(blocks[i], "\n")
				blocks[i] = language + "\n" + runBlock(t, language, body)
			}
			want := strings.Join(blocks, "```")
			if *update {
				require.NoError(t, os.WriteFile(file, []byte(want), 0o644))
			} else if want != string(text) {
				t.Errorf("%s is out of date: go test ./cmd/readdress -run TestManual -update", page)
			}
		})
	}
}

// furtherNotes matches a list of more than two notes. A transcript shows only the first two.
var furtherNotes = regexp.MustCompile(`(?m)^((?:note: .*\n){2})(?:note: .*\n)+`)

// runBlock runs one code block and returns the text that it should have.
func runBlock(t *testing.T, language, body string) string {
	t.Helper()
	switch language {
	case "console": // one command and its standard output, or its standard error if that is redirected
		prompt, _, _ := strings.Cut(body, "\n")
		out, _ := runLine(t, strings.TrimPrefix(prompt, "$ "), "")
		return prompt + "\n" + furtherNotes.ReplaceAllString(out, "${1}…\n")
	case "sh":
		for line := range strings.SplitSeq(body, "\n") {
			if strings.HasPrefix(line, "readdress play") {
				runLine(t, line+" -h", "") // checks the flags, without serving until interrupted
			} else if strings.HasPrefix(line, "readdress ") {
				runLine(t, line, "")
			}
		}
	case "yaml": // a test table
		require.NoError(t, os.WriteFile("table.yaml", []byte(body), 0o644))
		out, exit := runLine(t, "readdress test table.yaml", "")
		assert.Equal(t, exitOK, exit, out)
	case "json": // batch queries
		out, _ := runLine(t, "readdress batch", body)
		assert.NotContains(t, out, `"error"`)
	}
	return body
}

var shellWord = regexp.MustCompile(`'[^']*'|\S+`)

// runLine runs a command line that may use single quotes and end in "> FILE".
func runLine(t *testing.T, line, stdin string) (string, int) {
	t.Helper()
	command, target, redirected := strings.Cut(line, " > ")
	args := shellWord.FindAllString(command, -1)[1:]
	for i := range args {
		args[i] = strings.Trim(args[i], "'")
	}
	var stdout, stderr bytes.Buffer
	exit := run(&environment{strings.NewReader(stdin), &stdout, &stderr}, args)
	require.NotEqual(t, exitUnusable, exit, "%s\n%s", line, &stderr)
	if redirected {
		require.NoError(t, os.WriteFile(target, stdout.Bytes(), 0o644))
		return stderr.String(), exit
	}
	return stdout.String(), exit
}
