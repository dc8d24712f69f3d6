package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/tempdir"
)

const manifestFolder = "testdata/manifests"

// recorded returns the results of a recording.
func recorded(t *testing.T, file string) results {
	t.Helper()
	data, err := os.ReadFile(file)
	require.NoError(t, err)
	var commit string
	_, err = fmt.Sscanf(string(data), "# Recorded at %7s.", &commit)
	require.NoError(t, err, "%s does not begin with its release: run .ci/record", file)
	if *release != "" {
		require.Equal(t, fmt.Sprintf("%.7s", *release), commit, "%s is not from the newest release: see Releases in CONTRIBUTING.md", file)
	}
	was := make(results)
	for line := range strings.Lines(string(data)) {
		if request, answer, ok := cutRequest(line); ok {
			require.NotEmpty(t, answer, "%s has no answer: run .ci/record %s", request, commit)
			was[request] = answer
		}
	}
	require.NotEmpty(t, was)
	return was
}

func TestReplay(t *testing.T) {
	tempdir.Set(t, noTempDir)
	was := recorded(t, "testdata/answers.txt")
	now := make(results)
	for request := range was {
		answer, err := replay(manifestFolder, request)
		require.NoError(t, err, request)
		now[request] = answer
	}
	answerCheck.compare(t, was, now)
}
