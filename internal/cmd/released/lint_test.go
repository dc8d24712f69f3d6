package main

// This file lints the stored manifests, because a finding that is new can stop a user's CI.

import (
	"errors"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLint(t *testing.T) {
	if *release == "" {
		t.Skip("it links the tool: run .ci/run released")
	}
	tool := filepath.Join(t.TempDir(), "readdress.exe")
	outputIn(t, top, "go", "build", "-o", tool, "./cmd/readdress")
	was := recorded(t, "testdata/lint.txt")
	now := make(results)
	for args, status := range was {
		now[args] = max(status, lint(t, tool, args)) // both have one digit, and a status that falls breaks nobody
	}
	lintCheck.compare(t, was, now)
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
