package visibility_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/visibility"
)

// inJSON spells out the abbreviations of the tests in this file.
var inJSON = strings.NewReplacer(
	"BASE", `{"defaultServiceExportTo":["a"],"serviceEntryVisibility":{"defaultVisibility":"NONE","applyToSidecars":true,"policies":[{"visibility":"NONE"}]}}`,
	"MESH", `"meshConfig"`, "VISIBILITY", `"serviceEntryVisibility"`, "EXPORT", `"defaultServiceExportTo"`,
).Replace

// Each file of values has to mean the same as the mesh configuration that Istio's chart makes of it.
func TestHelmValues(t *testing.T) {
	for values, mesh := range map[string]string{
		`{"pilot":{MESH:BASE}}`:                         `BASE`,
		`{"istiod":{MESH:BASE},"policies":[]}`:          `BASE`,
		`{"istiod":{"pilot":{MESH:BASE}}}`:              `BASE`,
		`{MESH:BASE,"pilot":{MESH:{"a":1}}}`:            `BASE`,
		`{MESH:BASE,"istiod":{MESH:{"a":1}}}`:           `BASE`,
		`{MESH:{"a":1},"istiod":{MESH:BASE}}`:           `BASE`,
		`{MESH:BASE,"istiod":{MESH:BASE}}`:              `BASE`,
		`{MESH:BASE,"pilot":null,"istiod":true}`:        `BASE`,
		`{"istiod":{"enabled":true},"pilot":{"env":1}}`: `{"a":1}`,
		`{"istiod":{MESH:{EXPORT:["."]}}}`:              `{EXPORT:["."]}`,

		`{MESH:BASE,"pilot":{MESH:{VISIBILITY:null}}}`: `{EXPORT:["a"]}`,
		`{"istiod":{"pilot":{MESH:{VISIBILITY:{"defaultVisibility":"NAMESPACE"}}},MESH:BASE}}`: `{EXPORT:["a"],
			VISIBILITY:{"defaultVisibility":"NAMESPACE","applyToSidecars":true,"policies":[{"visibility":"NONE"}]}}`,
		`{MESH:BASE,"pilot":{MESH:{EXPORT:[],VISIBILITY:{"applyToSidecars":false,"policies":[]}}}}`: `{EXPORT:[],
			VISIBILITY:{"defaultVisibility":"NONE"}}`,
		`{MESH:BASE,"pilot":{MESH:{EXPORT:null,VISIBILITY:{"defaultVisibility":null}}}}`: `{
			VISIBILITY:{"applyToSidecars":true,"policies":[{"visibility":"NONE"}]}}`,
	} {
		want, err := visibility.ParseConfig([]byte(inJSON(mesh)))
		require.NoError(t, err, mesh)
		got, err := visibility.ParseConfig([]byte(inJSON(values)))
		require.NoError(t, err, values)
		assert.Equal(t, want, got, values)

		wantExportTo, _ := visibility.ParseDefaultExportTo([]byte(inJSON(mesh)))
		gotExportTo, _ := visibility.ParseDefaultExportTo([]byte(inJSON(values)))
		assert.Equal(t, wantExportTo, gotExportTo, values)
	}
}

func TestHelmValuesThatAreNotRead(t *testing.T) {
	for values, want := range map[string]string{
		`{MESH:{VISIBILITY:{}},"istiod":{MESH:BASE}}`:   "istiod.meshConfig: an umbrella chart reads these settings",
		`{"istiod":{VISIBILITY:{}}}`:                    "move it into the object meshConfig, which is inside istiod",
		`{"istiod":{"meshconfig":BASE}}`:                "istiod.meshconfig: the field is unknown: write meshConfig",
		`{"pilot":{MESH:{"serviceEntryVisiblity":{}}}}`: "pilot.meshConfig.serviceEntryVisiblity: the field is unknown",
		`{"pilot":{MESH:[]}}`:                           "pilot.meshConfig: write an object",
		`{"control-plane":{MESH:BASE}}`:                 "control-plane.meshConfig.serviceEntryVisibility: the field is not read here",
		`{MESH:{},"istio":{"istiod":{MESH:BASE}}}`:      "istio.istiod.meshConfig.serviceEntryVisibility: the field is not read here",
		`{"spec":{"values":{"pilot":{MESH:BASE}}}}`:     "spec.values.pilot.meshConfig.serviceEntryVisibility: the field is not read here",
	} {
		_, err := visibility.ParseConfig([]byte(inJSON(values)))
		assert.ErrorContains(t, err, want, values)
	}
}
