package automata

// A client can make a regular expression slow by sending a long path. So each request has a Budget, and runs its
// expressions with Budget.AppendMatches, which fails if the request cannot pay. Begin reading there.
//
// A Budget holds "units", each about the time of one instruction. In its "worst case", a search runs every
// instruction at every byte. A search for one match is "covered" if that worst case fits both what the request has
// left and the "allowance" of one expression, regex.Limits.Budget. For all matches, see appendCounting.
// With the default allowance, ^/a/([^/]+)$ pays
//
//	for /a/b             covered      its worst case in advance, as a "flat rate", and nothing is counted
//	for a path of 20 KB  covered      the same, but flat rates soon run out, and then it pays what it has used
//	for a path of 60 KB  not covered  what it has used, and it is stopped if that passes a limit
//
// A search counts what it uses in "work", a fraction of a unit. workOf turns units into work, and costOf back.
//
// Two things must stay true: a covered search is never stopped, and a stopped search never counts as a miss.

import (
	"math"

	"github.com/readdress/readdress/internal/match/regex"
)

// A Priced is an expression with what a Budget has to know about it.
type Priced struct {
	*Regexp                     // may be nil until FilterBuilder.Compile or the caller sets it
	Openings    *regex.Openings // the literal texts with which its matches begin
	regex.Price                 // Budget is the allowance, and a text shorter than CoveredBytes fits it
}

// WorstCase returns the units that one search in a text of that length is assumed to need at most. It is an
// estimate, so a search that is not covered can be charged more.
func (e *Priced) WorstCase(length int) int64 { return int64(e.PerByte) * int64(length+1) }

// allowancesPerText is how many times its allowance an expression may spend on a text, if not covered.
const allowancesPerText = 8

// workLimit returns the work at which a search that is not covered is stopped, however much the request has left.
func (e *Priced) workLimit() int64 {
	return workOf(min(int64(e.Budget), math.MaxInt64/allowancesPerText) * allowancesPerText)
}

// Match is for callers that have no Budget and keep their own account. It reports whether text contains a match
// of e, which must be anchored, and about how many units that has cost. ok is always true for a covered search.
// For any other, ok is false if the search would pass e.workLimit, or is too large for a Regexp.
func Match[T input](e *Priced, text T) (found bool, cost int64, ok bool) {
	s := search[T]{text: text}
	if len(text) >= e.CoveredBytes { // not covered
		s.limit = e.workLimit()
		result := s.find(e.Regexp, 0)
		return result == matched, costOf(s.spent()), result != gaveUp && !s.isOver()
	}
	result := s.find(e.Regexp, 0)
	if result != gaveUp {
		return result == matched, min(costOf(s.work), e.WorstCase(len(text))), true // no surcharge; see work.go
	}
	// Rarely, a search is too large for this package. Package regexp counts no work, so the worst case is due.
	if b, ok := any(text).([]byte); ok {
		return e.fallback().Match(b), e.WorstCase(len(text)), true
	}
	return e.fallback().MatchString(string(text)), e.WorstCase(len(text)), true
}

// A Budget is what a request has left. AppendMatches, Covers and Payer also work on the nil Budget, which keeps
// no account, and applies only the limit of each expression.
type Budget struct {
	units         int64 // for running expressions; negative once b is overdrawn
	steps         int   // a separate account for ruling expressions out; see the second half of the file
	flatRateUnits int64 // how many of the units may still be spent on flat rates; see payFlatRate

	paysAllWork   bool  // see NewBudgetOfLint
	isSpeculating bool  // see BeginSpeculation
	refund        int64 // the units that EndSpeculation gives back
}

// unitsPerStep is the price of a "filter step", which can take longer than a unit of the slowest expression.
const unitsPerStep = 8

// NewBudget returns a Budget whose units are the allowances of the given number of expressions. It also gets
// filter steps of the same worth, within bounds.
func NewBudget(limits regex.Limits, expressions int) Budget {
	const fewestSteps, mostSteps = 1 << 14, 1 << 24
	each := int64(limits.OrDefaults().Budget)
	total := each * min(int64(expressions), math.MaxInt64/each)
	return Budget{units: total, steps: int(min(max(total/unitsPerStep, fewestSteps), mostSteps)), flatRateUnits: total / 64}
}

// NewBudgetOfLint is like NewBudget, but each search pays for the work that it has done. That is far less than the worst
// case for an ordinary expression, and can be several times more for one such as .*.*.*x on a short path.
func NewBudgetOfLint(limits regex.Limits, expressions int) Budget {
	b := NewBudget(limits, expressions)
	b.flatRateUnits = 0
	b.paysAllWork = true
	return b
}

// SpentSince returns the units that b has paid, filter steps included, since earlier was copied from it.
func (b *Budget) SpentSince(earlier Budget) int64 {
	return earlier.units - (b.units + b.refund) + unitsPerStep*int64(earlier.steps-b.steps)
}

// BeginSpeculation is for a caller that wants the first of its expressions that matches, but tries them out of
// order. A search for a late one may be in vain, and must not use up b. So until EndSpeculation, a search that is
// not covered is refused at no cost, and a covered search pays its worst case as a deposit. Deposits empty b sooner
// than the real work would, so speculation stops while the refund can still pay for the searches that are needed.
func (b *Budget) BeginSpeculation() { b.isSpeculating = true }

// EndSpeculation gives back what the searches have not used of their deposits. Flat rates are not refunded.
func (b *Budget) EndSpeculation() {
	b.units += b.refund
	b.isSpeculating, b.refund = false, 0
}

// Covers reports whether the worst case of one search in path fits both the allowance of e and b.
func (b *Budget) Covers(e *Priced, path string) bool {
	return len(path) < e.CoveredBytes && (b == nil || e.WorstCase(len(path)) <= b.units)
}

// payFlatRate takes the worst case of one search from b in advance, and reports whether it did. Counting the work
// for paths such as /a/b would add a tenth to the time of a request. But the worst case can be far above the real
// cost, so only a small part of a Budget may be spent in this way.
func (b *Budget) payFlatRate(e *Priced, path string) bool {
	if !b.Covers(e, path) {
		return false
	}
	if b == nil {
		return true
	}
	cost := e.WorstCase(len(path))
	if cost > b.flatRateUnits {
		return false
	}
	b.flatRateUnits -= cost
	b.units -= cost
	return true
}

// PayForText takes from b what it costs to write and check a text of that length, and reports whether b had that.
func (b *Budget) PayForText(length int) bool {
	b.units -= costOf(int64(length) * workOfWriting)
	return b.units >= 0
}

// A Query says what [Budget.AppendMatches] looks for.
type Query struct {
	Path string
	// Room is nil if the path has no needless escapes, such as %61 for "a". Otherwise it is a buffer with the
	// capacity for the decoded path, which is what expressions see. The offsets always refer to Path itself.
	Room []byte
	// All asks for every match. Pieces is the number of parts, such as literals and groups, in the
	// replacement that the caller writes for each match. Writing them is paid for with the search.
	All    bool
	Pieces int
}

// AppendMatches is like [Regexp.AppendStringMatches], and takes the cost from b. It reports false if e
// or b cannot pay. The request then has to be refused: if the expression were skipped, a client could
// choose among rules by padding its path.
func (b *Budget) AppendMatches(dst []int, e *Priced, q *Query) (_ []int, ok bool) {
	if q.Room == nil && !q.All {
		isPaid := b.payFlatRate(e, q.Path)
		if isPaid {
			return e.AppendStringMatches(dst, q.Path, 1), true
		}
	}
	return b.appendCounting(dst, e, q)
}

// appendCounting is AppendMatches without the flat rate: it counts the work, and pays afterwards.
func (b *Budget) appendCounting(dst []int, e *Priced, q *Query) (_ []int, ok bool) {
	// The meter m adds up the work, and stops the search at the limit of e, or earlier if b is used up.
	var m meter
	m.limit, m.perMatch = e.workLimit(), workOfMatch+int64(e.Offsets())*workOfOffset+int64(q.Pieces)*workOfPiece
	if b != nil {
		m.limit = min(m.limit, workOf(b.units))
	}
	// m must not stop a covered search. With q.All, each match takes a search. Only the first search is checked
	// against b. The later ones are covered by the allowance alone, so they can overdraw b.
	if b.Covers(e, q.Path) {
		m.coveredUpTo = 1
		if q.All {
			m.coveredUpTo = e.CoveredBytes / (len(q.Path) + 1) // as many worst cases as the allowance holds
		}
	} else if b != nil && b.isSpeculating {
		return dst, false
	}
	// Search, and pay even if the search was stopped.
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

// pay takes from b the cost of the work that m has counted. If all matches were covered, the cost is capped at
// worstCase for each of them, or at one worstCase if there was no match.
func (b *Budget) pay(m *meter, worstCase int64) {
	cost, searches := costOf(m.spent), max(m.matches, 1)
	if searches <= m.coveredUpTo && !b.paysAllWork {
		most := int64(searches) * worstCase
		cost = min(cost, most)
		if b.isSpeculating { // take the whole cap as the deposit
			b.refund += most - cost
			cost = most
		}
	}
	b.units -= cost
}

// The second half of the file saves searches, by ruling out an expression such as ^/a/([^/]+)$ for the path /b
// without running it. There are two ways. Comparing the path with e.Openings, here /a/, costs nothing. A Filter
// (filter.go) looks further into the path, for many expressions at once, and is paid in filter steps, about
// one for each state that it visits. The expressions that it cannot rule out are its "candidates".

// A Verdict says whether an expression has to run on a path, and who pays. Unless it is Skip, the caller goes
// on with b.Payer(verdict).AppendMatches.
type Verdict uint8

const (
	Pay  Verdict = iota // run it, and take the cost from the budget
	Free                // run it with the nil Budget, because it is known to be cheap
	Skip                // it certainly does not match
)

// Admit returns the Verdict on a single expression, for which it tries both ways.
func (b *Budget) Admit(e *Priced, path string) Verdict {
	verdict := e.byOpenings(path)
	if verdict == Pay && e.RulesOut(path, &b.steps) {
		return Skip
	}
	return verdict
}

// byOpenings returns the Verdict that follows from comparing the beginning of path with e.Openings.
func (e *Priced) byOpenings(path string) Verdict {
	opening := e.Openings.Find(path)
	switch {
	case opening == nil: // the path begins with none of them, as /b does
		return Skip
	case opening.EndsPath && opening.AlwaysMatches && len(path) < e.CoveredBytes: // a mere literal, as ^/a$ for /a
		return Free
	}
	return Pay
}

// Select is Admit for all the expressions of f at once. It calls try for each candidate, until try returns true.
//
// To save time, f may yield a few candidates "unchecked", before it has done all it can to rule them out. Those are
// Free, since a request should not pay for that shortcut. On a long path they could be much unpaid work, so the
// caller must forbid the shortcut with pass.Thorough unless the path is short.
func (b *Budget) Select(f *Filter, path string, pass *Pass, try func(index int, v Verdict) (isDone bool)) {
	given := b.steps
	pass.Steps = given
	f.Candidates(path, pass, func(i int) bool {
		verdict := Pay
		switch e := f.items[i].priced; {
		case e == nil || pass.isUnchecked(i): // e is nil unless FilterBuilder.Compile added the candidate
			verdict = Free
		case pass.GaveUp || !b.Covers(e, path): // f could not finish, or the search could be stopped
			verdict = b.recheck(&f.items[i], path, pass)
		}
		return verdict == Skip || !try(i, verdict)
	})
	b.steps = max(b.steps-(given-pass.Steps), 0) // subtract, as try may have spent steps of b too
}

// Few is for a caller that can do with a sample: unlike Select, it can miss an expression that matches. It returns
// the first n candidates of f with an index below before, or none if b is used up. Its time does not grow with f.
func (b *Budget) Few(f *Filter, path string, before, n int) (indexes []int) {
	const stepsForEach = 32
	if b.units <= 0 {
		return nil
	}
	pass := Pass{Before: before, Steps: stepsForEach * n}
	f.Candidates(path, &pass, func(i int) bool {
		indexes = append(indexes, i)
		return len(indexes) < n
	})
	// The steps are paid in units. NewBudget caps b.steps at what one request needs, which is too little for a
	// caller that makes a pass for each of many rules.
	b.units -= unitsPerStep * int64(stepsForEach*n-pass.Steps+len(indexes))
	return indexes
}

// recheck makes a further effort to rule out a candidate of Select, before b has to pay for running it.
func (b *Budget) recheck(it *item, path string, pass *Pass) Verdict {
	verdict := it.priced.byOpenings(path)
	// If the Filter has checked only a part of a large repeat such as \w{1000}, it.unshortened can check all of it.
	if verdict != Pay || it.unshortened == nil || b.steps == 0 {
		return verdict
	}
	isRuledOut := it.unshortened.rulesOut(path, pass.Verbatim, &b.steps)
	if isRuledOut {
		return Skip
	}
	return Pay
}

// Payer returns the Budget on which to call AppendMatches for an expression with the given verdict.
func (b *Budget) Payer(v Verdict) *Budget {
	if v == Free {
		return nil
	}
	return b
}
