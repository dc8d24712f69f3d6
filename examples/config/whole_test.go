package config_test

// Each recipe reads the whole of a file, or refuses it.

import (
	"io"
	"testing"

	"github.com/BurntSushi/toml"
	koanfyaml "github.com/knadh/koanf/parsers/yaml"
	koanffile "github.com/knadh/koanf/providers/file"
	"github.com/knadh/koanf/v2"
	pelletier "github.com/pelletier/go-toml/v2"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/yamlfiles"
)

const (
	rulesLine = "rules: [action: {deleteQuery: token}]"
	meshLine  = "mesh: {serviceEntryVisibility: {defaultVisibility: NAMESPACE}}"
)

// withKoanf merges files that have these texts.
func withKoanf(t *testing.T, parser koanf.Parser, texts ...string) (settings, error) {
	k := koanf.New(".")
	for _, text := range texts {
		err := k.Load(koanffile.Provider(yamlFile(t, text)), parser)
		if err != nil {
			return settings{}, err
		}
	}
	return fromMap(k.Raw())
}

func TestYAMLRecipesReadTheWholeFile(t *testing.T) {
	for name, load := range map[string]func(string) (settings, error){
		"viper": recipes(t)["viper"],
		"koanf": func(text string) (settings, error) { return withKoanf(t, yamlParser{}, text) },
	} {
		for _, file := range yamlfiles.OfMapping(rulesLine, meshLine) {
			config, err := load(file.Text)
			if file.Complaint != "" {
				assert.ErrorContains(t, err, file.Complaint, "%s with %s", name, file.Name)
				continue
			}
			require.NoError(t, err, "%s with %s", name, file.Name)
			assert.Len(t, config.Rules, 1, "%s with %s", name, file.Name)
			assert.True(t, isHidden(t, config), "%s with %s", name, file.Name)
		}
	}
}

func TestKoanfsOwnParserLosesASecondDocument(t *testing.T) {
	config, err := withKoanf(t, koanfyaml.Parser(), rulesLine+"\n---\n"+meshLine)
	require.NoError(t, err)
	assert.False(t, isHidden(t, config))
}

func TestEachRecipeRefusesAnEmptyFile(t *testing.T) {
	for _, text := range yamlfiles.Empty() {
		_, err := recipes(t)["viper"](text)
		assert.ErrorIs(t, err, io.EOF)
		_, err = withKoanf(t, yamlParser{}, text)
		assert.ErrorContains(t, err, "is empty")

		for _, unmarshal := range []func([]byte, any) error{toml.Unmarshal, pelletier.Unmarshal} {
			var values map[string]any
			require.NoError(t, unmarshal([]byte(text), &values))
			_, err = fromMap(values)
			assert.ErrorContains(t, err, "is empty")
		}
	}
}

func TestKoanfTakesAnEmptyFileOfOverrides(t *testing.T) {
	for _, overrides := range append(yamlfiles.Empty(), "---\n", "{}") {
		config, err := withKoanf(t, yamlParser{}, meshLine, overrides)
		require.NoError(t, err)
		assert.True(t, isHidden(t, config))
	}
}

func TestOnlyTheTypedRecipeRefusesABlankKey(t *testing.T) {
	const text = "options: {allowedHosts: }"
	_, err := withKoanf(t, yamlParser{}, text)
	assert.NoError(t, err)
	_, err = fromYAML(yamlFile(t, text))
	assert.ErrorContains(t, err, "has no value")
}
