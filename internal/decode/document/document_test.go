package document

import (
	"bytes"
	"cmp"
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/testseed"
)

// toJSON returns the first document of a file as JSON.
func toJSON(data []byte) ([]byte, *Error) {
	f, fault := Parse("f", data)
	if fault != nil {
		return nil, fault
	}
	return f.JSON(f.Documents[0])
}

// TestJSON compares with what package yaml and encoding/json make of a document,
// except where Kubernetes differs.
func TestJSON(t *testing.T) {
	for name, document := range map[string]string{
		"scalars":     "a: 1\nb: -2.5\nc: true\nd: null\ne: ~\nf:\ng: text\nh: '1'\ni: \"\\u00e9\"\nj: 0x10\nk: 1e3\n",
		"collections": "a: [1, [], {}]\nb: {c: {d: [e]}}\n",
		"aliases":     "a: &x {b: 1}\nc: *x\nd: [*x, *x]\n",
		"merges":      "a: &x {b: 1, c: 2}\nd: {<<: *x, c: 3}\ne: {c: 4, <<: [*x, {f: 5}]}\n",
	} {
		t.Run(name, func(t *testing.T) {
			var value any
			require.NoError(t, yaml.Unmarshal([]byte(document), &value))
			want, err := json.Marshal(value)
			require.NoError(t, err)
			for _, data := range [][]byte{[]byte(document), want} {
				got, fault := toJSON(data)
				require.Nil(t, fault)
				assert.JSONEq(t, string(want), string(got))
			}
		})
	}
	got, fault := toJSON([]byte("[2026-03-01, yes, Off, n, 'on', !!str no, yEs]"))
	require.Nil(t, fault)
	assert.Equal(t, `["2026-03-01",true,false,false,"on","no","yEs"]`, string(got))
}

// TestLines has separators that YAML 1.1 takes for line breaks and editors do not.
func TestLines(t *testing.T) {
	for document, want := range map[string]string{
		"a: b\nc: Z":                  "f:2:4",
		"a: b\r\nc: Z":                "f:2:4",
		"a: b\rc: Z":                  "f:2:4",
		"a: 'x\u2028y'\nc: Z":         "f:2:4",
		"a: 'x\u0085y'\nc: Z":         "f:2:4",
		"a: 'x\u2029y' # c\nc: 'é Z'": "f:2:4",
		"a: b\u2028c: Z":              "f:1:11",
		"\ufeffa: é\nc: [é, Z]":       "f:2:9",
	} {
		f, err := Parse("f", []byte(document))
		require.Nil(t, err, document)
		n := f.Documents[0].Get("c")
		if got := f.Position(cmp.Or(n.Item(1), n)).String(); got != want {
			t.Errorf("%q: %s, want %s", document, got, want)
		}
	}
}

// TestOffset compares with counting characters from the beginning of the line.
func TestOffset(t *testing.T) {
	rng := testseed.Rand(t, 1, 2)
	pieces := []string{"a", "é", "漢", "\n", "\r\n", "\r", "\u2028", "\u0085", strings.Repeat("x", 70), strings.Repeat("é", 70)}
	lineBreak := regexp.MustCompile("^(\r\n|[\r\n\u0085\u2028])")
	for range 500 {
		var b strings.Builder
		for range rng.IntN(30) {
			b.WriteString(pieces[rng.IntN(len(pieces))])
		}
		text := b.String()
		c := converter{file: &File{text: text}}
		c.file.indexLines()
		line, column := 1, 1
		for i := 0; i < len(text); {
			if got := c.offset(&yaml.Node{Line: line, Column: column}); int(got) != i {
				t.Fatalf("%q: character %d of line %d is at %d, want %d", text, column, line, got, i)
			}
			if n := len(lineBreak.FindString(text[i:])); n > 0 {
				i, line, column = i+n, line+1, 1
				continue
			}
			i += len(string([]rune(text[i:])[:1]))
			column++
		}
	}
}

func TestLimits(t *testing.T) {
	for _, value := range []string{"- a\n", "1,", "- ", "[", "a:\n", "---\n", "\n"} {
		assert.Equal(t, 100, countValues(strings.Repeat(value, 100)), value)
	}
	for _, data := range [][]byte{bytes.Repeat([]byte("["), maxValues+1), make([]byte, MaxSize+1)} {
		_, fault := toJSON(data)
		require.NotNil(t, fault)
		assert.Contains(t, fault.Detail, "split the file")
	}
	for _, prefix := range []string{"", "a: "} {
		_, fault := toJSON([]byte(prefix + strings.Repeat("[", 300) + strings.Repeat("]", 300)))
		require.NotNil(t, fault)
		assert.Contains(t, fault.Detail, "nested more than 200 deep")
	}
}
