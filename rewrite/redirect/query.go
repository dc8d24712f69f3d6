package redirect

// Matching the query, and finding the few rules whose Query may match it.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/text/escape"
)

// A family has the rules with a Query whose scheme, host and Path are all the same, as those for /?p=1 to
// /?p=1000 are. Their group knows only the first, and a second filter chooses among them.
type family struct {
	rules   []int         // ascending
	queries expressionSet // one for each rule
}

// smallestFamily is the number of rules from which on a filter takes less time than trying each.
const smallestFamily = 3

type familyKey struct {
	group *group
	path  *expression
}

type families map[familyKey]*family

// findFamilies returns the families among rules, whose filters have yet to be compiled.
func findFamilies(rules []rule) families {
	all := families{}
	for i := range rules {
		r := &rules[i]
		if !r.hasQuery() {
			continue
		}
		key := familyKey{r.group, r.path}
		if all[key] == nil {
			all[key] = new(family)
		}
		// Of action=view and id=7, the rarer one tells the rule from the others.
		rarest := slices.MinFunc(r.conditions.query, func(a, b *expression) int { return cmp.Compare(a.uses, b.uses) })
		f := all[key]
		f.rules, f.queries.list = append(f.rules, i), append(f.queries.list, rarest)
	}
	return all
}

// of returns the family of r, or nil if it stands alone.
func (all families) of(r *rule) *family {
	if !r.hasQuery() {
		return nil
	}
	f := all[familyKey{r.group, r.path}]
	if len(f.rules) < smallestFamily {
		return nil
	}
	return f
}

// tryFamily lets the rules of f that come before s.best take its place. v is the verdict on their Path.
func (s *search) tryFamily(f *family, v automata.Verdict) {
	before, _ := slices.BinarySearch(f.rules, s.best)
	pass := automata.Pass{Before: before, Thorough: true, Verbatim: true}
	s.budget.Select(f.queries.filter, s.request.RawQuery, &pass, func(i int, _ automata.Verdict) bool {
		return s.tryRule(f.rules[i], v)
	})
}

// meetsQuery reports whether the Query of r matches, with captures that its target can take. It puts them into s.trial.
func (s *search) meetsQuery(r *rule) (isMet bool, err error) {
	s.trial.query = s.trial.query[:0]
	for _, e := range r.conditions.query {
		s.trial.query, isMet, err = s.appendVerbatimMatch(s.trial.query, e, s.request.RawQuery)
		if !isMet {
			return false, err
		}
	}
	if r.target == nil || !r.target.movesQuery {
		return true, nil
	}
	return s.fitsPath(r.target)
}

// withoutQuery writes a letter in place of each capture of the query.
var withoutQuery = escaper{intoPath.path, func(dst []byte, _ string) []byte { return append(dst, 'x') }}

// fitsPath reports whether the captures of the query in s.trial can go into the path of t.
//
// A dot-segment can be put together from a capture and the text beside it, so this looks at the whole
// path. Those that are there without the query are for search.check to judge.
func (s *search) fitsPath(t *target) (bool, error) {
	s.text = s.appendParts(s.text[:0], t.path, &s.trial, &intoPath)
	isPaid := s.budget.PayForText(len(s.text) + len(t.path))
	switch {
	case !isPaid:
		return false, errConditions
	case len(s.text) > s.list.limits.MaxLength:
		return true, nil // and its Location is refused
	}
	isUnfit := func(p placeholder.Part) bool {
		return isOfQuery(p) && !escape.FitsPath(valueFor(p, s.request.RawQuery, s.trial.query))
	}
	if slices.ContainsFunc(t.path, isUnfit) {
		return false, nil
	}
	dots := escape.CountDots(s.text)
	if !dots.Any() {
		return true, nil
	}
	s.text = s.appendParts(s.text[:0], t.path, &s.trial, &withoutQuery)
	return escape.CountDots(s.text) == dots, nil
}
