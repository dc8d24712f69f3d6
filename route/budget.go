package route

// What one lookup may spend on all of its regular expressions together.
//
// An expression is charged for its worst case, although most take a fraction of that. So that this
// does not exhaust the budget in an ordinary table, a lookup that has become costly pays only once for
// an expression that many routes share, and little for one whose literal text is missing.

import (
	"fmt"
	"sync"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/rewrite"
)

const (
	// lookupBudgets is how many times the budget of one expression a lookup has, as a hook of package rewrite does.
	lookupBudgets = 64
	// filterSteps bounds one pass of a filter to about the time that the default budget gives to one expression.
	filterSteps = 1 << 18
	// lookupSteps bounds all passes of a lookup. It is enough for any one host.
	lookupSteps = fewExpressions * filterSteps
	// scannedBytes is how many bytes are searched for literal text at the cost of one unit.
	scannedBytes = 4
)

var errLookupBudget = fmt.Errorf("route: too many regular expressions may match a request of this length: %w", rewrite.ErrBudget)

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

// pay adds to what the lookup has spent, unless that would exceed its budget.
func (b *budget) pay(cost int64) error {
	spent := b.spent + cost
	if b.each > 0 && spent > b.each {
		if (spent-1)/lookupBudgets >= b.each { // a product could overflow
			return errLookupBudget
		}
		if b.outcomes == nil {
			b.outcomes = outcomesPool.Get().(outcomes)
		}
	}
	b.spent = spent
	return nil
}

// matchWithin reports whether e matches a text that its own budget allows, and charges b for that.
func matchWithin[T string | []byte](b *budget, e *expression, text T) (bool, error) {
	isRuledOut := b.isCostly() && !automata.ContainsInOrder(text, e.literals)
	cost := int64(e.instructions) * int64(len(text)+1)
	if isRuledOut {
		cost = int64(len(text) / scannedBytes)
	}
	err := b.pay(cost)
	if err != nil {
		return false, err
	}
	matched := !isRuledOut && automata.Match(e.re, text)
	if b.isCostly() {
		b.outcomes[question{e.text, e.subject}] = matched
	}
	return matched, nil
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
	isRuledOut := e.re.RulesOut(path, &left)
	b.steps += given - left
	return isRuledOut
}
