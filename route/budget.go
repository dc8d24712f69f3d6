package route

// What one lookup may spend on all of its regular expressions together.
//
// Package automata limits a single match, but a table can have thousands of expressions that are each slow
// on one long request. So a lookup adds up two kinds of work, and has a limit for each kind:
//
//   - Running expressions is counted in units. A unit is about the time of one instruction of a compiled
//     expression. A lookup that has used up its units refuses the request.
//   - A filter reads the path once, which is called a pass, to rule out expressions without running them.
//     That is counted in steps, each of which visits one state of the filter or reads a few bytes. A
//     lookup that has used up its steps goes on, and runs the expressions that it cannot rule out.
//
// A lookup is costly once it has spent more units than the budget of one expression. From then on it
// remembers the outcome of each match, so that 100 routes which share one slow expression do not pay for
// it 100 times. An ordinary lookup never gets that far, and needs no map.

import (
	"sync"

	"github.com/readdress/readdress/internal/match/automata"
)

const (
	// lookupBudgets is how many times the budget of one expression a whole lookup may spend.
	lookupBudgets = 64
	// maxStepsPerPass takes about the time that the default budget gives to one expression.
	maxStepsPerPass = 1 << 18
	// maxStepsPerLookup allows a full pass for each expression of a host that has too few to share a filter.
	maxStepsPerLookup = fewExpressions * maxStepsPerPass
	// preparedBytes is how many bytes are checked for escapes, or decoded, at the cost of one unit.
	preparedBytes = 8
)

var errLookupBudget = &budgetError{"the regular expressions of the routes take too long together for this request"}

// A budget counts the work of one lookup. With the zero budget, only the limits of single matches apply.
type budget struct {
	perExpression int64    // RegexpLimits.Budget, in units
	spent         int64    // units so far
	steps         int      // filter steps so far
	outcomes      outcomes // not nil exactly if the lookup is costly
}

// outcomes says whether the expressions that have been tried match.
type outcomes map[outcomeKey]bool

// An outcomeKey is the text of an expression, and the part of the request that it tests.
type outcomeKey struct{ text, subject string }

var outcomesPool = sync.Pool{New: func() any { return outcomes{} }}

// isCostly reports whether the lookup has spent more than the budget of one expression.
func (b *budget) isCostly() bool { return b.outcomes != nil }

// release returns the map of a costly lookup to the pool, when the lookup ends.
func (b *budget) release() {
	clear(b.outcomes)
	outcomesPool.Put(b.outcomes)
	b.outcomes = nil
}

// recall returns the outcome of e, if a costly lookup has tried it before.
func (b *budget) recall(e *expression) (matched, isKnown bool) {
	if b.isCostly() {
		matched, isKnown = b.outcomes[outcomeKey{e.text, e.subject}]
	}
	return matched, isKnown
}

// matchWithin reports whether e matches a text, and charges b for that. If that takes more than e or b may
// spend, the error ends the lookup: skipping the route would let a client choose another by padding its request.
func matchWithin[T string | []byte](b *budget, e *expression, text T) (bool, error) {
	if b.isCostly() && b.spent/lookupBudgets >= b.perExpression { // divided, because a product could overflow
		return false, errLookupBudget
	}
	matched, work, isFinished := automata.Match(&e.Priced, text) // not finished if stopped at the limit of e
	if !e.ofHeader {
		// A path, cookie or query value had to be found or decoded before the match.
		work += int64(len(text) / preparedBytes)
	}
	b.spent += min(work, e.WorstCase(len(text))) // one match is never charged more than that estimate
	if !isFinished {
		return false, e.tooLong
	}
	if b.spent > b.perExpression && b.perExpression > 0 {
		b.remember(e, matched)
	}
	return matched, nil
}

func (b *budget) remember(e *expression, matched bool) {
	if b.outcomes == nil {
		b.outcomes = outcomesPool.Get().(outcomes)
	}
	b.outcomes[outcomeKey{e.text, e.subject}] = matched
}

// stepsForPass returns how many steps the next pass of a filter may take.
func (b *budget) stepsForPass() int {
	if b.perExpression == 0 {
		return maxStepsPerPass
	}
	return min(maxStepsPerPass, max(maxStepsPerLookup-b.steps, 0))
}

// rulesOut reports whether the filter of e alone shows that e cannot match path, and charges b the steps.
func (b *budget) rulesOut(e *expression, path string) bool {
	given := b.stepsForPass()
	left := given
	isRuledOut := e.RulesOut(path, &left)
	b.steps += given - left
	return isRuledOut
}
