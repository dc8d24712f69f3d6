package single

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestDocument has files with a document, and what is around it.
func TestDocument(t *testing.T) {
	for data, want := range map[string]string{
		"":                            "null",
		"a: 1\n":                      `{"a":1}`,
		"---\na: 1\n---\n":            `{"a":1}`,
		"# c\n---\n---\na: 1\n...\n":  `{"a":1}`,
		"a: 1\n---\n# c\n---\nb: 1\n": "f:5:1: this is a second document",
		"a: 1\n---\n[\n":              "this is not YAML",
	} {
		d, err := Parse("f", []byte(data))
		if err != nil {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("%q: %v, want %s", data, err, want)
			}
			continue
		}
		var v struct {
			A int `yaml:"a"`
		}
		if err := d.Decode(&v); err != nil || string(d.JSON) != want || v.A == 0 && want != "null" {
			t.Errorf("%q: %s, %+v, %v, want %s", data, d.JSON, v, err, want)
		}
	}
}

func TestDecode(t *testing.T) {
	type table struct {
		Words  []string           `yaml:"words"`
		Shares map[string]float64 `yaml:"shares"`
	}
	for _, text := range []string{
		"words: [yes, 1.10, ~, /a]\nshares: {a: 50, b: .5}",
		`{"words": ["yes", 1.10, "\/a"], "shares": {"a": 50, "b": 5e-1}}`,
	} {
		d, err := Parse("f", []byte(text))
		require.NoError(t, err)
		var got table
		require.NoError(t, d.Decode(&got))
		assert.Equal(t, table{[]string{"yes", "1.10", "/a"}, map[string]float64{"a": 50, "b": 0.5}}, got)
	}
	d, err := Parse("f", []byte("words: 1\nShares: {}"))
	require.NoError(t, err)
	assert.EqualError(t, d.Decode(new(table)), "f:1:8: \"1\" is a number: write a list\nf:2:1: field Shares is unknown: write one of words, shares")
}
