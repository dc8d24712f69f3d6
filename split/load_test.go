package split_test

import (
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/split"
)

func ExamplePicker_PickBounded() {
	picker, _ := split.New([]split.Backend{{Name: "a", Weight: 1}, {Name: "b", Weight: 1}, {Name: "c", Weight: 1}}, nil)
	inFlight := make([]int, 3)
	for range 60 { // slow requests for one key
		i, _ := picker.PickBounded(split.Hash("hot"), 125, func(i int) int { return inFlight[i] })
		inFlight[i]++
	}
	slices.Sort(inFlight)
	fmt.Println(inFlight)
	// Output: [10 25 25]
}

func pickerOf(t testing.TB, weights ...uint32) *split.Picker {
	t.Helper()
	backends := make([]split.Backend, len(weights))
	for i, w := range weights {
		backends[i] = split.Backend{Name: "pod-" + strconv.Itoa(i), Weight: w}
	}
	p, err := split.New(backends, nil)
	require.NoError(t, err)
	return p
}

// A pool is 20 backends, each of which works on one request at a time.
type pool struct {
	free     [20]float64   // when each has finished its queue
	ends     [20][]float64 // of the requests in progress
	waits    []float64
	peakLoad int
}

func (p *pool) load(i int) int { return len(p.ends[i]) }

// scan returns a backend with the least load, starting the search at turn.
func (p *pool) scan(turn int) (best int) {
	best = turn % len(p.ends)
	for k := range p.ends {
		if i := (turn + k) % len(p.ends); p.load(i) < p.load(best) {
			best = i
		}
	}
	return best
}

// simulate sends requests at random times, enough to keep 60% of the pool busy. A request takes
// one unit of time on average, times slowdown on backend 0. It returns the 99th percentile of the
// times to answer.
func simulate(t *testing.T, slowdown float64, pick func(p *pool, turn int) int) (p99 float64, peakLoad int) {
	r, p, now := testseed.Rand(t, 1, 2), new(pool), 0.0
	for turn := range 20_000 {
		now += r.ExpFloat64() / 12
		for i := range p.ends {
			p.ends[i] = slices.DeleteFunc(p.ends[i], func(end float64) bool { return end <= now })
		}
		i, work := pick(p, turn), r.ExpFloat64()
		if i == 0 {
			work *= slowdown
		}
		p.free[i] = max(p.free[i], now) + work
		p.ends[i], p.waits = append(p.ends[i], p.free[i]), append(p.waits, p.free[i]-now)
		p.peakLoad = max(p.peakLoad, p.load(i))
	}
	slices.Sort(p.waits)
	return p.waits[len(p.waits)*99/100], p.peakLoad
}

func index(i int, _ error) int { return i }

func TestSimulationWithASlowBackend(t *testing.T) {
	picker := pickerOf(t, slices.Repeat([]uint32{1}, 20)...)
	turns, _ := simulate(t, 10, func(*pool, int) int { return index(picker.Pick()) })
	two, twoPeak := simulate(t, 10, func(p *pool, _ int) int { return index(picker.PickLeast(p.load)) })
	all, _ := simulate(t, 10, (*pool).scan)
	t.Logf("99th percentile: round robin %.0f, PickLeast %.1f, full scan %.1f", turns, two, all)
	assert.Less(t, two, turns/100)
	assert.Less(t, two, 2*all)
	assert.Less(t, twoPeak, 10)
}

func TestSimulationWithAHotKey(t *testing.T) {
	testsize.SkipRace(t)
	picker := pickerOf(t, slices.Repeat([]uint32{1}, 20)...)
	run := func(name string, pick func(p *pool, turn int, h uint64) int) (p99, atHome float64) {
		r := testseed.Rand(t, 3, 4)
		others := 0.0
		p99, peak := simulate(t, 1, func(p *pool, turn int) int {
			if r.IntN(5) == 0 {
				return pick(p, turn, split.Hash("hot"))
			}
			h := split.Hash(strconv.Itoa(r.IntN(10_000)))
			i := pick(p, turn, h)
			others++
			if i == index(picker.PickHash(h)) {
				atHome++
			}
			return i
		})
		t.Logf("%s: 99th percentile %.1f, peak load %d, %.0f%% of the other requests on their key's backend", name, p99, peak, 100*atHome/others)
		return p99, atHome / others
	}
	hashed, _ := run("PickHash", func(_ *pool, _ int, h uint64) int { return index(picker.PickHash(h)) })
	bounded, sticky := run("PickBounded", func(p *pool, _ int, h uint64) int { return index(picker.PickBounded(h, 200, p.load)) })
	turns, _ := run("round robin", func(*pool, int, uint64) int { return index(picker.Pick()) })
	all, scattered := run("full scan", func(p *pool, turn int, _ uint64) int { return p.scan(turn) })
	assert.Less(t, bounded, hashed/100)
	assert.Less(t, bounded, 2*min(turns, all))
	assert.Greater(t, sticky, 0.75)
	assert.Less(t, scattered, 0.1)
}

var loadWeights = [][]uint32{{1, 1}, {99, 0, 1}, {5, 3, 0, 2}, {999_983, 1_000_000, 0, 500_009}} // the last needs a tree

func TestPickLeastOfIdleBackendsIsPick(t *testing.T) {
	for _, weights := range loadWeights {
		p, plain := pickerOf(t, weights...), pickerOf(t, weights...)
		for _, load := range []func(int) int{nil, func(int) int { return -1 }, func(i int) int { return 7 * int(weights[i]) }} {
			for range 200 {
				require.Equal(t, index(plain.Pick()), index(p.PickLeast(load)), weights)
			}
		}
	}
}

func TestSecondDrawIsByWeight(t *testing.T) {
	for _, weights := range loadWeights {
		p, total := pickerOf(t, weights...), 0.0
		var counts [4][4]float64
		for n := range 40_000 {
			var asked []int
			p.PickLeast(func(i int) int { asked = append(asked, i); return 1 })
			counts[asked[0]][asked[1]]++
			if n < len(weights) {
				total += float64(weights[n])
			}
		}
		for i, first := range weights {
			for j, second := range weights {
				want := float64(first) / total * float64(second) / (total - float64(first))
				if i == j {
					want = 0
				}
				assert.InDelta(t, want, counts[i][j]/40_000, min(want, 0.01), "%v: %d, then %d", weights, i, j)
			}
		}
	}
}

// A picker that is replaced after every few picks must not draw the same few backends each time.
func TestSecondDrawsContinueAfterWith(t *testing.T) {
	p, seen := pickerOf(t, slices.Repeat([]uint32{1}, 8)...), map[int]bool{}
	for n := range 200 {
		backends := make([]split.Backend, 8)
		for i := range backends {
			backends[i] = split.Backend{Name: "pod-" + strconv.Itoa(i), Weight: uint32(10 + i*(n%2))}
		}
		p, _ = p.With(backends)
		last := 0
		p.PickLeast(func(i int) int { last = i; return 1 })
		seen[last] = true
	}
	assert.Len(t, seen, 8)
}

func TestLoadsFollowWeights(t *testing.T) {
	p := pickerOf(t, 5, 3, 0, 2)
	for name, pick := range map[string]func(n int, load func(int) int) int{
		"PickLeast":   func(_ int, load func(int) int) int { return index(p.PickLeast(load)) },
		"PickBounded": func(_ int, load func(int) int) int { return index(p.PickBounded(1, 0, load)) },
	} {
		loads := []int{0, 0, 0, 100}
		for n := range 900 {
			loads[pick(n, func(i int) int { return loads[i] })]++
		}
		assert.InDeltaSlice(t, []int{500, 300, 0, 200}, loads, 5, name)
	}
}

// PickBounded is PickExcept without the backends that the request would put over their bound.
func TestPickBoundedAgainstReference(t *testing.T) {
	r := testseed.Rand(t, 5, 6)
	for _, weights := range loadWeights {
		p := pickerOf(t, weights...)
		for range 2_000 {
			loads, percent, h := make([]int, len(weights)), 100+r.IntN(100), r.Uint64()
			var totalLoad, totalWeight int64
			for i, w := range weights {
				loads[i] = r.IntN(20)
				if w > 0 {
					totalLoad, totalWeight = totalLoad+int64(loads[i]), totalWeight+int64(w)
				}
			}
			want, err := p.PickExcept(h, func(i int) bool {
				bound := (int64(percent)*(totalLoad+1)*int64(weights[i]) + 100*totalWeight - 1) / (100 * totalWeight)
				return int64(loads[i])+1 > bound
			})
			require.NoError(t, err, "one backend always has room")
			require.Equal(t, want, index(p.PickBounded(h, percent, func(i int) int { return loads[i] })), "%v %v %d", weights, loads, percent)
		}
	}
}

func TestPicksByLoadAtTheEdges(t *testing.T) {
	huge := func(i int) int { return math.MaxInt * (1 - min(i, 1)) }
	for _, p := range []*split.Picker{nil, {}, pickerOf(t, 0, 0)} {
		for _, h := range []uint64{0, 1} {
			i, err := p.PickBounded(h, 150, huge)
			assert.Equal(t, -1, i)
			assert.Equal(t, split.ErrNoBackend, err)
		}
	}
	assert.Zero(t, index(pickerOf(t, 1, 0).PickLeast(huge)))
	assert.Zero(t, index(pickerOf(t, 1, 0).PickBounded(1, 100, huge)))

	heavy, growing := pickerOf(t, split.MaxWeight, split.MaxWeight-1), 0
	for h := range uint64(20) {
		assert.Equal(t, 1, index(heavy.PickBounded(h, 150, huge)))
		if h > 0 {
			assert.Equal(t, index(heavy.PickHash(h)), index(heavy.PickBounded(h, math.MaxInt, huge)))
			assert.Equal(t, index(heavy.PickHash(h)), index(heavy.PickBounded(h, 150, nil)))
			assert.Equal(t, index(heavy.PickHash(h)), index(heavy.PickBounded(h, 100, func(int) int { growing += 10; return growing })))
		}
	}

	// An invalid backend has no load, which must neither be asked for nor attract requests.
	p, err := split.New([]split.Backend{{Name: "a", Weight: 2}, {Name: "b", Weight: 1}, {Name: "gone", Weight: 1, Invalid: true}}, nil)
	require.NoError(t, err)
	load, failed := func(i int) int { return []int{90, 10}[i] }, 0
	for h := range uint64(400) {
		if _, err := p.PickLeast(load); err == split.ErrInvalidBackend {
			failed++
		}
		_, want := p.PickHash(h + 1)
		_, err := p.PickBounded(h+1, 100, load)
		assert.Equal(t, want, err)
	}
	assert.Equal(t, 100, failed)
}

func TestPicksByLoadAllocateNothing(t *testing.T) {
	for _, weights := range loadWeights {
		p, loads := pickerOf(t, weights...), []int{1000, 1, 1, 1}
		assert.Zero(t, testing.AllocsPerRun(100, func() {
			load := func(i int) int { return loads[i] }
			p.PickLeast(load)
			for h := range uint64(8) {
				p.PickBounded(h, 100, load)
			}
		}))
	}
}

func TestPicksByLoadConcurrently(t *testing.T) {
	p := pickerOf(t, 1, 2, 3)
	var loads [3]atomic.Int32
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			for h := range uint64(2_000) {
				i, err := p.PickBounded(h%2, 100, func(i int) int { return int(loads[i].Load()) })
				if assert.NoError(t, err) {
					loads[i].Add(1)
				}
			}
		})
	}
	wg.Wait()
	assert.InEpsilon(t, 4_000, loads[2].Load(), 0.05)
}

func ExamplePicker_PickLeastExcept() {
	backends := []split.Backend{{Name: "failed", Weight: 1}, {Name: "busy", Weight: 1}, {Name: "idle", Weight: 1}}
	picker, _ := split.New(backends, nil)
	inFlight, tried := []int{0, 9, 1}, []bool{true, false, false}

	i, err := picker.PickLeastExcept(func(i int) int { return inFlight[i] }, func(i int) bool { return tried[i] })
	fmt.Println(backends[i].Name, err)
	// Output: idle <nil>
}

func TestPickLeastExcept(t *testing.T) {
	skipFirst := func(i int) bool { return i == 0 }
	idle := func(int) int { return 0 }
	plain, p := pickerOf(t, 5, 3, 0, 1), pickerOf(t, 5, 3, 0, 1)
	for range 100 {
		require.Equal(t, index(plain.PickExcept(0, skipFirst)), index(p.PickLeastExcept(idle, skipFirst)))
	}

	// The most loaded backend never wins a comparison, and the others are drawn evenly.
	var picks [5]int
	p = pickerOf(t, 1, 1, 1, 1, 1)
	for range 6000 {
		picks[index(p.PickLeastExcept(func(i int) int { return i }, skipFirst))]++
	}
	assert.InDeltaSlice(t, []int{0, 3000, 2000, 1000, 0}, picks[:], 100)
	assert.Zero(t, picks[0]+picks[4])

	busy := func(int) int { return 7 }
	assert.Equal(t, 1, index(pickerOf(t, 1, 1).PickLeastExcept(busy, skipFirst)))
	assert.Equal(t, 0, index(pickerOf(t, 1, 0).PickLeastExcept(nil, nil)))
	assert.Zero(t, testing.AllocsPerRun(100, func() { p.PickLeastExcept(busy, skipFirst) }))

	_, err := pickerOf(t, 1, 0).PickLeastExcept(busy, skipFirst)
	assert.Equal(t, split.ErrExhausted, err)
	_, err = (*split.Picker)(nil).PickLeastExcept(busy, nil)
	assert.Equal(t, split.ErrNoBackend, err)
}

func TestPickLeastExceptGivesAnInvalidBackendItsShare(t *testing.T) {
	p, err := split.New([]split.Backend{{Name: "a", Weight: 1}, {Name: "b", Weight: 3}, {Name: "gone", Weight: 1, Invalid: true}}, nil)
	require.NoError(t, err)
	invalid := 0
	for range 1000 {
		_, err := p.PickLeastExcept(func(i int) int { return 2 - i }, func(i int) bool { return i == 0 })
		if err == split.ErrInvalidBackend {
			invalid++
		}
	}
	assert.InDelta(t, 250, invalid, 4)
}

func TestTheExampleCountsDownAfterABrokenResponse(t *testing.T) {
	var served [2]int
	proxy := func(i int) http.HandlerFunc {
		return func(_ http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/broken" {
				panic(http.ErrAbortHandler)
			}
			served[i]++
		}
	}
	handler := balanceByLoad(pickerOf(t, 1, 1), []http.Handler{proxy(0), proxy(1)})
	get := func(path string) { handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", path, nil)) }
	require.Panics(t, func() { get("/broken") })
	for range 100 {
		get("/")
	}
	assert.Equal(t, [2]int{50, 50}, served)
}
