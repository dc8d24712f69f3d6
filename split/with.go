package split

// New weights for a picker, without a new beginning.

import "slices"

// A member is what tells a backend from others, and its weight.
type member struct {
	name   string
	nth    int // among equal names, from 0; of the empty name, the index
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

func (m member) identity() member {
	m.weight = 0
	return m
}

func (m member) hash() uint64 { return mix(Hash(m.name) + uint64(m.nth)*golden) }

// Why no lag exceeds (n-1)/2. A backend's lag is its ideal number of picks minus
// its actual number. Let F(k) = k(n-k)/2, and assume that any k lags sum to at
// most F(k). Each backend earns its share of one pick, and i, which then has the
// largest lag v among the positive weights, is picked. A set that contains i does
// not grow. Take any other set of k with m ≥ 1 positive weights and sum X. Then
// X ≤ F(k-m) + m·v and X + v ≤ F(k+1) + 1, so X ≤ F(k) - m/2 + m/(m+1) ≤ F(k).
//
// No online algorithm does better. Two lags d < 1 apart, given the shares (1-d)/2
// and (1+d)/2, end up 1 apart whichever is picked. Their sum of squares grows by
// (1-d²)/2, so an adversary can spread the lags to (n-1)/2, (n-3)/2, and so on.
//
// Lags are therefore carried over whole. Clamping them is unbounded from n = 4,
// and redistributing the lag of a zero weight starves light backends when a heavy
// one flaps. Removed names are forgotten to keep memory bounded.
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
// With returns the same errors as New. It also precomputes 64 to 4,096 catch-up
// picks, each linear in the number of backends.
func (p *Picker) With(backends []Backend) (*Picker, error) {
	if p == nil {
		p = new(Picker)
	}
	next := &Picker{opts: p.opts}
	if err := next.fill(backends); err != nil {
		return nil, err
	}
	t := p.picks.Load()
	next.retries.Store(p.retries.Load())

	was := make(map[member]int, len(p.members))
	for i, m := range p.members {
		was[m.identity()] = i
	}
	old := p.lags(p.members, t)
	from := make([]int, len(next.members)) // index in p, -1: new
	lags := make([]int64, len(next.members))
	renamed := len(next.members) != len(p.members)
	for i, m := range next.members {
		j, ok := was[m.identity()]
		if !ok {
			from[i], renamed = -1, true
			continue
		}
		from[i], lags[i] = j, old[j]
	}

	// Of the backends of positive weight: are they the same, is one of them
	// known, and is one of them owed anything?
	same, known, owed := len(next.targets) == len(p.targets), false, false
	for _, c := range next.targets {
		j := from[c.index]
		same = same && j >= 0 && p.members[j].weight > 0
		known = known || j >= 0
		owed = owed || lags[c.index] != 0
	}
	switch {
	case same && next.proportional(p, from):
		next.plan = p.renamed(from, lags, next.members)
		next.picks.Store(t)
	case !owed:
		next.plan = newPlan(next.opts.Schedule, next.members, nil)
		next.start = lags
		if !known || !p.chose {
			next.picks.Store(p.phase(t, next.cycle))
		}
	default:
		if renamed {
			for i := range lags {
				lags[i] = min(max(lags[i], -one), one)
			}
		}
		next.plan = newPlan(next.opts.Schedule, next.members, lags)
	}
	next.settle()
	next.chose = p.chose || next.kind > kindOne
	return next, nil
}

// proportional tells whether p gives the backends of positive weight, which
// are those of old, the same shares, in a plan that can be renamed.
func (p *Picker) proportional(old *Picker, from []int) bool {
	if len(p.members) > maxTable && old.table != nil {
		return false
	}
	var was, is uint64
	for i, c := range p.targets {
		was += old.targets[i].weight
		is += c.weight
	}
	for _, c := range p.targets {
		if c.weight*was != uint64(old.members[from[c.index]].weight)*is {
			return false
		}
	}
	return true
}

// renamed returns p's plan for members, of which number i is number from[i] of
// p, or new if that is negative. Those of weight 0 have lags.
func (p *Picker) renamed(from []int, lags []int64, members []member) plan {
	q := p.plan
	q.start = lags
	to := make([]int32, len(p.members))
	moved := false
	for i, j := range from {
		if j < 0 {
			continue
		}
		if members[i].weight > 0 {
			q.start[i] = p.started(j)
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
	q.order = slices.Clone(q.order)
	for t, i := range q.order {
		q.order[t] = to[i]
	}
	q.lead = slices.Clone(q.lead)
	for t, i := range q.lead {
		q.lead[t] = to[i]
	}
	return q
}

// started returns the lag with which backend i began.
func (p *plan) started(i int) int64 {
	if p.start == nil {
		return 0
	}
	return p.start[i]
}

// phase returns the slot of a cycle that is as far through it as pick t is
// through p's, or the one that the options ask for if p has had no choice yet.
func (p *Picker) phase(t, cycle uint64) uint64 {
	switch {
	case cycle == 0:
		return 0
	case p.kind <= kindOne:
		return p.opts.Phase % cycle
	}
	t -= min(t, uint64(len(p.lead)))
	return uint64(mulDiv(cycle, int64(t%p.cycle), p.cycle))
}
