package jsonread_test

import (
	"encoding/json"
	"errors"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

var seeds = []string{
	` { "a" : [ 1 , -2.5e3, "x" ] ,"b":{"c":null}, "d" : true}`,
	`"plain"`, `  "a\"b\\c\/d\n"`, `"\u0041é\u00e9x"`, `"\ud83d\ude00!"`, `"😀\ufffd\uFFFDz"`, `""`, `"\ud83d\u0061"`, "\"\xff\"",
	``, `tr`, `tru}`, `tr `, `truex`, `-`, `01`, `1.e3`, `[1,]`, `{"a" 1}`, `{,}`, `"\q"`, `"\u12`, `"\`, "\"\n\"", `[] []`, "1\x00",
	`{"S":"x","n":-128,"u":7,"b":true,"p":{"s":"y"},"l":[{"n":1},null],"m":{"b":"1","a":null},"raw":[ 1],"addr":"::1","in":2}`,
	`{"l":[{"n":1}],"L":[{"s":"x"}],"p":{},"p":null}`, `{"n":128}`, `{"u":-0}`, `{"l":[]}`, `{"addr":1}`, `{"other":null}`,
}

// generic converts v as encoding/json would, and checks every offset on the way.
func generic(t *testing.T, text string, v jsonread.Value) any {
	require.Equal(t, v.Raw, text[v.Offset:v.End()])
	switch v.Kind() {
	case jsonread.Object:
		object := map[string]any{}
		for _, m := range v.Members() {
			if _, again := object[m.Name]; !again {
				require.Equal(t, m.Value, v.Get(m.Name))
			}
			object[generic(t, text, m.Key).(string)] = generic(t, text, m.Value)
		}
		return object
	case jsonread.List:
		list := []any{}
		for _, item := range v.Items() {
			list = append(list, generic(t, text, item))
		}
		return list
	case jsonread.String:
		decoded, offsets := v.Text(), v.Offsets()
		require.Len(t, offsets, len(decoded)+1)
		for i := range decoded + "." {
			var before string
			require.NoError(t, json.Unmarshal([]byte(text[v.Offset:offsets[i]]+`"`), &before))
			require.Equal(t, decoded[:i], before)
			require.Equal(t, offsets[i], v.Locate(i))
		}
		return decoded
	case jsonread.Number:
		return json.Number(v.Raw)
	case jsonread.Bool:
		return v.Raw == "true"
	}
	return nil
}

func TestErrorIsAtTheFirstInvalidByte(t *testing.T) {
	for _, marked := range []string{
		`^`, `[1,^`, `[tru^`, `[tru^]`, `true^x`, `[nul^L]`, `[^yes]`, `1 ^2`, `[1.^e]`, `"\^q"`, `"\u12^"`, "[^\u00A01]", `[^é]`,
	} {
		_, err := jsonread.Parse(strings.Replace(marked, "^", "", 1))
		require.NotNil(t, err, marked)
		require.Equal(t, strings.Index(marked, "^"), err.Offset, marked)
		require.ErrorAs(t, err, new(*json.SyntaxError), marked)
	}
}

func TestErrorNamesTheRealCharacter(t *testing.T) {
	for text, want := range map[string]string{
		`{"a": 1，"b": 2}`: `invalid character '，' (U+FF0C): write strings in straight quotes, and only ASCII outside them`,
		`{“a”: 1}`:        `invalid character '“' (U+201C): write strings in straight quotes, and only ASCII outside them`,
		"\uFEFF{}":        `invalid character '\ufeff' (U+FEFF): write strings in straight quotes, and only ASCII outside them`,
		`"\é"`:            `invalid character 'é' (U+00E9) in an escape: double the backslash if it is meant as text`,
		"[\u00A01]":       "there is a no-break space (U+00A0): replace it with an ordinary space",
		"[\xE9]":          "invalid byte 0xE9: write UTF-8",
	} {
		_, err := jsonread.Parse(text)
		require.NotNil(t, err, text)
		assert.EqualError(t, err, want)
		assert.ErrorAs(t, err, new(*json.SyntaxError), text)
	}
}

func TestAValueWithAUnitIsToBeConverted(t *testing.T) {
	for value, hasUnit := range map[string]bool{`"5m"`: true, `"1.5 hours"`: true, `"100/min"`: true, `"5"`: false, `"five"`: false, `true`: false} {
		var out struct{ Age *int }
		err := jsonread.Unmarshal([]byte(`{"Age": `+value+`}`), &out)
		require.Error(t, err)
		assert.Equal(t, hasUnit, strings.Contains(err.Error(), "convert the value"), value)
	}
}

func FuzzParse(f *testing.F) {
	for _, text := range seeds {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		text = text[:min(len(text), 1000)] // the checks are quadratic
		v, err := jsonread.Parse(text)
		require.Equal(t, json.Valid([]byte(text)), err == nil)
		if err != nil {
			require.ErrorAs(t, err, new(*json.SyntaxError))
			if _, early := jsonread.Parse(text[:err.Offset]); early != nil {
				require.Equal(t, err.Offset, early.Offset, "the text before the error is only incomplete")
			}
			return
		}
		var want any
		dec := json.NewDecoder(strings.NewReader(text))
		dec.UseNumber()
		require.NoError(t, dec.Decode(&want))
		require.Equal(t, want, generic(t, text, v))
	})
}

type embedded struct{ In int }

type sample struct {
	embedded
	S      string
	Number int8 `json:"n,omitempty"`
	U      uint32
	B      bool
	P      *sample
	L      []sample
	M      map[string]*string
	Raw    json.RawMessage
	Addr   netip.Addr
	Other  int `json:"-"`
}

func FuzzUnmarshal(f *testing.F) {
	for _, text := range seeds {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var got, want sample
		err := jsonread.Unmarshal([]byte(text), &got)
		if json.Unmarshal([]byte(text), &want) != nil {
			require.Error(t, err)
			require.Zero(t, got)
			return
		}
		require.NoError(t, err)
		require.Equal(t, want, got)

		dec := json.NewDecoder(strings.NewReader(text))
		dec.DisallowUnknownFields()
		require.Equal(t, dec.Decode(&want) == nil, jsonread.UnmarshalStrict([]byte(text), &got) == nil)
	})
}

func TestErrors(t *testing.T) {
	for marked, want := range map[string]string{
		`{"l": [{}, {"s": ^7}]}`:    "l[1].s: write a string, in quotes, not a number",
		` {"l": ^{}}`:               "l: write a list, not an object",
		`{"p": {"p": ^[]}}`:         "p.p: write an object, not an array",
		`{"n": ^1.5}`:               "n: write a whole number, not a number 1.5",
		`{"b": ^"x"}`:               "b: write true or false, not a string",
		`{"m": {"b": 1, "a": ^[]}}`: `m["a"]: write a string`,
		`{"addr": ^"x"}`:            "addr: ParseAddr",
		` {"p": {^"x": 1}}`:         `p: unknown field "x": write one of In, S, n,`,
		`{"b": tr^`:                 "unexpected end",
		`{"b": tr^ `:                "invalid character ' '",
		`{} ^x`:                     "invalid character 'x'",
	} {
		err := jsonread.UnmarshalStrict([]byte(strings.Replace(marked, "^", "", 1)), new(sample))
		placed, ok := errors.AsType[*jsonread.Error](err)
		require.True(t, ok, marked)
		assert.ErrorContains(t, err, want, marked)
		assert.Equal(t, strings.Index(marked, "^"), placed.Offset, marked)
	}
	assert.ErrorAs(t, jsonread.Unmarshal([]byte("7"), new(sample)), new(*json.UnmarshalTypeError))
}

func TestUnread(t *testing.T) {
	type object struct {
		Name   string          `read:"nonzero"`
		Own    json.RawMessage `known:"a"`
		Plain  []struct{ A int }
		Nested []object
		Unread []string
	}
	var got object
	require.NoError(t, jsonread.Unmarshal([]byte(`{"z": 1, "z": 2, "absent": null, "NAME": "",
		"plain": [{"a": 1}, {"b": 1}], "nested": [{"c": {}}], "own": {"A": 1, "b": 2, "c": null}}`), &got))
	assert.Equal(t, []string{"NAME", "own.b", "plain[1].b", "z"}, got.Unread)
	assert.Equal(t, []string{"c"}, got.Nested[0].Unread)
	assert.ErrorIs(t, jsonread.Unmarshal([]byte(`{"nested": [null]}`), &got), jsonread.ErrNull)
}

func TestCheckText(t *testing.T) {
	assert.Nil(t, jsonread.CheckText(`"\\ud83d \ud83d\ude00 \ufffd é \q`))
	assert.Equal(t, &jsonread.Error{Offset: 2, Err: jsonread.ErrSurrogate}, jsonread.CheckText(`"a\ud83d\u0061"`))
	assert.Equal(t, &jsonread.Error{Offset: 1, Err: jsonread.ErrUTF8}, jsonread.CheckText("\"\xc3\""))
}

func TestDepth(t *testing.T) {
	for _, depth := range []int{10000, 10001} {
		text := strings.Repeat("[", depth) + strings.Repeat("]", depth)
		_, err := jsonread.Parse(text)
		assert.Equal(t, json.Valid([]byte(text)), err == nil, depth)
	}
}

func TestParseDoesNotAllocate(t *testing.T) {
	assert.Zero(t, testing.AllocsPerRun(10, func() {
		if v, err := jsonread.Parse(seeds[0]); err != nil || !v.Get("b", "c").Exists() {
			t.Fail()
		}
	}))
}
