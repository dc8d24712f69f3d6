package split

// Shares as percentages, and shares without the unhealthy.

import (
	"cmp"
	"slices"
)

// hundred is 100 % in hundredths of a percent.
const hundred = 10_000

// Percentages returns each weight's share in hundredths of a percent. The
// shares sum to exactly 10,000, using the largest remainder method with ties
// going to the lower index. A weight of 0 gets 0, and a very small one may too.
// If all weights are 0, so are all shares. Weights are not limited to
// MaxWeight.
func Percentages(weights []uint32) []int {
	shares := make([]int, len(weights))
	var total uint64
	for _, w := range weights {
		total += uint64(w)
	}
	if total == 0 {
		return shares
	}
	left := hundred
	order := make([]int, len(weights))
	for i, w := range weights {
		shares[i] = int(uint64(w) * hundred / total)
		left -= shares[i]
		order[i] = i
	}
	lost := func(i int) uint64 { return uint64(weights[i]) * hundred % total }
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(lost(b), lost(a)) })
	for _, i := range order[:left] {
		shares[i]++
	}
	return shares
}

// Renormalize returns a copy of backends with the weights of unhealthy ones set
// to 0. If that would leave no positive weight, it fails open and keeps all
// weights. A nil healthy treats every backend as healthy.
//
// The Gateway API instead keeps an unhealthy backend's share and answers it
// with 503.
func Renormalize(backends []Backend, healthy func(i int) bool) []Backend {
	left := slices.Clone(backends)
	up := false
	for i := range left {
		if healthy == nil || healthy(i) {
			up = up || left[i].Weight > 0
		} else {
			left[i].Weight = 0
		}
	}
	if !up {
		copy(left, backends)
	}
	return left
}
