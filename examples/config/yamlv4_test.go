package config_test

// What README.md says that yaml/v4 loses.

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	yamlv4 "go.yaml.in/yaml/v4"

	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/visibility"
)

func TestYAMLv4LosesWhatRewriteyamlRefuses(t *testing.T) {
	type plainStructs struct {
		Pattern route.Pattern
		Service visibility.Entry
	}
	for text, isRefusedByLoad := range map[string]bool{
		"pattern: {hots: shop.example}":                   true,
		"pattern: {}\n---\npattern: {host: shop.example}": true,
		"pattern:\n  host:":                               false,
		"service: {exportto: [~]}":                        false,
	} {
		var unmarshaled, loaded plainStructs
		require.NoError(t, yamlv4.Unmarshal([]byte(text), &unmarshaled), text)
		err := yamlv4.Load([]byte(text), &loaded, yamlv4.WithKnownFields())
		assert.Equal(t, isRefusedByLoad, err != nil, "%s: %v", text, err)
		for _, config := range []plainStructs{unmarshaled, loaded} {
			assert.Empty(t, config.Pattern.Host, text)
			assert.Empty(t, config.Service.ExportTo, text)
		}
		assert.Error(t, rewriteyaml.Unmarshal([]byte(text), new(plainStructs)), text)
	}
}
