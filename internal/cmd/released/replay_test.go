package main

import (
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/tempdir"
)

const (
	changedAnswers = "testdata/changed-answers.yaml"
	manifestFolder = "testdata/manifests"
)

func recordedReleases(t *testing.T) (releases []string) {
	t.Helper()
	files, err := filepath.Glob("testdata/*.txt")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		releases = append(releases, strings.TrimSuffix(filepath.Base(file), ".txt"))
	}
	return releases
}

// recorded returns the results in a recording, which is named after its release.
func recorded(t *testing.T, release string) results {
	t.Helper()
	data, err := os.ReadFile("testdata/" + release + ".txt")
	require.NoError(t, err, "copy the latest recording, and run .ci/record")
	answers := make(results)
	for line := range strings.Lines(string(data)) {
		if request, answer, ok := cutRequest(line); ok {
			require.NotEmpty(t, answer, "%s has no answer: run .ci/record %s", request, path.Base(release))
			answers[request] = answer
		}
	}
	require.NotEmpty(t, answers)
	return answers
}

func TestReplay(t *testing.T) {
	tempdir.Set(t, noTempDir)
	listed, now := readDifferences(t, changedAnswers), make(results)
	for _, release := range recordedReleases(t) {
		was := recorded(t, release)
		for request := range was {
			if now[request] == "" {
				answer, err := replay(manifestFolder, request)
				require.NoError(t, err, request)
				now[request] = answer
			}
		}
		for _, fault := range compare(release, was, now, listed) {
			t.Errorf("%s: %s", changedAnswers, fault)
		}
	}
}

// 6ad1c0e refused requests that 3831f50 had served, so its answers must not pass.
func TestReplayCatchesBreaks(t *testing.T) {
	faults := strings.Join(compare("3831f50", recorded(t, "3831f50"), recorded(t, "6ad1c0e"), readDifferences(t, changedAnswers)), "")
	assert.Contains(t, faults, `compat upload.yaml POST http://plain.example/ 3145728: '507`)
	assert.Contains(t, faults, `compat snippet.yaml GET http://shop.example/: "404"`)
	assert.Contains(t, faults, `compat tls.yaml GET http://other.example/: '308`)
}
