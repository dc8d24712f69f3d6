// Package regular answers questions about all the texts that regular expressions
// match or rewrite, without trying them one by one.
//
// [Divide] splits a set of texts into cells that the same expressions match.
// [Regexp.Replace] turns a substitution into a finite transducer, and [Compare] decides
// whether two of those always write the same text.
//
// These constructions can take exponential time, so each spends a [Budget].
package regular

import (
	"slices"
	"strings"
)

// A Budget is the number of steps that are left. Once it is exhausted, results are
// incomplete: their examples are real, but the lack of one proves nothing.
type Budget int

// Spend takes n steps and reports whether there were enough.
func (b *Budget) Spend(n int) bool {
	if *b >= 0 {
		*b -= Budget(n)
	}
	return *b >= 0
}

// Exhausted reports whether a call to Spend has failed.
func (b *Budget) Exhausted() bool { return *b < 0 }

// A Machine accepts some texts, and writes one text for each. A set of texts is a
// Machine that writes what it reads. It starts in its first state and can reach a final
// state from every state, so it has length 0 if it accepts nothing. It is immutable.
type Machine []state

type state struct {
	edges []edge
	final bool
	tail  string // written if the text ends here
}

type edge struct {
	on  charSet
	out string // ASCII, with at most one echo or lowerEcho
	to  int
}

// These stand in an edge's output for the character that was read.
const (
	echo      = "\xff"
	lowerEcho = "\xfd" // in lower case; the edge reads only upper-case letters
)

// All returns the set of all texts.
func All() Machine { return Machine{{edges: []edge{{anyChar, echo, 0}}, final: true}} }

// build returns the states that can be reached from start. expand makes the state for a
// key, and calls number for the targets of its edges.
func build[K comparable](start K, b *Budget, expand func(key K, number func(K) int) state) Machine {
	keys, numbers := []K{start}, map[K]int{start: 0}
	number := func(key K) int {
		n, ok := numbers[key]
		if !ok {
			n = len(keys)
			keys, numbers[key] = append(keys, key), n
		}
		return n
	}
	var m Machine
	for len(m) < len(keys) {
		var s state
		if !b.Exhausted() {
			s = expand(keys[len(m)], number)
		}
		b.Spend(4 * (1 + len(s.edges)))
		m = append(m, s)
	}
	return m
}

// sources returns, for each state, the states with an edge to it.
func (m Machine) sources() [][]int {
	sources := make([][]int, len(m))
	for from := range m {
		for _, e := range m[from].edges {
			sources[e.to] = append(sources[e.to], from)
		}
	}
	return sources
}

// trim drops the states from which no final state can be reached.
func (m Machine) trim() Machine {
	var finals []int
	for i := range m {
		if m[i].final {
			finals = append(finals, i)
		}
	}
	if finals == nil {
		return nil
	}
	return m.leadingTo(finals, m.sources())
}

// leadingTo returns the part of m that ends in one of finals, in time proportional to it.
func (m Machine) leadingTo(finals []int, sources [][]int) Machine {
	var kept []int
	numbers := make(map[int]int)
	for todo := slices.Clone(finals); len(todo) > 0; {
		i := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if _, ok := numbers[i]; !ok {
			numbers[i], kept, todo = 0, append(kept, i), append(todo, sources[i]...)
		}
	}
	slices.Sort(kept)
	for n, i := range kept {
		numbers[i] = n
	}
	part := make(Machine, len(kept))
	for n, i := range kept {
		for _, e := range m[i].edges {
			if to, ok := numbers[e.to]; ok {
				part[n].edges = append(part[n].edges, edge{e.on, e.out, to})
			}
		}
	}
	for _, i := range finals {
		part[numbers[i]].final, part[numbers[i]].tail = true, m[i].tail
	}
	return part
}

// Then returns the Machine that runs next on the output of m. If next is a set, that
// restricts m to the texts whose output is in it.
func (m Machine) Then(next Machine, b *Budget) Machine {
	if len(m) == 0 || len(next) == 0 {
		return nil
	}
	return build([2]int{}, b, func(at [2]int, number func([2]int) int) (s state) {
		from := &m[at[0]]
		for _, e := range from.edges {
			next.feed(edge{on: e.on, to: at[1]}, e.out, b, func(run edge) {
				s.edges = append(s.edges, edge{run.on, run.out, number([2]int{e.to, run.to})})
			})
		}
		if from.final {
			next.feed(edge{to: at[1]}, from.tail, b, func(run edge) {
				if end := &next[run.to]; end.final {
					s.final, s.tail = true, run.out+end.tail
				}
			})
		}
		return s
	}).trim()
}

// feed yields each way in which m can continue run by reading text. An echo in text is
// one of run.on.
func (m Machine) feed(run edge, text string, b *Budget, yield func(edge)) {
	if text == "" {
		yield(run)
		return
	}
	if !b.Spend(1 + len(run.out)/16) {
		return
	}
	for _, e := range m[run.to].edges {
		next := edge{run.on, run.out, e.to}
		switch first := text[:1]; {
		case first == echo:
			next.on, next.out = run.on.and(e.on), run.out+e.out
			if next.on.isEmpty() {
				continue
			}
		case first == lowerEcho:
			next.on, next.out = run.on.and(e.on.upperOfLower()), run.out+strings.Replace(e.out, echo, lowerEcho, 1)
			if next.on.isEmpty() {
				continue
			}
		case e.on.has(text[0]):
			next.out += written(e.out, rune(text[0]))
		default:
			continue
		}
		m.feed(next, text[1:], b, yield)
	}
}

// written returns the output of an edge that has read c.
func written(out string, c rune) string {
	return strings.ReplaceAll(strings.ReplaceAll(out, echo, string(c)), lowerEcho, string(c+'a'-'A'))
}

// LowerPath returns the Machine that puts the letters of a path in lower case, except for
// those of escapes.
func LowerPath() Machine {
	return Machine{
		{edges: []edge{{upperCase, lowerEcho, 0}, {only('%'), echo, 1}, {anyChar.without(upperCase).without(only('%')), echo, 0}}, final: true},
		{edges: []edge{{anyChar, echo, 2}}, final: true},
		{edges: []edge{{anyChar, echo, 0}}, final: true},
	}
}

// Concat returns the Machine that reads a text of m and then one of next.
func (m Machine) Concat(next Machine) Machine {
	if len(m) == 0 || len(next) == 0 {
		return nil
	}
	shift := func(edges []edge, before string) (moved []edge) {
		for _, e := range edges {
			moved = append(moved, edge{e.on, before + e.out, len(m) + e.to})
		}
		return moved
	}
	both := slices.Concat(m, next)
	for i, s := range both {
		if i >= len(m) {
			both[i].edges = shift(s.edges, "")
		} else if s.final {
			both[i] = state{slices.Concat(s.edges, shift(next[0].edges, s.tail)), next[0].final, s.tail + next[0].tail}
		}
	}
	return both
}
