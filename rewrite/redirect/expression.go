package redirect

// Expressions, in the form that package automata runs.

import (
	"fmt"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/regex"
)

// An expression is the Path of a rule, or one of its Unless.
type expression struct {
	automata.Priced
	source string // changed to match escapes in either case
}

func newExpression(parsed *regex.Expr, price regex.Price) *expression {
	either, _ := parsed.EitherCase() // an escape that never matches is for Lint to report
	return &expression{
		Priced: automata.Priced{Openings: either.Openings(false), Price: price},
		source: either.String(),
	}
}

// An expressionSet has a filter that finds the few of its expressions that may match a path.
type expressionSet struct {
	list   []*expression
	filter *automata.Filter
}

// compile builds the filter and the expressions. If one fails, it returns that one's index.
func (s *expressionSet) compile() (offender int, err error) {
	var b automata.FilterBuilder
	for i, e := range s.list {
		err := b.Compile(&e.Priced, e.source)
		if err != nil {
			return i, fmt.Errorf("does not compile: %w: write a simpler expression", err)
		}
	}
	s.filter = b.Filter()
	return 0, nil
}

// shortPath is the length below which running two expressions takes less time than ruling them out.
const shortPath = 128

// try calls run for each of the first n expressions that may match path, until that returns true.
func (s *expressionSet) try(path string, n int, budget *automata.Budget, run func(index int, v automata.Verdict) (isDone bool)) {
	if len(path) < shortPath {
		isDone := s.tryQuickly(path, n, budget, run)
		if isDone {
			return
		}
	}
	budget.Select(s.filter, path, &automata.Pass{Before: n, Thorough: true}, run)
}

// tryQuickly is try for a path whose beginning leaves at most two candidates. It reports false if
// there are more, or if one might exceed the budget, which a thorough pass may still rule out.
func (s *expressionSet) tryQuickly(path string, n int, budget *automata.Budget, run func(index int, v automata.Verdict) bool) bool {
	a, b, areKnown := s.filter.Quick(path)
	if !areKnown {
		return false
	}
	for _, i := range [...]int{min(a, b), max(a, b)} {
		if i < 0 || i >= n {
			continue
		}
		if !budget.Covers(&s.list[i].Priced, path) {
			return false
		}
		isDone := run(i, automata.Pay)
		if isDone {
			break
		}
	}
	return true
}
