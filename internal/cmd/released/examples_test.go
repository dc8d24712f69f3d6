package main

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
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

// noLongerCompiles is the result of an Example that uses a part of the API that has changed.
const noLongerCompiles = "does not compile"

// TestExamples builds the Examples of the release with today's library. Each runs in a
// process of its own, in its folder of the release.
func TestExamples(t *testing.T) {
	tree := checkOut(t)
	listed := exampleCheck.intended(t)
	was, now := make(results), make(results)

	// One Example that does not compile would keep all from running, so those that are listed are built alone.
	for name, result := range listed {
		if result != noLongerCompiles {
			continue
		}
		_, err := build(t, findExamples(t, tree, func(other string) bool { return other == name }))
		if err != nil {
			was[name], now[name] = "it compiles", noLongerCompiles
		}
	}
	packages := findExamples(t, tree, func(name string) bool { return now[name] != noLongerCompiles })
	require.NotEmpty(t, packages)
	program, err := build(t, packages)
	require.NoError(t, err, "Restore the API, or add this line to %s for each Example of the release at these places:\n%s FOLDER/ExampleNAME%s%s # reason",
		changesFile, exampleCheck, arrow, noLongerCompiles)

	for _, p := range packages {
		for _, e := range p.examples {
			name := exampleName(p.dir, e)
			stated := normalize(e.Output, e.Unordered)
			printed := normalize(run(t, program, filepath.Join(tree, workDir(p.dir)), name), e.Unordered)
			was[name], now[name] = digest(stated), digest(printed)
			if printed != stated {
				t.Logf("%s printed in the release:\n%s\nIt now prints:\n%s", name, stated, printed)
			}
		}
	}
	t.Logf("%d Examples in %d packages", len(was), len(packages))
	exampleCheck.compare(t, was, now)
}

// digest stands for the output of an Example, which would not fit a line of the list of changes.
func digest(output string) string {
	return fmt.Sprintf("output with the checksum %08x", crc32.ChecksumIEEE([]byte(output)))
}

// manualDir has the programs of the manual as Examples. Its tests run at the top of the repository.
const manualDir = "internal/test/manual"

func workDir(dir string) string {
	if dir == manualDir {
		return "."
	}
	return dir
}

// findExamples returns the Examples that a user of the root module could have copied, and
// whose names are wanted.
func findExamples(t *testing.T, tree string, isWanted func(name string) bool) (packages []*examplePackage) {
	err := fs.WalkDir(os.DirFS(tree), ".", func(dir string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return err
		}
		if _, err := os.Stat(filepath.Join(tree, dir, "go.mod")); err == nil && dir != "." || d.Name() == "testdata" {
			return fs.SkipDir
		}
		if slices.Contains(strings.Split(dir, "/"), "internal") && dir != manualDir {
			return nil
		}
		p, err := extract(tree, dir, isWanted)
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
func build(t *testing.T, packages []*examplePackage) (program string, err error) {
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
			cases += fmt.Sprintf("%q: p%d.Example%s,\n", exampleName(p.dir, e), i, e.Name)
		}
	}
	add("main.go", fmt.Appendf(nil, "package main\nimport \"os\"\n%sfunc main() { map[string]func(){\n%s}[os.Args[1]]() }\n", imports, cases))

	data, err := json.Marshal(map[string]any{"Replace": overlay})
	require.NoError(t, err)
	program = filepath.Join(tmp, "examples.exe")
	require.NoError(t, os.WriteFile(program+".json", data, 0o600))
	cmd := exec.CommandContext(t.Context(), "go", "build", "-overlay", program+".json", "-o", program, "./"+folder)
	cmd.Dir = top
	messages, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%w\n%s", err, messages)
	}
	return program, nil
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
