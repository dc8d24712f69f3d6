package automata

// One pass of a Filter over a path. It finds the candidates, which are the expressions that may match;
// filter.go draws the graph of states that it walks through.
//
// The pass is a depth-first search, which for most paths follows a single branch. Runs (repeated classes) and
// alternatives can bring it to the same state and position more than once. A pass that takes many steps
// therefore begins to record where it has been, which keeps it linear in the path.
//
// A pass gives up if it runs out of steps, or if it needs to read a byte outside ASCII, about which the states
// know nothing. With Pass.Verbatim, such a byte anywhere in the text is enough. So that no match is missed,
// Filter.yieldAll then rules out nothing but plain prefixes.

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/escape"
)

const (
	unrecordedSteps = 256 // how many steps a pass takes before it begins to record
	bytesPerStep    = 8   // reading so many bytes of a run or a literal costs one step
	maxUnchecked    = 2   // how many candidates a pass that is not thorough may leave unchecked; see walk.run
)

// A walk is a pass over a text, which is the decoded path up to its first byte outside ASCII.
type walk[T input] struct {
	text T
	progress
}

// progress is the part of a walk that does not depend on the type of its text. A walk over a string can thus
// hand it to a walk over decoded bytes, and take it back afterwards.
type progress struct {
	filter      *Filter
	steps       int   // how many are left
	recordBelow int   // the walk records once fewer steps than this are left
	before      int32 // only expressions with a lower index are wanted
	thorough    bool  // no candidate may be left unchecked
	isTruncated bool  // the path goes on after the text, with a byte outside ASCII
	gaveUp      bool

	unchecked [maxUnchecked]int32 // the index plus 1 of each unchecked candidate; 0 in unused places
	count     int                 // of the elements of found that are in use
	// found has the candidates so far. Of expressions that end in the same state, it has only the first. If it
	// overflows, memory.found takes its place.
	found  [8]int32
	memory *memory // nil until it is needed
}

// isPlain reports whether path is ASCII and needs no decoding. It may have %2F, but not %61 or a lone %.
func isPlain(path string) bool {
	escapeAt := strings.IndexByte(path, '%')
	return isASCII(path) && (escapeAt < 0 || escape.IsNormal(path[escapeAt:]))
}

func isASCII(text string) bool {
	var all uint64
	rest := text
	for ; len(rest) >= 8; rest = rest[8:] {
		all |= load64(rest, 0)
	}
	for i := range len(rest) {
		all |= uint64(rest[i])
	}
	return all&0x8080808080808080 == 0
}

// visitVerbatim makes the whole pass over a text whose escapes are not to be decoded.
func (p *progress) visitVerbatim(text string) {
	p.steps -= len(text) / (8 * bytesPerStep) // isASCII reads 8 bytes at a time
	if p.steps < 0 || !isASCII(text) {
		p.gaveUp = true
		return
	}
	w := walk[string]{text, *p}
	w.visit(p.filter.start, 0)
	*p = w.progress
}

// visitDecoded makes the whole pass for a path that is not plain.
func (p *progress) visitDecoded(path string) {
	decoding := len(path) / 2 // its cost in steps
	if decoding > p.steps {
		p.gaveUp = true
		return
	}
	p.steps -= decoding
	m := p.borrow()
	m.text = escape.AppendNormal(m.text[:0], path, false)
	w := walk[[]byte]{m.text, *p}
	if end := slices.IndexFunc(w.text, func(c byte) bool { return c >= utf8.RuneSelf }); end >= 0 {
		w.text, w.isTruncated = w.text[:end], true
	}
	w.visit(p.filter.start, 0)
	*p = w.progress
}

// visit finds the candidates in s and behind it. s has consumed the text up to pos. The loop follows the one
// literal successor that fits the text, and all other successors are entered by recursion.
func (w *walk[T]) visit(s *state, pos int) {
	text := w.text
	for {
		if s.accepts < w.before {
			w.accept(s.accepts)
		}
		for i := int(s.literals); i < len(s.next); i++ {
			w.enter(s.next[i], pos)
		}
		if uint(pos) >= uint(len(text)) {
			w.reachEnd()
			return
		}
		branch := s.branches[text[pos]]
		if branch == noBranch {
			return
		}
		s = s.next[branch]
		w.steps -= 1 + len(s.literal)/bytesPerStep
		if len(s.literal) > 1 && !hasLiteral(text, pos, s.literal) {
			if pos+len(s.literal) > len(text) {
				w.reachEnd()
			}
			return
		}
		pos += len(s.literal)
	}
}

// enter is like visit for a state that is not a literal, and has yet to consume its part.
func (w *walk[T]) enter(s *state, pos int) {
	if !w.takeStep() || s.earliest >= w.before {
		return
	}
	if s.kind == classState || s.kind == plusState {
		if pos == len(w.text) || !s.class.has(w.text[pos]) {
			return
		}
		pos++
	}
	switch s.kind {
	case classState:
		w.visit(s, pos)
	case starState, plusState:
		w.run(s, pos)
	case endState:
		if pos == len(w.text) {
			w.visit(s, pos)
		}
	case joinState:
		if !w.hasBeenAt(s, pos) {
			if w.isRecording() {
				w.record(s, pos, pos)
			}
			w.visit(s, pos)
		}
	}
}

// run is enter for a run, such as [^/]+. It moves from one stop to the next, and visits s at each. A stop is a
// position at which a successor of s can begin, or at which the run has to end.
func (w *walk[T]) run(s *state, pos int) {
	// Only one expression lies ahead. Running it is as fast as walking on, so it becomes a candidate unchecked.
	// The pass notes which candidates those are, because a Budget does not charge for them.
	if !s.isShared && !w.thorough && w.count < maxUnchecked {
		w.unchecked[w.count] = s.earliest + 1 // at the place that a new candidate gets in w.found
		w.accept(s.earliest)
		return
	}
	for w.takeStep() && !w.hasBeenAt(s, pos) {
		stop := nextStop(s.stops, w.text, pos)
		w.steps -= (stop - pos) / bytesPerStep
		if w.isRecording() {
			w.record(s, pos, stop)
		}
		w.visit(s, stop)
		isSettled := !s.isShared && slices.Contains(w.found[:w.count], s.earliest) // nothing more to find
		if isSettled || stop == len(w.text) || !s.class.has(w.text[stop]) {
			return
		}
		pos = stop + 1
	}
}

// takeStep pays for one step, and reports whether the walk can go on.
func (p *progress) takeStep() bool {
	p.steps--
	if p.steps < 0 {
		p.gaveUp = true
	}
	return !p.gaveUp
}

// reachEnd is called where the walk would read beyond its text. If the path goes on there, an expression might
// match the part that was cut off, so the walk has to give up.
func (p *progress) reachEnd() {
	if p.isTruncated {
		p.gaveUp = true
	}
}

// accept makes an expression a candidate, and with it all later ones that end in the same state.
func (p *progress) accept(index int32) {
	switch {
	case slices.Contains(p.found[:p.count], index):
	case p.count < len(p.found):
		p.found[p.count] = index
		p.count++
	default:
		m := p.borrow()
		if len(m.found) == 0 {
			m.found = append(m.found, p.found[:]...)
		}
		p.steps -= m.addFound(index, p.filter) // which returns its cost
	}
}

// hasBeenAt reports whether a visit to s at pos is recorded. Visits before the recording began are not.
func (p *progress) hasBeenAt(s *state, pos int) bool {
	return p.memory != nil && p.memory.has(s, pos)
}

func (p *progress) isRecording() bool { return p.steps < p.recordBelow }

// record notes that s has been visited at the positions from first to last.
func (w *walk[T]) record(s *state, first, last int) {
	w.steps -= w.borrow().mark(s, first, last, len(w.text), w.filter)
}

// borrow returns the pooled memory of the walk, and takes it from the pool on first use.
func (p *progress) borrow() *memory {
	if p.memory == nil {
		p.memory = memories.Get().(*memory)
	}
	return p.memory
}

// hasLiteral reports whether text, in lower case, has literal at pos.
func hasLiteral[T input](text T, pos int, literal string) bool {
	if pos+len(literal) > len(text) {
		return false
	}
	text = text[pos : pos+len(literal)]
	if len(literal) < 8 {
		for i := range len(literal) {
			if escape.LowerCase[text[i]] != literal[i] {
				return false
			}
		}
		return true
	}
	last := len(literal) - 8
	for i := 0; i < last; i += 8 {
		if lower64(load64(text, i)) != load64(literal, i) {
			return false
		}
	}
	return lower64(load64(text, last)) == load64(literal, last)
}
