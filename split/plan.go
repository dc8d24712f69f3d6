package split

// This file chooses how to represent the order of picks for a set of weights.
//
// A backend's lag is its ideal number of picks minus its actual number. A
// backend with a positive lag is behind, and one with a negative lag is ahead.
// With the weights 3 and 1, for example, the first pick goes to the first
// backend and leaves the lags -1/4 and +1/4. A backend is active if its weight
// is positive.

import (
	"cmp"
	"math/bits"
	"slices"
)

// maxTable is the longest cycle that is stored as a table. It also limits the
// number of backends, because a table holds 16-bit indexes.
const maxTable = 1 << 16

// maxSmoothSteps limits the work of building a SmoothWRR table, which is the
// cycle length times the number of backends.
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

// A plan maps a pick number, counted from 0, to the index of a backend. The
// catch-up picks come first, and then the cycle repeats forever. A plan is
// immutable.
type plan struct {
	kind        kind
	table       []uint16 // one cycle, for kindTable and for a kindEqual within maxTable
	tableLen    divisor  // len(table)
	order       []int32  // if table is nil: one cycle, or for kindTree the backend of each leaf
	nodes       []node   // for kindTree; the root is last
	catchUp     []int32  // picks that reduce the lags inherited through Picker.With
	cycle       uint64   // length of the cycle
	initialLags []int64  // each backend's lag before pick 0; nil means all zero
}

// lagUnit is a lag of one pick. Lags are fixed-point numbers.
const lagUnit = 1 << 30

// newPlan returns the plan for members. lag holds their initial lags, or is nil
// for a fresh start. The lags of the active members need not sum to 0, because
// inactive and removed backends account for the rest. That remainder is spread
// equally over the active members.
func newPlan(s Schedule, members []member, lag []int64) plan {
	active := activeIndexes(members)
	p := plan{order: slices.Clone(active), initialLags: lag}
	if len(active) == 0 {
		return p
	}
	weights, total := reducedWeights(members, active)
	p.cycle = uint64(total)
	if len(active) == 1 {
		p.kind = kindOne
		return p
	}

	fitsTable := total <= maxTable && len(members) <= maxTable
	n := int64(len(active))
	needsTree := total > n && (!fitsTable || s == SmoothWRR && n*total > maxSmoothSteps)
	lags := make([]int64, n)
	if lag != nil {
		for j, i := range active {
			lags[j] = lag[i]
		}
		picks := catchUpPicks
		if needsTree {
			picks = max(picks, min(catchUpPicksTree, maxCatchUpSteps/len(active)))
		}
		p.catchUp = planCatchUp(weights, total, lags, picks)
	}
	switch {
	case total == n:
		p.kind = kindEqual
		p.order = sortedByLag(active, lags)
		if fitsTable {
			p.setTable(p.order)
		}
	case needsTree:
		p.kind = kindTree
		p.nodes = newTree(weights)
		if lag != nil {
			balanceLags(p.nodes, lags)
			applyLags(p.nodes, lags)
		}
	default:
		p.kind = kindTable
		if lag != nil {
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
	for t, j := range p.catchUp {
		p.catchUp[t] = active[j]
	}
	return p
}

// setTable stores one cycle of backend indexes as p.table, which replaces
// p.order.
func (p *plan) setTable(slots []int32) {
	p.table = make([]uint16, len(slots))
	for t, i := range slots {
		p.table[t] = uint16(i)
	}
	p.tableLen = newDivisor(uint64(len(slots)))
	p.order = nil
}

// A divisor computes remainders by multiplying with a precomputed reciprocal,
// which is faster than dividing.
type divisor struct {
	n, magic uint64
	shift    uint8
}

// newDivisor returns the divisor for n ≥ 2. magic is 2^(64+shift)/n, rounded
// up. For t < 2^63, the integer part of t·magic/2^(64+shift) is the exact
// quotient, because rounding adds less than t/2^(64+shift) ≤ 1/2^(shift+1) <
// 1/n.
func newDivisor(n uint64) divisor {
	shift := bits.Len64(n-1) - 1
	magic, rest := bits.Div64(1<<shift, 0, n)
	if rest > 0 {
		magic++
	}
	return divisor{n, magic, uint8(shift)}
}

// mod returns t modulo n, for t below 2^63.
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

// sortedByLag returns a copy of active in order of decreasing lag. lags is
// indexed like active.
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

// reducedWeights returns the weights of the active members divided by their greatest
// common divisor, and their sum.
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

// backendAt returns the backend for pick t. p.kind must not be kindNone.
func (p *plan) backendAt(t uint64) int {
	if t < uint64(len(p.catchUp)) {
		return int(p.catchUp[t])
	}
	t -= uint64(len(p.catchUp))
	switch {
	case p.table != nil:
		return int(p.table[p.tableLen.mod(t)])
	case p.kind == kindTree:
		return int(p.order[leafAt(p.nodes, t)])
	}
	return int(p.order[t%uint64(len(p.order))])
}

// lagsAfter returns each member's lag after t picks, from which the plan for
// the next weights starts.
func (p *plan) lagsAfter(members []member, t uint64) []int64 {
	lags := make([]int64, len(members))
	copy(lags, p.initialLags)
	if p.kind <= kindOne {
		return lags
	}
	// Subtract the picks that each backend received. Whole cycles cancel out.
	catchUp := p.catchUp[:min(t, uint64(len(p.catchUp)))]
	for _, i := range catchUp {
		lags[i] -= lagUnit
	}
	t -= uint64(len(catchUp))
	if p.kind != kindTree {
		t %= p.cycle
		for s := range t {
			lags[p.backendAt(uint64(len(p.catchUp))+s)] -= lagUnit
		}
	}
	active := activeIndexes(members)
	var counts []uint64
	if p.kind == kindTree {
		active = p.order
		counts = make([]uint64, len(active))
		countPicks(p.nodes, len(p.nodes)-1, t, counts)
	}
	// Add the picks that each should have received.
	weights, _ := reducedWeights(members, active)
	for j, i := range active {
		w := uint64(weights[j])
		lags[i] += mulDiv(w, int64(len(catchUp))*lagUnit, p.cycle)
		hi, lo := bits.Mul64(t, w)
		whole, rest := bits.Div64(hi, lo, p.cycle)
		if counts != nil {
			whole -= counts[j]
		}
		lags[i] += int64(whole)*lagUnit + mulDiv(lagUnit, int64(rest), p.cycle)
	}
	return lags
}

// mulDiv returns a·b/c, rounded down, using a 128-bit product. The result must
// fit in an int64.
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
