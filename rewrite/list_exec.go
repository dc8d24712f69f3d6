package rewrite

// Running the first rule of a list that matches.

import (
	"strings"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/internal/query"
	"github.com/readdress/readdress/internal/sieve"
)

// runList executes codeList.
func (m *machine) runList(in *inst) (outcome int, err error) {
	if in.list.usesQuery {
		m.runStages(in.pattern.stages)
	}
	var q listSearch // a literal would be built aside and copied
	q.list, q.hook, q.s, q.budget = in.list, m.hook, m.s, m.budget
	q.url.host, q.url.path, q.url.query = m.authority.host, m.path(in), m.query
	q.find()
	return m.runFound(in, &q)
}

// runFound is the second half of runList. It runs the rule that q has found.
func (m *machine) runFound(in *inst, q *listSearch) (outcome int, err error) {
	m.budget = q.budget
	e := q.best
	if e.rank == sieve.None || q.err != nil {
		return onMiss, q.err
	}
	if m.wantsRule() { // in a long list, reading the step is a cache miss
		m.s.endedBy = m.hook.steps[e.step].asLastRule()
	}
	switch {
	case e.outcome == onListedPrefix:
		n := q.end
		m.put = m.s.concat(e.slash.join(q.text, pathForm{text: q.url.path[n:]}), in.text[min(n, len(in.text)):])
		m.off += max(n-len(in.text), 0)
		if in.rest == noRest {
			m.off = len(m.base)
		}
		if m.hook.spellsDots {
			m.spelled = m.spelled.Plus(m.hook.steps[e.step].spelled())
		}
	case q.canUseStoredResult():
		m.rebase(in, q.storedResult(), e.step)
	case len(q.match) > 0:
		err = m.replace(in, q.sub, e.step, &q.url, q.match)
	default:
		_, err = m.substitute(in, m.hook.steps[e.step].sub, e.step, &q.url)
	}
	return int(q.best.outcome), err
}

// A listSearch looks for the first entry of a list that matches a URL.
type listSearch struct {
	list      *ruleList
	hook      *hookProgram
	s         *Scratch
	budget    automata.Budget
	url       draft
	canonical string // the path as keys spell it
	respelled bool   // that is another spelling

	// Where value has got to, so that a template of many parts costs one pass over the path.
	segment, offset int

	best listEntry // its rank is sieve.None if nothing matches
	err  error     // ErrBudget, if best is an expression that cannot be paid for

	// If best is the certain entry of a bucket: the bucket's text, and where its prefix or key lies in the path.
	text       string
	start, end int

	// The pattern of best and its match, if that was the last pattern to be compared.
	sub      *substitution
	match    []int
	shortcut *shortcut // of best, if that is an expression and the path is an ordinary one
}

// find sets q.best.
func (q *listSearch) find() {
	l, path := q.list, q.url.path
	q.best.rank = sieve.None
	if l.isHashed {
		q.lookUpCanonical()
	}
	if l.filter == nil || l.filtered[0].rank > q.best.rank {
		return
	}
	a, b, areKnown := l.filter.Quick(path)
	if !areKnown || max(a, b) >= 0 && len(path) >= l.quickPath {
		q.tryCandidates()
	} else if max(a, b) >= 0 {
		q.tryFiltered(min(a, b), automata.Free)
		q.tryFiltered(max(a, b), automata.Free)
	}
}

// lookUpCanonical updates q.best with the entries that are filed under canonical text.
func (q *listSearch) lookUpCanonical() {
	l, path := q.list, q.url.path
	if i := strings.IndexByte(path, '%'); i >= 0 && !escape.IsCanonical(path[i:]) {
		normal := escape.AppendNormal(q.s.temp(len(path)), path, true)
		path, q.respelled = q.s.String(normal), true
	}
	q.canonical = path
	q.lookUp(&l.whole, 0)
	if !l.afterFirst.isEmpty() {
		if end := segmentEnd(path, 1); end > 1 { // a parameter is never empty
			q.lookUp(&l.afterFirst, end)
		}
	}
}

// lookUp updates q.best with the entries that x has for the path from the given offset on.
func (q *listSearch) lookUp(x *pathIndex, start int) {
	path := q.canonical[start:]
	if len(x.exact) > 0 { // even a miss would copy a bucket
		if b, ok := x.exact[path]; ok {
			q.try(&b, start, start+len(path))
		}
	}
	for _, length := range x.lengths {
		n := int(length.n)
		if n > len(path) {
			break
		}
		if !length.anyEnding && path[n-1] != '/' {
			continue
		}
		if word, mask := x.ends.bit(path[:n]); *word&mask != 0 {
			if b, ok := x.below[path[:n]]; ok {
				q.try(&b, start, start+n)
			}
		}
	}
}

// try updates q.best with the entries of a bucket, whose key is q.canonical[start:end].
func (q *listSearch) try(b *bucket, start, end int) {
	entries := q.list.uncertain[b.from:b.to]
	improves := func(i int) bool {
		if entries[i].rank >= q.best.rank || !q.matches(entries[i].sub) {
			return false
		}
		q.best, q.text = entries[i].listEntry, ""
		return true
	}
	if len(entries) > sieve.Few {
		q.list.sieves[b.from].First(q.value, improves)
	} else {
		for i := range entries {
			improves(i)
		}
	}
	e, ok := b.certain, b.certain.rank < q.best.rank
	end -= int(e.surplus)
	switch {
	case !ok || !q.respelled:
	case e.outcome == onListedPrefix: // this fails only if an expression has left a broken escape in the path
		end, ok = escape.CutPrefix(q.url.path, q.hook.steps[e.step].match[e.arg], false)
	default:
		ok = q.matches(q.hook.steps[e.step].sub)
	}
	if ok {
		q.best, q.text, q.match = e, b.text, nil
		q.start, q.end = start, end
	}
}

// canUseStoredResult reports whether the bucket of q.best, which is no prefix, knows its result.
// Captures keep the client's spelling, and the rule itself refuses a result that is too long.
func (q *listSearch) canUseStoredResult() bool {
	return q.text != "" && !q.respelled && len(q.text)+len(q.canonical) <= defaultMaxLength
}

// storedResult returns the result that the bucket of q.best has, with its marks replaced.
func (q *listSearch) storedResult() string {
	if q.start == 0 { // only the results in ruleList.afterFirst have marks
		return q.text
	}
	var rest string
	text, hasRest := strings.CutSuffix(q.text, restMark)
	if hasRest {
		rest = q.canonical[q.end:]
	}
	before, after, hasFirst := strings.Cut(text, firstSegmentMark)
	if !hasFirst {
		return q.s.concat(text, rest)
	}
	first := q.canonical[1:q.start]
	var w writer
	w.begin(q.s, len(before)+len(first)+len(after)+len(rest))
	w.write(before)
	w.write(first)
	w.write(after)
	w.write(rest)
	return w.end()
}

// matches compares the URL with a pattern. An error counts as a match, so that running the
// rule reports it.
func (q *listSearch) matches(sub *substitution) bool {
	match, err := sub.find(&q.url, q.s)
	q.sub, q.match = sub, nil // the Scratch has room for one match
	if len(match) > 0 && err == nil {
		q.match = match
	}
	return len(match) > 0 || err != nil
}

// value returns a field of the URL, for a sieve.
func (q *listSearch) value(f sieve.Field) (string, bool) {
	switch f.Kind {
	case sieve.Host:
		return hostname.Labels(bareName(q.url.host), f.Skip, f.Count), true
	case sieve.Segments:
		start, end := q.segmentStart(f.Skip), len(q.canonical)
		if f.Count > 0 {
			end = q.segmentStart(f.Skip + f.Count)
		}
		return q.canonical[start:end], start < end
	case sieve.Beginning, sieve.Ending:
		start := q.segmentStart(f.Skip) + len("/")
		end := q.segmentStart(f.Skip + 1)
		if end-start < f.Count {
			return "", false
		}
		if f.Kind == sieve.Ending {
			start = end - f.Count
		}
		return q.canonical[start : start+f.Count], true
	}
	return query.Find(q.url.query.text, f.Name)
}

// segmentStart returns the offset in q.canonical that follows its first n segments, or its length.
func (q *listSearch) segmentStart(n int) int {
	if n < q.segment {
		q.segment, q.offset = 0, 0
	}
	for ; q.segment < n && q.offset < len(q.canonical); q.segment++ {
		q.offset = segmentEnd(q.canonical, q.offset+1)
	}
	return q.offset
}
