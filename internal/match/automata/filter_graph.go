package automata

// The states of a Filter while it is being built. For ^/api/v1 (expression 0) and ^/api/[0-9]+ (1) they are
//
//	start ── "/api/" ─┬─ "v1"    accepts 0
//	                  └─ [0-9]+  accepts 1
//
// Literals form a radix tree. A state can also have successors of other kinds: a class, a run (a
// repeated class), the end of the path, or a join, in which alternatives meet again. The graph has no cycles.
// afterLiteral, after and join add states. In the end, finish fills in the fields that filter.go explains.

import (
	"encoding/binary"
	"slices"
	"strings"
)

// A graph creates a state only if it does not have it yet.
type graph struct {
	start      *state
	anywhere   *state // the run of any bytes with which an unanchored expression begins
	byLiterals []bool // for every state, by id: whether the way from start to it has only literals
	hasEscapes bool   // for Filter.hasEscapes

	edges   map[edge]*state
	joins   map[string]*state      // by joinKey
	classes map[asciiSet]*asciiSet // lets states share equal classes
}

// An edge identifies a state that is neither a literal nor a join.
type edge struct {
	from, kind int32
	class      asciiSet
}

// begin prepares a zero graph.
func (g *graph) begin() {
	if g.start != nil {
		return
	}
	g.edges, g.joins, g.classes = map[edge]*state{}, map[string]*state{}, map[asciiSet]*asciiSet{}
	g.start = g.newState(literalState, true)
	g.anywhere = g.after(g.start, starState, allASCII)
}

func (g *graph) newState(kind stateKind, byLiterals bool) *state {
	g.byLiterals = append(g.byLiterals, byLiterals)
	return &state{kind: kind, id: int32(len(g.byLiterals) - 1), accepts: none}
}

// afterLiteral returns the state to which a text in lower case leads from s, and adds the missing states.
func (g *graph) afterLiteral(s *state, text string) *state {
	g.hasEscapes = g.hasEscapes || strings.Contains(text, "%")
	for text != "" {
		i, found := s.findLiteral(text[0])
		if !found {
			leaf := g.newState(literalState, g.byLiterals[s.id])
			leaf.literal = text
			s.addLiteral(leaf)
			return leaf
		}
		next := &s.next[i]
		literal, common := (*next).literal, 1
		for common < min(len(text), len(literal)) && text[common] == literal[common] {
			common++
		}
		if common < len(literal) {
			*next = g.split(*next, common)
		}
		s, text = *next, text[common:]
	}
	return s
}

// split moves the first n bytes of the literal of s into a new state before s, and returns the new state.
func (g *graph) split(s *state, n int) *state {
	head := g.newState(literalState, g.byLiterals[s.id])
	head.literal, s.literal = s.literal[:n], s.literal[n:]
	head.addLiteral(s)
	return head
}

func (s *state) addLiteral(next *state) {
	i, _ := s.findLiteral(next.literal[0])
	s.next = slices.Insert(s.next, i, next)
	s.literals++
}

// findLiteral returns the place in s.next for a literal that begins with c.
func (s *state) findLiteral(c byte) (i int, found bool) {
	return slices.BinarySearchFunc(s.next[:s.literals], c, func(next *state, c byte) int { return int(next.literal[0]) - int(c) })
}

// labels returns the first bytes of the literal successors of s.
func (s *state) labels() (set asciiSet) {
	for _, next := range s.next[:s.literals] {
		set.add(next.literal[0])
	}
	return set
}

func (g *graph) hasEdge(s *state, kind stateKind, class asciiSet) bool {
	return g.edges[edge{s.id, int32(kind), class}] != nil
}

// after returns the successor of s with the given kind and class, and creates it if necessary.
func (g *graph) after(s *state, kind stateKind, class asciiSet) *state {
	key := edge{s.id, int32(kind), class}
	if next := g.edges[key]; next != nil {
		return next
	}
	if g.classes[class] == nil {
		g.classes[class] = new(class)
	}
	next := g.newState(kind, false)
	next.class = g.classes[class]
	g.edges[key], s.next = next, append(s.next, next)
	return next
}

func joinKey(states []*state) string {
	key := make([]byte, 0, 4*maxSpellings)
	for _, s := range states {
		key = binary.LittleEndian.AppendUint32(key, uint32(s.id))
	}
	return string(key)
}

func (g *graph) hasJoin(states []*state) bool { return g.joins[joinKey(states)] != nil }

// join returns a state that is reached whenever one of the given ones is.
func (g *graph) join(states []*state) *state {
	if len(states) == 1 {
		return states[0]
	}
	if slices.Contains(states, g.anywhere) {
		return g.anywhere // it is reached at every position
	}
	key := joinKey(states)
	if g.joins[key] == nil {
		joint := g.newState(joinState, false)
		for _, s := range states {
			s.next = append(s.next, joint)
		}
		g.joins[key] = joint
	}
	return g.joins[key]
}

// finish tells each state what lies behind it, and removes those that lead to no expression.
func (g *graph) finish() {
	f := finisher{
		first:    make([]asciiSet, len(g.byLiterals)),
		stops:    map[asciiSet]*stopSet{},
		branches: map[asciiSet]*branchTable{},
	}
	f.finish(g.start)
}

// A finisher has what graph.finish needs only while it works.
type finisher struct {
	first []asciiSet // by state.id: the bytes with which a match can go on into the state; empty for a literal

	// Equal sets and tables are shared.
	stops    map[asciiSet]*stopSet
	branches map[asciiSet]*branchTable
}

// finish fills in the fields of s, after those of all the states behind it.
func (f *finisher) finish(s *state) {
	if s.branches != nil { // only finish sets it, so s is a join that was reached before
		return
	}
	// Sum up the expressions that end in or behind s. For "/api/" in the example, the earliest is 0, isShared
	// says that there are several, and the side candidate is 1, which comparing literals cannot rule out.
	s.branches, s.earliest, s.sideCandidate = f.branchTable(s.labels()), s.accepts, none
	if s.accepts != none {
		s.addSideCandidate(s) // so far, isShared and earliest describe only the expressions that end in s
	}
	var nonLiteralFirst asciiSet // the first bytes of the successors other than literals
	for _, next := range s.next {
		f.finish(next)
		if next.earliest == none { // it leads to no expression
			continue
		}
		addsExpression := s.earliest != none && s.earliest != next.earliest
		s.isShared = s.isShared || next.isShared || addsExpression
		// A side candidate is for a path that goes on after s, and such a path cannot pass an endState.
		if next.kind != literalState && next.kind != endState {
			s.addSideCandidate(next)
		}
		s.earliest = min(s.earliest, next.earliest)
		nonLiteralFirst = nonLiteralFirst.union(f.first[next.id])
	}
	s.next = slices.DeleteFunc(s.next, func(next *state) bool { return next.kind != literalState && next.earliest == none })

	// Find the bytes with which any successor can begin: v, V and the digits for "/api/". Then those for s itself.
	following := nonLiteralFirst.union(s.labels().withUpperCase())
	switch s.kind {
	case classState, plusState:
		f.first[s.id] = *s.class
	case starState: // it may consume nothing
		f.first[s.id] = s.class.union(following)
	case joinState:
		f.first[s.id] = following
	}
	// Give a run its "stops". Matching skips through a run to the next byte that ends it or begins a successor.
	// The .* that .*/a and .*/b share would stop at every slash, so it looks for the pairs /a and /b instead.
	stopsOften := following.size() > 1 || following.has('/')
	switch {
	case s.kind != starState && s.kind != plusState: // only a run has stops
	case *s.class == allASCII && s.isShared && s.literals > 0 && stopsOften:
		s.stops = &stopSet{bytes: following, pairs: newPairSet(s, nonLiteralFirst)}
	default:
		s.stops = f.stopSet(following.union(s.class.complement()))
	}
}

// addSideCandidate adds the expressions that end in or behind other to s.sideCandidate.
func (s *state) addSideCandidate(other *state) {
	if other.isShared || s.sideCandidate != none && s.sideCandidate != other.earliest {
		s.sideCandidate = several
	} else {
		s.sideCandidate = other.earliest
	}
}

func (f *finisher) branchTable(labels asciiSet) *branchTable {
	if labels == (asciiSet{}) {
		return &noBranches
	}
	if f.branches[labels] == nil {
		f.branches[labels] = newBranchTable(labels)
	}
	return f.branches[labels]
}

func (f *finisher) stopSet(bytes asciiSet) *stopSet {
	if f.stops[bytes] == nil {
		f.stops[bytes] = &stopSet{bytes: bytes}
		if bytes.size() == 1 {
			f.stops[bytes].only = bytes.members()
		}
	}
	return f.stops[bytes]
}
