package split

// This file converts weights to percentages and adjusts them for health.

import (
	"cmp"
	"slices"
)

// hundredPercent is 100% in hundredths of a percent.
const hundredPercent = 10_000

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
	unassigned := hundredPercent
	order := make([]int, len(weights))
	for i, w := range weights {
		shares[i] = int(uint64(w) * hundredPercent / total)
		unassigned -= shares[i]
		order[i] = i
	}
	remainder := func(i int) uint64 { return uint64(weights[i]) * hundredPercent % total }
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(remainder(b), remainder(a)) })
	for _, i := range order[:unassigned] {
		shares[i]++
	}
	return shares
}

// Renormalize returns a copy of backends with the weights of unhealthy ones set
// to 0. If that would leave no valid backend with a positive weight, it fails open
// and keeps all weights, so a backend with the weight 0 is no standby. A nil healthy
// treats every backend as healthy.
//
// healthy decides for an Invalid backend too. If it returns false, that backend's share goes
// to the others, and no longer fails with [ErrInvalidBackend].
//
// The Gateway API instead keeps an unhealthy backend's share and answers it
// with 503.
func Renormalize(backends []Backend, healthy func(i int) bool) []Backend {
	adjusted := slices.Clone(backends)
	anyActive := false
	for i := range adjusted {
		if healthy == nil || healthy(i) {
			anyActive = anyActive || adjusted[i].Weight > 0 && !adjusted[i].Invalid
		} else {
			adjusted[i].Weight = 0
		}
	}
	if !anyActive {
		copy(adjusted, backends)
	}
	return adjusted
}
