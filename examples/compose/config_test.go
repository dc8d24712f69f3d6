package main

import (
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/yamlfiles"
)

func TestTheConfigurationIsReadToItsEnd(t *testing.T) {
	for _, file := range yamlfiles.OfMapping("services: [host: a]", "routes: [{path: /, backends: [{name: a, weight: 1}]}]") {
		c, err := readConfig(file.Text)
		if file.Complaint != "" {
			assert.ErrorContains(t, err, file.Complaint, file.Name)
			continue
		}
		require.NoError(t, err, file.Name)
		assert.Len(t, c.Routes, 1, file.Name)
		assert.Equal(t, "default", c.Namespace, file.Name)
	}
}

func TestAConfigurationNeedsADocument(t *testing.T) {
	for _, text := range append(yamlfiles.Empty(), "---\n") {
		_, err := readConfig(text)
		assert.ErrorContains(t, err, "the file is empty")
	}
}

func TestOtherFormsGiveTheUsualConfiguration(t *testing.T) {
	want, err := readConfig(configText)
	require.NoError(t, err)
	got, err := readConfig(edited(t, "weight: 90", `Weight: "90"`))
	require.NoError(t, err)
	assert.Equal(t, want, got)
}

func TestASlipIsRefused(t *testing.T) {
	for text, complaint := range map[string]string{
		"routes: [{host: , path: /, backends: [{name: a, weight: 1}]}]": `line 1: "host" has no value`,
		"routes: [{path: /, backends: [{name: a, weight: 0.5}]}]":       `line 1: "weight" is 0.5`,
		`namespace: ""`: "the namespace is empty",
	} {
		assert.ErrorContains(t, run(io.Discard, text, ""), complaint)
	}
}
