package rewrite

// The part of a list that has its regular expressions, and its prefixes that ignore case. A filter
// only makes them candidates. The rule itself decides whether it matches.

import (
	"math"
	"sort"
	"strings"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/internal/sieve"
)

// needsFilter reports whether s belongs in ruleList.filtered.
func (s *step) needsFilter() bool { return s.fold || s.engine() != nil }

// A filteredEntry is an expression, or a prefix that ignores case.
type filteredEntry struct {
	listEntry
	engine   *engine   // nil for a prefix
	shortcut *shortcut // of the expression
}

// compileFilter compiles the expressions of l, and the filter that chooses among them.
func (l *ruleList) compileFilter(hook *hookProgram, maxRegexps int, cache *regex.Cache) (offender *step, err error) {
	if len(l.filtered) == 0 {
		return nil, nil
	}
	b := automata.FilterBuilder{Cache: cache}
	allowance := math.MaxInt // the smallest
	for i := range l.filtered {
		c := &l.filtered[i]
		switch s := &hook.steps[c.step]; {
		case c.engine != nil:
			err = b.Compile(c.engine, s.sub.regex.source)
			if err != nil {
				return s, err
			}
			c.shortcut = newShortcut(&inst{sub: s.sub}, nil, hook.maxLength)
			allowance = min(allowance, c.engine.LongPathBytes())
		case s.slash == needsSlash:
			b.AddPrefix(s.match[c.arg]+"/", false)
		default:
			b.AddPrefix(s.match[c.arg], s.bySegment())
		}
	}
	l.filter = b.Filter()
	l.setFreeLengths(allowance/len(hook.lists), maxRegexps)
	return nil, nil
}

// setFreeLengths bounds what the lists of a hook run for free. On paths of length share, that would be
// two budgets in all. Below shortPath it is half a budget, and below quickPath that or a 32nd of what
// the request may spend.
func (l *ruleList) setFreeLengths(share, maxRegexps int) {
	l.shortPath = share / 4
	l.quickPath = max(l.shortPath, share/defaultMaxRegexps*min(maxRegexps, defaultMaxRegexps))
}

// tryCandidates updates q.best with the first entry of ruleList.filtered that matches, or that the
// budget cannot pay for.
func (q *listSearch) tryCandidates() {
	entries, path := q.list.filtered, q.url.path
	var pass automata.Pass // a literal would be built aside and copied
	pass.Before, pass.Thorough = len(entries), len(path) >= q.list.shortPath
	if q.best.rank != sieve.None {
		pass.Before = sort.Search(len(entries), func(i int) bool { return entries[i].rank > q.best.rank })
	}
	q.budget.Select(q.list.filter, path, &pass, func(i int, v automata.Verdict) bool {
		q.tryFiltered(i, v)
		return q.best.rank == entries[i].rank
	})
}

// tryFiltered updates q.best with entry i of ruleList.filtered. i may be -1.
func (q *listSearch) tryFiltered(i int, v automata.Verdict) {
	if i < 0 || q.list.filtered[i].rank >= q.best.rank {
		return
	}
	c, path := &q.list.filtered[i], q.url.path
	if c.engine == nil {
		s := &q.hook.steps[c.step]
		if end, ok := s.cutPrefix(path, int(c.arg)); ok {
			q.best, q.text, q.end = c.listEntry, s.with(), end
		}
		return
	}
	if c.engine.IsLarge() { // the lengths up to which others are free do not bound its cost
		v = automata.Pay
	}
	q.sub = c.shortcut.sub
	escapeAt := strings.IndexByte(path, '%')
	isOrdinary := len(path) <= c.shortcut.maxPath && (escapeAt < 0 || escape.IsNormal(path[escapeAt:]))
	if isOrdinary && !c.shortcut.all && v == automata.Free {
		q.match = c.engine.AppendStringMatches(q.s.offsets, path, 1)
		q.s.keepOffsets(q.match)
	} else {
		q.match, q.err = q.sub.findPaid(q.budget.Payer(v), &q.url, q.s)
	}
	if len(q.match) == 0 && q.err == nil {
		return
	}
	q.best, q.text = c.listEntry, ""
	if isOrdinary && q.err == nil {
		q.shortcut = c.shortcut
	}
}
