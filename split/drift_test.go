package split_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/split"
)

// A fleet is a picker under updates, like a run, whose accounts cost little for long lists.
type fleet struct {
	t       testing.TB
	p       *split.Picker
	list    []split.Backend
	weights []uint32 // as configured, before slow start and health
	lags    []float64
	worst   float64
}

func newFleet(t testing.TB, opts *split.Options, n int, weight func(i int) uint32) *fleet {
	f := &fleet{t: t, lags: make([]float64, n)}
	for i := range n {
		f.weights = append(f.weights, weight(i))
		f.list = append(f.list, split.Backend{Name: "pod-" + strconv.Itoa(i), Weight: weight(i)})
	}
	var err error
	if f.p, err = split.New(f.list, opts); err != nil {
		t.Fatal(err)
	}
	return f
}

// stay hands f.list to the picker and picks. A lag is at its extremes just before and just
// after a pick of its backend, or at the end.
func (f *fleet) stay(picks int) {
	var err error
	if f.p, err = f.p.With(f.list); err != nil {
		f.t.Fatal(err)
	}
	total := 0.0
	for _, b := range f.list {
		total += float64(b.Weight)
	}
	lag := func(i, t int) float64 { return f.lags[i] + float64(t)*float64(f.list[i].Weight)/total }
	for t := range picks {
		i := pick(f.t, f.p)
		if f.list[i].Weight == 0 {
			f.t.Fatalf("picked %s, whose weight is 0", f.list[i].Name)
		}
		f.worst = max(f.worst, lag(i, t), 1-lag(i, t+1))
		f.lags[i]--
	}
	for i := range f.lags {
		f.lags[i] = lag(i, picks)
		f.worst = max(f.worst, f.lags[i])
	}
}

// fleetWeights lead to a table (up to 10,000 backends), to round robin and to trees.
var fleetWeights = map[string]func(i int) uint32{
	"1 to 9":    func(i int) uint32 { return uint32(1 + i%9) },
	"equal":     func(int) uint32 { return 100 },
	"one heavy": func(i int) uint32 { return 10 + uint32(max(0, 1-i))*99_991 },
	"skewed":    func(i int) uint32 { return 1 + uint32(math.Pow(2, float64(i*7%19))) },
}

// fleetUpdates change f.list for update number k.
var fleetUpdates = map[string]func(f *fleet, rng *rand.Rand, k int){
	"one weight wavers": func(f *fleet, _ *rand.Rand, k int) { f.list[1].Weight = f.weights[1] + uint32(1-k%2) },
	"slow start": func(f *fleet, _ *rand.Rand, k int) {
		i := k / 10 % len(f.list)
		f.list[i].Weight = max(1, f.weights[i]*uint32(1+k%10)/10)
		f.list[len(f.list)-1].Weight = f.weights[len(f.list)-1] + uint32(k%2)
	},
	"flapping health": func(f *fleet, rng *rand.Rand, _ int) {
		for i, w := range f.weights {
			f.list[i].Weight = w
		}
		f.list = split.Renormalize(f.list, func(int) bool { return rng.IntN(10) > 0 })
	},
	"shuffled weights": func(f *fleet, rng *rand.Rand, _ int) {
		for i, j := range rng.Perm(len(f.list)) {
			f.list[i].Weight = f.weights[j]
		}
	},
}

// However long the list is, and wherever in a plan the updates fall, errors do not add up. The
// deviation exceeds the proved bound by at most 1/4, and stays below 3 for up to 10,000
// backends.
func TestHeavyWithDoesNotDrift(t *testing.T) {
	optin.Heavy.Require(t)
	t.Parallel()
	type scenario struct {
		n                int
		weights, updates string
		picks, rounds    int
	}
	all := []scenario{
		{4, "skewed", "slow start", 7_000, 60},
		{200, "1 to 9", "one weight wavers", 100, 300},
		{200, "one heavy", "slow start", 6_400, 60},
		{1_000, "equal", "slow start", 1_300, 40},
		{1_000, "1 to 9", "flapping health", 3_500, 30},
		{10_000, "1 to 9", "slow start", 13_000, 8},
		{10_000, "one heavy", "one weight wavers", 35_000, 5},
		{10_000, "one heavy", "flapping health", 35_000, 5},
	}
	for _, n := range testsize.Of(t, nil, []int{3, 8, 40, 200, 1_000, 10_000}) {
		for weights := range fleetWeights {
			for updates := range fleetUpdates {
				for _, picks := range []int{30, 100, 13 * n / 10, 7 * n / 2, 5_000 + 7*n} {
					all = append(all, scenario{n, weights, updates, picks, min(150, 200_000/n)})
				}
			}
		}
	}
	for _, s := range all {
		f, rng := newFleet(t, nil, s.n, fleetWeights[s.weights]), testseed.Rand(t, uint64(s.n), uint64(s.picks))
		for k := range s.rounds {
			fleetUpdates[s.updates](f, rng, k)
			f.stay(s.picks)
		}
		bound := 0.25
		for k := 2; k <= s.n; k++ {
			bound += 1 / float64(k)
		}
		// Updates that do not look at the picks stay far below the bound for long lists.
		bound = min(bound, 3)
		if f.worst > bound {
			t.Errorf("%+v: deviation %.2f, want at most %.2f", s, f.worst, bound)
		}
	}
}

// An update that changes only the order of the list continues in the middle of a stage too.
func TestWithSameInAStage(t *testing.T) {
	f := newFleet(t, nil, 300, fleetWeights["1 to 9"])
	for k := 0; split.Stages(f.p) < 2; k++ {
		if k == 100 {
			t.Fatal("no plan has stages")
		}
		fleetUpdates["one weight wavers"](f, nil, k)
		f.stay(150)
	}
	reversed := slices.Clone(f.list)
	slices.Reverse(reversed)
	other, err := f.p.With(reversed)
	if err != nil {
		t.Fatal(err)
	}
	for k := range 5_000 {
		if want, got := f.list[pick(t, f.p)], reversed[pick(t, other)]; got != want {
			t.Fatalf("pick %d: %v, want %v", k, got, want)
		}
	}
}

func TestWithWork(t *testing.T) {
	c := cost.NewCounter(t)
	for name, tt := range map[string]struct {
		opts    split.Options
		weights string
	}{"table": {split.Options{}, "1 to 9"}, "tree": {split.Options{}, "equal"}, "SmoothWRR": {split.Options{Schedule: split.SmoothWRR}, "1 to 9"}} {
		c.Linear(name, 150, func(n int) func() {
			f := newFleet(t, &tt.opts, n, fleetWeights[tt.weights])
			for k := range 3 {
				fleetUpdates["one weight wavers"](f, nil, k)
				f.stay(13 * n / 10)
			}
			f.list[0].Weight++
			return func() { f.stay(0) }
		})
	}
}

func BenchmarkWithManyBackends(b *testing.B) {
	for _, n := range []int{100, 1_000, 10_000} {
		b.Run(strconv.Itoa(n), func(b *testing.B) {
			f := newFleet(b, nil, n, fleetWeights["equal"])
			for k := 0; b.Loop(); k++ {
				fleetUpdates["slow start"](f, nil, k)
				f.stay(n)
			}
		})
	}
}
