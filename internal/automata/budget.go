package automata

// What one request may spend on many expressions together.

import (
	"math"

	"github.com/readdress/readdress/internal/regex"
)

// A Priced is an expression with what a Budget has to know about it.
type Priced struct {
	*Regexp      // may be set later than the other fields
	Openings     *regex.Openings
	Instructions int
	Allowance    int // its own budget, in searches × (bytes of the path + 1)
}

func (e *Priced) cost(path string) int64 { return int64(e.Instructions) * int64(len(path)+1) }

// A Budget is what a request has left.
type Budget struct {
	matching int64 // for running expressions, in the unit of regex.Limits.Budget
	steps    int   // for ruling them out; see Pass
}

// NewBudget returns the budget of so many expressions. Filters get an eighth as many steps, because
// a step can take longer than a unit of the slowest expression.
func NewBudget(limits regex.Limits, expressions int) Budget {
	const fewestSteps, mostSteps = 1 << 14, 1 << 24
	each := int64(limits.OrDefaults().Budget)
	total := each * min(int64(expressions), math.MaxInt64/each)
	return Budget{total, int(min(max(total/8, fewestSteps), mostSteps))}
}

// A Verdict says what to do about an expression.
type Verdict uint8

const (
	Run    Verdict = iota // one search has been paid for
	Skip                  // it certainly does not match
	Refuse                // it may match but costs too much; skipping it would let a client choose by padding its path
)

// Admit decides on an expression that stands by itself.
func (b *Budget) Admit(e *Priced, path string) Verdict { return b.admit(e, path, false) }

// admit is Admit for an expression that a Filter may have tried to rule out already.
func (b *Budget) admit(e *Priced, path string, filtered bool) Verdict {
	opening := e.Openings.Find(path)
	switch {
	case opening == nil:
		return Skip
	case opening.Whole && opening.Sure && len(path) < e.Allowance: // a fixed address is free
		return Run
	}
	isRuledOut := !filtered && e.RulesOut(path, &b.steps)
	if isRuledOut {
		return Skip
	}
	isPaid := b.Pay(e, path)
	if !isPaid {
		return Refuse
	}
	return Run
}

// Pay takes the cost of one search from b. It reports false if e or b cannot afford it.
func (b *Budget) Pay(e *Priced, path string) bool {
	if len(path) >= e.Allowance || e.cost(path) > b.matching {
		return false
	}
	b.matching -= e.cost(path)
	return true
}

// PayForRepeats takes the cost of the searches after the first from b, given the offsets of all matches.
func (b *Budget) PayForRepeats(e *Priced, path string, matches []int) {
	b.matching -= int64(max(len(matches)/e.Offsets()-1, 0)) * e.cost(path)
}

// Select makes a pass of f with the steps of b, and calls matches for each candidate that it has paid
// for, until that returns true. It returns the index of a candidate that it has to refuse, or -1.
//
// Candidates that a thorough pass might have ruled out are free, so the pass has to be thorough unless
// the path is short.
func (b *Budget) Select(f *Filter, path string, pass *Pass, matches func(index int) bool) (refused int) {
	given := b.steps
	pass.Steps, refused = given, -1
	f.Candidates(path, pass, func(i int) bool {
		e, verdict := f.items[i].priced, Run
		isPaid := e == nil || pass.isHasty(i) || !pass.GaveUp && b.Pay(e, path)
		if !isPaid {
			verdict = b.admit(e, path, true)
		}
		if verdict == Refuse {
			refused = i
			return false
		}
		return verdict == Skip || !matches(i)
	})
	b.steps = max(b.steps-(given-pass.Steps), 0) // matches may have made passes of its own
	return refused
}
