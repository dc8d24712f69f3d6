package split

// A plan says which backend gets each pick. newPlan builds one, and backendAt reads it. With fixed weights
// the picks repeat in a cycle: for the weights 3 and 1 it has four picks, of which the first backend gets
// three. A short cycle is stored as a table (schedule.go), and a long one is computed by a tree (tree.go).
//
// When the weights change, the new plan makes up for what the old one still owes. A backend's lag is its
// ideal number of picks minus its actual number. After one pick of the cycle above, the lags are -1/4 and
// +1/4: the first backend is ahead, and the second is behind. A whole cycle changes no lag. So a plan that
// inherits lags begins with single catch-up picks, and then batches of picks called stages (catchup.go).
//
// A member is any backend of the caller's list, and it is active if its weight is positive.

import (
	"cmp"
	"math/bits"
	"slices"
)

// maxTable is the longest cycle that is stored as a table. It also limits the
// number of backends, because a table holds 16-bit indexes.
const maxTable = 1 << 16

// maxSmoothSteps limits the work of building a SmoothWRR table, which is at most
// the cycle length times the number of backends.
const maxSmoothSteps = 1 << 24

// A kind is the representation of a plan.
type kind int8

const (
	kindNone  kind = iota // no active backend
	kindOne               // a single active backend
	kindEqual             // round robin over equal weights
	kindTable             // one precomputed cycle
	kindTree              // a longer cycle, computed from the pick number
)

func (k kind) String() string {
	return [...]string{"none", "one", "equal", "table", "tree"}[k]
}

// A plan maps a pick number, counted from 0, to the index of a backend. The catch-up picks come first, then the
// stages, and then the cycle repeats forever. A plan is immutable.
type plan struct {
	kind        kind
	table       []uint16 // one cycle, for kindTable and for a kindEqual within maxTable
	tableLen    divisor  // len(table)
	order       []int32  // one cycle, for kindOne and for a longer kindEqual
	tree        tree     // one cycle, for kindTree
	catchUp     []int32  // picks that reduce the lags inherited through Picker.With
	stages      []tree   // reduce those lags further; stage s has len(catchUp)<<s picks
	cycle       uint64   // length of the cycle
	initialLags []int64  // each backend's lag before pick 0; nil means all zero
}

// Lags are fixed-point numbers, and lagUnit is a lag of one pick.
const (
	lagBits = 30
	lagUnit = 1 << lagBits
)

// newPlan returns the plan for members. s chooses the algorithm that fills a table. memberLags holds the
// initial lags, or is nil for a fresh start. If those of the active members do not sum to 0, because inactive
// or removed backends have the rest, the difference is spread equally over the active members.
//
// The algorithms see only the active members: their position j stands for members[active[j]]. The finished
// plan holds indexes of members.
func newPlan(s Schedule, members []member, memberLags []int64) plan {
	active := activeIndexes(members)
	p := plan{initialLags: memberLags}
	if len(active) == 0 {
		return p
	}
	weights, total := reducedWeights(members, active)
	p.cycle = uint64(total)
	if len(active) == 1 {
		p.kind, p.order = kindOne, active
		return p
	}

	fitsTable := total <= maxTable && len(members) <= maxTable
	n := int64(len(active))
	// Equal weights need no tree. Other weights do if their table would be too long, or too slow to build.
	needsTree := total > n && (!fitsTable || s == SmoothWRR && n*total > maxSmoothSteps)
	// Plan the picks before the cycle. lags is indexed like active. planCatchUp, planStages and balanceLags
	// each change it in place, so that it ends up with the lags from which the cycle starts.
	lags := make([]int64, n)
	if memberLags != nil {
		for j, i := range active {
			lags[j] = memberLags[i]
		}
		picks := catchUpPicks
		if needsTree { // a tree gets more catch-up picks, as far as their cost allows
			picks = max(picks, min(catchUpPicksTree, maxCatchUpSteps/len(active)))
		}
		p.catchUp = planCatchUp(weights, total, lags, picks)
		p.stages = planStages(active, weights, total, lags, uint64(picks))
	}
	// Plan the cycle.
	switch {
	case total == n: // every reduced weight is 1
		p.kind = kindEqual
		p.order = sortedByLag(active, lags)
		if fitsTable {
			p.setTable(p.order)
		}
	case needsTree:
		p.kind = kindTree
		p.tree = tree{newTree(weights), active}
		if memberLags != nil {
			balanceLags(p.tree.nodes, lags)
			applyLags(p.tree.nodes, lags)
		}
	default:
		p.kind = kindTable
		if memberLags != nil {
			// This tree makes no picks. balanceLags needs it to group the backends.
			balanceLags(newTree(weights), lags)
		}
		var slots []int32
		if s == SmoothWRR {
			slots = smoothWRR(weights, total, lags)
		} else {
			slots = tijdeman(weights, total, lags)
		}
		for t, j := range slots {
			slots[t] = active[j]
		}
		p.setTable(slots)
	}
	// Of all the parts, only the catch-up picks still hold positions in active.
	for t, j := range p.catchUp {
		p.catchUp[t] = active[j]
	}
	return p
}

// setTable stores one cycle of backend indexes as p.table, which replaces p.order.
func (p *plan) setTable(slots []int32) {
	p.table = make([]uint16, len(slots))
	for t, i := range slots {
		p.table[t] = uint16(i)
	}
	p.tableLen = newDivisor(uint64(len(slots)))
	p.order = nil
}

// A divisor computes remainders by multiplying with a precomputed reciprocal,
// because a 64-bit division makes Pick take half as long again on some processors.
type divisor struct {
	n, magic uint64
	shift    uint8
}

// newDivisor returns the divisor for n ≥ 2. magic is 2^(64+shift)/n, rounded up. For t < 2^63, the integer part
// of t·magic/2^(64+shift) is the exact quotient, because rounding adds at most
// t/2^(64+shift) < 1/2^(shift+1) ≤ 1/n.
func newDivisor(n uint64) divisor {
	shift := bits.Len64(n-1) - 1
	magic, rest := bits.Div64(1<<shift, 0, n)
	if rest > 0 {
		magic++
	}
	return divisor{n, magic, uint8(shift)}
}

// mod returns t modulo n, for t below 2^63. The &63 spares the compiler a test for an oversized shift.
func (d *divisor) mod(t uint64) uint64 {
	q, _ := bits.Mul64(t, d.magic)
	return t - q>>(d.shift&63)*d.n
}

// activeIndexes returns the indexes of the members of positive weight.
func activeIndexes(members []member) []int32 {
	var active []int32
	for i, m := range members {
		if m.weight > 0 {
			active = append(active, int32(i))
		}
	}
	return active
}

// sortedByLag returns a copy of active in order of decreasing lag. lags is indexed like active.
func sortedByLag(active []int32, lags []int64) []int32 {
	turns := make([]int, len(active))
	for j := range turns {
		turns[j] = j
	}
	slices.SortStableFunc(turns, func(a, b int) int { return cmp.Compare(lags[b], lags[a]) })
	order := make([]int32, len(active))
	for t, j := range turns {
		order[t] = active[j]
	}
	return order
}

// reducedWeights returns the weights of the active members divided by their greatest common divisor, and their
// sum.
func reducedWeights(members []member, active []int32) (weights []int64, total int64) {
	var gcd int64
	for _, i := range active {
		for a := int64(members[i].weight); a != 0; {
			gcd, a = a, gcd%a
		}
	}
	weights = make([]int64, len(active))
	for j, i := range active {
		weights[j] = int64(members[i].weight) / gcd
		total += weights[j]
	}
	return weights, total
}

// cycleStart returns the number of the first pick of the cycle. Each stage is as long as all that precedes
// it, so 64 catch-up picks and two stages, of 64 and 128 picks, put the start at 256.
func (p *plan) cycleStart() uint64 { return uint64(len(p.catchUp)) << len(p.stages) }

// backendAt returns the backend for pick t. p.kind must not be kindNone.
func (p *plan) backendAt(t uint64) int {
	first, start := uint64(len(p.catchUp)), p.cycleStart()
	switch {
	case t < first:
		return int(p.catchUp[t])
	case t < start:
		s := bits.Len64(t/first) - 1 // stage s begins at pick first<<s
		return p.stages[s].backendAt(t - first<<s)
	case p.table != nil:
		return int(p.table[p.tableLen.mod(t-start)])
	case p.kind == kindTree:
		return p.tree.backendAt(t - start)
	}
	return int(p.order[(t-start)%p.cycle])
}

// lagsAfter returns each member's lag after t picks. The plan for the next weights starts from those.
func (p *plan) lagsAfter(members []member, t uint64) []int64 {
	lags := make([]int64, len(members))
	copy(lags, p.initialLags)
	if p.kind <= kindOne { // no picks, or all for one backend, as is ideal
		return lags
	}
	start := p.cycleStart()
	// Skip whole cycles, which change no lag. A tree is an exception: its nodes may clamp the first picks.
	if t > start && p.kind != kindTree {
		t = start + (t-start)%p.cycle
	}
	counts := p.countPicks(len(members), t)
	active := activeIndexes(members)
	weights, _ := reducedWeights(members, active)
	for j, i := range active {
		whole, fraction := share(t, uint64(weights[j]), p.cycle)
		lags[i] += int64(whole-counts[i])*lagUnit + fraction
	}
	return lags
}

// countPicks returns how many of the first t picks go to each of n backends.
func (p *plan) countPicks(n int, t uint64) []uint64 {
	counts := make([]uint64, n)
	done := min(t, uint64(len(p.catchUp)))
	for _, i := range p.catchUp[:done] {
		counts[i]++
	}
	for s := 0; s < len(p.stages) && done < t; s++ {
		picks := min(done, t-done) // a whole stage has as many picks as are done before it
		p.stages[s].countPicks(picks, counts)
		done += picks
	}
	if p.kind == kindTree {
		p.tree.countPicks(t-done, counts)
		return counts
	}
	for ; done < t; done++ {
		counts[p.backendAt(done)]++
	}
	return counts
}

// share returns picks·weight/total, as whole picks and a fraction of which lagUnit is one pick.
func share(picks, weight, total uint64) (whole uint64, fraction int64) {
	hi, lo := bits.Mul64(picks, weight)
	whole, rest := bits.Div64(hi, lo, total)
	return whole, mulDiv(lagUnit, int64(rest), total)
}

// mulDiv returns a·b/c, rounded down, using a 128-bit product. The result must fit in an int64.
func mulDiv(a uint64, b int64, c uint64) int64 {
	if b < 0 {
		hi, lo := bits.Mul64(a, uint64(-b))
		q, r := bits.Div64(hi, lo, c)
		if r != 0 {
			q++
		}
		return -int64(q)
	}
	hi, lo := bits.Mul64(a, uint64(b))
	q, _ := bits.Div64(hi, lo, c)
	return int64(q)
}
