package automata

// Finding all matches of an expression in a path takes one search for each. A meter adds up their work (see
// work.go), and stops them at a limit. The first searches may be "covered", which means that the budget could
// pay even for their worst case. Those are counted but never stopped. budget.go sets up and pays for a meter.

import (
	"math"
	"slices"
)

// A meter counts the work for one expression in one path. The nil meter counts nothing and sets no limit.
type meter struct {
	spent, limit int64 // amounts of work
	perMatch     int64 // the work of storing and using one match
	matches      int   // how many have been found
	covered      int   // how many matches may be found regardless of limit; 0 if not even one search is covered
}

// isCovered reports whether the next search needs no limit. After the last covered match, one more search is
// allowed, which has to show that there is no further match.
func (m *meter) isCovered() bool { return m == nil || m.covered > 0 && m.matches <= m.covered }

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
	// m does not stop a covered search, so this one was too large for a Regexp, as can happen with raised
	// limits. Package regexp takes over. It is asked for one match more than is covered, to detect an excess.
	// The conversion to uint makes a negative n larger than that.
	all := re.fallback().FindAllStringSubmatchIndex(string(text), int(min(uint(n), uint(m.covered+1))))
	// The work of package regexp is unknown. Budget.pay reduces this amount to the worst case of the matches.
	m.spent, m.matches = math.MaxInt64, min(len(all), m.covered)
	return append(dst[:start], slices.Concat(all...)...), len(all) <= m.covered
}
