package rewriteyaml_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/visibility"
)

func TestSlipsAreRefused(t *testing.T) {
	for file, want := range map[string]string{
		"backends:\n- name: stable\n    weight 90": `line 2: "name" is "stable weight 90", which seems to include the weight`,
		"backends: [{name: stable Weight:90}]":     "seems to include the weight",
		"routes: [pattern: {host: null}]":          `line 1: "host" is null`,
		"redirects: [{host: NULL, to: /a}]":        `"host" is null`,
		"entries: [{host: null}]":                  `"host" is null`,

		"backends: [{name: 'a weight 1'}, {name: heavy weight}, {name: b weight 2, weight: 100}]": "",
		"routes: [{when: {methods: null}, value: null}]\ntitle: null":                             "",
		"redirects: [{path: ^/a, unless: null, status: 410}]":                                     "",
	} {
		err := rewriteyaml.Unmarshal([]byte(file), new(settings))
		if want == "" {
			assert.NoError(t, err, file)
		} else {
			assert.ErrorContains(t, err, want, file)
		}
	}
}

type embedsConfig struct {
	visibility.Config
	Listen string
}

func TestAStructThatEmbedsAConfigLosesNoKey(t *testing.T) {
	const hiding = "serviceEntryVisibility: {defaultVisibility: NAMESPACE}\n"
	var read embedsConfig
	assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte(hiding+"Listen: ':80'"), &read), `line 2: the key "Listen" would be lost`)
	assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte(hiding+"listen: ':80'"), new(struct{ embedsConfig })), "give the embedded field a name")

	stored, err := yaml.Marshal(embedsConfig{*visibility.NamespaceOnly(), ":80"})
	require.NoError(t, err)
	assert.Error(t, rewriteyaml.Unmarshal(stored, &read))
	assert.ErrorContains(t, yaml.Unmarshal(stored, &read), "if your struct embeds a Config")

	require.NoError(t, rewriteyaml.Unmarshal([]byte(hiding+"rootNamespace: mesh"), &read))
	assert.Equal(t, visibility.Namespace, read.DefaultVisibility)
}
