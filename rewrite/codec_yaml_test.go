package rewrite_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/everyop"
	"github.com/readdress/readdress/rewrite"
)

func ExampleRule_UnmarshalYAML() {
	var rules []rewrite.Rule
	err := yaml.Unmarshal([]byte(`
- action: {trimPathPrefix: /api}
- action: {setQuery: [version, 1.10]}
  hook: Forward
`), &rules)
	for _, r := range rules {
		fmt.Println(r.Hook, r.Action)
	}
	fmt.Println(err)
	// Output:
	// AfterLocation TrimPathPrefix("/api")
	// Forward SetQuery("version", "1.10")
	// <nil>
}

// Every kind of action is read from its JSON form, and from what the YAML library writes.
func TestYAMLOfEveryAction(t *testing.T) {
	all := append(constructed("1.10"), rewrite.StripPathSegments(2), rewrite.DropQuery(), rewrite.HostFromPathPrefix(), rewrite.LowerPath(),
		rewrite.RewritePathTemplate("/{a}", "/b/{a}"), rewrite.Last(rewrite.StripPathSegments(1)), rewrite.Last(rewrite.HostFromPathPrefix()))
	seen := make(map[rewrite.Op]bool)
	for _, action := range all {
		seen[action.Op()] = true
		want := rewrite.Rule{Hook: rewrite.Forward, Order: -3, Action: action}
		text, _ := json.Marshal(want)
		unquoted := strings.NewReplacer(`"1.10"`, "1.10", `":`, `": `).Replace(string(text))
		want.Origin = rewrite.Origin{Key: "010", Index: 1, Offset: 2}
		written, _ := yaml.Marshal(want)
		for text, got := range map[string]rewrite.Rule{unquoted: {Origin: want.Origin}, string(written): {}} {
			if err := yaml.Unmarshal([]byte(text), &got); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%s: got %+v, %v", text, got, err)
			}
		}
	}
	for _, op := range everyop.All() {
		if !seen[op] {
			t.Errorf("%v is not tested", op)
		}
	}
}

func TestYAMLScalarsKeepTheirText(t *testing.T) {
	for _, text := range []string{"1.10", "010", "0x1F", "1e3", "1_000", "true", "no", "2026-01-02", ".inf", "+1", "12:30"} {
		var a rewrite.Action
		if err := yaml.Unmarshal([]byte("setQuery:\n- v\n- "+text), &a); err != nil || !a.Equal(rewrite.SetQuery("v", text)) {
			t.Errorf("%s: got %v, %v", text, a, err)
		}
	}
	var m []rewrite.Mapping
	err := yaml.Unmarshal([]byte("- &m {kind: CookieDomain, from: 1.10, to: 010}\n- {to: b, <<: *m}"), &m)
	want := []rewrite.Mapping{{Kind: rewrite.MapCookieDomain, From: "1.10", To: "010"}, {Kind: rewrite.MapCookieDomain, From: "1.10", To: "b"}}
	if err != nil || !reflect.DeepEqual(m, want) {
		t.Errorf("got %v, %v", m, err)
	}
}

func TestYAMLFaults(t *testing.T) {
	for item, want := range map[string]string{
		`{action: {trimPrefix: /a}}`:                 `line 2: action.trimPrefix: unknown action "trimPrefix"`,
		`{action: {setPath: /a}, hok: Forward}`:      `line 2: hok: unknown field "hok"`,
		`{action: {setPath: /a, setHost: b}}`:        `action.setHost: second field`,
		`{action: {setPath: /a}, hook: Later}`:       `hook: unknown hook "Later"`,
		`{action: {setPath: /a}, order: 010}`:        `order: write a whole number in decimal digits`,
		`{action: {setQuery: [a, ~]}}`:               `action.setQuery[1]: write a string`,
		`{action: {last: {dropQuery: false}}}`:       `action.last.dropQuery: write {"dropQuery": true}`,
		`{action: {dropQuery: maybe}}`:               `action.dropQuery: write {"dropQuery": true}`,
		`{action: {setPath: !!binary /w==}}`:         `action.setPath: not UTF-8`,
		`{action: {setPath: /a}, origin: {k: 1}}`:    `unknown field "k"`,
		`{action: {setPath: /a, setPath: /b}}`:       `already defined`,
		`{action: [{setPath: /a, setPath: /b}]}`:     `already defined`,
		`{action: 'RewritePath("/(\d+)", "/p/$1")'}`: `action: at offset 12: in double quotes a backslash`,
		`{action: }`:      `action: write an object`,
		`{hook: Forward}`: `no field action`,
		`/a`:              `line 2: write an object`,
	} {
		kept := rewrite.Rule{Action: rewrite.DropQuery()}
		config := struct{ Rule rewrite.Rule }{kept}
		err := yaml.Unmarshal([]byte("\nrule: "+item), &config)
		if err == nil || !strings.Contains(err.Error(), want) || !reflect.DeepEqual(config.Rule, kept) {
			t.Errorf("%s: got %v, %v; want %q", item, config.Rule, err, want)
		}
	}
}
