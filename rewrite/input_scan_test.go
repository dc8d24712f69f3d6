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
