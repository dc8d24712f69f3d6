package main

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/yamlfiles"
)

func TestTheConfigurationIsReadToItsEnd(t *testing.T) {
	for _, file := range yamlfiles.OfMapping("services: [host: a]", "routes: [{path: /, backends: [{name: a, weight: 1.5}]}]") {
		c, err := readConfig(file.Text)
		if file.Complaint != "" {
			assert.ErrorContains(t, err, file.Complaint, file.Name)
			continue
		}
		require.NoError(t, err, file.Name)
		assert.Len(t, c.Routes, 1, file.Name)
		assert.Equal(t, "default", c.Namespace, file.Name)
		assert.Len(t, warningsOf(file.Text, &c), 2, "the weight and the missing meshConfig in %s", file.Name)
	}
}

func TestAConfigurationNeedsADocument(t *testing.T) {
	for _, text := range yamlfiles.Empty() {
		_, err := readConfig(text)
		assert.ErrorContains(t, err, "the file is empty")
	}
	c, err := readConfig("---\n")
	assert.NoError(t, err)
	assert.Equal(t, config{Namespace: "default"}, c)
}

func TestOtherFormsGiveTheUsualConfiguration(t *testing.T) {
	want, err := readConfig(configText)
	require.NoError(t, err)
	got, err := readConfig(edited(t, "weight: 90", `Weight: "90"`))
	require.NoError(t, err)
	assert.Equal(t, want, got)

	_, err = readConfig(`routes: [{host: , path: /, backends: [{name: a, weight: "1"}]}]`)
	assert.ErrorContains(t, err, `"host" has no value`, "a file that has never loaded gets every check")
}
