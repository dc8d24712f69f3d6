package automata

// What a Filter is, and how it hands out its candidates.

import (
	"math"
	"slices"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/regex"
)

// A Filter finds the few of many expressions that may match a path. It never misses one that
// matches; the caller runs the candidates to be sure. It reads the path as expressions do, with
// escapes such as %61 decoded. It is immutable and safe for concurrent use.
//
// It is a nondeterministic automaton in which expressions share their states for as long as they
// agree, as words do in a radix tree. /api/v[0-9]+/ is read once, however many expressions begin
// like that. Unlike a deterministic automaton it grows no faster than the expressions.
type Filter struct {
	start      *state
	states     int
	hasEscapes bool    // a literal has a %
	twins      []int32 // for each expression, the next one that ends in the same state, or none
	items      []item  // for each expression
}

// An item has what FilterBuilder.Compile or AddPrefix were given.
type item struct {
	priced    *Priced // nil if it is free
	exact     *Filter // nil unless this one has left out some of its repetitions; see Repeats
	prefix    string  // in lower case
	bySegment bool
}

// These stand in place of the index of an expression.
const (
	none    = math.MaxInt32 // it is greater than any index
	several = -2
)

// A state consumes a part of the path, and then leads to all of its successors.
type state struct {
	kind     stateKind
	literals uint8 // how many of next are of the kind literalState
	isShared bool  // more than one expression ends here or further on
	earliest int32 // the first of those expressions, or none
	accepts  int32 // the first expression that ends here, or none
	aside    int32 // the one that a longer path can reach from here other than by a literal, or none, or several
	id       int32

	literal  string       // of a literalState, in lower case
	next     []*state     // the literal ones come first, in the order of their first bytes
	branches *branchTable // finds them
	class    *asciiSet    // of a classState or a run
	stops    *stopSet     // of a run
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
	// Thorough rules out all that the Filter can. Otherwise up to two expressions become candidates
	// as soon as they are told apart from all others, because running them is as fast.
	Thorough bool
	// Verbatim is for a text such as a query, whose escapes the expressions see as they are.
	Verbatim bool
	// Steps bounds the work, and is reduced by what the pass uses. A step is a visit to a state, or
	// the reading of a few bytes.
	Steps int
	// GaveUp is set before the first candidate is yielded. It says that the pass has run out of steps
	// or met a byte outside ASCII, so that every expression is a candidate.
	GaveUp bool

	hasty [maxHasty]int32 // one more than the index of each candidate that was not checked thoroughly, or 0
}

func (p *Pass) isHasty(index int) bool { return slices.Contains(p.hasty[:], int32(index+1)) }

// Quick is a first try, which follows only the literal text with which the expressions begin. It
// reports false unless that leaves at most two candidates. They are in no order, and -1 stands for none.
func (f *Filter) Quick(path string) (a, b int, ok bool) {
	if f.hasEscapes && !isPlain(path) { // the % of a literal must not match that of %61
		return -1, -1, false
	}
	s, pos, aside := f.start, 0, -1
	for s.isShared {
		if s.aside != none {
			if s.aside == several || aside >= 0 {
				return -1, -1, false
			}
			aside = int(s.aside)
		}
		if uint(pos) >= uint(len(path)) {
			return -1, -1, false
		}
		branch := s.branches[path[pos]]
		if branch == noBranch {
			return -1, aside, standsForItself(path[pos])
		}
		s = s.next[branch]
		pos++
		for i, literal := 1, s.literal; i < len(literal); i++ {
			if uint(pos) >= uint(len(path)) {
				return -1, aside, true
			}
			if c := path[pos]; c != literal[i] && escape.LowerCase[c] != literal[i] {
				return -1, aside, standsForItself(c)
			}
			pos++
		}
	}
	return int(s.earliest), aside, s.earliest != none
}

func standsForItself(c byte) bool { return c != '%' && c < utf8.RuneSelf }

// Candidates calls yield with the index of each expression that may match path, in ascending
// order, until it returns false. It allocates only pooled memory, which an ordinary path does not
// need.
func (f *Filter) Candidates(path string, p *Pass, yield func(index int) bool) {
	var w walk[string] // a composite literal would be copied
	w.filter, w.before, w.thorough = f, int32(min(p.Before, len(f.twins))), p.Thorough
	w.steps, w.quickUntil = p.Steps, max(p.Steps-quickSteps, 0)
	switch {
	case p.Verbatim:
		w.visitVerbatim(path)
	case isPlain(path):
		w.text = path
		w.visit(f.start, 0)
	default:
		w.visitDecoded(path)
	}
	p.Steps, p.GaveUp, p.hasty = max(w.steps, 0), w.gaveUp, w.hasty
	switch {
	case w.gaveUp:
		f.yieldAll(path, int(w.before), yield)
	case w.memory != nil && len(w.memory.found) > 0:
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

// yieldAll yields the candidates of a pass that has given up. No budget bounds the prefixes among them,
// so it compares those itself, with a path that is decoded only once.
func (f *Filter) yieldAll(path string, before int, yield func(int) bool) {
	var room regex.Room
	text := room.Spell(path, true, regex.MaxOpeningBytes+1)
	for i, it := range f.items[:before] {
		n := len(it.prefix)
		hasText := n <= len(text) && string(text[:n]) == it.prefix
		hasPrefix := hasText && (!it.bySegment || n == len(text) || text[n] == '/')
		isCandidate := hasPrefix || n > regex.MaxOpeningBytes
		if isCandidate && !yield(i) {
			return
		}
	}
}

// merge yields the expressions in found and their twins, in ascending order. Thousands of twins thus
// cost nothing if an early one matches. found serves as a heap.
func (f *Filter) merge(found []int32, before int32, yield func(int) bool) {
	if len(found) > 1 {
		slices.Sort(found)
	}
	for found[0] < before && yield(int(found[0])) {
		found[0] = f.twins[found[0]]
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
