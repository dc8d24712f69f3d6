package analysis

import (
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/readdress/readdress/internal/automata/regular"
	"github.com/readdress/readdress/internal/inspect"
)

// This file finds the rules or routes of a long list that can match the same URL. It goes by the
// literal parts under which package rewrite indexes a list: those of the path, the host and the query.

// A literal is a value that a rule requires of the parameter with a name or, without one, of the host.
type literal struct{ name, value string }

func literalsOf(s *inspect.Step) (list []literal) {
	if labels := s.URL.Host; labels != nil && !slices.ContainsFunc(labels, func(label inspect.Part) bool { return label.Group > 0 }) {
		host := ""
		for _, label := range labels {
			host += label.Text + "."
		}
		list = append(list, literal{value: host})
	}
	for _, pair := range s.URL.Pairs {
		if pair.Group == 0 {
			list = append(list, literal{pair.Name, pair.Value})
		}
	}
	return list
}

// A footprint describes at least the URLs that a rule or route matches.
type footprint struct {
	id       int // for the owner of the index
	outlines []string
	literals []literal
}

// overlaps reports whether two rules may match the same URL.
func (f *footprint) overlaps(g *footprint) bool {
	for _, a := range f.literals {
		if slices.ContainsFunc(g.literals, func(b literal) bool { return a.name == b.name && a.value != b.value }) {
			return false
		}
	}
	return slices.ContainsFunc(f.outlines, func(a string) bool {
		return slices.ContainsFunc(g.outlines, func(b string) bool { return outlinesOverlap(a, b) })
	})
}

// A footprintIndex has rules by their outlines, in sorted order. The marks sort before all text.
type footprintIndex []*shelf

// A shelf has the rules with one outline.
type shelf struct {
	outline string
	rules   []*footprint

	// These are filled for each name that is asked for.
	byLiteral map[literal][]*footprint
	without   map[string][]*footprint // a literal with that name

	byEnding map[ending]footprintIndex // see endingLike
}

// An ending is the rest of a searched outline, with the offset that corresponds to it on some shelves.
type ending struct {
	offset int
	rest   string
}

func newFootprintIndex(rules []*footprint) footprintIndex {
	shelves := make(map[string]*shelf, len(rules))
	for _, r := range rules {
		for _, outline := range r.outlines {
			if shelves[outline] == nil {
				shelves[outline] = &shelf{outline: outline}
			}
			shelves[outline].rules = append(shelves[outline].rules, r)
		}
	}
	return slices.SortedFunc(maps.Values(shelves), func(a, b *shelf) int { return strings.Compare(a.outline, b.outline) })
}

// A footprintSearch looks for the rules that may overlap one, and are at least as general where
// their outlines first differ. Of two rules that overlap, one therefore finds the other, and
// /{lang}/old does not have to go through all first segments.
type footprintSearch struct {
	*footprint
	budget *regular.Budget
	found  func(*footprint)
}

func (x footprintIndex) search(f *footprint, budget *regular.Budget, found func(*footprint)) {
	s := footprintSearch{f, budget, found}
	for _, outline := range f.outlines {
		s.follow(x, 0, outline, false)
	}
}

// withByte returns the shelves that have c at an offset, given that they all agree before it.
func (x footprintIndex) withByte(offset int, c byte) footprintIndex {
	above := func(c int) int {
		isAbove := func(i int) bool { return len(x[i].outline) > offset && int(x[i].outline[offset]) > c }
		switch { // these are the usual answers, if the shelves have a long beginning in common
		case isAbove(0):
			return 0
		case !isAbove(len(x) - 1):
			return len(x)
		case isAbove(1):
			return 1
		}
		return sort.Search(len(x), isAbove)
	}
	return x[above(int(c)-1):above(int(c))]
}

// endingLike returns the shelves that overlap an ending, given all that agree before its offset. The
// first keeps the answer, so that /a/{x}/c and /b/{x}/c do not both go through all of /{lang}/….
func (x footprintIndex) endingLike(e ending, budget *regular.Budget) footprintIndex {
	if e.rest == inspect.AnyRest {
		return x
	}
	first := x[0]
	like, known := first.byEnding[e]
	if known || budget.Exhausted() {
		return like
	}
	budget.Spend(len(x))
	for _, shelf := range x {
		if outlinesOverlap(shelf.outline[e.offset:], e.rest) {
			like = append(like, shelf)
		}
	}
	if first.byEnding == nil {
		first.byEnding = make(map[ending]footprintIndex)
	}
	first.byEnding[e] = like
	return like
}

// follow searches shelves whose outlines agree up to an offset. What has been passed corresponds
// to the searched outline without its rest. Once they have been more general, all kinds count.
func (s *footprintSearch) follow(x footprintIndex, offset int, rest string, moreGeneral bool) {
	for ; len(x) > 0; offset, rest = offset+1, rest[1:] {
		hasMark := rest != "" && rest[:1] <= inspect.AnyRest
		if len(x) == 1 {
			s.browse(x)
			return
		}
		if moreGeneral && hasMark {
			s.browse(x.endingLike(ending{offset, rest}, s.budget))
			return
		}
		s.browse(x.withByte(offset, inspect.AnyRest[0]))
		if rest == "" && len(x[0].outline) == offset {
			s.browse(x[:1])
		}
		if rest == "" || rest == inspect.AnyRest {
			return
		}
		if anySegment := x.withByte(offset, inspect.AnySegment[0]); len(anySegment) > 0 && !hasMark && rest[0] != '/' {
			segment, after := cutSegment(rest)
			if strings.HasSuffix(segment, inspect.AnyRest) {
				after = inspect.AnyRest
			}
			s.follow(anySegment, offset+1, after, true)
		}
		x = x.withByte(offset, rest[0])
	}
}

// browse reports the rules of some shelves, unless their literals rule them out.
func (s *footprintSearch) browse(x footprintIndex) {
	for _, shelf := range x {
		for _, rules := range shelf.candidates(s.literals, s.budget) {
			s.budget.Spend(1 + len(rules))
			if s.budget.Exhausted() {
				return
			}
			for _, r := range rules {
				s.found(r)
			}
		}
	}
}

// candidates returns the rules that do not contradict the most telling of some literals.
func (s *shelf) candidates(literals []literal, budget *regular.Budget) [2][]*footprint {
	best := [2][]*footprint{s.rules}
	if len(s.rules) == 1 {
		return best
	}
	for _, l := range literals {
		if _, filed := s.without[l.name]; !filed {
			if budget.Exhausted() {
				break
			}
			budget.Spend(len(s.rules))
			s.file(l.name)
		}
		if same, free := s.byLiteral[l], s.without[l.name]; len(same)+len(free) < len(best[0])+len(best[1]) {
			best = [2][]*footprint{same, free}
		}
	}
	return best
}

func (s *shelf) file(name string) {
	if s.without == nil {
		s.byLiteral, s.without = make(map[literal][]*footprint), make(map[string][]*footprint)
	}
	s.without[name] = nil
	for _, r := range s.rules {
		if i := slices.IndexFunc(r.literals, func(l literal) bool { return l.name == name }); i >= 0 {
			s.byLiteral[r.literals[i]] = append(s.byLiteral[r.literals[i]], r)
		} else {
			s.without[name] = append(s.without[name], r)
		}
	}
}
