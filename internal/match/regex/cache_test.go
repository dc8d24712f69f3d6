package regex_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/match/regex"
)

func TestWhatACacheKeeps(t *testing.T) {
	short, long := "/a%2f", strings.Repeat("/a%2f", 60)
	all, ofLong, none := new(regex.Cache), regex.NewCacheOfLong(), (*regex.Cache)(nil)
	assert.Same(t, all.Valid(short), all.Valid(short))
	assert.Same(t, ofLong.Valid(long), ofLong.Valid(long))
	assert.NotSame(t, ofLong.Valid(short), ofLong.Valid(short))
	assert.NotSame(t, none.Valid(long), none.Valid(long))

	captured, err := ofLong.Valid(long).Captured()
	require.NoError(t, err)
	either, err := captured.ForPaths()
	require.NoError(t, err)
	assert.Same(t, captured, ofLong.Valid(captured.String()))
	assert.Same(t, either, ofLong.Valid(either.String()))
}

func TestACacheTellsAFoldedExpressionFromItsText(t *testing.T) {
	pricer := regex.Pricer{Cache: new(regex.Cache)}
	for _, fold := range []bool{false, true, false} {
		e, err := pricer.Parse("/a", fold)
		require.NoError(t, err)
		assert.Equal(t, fold, e.IgnoresCase())
	}
}
