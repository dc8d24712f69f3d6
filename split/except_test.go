package split_test

// Picks without a hash that skip backends: their shares when a request needs several, and their order.

import (
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/split"
)

// An attempt picks a backend for a request that has tried some.
type attempt func(p *split.Picker, tried []int) (int, error)

func byPick(p *split.Picker, _ []int) (int, error) { return p.Pick() }

func byPickExcept(p *split.Picker, tried []int) (int, error) {
	return p.PickExcept(0, func(i int) bool { return slices.Contains(tried, i) })
}

func byPickLeastExcept(p *split.Picker, tried []int) (int, error) {
	idle := func(int) int { return 0 }
	return p.PickLeastExcept(idle, func(i int) bool { return slices.Contains(tried, i) })
}

// firstAlive tries backends until one is not dead.
func firstAlive(t *testing.T, p *split.Picker, dead []int, first, retry attempt) int {
	var tried []int
	for next := first; ; next = retry {
		i, err := next(p, tried)
		if err != nil {
			t.Fatalf("after %v: %v", tried, err)
		}
		if !slices.Contains(dead, i) {
			return i
		}
		tried = append(tried, i)
	}
}

func TestRetriesKeepTheSharesOfTheSurvivors(t *testing.T) {
	t.Parallel()
	const requests = 6_000
	// The usual seed is 4 % off at most, and the worst of a hundred others was 12 %.
	rng, tolerance := testseed.Rand(t, 7, 8), testseed.Either(t, 0.05, 0.2)
	for k := range 140 {
		deadCount := 1 + k%7
		weights := make([]uint32, deadCount+2+rng.IntN(2))
		for i := range weights {
			weights[i] = 1 + rng.Uint32N(5)
		}
		order := rng.Perm(len(weights))
		dead, alive := order[:deadCount], order[deadCount:]
		first := []attempt{byPick, byPickExcept}[rng.IntN(2)]
		retry := []attempt{byPickExcept, byPickLeastExcept}[rng.IntN(2)]
		p := newPicker(t, &split.Options{Phase: rng.Uint64() * rng.Uint64N(2)}, weights...)

		served := make([]float64, len(weights))
		for range requests {
			served[firstAlive(t, p, dead, first, retry)]++
		}
		total := 0.0
		for _, i := range alive {
			total += float64(weights[i])
		}
		for _, i := range alive {
			want := requests * float64(weights[i]) / total
			assert.InEpsilon(t, want, served[i], tolerance, "backend %d of %v, with %v dead", i, weights, dead)
		}
	}
}

func TestRetriesInAnotherZoneKeepTheSharesOfTheSurvivors(t *testing.T) {
	t.Parallel()
	const each = 300
	rng := testseed.Rand(t, 9, 10)
	for _, size := range []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 12, 16, 24, 32, 64} {
		for deadZones := 1; deadZones <= 2; deadZones++ {
			const zones = 3
			p := newPicker(t, &split.Options{Phase: rng.Uint64() * rng.Uint64N(2)}, slices.Repeat([]uint32{1}, zones*size)...)
			pick := p.PickExcept
			if rng.IntN(2) == 0 {
				pick = func(_ uint64, skip func(int) bool) (int, error) { return p.PickLeastExcept(nil, skip) }
			}
			served := make([]int, zones*size)
			for range (zones - deadZones) * size * each {
				var isTried [zones]bool
				skip := func(i int) bool { return isTried[i/size] }
				i := index(pick(0, skip))
				for i/size < deadZones {
					isTried[i/size] = true
					i = index(pick(0, skip))
				}
				served[i]++
			}
			for _, n := range served[deadZones*size:] {
				require.InEpsilon(t, each, n, 0.1, "%d dead zones of %d: %v", deadZones, size, served)
			}
		}
	}
}

func TestPickExceptIsSmoothForAnyNumberOfSkippedBackends(t *testing.T) {
	for skipped := range 10 {
		weights := append(slices.Repeat([]uint32{1}, skipped), 7, 2, 1)
		p, counts := newPicker(t, nil, weights...), make([]float64, len(weights))
		worst := 0.0
		for picks := 1.0; picks <= 100_000; picks++ {
			counts[index(p.PickExcept(0, func(i int) bool { return i < skipped }))]++
			for i := skipped; i < len(weights); i++ {
				worst = max(worst, math.Abs(counts[i]-picks*float64(weights[i])/10))
			}
		}
		assert.Less(t, worst, 8.0, "%d skipped", skipped) // random picks would be off by over 100
	}
}

func TestPickExceptKeepsItsReleasedOrderForOneSkippedBackend(t *testing.T) {
	p := newPicker(t, nil, 5, 3, 2, 1)
	var got []int
	for turn := range 20 {
		got = append(got, index(byPickExcept(p, []int{turn % 4})))
	}
	assert.Equal(t, []int{2, 0, 1, 0, 1, 2, 0, 2, 2, 0, 1, 0, 1, 2, 0, 2, 2, 0, 1, 0}, got)
}

func TestWithContinuesEverySequenceOfPickExcept(t *testing.T) {
	backends := make([]split.Backend, 12)
	for i := range backends {
		backends[i].Weight = uint32(1 + i)
	}
	kept, err := split.New(backends, &split.Options{Phase: 12345})
	require.NoError(t, err)
	renewed, err := kept.With(backends)
	require.NoError(t, err)
	for turn := range 200 {
		skip := func(i int) bool { return i < turn%10 }
		require.Equal(t, index(kept.PickExcept(0, skip)), index(renewed.PickExcept(0, skip)), "turn %d", turn)
		renewed, err = renewed.With(backends[:1+turn%12]) // backends that leave and return restart nothing
		require.NoError(t, err)
		renewed, err = renewed.With(backends)
		require.NoError(t, err)
	}
}

func TestPhaseStaggersPickExceptAfterACanaryStartsAtZero(t *testing.T) {
	const replicas = 40
	for _, next := range []attempt{byPickExcept, byPickLeastExcept} {
		rng := testseed.Rand(t, 1, 2)
		var canaries [100]int // how many replicas choose the canary at each turn
		for range replicas {
			p, err := split.New([]split.Backend{{Name: "stable", Weight: 100}, {Name: "canary"}}, &split.Options{Phase: rng.Uint64()})
			require.NoError(t, err)
			p, err = p.With([]split.Backend{{Name: "stable", Weight: 90}, {Name: "canary", Weight: 10}})
			require.NoError(t, err)
			for turn := range canaries {
				canaries[turn] += index(next(p, nil))
			}
		}
		assert.Positive(t, slices.Max(canaries[:]))
		assert.Less(t, slices.Max(canaries[:]), replicas/2)
	}
}
