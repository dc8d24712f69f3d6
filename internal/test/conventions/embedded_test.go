package conventions_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/visibility"
)

// A struct that embeds one of these types inherits its UnmarshalYAML, so the error names the cure.
func TestUnknownKeyAdvisesEmbedders(t *testing.T) {
	for _, c := range []struct {
		name        string
		into        any
		own, nested string // with an unknown key at the top, and further in
	}{
		{"rewrite.Rule", new(struct{ rewrite.Rule }), `{id: a, action: DropQuery()}`, `{action: DropQuery(), origin: {id: a}}`},
		{"rewrite.Mapping", new(struct{ rewrite.Mapping }), `{id: a, from: /a, to: /b}`, `{from: {id: a}, to: /b}`},
		{"ingress.Entry", new(struct{ ingress.Entry }), `{id: a, pattern: {path: /a}}`, `{rules: [{id: a, action: DropQuery()}]}`},
		{"visibility.Config", new(struct{ visibility.Config }), `{id: a, policies: []}`, `{policies: [{id: a}]}`},
	} {
		assert.ErrorContains(t, yaml.Unmarshal([]byte(c.own), c.into), `or embed "type Fields `+c.name+`"`)
		err := yaml.Unmarshal([]byte(c.nested), c.into)
		require.Error(t, err, c.name)
		assert.NotContains(t, err.Error(), "embed")
	}
}

func TestAKeyOfOursGetsNoAdviceForEmbedders(t *testing.T) {
	for into, texts := range map[any][]string{
		new(rewrite.Rule):      {`hok: Forward`, `Acton: DropQuery()`, `actions: []`, `when: Forward`, `setHots: b`, `trimPathPrefix: /api`},
		new(rewrite.Mapping):   {`form: /a`},
		new(ingress.Entry):     {`upstrem: a`, `methods: [GET]`, `weight: 1`, `action: DropQuery()`, `setPath: /a`},
		new(visibility.Config): {`polices: []`, `matchingRules: []`, `{serviceEntryVisibility: {}, defaultVisibility: NONE}`},
	} {
		for _, text := range texts {
			err := yaml.Unmarshal([]byte(text), into)
			require.ErrorContains(t, err, "unknown", text)
			assert.NotContains(t, err.Error(), "embed")
		}
	}
}

func TestTheAdviceForEmbeddersWorks(t *testing.T) {
	type RuleFields rewrite.Rule
	type EntryFields ingress.Entry
	type ConfigFields visibility.Config
	var stored struct {
		ID          string
		RuleFields  `yaml:",inline"`
		EntryFields `yaml:",inline"`
		Mesh        struct {
			ID           string
			ConfigFields `yaml:",inline"`
		}
	}
	const text = `{id: a, action: DropQuery(), pattern: {path: /cart}, mesh: {id: b, applytosidecars: true}}`
	require.NoError(t, yaml.Unmarshal([]byte(text), &stored))
	assert.Equal(t, "a", stored.ID)
	assert.Equal(t, rewrite.OpDropQuery, stored.Action.Op())
	assert.Equal(t, "/cart", stored.Pattern.Path)
	assert.Equal(t, "b", stored.Mesh.ID)
	assert.True(t, stored.Mesh.ApplyToSidecars)
}
