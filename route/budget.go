package route

// What one lookup may spend on all of its regular expressions together.
//
// Package automata says what each has cost. A lookup that has become costly remembers outcomes, so that
// routes can share a slow expression.

import (
	"sync"

	"github.com/readdress/readdress/internal/automata"
)

const (
	// lookupBudgets is how many times the budget of one expression a lookup has, as a hook of package rewrite does.
	lookupBudgets = 64
	// filterSteps bounds one pass of a filter to about the time that the default budget gives to one expression.
	filterSteps = 1 << 18
	// lookupSteps bounds all passes of a lookup. It is enough for any one host.
	lookupSteps = fewExpressions * filterSteps
	// preparedBytes is how many bytes are checked for escapes, or decoded, at the cost of one unit.
	preparedBytes = 8
)

var errLookupBudget = &budgetError{"the regular expressions of the routes take too long together for this request"}

// A budget counts the work of one lookup. The zero budget sets no limit.
type budget struct {
	each     int64    // RegexpLimits.Budget
	spent    int64    // in the same unit
	steps    int      // that filters have taken
	outcomes outcomes // nil until the lookup is costly
}

// outcomes says whether the expressions that have been tried match.
type outcomes map[question]bool

// A question is the text of an expression, and the part of the request that it tests.
type question struct{ text, subject string }

var outcomesPool = sync.Pool{New: func() any { return outcomes{} }}

// isCostly reports whether the lookup has spent more than one expression may.
func (b *budget) isCostly() bool { return b.outcomes != nil }

// release ends a costly lookup.
func (b *budget) release() {
	clear(b.outcomes)
	outcomesPool.Put(b.outcomes)
	b.outcomes = nil
}

// recall returns the outcome of e, if a costly lookup has tried it before.
func (b *budget) recall(e *expression) (matched, isKnown bool) {
	if b.isCostly() {
		matched, isKnown = b.outcomes[question{e.text, e.subject}]
	}
	return matched, isKnown
}

// matchWithin reports whether e matches a text, and charges b for that. If that takes more than e or b may
// spend, the error ends the lookup: skipping the route would let a client choose another by padding its request.
func matchWithin[T string | []byte](b *budget, e *expression, text T) (bool, error) {
	if b.isCostly() && b.spent/lookupBudgets >= b.each { // a product could overflow
		return false, errLookupBudget
	}
	matched, work, isPaid := automata.Match(&e.Priced, text)
	if !e.ofHeader {
		work += int64(len(text) / preparedBytes)
	}
	b.spent += min(work, e.WorstCase(len(text)))
	if !isPaid {
		return false, e.tooLong
	}
	if b.spent > b.each && b.each > 0 {
		b.remember(e, matched)
	}
	return matched, nil
}

func (b *budget) remember(e *expression, matched bool) {
	if b.outcomes == nil {
		b.outcomes = outcomesPool.Get().(outcomes)
	}
	b.outcomes[question{e.text, e.subject}] = matched
}

// stepsForPass returns how many steps the next pass of a filter may take.
func (b *budget) stepsForPass() int {
	if b.each == 0 {
		return filterSteps
	}
	return min(filterSteps, max(lookupSteps-b.steps, 0))
}

// rulesOut reports whether the filter of e alone shows that it cannot match path.
func (b *budget) rulesOut(e *expression, path string) bool {
	given := b.stepsForPass()
	left := given
	isRuledOut := e.RulesOut(path, &left)
	b.steps += given - left
	return isRuledOut
}
