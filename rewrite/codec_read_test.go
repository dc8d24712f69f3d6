// Reading what people write: lists of rules, actions by their names, the other forms of a field,
// and YAML.

package rewrite_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
	"golang.org/x/text/encoding/unicode"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/test/everyop"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// Each fault is told with its rule and with the byte at which "Z" stands.
func TestParseRulesFaults(t *testing.T) {
	const good = `{"action":{"setPath":"/a"}}`
	for _, text := range []string{
		`[` + good + `, {"order": 1Z}]`, // a field is missing where its rule ends
		`[Z7]`,
		`[Znull, ` + good + `]`,
		` [ ` + good + ` , {"action": {"setPath": Z7}} ]`,
		`[{"hook": Z"onwards", "action": {"setPath": "/a"}}, {"order": Z1.5, "action": {"setPath": "/a"}}, ` + good + `, {"action": {Z"fly": true}}]`,
		`[{"action":{"setPath":"/é"}}, {"action": {Z"setPath": ["/a", "/b"]}, "x": 1}]`, // only the first fault of a rule
		`[{"action":{"setPath":"/é"}}, {"action": {"setPath": "/a"}, Z"x": 1}]`,
	} {
		var want []int
		for rest, at := text, 0; ; {
			before, after, found := strings.Cut(rest, "Z")
			if !found {
				break
			}
			at += len(before)
			rest, want = after, append(want, at)
		}
		rules, err := rewrite.ParseRules([]byte(strings.ReplaceAll(text, "Z", "")), "file")
		faults, ok := errors.AsType[rewrite.RuleErrors](err)
		if !ok || rules != nil {
			t.Errorf("%s: %v, error %v", text, rules, err)
			continue
		}
		var got []int
		for _, f := range faults {
			got = append(got, f.Origin.Offset)
			if f.Origin.Key != "file" || f.Origin.Index != f.Index || !strings.Contains(f.Error(), "file[") {
				t.Errorf("%s: %+v", text, f)
			}
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s: faults at %v, want %v: %v", text, got, want, err)
		}
	}
}

// What is no list is one fault, at its byte.
func TestParseRulesWithoutAList(t *testing.T) {
	for text, want := range map[string]string{
		``: "offset 0: unexpected end", `{}`: "offset 0: write an array", `null`: "offset 0: write an array", ` 7`: "offset 1: write an array",
		`[] []`: "offset 3: invalid character '[' after top-level value", `[{"action":{"dropQuery":true}},]`: "offset 31:", "[\"\xff\"]": "offset 2: not UTF-8", `[`: "offset 1: unexpected end",
	} {
		rules, err := rewrite.ParseRules([]byte(text), "")
		if err == nil || rules != nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, error %v, want %q", text, rules, err, want)
		}
	}
	if rules, err := rewrite.ParseRules([]byte(" [ ]\n"), ""); len(rules) != 0 || err != nil {
		t.Errorf("%v, error %v", rules, err)
	}
}

// ParseRules reads what encoding/json writes, and as it reads it.
func TestParseRulesAgainstUnmarshal(t *testing.T) {
	r := testseed.Rand(t, 6, 1)
	for range 2_000 {
		text, err := json.MarshalIndent(rewritetest.Rules(r, r.IntN(6)), " ", "\t")
		if err != nil {
			t.Fatal(err)
		}
		var want []rewrite.Rule
		if err := json.Unmarshal(text, &want); err != nil {
			t.Fatal(err)
		}
		got, err := rewrite.ParseRules(text, "k")
		if err != nil || len(got) != len(want) {
			t.Fatalf("%s: %v, error %v", text, got, err)
		}
		for i := range got {
			if o := got[i].Origin; o.Key != "k" || o.Index != i || text[o.Offset] != '{' {
				t.Fatalf("%s: rule %d has Origin %v", text, i, o)
			}
			got[i].Origin = rewrite.Origin{}
			if !reflect.DeepEqual(got[i], want[i]) {
				t.Fatalf("%s: rule %d is %v, want %v", text, i, got[i], want[i])
			}
		}
	}
}

func TestParseRulesByteOrderMark(t *testing.T) {
	rules, err := rewrite.ParseRules([]byte("\uFEFF"+`[{"action": {"setPath": "\/a"}}]`+"\r\n"), "")
	require.NoError(t, err)
	require.Equal(t, []rewrite.Rule{{Action: rewrite.SetPath("/a"), Origin: rewrite.Origin{Offset: 4}}}, rules)
}

func TestParseRulesReadsUTF16(t *testing.T) {
	const text = `[{"action": {"setPath": "/é"}}, {"action": {"setPath": "/😀"}}]`
	want, err := rewrite.ParseRules([]byte(text), "")
	require.NoError(t, err)
	for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
		data, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().Bytes([]byte(text))
		require.NoError(t, err)
		got, err := rewrite.ParseRules(data, "")
		require.NoError(t, err)
		require.Equal(t, want, got)

		_, err = rewrite.ParseRules(data[:len(data)-1], "")
		require.Error(t, err, "the file is cut off")
	}
}

// FuzzParseRules checks that package json finds the same rules in a text, and that they can be written and read again.
func FuzzParseRules(f *testing.F) {
	r := testseed.Rand(f, 6, 2)
	for n := range 8 {
		text, err := json.Marshal(rewritetest.Rules(r, n))
		require.NoError(f, err)
		f.Add(text)
	}
	f.Add([]byte("\uFEFF" + `[{"hook": "Forward", "order": -1, "action": "Last(SetPath(\"/\u00e9\"))"}, {"action": {"dropQuery": 1}}]`))
	f.Fuzz(func(t *testing.T, data []byte) {
		got, err := rewrite.ParseRules(data, "k")
		text := []byte(jsonread.FileText(data))
		var want []rewrite.Rule
		wantErr := json.Unmarshal(text, &want)
		if err != nil {
			require.Nil(t, got)
			require.True(t, wantErr != nil || want == nil, "package json accepts it, but: %v", err) // want is nil for null
			faults, _ := errors.AsType[rewrite.RuleErrors](err)
			for _, fault := range faults {
				require.Less(t, fault.Origin.Offset, len(text))
			}
			return
		}
		require.NoError(t, wantErr)
		require.Len(t, got, len(want))
		for i, rule := range got {
			require.Equal(t, byte('{'), text[rule.Origin.Offset])
			want[i].Origin = rewrite.Origin{Key: "k", Index: i, Offset: rule.Origin.Offset}
			require.Equal(t, want[i], rule)
		}

		written, err := json.Marshal(want)
		require.NoError(t, err)
		again, err := rewrite.ParseRules(written, "k")
		require.NoError(t, err, "%s", written)
		for i := range again {
			again[i].Origin = got[i].Origin
		}
		require.Equal(t, got, again)
	})
}

func TestNewActionRoundTrip(t *testing.T) {
	r := testseed.Rand(t, 1, 2)
	for range 1000 {
		want := rewritetest.Action(r)
		got, err := rewrite.NewAction(want.Op().String(), want.Args()...)
		require.NoError(t, err)
		require.True(t, got.Equal(want), "got %v, want %v", got, want)
	}
}

func TestNewActionErrors(t *testing.T) {
	for line, want := range map[string]string{
		"_":                       `unknown action "_"`,
		"Action{}":                "unknown action",
		"strip_prefix /a":         `unknown action "strip_prefix": write one of AddPathPrefix, AddQuery, `,
		"trim-path-prefix":        "TrimPathPrefix takes one or more strings",
		"setQuery a":              "SetQuery takes 2 (name, value)",
		"DROP_QUERY a":            "DropQuery takes no arguments",
		"strip_path_segments":     "StripPathSegments takes 1 (n)",
		"strip_path_segments two": `StripPathSegments: write a whole number`,
		"strip_path_segments /a":  `or TrimPathPrefix("prefix") to remove only a given prefix`,
	} {
		words := strings.Fields(line)
		action, err := rewrite.NewAction(words[0], words[1:]...)
		require.ErrorContains(t, err, want)
		require.Zero(t, action)
	}
}

func TestNewActionKeepsNoEmptyListOfArguments(t *testing.T) {
	fields := []string{"drop_query"}
	action, err := rewrite.NewAction(fields[0], fields[1:]...)
	assert.NoError(t, err)
	assert.Equal(t, rewrite.DropQuery(), action)
	assert.Nil(t, action.Args())
}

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

func ExampleNewAction() {
	words := strings.Fields("replace_path_prefix /api /v2")
	fmt.Println(rewrite.NewAction(words[0], words[1:]...))
	// Output: ReplacePathPrefix("/api", "/v2") <nil>
}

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
