package split

// This file changes the weights of a picker without restarting its schedule.

import "slices"

// A member is a backend's weight and the identity by which it is recognized
// across updates.
type member struct {
	name   string
	nth    int // position among backends of the same name, or the index if unnamed
	weight uint32
}

func newMembers(backends []Backend) []member {
	members := make([]member, len(backends))
	seen := make(map[string]int, len(backends))
	for i, b := range backends {
		nth := i
		if b.Name != "" {
			nth = seen[b.Name]
			seen[b.Name]++
		}
		members[i] = member{b.Name, nth, b.Weight}
	}
	return members
}

// identity returns m without its weight, for use as a map key.
func (m member) identity() member {
	m.weight = 0
	return m
}

func (m member) hash() uint64 { return mix(Hash(m.name) + uint64(m.nth)*goldenRatio) }

// Why no lag exceeds (n-1)/2. A backend's lag is its ideal number of picks minus
// its actual number. Let F(k) = k(n-k)/2, and assume that any k lags sum to at
// most F(k). Each backend earns its share of one pick, and i, which then has the
// largest lag v among the positive weights, is picked. A set that contains i does
// not grow. Take any other set of k with m ≥ 1 positive weights and sum X. Then
// X ≤ F(k-m) + m·v and X + v ≤ F(k+1) + 1, so X ≤ F(k) - m/2 + m/(m+1) ≤ F(k).
//
// No online algorithm does better. Take two backends whose lags differ by d < 1, and give the
// share (1-d)/2 to the one further behind and (1+d)/2 to the other. Whichever is picked, their
// lags then differ by 1, and the sum of their squares has grown by (1-d²)/2. By repeating this,
// an adversary can spread the lags to (n-1)/2, (n-3)/2, and so on.
//
// Lags are therefore carried over unchanged. If they were clamped, the deviation could grow
// without bound for n ≥ 4. If the lag of a backend with weight 0 were shared among the others,
// backends of low weight would starve when one of high weight keeps dropping to 0 and returning.
// Removed names are forgotten to keep memory bounded.
//
// A regular cycle starts with no backend, and no node of a Huffman tree over
// them, more than 1/2 ahead. Otherwise many light backends could be ahead at once,
// and the schedule could not repay the heavy ones in time.

// With returns a picker for new backends that continues from p's current state,
// with the same options. p remains usable, but its later picks do not affect
// the result. If p is nil, With is [New] without options.
//
// Backends are matched by name. If the proportions are unchanged, the sequence
// simply continues. Otherwise each backend keeps its credit or debt against its
// ideal share, and picks go to the one furthest behind. A backend with weight 0
// keeps its balance. The package documentation gives the resulting bounds.
//
// Removed names are forgotten and new ones start at zero. When the set of names
// changes, balances are clamped to one request to avoid bursts.
//
// With returns the same errors as New. For n backends it takes time in the order
// of n log n, plus that of building the table. If the names, their order and the
// weights are unchanged, it shares p's table, and the length of the cycle costs nothing.
func (p *Picker) With(backends []Backend) (*Picker, error) {
	if p == nil {
		p = new(Picker)
	}
	next := &Picker{opts: p.opts}
	if err := next.setBackends(backends); err != nil {
		return nil, err
	}
	t := p.picks.Load()
	next.setDraws(p.draws)
	next.earlierPicks = p.earlierPicks + t
	if slices.Equal(next.members, p.members) { // the usual case at a reload or a health check
		next.plan, next.hadChoice = p.plan, p.hadChoice
		next.picks.Store(t)
		next.enableFastPath()
		return next, nil
	}

	oldIndex := make(map[member]int, len(p.members))
	for i, m := range p.members {
		oldIndex[m.identity()] = i
	}
	oldLags := p.lagsAfter(p.members, t)
	from := make([]int, len(next.members)) // each backend's index in p, or -1 if it is new
	lags := make([]int64, len(next.members))
	namesChanged := len(next.members) != len(p.members)
	for i, m := range next.members {
		j, ok := oldIndex[m.identity()]
		if !ok {
			from[i], namesChanged = -1, true
			continue
		}
		from[i], lags[i] = j, oldLags[j]
	}

	// A backend is active if its weight is positive. There are three plans to choose from:
	//
	//  1. The same backends are active, in the same proportions. The old plan goes on from the same pick.
	//  2. No active backend is ahead or behind, so a regular cycle is fair. It begins with its first pick,
	//     unless there is no history to continue, because all active backends are new or no earlier picker
	//     had a choice. Then it begins at the old position, or at Options.Phase, to keep replicas out of step.
	//  3. Otherwise the plan first repays the lags, which are clamped if the set of names has changed.
	sameActive, anyKnown, anyLag := len(next.targets) == len(p.targets), false, false
	for _, c := range next.targets {
		j := from[c.index]
		sameActive = sameActive && j >= 0 && p.members[j].weight > 0
		anyKnown = anyKnown || j >= 0
		anyLag = anyLag || lags[c.index] != 0
	}
	switch {
	case sameActive && next.canReusePlan(p, from):
		next.plan = p.reindexedPlan(from, lags, next.members)
		next.picks.Store(t)
	case !anyLag:
		next.plan = newPlan(next.opts.Schedule, next.members, nil)
		next.initialLags = lags
		if !anyKnown || !p.hadChoice {
			next.picks.Store(p.scaledPhase(t, next.cycle))
		}
	default:
		if namesChanged {
			for i := range lags {
				lags[i] = min(max(lags[i], -lagUnit), lagUnit)
			}
		}
		next.plan = newPlan(next.opts.Schedule, next.members, lags)
	}
	next.enableFastPath()
	next.hadChoice = p.hadChoice || next.kind > kindOne
	return next, nil
}

// canReusePlan reports whether old's plan also serves p: the shares are equal,
// and p's indexes fit in the table. Both must have the same active backends.
func (p *Picker) canReusePlan(old *Picker, from []int) bool {
	if len(p.members) > maxTable && old.table != nil {
		return false
	}
	var oldTotal, newTotal uint64
	for i, c := range p.targets {
		oldTotal += old.targets[i].weight
		newTotal += c.weight
	}
	for _, c := range p.targets {
		if c.weight*oldTotal != uint64(old.members[from[c.index]].weight)*newTotal {
			return false
		}
	}
	return true
}

// reindexedPlan returns p's plan with its indexes translated to those of
// members. from[i] is the index in p of members[i], or -1. The plan keeps p's
// pick numbers, so active members keep their initial lags. The others take
// theirs from lags, which is modified and retained.
func (p *Picker) reindexedPlan(from []int, lags []int64, members []member) plan {
	q := p.plan
	q.initialLags = lags
	to := make([]int32, len(p.members))
	moved := false
	for i, j := range from {
		if j < 0 {
			continue
		}
		if members[i].weight > 0 {
			q.initialLags[i] = p.initialLag(j)
		}
		to[j] = int32(i)
		moved = moved || i != j
	}
	if !moved {
		return q
	}
	q.table = slices.Clone(q.table)
	for t, i := range q.table {
		q.table[t] = uint16(to[i])
	}
	q.order, q.catchUp, q.tree.leaves = reindex(q.order, to), reindex(q.catchUp, to), reindex(q.tree.leaves, to)
	q.stages = slices.Clone(q.stages)
	for s := range q.stages {
		q.stages[s].leaves = reindex(q.stages[s].leaves, to)
	}
	return q
}

// reindex returns a copy of indexes with each i replaced by to[i].
func reindex(indexes, to []int32) []int32 {
	indexes = slices.Clone(indexes)
	for t, i := range indexes {
		indexes[t] = to[i]
	}
	return indexes
}

// initialLag returns the lag of backend i before pick 0.
func (p *plan) initialLag(i int) int64 {
	if p.initialLags == nil {
		return 0
	}
	return p.initialLags[i]
}

// scaledPhase converts the position of pick t in p's cycle to the same fraction
// of a cycle of another length. If p has fewer than two active backends it has
// no position, and Options.Phase applies.
func (p *Picker) scaledPhase(t, cycle uint64) uint64 {
	switch {
	case cycle == 0:
		return 0
	case p.kind <= kindOne:
		return p.opts.Phase % cycle
	}
	t -= min(t, p.cycleStart())
	return uint64(mulDiv(cycle, int64(t%p.cycle), p.cycle))
}
