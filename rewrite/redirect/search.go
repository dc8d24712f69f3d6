package redirect

// Finding the first rule that applies to a request, without trying every rule. The search begins at findFrom.
//
// The rules with the same scheme and host form a group (hosts.go). A request for a.example searches each group
// that fits it: those for a.example, for {x}.example and for any host. In each, a filter yields the rules whose
// Path may match, in order. The earliest rule so far is search.best, and a later group tries only those before it.
//
// A request has a budget for running expressions. If the budget cannot pay for a rule, that rule is undecided.
// It still becomes search.best, with an error, because no later rule may answer in its place.

import (
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
)

// maxPassedOver is how many rules may match the path of one request without applying to it. The
// budget alone does not bound them, because a Path such as ^/old$ runs even if the budget is used up.
const maxPassedOver = 16_384

// A budgetError is ErrBudget with a cause other than the length of the path.
type budgetError string

const (
	errPassedOver budgetError = "the path matches more than 16,384 rules whose other conditions then fail, which is the limit: merge those rules"
	errConditions budgetError = "the query or a header is too long for the regular expressions, unless Options.Regexp.Budget is raised"
)

func (e budgetError) Error() string { return "redirect: " + string(e) }
func (budgetError) Unwrap() error   { return rewrite.ErrBudget }

// A search has the state and the working memory of one call of Find.
type search struct {
	list       *List
	request    rewrite.URL
	name       string // the canonical name of its host
	hasEscapes bool   // in its path
	isNormal   bool   // its path has no escape such as %61
	budget     automata.Budget
	passedOver int // the rules so far whose Path has matched in vain

	first int   // the rules before this one are skipped
	best  int   // the earliest rule that applies or cannot be decided, or len(list.rules) for none
	err   error // why best cannot be decided, or nil if it applies
	match match // of best

	trial   match  // of the rule that is being tried
	offsets []int  // of the latest match whose captures are not needed
	text    []byte // the normal form of the path, or what is being written of a Location
	scratch rewrite.Scratch
	headers headerReader
}

// A match has the offsets of the captures of a rule.
type match struct {
	path  []int
	query []int // those of each expression, one after the other
}

var searches = sync.Pool{New: func() any { return new(search) }}

func newSearch(l *List, u *rewrite.URL, r Request) *search {
	s := searches.Get().(*search)
	s.request = *u
	s.list, s.headers.request = l, r
	s.name = canonicalName(u.Host, &s.scratch)
	s.hasEscapes = strings.IndexByte(u.Path, '%') >= 0
	s.isNormal = !s.hasEscapes || escape.IsNormal(u.Path)
	s.budget, s.passedOver = l.limits.Budget, 0
	return s
}

// release returns s to the pool without its list and request, unless it has grown large.
func (s *search) release() {
	const maxKept = 64 << 10
	s.request = rewrite.URL{}
	s.list, s.name = nil, ""
	s.scratch.Reuse()
	s.headers.reset()
	if cap(s.text) <= maxKept {
		searches.Put(s)
	}
}

func (s *search) answer() (Answer, error) {
	if s.best == len(s.list.rules) || s.err != nil {
		return noAnswer, s.err
	}
	r := &s.list.rules[s.best]
	if r.target == nil {
		return Answer{Rule: s.best, Status: r.Status}, nil
	}
	if !s.keepsEscapes(r) {
		return noAnswer, rewrite.ErrPath
	}
	location, err := s.location(r.target)
	switch {
	case err != nil:
		return noAnswer, err
	case location == "": // it would be the request's own URL
		return Answer{Rule: s.best}, nil
	}
	if r.Status == 0 {
		return Answer{Rule: s.best, Status: s.defaultStatus(), Location: location}, nil
	}
	return Answer{Rule: s.best, Status: r.Status, Location: location}, nil
}

// defaultStatus returns the status of a redirect whose rule names none. After a 301, clients would repeat a
// POST, PUT or DELETE as a GET without its body.
func (s *search) defaultStatus() int {
	if r, ok := s.headers.request.(interface{ Method() string }); ok {
		if method := r.Method(); method != "GET" && method != "HEAD" && method != "" {
			return 308
		}
	}
	return 301
}

// findFrom sets s.best to the earliest rule that applies, from first on.
//
// A costly rule 9 in one group must not use up the budget if rule 2 of the next group applies anyway. So there
// are up to two rounds. The first speculates: it leaves a rule undecided if the budget might not suffice for it.
// If that rule is still s.best after all groups, the second round starts there and runs the costly expressions
// too. A second round would not help against errPassedOver.
func (s *search) findFrom(first int) {
	s.budget.BeginSpeculation()
	s.tryFrom(first)
	if s.err != nil && s.err != errPassedOver {
		s.budget.EndSpeculation()
		s.tryFrom(s.best)
	}
}

// tryFrom sets s.best, given that no rule before first applies.
func (s *search) tryFrom(first int) {
	s.first, s.best, s.err = first, len(s.list.rules), nil
	s.list.hosts.visit(s.request.Scheme, s.name, s.tryGroup)
}

// tryGroup lets the rules of g that come before s.best take its place. The callback returns true to end the
// search of g. Rules with the same Path and different Query may form a family (query.go). g has only the
// first of them, which stands for all.
func (s *search) tryGroup(g *group) {
	before := len(g.rules) // how many of the group's rules to try
	if s.best < g.rules[before-1] {
		before, _ = slices.BinarySearch(g.rules, s.best)
	}
	g.paths.try(s.request.Path, before, &s.budget, func(i int, v automata.Verdict) bool {
		index := g.rules[i]
		if index > s.best { // a family of this group has yielded an earlier rule
			return true
		}
		f := s.list.rules[index].family
		if f == nil {
			return s.tryRule(index, v)
		}
		s.tryFamily(f, v) // its winner may come after the group's next rule, so the search goes on
		return false
	})
}

// tryRule tries a rule for the request's scheme and host. If the rule applies or cannot be decided, it
// becomes s.best. v is the filter's verdict on whether matching its Path is free or paid from the budget.
func (s *search) tryRule(index int, v automata.Verdict) (isBest bool) {
	if index < s.first {
		return false
	}
	var err error
	s.trial.path, err = s.findMatch(s.list.rules[index].path, v, s.trial.path)
	applies := len(s.trial.path) > 0 && err == nil
	if applies {
		applies, err = s.meetsOtherConditions(index)
		if !applies && err == nil {
			err = s.passOver()
		}
	}
	if !applies && err == nil {
		return false
	}
	s.best, s.err = index, err
	// Swapping lets both keep their memory. It takes longer for whole structs than for their fields.
	s.match.path, s.trial.path = s.trial.path, s.match.path
	s.match.query, s.trial.query = s.trial.query, s.match.query
	return true
}

// meetsOtherConditions reports whether a rule whose Path has matched applies.
func (s *search) meetsOtherConditions(index int) (bool, error) {
	r := &s.list.rules[index]
	if !r.target.accepts(s.name) { // the new host cannot be made from the request's
		return false, nil
	}
	isExempt, err := s.matchesAny(r.unless)
	if isExempt || err != nil {
		return false, err
	}
	if r.conditions == nil {
		return true, nil
	}
	isMet, err := s.meetsQuery(r)
	if !isMet || len(r.conditions.headers) == 0 {
		return isMet, err
	}
	return s.meetsHeaders(index)
}

func (s *search) passOver() error {
	s.passedOver++
	if s.passedOver > s.list.maxPassedOver {
		return errPassedOver
	}
	return nil
}

// matchesAny reports whether an expression of set, which may be nil, matches the path.
func (s *search) matchesAny(set *expressionSet) (matches bool, err error) {
	if set == nil {
		return false, nil
	}
	set.try(s.request.Path, len(set.list), &s.budget, func(i int, v automata.Verdict) bool {
		s.offsets, err = s.findMatch(set.list[i], v, s.offsets)
		matches = len(s.offsets) > 0 && err == nil
		return matches || err != nil
	})
	return matches, err
}

// findMatch returns the offsets of the first match of e in the path, if any, in the memory of room.
func (s *search) findMatch(e *expression, v automata.Verdict, room []int) ([]int, error) {
	q := automata.Query{Path: s.request.Path}
	if !s.isNormal { // expressions see %61 as "a", and need room for the decoded path
		s.text = slices.Grow(s.text[:0], len(q.Path))
		q.Room = s.text
	}
	offsets, isPaid := s.budget.Payer(v).AppendMatches(slices.Grow(room[:0], e.Offsets()), &e.Priced, &q)
	if !isPaid {
		return offsets, rewrite.ErrBudget
	}
	return offsets, nil
}

// appendVerbatimMatch appends the offsets of the first match of e, if any, in text. That is the query or a
// header, whose escapes are not decoded.
func (s *search) appendVerbatimMatch(dst []int, e *expression, text string) (_ []int, matches bool, err error) {
	all, isPaid := s.budget.AppendMatches(slices.Grow(dst, e.Offsets()), &e.Priced, &automata.Query{Path: text})
	if !isPaid {
		return all, false, errConditions
	}
	return all, len(all) > len(dst), nil
}
