package rewrite_test

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	"github.com/readdress/readdress/internal/decode/jsonread"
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
