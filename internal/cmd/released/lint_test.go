package main

// This file lints the stored manifests, because a finding that is new can stop a user's CI.

import (
	"errors"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const changedLint = "testdata/changed-lint.yaml"

func TestLint(t *testing.T) {
	if *releases == "" {
		t.Skip("it links the tool: run .ci/run released")
	}
	tool := filepath.Join(t.TempDir(), "readdress.exe")
	output(t, "go", "build", "-o", tool, "./cmd/readdress")
	listed, now := readDifferences(t, changedLint), make(results)
	for _, release := range recordedReleases(t) {
		was := recorded(t, "lint/"+release)
		for args := range was {
			if now[args] == "" {
				now[args] = lint(t, tool, args)
			}
		}
		for _, fault := range compare(release, was, risen(was, now), listed) {
			t.Errorf("%s: %s", changedLint, fault)
		}
	}
}

// lint returns the exit status of the tool.
func lint(t *testing.T, tool, args string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), tool, strings.Fields("lint "+args)...)
	cmd.Dir = manifestFolder
	err := cmd.Run()
	if _, exited := errors.AsType[*exec.ExitError](err); !exited {
		require.NoError(t, err)
	}
	require.True(t, cmd.ProcessState.Exited(), "lint %s: %v", args, err)
	return strconv.Itoa(cmd.ProcessState.ExitCode())
}

// risen returns the higher of each two statuses, which have one digit. One that falls breaks nobody.
func risen(was, now results) results {
	higher := make(results)
	for args, status := range was {
		higher[args] = max(status, now[args])
	}
	return higher
}

// 84c8ca6 took two ports of a Service for one, and two releases of a controller for an error.
func TestLintCatchesBreaks(t *testing.T) {
	was, now := recorded(t, "lint/6ad1c0e"), recorded(t, "lint/84c8ca6")
	faults := strings.Join(compare("6ad1c0e", was, risen(was, now), readDifferences(t, changedLint)), "")
	assert.Contains(t, faults, `-keep-controller two-ports.yaml: "1"`)
	assert.Contains(t, faults, `-fail-on error two-releases.yaml: "1"`)
}
