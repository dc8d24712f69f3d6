package split

// This file orders the picks of one cycle so that each backend's picks are spread evenly. For the weights
// 3, 2 and 1, a cycle has six slots, which hold the backends 0 1 0 2 1 0 rather than 0 0 0 1 1 2. There are
// two algorithms, tijdeman and smoothWRR. In both, total is the sum of the weights.
//
// Both keep the lags small. A backend's lag is its ideal number of picks minus its actual number, so after
// the first slot above the lags are -1/2, 1/3 and 1/6. They are stored in fixed point, with lagUnit as one
// pick. Earlier weights may have left initial lags. Those change only the order of the slots: the cycle is
// repeated, so each backend must still get exactly as many slots as its weight.

import (
	"math"
	"math/bits"
)

// A turn is the next pick of one backend. Both algorithms have one turn for each backend, and keep the
// backends in heaps that yield the lowest key/weight first. Each algorithm explains its own keys.
type turn struct {
	key      uint64
	weight   uint64 // always 1 in smoothWRR
	received int64  // picks that the backend has received so far
	next     int32  // for tijdeman: the next backend released in the same slot, or -1
}

// goesBefore reports whether turn a has a lower key/weight than turn b, by cross-multiplying in 128 bits.
// Ties go to the lower index.
func goesBefore(turns []turn, a, b int32) bool {
	x, y := &turns[a], &turns[b]
	xh, xl := bits.Mul64(x.key, y.weight)
	yh, yl := bits.Mul64(y.key, x.weight)
	if xh != yh {
		return xh < yh
	}
	if xl != yl {
		return xl < yl
	}
	return a < b
}

// maxUrgentLag caps the initial lag, in picks, that counts towards a deadline. That limits how far a
// deadline can lie in the past, so that a fixed shift makes every deadline positive.
const maxUrgentLag = 4

// tijdeman returns a cycle of total slots, of which backend i gets exactly weights[i]. It requires n ≥ 2
// backends and total ≤ maxTable.
//
// Tijdeman's theorem says that lags which start at 0 can be kept within ±(1 - 1/d), where d = 2n-2. For that,
// each turn has a window. It opens at the release, when the backend's lag has grown to 1/d: an earlier pick
// would put the backend too far ahead. It closes at the deadline, when the lag has grown to 1 - 1/d. Each
// slot goes to the released turn with the earliest deadline. In slots, counted from 1:
//
//	release  = (received + 1/d - initial lag) · total/weight, rounded up
//	deadline = (received + 1 - 1/d - initial lag) · total/weight
//
// With the weights 3, 2 and 1, the first turns have the windows 1 to 1.5, 1 to 2.25 and 2 to 4.5.
func tijdeman(weights []int64, total int64, initialLags []int64) []int32 {
	n := len(weights)
	d := uint64(2*n - 2)
	turns := make([]turn, n)
	ready := make([]int32, 0, n)      // a heap of the backends whose turns have been released
	waiting := make([]int32, total+1) // by slot: the backends released then, linked by turn.next; -1 ends a list
	for t := range waiting {
		waiting[t] = -1
	}
	// enqueue computes the window of backend i's next turn. The backend joins ready if the turn is released
	// by slot t, and otherwise waits for its release.
	enqueue := func(i int32, t int64) {
		// The deadline: key = (received + 1 - 1/d - initial lag + weight·maxUrgentLag)·d·lagUnit, so key/weight sorts
		// as the deadlines do. The last term keeps an overdue key positive, and d·lagUnit clears the fractions.
		x := &turns[i]
		w := uint64(weights[i])
		x.key = (uint64(x.received+1)*d-1)*lagUnit + w*d*maxUrgentLag*lagUnit - uint64(min(initialLags[i], maxUrgentLag*lagUnit)*int64(d))
		x.weight = w
		// The release, which is 0 for a turn that is released from the start.
		// idealPicks is (received + 1/d - initial lag)·d·lagUnit.
		slot := int64(0)
		if idealPicks := int64((1+uint64(x.received)*d)*lagUnit) - initialLags[i]*int64(d); idealPicks > 0 {
			hi, lo := bits.Mul64(uint64(total), uint64(idealPicks))
			q, r := bits.Div64(hi, lo, w*d*lagUnit)
			slot = int64(q)
			if r != 0 {
				slot++
			}
			slot = min(slot, total) // even a backend that is far ahead must get its slots within this cycle
		}
		if slot <= t {
			ready = pushTurn(turns, ready, i)
			return
		}
		x.next = waiting[slot]
		waiting[slot] = i
	}
	for i := range turns {
		enqueue(int32(i), 0)
	}

	slots := make([]int32, total)
	clock := int64(0) // turns released up to this slot have been moved to ready
	for t := range slots {
		// Release the turns of this slot. If initial lags leave none ready, run on to the next release.
		for clock <= int64(t) || len(ready) == 0 {
			clock++
			for i := waiting[clock]; i >= 0; {
				next := turns[i].next
				ready = pushTurn(turns, ready, i)
				i = next
			}
		}
		// Give the slot to the earliest deadline.
		var i int32
		i, ready = popTurn(turns, ready)
		slots[t] = i
		turns[i].received++
		if turns[i].received < weights[i] {
			enqueue(i, min(clock, total))
		}
	}
	return slots
}

// pushTurn adds backend i to ready, a binary heap ordered by goesBefore.
func pushTurn(turns []turn, ready []int32, i int32) []int32 {
	ready = append(ready, i)
	at := len(ready) - 1
	for at > 0 {
		parent := (at - 1) / 2
		if !goesBefore(turns, i, ready[parent]) {
			break
		}
		ready[at] = ready[parent]
		at = parent
	}
	ready[at] = i
	return ready
}

// popTurn removes the backend that is due first, and returns it with the remaining heap.
func popTurn(turns []turn, ready []int32) (int32, []int32) {
	top := ready[0]
	last := ready[len(ready)-1]
	ready = ready[:len(ready)-1]
	if len(ready) == 0 {
		return top, ready
	}
	at := 0
	for {
		child := 2*at + 1
		if child >= len(ready) {
			break
		}
		if child+1 < len(ready) && goesBefore(turns, ready[child+1], ready[child]) {
			child++
		}
		if !goesBefore(turns, ready[child], last) {
			break
		}
		ready[at] = ready[child]
		at = child
	}
	ready[at] = last
	return top, ready
}

// smoothWRR returns one cycle of nginx's smooth weighted round robin. Each slot
// goes to the largest lag, with ties going to the lower index. Backend i gets
// exactly weights[i] slots.
//
// Searching all backends for each slot would be slow. The lags of equal weights grow alike, so the backends
// of one weight form a group with a heap, and a slot compares only the first backend of each group.
func smoothWRR(weights []int64, total int64, initialLags []int64) []int32 {
	type group struct {
		weight int64
		heap   []int32
	}
	var groups []group
	groupOf := make(map[int64]int)
	// The largest lag must have the lowest key, so a key is origin minus the lag, in units of 1/total picks.
	// origin keeps it positive. In these units, each slot adds the backend's weight to its lag. That growth is
	// left out of the stored keys, and applied only when groups are compared.
	const origin = math.MaxInt64 / 2
	turns := make([]turn, len(weights))
	for i, w := range weights {
		g, ok := groupOf[w]
		if !ok {
			g, groupOf[w] = len(groups), len(groups)
			groups = append(groups, group{weight: w})
		}
		turns[i] = turn{key: uint64(origin - mulDiv(uint64(total), initialLags[i], lagUnit)), weight: 1}
		groups[g].heap = pushTurn(turns, groups[g].heap, int32(i))
	}
	slots := make([]int32, total)
	for t := range slots {
		var best *group
		var bestKey int64
		for g := range groups {
			if heap := groups[g].heap; len(heap) > 0 {
				key := int64(turns[heap[0]].key) - int64(t+1)*groups[g].weight
				if best == nil || key < bestKey || key == bestKey && heap[0] < best.heap[0] {
					best, bestKey = &groups[g], key
				}
			}
		}
		slots[t], best.heap = popTurn(turns, best.heap)
		x := &turns[slots[t]]
		x.key += uint64(total) // the lag falls by one pick
		x.received++
		if x.received < best.weight {
			best.heap = pushTurn(turns, best.heap, slots[t])
		}
	}
	return slots
}
