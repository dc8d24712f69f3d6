package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/yamlfiles"
)

func TestTheConfigurationIsReadToItsEnd(t *testing.T) {
	for _, file := range yamlfiles.OfMapping("services: [host: a]", "routes: [{path: /, backends: [{name: a, weight: 1.5}]}]") {
		c, err := readConfig(strings.NewReader(file.Text))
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
		_, err := readConfig(strings.NewReader(text))
		assert.ErrorContains(t, err, "the file is empty")
	}
	c, err := readConfig(strings.NewReader("---\n"))
	assert.NoError(t, err)
	assert.Equal(t, config{Namespace: "default"}, c)
}
