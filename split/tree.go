package split

// This file handles cycles of picks that are too long for a table. newTree builds a binary tree with one
// backend per leaf, and backendAt computes a pick from its number by walking down from the root. Every node
// deals the picks that reach it to its two children, by their weights. With the weights 1, 1 and 8, the root
// sends eight of every ten picks to the heavy backend, and two to a node that alternates between the others.
//
// Earlier weights may have left lags. A backend's lag is its ideal number of picks minus its actual number,
// with lagUnit as one pick. The backend is behind if its lag is positive, and ahead if it is negative. The lag
// of a subtree is the sum over its leaves. balanceLags limits the lags, and applyLags builds them into the
// nodes, so that a backend that is behind is picked earlier.

import (
	"cmp"
	"math/bits"
	"slices"
)

// A tree spreads picks over the backends at its leaves.
type tree struct {
	nodes  []node  // the root is last; empty if there is only one leaf
	leaves []int32 // the backend of each leaf
}

// A node divides the picks that reach it between its two children. Of the first t picks,
// floor((t·left + offset)/total) go left, clamped to the range 0 to t. Without lags, offset is total/2, which
// rounds to the nearest integer. A greater offset serves the left child earlier.
type node struct {
	total, left uint64 // weights of the whole subtree and of the left child
	offset      int64
	children    [2]int32 // left and right: the index of a node, or ^i for leaf i
}

// newTree returns the nodes of a Huffman tree over positive weights: it joins the two lightest subtrees until
// one is left. So children precede their parents, and heavy leaves are near the root, where picks are fast.
//
// That shape also keeps a backend close to its share. Each node above it rounds by at most 1/2 pick. The leaves
// of a child share that error by weight, so a leaf with a third of the child's weight bears a third of it.
// Towards the root, weights grow at least as fast as the Fibonacci numbers, so the errors add up to less than
// 1/2·(1/1 + 1/1 + 1/2 + 1/3 + 1/5 + …) = 1.68 picks, for any number of leaves.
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

// balanceLags adjusts lags so that a cycle can start from them. Afterwards they sum to nearly 0, and no leaf
// or subtree is more than 1/2 pick ahead. TestBalanceLags checks both rules. The second rule prevents starvation.
// With the weights 1, 1, 2 and 4, the first three backends share a subtree. If the two lightest were far ahead, the
// whole subtree would get no picks for a while, although the third backend is not ahead.
//
// Each round first shifts the lags by one amount so that they sum to 0. Then it raises the negative lags that are
// too far ahead, which shortens their lead. A lag that has been raised is not shifted again. With the weights
// 1, 1 and 8, the light backends share a subtree:
//
//	before   -0.5   -0.5   1    the subtree is 1 ahead
//	raised   -0.25  -0.25  1    the subtree is 1/2 ahead, but the sum is 1/2
//	shifted  -0.25  -0.25  0.5  nothing is left to raise
//
// No lag is lost by this. The plan keeps the true lags, and the next Picker.With starts from those.
func balanceLags(nodes []node, lags []int64) {
	const rounds = 16 // a shift can put a subtree too far ahead again, by less each round
	raised := make([]bool, len(lags))
	for round := 0; ; round++ {
		var sum, unraised int64
		for j, lag := range lags {
			sum += lag
			if !raised[j] {
				unraised++
			}
		}
		if unraised == 0 || round == rounds {
			// No further shift will bring the sum to 0. A positive sum means that more picks are owed than a cycle
			// has. The backends would bear the shortfall by weight, so the heaviest would bear the most. If the sum
			// is large, it is better to start the cycle without lags.
			if sum > lagUnit/2 {
				clear(lags)
			}
			return
		}
		for j := range lags {
			if !raised[j] {
				lags[j] -= sum / unraised
			}
		}
		if !raiseLags(nodes, lags, raised) {
			return
		}
	}
}

// raiseLags scales negative lags towards 0 until no leaf or subtree is more than 1/2 ahead. It marks the
// leaves that it changes in raised, and reports whether there were any.
func raiseLags(nodes []node, lags []int64, raised []bool) bool {
	// A side describes one child of a node. behind is the sum of the positive lags below it, and ahead that
	// of the negative ones, without the sign. scale is the factor for the negative ones; lagUnit means 1.
	type side struct{ behind, ahead, scale int64 }
	limit := func(s side) side {
		s.scale = lagUnit
		if allowed := s.behind + lagUnit/2; s.ahead > allowed { // the subtree's lag, behind - ahead, is below -1/2
			s.scale = mulDiv(lagUnit, allowed, uint64(s.ahead))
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
	scale := make([]int64, len(nodes))
	scale[len(nodes)-1] = lagUnit
	for at, node := range slices.Backward(nodes) {
		for i, child := range node.children {
			factor := mulDiv(uint64(scale[at]), sides[at][i].scale, lagUnit)
			if child >= 0 {
				scale[child] = factor
			} else if j := ^child; lags[j] < 0 && factor < lagUnit {
				lags[j] = -mulDiv(uint64(factor), -lags[j], lagUnit)
				raised[j], changed = true, true
			}
		}
	}
	return changed
}

// applyLags shifts the offsets of the nodes so that each leaf starts with its lag. The lags must sum to about 0.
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
		// The parent makes up for the lag of the whole subtree, and the children share those picks by weight.
		// What remains for this node is the left child's lag minus left/total of the subtree's lag.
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

// root returns the root in the form of node.children. Without nodes that is -1, which is ^0, the only leaf.
func (r *tree) root() int32 { return int32(len(r.nodes) - 1) }

// backendAt returns the backend that receives pick t.
func (r *tree) backendAt(t uint64) int {
	at := r.root()
	for at >= 0 {
		v := &r.nodes[at]
		var left uint64
		var goesLeft bool
		if uint64(v.offset) < v.total { // 0 ≤ offset < total, so no clamping is needed
			hi, lo := bits.Mul64(t, v.left)
			lo, carry := bits.Add64(lo, uint64(v.offset), 0)
			q, r := bits.Div64(hi+carry, lo, v.total)
			// q is leftCount(t), and the remainder shows whether leftCount(t+1) is greater.
			left, goesLeft = q, r+v.left >= v.total
		} else {
			left = v.leftCount(t)
			goesLeft = v.leftCount(t+1) > left
		}
		// t becomes the number of this pick among those that reach the child.
		if goesLeft {
			at, t = v.children[0], left
		} else {
			at, t = v.children[1], t-left
		}
	}
	return int(r.leaves[^at])
}

// countPicks adds to counts how many of the first t picks go to each backend.
func (r *tree) countPicks(t uint64, counts []uint64) { r.countBelow(r.root(), t, counts) }

// countBelow is countPicks for the first t picks that reach a node or leaf.
func (r *tree) countBelow(at int32, t uint64, counts []uint64) {
	if at < 0 {
		counts[r.leaves[^at]] += t
		return
	}
	v := &r.nodes[at]
	left := v.leftCount(t)
	r.countBelow(v.children[0], left, counts)
	r.countBelow(v.children[1], t-left, counts)
}
