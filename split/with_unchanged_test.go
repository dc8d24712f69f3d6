package split_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/split"
)

func TestWorkOfWithForUnchangedBackends(t *testing.T) {
	cost.NewCounter(t).Growth("cycle", 100, 60_000, 1.5, func(n int) func() {
		p, list := newPicker(t, &split.Options{Phase: uint64(n)}, 1, uint32(n)), backends(1, uint32(n))
		return func() {
			for range 1_000 {
				_, err := p.With(list)
				require.NoError(t, err)
			}
		}
	})
}

func TestWithChangesOnlyWhichBackendsAreInvalid(t *testing.T) {
	p, untouched, list := newPicker(t, nil, 3, 7), newPicker(t, nil, 3, 7), backends(3, 7)
	for round := range 30 {
		list[1].Invalid = round%3 == 0
		next, err := p.With(list)
		require.NoError(t, err)
		p = next
		i, err := p.Pick()
		require.Equal(t, pick(t, untouched), i)
		require.Equal(t, list[i].Invalid, err != nil)
	}
}
