package analysis

import (
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress/internal/regular"
)

// This file finds the rules or routes of a long list that can match the same URL, without comparing
// each with all others. It uses the literal text in their path, host and query, as package rewrite
// does to index a list.

// A literal is a fixed value that a rule requires of the query parameter name or, if name is empty,
// of the host.
type literal struct{ name, value string }

func literalsOf(s *inspect.Step) (list []literal) {
	if labels := s.URL.Host; labels != nil && !slices.ContainsFunc(labels, func(label inspect.Part) bool { return label.Group > 0 }) {
		var host strings.Builder
		for _, label := range labels {
			host.WriteString(label.Text + ".")
		}
		list = append(list, literal{value: host.String()})
	}
	for _, pair := range s.URL.Pairs {
		if pair.Group == 0 {
			list = append(list, literal{pair.Name, pair.Value})
		}
	}
	return list
}

// A footprint is a cheap description of the URLs that a rule or route can match: the path fits one
// of the outlines (see outlines.go), and the host and the query have all the literals. It may
// include URLs that the rule does not match, but never leaves one out. A rule for /post/{id}?v=1
// has the outline /post/{x} and the literal v=1, so it cannot overlap a rule for /page/{id}, or one
// that requires v=2.
type footprint struct {
	id       int // the index of the rule or region in the caller's own list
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

// A footprintIndex has one shelf for each outline, sorted by outline. The marks of an outline sort
// before all text.
type footprintIndex []*shelf

// A shelf has the footprints of the rules that share one outline.
type shelf struct {
	outline string
	rules   []*footprint

	// byLiteral and without index the rules by their literals. file fills them for a name when a
	// search first needs it.
	byLiteral map[literal][]*footprint
	without   map[string][]*footprint // by name, the rules that have no literal with that name

	byEnding map[ending]footprintIndex // see endingLike
}

// An ending is the part of a searched outline that has not been compared yet, with the offset in
// the shelves' outlines at which the comparison goes on.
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

// A footprintSearch looks for the rules that may overlap a given footprint. It only has to find
// those whose outline is at least as general as the searched one at the first place where they
// differ. Of two overlapping rules, one then always finds the other: /en/old finds /{lang}/old, and
// the search for /{lang}/old need not go through every first segment in the list.
type footprintSearch struct {
	*footprint
	budget *regular.Budget
	found  func(*footprint)
}

// search calls found for the rules that a footprintSearch for f finds. It may report a rule more
// than once, and may report rules that do not overlap f.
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

// endingLike returns the shelves of x whose outline from e.offset on overlaps e.rest. All of x must
// agree before that offset. The answer is cached in the first shelf, so that the searches for
// /a/{x}/c and /b/{x}/c do not both go through all outlines that begin with /{lang}/.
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

// follow continues a search in shelves whose outlines agree up to offset. That common beginning has
// matched the searched outline, of which rest remains. moreGeneral is set once the shelves have had
// a variable segment in place of literal text. From then on, shelves that are more specific than
// rest have to be found too.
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

// candidates returns, in two lists, the rules of s that may overlap a rule with the given literals.
// It filters by only one literal, the one that leaves the fewest rules.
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

// file indexes the rules of s by their literal with the given name.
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
