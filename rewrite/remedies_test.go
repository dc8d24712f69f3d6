// Errors and findings name the cause, and following their remedies does what was meant.

package rewrite_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite"
)

// loadRules returns the program for the items of a list in YAML, or else its errors or findings.
func loadRules(items string) (*rewrite.Program, error) {
	var rules []rewrite.Rule
	err := yaml.Unmarshal([]byte("["+items+"]"), &rules)
	if err != nil {
		return nil, err
	}
	program, err := rewrite.Compile(rules, nil)
	if findings := program.Lint(); len(findings) > 0 {
		return nil, findings
	}
	return program, err
}

func TestFollowingARemedyDoesWhatWasMeant(t *testing.T) {
	const request = "http://a/Pub?token=1&b=2"
	for _, c := range []struct{ wrong, advice, mended, want string }{
		{`action: {dropQuery: token}`, `{"deleteQuery": ["name"]} for single parameters`, `action: {"deleteQuery": ["token"]}`, "http://a/Pub?b=2"},
		{`action: DropQuery("token")`, `DeleteQuery("name") for single parameters`, `action: DeleteQuery("token")`, "http://a/Pub?b=2"},
		{`dropQuery: token`, `{"action": {"deleteQuery": ["name"]}} for single`, `{"action": {"deleteQuery": ["token"]}}`, "http://a/Pub?b=2"},
		{`action: {rewritePath: [^/(Pub), "/b?$args"]}`, "the query is kept anyway", `action: {rewritePath: [^/(Pub), /b]}`, "http://a/b?token=1&b=2"},
		{`action: {lowerPath: false}`, "remove the rule to keep its case", ``, request},
		{`action: dropQuery`, "write DropQuery()", `action: DropQuery()`, "http://a/Pub"},
		{`action: {setQuery: b=3}`, `write {"setQuery": ["name", "value"]}`, `action: {"setQuery": ["b", "3"]}`, "http://a/Pub?token=1&b=3"},
		{`action: {addPrefix: /v2}`, "one of addPathPrefix, addQuery", `action: {addPathPrefix: /v2}`, "http://a/v2/Pub?token=1&b=2"},
		{`setPath: /b`, `write {"action": {"setPath": "path"}}`, `{"action": {"setPath": "/b"}}`, "http://a/b?token=1&b=2"},
		{`action: {setHost: "https://b"}`, "SetScheme", `action: {setHost: b}, action: {setScheme: https}`, "https://b/Pub?token=1&b=2"},
		{
			`action: {rewriteURL: [/Pub, "https://b.example/"]}`, "SetScheme",
			`action: {rewriteURL: [/Pub, b.example/]}, action: {setScheme: https}`, "https://b.example/?token=1&b=2",
		},
		{`action: {replacePathPrefix: [^/Pub$, /b]}`, "use RewritePath", `action: {rewritePath: [^/Pub$, /b]}`, "http://a/b?token=1&b=2"},
		{`action: {replacePathText: [^/P, /cl]}`, "use ReplacePathRegex", `action: {replacePathRegex: [^/P, /cl]}`, "http://a/club?token=1&b=2"},
		{`action: {trimPathPrefix: ^/P}`, "use ReplacePathRegex", `action: {replacePathRegex: [^/P, ""]}`, "http://a/ub?token=1&b=2"},
		{`action: {rewritePathTemplate: ["/[A-Z]+", /b]}`, "between ^ and $", `action: {rewritePath: ["^/[A-Z]+$", /b]}`, request},
		{`action: {stripPathSegments: /api}`, `every path, or {"trimPathPrefix": `, `action: {trimPathPrefix: /api}`, request},
		{`action: {stripPathSegments: [/Pub]}`, `every path, or {"trimPathPrefix": `, `action: {trimPathPrefix: [/Pub]}`, "http://a/?token=1&b=2"},
		{`action: {stripPathSegments: one}`, "a whole number to strip", `action: {stripPathSegments: 1}`, "http://a/?token=1&b=2"},
		{`action: StripPathSegments("/api")`, `every path, or TrimPathPrefix(`, `action: TrimPathPrefix("/api")`, request},
		{`action: StripPathSegments /api`, `every path, or TrimPathPrefix(`, `action: TrimPathPrefix("/api")`, request},
		{`stripPathSegments: /api`, `every path, or {"action": {"trimPathPrefix": `, `action: {trimPathPrefix: /api}`, request},
		{`action: {rewritePath: [^/P*, /cl$1]}`, "the text to insert, such as (.*)", `action: {rewritePath: [^/P(.*), /cl$1]}`, "http://a/club?token=1&b=2"},
		{`action: {rewritePath: [^/(P), /$2]}`, "with 1 group at", `action: {rewritePath: [^/(P), /$1]}`, "http://a/P?token=1&b=2"},
	} {
		_, err := loadRules(c.wrong)
		assert.ErrorContains(t, err, c.advice)
		program, err := loadRules(c.mended)
		require.NoError(t, err)
		u, _ := rewrite.Parse(request)
		_, err = program.Apply(rewrite.AfterLocation, &u, nil)
		require.NoError(t, err)
		assert.Equal(t, c.want, u.String(), c.wrong)
	}
}

func TestARuleOfAnUnusedHookIsMovedToTheNearestOne(t *testing.T) {
	rules := []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}, {Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/v2")}}
	findings := rewrite.MustCompile(rules, nil).LintFor(rewrite.BeforeLocation, rewrite.AfterLocation)
	require.ErrorContains(t, findings, "move the rule to AfterLocation")

	rules[1].Hook = rewrite.AfterLocation
	u := rewrite.URL{Path: "/api/x"}
	_, err := rewrite.MustCompile(rules, nil).Apply(rewrite.AfterLocation, &u, nil)
	require.NoError(t, err)
	assert.Equal(t, "/v2/x", u.Path)
}

func TestTheSpellingInAnErrorDecodesForEveryAction(t *testing.T) {
	_, unknown := rewrite.NewAction("")
	_, names, _ := strings.Cut(unknown.Error(), "one of ")
	spelling := regexp.MustCompile(`write (\{.*?\}+|\w+\(.*?\)+)`)
	for name := range strings.SplitSeq(names, ", ") {
		for _, unmarshal := range []func([]byte, any) error{json.Unmarshal, yaml.Unmarshal} {
			var action rewrite.Action
			err := unmarshal([]byte(`"`+strings.ToLower(name)+`"`), &action)
			require.Regexp(t, spelling, err)
			require.NoError(t, unmarshal([]byte(spelling.FindStringSubmatch(err.Error())[1]), &action))
			assert.Equal(t, name, action.Op().String())
		}
	}
}

func TestAnErrorFromJSONNamesTheActionButNoArgument(t *testing.T) {
	for _, rule := range []string{
		`{"action": {"setQuery": ["4711", true]}}`,
		`{"action": {"setQuery": ["key", 4711]}}`,
		`{"action": {"setQuery": "key=4711"}}`,
		`{"action": {"last": {"setQuery": ["4711", null]}}}`,
		`{"action": "SetQuery(\"key\", \"4711\")"}`,
		`{"hook": "onwards", "action": {"setQuery": ["key", "4711"]}}`,
		`{"action": {"4711": null, "setQuery": "key"}}`,
		`{"action": {"setQuery key 4711": null}}`,
		`{"action": [{"setQuery": ["key", "4711"]}]}`,
		`{"acton": {"setQuery": ["key", "4711"]}}`,
		`{"setQuery": ["key", "4711"]}`,
	} {
		err := json.Unmarshal([]byte(`[{"action": {"setPath": "/a"}}, `+rule+`]`), new([]rewrite.Rule))
		require.ErrorContains(t, err, "in the rule with the action setQuery", rule)
		assert.NotContains(t, err.Error(), "4711")
	}
	assert.ErrorContains(t, json.Unmarshal([]byte(`[{"setPath": true}]`), new([]rewrite.Action)), "in the action setPath")
	assert.ErrorContains(t, json.Unmarshal([]byte(`[{"from": "/a", "to": 1}]`), new([]rewrite.Mapping)), `in the mapping from "/a"`)
	assert.NotContains(t, json.Unmarshal([]byte(`{"from": "http://u:4711@b/"}`), new(rewrite.Mapping)).Error(), "4711")
}

func TestTheRemedyForANegationPointsToIt(t *testing.T) {
	findings := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.RewritePath("!/a b", "/x")}}, nil).Lint()
	require.ErrorContains(t, findings, "negates nothing")
	assert.Equal(t, 0, findings[0].Offset)
}

func TestErrorsNameANoBreakSpace(t *testing.T) {
	pasted := func(text string) []byte { return []byte(strings.ReplaceAll(text, "·", "\u00A0")) }
	for _, text := range []string{
		"action:\n  trimPathPrefix:·/api",
		"action:·{trimPathPrefix: /api}",
		"action: {trimPathPrefix:·/api}",
		"action: {·trimPathPrefix: /api}",
		"action: {setPath: /a}\nhook: Forward·",
		`action: SetQuery("a",·"b")`,
		"action: {replacePathPrefix: [/a,·/b]}",
		"action: {rewritePathTemplate: [/a,·/b]}",
	} {
		var rule rewrite.Rule
		err := yaml.Unmarshal(pasted(text), &rule)
		if err == nil {
			_, err = rewrite.Compile([]rewrite.Rule{rule}, nil)
		}
		if err == nil || !strings.Contains(err.Error(), "no-break space") {
			t.Errorf("%s: got %v", text, err)
		}
	}
	if _, err := rewrite.ParseRules(pasted(`[{"action":·{"setPath": "/a"}}]`), ""); err == nil || !strings.Contains(err.Error(), "no-break space") {
		t.Errorf("JSON: got %v", err)
	}
	if err := new(rewrite.Action).UnmarshalText(pasted(`SetQuery("a·b" "c")`)); err == nil || !strings.Contains(err.Error(), "write a comma") {
		t.Errorf("a no-break space in a string is no cause, but got %v", err)
	}
}
