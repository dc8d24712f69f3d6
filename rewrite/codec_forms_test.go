package rewrite_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite"
)

// assertSame checks that JSON and YAML read typed as JSON reads usual.
func assertSame[T any](t *testing.T, typed, usual string) {
	t.Helper()
	var want T
	require.NoError(t, json.Unmarshal([]byte(usual), &want), usual)
	for _, unmarshal := range []func([]byte, any) error{json.Unmarshal, yaml.Unmarshal} {
		var got T
		assert.NoError(t, unmarshal([]byte(typed), &got), typed)
		assert.Equal(t, want, got, typed)
	}
}

func TestOtherFormsOfARuleOrMapping(t *testing.T) {
	for typed, usual := range map[string]string{
		`{"Hook": "forward", "ORDER": "-10", "Action": {"SetPath": "/A"}}`: `{"hook": "Forward", "order": -10, "action": {"setPath": "/A"}}`,
		`{"order": "0", "action": {"strip_path_segments": "2"}}`:           `{"action": {"stripPathSegments": 2}}`,
		`{"action": {"LAST": {"strip-path-segments": 2}}}`:                 `{"action": {"last": {"stripPathSegments": 2}}}`,
		`{"action": {"drop_query": "true"}}`:                               `{"action": {"dropQuery": true}}`,
		`{"action": {"lowerpath": "True"}}`:                                `{"action": {"lowerPath": true}}`,
		`{"action": {"set_query": ["1", "true"]}}`:                         `{"action": {"setQuery": ["1", "true"]}}`,
	} {
		assertSame[rewrite.Rule](t, typed, usual)
	}
	assertSame[rewrite.Mapping](t, `{"Kind": "cookiepath", "From": "/A", "TO": "/B"}`, `{"kind": "CookiePath", "from": "/A", "to": "/B"}`)
	assert.ErrorContains(t, json.Unmarshal([]byte(`{"from": "/a", "to": "/b", "To": "/c"}`), new(rewrite.Mapping)), `duplicate field "To"`)
}

func TestTheTextFormAndYAMLTakeEveryNameOfAnAction(t *testing.T) {
	for _, name := range []string{"dropQuery", "DROPQUERY", "drop_query", "Drop-Query"} {
		for _, text := range []string{"last(NAME())", "last: {NAME: yes}"} {
			text = strings.Replace(text, "NAME", name, 1)
			var got rewrite.Action
			require.NoError(t, yaml.Unmarshal([]byte(text), &got), text)
			assert.Equal(t, "Last(DropQuery())", got.String(), text)
		}
	}
}
