package visibility_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/visibility"
)

// configMapsWithoutKind are documents with the text of a mesh configuration, by the path of that.
var configMapsWithoutKind = map[string]string{
	"mesh":               `{"mesh":%q,"meshNetworks":"networks: {}"}`,
	"data.mesh":          `{"metadata":{"name":"istio"},"data":{"mesh":%q}}`,
	"Data.mesh":          `{"Data":{"mesh":%q}}`,
	"items[1].data.mesh": `{"metadata":{},"items":[{"data":{"a":"b"}},{"data":{"mesh":%q}},7]}`,
}

// errorsOfAllReaders returns the error of each function that reads a configuration.
func errorsOfAllReaders(document []byte) []error {
	_, strict := visibility.ParseConfig(document)
	_, _, lenient := visibility.ParseConfigLenient(document)
	_, exportTo := visibility.ParseDefaultExportTo(document)
	return []error{strict, lenient, exportTo, json.Unmarshal(document, new(visibility.Config)), yaml.Unmarshal(document, new(visibility.Config))}
}

func TestConfigMapWithoutKindIsRefused(t *testing.T) {
	for text, setting := range map[string]string{
		"serviceEntryVisibility:\n  defaultVisibility: NAMESPACE\n": "serviceEntryVisibility",
		"rootNamespace: a\ndefaultServiceExportTo: [.]":             "defaultServiceExportTo",
		`{"service_entry_visibility": {}}`:                          "service_entry_visibility",
		"serviceEntryVisiblity: {defaultVisibility: NONE}":          "defaultVisibility",
	} {
		for path, form := range configMapsWithoutKind {
			for _, err := range errorsOfAllReaders(fmt.Appendf(nil, form, text)) {
				assert.ErrorContains(t, err, "visibility: "+path+": "+setting+" is not read inside a ConfigMap")
				assert.ErrorContains(t, err, "pass only the value of mesh")
			}
		}
	}
}

func TestConfigMapWithAConvertedTextIsRefused(t *testing.T) {
	for _, err := range errorsOfAllReaders([]byte(`{"data":{"mesh":{"serviceEntryVisibility":{"defaultVisibility":"NONE"}}}}`)) {
		assert.ErrorContains(t, err, "data.mesh: serviceEntryVisibility is not read inside a ConfigMap")
	}
}

func TestMeshTextWithoutSettingsIsIgnored(t *testing.T) {
	documents := []string{`{"mesh":true,"data":[],"items":{"a":1}}`, `{"mesh":{"defaultVisibility":"internal"}}`, `{"note":"serviceEntryVisibility is off"}`}
	for _, form := range configMapsWithoutKind {
		documents = append(documents, fmt.Sprintf(form, "defaultVirtualServiceExportTo: [.]\n # serviceEntryVisibility: {}"))
	}
	for _, document := range documents {
		for _, err := range errorsOfAllReaders([]byte(document)) {
			assert.NoError(t, err, document)
		}
	}
}
