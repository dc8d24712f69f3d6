package automata

import (
	"math/bits"
	"slices"
	"unicode/utf8"
)

// A Filter finds, in one pass over a text, the few of many expressions that may
// match at its beginning. It never misses one that matches; the caller runs the
// candidates to be sure. It is immutable and safe for concurrent use.
//
// It is a nondeterministic automaton in which expressions share their states for
// as long as they agree, as words do in a trie. After /api/v[0-9]+/ one state is
// active, however many expressions begin like that. Unlike a deterministic
// automaton it is never much larger than the expressions.
type Filter struct {
	states  []state // the first is the start
	edges   []edge  // sorted by state, kind and label
	classes []byteSet
	all     []uint32 // the index of every expression
}

// A state has three consecutive ranges of Filter.edges.
type state struct {
	labels                    [2]uint64 // a bit for the label of each byteEdge
	bytes, classes, free, end uint32    // where each range begins, and where the last ends
}

type edge struct {
	kind  edgeKind
	label uint32
	to    uint32
}

type edgeKind uint8

// The last three kinds are free: they consume nothing.
const (
	byteEdge   edgeKind = iota // consumes the byte label, in either case
	classEdge                  // consumes a byte of classes[label]
	emptyEdge                  // is always followed
	endEdge                    // is followed at the end of the text
	acceptEdge                 // makes expression label a candidate, and leads nowhere
)

// A Buffer holds the result of a Filter. It is small enough for the stack.
type Buffer struct {
	n        int
	overflow bool
	items    [64]uint32
}

// add reports whether it has added item, which it does only once.
func (b *Buffer) add(item uint32) bool {
	if slices.Contains(b.items[:b.n], item) {
		return false
	}
	if b.n == len(b.items) {
		b.overflow = true
		return false
	}
	b.items[b.n] = item
	b.n++
	return true
}

// StringCandidates returns the indexes of the expressions that may match, in
// ascending order. The caller must not modify them. All expressions are
// candidates if the pass meets a byte outside ASCII, or more than 64 candidates or
// active states. It does not allocate.
//
// If it were inlined into another package, the compiler would move buf to the heap.
//
//go:noinline
func (f *Filter) StringCandidates(buf *Buffer, text string) []uint32 {
	return candidates(f, buf, text)
}

// Candidates is like StringCandidates for bytes.
//
//go:noinline
func (f *Filter) Candidates(buf *Buffer, text []byte) []uint32 { return candidates(f, buf, text) }

// All returns the index of every expression. The caller must not modify them.
func (f *Filter) All() []uint32 { return f.all }

func candidates[T input](f *Filter, found *Buffer, text T) []uint32 {
	found.n, found.overflow = 0, false
	active, next := new(Buffer), new(Buffer)
	f.enter(0, active, found, len(text) == 0)
	for pos := 0; pos < len(text) && active.n > 0 && !active.overflow; pos++ {
		if active.n == 1 {
			active.items[0], pos = followLiteral(f, active.items[0], text, pos)
		}
		c, atEnd := lower(text[pos]), pos == len(text)-1
		if c >= utf8.RuneSelf {
			return f.all
		}
		next.n = 0
		for _, id := range active.items[:active.n] {
			s := &f.states[id]
			if s.hasLabel(c) {
				f.enter(f.edges[s.edgeFor(c)].to, next, found, atEnd)
			}
			for _, e := range f.edges[s.classes:s.free] {
				if f.classes[e.label].has(text[pos]) {
					f.enter(e.to, next, found, atEnd)
				}
			}
		}
		active, next = next, active
	}
	if active.overflow || found.overflow {
		return f.all
	}
	slices.Sort(found.items[:found.n])
	return found.items[:found.n]
}

// followLiteral is the fast path for a single active state. It advances through
// states that only have byte edges, and stops before the last byte.
func followLiteral[T input](f *Filter, id uint32, text T, pos int) (uint32, int) {
	for s := &f.states[id]; pos < len(text)-1 && s.classes == s.free; pos++ {
		c := lower(text[pos])
		if !s.hasLabel(c) {
			break
		}
		to := f.edges[s.edgeFor(c)].to
		s = &f.states[to]
		if s.free != s.end {
			break
		}
		id = to
	}
	return id, pos
}

func (s *state) hasLabel(c byte) bool { return c < utf8.RuneSelf && s.labels[c/64]&(1<<(c%64)) != 0 }

// edgeFor returns the index of the byteEdge for c, by counting the smaller labels.
func (s *state) edgeFor(c byte) uint32 {
	half := c / 64 & 1
	return s.bytes + uint32(int(half)*bits.OnesCount64(s.labels[0])+bits.OnesCount64(s.labels[half]&(1<<(c%64)-1)))
}

// enter activates a state and follows its free edges.
func (f *Filter) enter(id uint32, active, found *Buffer, atEnd bool) {
	if !active.add(id) {
		return
	}
	for s, i := &f.states[id], f.states[id].free; i < s.end && !found.overflow && !active.overflow; i++ {
		if e := &f.edges[i]; e.kind == acceptEdge {
			found.add(e.label)
		} else if e.kind == emptyEdge || atEnd {
			f.enter(e.to, active, found, atEnd)
		}
	}
}
