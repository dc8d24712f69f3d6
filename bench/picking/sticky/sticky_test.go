// Package sticky compares picks of a backend by key: PickHash, the rendezvous hash that go-redis
// uses, and Cilium's Maglev table.
package sticky

import (
	"context"
	"net/netip"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/cespare/xxhash/v2"
	clustermesh "github.com/cilium/cilium/pkg/clustermesh/types"
	"github.com/cilium/cilium/pkg/loadbalancer"
	"github.com/cilium/cilium/pkg/maglev"
	"github.com/dgryski/go-rendezvous"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/split"
)

// A peer builds a function from a key to the name of a backend. Hashing the key is part of that.
type peer struct {
	name     string
	weighted bool
	new      func(tb testing.TB, backends []split.Backend) func(key string) string
}

var peers = []peer{
	{"readdress", true, newPicker},
	{"readdress-table", true, newTable},
	{"go-rendezvous", false, newRendezvous},
	{"cilium-maglev", true, newMaglev},
}

func newPicker(tb testing.TB, backends []split.Backend) func(string) string {
	p, err := split.New(backends, nil)
	if err != nil {
		tb.Fatal(err)
	}
	return func(key string) string {
		i, _ := p.PickHash(split.Hash(key))
		return backends[i].Name
	}
}

// newTable fills slots as the example of PickHash does.
func newTable(tb testing.TB, backends []split.Backend) func(string) string {
	p, err := split.New(backends, nil)
	if err != nil {
		tb.Fatal(err)
	}
	const slots = 16_384
	table := make([]string, slots)
	for slot := range uint64(slots) {
		i, _ := p.PickHash(slot + 1)
		table[slot] = backends[i].Name
	}
	return func(key string) string { return table[split.Hash(key)%slots] }
}

func newRendezvous(_ testing.TB, backends []split.Backend) func(string) string {
	names := make([]string, len(backends))
	for i, b := range backends {
		names[i] = b.Name
	}
	return rendezvous.New(names, xxhash.Sum64String).Lookup
}

// maglevBuilder keeps its workers and its memory from one table to the next, as it does in Cilium.
var maglevBuilder = sync.OnceValues(func() (*maglev.Maglev, error) {
	builder := &maglev.Maglev{Config: maglev.DefaultConfig}
	return builder, builder.Start(context.Background())
})

// newMaglev builds a table of Cilium's default size. Cilium reads it in the kernel, so the lookup is ours.
func newMaglev(tb testing.TB, backends []split.Backend) func(string) string {
	infos := make([]maglev.BackendInfo, len(backends))
	for i, b := range backends {
		address := clustermesh.AddrClusterFrom(netip.MustParseAddr(b.Name), 0)
		infos[i] = maglev.BackendInfo{
			ID:     loadbalancer.BackendID(i),
			Addr:   loadbalancer.NewL3n4Addr(loadbalancer.TCP, address, 80, loadbalancer.ScopeExternal),
			Weight: uint16(b.Weight),
		}
	}
	builder, err := maglevBuilder()
	if err != nil {
		tb.Fatal(err)
	}
	table := builder.GetLookupTable(slices.Values(infos))
	return func(key string) string { return backends[table[xxhash.Sum64String(key)%maglev.DefaultTableSize]].Name }
}

var sizes = []int{3, 16, 256, 2000}

// pods returns n backends of equal weight.
func pods(n int) []split.Backend {
	backends := make([]split.Backend, n)
	for i := range backends {
		backends[i] = split.Backend{Name: netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)}).String(), Weight: 100}
	}
	return backends
}

var keys = func() []string {
	list := make([]string, 1<<16)
	for i := range list {
		list[i] = "user-" + strconv.Itoa(i)
	}
	return list
}()

func BenchmarkSticky(b *testing.B) { benchPicks(b, pods) }

func BenchmarkStickyWeights(b *testing.B) {
	benchPicks(b, func(n int) []split.Backend {
		backends := pods(n)
		for i := range backends {
			backends[i].Weight = uint32(1 + i*61%100)
		}
		return backends
	})
}

func benchPicks(b *testing.B, backendsOf func(n int) []split.Backend) {
	for _, n := range sizes {
		for _, p := range peers {
			measure.Run(b, measure.Name("backends", strconv.Itoa(n), "by", p.name), func(tb testing.TB) measure.Loop {
				pick := p.new(tb, backendsOf(n))
				return func(times int) {
					for i := range times {
						measure.Sink += len(pick(keys[i%len(keys)]))
					}
				}
			})
		}
	}
}

func BenchmarkBuildSticky(b *testing.B) {
	for _, n := range sizes {
		for _, p := range peers {
			measure.Run(b, measure.Name("backends", strconv.Itoa(n), "by", p.name), func(testing.TB) measure.Loop {
				backends := pods(n)
				return func(times int) {
					for range times {
						p.new(b, backends)
					}
				}
			})
		}
	}
}

// A change happens to the backend in the middle of a list.
type change struct {
	name        string
	needsWeight bool
	apply       func(backends []split.Backend) []split.Backend
	least       func(n float64) float64 // the share of the keys that has to move
}

var changes = []change{
	{
		name:  "a-backend-leaves",
		apply: func(list []split.Backend) []split.Backend { return slices.Delete(list, len(list)/2, len(list)/2+1) },
		least: func(n float64) float64 { return 1 / n },
	},
	{
		name:        "a-weight-doubles",
		needsWeight: true,
		apply: func(list []split.Backend) []split.Backend {
			list[len(list)/2].Weight *= 2
			return list
		},
		least: func(n float64) float64 { return 2/(n+1) - 1/n },
	},
}

// moved returns the share of the keys that a change among n backends sends elsewhere.
func moved(tb testing.TB, p peer, c change, n int) float64 {
	before, after := p.new(tb, pods(n)), p.new(tb, c.apply(pods(n)))
	count := 0
	for _, key := range keys {
		if before(key) != after(key) {
			count++
		}
	}
	return float64(count) / float64(len(keys))
}

// BenchmarkMoved reports the percentage of the keys that move, and no time.
func BenchmarkMoved(b *testing.B) {
	report := func(c change, n int, by string, share func(tb testing.TB) float64) {
		percent := -1.0
		b.Run(measure.Name("change", c.name, "backends", strconv.Itoa(n), "by", by), func(b *testing.B) {
			if percent < 0 {
				percent = 100 * share(b)
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(percent, "moved-%")
		})
	}
	for _, c := range changes {
		for _, n := range sizes[:3] {
			report(c, n, "floor", func(testing.TB) float64 { return c.least(float64(n)) })
			for _, p := range peers {
				if p.weighted || !c.needsWeight {
					report(c, n, p.name, func(tb testing.TB) float64 { return moved(tb, p, c, n) })
				}
			}
		}
	}
}

func TestPeersPickByWeight(t *testing.T) {
	for _, p := range peers {
		backends, want := pods(4), []float64{.25, .25, .25, .25}
		if p.weighted {
			backends[0].Weight, want = 200, []float64{.4, .2, .2, .2}
		}
		pick, counts := p.new(t, backends), map[string]float64{}
		for _, key := range keys {
			counts[pick(key)]++
		}
		for i, b := range backends {
			if share := counts[b.Name] / float64(len(keys)); share < want[i]-.01 || share > want[i]+.01 {
				t.Errorf("%s: %s has the share %.3f, want %.2f", p.name, b.Name, share, want[i])
			}
		}
	}
}

func TestPickHashMovesTheLeast(t *testing.T) {
	for _, c := range changes {
		if got, least := moved(t, peers[0], c, 16), c.least(16); got < .95*least || got > 1.05*least {
			t.Errorf("%s: %.4f of the keys move, want %.4f", c.name, got, least)
		}
	}
}
