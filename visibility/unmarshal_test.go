package visibility_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/visibility"
)

// placesOfAMesh are the documents in which ParseConfig finds a mesh configuration.
var placesOfAMesh = []string{
	`%s`,
	`{"kind":"IstioOperator","spec":{"meshConfig":%s}}`,
	`{"meshConfig":%s,"revision":1}`,
	`{"pilot":{"enabled":true,"meshConfig":%s}}`,
	`{"istiod":{"meshConfig":%s},"pilot":false}`,
	`{"istiod":{"pilot":{"meshConfig":%s}}}`,
}

var inSnakeCase = strings.NewReplacer(
	"meshConfig", "mesh_config", "serviceEntryVisibility", "service_entry_visibility", "applyToSidecars", "apply_to_sidecars",
	"defaultServiceExportTo", "default_service_export_to", "defaultVisibility", "default_visibility",
).Replace

// assertDecodes decodes a document over before, as JSON and as YAML, with both spellings of its fields.
func assertDecodes(t *testing.T, document string, before, want visibility.Config) {
	t.Helper()
	for _, text := range []string{document, inSnakeCase(document)} {
		got := before
		require.NoError(t, json.Unmarshal([]byte(text), &got), text)
		assert.Equal(t, want, got, text)

		var tree any
		require.NoError(t, json.Unmarshal([]byte(text), &tree))
		asYAML, err := yaml.Marshal(tree)
		require.NoError(t, err)
		got = before
		require.NoError(t, yaml.Unmarshal(asYAML, &got), "%s", asYAML)
		assert.Equal(t, want, got, "%s", asYAML)
	}
}

func TestJSONAndYAMLReadEveryFormAlike(t *testing.T) {
	for message, want := range map[string]visibility.Config{
		`{"applyToSidecars":true}`:                             {ApplyToSidecars: true},
		`{"applyToSidecars":false,"defaultVisibility":"NONE"}`: {DefaultVisibility: visibility.None},
		`{"applyToSidecars":null}`:                             {},
		`{"defaultVisibility":"NAMESPACE","applyToSidecars":true,"policies":[{"visibility":"PUBLIC",
			"matchingRules":[{"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"true"}}}]}]}`: *visibility.RootNamespace("true"),
	} {
		assertDecodes(t, message, visibility.Config{}, want)
		want.DefaultExportTo = []string{".", "10"}
		for _, place := range placesOfAMesh {
			mesh := `{"defaultServiceExportTo":[".","10"],"serviceEntryVisibility":` + message + `}`
			assertDecodes(t, fmt.Sprintf(place, mesh), visibility.Config{}, want)
		}
	}
}

func TestMeshWithoutVisibilitySetsOnlyItsExportDefault(t *testing.T) {
	before := visibility.Config{DefaultVisibility: visibility.Namespace, DefaultExportTo: []string{"earlier"}}
	for mesh, exportTo := range map[string][]string{
		`{"defaultServiceExportTo":["."]}`:                            {"."},
		`{"defaultServiceExportTo":[],"serviceEntryVisibility":null}`: {},
		`{"defaultServiceExportTo":null}`:                             before.DefaultExportTo,
		`{"rootNamespace":"mesh"}`:                                    before.DefaultExportTo,
	} {
		want := before
		want.DefaultExportTo = exportTo
		for _, place := range placesOfAMesh {
			assertDecodes(t, fmt.Sprintf(place, mesh), before, want)
		}
	}
}

func TestAPresetKeepsWhatTheFileDoesNotName(t *testing.T) {
	preset := *visibility.RootNamespace("root")
	preset.DefaultExportTo = []string{"."}
	hidden := visibility.Policy{Visibility: visibility.None}
	preset.Policies = append(preset.Policies, hidden)
	for message, change := range map[string]func(c *visibility.Config){
		`{}`: func(*visibility.Config) {},
		`{"defaultVisibility":null,"policies":null}`: func(*visibility.Config) {},
		`{"applyToSidecars":false}`:                  func(c *visibility.Config) { c.ApplyToSidecars = false },
		`{"policies":[{"visibility":"NONE"}]}`:       func(c *visibility.Config) { c.Policies = []visibility.Policy{hidden} },
		`{"defaultVisibility":"PUBLIC"}`:             func(c *visibility.Config) { c.DefaultVisibility = visibility.Public },
		`{"defaultVisibility":"NAMESPACE"}`:          func(c *visibility.Config) { c.Policies = []visibility.Policy{hidden} },
	} {
		want := preset
		change(&want)
		assertDecodes(t, message, preset, want)
		for _, place := range placesOfAMesh {
			assertDecodes(t, fmt.Sprintf(place, `{"serviceEntryVisibility":`+message+`}`), preset, want)
		}
		withGoNames := preset
		require.NoError(t, yaml.Unmarshal([]byte(strings.NewReplacer("tV", "tv", "ToS", "tos").Replace(message)), &withGoNames))
		assert.Equal(t, want, withGoNames, message)
	}
	const removed = `{"meshConfig":{"serviceEntryVisibility":{"defaultVisibility":"PUBLIC"}},"pilot":{"meshConfig":{"serviceEntryVisibility":null}}}`
	assertDecodes(t, removed, preset, preset)

	stored, err := json.Marshal(visibility.Config{})
	require.NoError(t, err)
	assertDecodes(t, string(stored), *visibility.RootNamespace("root"), visibility.Config{})
}

func TestExportDefaultSurvivesAYAMLLibrary(t *testing.T) {
	for _, exportTo := range [][]string{nil, {"~"}, {".", "b"}} {
		config := visibility.NamespaceOnly()
		config.DefaultExportTo = exportTo
		written, err := yaml.Marshal(config)
		require.NoError(t, err)

		got := visibility.Config{DefaultExportTo: []string{"earlier"}}
		require.NoError(t, yaml.Unmarshal(written, &got))
		assert.Equal(t, exportTo, got.DefaultExportTo, "%s", written)
		assert.Equal(t, visibility.Namespace, got.DefaultVisibility)
	}
}

func TestYAMLWithoutAnExportDefaultKeepsAnEmptyOne(t *testing.T) {
	config := visibility.Config{DefaultExportTo: []string{}}
	require.NoError(t, yaml.Unmarshal([]byte("applytosidecars: true"), &config))
	assert.Equal(t, visibility.Config{ApplyToSidecars: true, DefaultExportTo: []string{}}, config)
}

// Protobuf's numbers of an enum have 32 bits.
func TestLargestLevelNumber(t *testing.T) {
	for text, good := range map[string]bool{"2147483647": true, "2147483648": false, "-2147483648": true, "-2147483649": false} {
		c, _, err := visibility.ParseConfigLenient([]byte(`{"defaultVisibility":` + text + `}`))
		assert.Equal(t, good, err == nil, "%s: %v", text, err)
		if good {
			assert.Equal(t, visibility.Public, c.DefaultVisibility, text)
		}
	}
}

func TestParseConfigFindsTheMistakesThatItsCommentLists(t *testing.T) {
	const setting = `"serviceEntryVisibility": {"defaultVisibility": "NONE"}`
	for _, place := range placesOfAMesh {
		for _, mesh := range []string{
			`{"serviceEntryVisibilty": {}}`,
			`{"defaultServicesExportTo": ["."]}`,
			`{"trustDomain": "a", "defaultVisibility": "NONE"}`,
			`{"defaultConfig": {` + setting + `}}`,
			`{"defaultExportTo": ["."]}`,
		} {
			_, err := visibility.ParseConfig(fmt.Appendf(nil, place, mesh))
			assert.Error(t, err, "%s in %s", mesh, place)
		}
	}
	for _, place := range []string{`{"meshConfig": {}, %s}`, `{"spec": {"meshConfig": {}, %s}}`, `{"spec": {"values": {"meshConfig": {%s}}}}`} {
		_, err := visibility.ParseConfig(fmt.Appendf(nil, place, setting))
		assert.Error(t, err, place)
	}
}
