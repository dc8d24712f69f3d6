package rewrite

// Running the first rule of a list that matches.

import (
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/query"
	"github.com/readdress/readdress/internal/sieve"
)

// runList executes codeList.
func (m *machine) runList(in *inst) (outcome int, err error) {
	if in.list.usesQuery {
		m.runStages(in.pattern.stages)
	}
	var q listSearch // a literal would be built aside and copied
	q.list, q.steps, q.s = in.list, m.hook.steps, m.s
	q.url.host, q.url.path, q.url.query = m.authority.host, m.path(in), m.query
	q.find()
	switch e := q.best; {
	case e.rank == sieve.None:
		return onMiss, nil
	case e.outcome == onListedPrefix:
		n := q.length
		m.put = m.s.concat(e.slash.join(q.text, pathForm{text: q.url.path[n:]}), in.text[min(n, len(in.text)):])
		if m.off += max(n-len(in.text), 0); in.rest == noRest {
			m.off = len(m.base)
		}
	case q.text != "":
		m.rebase(in, q.text, e.step)
	case q.match != nil:
		err = m.replace(in, q.sub, e.step, &q.url, q.match)
	default:
		_, err = m.substitute(in, m.hook.steps[e.step].sub, e.step, &q.url)
	}
	return int(q.best.outcome), err
}

// A listSearch looks for the first entry of a list that matches a URL.
type listSearch struct {
	list      *ruleList
	steps     []step
	s         *Scratch
	url       draft
	canonical string // the path as keys spell it
	respelled bool   // that is another spelling

	// Where value has got to, so that a template of many parts costs one pass over the path.
	segment, offset int

	best   listEntry // its rank is sieve.None if nothing matches
	text   string    // from the bucket, if best is its certain entry
	length int       // of the prefix in the path, if best is one

	// The template of best and its match, if that was the last template to be compared.
	sub   *substitution
	match []int
}

// find sets q.best.
func (q *listSearch) find() {
	l, path := q.list, q.url.path
	if strings.IndexByte(path, '%') >= 0 {
		if normal := escape.AppendNormal(q.s.temp(len(path)), path, true); string(normal) != path {
			path, q.respelled = q.s.String(normal), true
		}
	}
	q.canonical, q.best.rank = path, sieve.None
	if len(l.exact) > 0 { // even a miss would copy a bucket
		if b, ok := l.exact[path]; ok {
			q.try(&b, len(path))
		}
	}
	for _, length := range l.lengths {
		n := int(length.n)
		if n > len(path) {
			break
		}
		if !length.anyEnding && path[n-1] != '/' {
			continue
		}
		if word, mask := l.ends.bit(path[:n]); *word&mask != 0 {
			if b, ok := l.below[path[:n]]; ok {
				q.try(&b, n)
			}
		}
	}
	if len(l.afterFirst) > 0 {
		q.tryAfterFirstSegment()
	}
}

// tryAfterFirstSegment updates q.best with the templates that begin with their only parameter.
func (q *listSearch) tryAfterFirstSegment() {
	path := q.canonical
	end := segmentEnd(path, 1)
	if end <= 1 { // a parameter is never empty
		return
	}
	b, ok := q.list.afterFirst[path[end:]]
	if !ok {
		return
	}
	q.try(&b, len(path))
	if q.best == b.certain && q.text == "" && !q.respelled { // the match is known without a comparison
		q.sub, q.match = q.steps[q.best.step].sub, append(q.s.offsets, 0, len(path), 1, end)
		q.s.keepOffsets(q.match)
	}
}

// try updates q.best with the entries of a bucket, whose key has the given length.
func (q *listSearch) try(b *bucket, length int) {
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
	switch length -= int(e.surplus); {
	case !ok || !q.respelled:
	case e.outcome == onListedPrefix: // this fails only if an expression has left a broken escape in the path
		length, ok = escape.CutPrefix(q.url.path, q.steps[e.step].match[e.arg], false)
	default:
		ok = q.matches(q.steps[e.step].sub)
	}
	if ok {
		q.best, q.text, q.length, q.match = e, b.text, length, nil
	}
}

// matches compares the URL with a template. An error counts as a match, so that running the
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
		return bareName(q.url.host), true
	case sieve.Segments:
		start, end := q.segmentStart(f.Skip), len(q.canonical)
		if f.Count > 0 {
			end = q.segmentStart(f.Skip + f.Count)
		}
		return q.canonical[start:end], start < end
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
