package automata

// Counting the work of all searches for one expression in one path.

import (
	"math"
	"slices"
)

// A meter has that count. The nil meter sets no limit.
type meter struct {
	spent, limit int64
	perMatch     int64 // what it takes to store and use each
	matches      int
	covered      int // so many matches are found whatever that takes, because the budget covers their worst case
}

// isCovered reports whether the next search needs no limit. That includes the one which shows that
// the last covered match has no successor.
func (m *meter) isCovered() bool { return m == nil || m.covered > 0 && m.matches <= m.covered }

// limitOfSearch returns the search.limit for the next search, and whether that may begin.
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
	// The limits have been raised beyond what a Regexp can do, and the work of package regexp is not known.
	all := re.fallback().FindAllStringSubmatchIndex(string(text), int(min(uint(n), uint(m.covered+1))))
	m.spent, m.matches = math.MaxInt64, min(len(all), m.covered)
	return append(dst[:start], slices.Concat(all...)...), len(all) <= m.covered
}
