package split_test

// A skip function may change its answers during a pick, as a health check does.

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/split"
)

// forChangingAnswers calls check with many pickers, each time with a skip that answers at random.
// answers gets all that skip says, for each backend.
func forChangingAnswers(t *testing.T, check func(p *split.Picker, weights []uint32, skip func(int) bool, answers [][]bool)) {
	rng := testseed.Rand(t, 1, 2)
	for range 300 {
		weights := make([]uint32, 1+rng.IntN(8))
		for i := range weights {
			weights[i] = rng.Uint32N(5)
		}
		weights[rng.IntN(len(weights))]++
		p := newPicker(t, nil, weights...)
		for range 50 {
			answers, chance := make([][]bool, len(weights)), rng.Float64()
			skip := func(i int) bool {
				isSkipped := rng.Float64() < chance
				answers[i] = append(answers[i], isSkipped)
				return isSkipped
			}
			check(p, weights, skip, answers)
		}
	}
}

func TestPickExceptGoesByTheLastAnswers(t *testing.T) {
	for _, hash := range []uint64{0, 1, 2} {
		forChangingAnswers(t, func(p *split.Picker, weights []uint32, skip func(int) bool, answers [][]bool) {
			picked, err := p.PickExcept(hash, skip)
			for i, said := range answers {
				require.LessOrEqual(t, len(said), 2)
				switch {
				case i == picked:
					require.NoError(t, err)
					require.Positive(t, weights[i])
					require.False(t, said[len(said)-1])
				case picked < 0 && weights[i] > 0:
					require.ErrorIs(t, err, split.ErrExhausted)
					require.True(t, said[len(said)-1])
				}
			}
		})
	}
}

func TestPickLeastExceptReturnsABackendThatWasAccepted(t *testing.T) {
	load := func(i int) int { return i % 3 }
	forChangingAnswers(t, func(p *split.Picker, weights []uint32, skip func(int) bool, answers [][]bool) {
		picked, err := p.PickLeastExcept(load, skip)
		for i, said := range answers {
			require.LessOrEqual(t, len(said), 4)
			switch {
			case i == picked:
				require.NoError(t, err)
				require.Positive(t, weights[i])
				require.Contains(t, said, false)
			case picked < 0 && weights[i] > 0:
				require.ErrorIs(t, err, split.ErrExhausted)
				require.True(t, said[len(said)-1])
			}
		}
	})
}
