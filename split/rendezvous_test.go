package split_test

// Sticky picks skip most logarithms, and must still send every key where they always have.

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/golden"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/split"
)

// weighings give backend i its weight.
var weighings = []struct {
	name   string
	weight func(i int) uint32
}{
	{"equal", func(int) uint32 { return 1 }},
	{"mixed", func(i int) uint32 { return uint32(i*37+11) % 100 }},
	{"extreme", func(i int) uint32 { return []uint32{split.MaxWeight, 1, split.MaxWeight - 1}[i%3] }},
}

func podPicker(t testing.TB, n int, weight func(i int) uint32, salt uint64) *split.Picker {
	backends := make([]split.Backend, n)
	for i := range backends {
		backends[i] = split.Backend{Name: fmt.Sprint("pod-", i), Weight: weight(i)}
	}
	p, err := split.New(backends, &split.Options{Salt: salt})
	require.NoError(t, err)
	return p
}

func everyThird(i int) bool { return i%3 == 0 }

// Users would lose their sessions if this table changed, so never write it again with -update.
func TestKeysStayOnTheirBackends(t *testing.T) {
	var table strings.Builder
	fmt.Fprintln(&table, "# The backends of the keys user-0 to user-23, then the same with every third backend skipped.")
	for _, w := range weighings {
		for _, n := range []int{2, 3, 16, 256, 2000} {
			for _, salt := range []uint64{0, 7} {
				p := podPicker(t, n, w.weight, salt)
				var picks, retries []int
				for _, h := range hashes(24) {
					picks, retries = append(picks, pickHash(t, p, h)), append(retries, index(p.PickExcept(h, everyThird)))
				}
				fmt.Fprintf(&table, "%d %s weights, salt %d\n\t%d\n\t%d\n", n, w.name, salt, picks, retries)
			}
		}
	}
	golden.File(t, "testdata/sticky.txt", table.String())
}

func TestRendezvousAgainstReference(t *testing.T) {
	testsize.SkipRace(t)
	r := testseed.Rand(t, 52, 3)
	for _, w := range weighings {
		for _, n := range []int{2, 3, 16, 256, 2000} {
			p := podPicker(t, n, w.weight, r.Uint64())
			for range 1_000_000 / (n + 20) {
				h := r.Uint64() | 1
				if got, want := pickHash(t, p, h), split.PlainRendezvous(p, h, nil); got != want {
					t.Fatalf("%d %s weights: hash %#x goes to %d, want %d", n, w.name, h, got, want)
				}
				if got, want := index(p.PickExcept(h, everyThird)), split.PlainRendezvous(p, h, everyThird); got != want {
					t.Fatalf("%d %s weights: the retry of %#x goes to %d, want %d", n, w.name, h, got, want)
				}
			}
		}
	}
}

// If the bound exceeded the score for a single value, a key could move. The two come close only
// where u is nearly 2^64. There the score depends on the first 41 bits of u, so all are tried.
// Further away the gap is over 28,000 units, whereas TestNegLog2 allows an error of 7 and 1e-7 of the score.
func TestTheBoundNeverExceedsTheScore(t *testing.T) {
	check := func(u uint64) {
		if split.LeastNegLog2(u) > split.NegLog2(u) {
			t.Fatalf("%#x: the bound is %d, and the score %d", u, split.LeastNegLog2(u), split.NegLog2(u))
		}
	}
	for k := range uint64(1 << 21) {
		check(^(k << 23))
		check(^(k<<23 | (1<<23 - 1)))
	}
	r := testseed.Rand(t, 52, 4)
	for range 1_000_000 {
		u := r.Uint64() >> r.IntN(64)
		check(u)
		check(^u)
	}
}

// A target that likelyWinner leaves out must not be able to win, whatever the other bits of its number are.
func TestAnUnlikelyTargetHasAHigherScore(t *testing.T) {
	for _, w := range weighings[1:] {
		for _, n := range []int{16, 256, 20_000} {
			if !split.LeavesOutOnlyHigherScores(podPicker(t, n, w.weight, 0)) {
				t.Errorf("%d %s weights", n, w.name)
			}
		}
	}
}

// The numbers that PickHash compares are exact only in their first 31 bits, so half the lead has to do.
func TestAClearLeadHasTheLowerScore(t *testing.T) {
	const lead = split.ClearLead / 2
	r := testseed.Rand(t, 90, 4)
	for u := uint64(0); u < math.MaxUint64-2*lead; u += lead {
		low := u + r.Uint64N(lead)
		if split.NegLog2(low+lead) >= split.NegLog2(low) {
			t.Fatalf("%#x has no higher score than the number that leads it", low)
		}
	}
}

func TestCloseCallsAgainstReference(t *testing.T) {
	testsize.SkipRace(t)
	p, calls := podPicker(t, 5_000, func(int) uint32 { return 7 }, 1), 0
	for h := uint64(1); calls < 20; h++ {
		if !split.IsCloseCall(p, h) {
			continue
		}
		calls++
		if got, want := pickHash(t, p, h), split.PlainRendezvous(p, h, nil); got != want {
			t.Errorf("hash %#x goes to %d, want %d", h, got, want)
		}
	}
}

// unweighted is a rendezvous hash without weights, with the same scrambler.
func unweighted(ids []uint64, h uint64) (best int) {
	var highest uint64
	for i, id := range ids {
		x := (h ^ id) * 0xbf58476d1ce4e5b9
		if x = (x ^ x>>27) * 0x94d049bb133111eb; x > highest {
			best, highest = i, x
		}
	}
	return best
}

// BenchmarkRendezvous compares sticky picks with the reference, and with a hash that has no weights.
func BenchmarkRendezvous(b *testing.B) {
	picking := func(pick func(h uint64)) cost.Setup {
		h := uint64(0)
		return cost.Repeat(func() {
			h++
			pick(h)
		})
	}
	for _, w := range weighings[:2] {
		for _, n := range []int{3, 16, 256, 2000} {
			p := podPicker(b, n, w.weight, 0)
			tried, ids := func(i int) bool { return i == 1 }, hashes(n)
			cost.Ratio(b, fmt.Sprintf("unweighted/%s/%d", w.name, n),
				picking(func(h uint64) { sink.Store(int64(unweighted(ids, h*0x9e3779b97f4a7c15))) }),
				picking(func(h uint64) { sink.Store(int64(index(p.PickHash(h)))) }))
			cost.Ratio(b, fmt.Sprintf("PickHash/%s/%d", w.name, n),
				picking(func(h uint64) { split.PlainRendezvous(p, h, nil) }), picking(func(h uint64) { p.PickHash(h) }))
			cost.Ratio(b, fmt.Sprintf("PickExcept/%s/%d", w.name, n),
				picking(func(h uint64) { split.PlainRendezvous(p, h, tried) }), picking(func(h uint64) { p.PickExcept(h, tried) }))
		}
	}
}
