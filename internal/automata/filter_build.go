package automata

// Building a Filter. A Filter accepts more texts than its expressions do. It ignores the case of
// literals and all assertions except $, and it treats a repeated group as a repeated character
// class, so that (ab)* becomes [ab]*.

import (
	"cmp"
	"regexp/syntax"
	"slices"
	"unicode/utf8"
)

// NewFilter returns a Filter for expressions in the syntax of package regexp. An
// invalid expression is a candidate for every text.
func NewFilter(exprs []string) *Filter {
	const typicalStates = 12 // that an expression shares with no other
	b := filterBuilder{
		filter:   &Filter{all: make([]uint32, len(exprs))},
		links:    make([]link, 0, typicalStates*len(exprs)),
		steps:    make(map[step]uint32, typicalStates*len(exprs)),
		joins:    map[[2]uint32]uint32{},
		classIDs: map[byteSet]uint32{},
	}
	for i, expr := range exprs {
		var end uint32
		if tree, err := syntax.Parse(expr, syntax.Perl); err == nil {
			end = b.add(0, withoutTail(tree))
		}
		b.link(end, edge{kind: acceptEdge, label: uint32(i)})
		b.filter.all[i] = uint32(i)
	}
	return b.finish()
}

// withoutTail removes an ending such as (.*) or (/.*)?$ from re, which it may
// modify. Following it to the end of the text would rule out little or nothing.
func withoutTail(re *syntax.Regexp) *syntax.Regexp {
	switch re.Op {
	case syntax.OpStar, syntax.OpQuest:
		return &syntax.Regexp{Op: syntax.OpEmptyMatch}
	case syntax.OpCapture, syntax.OpPlus:
		return withoutTail(re.Sub[0])
	case syntax.OpConcat:
		last := len(re.Sub) - 1
		if last > 0 && re.Sub[last].Op == syntax.OpEndText && alphabet(re.Sub[last-1]) == allBytes {
			last--
		}
		re.Sub = append(re.Sub[:last], withoutTail(re.Sub[last]))
	}
	return re
}

// A filterBuilder gives a state all its incoming edges when it creates it. A state
// therefore stands for a fixed set of texts, and any expression can share it.
type filterBuilder struct {
	filter    *Filter
	lastState uint32
	links     []link
	steps     map[step]uint32      // the state that a step leads to
	joins     map[[2]uint32]uint32 // the state in which two alternatives meet
	classIDs  map[byteSet]uint32
}

type link struct {
	from uint32
	edge
}

// A step identifies an edge by its state, kind and label, and sorts by these.
type step uint64

func newStep(from uint32, kind edgeKind, label uint32) step {
	return step(from)<<32 | step(kind)<<29 | step(label)
}

func (b *filterBuilder) link(from uint32, e edge) { b.links = append(b.links, link{from, e}) }

// add returns the state that is reached by matching re in state at.
func (b *filterBuilder) add(at uint32, re *syntax.Regexp) uint32 {
	switch re.Op {
	case syntax.OpLiteral:
		// In a case-insensitive literal, the parser stores the ASCII form of a letter if it has
		// one, so a rune outside ASCII never matches an ASCII byte.
		for _, r := range re.Rune {
			if r < utf8.RuneSelf {
				at = b.step(at, byteEdge, uint32(lower(byte(r))))
			} else {
				at = b.step(at, classEdge, b.class(highBytes))
			}
		}
	case syntax.OpCharClass, syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return b.step(at, classEdge, b.class(alphabet(re)))
	case syntax.OpEndText:
		return b.step(at, endEdge, 0)
	case syntax.OpConcat, syntax.OpCapture:
		for _, sub := range re.Sub {
			at = b.add(at, sub)
		}
	case syntax.OpAlternate:
		return b.alternatives(at, re.Sub)
	case syntax.OpQuest:
		return b.join(at, b.add(at, re.Sub[0]))
	case syntax.OpStar:
		return b.loop(at, re)
	case syntax.OpPlus:
		return b.loop(b.add(at, re.Sub[0]), re)
	case syntax.OpRepeat:
		for range re.Min {
			at = b.add(at, re.Sub[0])
		}
		if re.Max != re.Min {
			return b.loop(at, re)
		}
	}
	return at
}

// step returns the state behind an edge, and creates both if they are new.
func (b *filterBuilder) step(from uint32, kind edgeKind, label uint32) uint32 {
	key := newStep(from, kind, label)
	if to, ok := b.steps[key]; ok {
		return to
	}
	b.lastState++
	b.steps[key] = b.lastState
	b.link(from, edge{kind, label, b.lastState})
	return b.lastState
}

// loop returns the state that is reached by any number of the bytes of re.
func (b *filterBuilder) loop(from uint32, re *syntax.Regexp) uint32 {
	class, before := b.class(alphabet(re)), b.lastState
	to := b.step(from, emptyEdge, class)
	if to > before {
		b.link(to, edge{classEdge, class, to})
	}
	return to
}

// alternatives returns the state that is reached by matching any expression of list in state at.
// It joins their end states in a balanced binary tree, so that few states become active when one
// of them has matched.
func (b *filterBuilder) alternatives(at uint32, list []*syntax.Regexp) uint32 {
	if len(list) == 1 {
		return b.add(at, list[0])
	}
	return b.join(b.alternatives(at, list[:len(list)/2]), b.alternatives(at, list[len(list)/2:]))
}

// join returns a state that is active whenever one of two others is.
func (b *filterBuilder) join(p, q uint32) uint32 {
	key := [2]uint32{p, q}
	if to, ok := b.joins[key]; ok {
		return to
	}
	b.lastState++
	b.joins[key] = b.lastState
	b.link(p, edge{kind: emptyEdge, to: b.lastState})
	b.link(q, edge{kind: emptyEdge, to: b.lastState})
	return b.lastState
}

func (b *filterBuilder) class(set byteSet) uint32 {
	id, ok := b.classIDs[set]
	if !ok {
		id = uint32(len(b.filter.classes))
		b.classIDs[set] = id
		b.filter.classes = append(b.filter.classes, set)
	}
	return id
}

// alphabet returns a set that includes every byte that re can consume.
func alphabet(re *syntax.Regexp) (set byteSet) {
	switch re.Op {
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return allBytes
	case syntax.OpCharClass:
		c := newClass(re.Rune)
		return c.alphabet()
	case syntax.OpLiteral:
		for _, r := range re.Rune {
			c := runeClass(r, re.Flags&syntax.FoldCase != 0)
			set = set.union(c.alphabet())
		}
	}
	for _, sub := range re.Sub {
		set = set.union(alphabet(sub))
	}
	return set
}

// finish lays out the edges state by state.
func (b *filterBuilder) finish() *Filter {
	slices.SortFunc(b.links, func(p, q link) int {
		return cmp.Compare(newStep(p.from, p.kind, p.label), newStep(q.from, q.kind, q.label))
	})
	f := b.filter
	f.states, f.edges = make([]state, b.lastState+1), make([]edge, len(b.links))
	for i, l := range b.links {
		s, at := &f.states[l.from], uint32(i)
		if s.end == 0 {
			s.bytes, s.classes, s.free = at, at, at
		}
		switch l.kind {
		case byteEdge:
			s.labels[l.label/64] |= 1 << (l.label % 64)
			s.classes, s.free = at+1, at+1
		case classEdge:
			s.free = at + 1
		}
		f.edges[i], s.end = l.edge, at+1
	}
	return f
}
