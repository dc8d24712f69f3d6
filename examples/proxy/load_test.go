package main

import (
	"io"
	"log"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/yamlfiles"
)

// loadText loads a file with this text, and returns the warnings.
func loadText(t *testing.T, text string) (string, error) {
	name := filepath.Join(t.TempDir(), "routes.yaml")
	require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
	var logged strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&logged)
	err := load(name, downBackends{})
	return logged.String(), err
}

func TestTheFirstDocumentIsServedAndTheRestReported(t *testing.T) {
	for _, file := range yamlfiles.OfList("{path: /api}", "{path: /api/admin}") {
		var first []any
		require.NoError(t, yaml.Unmarshal([]byte(file.Text), &first), file.Name)
		logged, err := loadText(t, file.Text)
		require.NoError(t, err, file.Name)
		assert.Len(t, maps.Collect(table.Load().All()), len(first), file.Name)
		assert.Equal(t, len(first) < 2, strings.Contains(logged, "the file loads anyway"), file.Name)
		assert.Contains(t, logged, file.Complaint, file.Name)
	}
}

func TestEachSlipIsReportedAndTheFileLoads(t *testing.T) {
	logged, err := loadText(t, "- host:\n  when: {methods: [GET, ~]}\n")
	require.NoError(t, err)
	assert.Regexp(t, `^.*routes.yaml: line 1: "host" has no value.* loads anyway.*\n.*routes.yaml: line 2: an item of "methods".* loads anyway.*\n$`, logged)
	assert.Len(t, maps.Collect(table.Load().All()), 1)
}

func TestAnEmptyFileIsRefused(t *testing.T) {
	for _, text := range yamlfiles.Empty() {
		_, err := loadText(t, text)
		assert.ErrorIs(t, err, io.EOF)
	}
}

func TestOtherFormsLoadOnlyFromASoundFile(t *testing.T) {
	want, err := decode([]byte("- {when: {scheme: https, methods: [GET]}, backends: [{name: 'a:80', weight: 1}]}"))
	require.NoError(t, err)
	for _, fields := range []string{
		"when: {scheme: HTTPS, methods: [GET]}, backends: [{name: 'a:80', weight: 1}]",
		"when: {scheme: https, methods: GET}, backends: [{name: 'a:80', weight: '1'}]",
	} {
		got, err := decode([]byte("- {" + fields + "}"))
		require.NoError(t, err, fields)
		assert.Equal(t, want, got, fields)
		_, err = decode([]byte("- {host: , " + fields + "}"))
		assert.ErrorContains(t, err, `"host" has no value`, fields)
	}
}
