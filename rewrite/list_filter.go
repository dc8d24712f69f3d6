package rewrite

// The entries of a list (list_compile.go) that no hash table can hold: regular expressions, and prefixes
// that ignore case. A filter reads the path once and yields candidates, which are the entries that may match.
// tryCandidates runs them in the order of their rank, or position in the list, until one matches.
//
// Two limits bound the work. Each expression has an allowance, RegexpLimits.Budget, and all expressions of a
// request pay from a common budget (automata.Pay). But on a short path, the filter may leave two candidates
// unchecked, because running them is faster than ruling them out. The request should not pay for that choice,
// so unchecked candidates run for free (automata.Free). Only a large expression always pays; see tryFiltered.

import (
	"math"
	"sort"
	"strings"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/sieve"
	"github.com/readdress/readdress/internal/text/escape"
)

func (s *step) needsFilter() bool { return s.fold || s.engine() != nil }

// A filteredEntry is an expression, or a prefix that ignores case.
type filteredEntry struct {
	listEntry
	engine   *engine   // nil for a prefix
	shortcut *shortcut // writes the expression's result in one pass (exec_shortcut.go)
}

// compileFilter compiles the expressions of l, and the filter that chooses among them.
func (l *ruleList) compileFilter(hook *hookProgram, maxRegexps int, cache *regex.Cache) (offender *step, err error) {
	if len(l.filtered) == 0 {
		return nil, nil
	}
	b := automata.FilterBuilder{Cache: cache}
	if hook.isUntrusted {
		b.MostStates = automata.FewStates
	}
	longPathBytes := math.MaxInt // the least length at which a path counts as long for some expression
	for i := range l.filtered {
		c := &l.filtered[i]
		switch s := &hook.steps[c.step]; {
		case c.engine != nil:
			err = b.Compile(c.engine, s.sub.regex.source)
			if err != nil {
				return s, err
			}
			c.shortcut = newShortcut(&inst{sub: s.sub}, nil, hook.maxLength)
			longPathBytes = min(longPathBytes, c.engine.LongPathBytes())
		case s.slash == needsSlash: // a prefix that must be followed by a slash
			b.AddPrefix(s.match[c.arg]+"/", false)
		default:
			b.AddPrefix(s.match[c.arg], s.bySegment())
		}
	}
	l.filter = b.Filter()
	l.setFreeLengths(longPathBytes/len(hook.lists), maxRegexps)
	return nil, nil
}

// setFreeLengths decides which paths are short enough for free runs. The worst case of a run grows with the
// path. Suppose that a run on 4096 bytes can cost the allowance of one expression, and that the hook has two lists.
// Then bytesPerList is 2048. Each list can make two free runs, so a request gets four, in either of two ways:
//
//   - Below thoroughFrom, a pass of the filter may leave them unchecked. Four runs on 512 bytes cost half an allowance.
//   - Below fullPassFrom, they may come from Filter.Quick, a glance at the path that saves the pass. Four runs on
//     2048 bytes cost two allowances. The length is lower if maxRegexps gives the request a smaller budget.
func (l *ruleList) setFreeLengths(bytesPerList, maxRegexps int) {
	l.thoroughFrom = bytesPerList / 4
	l.fullPassFrom = max(l.thoroughFrom, bytesPerList/defaultMaxRegexps*min(maxRegexps, defaultMaxRegexps))
}

// tryCandidates updates q.best with the first entry of ruleList.filtered that matches, or that the
// budget cannot pay for.
func (q *listSearch) tryCandidates() {
	entries, path := q.list.filtered, q.url.path
	var pass automata.Pass // a composite literal would be built in a temporary and copied
	pass.Before, pass.Thorough = len(entries), len(path) >= q.list.thoroughFrom
	if q.best.rank != sieve.None { // only entries before the best match so far can win
		pass.Before = sort.Search(len(entries), func(i int) bool { return entries[i].rank > q.best.rank })
	}
	// Select runs the filter, and says for each candidate whether the budget has to pay for it.
	q.budget.Select(q.list.filter, path, &pass, func(i int, v automata.Verdict) bool {
		q.tryFiltered(i, v)
		return q.best.rank == entries[i].rank // stop at the first that has won
	})
}

// tryFiltered tries entry i of ruleList.filtered, unless i is -1 or q.best comes earlier. The entry becomes
// q.best if it matches or exceeds the budget. v says whether the budget pays for the search.
func (q *listSearch) tryFiltered(i int, v automata.Verdict) {
	if i < 0 || q.list.filtered[i].rank >= q.best.rank {
		return
	}
	c, path := &q.list.filtered[i], q.url.path
	if c.engine == nil { // a prefix
		s := &q.hook.steps[c.step]
		if end, ok := s.cutPrefix(path, int(c.arg)); ok {
			q.best, q.text, q.end = c.listEntry, s.with(), end
		}
		return
	}
	if c.engine.IsLarge() { // it can exceed its limit even on a path below the free lengths
		v = automata.Pay
	}
	// Search for the expression. If it matches, its shortcut may write the new path later. That needs a short
	// path without escapes such as %61, which expressions have to see decoded.
	q.sub = c.shortcut.sub
	escapeAt := strings.IndexByte(path, '%')
	fitsShortcut := len(path) <= c.shortcut.maxPath && (escapeAt < 0 || escape.IsNormal(path[escapeAt:]))
	if fitsShortcut && !c.shortcut.all && v == automata.Free { // just one match is wanted, and nobody pays
		q.match = c.engine.AppendStringMatches(q.s.offsets, path, 1)
		q.s.keepOffsets(q.match)
	} else {
		q.match, q.err = q.sub.findPaid(q.budget.Payer(v), &q.url, q.s)
	}
	if len(q.match) == 0 && q.err == nil {
		return
	}
	q.best, q.text = c.listEntry, ""
	if fitsShortcut && q.err == nil {
		q.shortcut = c.shortcut
	}
}
