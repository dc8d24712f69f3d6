package visibility_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/visibility"
)

// loadYAML returns the resolver of a file, and the text of its errors or warnings.
func loadYAML(text string) (_ *visibility.Resolver, complaints string) {
	var c visibility.Config
	err := yaml.Unmarshal([]byte(text), &c)
	if err != nil {
		return nil, err.Error()
	}
	r, err := visibility.Compile(&c)
	if err != nil {
		return nil, err.Error()
	}
	for _, w := range r.Warnings() {
		complaints += w.String()
	}
	return r, complaints
}

// In each file, the services of team b are meant to be hidden, and those of team a may be public.
func TestFollowingARemedyRevealsNothing(t *testing.T) {
	const (
		hiding  = "serviceEntryVisibility: {defaultVisibility: NAMESPACE}"
		teamA   = "{namespaceSelector: {matchLabels: {team: a}}}"
		publicA = "{visibility: PUBLIC, matchingRules: [" + teamA + "]}"
		rules   = "{defaultVisibility: NAMESPACE, policies: [{visibility: PUBLIC, matchingRules: [%s]}]}"
	)
	selector := fmt.Sprintf(rules, "{namespaceSelector: {%s}}")
	expressions := fmt.Sprintf(selector, "matchExpressions: [%s]")
	for _, c := range []struct {
		file, wrong, advice, mended string
		showsA                      bool
	}{
		{"%s", "serviceEntryVisibility:\ndefaultVisibility: NAMESPACE", "move it into the object serviceEntryVisibility", hiding, false},
		{"spec: {%s}", hiding, "move it into the object meshConfig, which is inside spec", "meshConfig: {" + hiding + "}", false},
		{"spec: {%s}", "values: {meshConfig: {" + hiding + "}}", "a meshConfig that is directly inside spec", "meshConfig: {" + hiding + "}", false},
		{"%s", "mesh1: {meshConfig: {" + hiding + "}}", "a meshConfig that is not inside another object", "meshConfig: {" + hiding + "}", false},
		{"defaultServiceExportTo: [%s]", "~", `write "~" in quotes for nobody`, `"~"`, false},
		{
			"policies: [{visibility: NAMESPACE, %s}, {visibility: PUBLIC}]\ndefaultVisibility: NAMESPACE", "", "give that one narrower matchingRules",
			"matchingRules: [{namespaceSelector: {matchLabels: {team: b}}}]", true,
		},
		{"%s", `serviceEntryVisibility: {defaultServiceExportTo: ["."]}`, "move it beside serviceEntryVisibility", `{serviceEntryVisibility: {}, defaultServiceExportTo: ["."]}`, false},
		{"%s", "defaultConfig: {" + hiding + "}", "check its indentation", "{defaultConfig: {}, " + hiding + "}", false},
		{"{defaultVisibility: NAMESPACE, policies: [{visibility: PUBLIC, %s}]}", "matchingRules: []", "give it matchingRules with a label", "matchingRules: [" + teamA + "]", true},
		{"{defaultVisibility: NAMESPACE, policies: [{visibility: PUBLIC, %s}]}", "matchingRules: ~", "as in [" + teamA + "]", "matchingRules: [" + teamA + "]", true},
		{selector, "matchLabels: ~", "write a condition on a label", "matchLabels: {team: a}", true},
		{"serviceEntryVisibility: {applyToSidecars: true, defaultVisibility: %s}", "", "no default and no policy is set", "NAMESPACE", false},
		{rules, "null", "write a rule with a namespaceSelector", teamA, true},
		{expressions, "null", "write a key and an operator", "{key: team, operator: In, values: [a]}", true},
		{"{policies: [" + publicA + "], %s}", "", "write defaultVisibility: NAMESPACE to hide the other entries", "defaultVisibility: NAMESPACE", true},
		{"policies: [" + publicA + ", {visibility: %s}]", "PUBLIC", "give that one the visibility NAMESPACE", "NAMESPACE", true},
		{
			fmt.Sprintf(expressions, "{key: team, operator: Exists}, {key: private, operator: %s}"),
			`"!Exists"`, "write In, NotIn, Exists or DoesNotExist", "DoesNotExist", true,
		},
		{fmt.Sprintf(expressions, "{key: team, operator: %s, values: [a]}"), "Exists", "write the operator In to compare them", "In", true},
		{selector, "matchLabels: [{key: team, value: a}]", `such as {"team": "a"}`, `matchLabels: {"team": "a"}`, true},
	} {
		_, complaints := loadYAML(fmt.Sprintf(c.file, c.wrong))
		assert.Contains(t, complaints, c.advice)
		r, complaints := loadYAML(fmt.Sprintf(c.file, c.mended))
		require.Empty(t, complaints, c.advice)
		isShown := func(labels map[string]string) bool {
			level, _ := r.Resolve(labels)
			return level == visibility.Public && r.Scope(level, "owner", nil).Allows("stranger")
		}
		assert.Equal(t, c.showsA, isShown(map[string]string{"team": "a"}), c.advice)
		assert.False(t, isShown(map[string]string{"team": "b", "private": ""}), c.advice)
	}
}

func TestAnExportListThatIsNullRestrictsNothing(t *testing.T) {
	r, complaints := loadYAML(`{defaultServiceExportTo: ~,
  serviceEntryVisibility: {defaultVisibility: NAMESPACE, policies: [{visibility: PUBLIC, matchingRules: []}]}}`)
	require.Contains(t, complaints, "(lost-restriction)")
	level, _ := r.Resolve(nil)
	assert.Equal(t, visibility.Public, level)
	assert.True(t, r.Scope(level, "owner", nil).Everyone())
}

func TestANullThatLeavesNoConditionIsRefused(t *testing.T) {
	for rules, path := range map[string]string{
		`"matching_rules": null`: "policies[0].matching_rules",
		`"matchingRules": [{"namespaceSelector": {"matchLabels": null}}]`:                                 "policies[0].matchingRules[0].namespaceSelector.matchLabels",
		`"matchingRules": [{"namespaceSelector": {"matchLabels": {}, "matchExpressions": null}}]`:         "policies[0].matchingRules[0].namespaceSelector.matchExpressions",
		`"matchingRules": [{"namespaceSelector": {"matchLabels": {"a": "b"}, "matchExpressions": null}}]`: "",
		`"matchingRules": [{"namespaceSelector": {}}]`:                                                    "",
		`"matchingRules": []`: "",
	} {
		data := []byte(`{"policies": [{"visibility": "PUBLIC", ` + rules + `}]}`)
		_, err := visibility.ParseConfig(data)
		_, warnings, lenientErr := visibility.ParseConfigLenient(data)
		require.NoError(t, lenientErr)
		if path == "" {
			assert.NoError(t, err, rules)
			assert.Empty(t, warnings, rules)
			continue
		}
		assert.ErrorContains(t, err, path+": the value is null: write a condition")
		require.Len(t, warnings, 1)
		assert.Equal(t, visibility.NullValue, warnings[0].Code)
	}
}

func TestANullThatWouldPublishServicesIsRefused(t *testing.T) {
	for policy, want := range map[string]string{
		"{visibility: PUBLIC, matchingrules: null}":                                                           "policies[0].matchingrules: the value is null: write a condition",
		"{visibility: PUBLIC, matchingrules: [namespaceselector: {matchlabels: null, matchexpressions: []}]}": "namespaceselector.matchlabels: the value is null",
		"{visibility: null, matchingrules: []}":                                                               "policies[0].visibility: the value is null: write NONE, NAMESPACE or PUBLIC",
		"{visibility: null, matchingRules: []}":                                                               "policies[0].visibility: the value is null: write NONE, NAMESPACE or PUBLIC",
		"{matchingRules: [namespaceSelector: null], visibility: NONE}":                                        "policies[0].matchingRules[0].namespaceSelector: the value is null: write a selector",
		"{visibility: NAMESPACE, matchingRules: [namespace_selector: null]}":                                  "namespace_selector: the value is null",

		"{visibility: PUBLIC, matchingRules: [namespaceSelector: null]}":                                                 "",
		"{visibility: NONE, matchingrules: [namespaceselector: null]}":                                                   "",
		"{visibility: NONE, matchingrules: [namespaceselector: {matchlabels: {visibility: a}, matchexpressions: null}]}": "",
	} {
		err := rewriteyaml.Unmarshal([]byte("policies:\n- "+policy), new(visibility.Config))
		if want == "" {
			assert.NoError(t, err, policy)
		} else if assert.ErrorContains(t, err, want, policy) {
			assert.ErrorContains(t, err, "line 2", policy)
		}
	}
}
