package main

// This file gets the files of the release from git.

import (
	"archive/zip"
	"bytes"
	"flag"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

var release = flag.String("release", "", "the `commit` of the newest release")

const (
	module = "github.com/readdress/readdress"
	top    = "../../.." // the top of the repository
)

// outputIn runs a command in a folder.
func outputIn(t *testing.T, dir, name string, args ...string) []byte {
	t.Helper()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	require.NoError(t, err, "%v\n%s", cmd, &stderr)
	return out
}

// checkOut returns a folder with the files of the release, under the module's present path.
func checkOut(t *testing.T) (tree string) {
	if *release == "" {
		t.Skip("it needs the git history: run .ci/run apidiff released")
	}
	data := outputIn(t, top, "git", "archive", "--format=zip", "-0", *release)
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	require.NoError(t, err)
	tree = t.TempDir()
	require.NoError(t, os.CopyFS(tree, archive))
	renameModule(t, tree)
	return tree
}

// renameModule replaces the path in the go.mod of a tree with today's, there and in all Go files.
func renameModule(t *testing.T, tree string) {
	old := bytes.TrimSpace(outputIn(t, tree, "go", "list", "-m"))
	if string(old) == module {
		return
	}
	err := filepath.WalkDir(tree, func(name string, d fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".go" && d.Name() != "go.mod" {
			return err
		}
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		return os.WriteFile(name, bytes.ReplaceAll(text, old, []byte(module)), 0o600)
	})
	require.NoError(t, err)
}
