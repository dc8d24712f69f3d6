package stored_test

import (
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/stored"
	"github.com/readdress/readdress/visibility"
)

func TestVisibility(t *testing.T) { checkFormat[visibility.Config](t, "visibility", nil) }

func TestParseConfig(t *testing.T) {
	stored.Open(t, "testdata/visibility/*.json", visibility.ParseConfig)
}

// A meaning does not tell an empty list from none, but here the first exports to nobody and the second to all.
func TestAnEmptyDefaultExportTo(t *testing.T) {
	for text, want := range map[string][]string{
		"{defaultServiceExportTo: [], serviceEntryVisibility: {}}": {},
		"{defaultvisibility: NONE, defaultexportto: []}":           nil, // as a YAML library writes nil
	} {
		config, err := fromYAML[visibility.Config]([]byte(text))
		require.NoError(t, err, text)
		assert.Equal(t, want, config.DefaultExportTo, text)
	}
}

// encoding/json/v2 writes a nil slice as [], which has the opposite meaning in these two fields.
func TestNilListsStayNilWithJSONv2(t *testing.T) {
	data, err := toJSONv2(visibility.Change{Except: []string{"team-a"}})
	require.NoError(t, err)
	change, err := fromJSONv2[visibility.Change](data)
	require.NoError(t, err)
	assert.True(t, change.Affects("team-b"))

	type withoutMethods visibility.Config
	for _, list := range [][]string{nil, {}} {
		data, err = toJSONv2(withoutMethods{DefaultExportTo: list})
		require.NoError(t, err)
		config, err := fromJSONv2[withoutMethods](data)
		require.NoError(t, err)
		assert.Equal(t, list, config.DefaultExportTo)
	}
}

func TestNullOrAMistakeKeepsAPresetLevel(t *testing.T) {
	v2 := func(data []byte, out any) error { return jsonv2.Unmarshal(data, out) }
	for _, unmarshal := range []func([]byte, any) error{json.Unmarshal, v2} {
		level := visibility.Namespace
		assert.NoError(t, unmarshal([]byte("null"), &level))
		for _, mistake := range []string{`3`, `"public"`, `""`, `["PUBLIC"]`} {
			assert.ErrorContains(t, unmarshal([]byte(mistake), &level), "PUBLIC", mistake)
		}
		assert.Equal(t, visibility.Namespace, level)
		assert.NoError(t, unmarshal([]byte(`"NONE"`), &level))
		assert.Equal(t, visibility.None, level)
	}
}
