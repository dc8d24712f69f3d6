package document

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
)

// simpleTexts must all take the fast path.
var simpleTexts = []string{
	"# Source: a\n---\na: b # c\nd:\n  e: 80\n  f:\n---\n---\ng: null\n",
	"items:\n- a: yes\n  b:\n  - - c\n    -\n  -   d: 1.5\n- e\nkind: List",
	"a: {b: [c, 'd', \"e\"], f: {}, g: h:i}\nj:\n  []\n",
	"a:\n  b: |\n    c\n\n    \t# d\n  e: >+\n   f\n\n# g\nh: i\n",
	"- a: long\n    text\n  b: 'it''s\n    long'\n- \"\\n\"\n- --flag\n- |2\n    c\n",
	"a:\r\n  'b': /api(/|$)(.*)\r\n  c: |\r\n    é\r\n  d: café\r\n",
	"f:spec:\n  .: {}\n  k:{\"a\":1}: {}\na: 2026-01-01T00:00:00Z\na: ~\n",
}

// checkSimple compares the fast path with package yaml, positions included. It
// reports whether the fast path took the text.
func checkSimple(t *testing.T, text string) bool {
	got, ok := parseSimple(text)
	if !ok || !utf8.ValidString(text) {
		return false
	}
	f := &File{text: text}
	f.indexLines()
	want, err := f.parseYAML()
	require.Nil(t, err, "%q", text)
	got, want = slices.DeleteFunc(got, (*Node).IsNull), slices.DeleteFunc(want, (*Node).IsNull)
	if len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
		require.Equal(t, want, got, "%q", text)
	}
	f.parseAt = f.simpleAt
	for _, n := range got {
		checkLazy(t, f, n)
	}
	return true
}

// checkLazy checks that every collection in n is the same when it is parsed again.
func checkLazy(t *testing.T, f *File, n *Node) {
	if n.collection == nil {
		return
	}
	require.Equal(t, n, f.Lazy(n)(), "%q", f.text)
	for _, child := range n.children {
		checkLazy(t, f, &child)
	}
}

func TestLazy(t *testing.T) {
	for _, text := range []string{` {"a": [ {"b": {"c": 1}} , {}]}`, "a: &x {b: c}\nd: {e: *x}"} {
		f, err := Parse("f", []byte(text))
		require.Nil(t, err)
		checkLazy(t, f, f.Documents[0])
	}
}

func TestSimple(t *testing.T) {
	pieces := append(strings.Split(" \n\t\r:-#,?[]{}'\"\\|>&*!%@`~.0aé\u2028", ""),
		"", "", "  ", "\n  ", ": ", "- ", " #", "\n#\n", "\n---", "\n...", "<<: ", "k: ", "&a ", "Null", strings.Repeat("k", 1024))
	random := testseed.Rand(t, 1, 2)
	for _, text := range simpleTexts {
		require.True(t, checkSimple(t, text), "%q", text)
		for range 2000 {
			edited := text
			for range 1 + random.IntN(4) {
				i := random.IntN(len(edited))
				edited = edited[:i] + pieces[random.IntN(len(pieces))] + edited[min(len(edited), i+random.IntN(3)):]
			}
			checkSimple(t, edited)
		}
	}
	for depth := maxDepth - 2; depth < maxDepth+3; depth++ {
		checkSimple(t, strings.Repeat("- ", depth)+"a: b")
		checkSimple(t, strings.Repeat("[", depth)+"a"+strings.Repeat("]", depth))
	}
}

func FuzzSimple(f *testing.F) {
	for _, text := range simpleTexts {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) { checkSimple(t, text) })
}
