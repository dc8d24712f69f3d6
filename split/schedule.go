package split

// This file computes one cycle of each Schedule, as a list of slots that each hold the backend of one pick.
//
// A backend's lag is its ideal number of picks minus its actual number, in fixed point with lagUnit as one
// pick (see plan.go). Each slot adds weight/total to every lag, and takes 1 from the lag of the backend that
// it holds. Both schedules keep the lags small, and must give each backend exactly as many slots as its
// weight, whatever the initial lags are, because the cycle is repeated.

import (
	"math"
	"math/bits"
)

// A turn is the next pick of one backend. A heap of turns yields the lowest quotient key/weight first. For
// tijdeman that quotient stands for a deadline. smoothWRR sets every weight to 1, and has keys of its own.
type turn struct {
	key      uint64
	weight   uint64
	received int64 // picks that the backend has received so far
	next     int32 // for tijdeman: the next backend released in the same slot, or -1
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
// This is earliest-deadline-first scheduling, with the constant d = 2n-2 from Tijdeman's theorem. A backend's
// next turn is released, which means that it may be taken, when the backend's lag reaches 1/d. The turn's
// deadline is when the lag reaches 1 - 1/d. Each slot goes to the released turn with the earliest deadline.
// In slots, counted from 1, the two times are:
//
//	release  = (received + 1/d - initial lag) · total/weight, rounded up
//	deadline = (received + 1 - 1/d - initial lag) · total/weight
//
// With the weights 3, 2 and 1 and no lags, the first turns are released in the slots 1, 1 and 2, and have
// the deadlines 1.5, 2.25 and 4.5. The cycle is 0 1 0 2 1 0.
func tijdeman(weights []int64, total int64, initialLags []int64) []int32 {
	n := len(weights)
	d := uint64(2*n - 2)
	turns := make([]turn, n)
	ready := make([]int32, 0, n)       // a heap of the backends whose turns have been released
	released := make([]int32, total+1) // per slot, the head of a list linked by turn.next, or -1
	for t := range released {
		released[t] = -1
	}
	// enqueue computes backend i's next turn. It adds the turn to ready if it is
	// released by slot t, and otherwise to the list for its slot.
	enqueue := func(i int32, t int64) {
		// Both formulas are multiplied by d·lagUnit to clear their fractions. The deadline is not converted to
		// slots: goesBefore divides the key by the weight, and the factor total is the same for all. The term
		// w·d·maxUrgentLag·lagUnit shifts all deadlines alike, so that an overdue one has no negative key.
		x := &turns[i]
		w := uint64(weights[i])
		x.key = (uint64(x.received+1)*d-1)*lagUnit + w*d*maxUrgentLag*lagUnit - uint64(min(initialLags[i], maxUrgentLag*lagUnit)*int64(d))
		x.weight = w
		// slot becomes the release. missing is the ideal number of picks that the backend must reach by then.
		slot := int64(0)
		if missing := int64((1+uint64(x.received)*d)*lagUnit) - initialLags[i]*int64(d); missing > 0 {
			hi, lo := bits.Mul64(uint64(total), uint64(missing))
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
		// Initial lags can leave a slot with no released turn. The clock then runs on to the next release.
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
// The lags of equal weights grow alike, so each weight has a heap of its backends,
// and a slot compares only the first of each heap.
func smoothWRR(weights []int64, total int64, initialLags []int64) []int32 {
	type group struct {
		weight int64
		heap   []int32
	}
	var groups []group
	groupOf := make(map[int64]int)
	// The heaps put the lowest key first, so a key is origin minus the backend's lag, in units of 1/total
	// picks. origin keeps it positive. A key omits the lag gained since the cycle began, which is the same
	// for all backends of one weight and is subtracted when the heaps are compared.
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
