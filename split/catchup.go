package split

// This file plans the picks between a change of weights and the start of the repeating cycle.
//
// A backend's lag is its ideal number of picks minus its actual number, with lagUnit as one pick. It is
// positive for a backend that is behind. A cycle gives each backend exactly its share, so it cannot reduce a
// lag that the old weights have left. Two phases before the cycle do that:
//
//  1. planCatchUp gives a fixed number of single picks, each to the backend that is furthest behind.
//  2. planStages adds batches of picks, called stages, until the lags are close together. They are needed for
//     many backends, and for a light backend that is ahead and must wait long for its share to grow.
//
// In all functions, total is the sum of the weights.

import (
	"cmp"
	"math/bits"
	"slices"
)

// The number of catch-up picks. A cycle that is stored as a table is smoother than they are, so it should
// start soon. A long cycle, which a tree computes (tree.go), is not smoother, so more of them may precede it.
const (
	catchUpPicks     = 64
	catchUpPicksTree = 4096
	maxCatchUpSteps  = 1 << 16 // limit on picks times backends, for a tree
)

// maxStages keeps pick numbers far from overflowing.
const maxStages = 48

// planCatchUp returns the given number of picks as positions in weights, and updates lag to the state
// after them. Each pick goes to the largest lag. One change of weights is often followed by another, and
// this rule has the best worst case when future weights are unknown; with.go has the proof.
func planCatchUp(weights []int64, total int64, lag []int64, picks int) []int32 {
	catchUp := make([]int32, picks)
	rates := make([]int64, len(weights)) // what each pick adds to a backend's lag, rounded down
	lags := make([]int64, len(weights))  // a scratch copy that chooses the picks; the caller's slice is lag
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
	// Add the shares of all picks at once, so that lag is rounded once and not at every pick.
	for i, w := range weights {
		lag[i] += mulDiv(uint64(w), int64(picks)*lagUnit, uint64(total))
	}
	return catchUp
}

// planStages returns the stages that follow the given number of catch-up picks, and updates lags to the
// state after them. active lists the backends of positive weight, and weights and lags are indexed like it.
// The stages yield elements of active, and not positions as planCatchUp does.
//
// Each stage is only as long as all picks before it, because the weights may change again in its middle. A
// backend that is 10 picks ahead is left out until a stage by whose end it has earned about 10 picks. That
// stage begins half way there. So about half of a lead, or more, is worked off before the backend is picked
// again, wherever the next change interrupts the plan. That keeps leads from adding up over many changes.
func planStages(active []int32, weights []int64, total int64, lags []int64, picks uint64) []tree {
	var stages []tree
	for ; !closeTogether(lags) && len(stages) < maxStages; picks *= 2 {
		// Decide how many picks each backend gets, and build a tree that interleaves them.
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

// apportion returns how many of the next picks each backend gets if they go to the backends that would be
// furthest behind afterwards. It updates lags to that state. For 8 picks and the weights 1, 1 and 2:
//
//	lags before       4.5  1.25  -5.75
//	with the shares   6.5  3.25  -1.75  the lags if nobody got any of the 8 picks
//	owed              6    3     -2     rounded down
//	down to level 1   5    2      0     takes 7 picks and leaves 1 spare; level 0 would take 9
//	counts            6    2      0     the spare pick goes to the largest fraction
//	lags after        0.5  1.25  -1.75
func apportion(weights []int64, total int64, lags []int64, picks uint64) (counts []int64) {
	// Add the shares, and split each sum into whole picks, owed[j], and a fraction, which stays in lags[j].
	owed := make([]int64, len(weights))
	for j, w := range weights {
		whole, fraction := share(picks, uint64(w), uint64(total))
		lag := lags[j] + fraction
		owed[j], lags[j] = int64(whole)+lag>>lagBits, lag&(lagUnit-1)
	}

	// Bring every backend that is owed more than some level down to it, as low as the picks allow.
	level, spare := lowestLevel(owed, int64(picks))
	counts = make([]int64, len(weights))
	var atLevel []int
	for j := range owed {
		if owed[j] >= level {
			counts[j] = owed[j] - level
			atLevel = append(atLevel, j)
		}
	}

	// The spare picks go to the largest fractions among the backends that are now at the level.
	slices.SortFunc(atLevel, func(a, b int) int { return cmp.Or(cmp.Compare(lags[b], lags[a]), a-b) })
	for _, j := range atLevel[:spare] {
		counts[j]++
	}
	for j := range lags {
		lags[j] += (owed[j] - counts[j]) * lagUnit
	}
	return counts
}

// lowestLevel returns the lowest level to which the given number of picks can reduce every element of owed that
// is above it, if each pick subtracts 1 from one element. spare is the number of picks that are left over.
func lowestLevel(owed []int64, picks int64) (level, spare int64) {
	level, spare = slices.Max(owed), picks
	// A binary search: lower the level by each power of two for which the picks still suffice.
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
