package convert

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

func TestWordsThatKubernetesReadsAsBooleansAreQuoted(t *testing.T) {
	got, err := appendYAML(nil, []string{"yes", "Off", "n", "yet"})
	if want := "- \"yes\"\n- \"Off\"\n- \"n\"\n- yet\n"; err != nil || string(got) != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestEveryCharacterIsReadBackAsItWasWritten(t *testing.T) {
	var texts, readBack []string
	for _, first := range []rune{0, 0x2000, 0xFE00, 0x1F600} {
		for c := first; c < first+0x200; c++ {
			texts = append(texts, "a"+string(c)+"b", string(c))
		}
	}
	written, err := appendYAML(nil, texts)
	require.NoError(t, err)
	require.NoError(t, yaml.Unmarshal(written, &readBack))
	assert.Equal(t, texts, readBack)
}
