package k8sdiff

// What the manual says about custom resources, and about noticing a change.

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/mitchellh/hashstructure/v2"
	"github.com/stretchr/testify/require"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apimachinery/pkg/api/equality"
	kubejson "k8s.io/apimachinery/pkg/util/json"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
)

const canarySpec = `{"when": {"headers": [{"name": "X-Canary", "value": "always"}]}, "rules": [{"action": {"trimPathPrefix": "/api"}}]}`

func TestKubernetesDropsConditions(t *testing.T) {
	var spec struct {
		When *route.Conditions `json:"when"`
	}
	require.NoError(t, kubejson.Unmarshal([]byte(canarySpec), &spec))
	require.Equal(t, &route.Conditions{}, spec.When)
}

// Prune is what the API server applies to a custom resource before it stores it.
func TestSchemaHasToPreserveUnknownFields(t *testing.T) {
	for preserves, keys := range map[bool]int{false: 0, true: 1} {
		var spec map[string]any
		require.NoError(t, kubejson.Unmarshal([]byte(canarySpec), &spec))
		when := schema.Structural{Type: "object", XPreserveUnknownFields: preserves}
		pruning.Prune(spec, &schema.Structural{Properties: map[string]schema.Structural{"when": when}}, false)
		require.Len(t, spec["when"], keys)
	}
}

type rawSpec struct {
	When  apiextensionsv1.JSON `json:"when"`
	Rules apiextensionsv1.JSON `json:"rules"`
}

func (spec rawSpec) conditions() (route.Conditions, error) {
	var conditions route.Conditions
	decoder := json.NewDecoder(bytes.NewReader(spec.When.Raw)) // encoding/json
	decoder.DisallowUnknownFields()
	err := decoder.Decode(&conditions)
	return conditions, err
}

func TestRawFieldsKeepEverything(t *testing.T) {
	var spec rawSpec
	require.NoError(t, kubejson.Unmarshal([]byte(canarySpec), &spec))
	conditions, err := spec.conditions()
	require.NoError(t, err)
	require.Equal(t, []route.Condition{{Name: "X-Canary", Value: "always"}}, conditions.Headers)
	rules, err := rewrite.ParseRules(spec.Rules.Raw, "spec.rules")
	require.NoError(t, err)
	require.Equal(t, rewrite.TrimPathPrefix("/api"), rules[0].Action)

	require.NoError(t, kubejson.Unmarshal([]byte(`{"when": {}, "rules": []}`), &spec))
	_, err = spec.conditions()
	require.NoError(t, err)
	_, err = rewrite.ParseRules(spec.Rules.Raw, "spec.rules")
	require.NoError(t, err)

	for _, faulty := range []string{`{}`, `{"when": {"header": []}, "rules": [{"actions": {}}]}`} {
		var spec rawSpec
		require.NoError(t, kubejson.Unmarshal([]byte(faulty), &spec))
		_, err = spec.conditions()
		require.Error(t, err, faulty)
		_, err = rewrite.ParseRules(spec.Rules.Raw, "spec.rules")
		require.Error(t, err, faulty)
	}
}

func TestJSONOfRulesShowsAChange(t *testing.T) {
	marshal := func(v any) string {
		text, err := json.Marshal(v)
		require.NoError(t, err)
		return string(text)
	}
	hash := func(v any) uint64 {
		h, err := hashstructure.Hash(v, hashstructure.FormatV2, nil)
		require.NoError(t, err)
		return h
	}
	before, after := []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, []rewrite.Rule{{Action: rewrite.DropQuery()}}
	require.NotEqual(t, marshal(before), marshal(after))

	require.Equal(t, "{}", marshal(rewrite.MustCompile(before, nil)))
	require.Equal(t, hash(before), hash(after))
	require.Panics(t, func() { equality.Semantic.DeepEqual(before, after) })
}
