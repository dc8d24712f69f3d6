package main

import (
	"net"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/play"
)

// inFolder runs the rest of a test in a new folder with these files.
func inFolder(t *testing.T, files map[string]string) {
	tree := make(fstest.MapFS)
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.CopyFS(".", tree))
}

func TestPlayReadsFiles(t *testing.T) {
	const service = "kind: Service\nmetadata: {name: a}\n"
	inFolder(t, map[string]string{
		"app/a/first.yaml": "\ufeffkind: Service\r\nmetadata: {name: a}\r\n",
		"app/a.yaml":       service,
		"app/broken.yml":   "kind: Ingress\nspec: [",
		"app/values.yaml":  "password: private\n",
		"app/notes.txt":    service,
		"rules.json":       "[]",
	})
	files, err := readTexts(&environment{stdin: strings.NewReader("piped")}, []string{"./rules.json", "app", "app/a.yaml", "-"})
	require.NoError(t, err)
	assert.Equal(t, []play.File{
		{Name: "rules.json", Text: "[]"},
		{Name: "app/a/first.yaml", Text: service},
		{Name: "app/a.yaml", Text: service},
		{Name: "app/broken.yml", Text: "kind: Ingress\nspec: ["},
		{Name: "-", Text: "piped"},
	}, files)
}

func TestPlayUnusable(t *testing.T) {
	inFolder(t, map[string]string{"large.yaml": strings.Repeat("#", play.MaxQuery), "latin.yaml": "\xe9", "empty/notes.txt": ""})
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	_, port, _ := strings.Cut(taken.Addr().String(), ":")
	for args, want := range map[string]string{
		"-f missing.yaml": "missing.yaml",
		"large.yaml":      "larger than 4 MiB",
		"latin.yaml":      "latin.yaml is not UTF-8",
		"empty":           "there is no file that ends in .yaml",
		"-mode loose":     "write strict or compat",
		"-port 70000":     "choose another -port",
		"-port " + port:   "choose another -port",
	} {
		var stdout, stderr strings.Builder
		assert.Equal(t, exitUnusable, run(&environment{nil, &stdout, &stderr}, strings.Fields("play "+args)), args)
		assert.Contains(t, stderr.String(), want)
		assert.Empty(t, stdout.String())
	}
}
