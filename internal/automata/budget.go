package automata

// What one request may spend on an expression, and on many together.
//
// A search is charged for the work that it has taken, and is stopped at the limit. It needs no limit
// if the budget covers its worst case, in which every instruction runs at every byte. That is so for
// ordinary paths, whose callers may therefore skip this file; see regex.Price.CoveredBytes.

import (
	"math"

	"github.com/readdress/readdress/internal/regex"
)

// A Priced is an expression with what a Budget has to know about it.
type Priced struct {
	*Regexp  // may be set later than the other fields
	Openings *regex.Openings
	regex.Price
}

// WorstCase returns the most that one search in a text of that length is charged.
func (e *Priced) WorstCase(length int) int64 { return int64(e.PerByte) * int64(length+1) }

// ownBudgets is how many budgets one expression may take of those that a request has.
const ownBudgets = 8

func (e *Priced) mostWork() int64 {
	return workOf(min(int64(e.Budget), math.MaxInt64/ownBudgets) * ownBudgets)
}

// Match reports whether a string or some bytes contain a match of e, which must be anchored, and about
// what that has cost. ok is false if the search was stopped, because it exceeds the budget of e.
func Match[T input](e *Priced, text T) (found bool, cost int64, ok bool) {
	s := search[T]{text: text}
	if len(text) >= e.CoveredBytes {
		s.limit = e.mostWork()
		result := s.find(e.Regexp, 0)
		return result == matched, costOf(s.spent()), result != gaveUp && !s.isOver()
	}
	result := s.find(e.Regexp, 0)
	if result != gaveUp {
		return result == matched, min(costOf(s.work), e.WorstCase(len(text))), true
	}
	if b, ok := any(text).([]byte); ok {
		return e.fallback().Match(b), e.WorstCase(len(text)), true
	}
	return e.fallback().MatchString(string(text)), e.WorstCase(len(text)), true
}

// A Budget is what a request has left. The nil Budget pays for each expression up to its own limit.
type Budget struct {
	matching int64 // for running expressions, in the unit of regex.Limits.Budget
	steps    int   // for ruling them out; see Pass
	rough    int64 // how much of matching may go to worst cases; see payRoughly

	isCautious bool
	refund     int64 // what it has taken beyond the work while it was
}

// unitsPerStep is the price of a filter's step, which can take longer than a unit of the slowest expression.
const unitsPerStep = 8

// NewBudget returns the budget of so many expressions. Filters get steps of the same worth.
func NewBudget(limits regex.Limits, expressions int) Budget {
	const fewestSteps, mostSteps = 1 << 14, 1 << 24
	each := int64(limits.OrDefaults().Budget)
	total := each * min(int64(expressions), math.MaxInt64/each)
	return Budget{matching: total, steps: int(min(max(total/unitsPerStep, fewestSteps), mostSteps)), rough: total / 64}
}

// SpentSince returns what b has paid since it was equal to earlier, in the unit of regex.Limits.Budget.
func (b *Budget) SpentSince(earlier Budget) int64 {
	return earlier.matching - (b.matching + b.refund) + unitsPerStep*int64(earlier.steps-b.steps)
}

// BeginSpeculation makes b refuse, at no cost, every search whose worst case it does not cover. That suits a
// caller who tries expressions that may turn out not to matter, and must not spend all on them.
func (b *Budget) BeginSpeculation() { b.isCautious = true }

// EndSpeculation ends BeginSpeculation. What has been run until then costs only its work.
func (b *Budget) EndSpeculation() {
	b.matching += b.refund
	b.isCautious, b.refund = false, 0
}

// Covers reports whether e and b can pay for the worst case of one search.
func (b *Budget) Covers(e *Priced, path string) bool {
	return len(path) < e.CoveredBytes && (b == nil || e.WorstCase(len(path)) <= b.matching)
}

// payRoughly takes the worst case of one search from b, if b can spare that. An ordinary request runs
// few expressions on a short path, and counting their work would add a tenth to its time.
func (b *Budget) payRoughly(e *Priced, path string) bool {
	if !b.Covers(e, path) {
		return false
	}
	if b == nil {
		return true
	}
	cost := e.WorstCase(len(path))
	if cost > b.rough {
		return false
	}
	b.rough -= cost
	b.matching -= cost
	return true
}

// PayForText takes from b what it costs to write and check a text of that length, and reports whether b had that.
func (b *Budget) PayForText(length int) bool {
	b.matching -= costOf(int64(length) * workOfWriting)
	return b.matching >= 0
}

// A Query says what [Budget.AppendMatches] looks for.
type Query struct {
	Path string
	// Room is nil if the path is in normal form. Otherwise expressions see it with escapes such
	// as %61 decoded, for which Room has the capacity. The offsets always refer to Path itself.
	Room []byte
	// All asks for every match. Pieces says of how many the text consists that the caller writes for each.
	All    bool
	Pieces int
}

// AppendMatches is like [Regexp.AppendStringMatches], and takes the cost from b. It reports false if e
// or b cannot pay. The request then has to be refused: if the expression were skipped, a client could
// choose among rules by padding its path.
func (b *Budget) AppendMatches(dst []int, e *Priced, q *Query) (_ []int, ok bool) {
	if q.Room == nil && !q.All {
		isPaid := b.payRoughly(e, q.Path)
		if isPaid {
			return e.AppendStringMatches(dst, q.Path, 1), true
		}
	}
	return b.appendCounting(dst, e, q)
}

func (b *Budget) appendCounting(dst []int, e *Priced, q *Query) (_ []int, ok bool) {
	var m meter
	m.limit, m.perMatch = e.mostWork(), workOfMatch+int64(e.Offsets())*workOfOffset+int64(q.Pieces)*workOfPiece
	if b != nil {
		m.limit = min(m.limit, workOf(b.matching))
	}
	if b.Covers(e, q.Path) {
		m.covered = 1
		if q.All {
			m.covered = e.CoveredBytes / (len(q.Path) + 1)
		}
	} else if b != nil && b.isCautious {
		return dst, false
	}
	m.spent = workOfCall + int64(len(q.Path))*workOfReading
	n := 1
	if q.All {
		n = -1
	}
	if q.Room == nil {
		dst, ok = appendMetered(e.Regexp, dst, q.Path, n, &m)
	} else {
		dst, ok = e.appendDecoded(dst, q, n, &m)
	}
	if b != nil {
		b.pay(&m, e.WorstCase(len(q.Path)))
	}
	return dst, ok
}

// pay takes from b what m has counted, given the worst case of one search.
func (b *Budget) pay(m *meter, worstCase int64) {
	cost, searches := costOf(m.spent), max(m.matches, 1)
	if searches <= m.covered {
		most := int64(searches) * worstCase
		cost = min(cost, most)
		if b.isCautious {
			b.refund += most - cost
			cost = most
		}
	}
	b.matching -= cost
}

// A Verdict says what to do about an expression.
type Verdict uint8

const (
	Pay  Verdict = iota // run it, and take the cost from the budget
	Free                // run it with the nil Budget, because it is known to be cheap
	Skip                // it certainly does not match
)

// Admit decides on an expression that stands by itself.
func (b *Budget) Admit(e *Priced, path string) Verdict {
	verdict := e.byOpenings(path)
	if verdict == Pay && e.RulesOut(path, &b.steps) {
		return Skip
	}
	return verdict
}

// byOpenings decides by the beginning of the path alone.
func (e *Priced) byOpenings(path string) Verdict {
	opening := e.Openings.Find(path)
	switch {
	case opening == nil:
		return Skip
	case opening.EndsPath && opening.AlwaysMatches && len(path) < e.CoveredBytes: // a fixed address
		return Free
	}
	return Pay
}

// Select makes a pass of f with the steps of b, and calls try for each candidate until that returns true.
//
// Candidates that a thorough pass might have ruled out are free, so the pass has to be thorough unless
// the path is short.
func (b *Budget) Select(f *Filter, path string, pass *Pass, try func(index int, v Verdict) (isDone bool)) {
	given := b.steps
	pass.Steps = given
	f.Candidates(path, pass, func(i int) bool {
		verdict := Pay
		switch e := f.items[i].priced; {
		case e == nil || pass.isHasty(i):
			verdict = Free
		case pass.GaveUp || !b.Covers(e, path):
			verdict = b.admitCostly(&f.items[i], path, pass)
		}
		return verdict == Skip || !try(i, verdict)
	})
	b.steps = max(b.steps-(given-pass.Steps), 0) // try may have made passes of its own
}

// Few returns the first n candidates of f with an index below before, in a time that does not grow with
// f, or none if b is used up. Unlike Select, it can therefore miss an expression that matches.
func (b *Budget) Few(f *Filter, path string, before, n int) (indexes []int) {
	const stepsForEach = 32
	if b.matching <= 0 {
		return nil
	}
	pass := Pass{Before: before, Steps: stepsForEach * n}
	f.Candidates(path, &pass, func(i int) bool {
		indexes = append(indexes, i)
		return len(indexes) < n
	})
	// The steps of a Budget have a ceiling that suits a request, but not a pass for each of many rules.
	b.matching -= unitsPerStep * int64(stepsForEach*n-pass.Steps+len(indexes))
	return indexes
}

// admitCostly decides on a candidate that may exceed the budget, or that its pass has not checked.
func (b *Budget) admitCostly(it *item, path string, pass *Pass) Verdict {
	verdict := it.priced.byOpenings(path)
	if verdict != Pay || it.exact == nil || b.steps == 0 {
		return verdict
	}
	isRuledOut := it.exact.rulesOut(path, pass.Verbatim, &b.steps)
	if isRuledOut {
		return Skip
	}
	return Pay
}

// Payer returns the Budget that pays for an expression with the given verdict.
func (b *Budget) Payer(v Verdict) *Budget {
	if v == Free {
		return nil
	}
	return b
}
