package grpc

// The picks by load are all measured here, because their only peer is grpc-go's least_request.

import (
	"encoding/json"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc/balancer"
	"google.golang.org/grpc/balancer/leastrequest"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/split"
)

// A pool has four requests in progress for each backend. step ends the one in a slot, starts
// another in its place, and returns the backend of that.
type pool func(tb testing.TB, backends int) (step func(slot int) int)

const requestsEach = 4

var pools = []struct {
	name string
	new  pool
}{
	{"readdress", counted(func(p *split.Picker, _ int, load func(int) int) (int, error) { return p.PickLeast(load) })},
	{"grpc-least-request", leastRequest},
	{"mutex-scan", scan},
	{"readdress-bounded", counted(func(p *split.Picker, slot int, load func(int) int) (int, error) {
		return p.PickBounded(uint64(slot+1), 125, load)
	})},
	{"readdress-hash", counted(func(p *split.Picker, slot int, _ func(int) int) (int, error) { return p.PickHash(uint64(slot + 1)) })},
}

func counted(pick func(p *split.Picker, slot int, load func(int) int) (int, error)) pool {
	return func(tb testing.TB, n int) func(int) int {
		p, err := split.New(slices.Repeat([]split.Backend{{Weight: 1}}, n), nil)
		if err != nil {
			tb.Fatal(err)
		}
		loads, slots := make([]atomic.Int32, n+1), slices.Repeat([]int{n}, requestsEach*n)
		load := func(i int) int { return int(loads[i].Load()) }
		return func(slot int) int {
			loads[slots[slot]].Add(-1)
			slots[slot], _ = pick(p, slot, load)
			loads[slots[slot]].Add(1)
			return slots[slot]
		}
	}
}

func scan(_ testing.TB, n int) func(int) int {
	var mu sync.Mutex
	loads, slots := make([]int, n+1), slices.Repeat([]int{n}, requestsEach*n)
	return func(slot int) (best int) {
		mu.Lock()
		loads[slots[slot]]--
		mu.Unlock()
		mu.Lock()
		defer mu.Unlock()
		for i := range n {
			if loads[i] < loads[best] {
				best = i
			}
		}
		loads[best]++
		slots[slot] = best
		return best
	}
}

func leastRequest(tb testing.TB, n int) func(int) int {
	cc, _ := connect(tb, leastrequest.Name, json.RawMessage(`{"choiceCount": 2}`), n)
	slots := make([]func(balancer.DoneInfo), requestsEach*n)
	return func(slot int) int {
		if slots[slot] != nil {
			slots[slot](balancer.DoneInfo{})
		}
		result, err := cc.picker.Pick(balancer.PickInfo{})
		if err != nil {
			tb.Fatal(err)
		}
		slots[slot] = result.Done
		return result.SubConn.(*subConn).index
	}
}

func TestPickByLoad(t *testing.T) {
	const n = 16
	for _, p := range pools[:len(pools)-1] {
		step, loads := p.new(t, n), make([]int, n)
		for slot := range requestsEach * n {
			loads[step(slot)]++
		}
		if slices.Max(loads) > 2*requestsEach {
			t.Errorf("%s: loads %v", p.name, loads)
		}
	}
}

func BenchmarkPickByLoad(b *testing.B) {
	for _, n := range []int{3, 16, 256} {
		for _, p := range pools {
			measure.Run(b, measure.Name("backends", strconv.Itoa(n), "by", p.name), func(tb testing.TB) measure.Loop {
				step, slot := p.new(tb, n), 0
				return func(times int) {
					for range times {
						measure.Sink, slot = step(slot), slot+1
						if slot == requestsEach*n {
							slot = 0
						}
					}
				}
			})
		}
	}
}
