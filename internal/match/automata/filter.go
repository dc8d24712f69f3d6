package automata

// Running a thousand expressions on each path would be slow. A Filter merges them into one graph of states,
// and a single "pass" over the path finds the candidates, which are the expressions that may match. For
// ^/api/v1, ^/api/[0-9]+ and ^/img/, which have the indexes 0, 1 and 2, the graph is
//
//	start ── "/" ─┬─ "api/" ─┬─ "v1"      accepts 0
//	              │          └─ [0-9]+    accepts 1
//	              └─ "img/"               accepts 2
//
// Candidates makes the whole pass, and for /api/v1 yields only 0. Quick is cheaper, because it follows only
// literals and never tries a class. It arrives at 0 too, but cannot rule out 1, which branches off at "api/".
// It returns 1 as a "side candidate".
//
// A Filter may yield too much, but must never miss a match. filter_build.go builds the graph, and
// filter_walk.go makes the pass.

import (
	"math"
	"slices"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
)

// A Filter finds the few of many expressions that may match a path; the caller runs them to be sure. It reads
// the path as expressions do, with escapes such as %61 decoded. It is immutable and safe for concurrent use.
//
// It is a nondeterministic automaton, so unlike a deterministic one it grows no faster than the expressions.
type Filter struct {
	start      *state
	states     int  // how many there are
	hasEscapes bool // a literal has a %
	// Expressions that end in the same state are twins. The state names only the first of them, and
	// nextTwin has for each expression the index of the next, or none.
	nextTwin []int32
	items    []item // for each expression
}

// An item is what a Filter keeps about one expression besides its states.
type item struct {
	priced      *Priced // nil if no Budget has to pay for running it
	unshortened *Filter // a Filter of this expression alone, if its repeats are shortened here; see Repeats
	prefix      string  // the text of FilterBuilder.AddPrefix, in lower case
	bySegment   bool    // a slash or the end of the path has to follow prefix
}

// These stand in place of the index of an expression.
const (
	none    = math.MaxInt32 // no expression; it is greater than any index
	several = -2            // more than one
)

// A state consumes a part of the path, and then leads to all of its successors.
type state struct {
	kind     stateKind
	literals uint8 // how many of next are of the kind literalState
	isShared bool  // more than one expression ends here or further on
	earliest int32 // the lowest index among those expressions, or none
	accepts  int32 // the lowest index of an expression that ends here, or none
	// sideCandidate is the expression that Quick cannot rule out when it goes on after this state: one that
	// ends here, or lies behind a successor that is a class, a run or a join. It can be none or several.
	sideCandidate int32
	id            int32

	literal  string       // of a literalState, in lower case
	next     []*state     // the literal ones come first, in the order of their first bytes
	branches *branchTable // for a byte, the index in next of the literal that begins with it
	class    *asciiSet    // of a classState or a run
	stops    *stopSet     // of a run: the bytes at which it ends, or at which a successor can begin
}

type stateKind uint8

const (
	literalState stateKind = iota // consumes literal, in either case
	classState                    // consumes one byte of class
	starState                     // a run: it consumes any number of the bytes of class
	plusState                     // a run of at least one byte
	endState                      // requires the end of the path
	joinState                     // consumes nothing, and is the only kind with several predecessors
)

// A Pass has the settings for one pass of a Filter over a path, and its outcome.
type Pass struct {
	// Before limits the candidates to the expressions with a lower index.
	Before int
	// Thorough rules out all that the Filter can. Otherwise a few expressions become candidates "unchecked",
	// as soon as they are told apart from all others, because running them is as fast as checking them.
	Thorough bool
	// Verbatim is for a text such as a query, whose escapes the expressions see as they are.
	Verbatim bool
	// Steps bounds the work, and is reduced by what the pass uses. A filter step is a visit to a state, or
	// the reading of a few bytes.
	Steps int
	// GaveUp is set before the first candidate is yielded. It says that the pass has run out of steps
	// or met a byte outside ASCII. Every expression is then a candidate, except one from FilterBuilder.AddPrefix
	// whose text the path does not begin with.
	GaveUp bool

	unchecked [maxUnchecked]int32 // the index plus 1 of each unchecked candidate; 0 in unused places
}

func (p *Pass) isUnchecked(index int) bool { return slices.Contains(p.unchecked[:], int32(index+1)) }

// Quick is a cheap alternative to Candidates. It follows literals until only one expression lies ahead, and
// returns that expression and the side candidate that it has passed, each -1 if there is none. If ok is false,
// there are more candidates or Quick cannot tell, and the caller has to use Candidates.
func (f *Filter) Quick(path string) (ahead, side int, ok bool) {
	if f.hasEscapes && !isPlain(path) { // the % of a literal must not match that of %61
		return -1, -1, false
	}
	s, pos, sideCandidate := f.start, 0, -1
	for s.isShared {
		if s.sideCandidate != none {
			if s.sideCandidate == several || sideCandidate >= 0 {
				return -1, -1, false
			}
			sideCandidate = int(s.sideCandidate)
		}
		if uint(pos) >= uint(len(path)) { // an endState behind s may accept, which sideCandidate leaves out
			return -1, -1, false
		}
		branch := s.branches[path[pos]]
		if branch == noBranch { // no literal fits, so only the side candidate remains
			return -1, sideCandidate, standsForItself(path[pos])
		}
		s = s.next[branch]
		pos++
		for i, literal := 1, s.literal; i < len(literal); i++ {
			if uint(pos) >= uint(len(path)) { // the path ends inside the literal, so nothing behind it can match
				return -1, sideCandidate, true
			}
			if c := path[pos]; c != literal[i] && escape.LowerCase[c] != literal[i] {
				return -1, sideCandidate, standsForItself(c)
			}
			pos++
		}
	}
	return int(s.earliest), sideCandidate, s.earliest != none
}

// standsForItself reports whether a mismatch at c is final. An escape may decode to the expected letter, and
// a character outside ASCII may be another case of it.
func standsForItself(c byte) bool { return c != '%' && c < utf8.RuneSelf }

// Candidates calls yield with the index of each expression that may match path, in ascending order, until it
// returns false. It allocates only pooled memory, which an ordinary path does not need.
func (f *Filter) Candidates(path string, p *Pass, yield func(index int) bool) {
	var w walk[string] // a composite literal would be copied
	w.filter, w.before, w.thorough = f, int32(min(p.Before, len(f.nextTwin))), p.Thorough
	w.steps, w.recordBelow = p.Steps, max(p.Steps-unrecordedSteps, 0)
	switch {
	case p.Verbatim:
		w.visitVerbatim(path)
	case isPlain(path):
		w.text = path
		w.visit(f.start, 0)
	default:
		w.visitDecoded(path)
	}
	p.Steps, p.GaveUp, p.unchecked = max(w.steps, 0), w.gaveUp, w.unchecked
	switch {
	case w.gaveUp:
		f.yieldAll(path, int(w.before), yield)
	case w.memory != nil && len(w.memory.found) > 0: // more than w.found can hold
		f.merge(w.memory.takeFound(), w.before, yield)
	case w.count > 0:
		f.merge(w.found[:w.count], w.before, yield)
	}
	if w.memory != nil {
		w.memory.release()
	}
}

// rulesOut reports whether the only expression of f cannot match text. The arguments are as in a Pass.
func (f *Filter) rulesOut(text string, verbatim bool, steps *int) bool {
	pass, ruledOut := Pass{Before: 1, Thorough: true, Verbatim: verbatim, Steps: *steps}, true
	f.Candidates(text, &pass, func(int) bool {
		ruledOut = false
		return false
	})
	*steps = pass.Steps
	return ruledOut
}

// yieldAll yields the candidates of a pass that has given up: every expression, apart from prefixes that the
// path does not have. No Budget bounds the caller's work on prefixes, so they are compared here, with a path
// that is decoded only once. Other expressions have an empty prefix, and so always pass.
func (f *Filter) yieldAll(path string, before int, yield func(int) bool) {
	var room regex.Room
	text := room.Spell(path, true, regex.MaxOpeningBytes+1) // the beginning of the path, decoded and in lower case
	for i, it := range f.items[:before] {
		n := len(it.prefix)
		hasText := n <= len(text) && string(text[:n]) == it.prefix
		hasPrefix := hasText && (!it.bySegment || n == len(text) || text[n] == '/')
		isCandidate := hasPrefix || n > regex.MaxOpeningBytes // text is too short to rule out so long a prefix
		if isCandidate && !yield(i) {
			return
		}
	}
}

// merge yields the expressions in found and their twins, in ascending order. found serves as a heap, in which
// each yielded index is replaced by its next twin. Thousands of twins thus cost nothing if an early one matches.
func (f *Filter) merge(found []int32, before int32, yield func(int) bool) {
	if len(found) > 1 {
		slices.Sort(found)
	}
	for found[0] < before && yield(int(found[0])) {
		found[0] = f.nextTwin[found[0]]
		siftDown(found)
	}
}

// siftDown restores the order of a min-heap whose first element has grown.
func siftDown(heap []int32) {
	for parent, child := 0, 1; child < len(heap); parent, child = child, 2*child+1 {
		if child+1 < len(heap) && heap[child+1] < heap[child] {
			child++
		}
		if heap[parent] <= heap[child] {
			return
		}
		heap[parent], heap[child] = heap[child], heap[parent]
	}
}
