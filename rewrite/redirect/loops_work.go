package redirect

// The total of work that the search for loops has, and what it pays for a hop.

import (
	"errors"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
)

// These are in the unit of rewrite.RegexpLimits.Budget.
const (
	leastWork   = 1 << 24 // that a search has
	workPerByte = 1 << 10 // more for each byte of the list

	workOfHop  = 256
	workOfByte = 8  // of a URL, which is checked and kept, or of a To
	workOfName = 64 // of a header, which is looked up and sorted for Vary
)

var errRanOut = errors.New("the search for loops has reached its limit at this rule, so it may have missed a loop here or in later rules: " +
	"simplify the expressions that are costly to match, such as those with several .*, or try these redirects yourself")

// totalWork returns what the search for loops may spend. Each rule starts walks, each hop of which can
// try all rules, so a limit for one hop would leave the time quadratic.
func (l *List) totalWork() int64 {
	var size int64
	for i := range l.rules {
		r := &l.rules[i]
		size += int64(len(r.Host) + len(r.Path) + len(r.To) + len(r.conditions.text()))
		for _, text := range r.Unless {
			size += int64(len(text))
		}
	}
	if l.limits.Pricer.Untrusted {
		size = min(size, regex.UntrustedLintBytes)
	}
	return leastWork + workPerByte*size
}

// find is List.findVarying for the current client, and takes the cost from w. A refusal has no Location.
func (w *walker) find(u rewrite.URL) (_ Answer, vary []string) {
	if !w.list.mayMatch(&u) {
		return noAnswer, nil
	}
	s := newSearch(w.list, &u, w.client)
	defer s.release()
	s.text = s.text[:0] // what an earlier search has written is not to be paid for
	s.findFrom(0)
	answer, err := s.answer()
	w.ranOut = w.ranOut || errors.Is(err, rewrite.ErrBudget)
	w.work -= workOfByte * int64(len(s.text))
	if s.best < len(w.list.rules) {
		w.work -= workOfByte * int64(len(w.list.rules[s.best].To))
	}
	vary = s.deciding()
	w.work -= s.budget.SpentSince(w.list.limits.Budget) + workOfName*int64(len(vary))
	for _, index := range s.headers.reached {
		w.work -= workOfName * int64(len(w.list.rules[index].conditions.headers))
	}
	return answer, vary
}
