package conventions_test

// What programs may expect of the core types in their configuration files.

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/visibility"
)

var decoders = map[string]func([]byte, any) error{"JSON": json.Unmarshal, "YAML": yaml.Unmarshal}

func TestEnumerationsByNameAndNumber(t *testing.T) {
	for name, want := range map[string]any{
		"Template": route.Template, "NotMatches": route.NotMatches, "ResolveDotSegments": rewrite.ResolveDotSegments, "Last": rewrite.OpLast,
		"SmoothWRR": split.SmoothWRR, "NKG": split.NKG, "percent": split.Percent,
		"Service": visibility.Service, "Gateway": visibility.Gateway, "UnknownAll": visibility.UnknownAll,
	} {
		number := fmt.Sprintf("%d", want)
		asJSON, _ := json.Marshal(want)
		asYAML, _ := yaml.Marshal(want)
		assert.Equal(t, []string{number, number + "\n"}, []string{string(asJSON), string(asYAML)}, "%T is written as before", want)
		for format, decode := range decoders {
			for _, text := range []string{number, `"` + name + `"`} {
				got := reflect.New(reflect.TypeOf(want))
				require.NoError(t, decode([]byte(text), got.Interface()), format)
				require.NoError(t, decode([]byte("null"), got.Interface()), format)
				assert.ErrorContains(t, decode([]byte(`"Other"`), got.Interface()), "write one of", format)
				assert.Error(t, decode([]byte("300"), got.Interface()), format)
				assert.Equal(t, want, got.Elem().Interface(), format)
			}
		}
	}
	var counts map[route.PathType]int
	require.NoError(t, json.Unmarshal([]byte(`{"1": 5}`), &counts))
	assert.Equal(t, map[route.PathType]int{route.Exact: 5}, counts)
}

// A method of an embedded struct would decode the outer one, and lose its fields.
func TestPlainStructsCanBeEmbedded(t *testing.T) {
	type config struct {
		route.Pattern    `yaml:",inline"`
		route.Conditions `yaml:",inline"`
		split.Backend    `yaml:",inline"`
		Input            rewrite.Input `yaml:",inline" json:"-"`
		Own              string
	}
	for format, decode := range decoders {
		var got config
		require.NoError(t, decode([]byte(`{"path": "/a", "type": "Exact", "scheme": "https", "weight": 2, "own": "x"}`), &got), format)
		assert.Equal(t, config{
			Path: "/a", Type: route.Exact, Scheme: "https", Weight: 2, Own: "x",
		}, got, format)
	}
	for _, plain := range []any{
		new(route.Pattern), new(route.Conditions), new(route.Condition), new(route.Options), new(split.Backend), new(split.Options),
		new(rewrite.Input), new(rewrite.Options), new(rewrite.URL), new(visibility.Entry), new(visibility.Policy), new(visibility.Ref),
	} {
		for _, method := range []string{"UnmarshalJSON", "UnmarshalYAML", "UnmarshalText"} {
			_, has := reflect.TypeOf(plain).MethodByName(method)
			assert.False(t, has, "%T has %s", plain, method)
		}
	}
}

func TestVisibilityConfigFromYAML(t *testing.T) {
	want := visibility.Config{
		DefaultVisibility: visibility.Namespace, ApplyToSidecars: true, DefaultExportTo: []string{"."},
		Policies: []visibility.Policy{{Visibility: visibility.Public, MatchingRules: []visibility.MatchRule{{
			NamespaceSelector: &visibility.LabelSelector{MatchLabels: map[string]string{"version": "1.10", "applyToSidecars": "true"}},
		}}}},
	}
	written, err := yaml.Marshal(want)
	require.NoError(t, err)
	for _, text := range []string{string(written), `
defaultServiceExportTo: [.]
serviceEntryVisibility:
  defaultVisibility: NAMESPACE
  applyToSidecars: true
  policies:
  - visibility: PUBLIC
    matchingRules: [{namespaceSelector: {matchLabels: {version: 1.10, applyToSidecars: true}}}]`} {
		var got visibility.Config
		require.NoError(t, yaml.Unmarshal([]byte(text), &got))
		a, _ := json.Marshal(want)
		b, _ := json.Marshal(got)
		assert.JSONEq(t, string(a), string(b))
	}
	for text, fault := range map[string]string{
		"policies: [{visibilty: NONE}]": "policies[0].visibilty", "defaultVisibilty: NONE": "defaultVisibilty", "policies: [~]": "null",
	} {
		assert.ErrorContains(t, yaml.Unmarshal([]byte(text), new(visibility.Config)), fault)
	}
}
