package split_test

import (
	"math"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testsize"
)

// loop picks in the way of that name.
func loop(t testing.TB, weights []uint32, name string) cost.Setup {
	return func() func(int) {
		pick := pickers(t, weights)[name]
		return func(n int) {
			total := 0
			for range n {
				total += pick()
			}
			sink.Store(int64(total))
		}
	}
}

// BenchmarkRatio compares Pick with its floor (an atomic addition, a modulo and
// a load), with two smooth pickers that need a lock, and with two random ones.
func BenchmarkRatio(b *testing.B) {
	for _, w := range benchWeights {
		for _, base := range []string{"floor", "mutex-swrr", "mutex-edf", "rand-alias", "rand-prefix"} {
			cost.Ratio(b, w.name+"/"+base, loop(b, w.weights, base), loop(b, w.weights, "Pick"))
		}
	}
}

// Every baseline spreads picks by the weights, so that like is compared.
func TestBaselines(t *testing.T) {
	testsize.SkipRace(t)
	for _, w := range benchWeights {
		total, _ := sum(w.weights)
		for name, pick := range pickers(t, w.weights) {
			const picks = 200_000
			counts := make([]float64, len(w.weights))
			for range picks {
				counts[pick()]++
			}
			for i, got := range counts {
				if want := float64(w.weights[i]) / float64(total); math.Abs(got/picks-want) > .01 {
					t.Errorf("%s, %s: share of %d is %.3f, want %.3f", w.name, name, i, got/picks, want)
				}
			}
		}
	}
}
