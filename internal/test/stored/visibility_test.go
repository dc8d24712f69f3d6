package stored_test

import (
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
