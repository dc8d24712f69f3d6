package main

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var releases = flag.String("releases", "", "the commits whose Examples are run, separated by spaces, with the newest last")

// newestRelease returns the first seven digits of the last of those commits.
func newestRelease() string {
	commits := strings.Fields(*releases)
	return fmt.Sprintf("%.7s", commits[len(commits)-1])
}

const changedExamples = "testdata/changed-examples.yaml"

// TestExamples builds the Examples of each release with today's library. Each runs in a
// process of its own, in its folder of the release.
func TestExamples(t *testing.T) {
	if *releases == "" {
		t.Skip("it needs the git history: run .ci/run released")
	}
	listed := readDifferences(t, changedExamples)
	for commit := range strings.FieldsSeq(*releases) {
		release := fmt.Sprintf("%.7s", commit)
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			tree := checkOut(t, commit)
			packages := findExamples(t, tree)
			program := build(t, packages)
			was, now := make(results), make(results)
			for _, p := range packages {
				for _, e := range p.examples {
					name := path.Join(p.dir, "Example"+e.Name)
					was[name] = normalize(e.Output, e.Unordered)
					now[name] = normalize(run(t, program, filepath.Join(tree, workDir(p.dir)), name), e.Unordered)
				}
			}
			require.NotEmpty(t, was)
			t.Logf("%d Examples in %d packages", len(was), len(packages))
			for _, fault := range compare(release, was, now, listed) {
				t.Errorf("%s: %s", changedExamples, fault)
			}
		})
	}
}

// isManual reports whether a folder of a release has the programs of the manual as Examples. Its tests
// run at the top. Older releases have other names for it.
func isManual(dir string) bool {
	return slices.Contains([]string{"internal/test/manual", "internal/test/house", "internal/house"}, dir)
}

func workDir(dir string) string {
	if isManual(dir) {
		return "."
	}
	return dir
}

// output runs a command at the top of the repository.
func output(t *testing.T, name string, args ...string) []byte {
	t.Helper()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Stderr = "../../..", &stderr
	out, err := cmd.Output()
	require.NoError(t, err, "%v\n%s", cmd, &stderr)
	return out
}

// checkOut returns a folder with the files of a commit, under the module's present path.
func checkOut(t *testing.T, commit string) (tree string) {
	data := output(t, "git", "archive", "--format=zip", "-0", commit)
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	require.NoError(t, err)
	tree = t.TempDir()
	require.NoError(t, os.CopyFS(tree, archive))
	renameModule(t, tree)
	return tree
}

// renameModule replaces the path in the go.mod of a tree with today's, there and in all Go files.
func renameModule(t *testing.T, tree string) {
	old := bytes.TrimSpace(output(t, "go", "-C", tree, "list", "-m"))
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

// findExamples returns the Examples that a user of the root module could have copied.
func findExamples(t *testing.T, tree string) (packages []*examplePackage) {
	err := fs.WalkDir(os.DirFS(tree), ".", func(dir string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return err
		}
		if _, err := os.Stat(filepath.Join(tree, dir, "go.mod")); err == nil && dir != "." || d.Name() == "testdata" {
			return fs.SkipDir
		}
		if slices.Contains(strings.Split(dir, "/"), "internal") && !isManual(dir) {
			return nil
		}
		p, err := extract(tree, dir)
		if err == nil && len(p.examples) > 0 {
			packages = append(packages, p)
		}
		return err
	})
	require.NoError(t, err)
	return packages
}

// build links all packages into a program that runs the Example named by its argument.
// An overlay puts them into the checkout without changing it.
func build(t *testing.T, packages []*examplePackage) (program string) {
	const folder = "releasedexamples"
	tmp, overlay := t.TempDir(), make(map[string]string)
	add := func(name string, text []byte) {
		file := filepath.Join(tmp, fmt.Sprint(len(overlay)))
		require.NoError(t, os.WriteFile(file, text, 0o600))
		overlay[path.Join(folder, name)] = file
	}
	var imports, cases string
	for i, p := range packages {
		for name, text := range p.files {
			add(fmt.Sprintf("p%d/%s", i, name), text)
		}
		imports += fmt.Sprintf("import p%d \"%s/%s/p%[1]d\"\n", i, module, folder)
		for _, e := range p.examples {
			cases += fmt.Sprintf("%q: p%d.Example%s,\n", path.Join(p.dir, "Example"+e.Name), i, e.Name)
		}
	}
	add("main.go", fmt.Appendf(nil, "package main\nimport \"os\"\n%sfunc main() { map[string]func(){\n%s}[os.Args[1]]() }\n", imports, cases))

	data, err := json.Marshal(map[string]any{"Replace": overlay})
	require.NoError(t, err)
	program = filepath.Join(tmp, "examples.exe")
	require.NoError(t, os.WriteFile(program+".json", data, 0o600))
	output(t, "go", "build", "-overlay", program+".json", "-o", program, "./"+folder)
	return program
}

// run returns what an Example prints, and the first line of its failure.
func run(t *testing.T, program, dir, name string) string {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute) // it only ends one that hangs
	defer cancel()
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, program, name)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		cause, _, _ := strings.Cut(stderr.String(), "\n")
		out = fmt.Appendf(out, "%v: %s", err, cause)
	}
	return string(out)
}

// normalize removes what go test ignores in the output of an Example.
func normalize(text string, unordered bool) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if unordered {
		slices.Sort(lines)
	}
	return strings.Join(lines, "\n")
}
