package split

// This file changes the weights of a picker without restarting its schedule.
//
// A backend's lag is its ideal number of picks minus its actual number, with lagUnit as one pick. If a and b
// have equal weights and a has had the only pick, their lags are -1/2 and +1/2: b is behind. After a change
// to the weights 2 and 1, b should therefore be picked first, although a new picker would begin with a.
//
// A Picker embeds a plan (plan.go), which maps the number of a pick to a backend: after some picks that reduce
// the lags, it repeats a cycle. The methods and fields about lags are the plan's. With computes the lags that
// the old plan has left, and hands them to a new plan. A backend is "active" if its weight is positive.

import "slices"

// A member is a backend's weight and the identity by which it is recognized across updates.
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

// With returns a picker for new backends that continues from p's current state,
// with the same options. p remains usable, but its later picks do not affect
// the result. If p is nil, With is [New] without options.
//
// Backends are matched by name. If the proportions are unchanged, the sequence
// simply continues. Otherwise each backend keeps its lag, which is how far it is
// behind its ideal share or ahead of it, and picks go to the one furthest behind. A backend
// with weight 0 keeps its lag too. The package documentation gives the resulting bounds.
//
// Removed names are forgotten and new ones start at zero. When the set of names
// changes, lags may be clamped to one request to avoid bursts.
//
// With returns the same errors as New. For n backends it takes time in the order
// of n log n, plus that of building the table. If the names, their order and the
// weights are unchanged, it shares p's table and builds none.
func (p *Picker) With(backends []Backend) (*Picker, error) {
	if p == nil {
		p = new(Picker)
	}
	next := &Picker{opts: p.opts}
	if err := next.setBackends(backends); err != nil {
		return nil, err
	}
	// Carry the counters over. draws and earlierPicks seed retries and PickLeast, and do not affect the plan.
	t := p.picks.Load() // the number of p's next pick, 1 in the example
	next.setDraws(p.draws)
	next.earlierPicks = p.earlierPicks + t
	if slices.Equal(next.members, p.members) { // the usual case at a reload or a health check
		next.plan, next.hadChoice = p.plan, p.hadChoice
		next.picks.Store(t)
		next.enableFastPath()
		return next, nil
	}

	// Find each backend in the old list, and take over its lag. Removed names are forgotten, to bound memory.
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

	// Choose the plan. Only the active backends, which targets lists, decide between the three cases.
	sameActiveSet, anyActiveIsOld, anyActiveLags := len(next.targets) == len(p.targets), false, false
	for _, c := range next.targets {
		j := from[c.index]
		sameActiveSet = sameActiveSet && j >= 0 && p.members[j].weight > 0
		anyActiveIsOld = anyActiveIsOld || j >= 0
		anyActiveLags = anyActiveLags || lags[c.index] != 0
	}
	switch {
	case sameActiveSet && next.canReusePlan(p, from):
		// The proportions are the same, as if a and b both got the weight 2. The old plan simply goes on.
		next.plan = p.reindexedPlan(from, lags, next.members)
		next.picks.Store(t)
	case !anyActiveLags:
		// Nobody is behind, as if a and b had had one pick each. A plain cycle is fair, from its first pick.
		next.plan = newPlan(next.opts.Schedule, next.members, nil)
		next.initialLags = lags // inactive backends may still have lags
		// But the lags are also 0 if all active backends are new, or no earlier picker had two active ones (hadChoice).
		// Then start as far into the cycle as p was, or at Options.Phase, so that replicas do not pick in step.
		if !anyActiveIsOld || !p.hadChoice {
			next.picks.Store(p.scaledPhase(t, next.cycle))
		}
	default: // the example: the new plan first lets b catch up
		// While the names stay the same, lags must be carried over unchanged. Clamping them would let the error
		// grow without bound for four or more backends. Sharing out the lag of an inactive backend would starve
		// light backends when a heavy one keeps dropping to 0 and returning. The end of this file proves a bound.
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

// canReusePlan reports whether old's plan also serves p: the shares are equal, and p's indexes fit in the
// 16 bits of a table's entries. Both must have the same active backends. from maps p's indexes to old's.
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

// reindexedPlan returns p's plan with its indexes translated to those of members. from[i] is the index in p
// of members[i], or -1. lags holds the current lags of members, and is modified and retained.
//
// The plan goes on from p's pick number, and lagsAfter adds all picks since pick 0 to the initial lags. So
// an active member keeps its initial lag from p: with its current lag, the picks so far would count twice.
// lagsAfter adds nothing for an inactive member, which therefore starts from its current lag.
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

// scaledPhase converts the position of pick t in p's cycle to the same fraction of a cycle of another length.
// If p has fewer than two active backends it has no position, and Options.Phase applies.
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

// Appendix: why no lag of n backends exceeds (n-1)/2, if each pick goes to the largest lag of an active backend.
//
// Let F(k) = k(n-k)/2, so that F(1) is the bound. By induction over the picks, any k lags sum to at most
// F(k). At a pick, the active backends first gain their shares, which sum to 1. Then backend i, which has
// the largest lag v among them, loses 1. So the sum of a set cannot grow if the set contains i, or no
// active backend. Take any other set of k backends, of which m ≥ 1 are active, with the new sum X:
//
//	X     ≤ F(k-m) + m·v  its inactive lags have not changed, and each active one is at most v
//	X + v ≤ F(k+1) + 1    together with i, it has gained at most 1
//
// Adding m times the second line to the first removes v. Since F(k-m) + m·F(k+1) = (m+1)·(F(k) - m/2),
// that leaves X ≤ F(k) - m/2 + m/(m+1), which is at most F(k).
//
// No algorithm does better without knowing the future weights. Take two backends whose lags differ by
// d < 1, and give the share (1-d)/2 to the one further behind and (1+d)/2 to the other. Whichever is picked,
// their lags then differ by 1, and the sum of their squares has grown by (1-d²)/2. By repeating this, an
// adversary can spread the lags to (n-1)/2, (n-3)/2, and so on.
