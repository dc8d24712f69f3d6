package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/tempdir"
)

const (
	changedAnswers = "testdata/changed-answers.yaml"
	manifestFolder = "testdata/manifests"
)

// recorded returns the release that has made a recording, and its results.
func recorded(t *testing.T, file string) (release string, was results) {
	t.Helper()
	data, err := os.ReadFile(file)
	require.NoError(t, err)
	_, err = fmt.Sscanf(string(data), "# Recorded at %7s.", &release)
	require.NoError(t, err, "%s does not begin with its release: run .ci/record", file)
	if *releases != "" {
		require.Equal(t, newestRelease(), release, "%s is not from the newest release: see Releases in CONTRIBUTING.md", file)
	}
	was = make(results)
	for line := range strings.Lines(string(data)) {
		if request, answer, ok := cutRequest(line); ok {
			require.NotEmpty(t, answer, "%s has no answer: run .ci/record %s", request, release)
			was[request] = answer
		}
	}
	require.NotEmpty(t, was)
	return release, was
}

func TestReplay(t *testing.T) {
	tempdir.Set(t, noTempDir)
	release, was := recorded(t, "testdata/answers.txt")
	now := make(results)
	for request := range was {
		answer, err := replay(manifestFolder, request)
		require.NoError(t, err, request)
		now[request] = answer
	}
	compareWithNewest(t, release, was, now, changedAnswers)
}
