package rewrite_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
)

// The search reads eight bytes at a time.
func TestCleanFindsADotSegmentAtEveryOffset(t *testing.T) {
	filler := "/" + strings.Repeat("a", 40)
	for before := range len(filler) {
		for after := range len(filler) {
			u := rewrite.URL{Path: filler[:before] + "/." + filler[:after]}
			require.ErrorIs(t, new(rewrite.Input).Clean(&u, nil), rewrite.ErrDotSegment, u.Path)
		}
	}
}

// Clean allows what becomes exactly as long as it may, escapes counted.
func TestCleanAtMaxLength(t *testing.T) {
	for _, c := range []struct {
		path, query         string
		cleanPath, cleanURI string
	}{
		{"/a b c", "", "/a%20b%20c", ""},
		{"/", "a b\xff", "/", "a%20b%FF"},
		{"/abc", "", "/abc", ""},
		{"/", "abc", "/", "abc"},
	} {
		most := max(len(c.cleanPath), len(c.cleanURI))
		in := rewrite.URL{Host: "h", Path: c.path, RawQuery: c.query}
		u := in
		if err := (&rewrite.Input{MaxLength: most}).Clean(&u, nil); err != nil || u.Path != c.cleanPath || u.RawQuery != c.cleanURI {
			t.Errorf("%q?%q: %v, %v", c.path, c.query, u, err)
		}
		u = in
		if err := (&rewrite.Input{MaxLength: most - 1}).Clean(&u, nil); err != rewrite.ErrTooLong || u != in {
			t.Errorf("%q?%q with one byte less: %v, %v", c.path, c.query, u, err)
		}
	}
}
