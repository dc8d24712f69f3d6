package split

import "slices"

// Representation is the form in which a picker holds its schedule.
func Representation(p *Picker) string { return p.kind.String() }

// Murmur2 is the hash of nginx's split_clients.
func Murmur2(key string) uint32 { return murmur2(key) }

// Mod is t modulo n as picks compute it.
func Mod(n, t uint64) uint64 {
	d := newDivisor(n)
	return d.mod(t)
}

// NegLog2 is the rendezvous score of a hash, in units of 2^-36.
func NegLog2(u uint64) uint64 { return negLog2(u) }

// The number of picks from a change to the cycle of a table, and to that of a
// tree over a few backends.
const (
	CatchUpPicks     = catchUpPicks
	CatchUpPicksTree = catchUpPicksTree
)

// Stages is the number of stages between the catch-up picks and the cycle.
func Stages(p *Picker) int { return len(p.stages) }

// PlainRendezvous is the reference for sticky picks, which computes the score of every backend.
func PlainRendezvous(p *Picker, h uint64, skip func(i int) bool) int {
	h = mix(h ^ mix(p.opts.Salt*goldenRatio))
	best := -1
	var bestWeight, bestScore uint64
	for _, c := range p.targets {
		if skip != nil && skip(c.index) {
			continue
		}
		if score := negLog2(mix(h ^ p.members[c.index].hash())); best < 0 || score*bestWeight < bestScore*c.weight {
			best, bestWeight, bestScore = c.index, c.weight, score
		}
	}
	return best
}

// LeastNegLog2 is the lower bound of NegLog2.
func LeastNegLog2(u uint64) uint64 { return leastNegLog2(u) }

// ClearLead is the lead with which a backend wins without its score.
const ClearLead = clearLead

// IsCloseCall reports whether PickHash needs the scores for h, although the weights are equal.
func IsCloseCall(p *Picker, h uint64) bool { return clearWinner(p.targets, p.key(h)) < 0 }

// LeavesOutOnlyHigherScores checks the highest number that is unlikely for each target, and that only the exact bits decide.
func LeavesOutOnlyHigherScores(p *Picker) bool {
	return !slices.ContainsFunc(p.targets, func(c target) bool {
		return c.likelyFrom<<31 != 0 || c.likelyFrom > 0 && leastNegLog2(c.likelyFrom-1) <= p.likelyScore*c.weight
	})
}
