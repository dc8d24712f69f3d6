package config_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/BurntSushi/toml"
	koanffile "github.com/knadh/koanf/providers/file"
	"github.com/knadh/koanf/v2"
	pelletier "github.com/pelletier/go-toml/v2"
	"github.com/spf13/viper"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/visibility"
)

// The documents here are JSON, which is also YAML, and is converted for the TOML libraries.
const everything = `{
  "rules": [
    {"hook": "Forward", "order": 2, "action": {"setQuery": ["Version", "1.10"]}},
    {"action": {"last": {"stripPathSegments": 1}}},
    {"action": {"dropQuery": true}}],
  "options": {"allowedhosts": ["a.example"]},
  "input": {"mergeslashes": true, "dotsegments": "ResolveDotSegments"},
  "mesh": {"defaultServiceExportTo": ["."], "serviceEntryVisibility": {"defaultVisibility": "NAMESPACE", "policies": [
    {"visibility": "PUBLIC", "matchingRules": [{"namespaceSelector": {"matchLabels": {"example.com/Team": "Core"}}}]}]}}}`

func yamlFile(t *testing.T, document string) string {
	name := filepath.Join(t.TempDir(), "config.yaml")
	require.NoError(t, os.WriteFile(name, []byte(document), 0o600))
	return name
}

func asTOML(t *testing.T, document string) []byte {
	var values map[string]any
	require.NoError(t, yaml.Unmarshal([]byte(document), &values))
	text, err := toml.Marshal(values)
	require.NoError(t, err)
	return text
}

func koanfOf(t *testing.T, document string) *koanf.Koanf {
	k := koanf.New(".")
	require.NoError(t, k.Load(koanffile.Provider(yamlFile(t, document)), yamlParser{}))
	return k
}

func viperOf(t *testing.T, document string) *viper.Viper {
	v := viper.New()
	v.SetConfigFile(yamlFile(t, document))
	require.NoError(t, v.ReadInConfig())
	return v
}

// recipes has the advised way for each loader.
func recipes(t *testing.T) map[string]func(document string) (settings, error) {
	withTOML := func(unmarshal func([]byte, any) error) func(string) (settings, error) {
		return func(document string) (settings, error) {
			var values map[string]any
			require.NoError(t, unmarshal(asTOML(t, document), &values))
			return fromMap(values)
		}
	}
	return map[string]func(string) (settings, error){
		"viper":      func(document string) (settings, error) { return fromYAML(viperOf(t, document).ConfigFileUsed()) },
		"koanf":      func(document string) (settings, error) { return fromMap(koanfOf(t, document).Raw()) },
		"BurntSushi": withTOML(toml.Unmarshal),
		"pelletier":  withTOML(pelletier.Unmarshal),
	}
}

// isHidden reports whether a service of one team is hidden from another.
func isHidden(t *testing.T, config settings) bool {
	resolver, err := visibility.Compile(&config.Mesh)
	require.NoError(t, err)
	db := visibility.Entry{Namespace: "team-a", Name: "db", Hosts: []string{"db.example"}}
	index, err := visibility.NewIndex(resolver, nil, []visibility.Entry{db}, &visibility.IndexOptions{DataPlane: visibility.Ambient})
	require.NoError(t, err)
	_, found := index.LookupHost("db.example", "team-b")
	return !found
}

func TestEachRecipeReadsWhatJSONDoes(t *testing.T) {
	var want settings
	require.NoError(t, json.Unmarshal([]byte(everything), &want))
	for name, load := range recipes(t) {
		got, err := load(everything)
		require.NoError(t, err, name)
		assert.Equal(t, want, got, name)
		assert.True(t, isHidden(t, got), name)
	}
}

func TestEachRecipeRefusesAMisspelledKey(t *testing.T) {
	for name, load := range recipes(t) {
		for _, key := range []string{"rules", "hook", "setQuery", "allowedhosts", "mesh", "serviceEntryVisibility", "defaultVisibility", "matchLabels"} {
			_, err := load(strings.Replace(everything, key, key+"x", 1))
			assert.ErrorContains(t, err, key+"x", name)
		}
	}
}

func TestALoadersOwnDecodingMakesEveryServicePublic(t *testing.T) {
	const document = `{"mesh": {"serviceEntryVisibility": {"defaultVisibility": "NAMESPACE"}}}`
	for name, decode := range map[string]func(any) error{
		"viper":      func(into any) error { return viperOf(t, document).Unmarshal(into) },
		"koanf":      func(into any) error { return koanfOf(t, document).Unmarshal("", into) },
		"BurntSushi": func(into any) error { return toml.Unmarshal(asTOML(t, document), into) },
		"pelletier":  func(into any) error { return pelletier.Unmarshal(asTOML(t, document), into) },
	} {
		var config settings
		require.NoError(t, decode(&config), name)
		assert.False(t, isHidden(t, config), name)
	}
}

func TestTheMapOfViperHasOtherKeys(t *testing.T) {
	data, err := json.Marshal(viperOf(t, everything).AllSettings())
	require.NoError(t, err)
	assert.Contains(t, string(data), `"setquery"`)
	assert.Contains(t, string(data), `"example.com/team"`)
}

func TestAMapLosesTheSpellingOfNumbersAndDates(t *testing.T) {
	load := recipes(t)["koanf"]
	_, err := load("rules: [action: {setQuery: [v, 1.10]}]")
	assert.Error(t, err)

	config, err := load("rules: [action: {setQuery: [v, 2026-01-31]}]")
	require.NoError(t, err)
	assert.Equal(t, rewrite.SetQuery("v", "2026-01-31T00:00:00Z"), config.Rules[0].Action)
}
