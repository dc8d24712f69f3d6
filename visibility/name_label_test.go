package visibility_test

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/visibility"
)

const nameLabel = "kubernetes.io/metadata.name"

func TestIndexLabelsEachNamespaceWithItsName(t *testing.T) {
	hideLab := visibility.RootNamespace("lab")
	hideLab.DefaultVisibility, hideLab.Policies[0].Visibility = visibility.Public, visibility.None
	resolver := mustCompile(t, hideLab)
	entry := serviceEntry("lab", "db", 1, "db.example")

	for name, tt := range map[string]struct {
		labels map[string]string
		want   visibility.Level
	}{
		"nil labels":                {nil, visibility.None},
		"no labels":                 {map[string]string{}, visibility.None},
		"other labels":              {map[string]string{"team": "a"}, visibility.None},
		"the caller's value wins":   {map[string]string{nameLabel: "other"}, visibility.Public},
		"even if that one is empty": {map[string]string{nameLabel: ""}, visibility.Public},
	} {
		t.Run(name, func(t *testing.T) {
			namespaces := map[string]map[string]string{"lab": maps.Clone(tt.labels)}
			built := mustIndex(t, resolver, namespaces, nil, entry)
			assert.Equal(t, tt.want, built.Explain("db.example", "shop").Level)

			unlisted := mustIndex(t, resolver, nil, nil, entry)
			assert.Equal(t, visibility.HiddenNone, unlisted.Explain("db.example", "shop").Reason)

			relabelled, err := unlisted.With(visibility.Changes{Namespaces: namespaces})
			require.NoError(t, err)
			assert.Empty(t, visibility.Diff(built, relabelled))

			removed, err := built.With(visibility.Changes{Namespaces: map[string]map[string]string{"lab": nil}})
			require.NoError(t, err)
			assert.Empty(t, visibility.Diff(unlisted, removed))

			assert.Equal(t, tt.labels, namespaces["lab"], "the caller's map has changed")
		})
	}
}
