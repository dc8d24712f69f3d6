package document

import (
	"testing"

	"github.com/stretchr/testify/require"
)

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
