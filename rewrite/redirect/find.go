package redirect

// Finding the first rule that matches a request.

import (
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/rewrite"
)

// maxPassedOver is how many rules may match the path of one request without applying to it. The
// budget alone does not bound them, because fixed addresses are free.
const maxPassedOver = 16_384

// A passedOverError is the ErrBudget of that limit.
type passedOverError struct{}

func (passedOverError) Error() string {
	return "redirect: the path matches more than 16,384 rules whose other conditions then fail, which is the limit: merge those rules"
}

func (passedOverError) Unwrap() error { return rewrite.ErrBudget }

// An Answer is the outcome of [List.Find].
type Answer struct {
	Rule     int    // the index of the rule that has matched, or -1
	Status   int    // to respond with, or 0 if the request is to be served as usual
	Location string // empty unless Status is that of a redirect
}

// Find returns the answer of the first rule that matches u, which must have passed
// [rewrite.Input.Clean]. Behind a balancer that ends TLS, set u.Scheme to the client's scheme.
// Put the Location into the header as it is, because http.Redirect would change its path.
//
// A rule that would redirect to u itself, even with a fragment, ends the search with Status 0.
// Spellings that mean the same, such as a default port or %61 for "a", make no difference to that.
// The path "*" matches no rule.
//
// An error matches [rewrite.ErrRefused], and the caller should respond with 400. It also matches ErrBudget or
// ErrTooLong beyond the limits of the package, ErrDotSegment or ErrPath if captures would make a
// dot-segment or cut an escape in the path, and ErrHost if a label makes a host that is too long or not
// allowed. The Answer is then that for no rule.
//
// Find allocates only the Location, which shares no memory with u and may be kept. The exceptions
// are URLs of many kilobytes, the cases that [rewrite.Scratch] names, and the build tag purego.
func (l *List) Find(u rewrite.URL) (Answer, error) {
	if l == nil || !strings.HasPrefix(u.Path, "/") {
		return noAnswer, nil
	}
	s := newSearch(l, u)
	s.findRule()
	answer, err := s.answer()
	s.release()
	return answer, err
}

var noAnswer = Answer{Rule: -1}

// A search has the state and the working memory of one call of Find.
type search struct {
	list       *List
	request    rewrite.URL
	name       string // the canonical name of its host
	isNormal   bool   // its path has no escape such as %61
	budget     automata.Budget
	passedOver int

	first int   // the earliest rule that may apply
	best  int   // the earliest rule that applies or cannot be decided, or the number of rules
	err   error // in the second case
	match []int // of the Path of best

	trial, exception []int  // the latest matches of a Path and of an Unless
	text             []byte // first the normal form of the path, and then the Location
	scratch          rewrite.Scratch
}

var searches = sync.Pool{New: func() any { return new(search) }}

func newSearch(l *List, u rewrite.URL) *search {
	s := searches.Get().(*search)
	s.list, s.request = l, u
	return s
}

// release returns s to the pool without its list and request, unless it has grown large.
func (s *search) release() {
	const maxKept = 64 << 10
	s.list, s.request, s.name = nil, rewrite.URL{}, ""
	s.scratch.Reuse()
	if cap(s.text) <= maxKept {
		searches.Put(s)
	}
}

// answer returns the answer of s.best.
func (s *search) answer() (Answer, error) {
	if s.best == len(s.list.rules) || s.err != nil {
		return noAnswer, s.err
	}
	r := &s.list.rules[s.best]
	if r.target == nil {
		return Answer{Rule: s.best, Status: r.Status}, nil
	}
	location, err := s.location(r.target)
	switch {
	case err != nil:
		return noAnswer, err
	case location == "":
		return Answer{Rule: s.best}, nil
	}
	return Answer{Rule: s.best, Status: r.Status, Location: location}, nil
}

// findRule sets s.best.
//
// The rules of one group may lose to an earlier one of the next, so what is spent on them can be in
// vain. A costly expression is therefore run only once all rules before it are known not to apply.
func (s *search) findRule() {
	l, u := s.list, &s.request
	s.name = canonicalName(u.Host, &s.scratch)
	s.isNormal = strings.IndexByte(u.Path, '%') < 0 || escape.IsNormal(u.Path)
	s.budget, s.passedOver = l.limits.Budget, 0
	s.budget.BeCautious()
	s.tryFrom(0)
	if s.err == rewrite.ErrBudget {
		s.budget.Relax()
		s.tryFrom(s.best)
	}
}

// tryFrom sets s.best, given that no rule before first applies.
func (s *search) tryFrom(first int) {
	s.first, s.best, s.err = first, len(s.list.rules), nil
	s.list.hosts.visit(s.request.Scheme, s.name, s.tryGroup)
}

// tryGroup lets the rules of g that come before s.best take its place.
func (s *search) tryGroup(g *group) {
	before := len(g.rules)
	if s.best < g.rules[before-1] {
		before, _ = slices.BinarySearch(g.rules, s.best)
	}
	g.paths.try(s.request.Path, before, &s.budget, func(i int, v automata.Verdict) bool {
		if g.rules[i] < s.first {
			return false
		}
		applies, err := s.tryRule(&s.list.rules[g.rules[i]], v)
		if !applies && err == nil {
			return false
		}
		s.best, s.err = g.rules[i], err
		s.match, s.trial = s.trial, s.match
		return true
	})
}

// tryRule reports whether a rule for the request's scheme and host applies. v is the verdict on its Path.
func (s *search) tryRule(r *rule, v automata.Verdict) (applies bool, err error) {
	s.trial, err = s.findMatch(r.path, v, s.trial)
	if len(s.trial) == 0 || err != nil {
		return false, err
	}
	if r.target.accepts(s.name) {
		isExempt, err := s.matchesAny(r.unless)
		if !isExempt {
			return err == nil, err
		}
	}
	s.passedOver++
	if s.passedOver > s.list.maxPassedOver {
		return false, passedOverError{}
	}
	return false, nil
}

// matchesAny reports whether an expression of set, which may be nil, matches the path.
func (s *search) matchesAny(set *expressionSet) (matches bool, err error) {
	if set == nil {
		return false, nil
	}
	set.try(s.request.Path, len(set.list), &s.budget, func(i int, v automata.Verdict) bool {
		s.exception, err = s.findMatch(set.list[i], v, s.exception)
		matches = len(s.exception) > 0 && err == nil
		return matches || err != nil
	})
	return matches, err
}

// findMatch returns the offsets of the first match of e in the path, if any, in the memory of room.
func (s *search) findMatch(e *expression, v automata.Verdict, room []int) ([]int, error) {
	q := automata.Query{Path: s.request.Path}
	if !s.isNormal {
		s.text = slices.Grow(s.text[:0], len(q.Path))
		q.Room = s.text
	}
	match, isPaid := s.budget.Payer(v).AppendMatches(slices.Grow(room[:0], e.Offsets()), &e.Priced, &q)
	if !isPaid {
		return match, rewrite.ErrBudget
	}
	return match, nil
}
