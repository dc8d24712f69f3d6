package split

// This file has the picks that depend on the load of the backends, which the caller counts.

import (
	"math"
	"math/bits"
	"sort"
)

// PickLeast draws two different backends by weight, and returns the one with less load for
// its weight. load returns that of backend i, usually its requests in progress. It is called at
// most twice and may be nil. Loads count as no less than 0 and no more than 2³¹-1.
//
// The first draw is [Picker.Pick] and wins a tie, so idle backends get exactly their shares.
// Busy ones get loads in proportion to their weights instead. A backend of small weight is
// therefore preferred whenever it is idle and the other is not: use Pick for a canary.
//
// The errors are those of Pick. An invalid backend gets its share and no more.
func (p *Picker) PickLeast(load func(i int) int) (int, error) {
	if p == nil || p.kind <= kindOne || load == nil {
		return p.Pick()
	}
	t := p.picks.Add(1) - 1
	first, err := p.result(p.backendAt(t))
	if err != nil {
		return first, err
	}
	busy := loadOf(load, first)
	if busy == 0 {
		return first, nil
	}
	second := p.drawOther(first, mix((p.earlierPicks+t)*goldenRatio+p.opts.Salt))
	return p.lessLoaded(first, busy, second, load), nil
}

// PickLeastExcept is [Picker.PickLeast] for a retry. It draws the two backends from those for
// which skip returns false. skip may be nil. It may be called four times for an index, and its
// answer may change in between. A backend is returned only if at least one answer for it was false.
//
// The first draw is that of [Picker.PickExcept] with a hash of 0, and so are the errors. A retry must
// skip every backend that its request has tried here too. It takes time linear in the number of backends.
func (p *Picker) PickLeastExcept(load func(i int) int, skip func(i int) bool) (int, error) {
	if p == nil || p.kind == kindNone {
		return -1, ErrNoBackend
	}
	total, skipped := p.weightExcept(skip)
	point := p.nextPoint(skipped)
	first := p.drawExcept(point, total, skip)
	if first < 0 {
		return -1, ErrExhausted
	}
	if !p.isValid(first) || load == nil {
		return p.result(first)
	}
	busy := loadOf(load, first)
	if busy == 0 {
		return first, nil
	}
	skipFirstToo := func(i int) bool { return i == first || skip != nil && skip(i) }
	total, _ = p.weightExcept(skipFirstToo)
	second := p.drawExcept(mix(point+p.opts.Salt), total, skipFirstToo)
	if second < 0 {
		return first, nil
	}
	return p.lessLoaded(first, busy, second, load), nil
}

// lessLoaded returns second if it is valid and has less load for its weight than first, whose
// load is busy. Otherwise it returns first.
func (p *Picker) lessLoaded(first int, busy uint64, second int, load func(int) int) int {
	if p.isValid(second) && loadOf(load, second)*p.weight(first) < busy*p.weight(second) {
		return second
	}
	return first
}

// drawOther returns a backend other than i, by weight, for a random number.
func (p *Picker) drawOther(i int, random uint64) int {
	if p.table != nil { // it has each backend as often as its weight says
		slot, rest := bits.Mul64(random, uint64(len(p.table)))
		if other := int(p.table[slot]); other != i {
			return other
		}
		random = rest
	}
	// Lay the weights end to end, leave out that of i, and select a point.
	at, _ := bits.Mul64(random, p.weightsUpTo[len(p.weightsUpTo)-1]-p.weight(i))
	if at >= p.weightsUpTo[i]-p.weight(i) {
		at += p.weight(i)
	}
	return sort.Search(len(p.weightsUpTo), func(j int) bool { return p.weightsUpTo[j] > at })
}

// PickBounded is like [Picker.PickHash], but passes over a backend that has reached percent of
// its share of the load. With 125, no backend gets a request that would give it more than 1.25
// times its share of all load, this request included, rounded up. The key then goes to the
// backend that [Picker.PickExcept] would choose, and returns when there is room again.
// This is consistent hashing with bounded loads (Mirrokni, Thorup and Zadimoghaddam, 2018).
//
// A percent below 100 counts as 100, and one above 1,000,000 as that. load is as for
// [Picker.PickLeast], which a hash of 0 falls back to, but is called up to four times for each
// backend. Its answers may change in between.
//
// The errors are those of Pick. An invalid backend keeps its keys, and gets no others.
func (p *Picker) PickBounded(h uint64, percent int, load func(i int) int) (int, error) {
	if h == 0 {
		return p.PickLeast(load)
	}
	home, err := p.PickHash(h)
	if err != nil || load == nil || loadOf(load, home) == 0 {
		return home, err
	}
	totalLoad, totalWeight := uint64(1), uint64(0)
	for _, c := range p.targets {
		if p.isValid(c.index) {
			totalLoad, totalWeight = totalLoad+loadOf(load, c.index), totalWeight+c.weight
		}
	}
	factor := uint64(min(max(percent, 100), 1_000_000))
	isFull := func(i int) bool { // load ≥ percent/100 · totalLoad · weight/totalWeight
		if !p.isValid(i) { // the caller may have no counter for it
			return true
		}
		hi, lo := bits.Mul64(loadOf(load, i), 100*totalWeight)
		capHi, capLo := bits.Mul64(totalLoad, factor*p.weight(i))
		return hi > capHi || hi == capHi && lo >= capLo
	}
	if isFull(home) {
		if other := p.rendezvous(h, isFull); other >= 0 { // all are full only if the loads have grown
			return other, nil
		}
	}
	return home, nil
}

func loadOf(load func(int) int, i int) uint64 { return uint64(min(max(load(i), 0), math.MaxInt32)) }

func (p *Picker) weight(i int) uint64 { return uint64(p.members[i].weight) }

func (p *Picker) isValid(i int) bool { return p.invalid == nil || !p.invalid[i] }
