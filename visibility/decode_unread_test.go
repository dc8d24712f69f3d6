package visibility_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/visibility"
)

const hidingMessage = `{"defaultVisibility": "NAMESPACE"}`

func TestASettingThatIsNotReadIsNamed(t *testing.T) {
	const setting = `"serviceEntryVisibility": ` + hidingMessage
	for _, c := range []struct{ wrong, place, advice, mended string }{
		{`{"defaultConfig": {` + setting + `}}`, "defaultConfig.serviceEntryVisibility", "check its indentation", `{"defaultConfig": {}, ` + setting + `}`},
		{
			`{"extensionProviders": [{"name": "a", "default_service_export_to": ["."]}]}`, "extensionProviders[0].default_service_export_to",
			"directly inside the mesh configuration", `{"extensionProviders": [{"name": "a"}], "default_service_export_to": ["."]}`,
		},
		{
			`{"spec": {"meshConfig": {"defaultConfig": {"tracing": {` + setting + `}}}}}`, "spec.meshConfig.defaultConfig.tracing.serviceEntryVisibility",
			"check its indentation", `{"spec": {"meshConfig": {` + setting + `}}}`,
		},
		{
			`{"spec": {"components": {"meshConfig": {` + setting + `}}}}`, "spec.components.meshConfig.serviceEntryVisibility",
			"check its indentation", `{"spec": {"meshConfig": {` + setting + `}}}`,
		},
		{
			`{"meshConfig": {"defaultConfig": ` + hidingMessage + `}}`, "meshConfig.defaultConfig.defaultVisibility",
			"put it into an object serviceEntryVisibility", `{"meshConfig": {` + setting + `}}`,
		},
		{`{"serviceEntryVisibility.defaultVisibility": "NAMESPACE"}`, "serviceEntryVisibility.defaultVisibility", "a key of its own", `{` + setting + `}`},
		{`{"meshConfig.serviceEntryVisibility": ` + hidingMessage + `}`, "meshConfig.serviceEntryVisibility", "a key of its own", `{"meshConfig": {` + setting + `}}`},
		{`{"defaultExportTo": ["."]}`, "defaultExportTo", "write defaultServiceExportTo", `{"defaultServiceExportTo": ["."]}`},
		{
			`{"serviceEntryVisibility": {"defaultVisibility": "PUBLIC"}, "defaultExportTo": ["."]}`, "defaultExportTo",
			"write defaultServiceExportTo", `{"serviceEntryVisibility": {"defaultVisibility": "PUBLIC"}, "defaultServiceExportTo": ["."]}`,
		},
	} {
		_, err := visibility.ParseConfig([]byte(c.wrong))
		assert.ErrorContains(t, err, c.place+": ")
		assert.ErrorContains(t, err, c.advice)
		_, warnings, err := visibility.ParseConfigLenient([]byte(c.wrong))
		require.NoError(t, err)
		require.Len(t, warnings, 1, c.wrong)
		assert.Equal(t, visibility.LostRestriction, warnings[0].Code)
		assert.Equal(t, c.place, warnings[0].Path)
		assert.Contains(t, warnings[0].Detail, c.advice)

		isPublic, warnings := readMesh(t, c.mended)
		assert.False(t, isPublic, c.mended)
		assert.Empty(t, warnings, c.mended)
	}
}

// readMesh reports whether a stranger sees the services of a mesh that ParseConfig has to accept,
// and returns the warnings of ParseConfigLenient.
func readMesh(t *testing.T, text string) (isPublic bool, _ []visibility.Warning) {
	t.Helper()
	c, err := visibility.ParseConfig([]byte(text))
	require.NoError(t, err, text)
	exportTo, err := visibility.ParseDefaultExportTo([]byte(text))
	require.NoError(t, err)
	r := visibility.Off(exportTo...)
	if c != nil {
		r, err = visibility.Compile(c)
		require.NoError(t, err)
	}
	_, warnings, err := visibility.ParseConfigLenient([]byte(text))
	require.NoError(t, err)
	level, _ := r.Resolve(nil)
	return level == visibility.Public && r.Scope(level, "owner", nil).Allows("stranger"), warnings
}

func TestASettingThatIsReadOrReportedIsNotLost(t *testing.T) {
	for _, text := range []string{
		`null`, hidingMessage,
		`{"defaultConfig": {"serviceEntryVisibility": null, "proxyMetadata": {"a.b": "defaultVisibility"}}}`,
		`{"meshConfig": {"defaultServiceExportTo": ["."]}, "pilot": {"meshConfig": {"service_entry_visibility": ` + hidingMessage + `}}}`,
		`{"istiod": {"meshConfig": {"serviceEntryVisibility": ` + hidingMessage + `}}}`,
		`{"serviceEntryVisibility": {}, "serviceEntryVisibility": ` + hidingMessage + `}`,
		`{"serviceEntryVisibilty": ` + hidingMessage + `, "rootNamespace": "a"}`,
		`{"spec": {"serviceEntryVisibility": ` + hidingMessage + `}}`,
		`{"a": ` + strings.Repeat("[", 50) + strings.Repeat("]", 50) + `}`,
	} {
		_, warnings, err := visibility.ParseConfigLenient([]byte(text))
		require.NoError(t, err, text)
		for _, w := range warnings {
			assert.NotEqual(t, visibility.LostRestriction, w.Code, "%s: %v", text, w)
		}
	}
}

func TestWhichConfigsHaveLostARestriction(t *testing.T) {
	for text, isLost := range map[string]bool{
		"{}": true, "rootNamespace: a": true, "policies: []": true,
		"{defaultVisibility: NAMESPACE, policies: [{visibility: PUBLIC}]}":                                       true,
		"{defaultVisibility: NONE, policies: [{visibility: NAMESPACE, matchingRules: [namespaceSelector: {}]}]}": true,

		"defaultVisibility: PUBLIC": false, "defaultServiceExportTo: ['.']": false,
		"{defaultVisibility: PUBLIC, policies: [{visibility: NAMESPACE}]}": false,
	} {
		r, complaints := loadYAML(text)
		require.NotNil(t, r, complaints)
		assert.Equal(t, isLost, strings.Contains(complaints, "(lost-restriction)"), "%s: %s", text, complaints)
	}
}

func TestAnUnreadSettingIsAnErrorOnlyIfARestrictionIsLost(t *testing.T) {
	const setting = `"serviceEntryVisibility": ` + hidingMessage
	for text, isLost := range map[string]bool{
		`{"forge": {"defaultVisibility": "internal"}, "meshConfig": {}}`:                 false,
		`{"x-base": {` + setting + `}, "meshConfig": {` + setting + `}}`:                 false,
		`{"defaultConfig": {"serviceEntryVisibility": {"defaultVisibility": "PUBLIC"}}}`: false,
		`{"defaultExportTo": ["*"]}`:                                                     false,
		`{"defaultExportTo": ["."], "defaultServiceExportTo": ["a"]}`:                    false,

		`{"defaultConfig": {"defaultServiceExportTo": "."}}`:                                                        true,
		`{"serviceEntryVisibility.policies": [{"visibility": "NONE"}], ` + setting + `}`:                            true,
		`{"serviceEntryVisibility.applyToSidecars": true, ` + setting + `}`:                                         true,
		`{"serviceEntryVisibility.defaultVisibility": "NONE", "serviceEntryVisibility": {"applyToSidecars": true}}`: true,
		`{"config": {"defaultvisibility": "NAMESPACE"}, "listen": ":80"}`:                                           true,
	} {
		_, err := visibility.ParseConfig([]byte(text))
		assert.Equal(t, isLost, err != nil, "%s: %v", text, err)
	}
}
