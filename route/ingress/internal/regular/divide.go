package regular

import (
	"regexp/syntax"
	"slices"
	"sync"
)

// A Cell is a set of texts that the same expressions match.
type Cell struct {
	Matches []int  // the indexes of those expressions, in order
	Example string // a short and ordinary one of the texts

	whole   Machine
	sources func() [][]int
	finals  []int
}

// Texts returns the set.
func (c *Cell) Texts() Machine { return c.whole.leadingTo(c.finals, c.sources()) }

// Divide splits a set of texts into cells. As in package regexp, an expression can match
// anywhere in a text. Cells with simpler examples come first.
func Divide(texts Machine, exprs []*Regexp, b *Budget) []*Cell {
	if len(texts) == 0 {
		return nil
	}
	type position struct {
		at      int // in texts
		before  rune
		threads threadSet
	}
	g, threads := group(exprs), make([]thread, len(exprs))
	for i, re := range g {
		threads[i] = newThread(i, re.search)
	}
	kinds := neighbors(slices.ContainsFunc(g, func(re *Regexp) bool { return re.looksAround }))
	var cellOf []*Cell // by state
	byMatches := make(map[threadSet]*Cell)
	m := build(position{0, edgeOfText, newThreadSet(threads)}, b, func(p position, number func(position) int) (s state) {
		s.edges = make([]edge, 0, len(texts[p.at].edges)+1)
		for _, next := range kinds {
			threads = g.settle(threads[:0], p.threads, syntax.EmptyOpContext(p.before, next.example))
			for _, e := range texts[p.at].edges {
				for chars, rest := range g.advance(threads, e.on.and(next.chars), b) {
					s.addEdge(edge{chars, echo, number(position{e.to, next.example, rest})})
				}
			}
		}
		var cell *Cell
		s.final = texts[p.at].final
		if s.final {
			threads = g.settle(threads[:0], p.threads, syntax.EmptyOpContext(p.before, edgeOfText))
			threads = slices.DeleteFunc(threads, func(t thread) bool { return !g.matches(t) })
			key := newThreadSet(threads)
			cell = byMatches[key]
			if cell == nil {
				cell = new(Cell)
				for _, t := range threads {
					cell.Matches = append(cell.Matches, t.expr())
				}
				byMatches[key] = cell
			}
		}
		cellOf = append(cellOf, cell)
		return s
	})
	var cells []*Cell
	sources := sync.OnceValue(m.sources)
	for at, way := range m.walk(0) {
		if !m[at].final {
			continue
		}
		c := cellOf[at]
		if c.finals == nil {
			c.Example, c.whole, c.sources = way.String(), m, sources
			cells = append(cells, c)
		}
		c.finals = append(c.finals, at)
	}
	return cells
}

// addEdge adds e, or its characters to an edge that is otherwise the same.
func (s *state) addEdge(e edge) {
	for i := range s.edges {
		if old := &s.edges[i]; old.to == e.to && old.out == e.out {
			old.on = old.on.or(e.on)
			return
		}
	}
	s.edges = append(s.edges, e)
}

// Split returns the texts of a set that re matches, and the others.
func (re *Regexp) Split(texts Machine, b *Budget) (matched, others Machine) {
	for _, c := range Divide(texts, []*Regexp{re}, b) {
		if c.Matches != nil {
			matched = c.Texts()
		} else {
			others = c.Texts()
		}
	}
	return matched, others
}
