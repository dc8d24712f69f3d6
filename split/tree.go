package split

// This file handles cycles that are too long for a table. A binary tree with
// one backend per leaf computes each pick from its number.

import (
	"cmp"
	"math/bits"
	"slices"
)

// A node divides the picks that reach it between its two children. Of the first
// t picks, floor((t·left + offset)/total) go left, clamped to the range 0 to t.
// Without initial lags offset is total/2, which rounds the left child's share
// to the nearest integer.
type node struct {
	total, left uint64 // weights of the whole subtree and of the left child
	offset      int64
	children    [2]int32 // left and right: the index of a node, or ^i for leaf i
}

// newTree returns the nodes of a Huffman tree over at least two weights, the
// root last.
//
// Each ancestor of a leaf makes a rounding error of at most 1/2, which reaches
// the leaf in proportion to its share of the subtree on that side. In a Huffman
// tree, weights grow towards the root at least as fast as the Fibonacci
// numbers. A leaf therefore deviates by less than
// 1/2·(1/1 + 1/1 + 1/2 + 1/3 + 1/5 + …) = 1.68, for any number of leaves. Heavy
// leaves are also near the root, which keeps the average pick short.
func newTree(weights []int64) []node {
	n := len(weights)
	type subtree struct {
		weight uint64
		child  int32
	}
	leaves := make([]subtree, n)
	for i, w := range weights {
		leaves[i] = subtree{uint64(w), ^int32(i)}
	}
	slices.SortStableFunc(leaves, func(a, b subtree) int { return cmp.Compare(a.weight, b.weight) })

	// Inner nodes are created in order of weight, so two queues replace a heap.
	inner := make([]subtree, 0, n-1)
	popLightest := func() (p subtree) {
		if len(inner) == 0 || len(leaves) > 0 && leaves[0].weight <= inner[0].weight {
			p, leaves = leaves[0], leaves[1:]
		} else {
			p, inner = inner[0], inner[1:]
		}
		return p
	}
	nodes := make([]node, 0, n-1)
	for range n - 1 {
		r, l := popLightest(), popLightest()
		sum := subtree{l.weight + r.weight, int32(len(nodes))}
		nodes = append(nodes, node{
			total:    sum.weight,
			left:     l.weight,
			offset:   int64(sum.weight / 2),
			children: [2]int32{l.child, r.child},
		})
		inner = append(inner, sum)
	}
	return nodes
}

// balanceLags adjusts the lags left by the catch-up picks so that a cycle can
// start from them: they sum to nearly 0, and no leaf or subtree is more than
// 1/2 ahead, which is the rounding error of a node.
//
// Many light backends can still be ahead at that point. Without the limit, a
// heavy backend in the same subtree would get no picks until their combined
// surplus was paid off. The surplus that is cut off is deducted equally from
// the lags of the other backends. The cycle does not repay it, but it stays in
// the plan's accounts for the next Picker.With.
func balanceLags(nodes []node, lags []int64) {
	const rounds = 16 // the deduction can put a subtree ahead again, by less each round
	raised := make([]bool, len(lags))
	for range rounds {
		var sum, others int64
		for j, lag := range lags {
			sum += lag
			if !raised[j] {
				others++
			}
		}
		if others == 0 {
			return
		}
		for j := range lags {
			if !raised[j] {
				lags[j] -= sum / others
			}
		}
		if !limitSurplus(nodes, lags, raised) {
			return
		}
	}
}

// limitSurplus scales negative lags towards 0 until no leaf or subtree is more
// than 1/2 ahead. It marks the leaves that it changes in raised, and reports
// whether there were any.
func limitSurplus(nodes []node, lags []int64, raised []bool) bool {
	// A side sums the positive and the negative lags of a subtree. keep is the
	// factor by which to scale the negative ones, where lagUnit means 1.
	type side struct{ behind, ahead, keep int64 }
	limit := func(s side) side {
		s.keep = lagUnit
		if allowed := s.behind + lagUnit/2; s.ahead > allowed {
			s.keep = mulDiv(lagUnit, allowed, uint64(s.ahead))
			s.ahead = allowed
		}
		return s
	}
	// Compute each subtree's factor from the leaves up.
	sides := make([][2]side, len(nodes))
	for at := range nodes {
		for i, child := range nodes[at].children {
			if child < 0 {
				sides[at][i] = limit(side{behind: max(lags[^child], 0), ahead: max(-lags[^child], 0)})
				continue
			}
			l, r := sides[child][0], sides[child][1]
			sides[at][i] = limit(side{behind: l.behind + r.behind, ahead: l.ahead + r.ahead})
		}
	}
	// Multiply the factors from the root down, and apply them to the leaves.
	changed := false
	keep := make([]int64, len(nodes))
	keep[len(nodes)-1] = lagUnit
	for at := len(nodes) - 1; at >= 0; at-- {
		for i, child := range nodes[at].children {
			factor := mulDiv(uint64(keep[at]), sides[at][i].keep, lagUnit)
			if child >= 0 {
				keep[child] = factor
			} else if j := ^child; lags[j] < 0 && factor < lagUnit {
				lags[j] = -mulDiv(uint64(factor), -lags[j], lagUnit)
				raised[j], changed = true, true
			}
		}
	}
	return changed
}

// applyLags shifts the offsets of the nodes so that each leaf starts with its
// lag. The lags must sum to about 0.
func applyLags(nodes []node, lags []int64) {
	subtreeLag := make([]int64, len(nodes))
	for at := range nodes {
		v := &nodes[at]
		var side [2]int64
		for s, child := range v.children {
			if child < 0 {
				side[s] = lags[^child]
			} else {
				side[s] = subtreeLag[child]
			}
		}
		subtreeLag[at] = side[0] + side[1]
		v.offset += mulDiv(v.total, side[0]-mulDiv(v.left, subtreeLag[at], v.total), lagUnit)
	}
}

// leftCount returns how many of the first t picks go left.
func (v *node) leftCount(t uint64) uint64 {
	hi, lo := bits.Mul64(t, v.left)
	if v.offset < 0 {
		var borrow uint64
		lo, borrow = bits.Sub64(lo, uint64(-v.offset), 0)
		if hi < borrow {
			return 0
		}
		hi -= borrow
	} else {
		var carry uint64
		lo, carry = bits.Add64(lo, uint64(v.offset), 0)
		hi += carry
	}
	q, _ := bits.Div64(hi, lo, v.total)
	return min(q, t)
}

// leafAt returns the leaf that receives pick t.
func leafAt(nodes []node, t uint64) int32 {
	at := int32(len(nodes) - 1)
	for at >= 0 {
		v := &nodes[at]
		var left uint64
		var goesLeft bool
		if uint64(v.offset) < v.total { // 0 ≤ offset < total, so no clamping is needed
			hi, lo := bits.Mul64(t, v.left)
			lo, carry := bits.Add64(lo, uint64(v.offset), 0)
			q, r := bits.Div64(hi+carry, lo, v.total)
			left, goesLeft = q, r+v.left >= v.total
		} else {
			left = v.leftCount(t)
			goesLeft = v.leftCount(t+1) > left
		}
		if goesLeft {
			at, t = v.children[0], left
		} else {
			at, t = v.children[1], t-left
		}
	}
	return ^at
}

// countPicks adds to counts how many of the first t picks that reach nodes[at]
// go to each leaf.
func countPicks(nodes []node, at int, t uint64, counts []uint64) {
	v := &nodes[at]
	left := v.leftCount(t)
	for side, t := range [2]uint64{left, t - left} {
		if child := v.children[side]; child < 0 {
			counts[^child] += t
		} else {
			countPicks(nodes, int(child), t, counts)
		}
	}
}
