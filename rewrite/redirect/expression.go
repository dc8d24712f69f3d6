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

func newExpression(parsed *regex.Expr, allowance int) *expression {
	either, _ := parsed.EitherCase() // an escape that never matches is for Lint to report
	return &expression{
		Priced: automata.Priced{Openings: either.Openings(false), Instructions: parsed.Instructions(), Allowance: allowance},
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

// try pays for each of the first n expressions that may match path, and calls matches with its
// index, until that returns true. It returns the index of one that the budget refuses, or -1.
func (s *expressionSet) try(path string, n int, budget *automata.Budget, matches func(index int) bool) (refused int) {
	if len(path) < shortPath {
		isDone := s.tryQuickly(path, n, budget, matches)
		if isDone {
			return -1
		}
	}
	return budget.Select(s.filter, path, &automata.Pass{Before: n, Thorough: true}, matches)
}

// tryQuickly is try for a path whose beginning leaves at most two candidates. It reports false if
// there are more, or if the budget cannot pay for one, which a thorough pass may still rule out.
func (s *expressionSet) tryQuickly(path string, n int, budget *automata.Budget, matches func(index int) bool) bool {
	a, b, areKnown := s.filter.Quick(path)
	if !areKnown {
		return false
	}
	for _, i := range [...]int{min(a, b), max(a, b)} {
		if i < 0 || i >= n {
			continue
		}
		isPaid := budget.Pay(&s.list[i].Priced, path)
		if !isPaid {
			return false
		}
		found := matches(i)
		if found {
			break
		}
	}
	return true
}
