package split

// This file plans the picks between a change of weights and the start of the cycle.
//
// A cycle gives each backend exactly its share, so it cannot reduce a lag (see plan.go) left by
// the old weights. Two phases before the cycle do that. In the first, a fixed number of catch-up
// picks each go to the backend furthest behind. That is enough for a few backends, but not for
// many, nor for a backend of low weight that is ahead and must wait long for its share to catch
// up. In the second phase, batches of picks called stages are therefore added until the lags are
// close together. Each stage has as many picks as all that came before it.
//
// A stage gives its picks to the backends that would be furthest behind at its end, and a tree
// (see tree.go) interleaves them evenly. The weights may change again in the middle of a stage,
// but at least half of the picks made by then precede that stage. A backend that is x picks
// ahead is not picked again until its ideal number of picks has grown by x/2, so the rounding
// errors of the trees cannot add up over many updates.

import (
	"cmp"
	"math/bits"
	"slices"
)

// The number of catch-up picks, each of which goes to the backend furthest behind. There are
// more of them before a cycle that is stored as a tree, because a tree follows the weights no
// more closely than they do.
const (
	catchUpPicks     = 64
	catchUpPicksTree = 4096
	maxCatchUpSteps  = 1 << 16 // limit on picks times backends, for a tree
)

// maxStages keeps pick numbers far from overflowing.
const maxStages = 48

// planCatchUp returns the given number of picks, and updates lag to the state
// after them. Each pick goes to the largest lag. One change of weights is often
// followed by another, and this rule has the best worst case when future
// weights are unknown; with.go has the proof.
func planCatchUp(weights []int64, total int64, lag []int64, picks int) []int32 {
	catchUp := make([]int32, picks)
	rates := make([]int64, len(weights))
	lags := make([]int64, len(weights))
	for i, w := range weights {
		rates[i] = mulDiv(lagUnit, w, uint64(total))
		lags[i] = lag[i]
	}
	for t := range catchUp {
		best := 0
		for i, rate := range rates {
			lags[i] += rate
			if lags[i] > lags[best] {
				best = i
			}
		}
		lags[best] -= lagUnit
		lag[best] -= lagUnit
		catchUp[t] = int32(best)
	}
	for i, w := range weights {
		lag[i] += mulDiv(uint64(w), int64(picks)*lagUnit, uint64(total))
	}
	return catchUp
}

// planStages returns the stages that follow the given number of catch-up picks, and
// updates lags to the state after them. weights and lags are indexed like active.
func planStages(active []int32, weights []int64, total int64, lags []int64, picks uint64) []tree {
	var stages []tree
	for ; !closeTogether(lags) && len(stages) < maxStages; picks *= 2 {
		var stage tree
		counts := apportion(weights, total, lags, picks)
		for j, count := range counts {
			if count > 0 {
				stage.leaves = append(stage.leaves, active[j])
			}
		}
		stage.nodes = newTree(slices.DeleteFunc(counts, func(count int64) bool { return count == 0 }))
		stages = append(stages, stage)
	}
	return stages
}

// closeTogether reports whether a cycle may start from lags: none is much more than one
// pick below their mean, and no two are much more than two picks apart. The margin keeps
// rounding errors from adding a stage where three backends are exactly that far apart.
func closeTogether(lags []int64) bool {
	const limit = lagUnit + lagUnit/16
	var sum int64
	for _, lag := range lags {
		sum += lag
	}
	least := slices.Min(lags)
	return sum/int64(len(lags))-least <= limit && slices.Max(lags)-least <= 2*limit
}

// apportion returns how many of the next picks each backend gets if they go to
// those who would be furthest behind afterwards. It updates lags to that state.
func apportion(weights []int64, total int64, lags []int64, picks uint64) (counts []int64) {
	// Without any pick, backend j would be behind by owed[j] picks and a fraction, lags[j].
	owed := make([]int64, len(weights))
	for j, w := range weights {
		whole, fraction := share(picks, uint64(w), uint64(total))
		lag := lags[j] + fraction
		owed[j], lags[j] = int64(whole)+lag>>lagBits, lag&(lagUnit-1)
	}

	// Bring all of them down to the lowest level for which the picks suffice.
	level, spare := lowestLevel(owed, int64(picks))
	counts = make([]int64, len(weights))
	var atLevel []int
	for j := range owed {
		if owed[j] >= level {
			counts[j] = owed[j] - level
			atLevel = append(atLevel, j)
		}
	}

	// The picks that are left go to the largest fractions.
	slices.SortFunc(atLevel, func(a, b int) int { return cmp.Or(cmp.Compare(lags[b], lags[a]), a-b) })
	for _, j := range atLevel[:spare] {
		counts[j]++
	}
	for j := range lags {
		lags[j] += (owed[j] - counts[j]) * lagUnit
	}
	return counts
}

// lowestLevel returns the lowest level to which the given number of picks can reduce every
// element of owed that is above it, if each pick subtracts 1 from one element. spare is the
// number of picks that are left over.
func lowestLevel(owed []int64, picks int64) (level, spare int64) {
	level, spare = slices.Max(owed), picks
	for step := int64(1) << (bits.Len64(uint64(picks)) - 1); step > 0; step /= 2 {
		left := picks
		for j := 0; j < len(owed) && left >= 0; j++ {
			left -= max(owed[j]-(level-step), 0)
		}
		if left >= 0 {
			level, spare = level-step, left
		}
	}
	return level, spare
}
