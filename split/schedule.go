package split

// This file computes one cycle of each Schedule.

import (
	"math"
	"math/bits"
)

// A turn is the next pick of one backend in Tijdeman's schedule.
type turn struct {
	due    uint64 // the deadline is due/weight
	weight uint64
	done   int64 // picks that the backend has received so far
	next   int32 // next backend released in the same slot, or -1
}

// dueBefore reports whether turn a has an earlier deadline than turn b. Ties go
// to the lower index.
func dueBefore(turns []turn, a, b int32) bool {
	x, y := &turns[a], &turns[b]
	xh, xl := bits.Mul64(x.due, y.weight)
	yh, yl := bits.Mul64(y.due, x.weight)
	if xh != yh {
		return xh < yh
	}
	if xl != yl {
		return xl < yl
	}
	return a < b
}

// maxUrgentLag caps the initial lag, in picks, that counts towards a deadline.
const maxUrgentLag = 4

// tijdeman returns a cycle of total slots, of which backend i gets exactly
// weights[i], starting from lag[i]. It requires n ≥ 2 backends and
// total ≤ maxTable.
//
// This is earliest-deadline-first scheduling. With d = 2n-2, a backend's next
// turn is released when its lag reaches 1/d, and is due when waiting would
// raise the lag above 1 - 1/d. Each slot goes to the released turn that is due
// first. Initial lags can leave a slot with no released turn, in which case the
// clock skips to the next release.
func tijdeman(weights []int64, total int64, lag []int64) []int32 {
	n := len(weights)
	d := uint64(2*n - 2)
	turns := make([]turn, n)
	ready := make([]int32, 0, n)
	released := make([]int32, total+1) // per slot, the head of a list linked by turn.next, or -1
	for t := range released {
		released[t] = -1
	}
	// enqueue computes backend i's next turn. It adds the turn to ready if it is
	// released by slot t, and otherwise to the list for its slot.
	enqueue := func(i int32, t int64) {
		// A deadline is a slot number scaled by d·lagUnit/total. Adding
		// maxUrgentLag·d·lagUnit keeps an overdue one from being negative.
		x := &turns[i]
		w := uint64(weights[i])
		x.due = (uint64(x.done+1)*d-1)*lagUnit + w*d*maxUrgentLag*lagUnit - uint64(min(lag[i], maxUrgentLag*lagUnit)*int64(d))
		x.weight = w
		slot := int64(0)
		if rest := int64((1+uint64(x.done)*d)*lagUnit) - lag[i]*int64(d); rest > 0 {
			hi, lo := bits.Mul64(uint64(total), uint64(rest))
			q, r := bits.Div64(hi, lo, w*d*lagUnit)
			slot = int64(q)
			if r != 0 {
				slot++
			}
			slot = min(slot, total)
		}
		if slot <= t {
			ready = pushTurn(turns, ready, i)
			return
		}
		x.next = released[slot]
		released[slot] = i
	}
	for i := range turns {
		enqueue(int32(i), 0)
	}

	slots := make([]int32, total)
	clock := int64(0) // turns released up to this slot have been moved to ready
	for t := range slots {
		for clock <= int64(t) || len(ready) == 0 {
			clock++
			for i := released[clock]; i >= 0; {
				next := turns[i].next
				ready = pushTurn(turns, ready, i)
				i = next
			}
		}
		var i int32
		i, ready = popTurn(turns, ready)
		slots[t] = i
		turns[i].done++
		if turns[i].done < weights[i] {
			enqueue(i, min(clock, total))
		}
	}
	return slots
}

// pushTurn adds backend i to ready, a binary heap ordered by dueBefore.
func pushTurn(turns []turn, ready []int32, i int32) []int32 {
	ready = append(ready, i)
	at := len(ready) - 1
	for at > 0 {
		parent := (at - 1) / 2
		if !dueBefore(turns, i, ready[parent]) {
			break
		}
		ready[at] = ready[parent]
		at = parent
	}
	ready[at] = i
	return ready
}

// popTurn removes the backend that is due first, and returns it with the
// remaining heap.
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
		if child+1 < len(ready) && dueBefore(turns, ready[child+1], ready[child]) {
			child++
		}
		if !dueBefore(turns, ready[child], last) {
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
// The lags of equal weights grow alike, so each weight has a heap of its backends,
// and a slot compares only the first of each heap.
func smoothWRR(weights []int64, total int64, lag []int64) []int32 {
	type group struct {
		weight int64
		heap   []int32
	}
	var groups []group
	groupOf := make(map[int64]int)
	// The heaps put the smallest turn.due first, so due holds origin minus the backend's lag, in
	// units of 1/total picks. It omits the lag gained since slot 0, which is the same for all
	// backends of one weight and is applied when the heaps are compared.
	const origin = math.MaxInt64 / 2
	turns := make([]turn, len(weights))
	for i, w := range weights {
		g, ok := groupOf[w]
		if !ok {
			g, groupOf[w] = len(groups), len(groups)
			groups = append(groups, group{weight: w})
		}
		turns[i] = turn{due: uint64(origin - mulDiv(uint64(total), lag[i], lagUnit)), weight: 1}
		groups[g].heap = pushTurn(turns, groups[g].heap, int32(i))
	}
	slots := make([]int32, total)
	for t := range slots {
		var best *group
		var earliest int64
		for g := range groups {
			if heap := groups[g].heap; len(heap) > 0 {
				due := int64(turns[heap[0]].due) - int64(t+1)*groups[g].weight
				if best == nil || due < earliest || due == earliest && heap[0] < best.heap[0] {
					best, earliest = &groups[g], due
				}
			}
		}
		slots[t], best.heap = popTurn(turns, best.heap)
		x := &turns[slots[t]]
		x.due += uint64(total)
		x.done++
		if x.done < best.weight {
			best.heap = pushTurn(turns, best.heap, slots[t])
		}
	}
	return slots
}
