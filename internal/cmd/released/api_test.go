package main

// This file finds the changes to the API that keep a program from compiling.

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var apidiff = flag.String("apidiff", "", "the `path` of golang.org/x/exp/cmd/apidiff")

// programDirs have the programs, which have no API.
var programDirs = []string{"cmd", "examples", "internal/cmd"}

func TestAPI(t *testing.T) {
	if *apidiff == "" {
		t.Skip("it needs the program apidiff: run .ci/run apidiff")
	}
	tree := checkOut(t)
	for _, dir := range programDirs {
		require.NoError(t, os.RemoveAll(filepath.Join(tree, dir)))
	}
	released, today := exportAPI(t, tree), exportAPI(t, top)

	was, now := make(results), differences(t, "-incompatible", released, today)
	for name := range now {
		was[name] = "an API with which programs compile"
	}
	apiCheck.compare(t, was, now)

	var added []string
	for name, change := range differences(t, released, today) {
		if change == "added" && !isProgram(name) {
			added = append(added, name)
		}
	}
	slices.Sort(added)
	t.Logf("%d names are new since the release:\n%s", len(added), strings.Join(added, "\n"))
}

// exportAPI returns a file with the API of the module in a folder.
func exportAPI(t *testing.T, dir string) (file string) {
	file = filepath.Join(t.TempDir(), "api")
	outputIn(t, dir, *apidiff, "-m", "-w", file, module)
	return file
}

// reportedChange matches a line such as "- ./rewrite.Compile: removed".
var reportedChange = regexp.MustCompile(`(?m)^- (?:\./)?(.+?): (.+)$`)

// differences returns what apidiff reports about each name. It exits with 0 whatever it finds.
func differences(t *testing.T, args ...string) results {
	report := outputIn(t, top, *apidiff, append([]string{"-m"}, args...)...)
	found := make(results)
	for _, match := range reportedChange.FindAllStringSubmatch(string(report), -1) {
		name, change := match[1], match[2]
		if found[name] != "" {
			change = found[name] + "; " + change
		}
		found[name] = change
	}
	return found
}

func isProgram(name string) bool {
	return slices.ContainsFunc(programDirs, func(dir string) bool { return strings.HasPrefix(name, "package "+module+"/"+dir+"/") })
}
