package regular

import (
	"regexp/syntax"
	"slices"
	"strings"
	"unicode/utf8"
)

// A Part of a template is a capture or, if Group is 0, literal text.
type Part = struct {
	Text  string
	Group int
}

// Replace returns Machines that accept the texts that re matches. Their outputs, joined,
// are the template for the first match or, if all is set, the text with every match
// replaced. A Machine writes captures in the order in which it reads them, so a
// template such as /$2/$1 takes two.
//
// It returns nil for a capture in a loop, for text that is not ASCII, and if all is set
// and one Machine is not enough.
func (re *Regexp) Replace(template []Part, all bool, b *Budget) (pieces []Machine) {
	begin, passed := 0, 0
	for i, p := range template {
		if strings.ContainsFunc(p.Text, func(r rune) bool { return r >= utf8.RuneSelf }) {
			return nil
		}
		if p.Group == 0 {
			continue
		}
		group := findGroup(re.tree, p.Group)
		if group == nil || all && p.Group <= passed {
			return nil
		}
		if p.Group <= passed {
			pieces, begin = append(pieces, (&replacer{re: re, template: template[begin:i], all: all, budget: b}).machine()), i
		}
		passed = group.MaxCap()
	}
	return append(pieces, (&replacer{re: re, template: template[begin:], all: all, budget: b}).machine())
}

// Edge is what MarkEdges writes.
const Edge = "\x7f"

// MarkEdges returns a Machine that accepts the texts that re matches, and copies them with an Edge wherever one
// of the groups begins or ends. With all, it does so for every match, and marks the ends of each match too.
func (re *Regexp) MarkEdges(groups []int, all bool, b *Budget) Machine {
	return (&replacer{re: re, all: all, budget: b, marks: true, marked: groups}).machine()
}

// findGroup returns group n, unless it is in a loop.
func findGroup(re *syntax.Regexp, n int) *syntax.Regexp {
	switch {
	case re.Op == syntax.OpCapture && re.Cap == n:
		return re
	case re.Op == syntax.OpStar, re.Op == syntax.OpPlus, re.Op == syntax.OpRepeat && re.Max != 1:
		return nil
	}
	for _, sub := range re.Sub {
		if group := findGroup(sub, n); group != nil {
			return group
		}
	}
	return nil
}

// A replacer builds a Machine that guesses which thread of the expression wins, and writes
// that thread's captures as it goes. It also runs the threads of higher priority, and
// gives up if one of them matches. So only the right guess survives, for greedy and lazy
// loops alike.
type replacer struct {
	re       *Regexp
	template []Part
	all      bool
	budget   *Budget

	marks  bool  // it works for MarkEdges, and has no template
	marked []int // the groups of MarkEdges
}

// A guess is a state of that Machine.
type guess struct {
	pc      uint32 // of the winning thread, or 0 outside a match
	written int    // parts of the template that were written, or begun
	copying bool   // the last of them is a capture that is still open
	matched bool   // a match has ended
	before  rune
	rivals  threadSet
}

// A move is a guess that is about to read a character.
type move struct {
	guess
	settled []thread // the rivals
	out     string
}

func (r *replacer) machine() Machine {
	g := group{r.re}
	return build(guess{before: edgeOfText}, r.budget, func(from guess, number func(guess) int) (s state) {
		for _, next := range neighbors(r.re.looksAround) {
			for _, m := range r.moves(from, next.example) {
				chars, to := next.chars, m.guess
				if m.pc != 0 {
					chars, to.pc = chars.and(r.re.chars[m.pc]), r.re.inst[m.pc].Out
				}
				if m.copying || r.marks || m.pc == 0 && r.all {
					m.out += echo
				}
				for alike, rivals := range g.advance(m.settled, chars, r.budget) {
					to.before, to.rivals = next.example, rivals
					s.addEdge(edge{alike, m.out, number(to)})
				}
			}
		}
		for _, m := range r.moves(from, edgeOfText) {
			if m.pc == 0 && m.matched {
				s.final, s.tail = true, m.out
			}
		}
		return s
	}).trim()
}

// moves returns what can happen between two characters.
func (r *replacer) moves(from guess, next rune) []move {
	g, here := group{r.re}, syntax.EmptyOpContext(from.before, next)
	m := move{guess: from, settled: g.settle(nil, from.rivals, here)}
	switch {
	case slices.ContainsFunc(m.settled, g.matches):
		return nil
	case m.pc == 0 && m.matched && !r.all:
		return []move{m}
	}
	return r.appendMoves(nil, m, here, false)
}

// appendMoves appends a move for each thread that can win. adjacent is set where a match
// has just ended, because package regexp ignores an empty match there.
func (r *replacer) appendMoves(moves []move, m move, here syntax.EmptyOp, adjacent bool) []move {
	var candidates []move
	pc, searching := m.pc, m.pc == 0
	if searching {
		pc = r.re.start
	}
	r.re.turn++
	r.re.follow(pc, here, nil, func(pc uint32, slots []uint32) {
		c := m
		c.pc = pc
		if r.marksEdge(slots, searching || r.re.inst[pc].Op == syntax.InstMatch) {
			c.out += Edge
		}
		for _, slot := range slots {
			if i := slices.IndexFunc(r.template, func(p Part) bool { return p.Group == int(slot/2) }); i >= 0 {
				r.write(&c, i+1)
				c.copying = slot%2 == 0
			}
		}
		candidates = append(candidates, c)
	})
	for _, c := range candidates {
		c.settled = m.settled
		if r.re.inst[c.pc].Op != syntax.InstMatch {
			moves, m.settled = append(moves, c), append(slices.Clip(m.settled), newThread(0, c.pc))
			continue
		}
		if adjacent {
			break
		}
		r.write(&c, len(r.template))
		c.pc, c.written, c.matched = 0, 0, true
		if r.all && !searching {
			return r.appendMoves(moves, c, here, true)
		}
		return append(moves, c)
	}
	if searching { // no match begins here
		moves = append(moves, m)
	}
	return moves
}

// marksEdge reports whether a thread that passes the given capture slots has to write an Edge.
func (r *replacer) marksEdge(slots []uint32, isEndOfMatch bool) bool {
	isMarked := func(slot uint32) bool { return slices.Contains(r.marked, int(slot/2)) }
	return r.marks && (r.all && isEndOfMatch || slices.ContainsFunc(slots, isMarked))
}

// write writes the literal text among the first n parts of the template.
func (r *replacer) write(m *move, n int) {
	for ; m.written < n; m.written++ {
		m.out += r.template[m.written].Text
	}
}
