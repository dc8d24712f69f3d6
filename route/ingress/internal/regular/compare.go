package regular

import (
	"slices"
	"strings"
)

// Respelled is added to a character of a suspect to stand for another spelling of it, as
// %61 is of "a". Expressions cannot tell the two apart, but a capture keeps the spelling.
const Respelled = 0xE000

// apart separates the two outputs of Machines that run side by side.
const apart = "\xfe"

// Compare runs two Machines for ASCII texts side by side, on the texts that both accept.
// It returns one of those, or false if there is none. There are no suspects exactly if
// the Machines always write the same, however characters other than "/" are spelled.
// Otherwise their outputs differ for at least one of the suspects.
func Compare(m, n Machine, b *Budget) (common string, suspects []string, ok bool) {
	if len(m) == 0 || len(n) == 0 {
		return "", nil, false
	}
	both := build([2]int{}, b, func(at [2]int, number func([2]int) int) state {
		p, q := &m[at[0]], &n[at[1]]
		s := state{final: p.final && q.final, tail: p.tail + apart + q.tail}
		for _, e := range p.edges {
			for _, f := range q.edges {
				if on := e.on.and(f.on); !on.isEmpty() {
					s.edges = append(s.edges, edge{on, e.out + apart + f.out, number([2]int{e.to, f.to})})
				}
			}
		}
		return s
	}).trim()
	if len(both) == 0 {
		return "", nil, false
	}
	suspects = both.diverge(false, b)
	if suspects == nil {
		suspects = both.diverge(true, b)
	}
	return both.Example(), suspects, true
}

// A lead is the text by which each of two outputs is ahead of the other.
type lead [2]string

func (l lead) after(out string, read rune) lead {
	a, b, _ := strings.Cut(written(out, read), apart)
	a, b = l[0]+a, l[1]+b
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	return lead{a, b}
}

// diverge returns suspects for a Machine with two outputs. The outputs are always equal
// exactly if all ways to a state give the same lead, and none is left at the end.
//
// Two characters of each edge are enough: they tell an echo from literal text, and from
// the echo of another position.
func (m Machine) diverge(respell bool, b *Budget) []string {
	type arrival struct {
		lead
		way *trail
	}
	first := make([]*arrival, len(m))
	first[0] = new(arrival)
	var odd []string
	for at := range m.walk(0) {
		from := first[at]
		if m[at].final && from.after(m[at].tail, 0) != (lead{}) {
			return append([]string{from.way.String()}, odd...)
		}
		for _, e := range m[at].edges {
			c := e.on.pick()
			chars := append(make([]rune, 0, 2), rune(c))
			if others := e.on.without(only(c)); !others.isEmpty() {
				chars = append(chars, rune(others.pick()))
			} else if respell && c != '/' {
				chars = append(chars, Respelled+rune(c))
			}
			for _, r := range chars {
				now := arrival{from.after(e.out, r), &trail{from.way, r}}
				switch known := first[e.to]; {
				case !b.Spend(1 + (len(now.lead[0])+len(now.lead[1]))/16):
					return odd
				case known == nil:
					first[e.to] = &now
				case known.lead != now.lead && (odd == nil || !from.way.isOdd(c)):
					end := m.ending(e.to)
					odd = append([]string{known.way.String() + end, now.way.String() + end}, odd...)
					if !from.way.isOdd(c) {
						return odd
					}
				}
			}
		}
	}
	return odd
}

// Meet looks for a text of m and a text of n for which they write the same.
func Meet(m, n Machine, b *Budget) (texts [2]string, ok bool) {
	if len(m) == 0 || len(n) == 0 {
		return texts, false
	}
	// Each side is on an edge, whose out is what it has yet to write.
	const ended = -1
	type step struct {
		at   [2]edge
		ways [2]*trail
	}
	machines, seen := [2]Machine{m.withoutLowerEcho(), n.withoutLowerEcho()}, make(map[[2]edge]bool)
	for queue := []step{{}}; len(queue) > 0; queue = queue[1:] {
		if !b.Spend(4) {
			break
		}
		s := queue[0]
		if seen[s.at] {
			continue
		}
		seen[s.at] = true
		side := 0
		if s.at[0].out != "" || s.at[0].to == ended {
			side = 1
		}
		switch at := s.at[side]; {
		case at.out == "" && at.to != ended:
			from, way := &machines[side][at.to], s.ways[side]
			if from.final {
				s.at[side] = edge{out: from.tail, to: ended}
				queue = append(queue, s)
			}
			for _, e := range from.edges {
				s.at[side], s.ways[side] = e, way
				if !strings.Contains(e.out, echo) {
					s.at[side].on, s.ways[side] = charSet{}, &trail{way, rune(e.on.pick())}
				}
				queue = append(queue, s)
			}
		case s.at[0].out == "" && s.at[1].out == "":
			return [2]string{s.ways[0].String(), s.ways[1].String()}, true
		default:
			if both := s.at[0].writes().and(s.at[1].writes()); !both.isEmpty() {
				for i, e := range s.at {
					s.at[i].out = e.out[1:]
					if e.out[:1] == echo {
						s.at[i].on, s.ways[i] = charSet{}, &trail{s.ways[i], rune(both.pick())}
					}
				}
				queue = append(queue, s)
			}
		}
	}
	return texts, false
}

// withoutLowerEcho returns m with an edge for each letter that it puts in lower case.
func (m Machine) withoutLowerEcho() Machine {
	lowers := func(e edge) bool { return strings.Contains(e.out, lowerEcho) }
	if !slices.ContainsFunc(m, func(s state) bool { return slices.ContainsFunc(s.edges, lowers) }) {
		return m
	}
	plain := slices.Clone(m)
	for i, s := range m {
		plain[i].edges = slices.DeleteFunc(slices.Clone(s.edges), lowers)
		for _, e := range s.edges {
			for c := byte('A'); c <= 'Z' && lowers(e); c++ {
				if e.on.has(c) {
					plain[i].edges = append(plain[i].edges, edge{only(c), written(e.out, rune(c)), e.to})
				}
			}
		}
	}
	return plain
}

// writes returns the characters with which the output of e can begin.
func (e edge) writes() charSet {
	switch {
	case e.out == "":
		return charSet{}
	case e.out[:1] == echo:
		return e.on
	}
	return only(e.out[0])
}
