package split

// This file has sticky picks, which send one hash to the same backend each time. PickHash is the entry point.
//
// The method is weighted rendezvous hashing. Each backend draws a random number u from the hash and its own
// identity, and gets the score -log2(u/2^64). The lowest score/weight wins. With the weights 3 and 1 and the
// scores 2 and 1, the first backend wins, because 2/3 is less than 1. The function rendezvous does this.
// clearWinner, likelyWinner and skipLosers are shortcuts that avoid logarithms, and must never change the winner.

import (
	"math"
	"math/bits"
)

// A target is a backend of positive weight, prepared for hashing. Its random number is
// u = endMix(key ^ halfMixedID), where key stands for the hash. beginMix and endMix are the two halves of a
// bit scrambler (hash.go). Since beginMix(a^b) is beginMix(a)^beginMix(b), both operands have had their first
// half already, which saves work per backend.
// The shortcuts use endMixHigh, a cheaper endMix that gets only the top 31 bits of u right.
type target struct {
	halfMixedID uint64 // beginMix of member.hash
	weight      uint64
	index       int    // in the caller's list of backends
	likelyFrom  uint64 // with a lower u, its score/weight is above Picker.likelyScore
}

func newTargets(members []member) []target {
	var targets []target
	for i, m := range members {
		if m.weight > 0 {
			targets = append(targets, target{halfMixedID: beginMix(m.hash()), weight: uint64(m.weight), index: i})
		}
	}
	return targets
}

// PickHash returns the backend for a hash, usually the [Hash] of a user or
// session ID. The result depends only on the backends' names, their weights and
// the salt. Their order matters only where names do not tell them apart: a backend
// without a name is known by its index, and backends of one name by their order
// among themselves. A hash of 0 falls back to [Picker.Pick].
//
// It uses weighted rendezvous hashing. When the weights change, a hash moves only to a backend
// whose weight has grown relative to that of its old one. So changing one weight moves hashes
// only to or from that backend, and removing a backend moves only its own hashes.
//
// It returns the same errors as Pick, and takes time linear in the number of
// backends. The example Table fills slots with it, for picks in constant time.
func (p *Picker) PickHash(h uint64) (int, error) {
	if h == 0 || p == nil || p.kind <= kindOne {
		return p.Pick()
	}
	if p.equalWeights {
		if i := clearWinner(p.targets, p.key(h)); i >= 0 {
			return p.result(i)
		}
	} else if len(p.targets) >= maxLikely {
		if i := p.likelyWinner(p.key(h)); i >= 0 {
			return p.result(i)
		}
	}
	return p.result(p.rendezvous(h, nil))
}

// setLikelyScore finds a score/weight that the winner stays below for 31 of 32 hashes: the lowest quotient times
// the total weight is distributed like a single score, which exceeds 5 with the probability 2^-5. That 5 is also
// how many targets have a leastNegLog2 that is low enough, on average.
func (p *Picker) setLikelyScore() {
	var total uint64
	for _, c := range p.targets {
		total += c.weight
	}
	p.likelyScore = 5 << logBits / max(total, 1)
	for i, c := range p.targets {
		p.targets[i].likelyFrom = lowestWithin(p.likelyScore * c.weight)
	}
}

// maxLikely is room for the targets that may stay below the likely score.
const maxLikely = 16

// likelyWinner is a faster rendezvous for unequal weights. It computes only the scores of those few targets, which
// it finds without looking at a weight. It returns -1 if there are too many, or if none is low enough.
func (p *Picker) likelyWinner(key uint64) int {
	var likely [maxLikely]*target
	n := findLikely(p.targets, key, &likely)
	if n > maxLikely {
		return -1
	}
	best := leader{-1, p.likelyScore, 1}
	for _, c := range likely[:n] {
		best = best.against(c, key)
	}
	return best.index
}

// findLikely counts the targets that may stay below the likely score, and stores them. The list is whole only if they fit.
// Like skipLosers, it is a function of its own so that it keeps every value in a register.
//
//go:noinline
func findLikely(targets []target, key uint64, likely *[maxLikely]*target) (n uint64) {
	for i := range targets {
		if c := &targets[i]; endMixHigh(key^c.halfMixedID) >= c.likelyFrom {
			likely[n%maxLikely] = c
			n++
		}
	}
	return n
}

// A leader is the target with the lowest score/weight so far.
type leader struct {
	index         int
	score, weight uint64
}

// against returns the better of l and c. The quotients are compared by cross-multiplying.
func (l leader) against(c *target, key uint64) leader {
	next := leader{c.index, negLog2(endMix(key ^ c.halfMixedID)), c.weight}
	if next.score*l.weight < l.score*next.weight {
		l = next
	}
	return l
}

// key returns the part of every backend's random number that comes from the hash h and the salt.
func (p *Picker) key(h uint64) uint64 { return beginMix(mix(h ^ p.salt)) }

// clearWinner is a faster rendezvous for equal weights, where the highest random number has the lowest
// score, so that no logarithm is needed. It returns -1 if the two highest are too close to be sure.
func clearWinner(targets []target, key uint64) int {
	var best, second uint64
	keepTopTwo := func(n uint64, c *target) {
		n = n&^math.MaxInt32 | uint64(c.index) // the low bits are inexact anyway, so they carry the index
		best, second = max(best, n), max(second, min(best, n))
	}
	// Most later targets are below second, and a test skips them. Among the first targets that test would
	// often be mispredicted, so those go without it.
	const branchFreeTargets = 64
	first := targets[:min(len(targets), branchFreeTargets)]
	for i := range first {
		keepTopTwo(endMixHigh(key^first[i].halfMixedID), &first[i])
	}
	others := targets[len(first):]
	for i := range others {
		if n := endMixHigh(key ^ others[i].halfMixedID); n > second {
			keepTopTwo(n, &others[i])
		}
	}
	if best-second < clearLead {
		return -1
	}
	return int(best & math.MaxInt32)
}

// clearLead is how far apart two random numbers must be for the higher one to be sure of the lower score,
// although negLog2 is inexact. Their exact scores differ by more than clearLead/2^64, which has to be well
// above the error. TestAClearLeadHasTheLowerScore checks that; run it if you change this, logBits or logIndex.
const clearLead = 1 << 42

// rendezvous returns the backend for hash h. skip, if it is not nil, excludes backends, as a retry does. The result
// is -1 if it excludes all. Scores are exponentially distributed, so a backend has the lowest score/weight with a
// probability proportional to its weight.
//
// After each backend, skipLosers drops those that cannot beat the best so far. So only about ln n of n
// backends need the logarithm, and a call of skip.
func (p *Picker) rendezvous(h uint64, skip func(i int) bool) int {
	h = p.key(h)             // from here on, h is the key
	best := leader{-1, 1, 0} // an infinite quotient
	for rest := p.targets; len(rest) > 0; {
		c := &rest[0]
		rest = rest[1:]
		if skip == nil || !skip(c.index) {
			best = best.against(c, h)
		}
		if len(rest) > fewTargets {
			rest = skipLosers(rest, h, best.score, best.weight)
		}
	}
	return best.index
}

// fewTargets is the number of remaining backends up to which skipLosers costs more than it saves.
const fewTargets = 2

// skipLosers drops the first targets as long as even the lower bound of their scores does not beat
// bestScore/bestWeight. h is the result of Picker.key. The loop is a function of its own, without calls,
// so that it keeps every value in a register.
//
//go:noinline
func skipLosers(targets []target, h, bestScore, bestWeight uint64) []target {
	for i := range targets {
		if c := &targets[i]; leastNegLog2(endMixHigh(h^c.halfMixedID))*bestWeight < bestScore*c.weight {
			return targets[i:]
		}
	}
	return nil
}

const (
	logBits  = 36 // fractional bits of a score; 64·2^36 times MaxWeight fits in 64 bits
	logIndex = 8  // leading bits of the mantissa that index log2
)

// log2 holds the binary logarithm of 1 + i/256 with logBits fractional bits. It
// is computed with integers, so that every platform picks the same backends.
var log2 = func() (log [1<<logIndex + 1]int64) {
	for i := range 1 << logIndex {
		x := uint64(1)<<63 + uint64(i)<<(63-logIndex) // in [1, 2), with 63 fractional bits
		for bit := int64(1) << (logBits - 1); bit > 0; bit >>= 1 {
			// Squaring x doubles its logarithm, so the next bit is 1 if x² ≥ 2.
			hi, lo := bits.Mul64(x, x)
			if hi>>63 == 1 {
				log[i] += bit
				x = hi
			} else {
				x = hi<<1 | lo>>63
			}
		}
	}
	log[1<<logIndex] = 1 << logBits
	return log
}()

// negLog2 returns -log2(u/2^64) with logBits fractional bits, and never 0. The leading zeros of u give the
// whole part, and the table log2 gives the fraction. The result is exponentially distributed if u is uniform.
func negLog2(u uint64) uint64 {
	zeros := bits.LeadingZeros64(u | 1)
	m := u << zeros << 1 // the mantissa without its leading 1
	i := m >> (64 - logIndex)
	f := int64(m << logIndex >> 32) // position between entries i and i+1, in units of 2^-32
	step := log2[i+1] - log2[i]
	// Interpolate quadratically. The curve lies above the chord by f·(1-f) times
	// half the second difference of the table, which is about step²·ln 2.
	bulge := step * step >> (logBits + 1) * ln2 >> logBits
	log := log2[i] + step*f>>32 + (bulge*f>>32)*(1<<32-f)>>32
	return uint64(max(int64(zeros+1)<<logBits-log, 1))
}

// leastNegLog2 returns 1 - u/2^64 with logBits fractional bits, which is never more than
// negLog2(u). The true logarithm is at least 1.44 times as large, which leaves room for the
// error of the table. It reads only the first 31 bits of u.
func leastNegLog2(u uint64) uint64 { return ^u >> 33 << (logBits - 31) }

// lowestWithin undoes leastNegLog2: it returns the lowest u for which that is at most score.
func lowestWithin(score uint64) uint64 {
	firstBits := min(score>>(logBits-31), 1<<31-1)
	return ^firstBits << 33
}

const ln2 = 47632711549 // the natural logarithm of 2, with logBits fractional bits
