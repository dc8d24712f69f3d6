package split

// This file has the picks that leave some backends out, as for a retry.

import (
	"math/bits"
	"sync/atomic"
)

// PickExcept picks a backend for a retry, or in place of one that is down. It excludes the indexes
// for which skip returns true. skip may be nil. A retry must skip every backend that its request has
// tried, and not only the last one, or the backends that work do not share the requests by their weights.
//
// skip may be called twice for an index, and its answer may change in between, as that of a health
// check does. The last answer counts: a backend is returned only if that was false, and
// [ErrExhausted] only if it was true for every backend of positive weight.
//
// With a non-zero hash it acts like PickHash without the skipped backends. With hash 0 it picks
// by weight, and takes no turn from Pick. That is less smooth than Pick: if the same backends are
// skipped each time, the deviation from the exact shares grows with the logarithm of the number of
// picks. Requests that need several attempts approach their shares more slowly.
//
// An invalid backend that is not skipped yields [ErrInvalidBackend]. The index
// is -1 with [ErrNoBackend] and with ErrExhausted.
//
// If an Invalid backend has to keep its share, as the Gateway API demands, call Pick first, and PickExcept only if the picked
// backend is down. The shares are then right only if the backends to skip do not depend on the request.
func (p *Picker) PickExcept(h uint64, skip func(i int) bool) (int, error) {
	if p == nil || p.kind == kindNone {
		return -1, ErrNoBackend
	}
	var i int
	if h == 0 {
		total, skipped := p.weightExcept(skip)
		i = p.drawExcept(p.nextPoint(skipped), total, skip)
	} else {
		i = p.rendezvous(h, skip)
	}
	if i < 0 {
		return -1, ErrExhausted
	}
	return p.result(i)
}

// weightExcept returns the total weight of the targets that are not skipped, and the number of the others.
func (p *Picker) weightExcept(skip func(i int) bool) (total uint64, skipped uint) {
	for _, c := range p.targets {
		if skip != nil && skip(c.index) {
			skipped++
		} else {
			total += c.weight
		}
	}
	return total, skipped
}

// steps are irrational fractions in units of 2^-64: those of √2, the golden ratio, √3, √7, √11, √13,
// √17 and √19. None is a rational multiple of another, so their sequences do not fall into step.
var steps = [...]uint64{
	0x6a09e667f3bcc909, goldenRatio, 0xbb67ae8584caa73b, 0xa54ff53a5f1d36f1,
	0x510e527fade682d1, 0x9b05688c2b3e6c1f, 0x1f83d9abfb41bd6b, 0x5be0cd19137e2179,
}

// nextPoint returns the next multiple of a step, modulo 1. Every k-th such point is evenly distributed
// too, so callers that alternate between skip functions each get the right proportions.
//
// One point of a sequence decides the next, so the attempts of one request must not share a sequence.
// Each attempt skips more backends than the last, perhaps a whole zone more, so every number of skipped
// backends has its own counter. That number also selects the step.
func (p *Picker) nextPoint(skipped uint) uint64 {
	draw := p.draws[skipped].Add(1)
	return (p.opts.Phase + draw) * steps[skipped%uint(len(steps))]
}

// setDraws makes the counters of nextPoint, which continue the earlier ones. It also keeps those
// that p does not need, or their sequences would restart whenever some backends leave and return.
func (p *Picker) setDraws(earlier []atomic.Uint64) {
	const padding = 64 / 8 // a cache line on each side, because a neighbor on the heap may be one that Pick reads
	n := max(len(p.targets)+1, len(earlier))
	p.draws = make([]atomic.Uint64, padding+n+padding)[padding : padding+n]
	for k := range earlier {
		p.draws[k].Store(earlier[k].Load())
	}
}

// drawExcept picks by weight among the backends that are not skipped, or returns -1 if all are. It lays
// their weights end to end, which makes total, and selects a point, which is a fraction in units of 2^-64.
func (p *Picker) drawExcept(point, total uint64, skip func(i int) bool) int {
	if total == 0 {
		return -1
	}
	at, _ := bits.Mul64(point, total)
	last := -1
	for _, c := range p.targets {
		if skip != nil && skip(c.index) {
			continue
		}
		last = c.index
		if at < c.weight {
			break
		}
		at -= c.weight
	}
	return last
}
