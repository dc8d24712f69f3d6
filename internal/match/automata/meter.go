package automata

// Finding all matches of an expression in a path takes one search for each. A meter adds up their work (see
// work.go), and stops them at a limit. The searches up to a certain number of matches may be "covered": they are
// counted but never stopped. Budget.appendCounting chooses that number from the allowance of the expression, and
// checks only the first search against what the request has left. Budget.pay pays for the meter afterwards.

import (
	"math"
	"slices"
)

// A meter counts the work for one expression in one path. The nil meter counts nothing and sets no limit.
type meter struct {
	spent, limit int64 // amounts of work
	perMatch     int64 // the work of storing and using one match
	matches      int   // how many have been found
	coveredUpTo  int   // how many matches may be found regardless of limit; 0 if not even one search is covered
}

// isCovered reports whether the next search needs no limit. If coveredUpTo is 2, that holds for three
// searches: two that find the matches, and one that has to show that there is no third.
func (m *meter) isCovered() bool { return m == nil || m.coveredUpTo > 0 && m.matches <= m.coveredUpTo }

// limitOfSearch returns the work that the next search may do, or 0 for any amount, and whether it may begin.
func (m *meter) limitOfSearch() (limit int64, ok bool) {
	if m.isCovered() {
		return 0, true
	}
	return m.limit - m.spent, m.spent < m.limit
}

func (m *meter) add(work int64) {
	if m != nil {
		m.spent += work
	}
}

// addMatch counts a match, and reports whether that is within the limit.
func (m *meter) addMatch() bool {
	if m == nil {
		return true
	}
	m.matches++
	m.spent += m.perMatch
	return m.isCovered() || m.spent <= m.limit
}

// appendMetered appends the first n matches, or all if n is negative. It reports false if m runs out.
func appendMetered[T input](re *Regexp, dst []int, text T, n int, m *meter) ([]int, bool) {
	start := len(dst)
	dst, ok := appendMatches(re, dst, text, n, m)
	if ok || !m.isCovered() {
		return dst, ok
	}
	// m does not stop a covered search, so this one has failed because it is too large for a Regexp. That happens
	// only if a user has raised regex.Limits. Package regexp starts again, but cannot be stopped. So it is asked for
	// at most one match more than is covered, which shows whether there are too many. As a uint, a negative n is huge.
	all := re.fallback().FindAllStringSubmatchIndex(string(text), int(min(uint(n), uint(m.coveredUpTo+1))))
	// Its work is unknown, so claim the most. Budget.pay caps that at the worst case of each covered match.
	m.spent, m.matches = math.MaxInt64, min(len(all), m.coveredUpTo)
	return append(dst[:start], slices.Concat(all...)...), len(all) <= m.coveredUpTo
}
