package rewrite_test

import (
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite"
)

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
