package rewrite

// The part of a list's index that has its regular expressions, and its prefixes that ignore case.
//
// They are filed under the literal text that they begin with, folded as (?i) folds it, even where
// case matters: one spelling of the path then finds them all. A key only makes a rule a candidate.
// The rule itself decides whether it matches.

import (
	"github.com/readdress/readdress/internal/regex"
)

// needsFoldedKeys reports whether s belongs in ruleList.folded.
func (s *step) needsFoldedKeys() bool { return s.fold || s.engine() != nil }

// addExpression files the entry of an expression under each of its openings.
func (f filing) addExpression(openings *regex.Openings, e listEntry) {
	for _, opening := range openings.List {
		// A fixed address that ignores case is compared only with the paths that it matches.
		e.counts = !(opening.Whole && opening.Sure && openings.Fold)
		key := pathKey{text: opening.Text, below: !opening.Whole}
		if key == (pathKey{below: true}) {
			key.text = "/" // a key is never empty, and every path has this one
		}
		f.addFolded(key, e)
	}
}

// addFolded is like add, for a key that has yet to be folded. It cuts a very long one short.
func (f filing) addFolded(key pathKey, e listEntry) {
	key.text = regex.Folded(key.text)
	if len(key.text) > regex.MaxOpeningBytes {
		key, e.counts = pathKey{text: key.text[:regex.MaxOpeningBytes], below: true}, true
	}
	f.add(key, e)
}

// newCandidateBucket returns a bucket of l.folded, and adds all its entries to l.
func (l *ruleList) newCandidateBucket(key string, entries []listEntry, steps []step) bucket {
	l.longestFolded = max(l.longestFolded, len(key))
	return l.addUncertain(entries, steps)
}

// expressionTests returns how many expressions of a bucket of l.folded a request may have to run.
func (l *ruleList) expressionTests(b bucket) (n int) {
	for _, e := range l.uncertain[b.from:b.to] {
		if e.counts {
			n++
		}
	}
	return n
}

// visitFolded calls visit with the entries of each bucket of l.folded that path has the key of. It
// begins with the longest key, because general rules usually come last, and need not run once an
// earlier rule has matched.
func (l *ruleList) visitFolded(path string, visit func([]candidate)) {
	x := &l.folded
	var room regex.Room
	text := room.Spell(path, true, l.longestFolded+1)
	if len(x.exact) > 0 && len(text) <= l.longestFolded {
		if b, ok := x.exact[string(text)]; ok {
			visit(l.uncertain[b.from:b.to])
		}
	}
	for i := len(x.lengths) - 1; i >= 0; i-- {
		length := x.lengths[i]
		if int(length.n) > len(text) {
			continue
		}
		key := text[:length.n]
		if key[len(key)-1] != '/' && (!length.anyEnding || !x.ends.mayHave(key)) {
			continue
		}
		if b, ok := x.below[string(key)]; ok {
			visit(l.uncertain[b.from:b.to])
		}
	}
}

// tryCandidates updates q.best with the first of some entries of ruleList.folded that matches.
func (q *listSearch) tryCandidates(entries []candidate) {
	for i := 0; i < len(entries) && entries[i].rank < q.best.rank; i++ {
		e := &entries[i]
		if e.sub != nil {
			if q.matches(e.sub) {
				q.best, q.text = e.listEntry, ""
			}
			continue
		}
		s := &q.steps[e.step]
		if end, ok := s.cutPrefix(q.url.path, int(e.arg)); ok {
			q.best, q.text, q.end = e.listEntry, s.with(), end
		}
	}
}
