package rewrite

// Finding and running the first rule that matches in a list of Last rules. listSearch.find does the search.
//
// list_compile.go has filed the entries (prefixes, templates and expressions) in buckets. A bucket's key is a
// text that the path must equal or begin with. The path /docs/a finds the key "/docs/". The prefix /docs in that
// bucket is certain, so it matches without a further test. /docs/{id}/edit is uncertain, and has to be compared.
// Of all matches, the lowest rank wins, which is the position in the list. list_filter.go tries expressions.
//
// Where it can, Compile also stores the new path of a certain entry in its bucket, so that the rule need not run.

import (
	"strings"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/sieve"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/internal/text/query"
)

// runList executes the instruction for a list. The machine is the general interpreter of instructions.
func (m *machine) runList(in *inst) (outcome int, err error) {
	if in.list.usesQuery {
		m.runStages(in.pattern.stages) // the list has to see the effect of earlier query actions
	}
	var q listSearch // a composite literal would be built in a temporary and copied
	q.list, q.hook, q.s, q.budget = in.list, m.hook, m.s, m.budget
	q.url.host, q.url.path, q.url.query = m.authority.host, m.path(in), m.query
	q.find()
	return m.runFound(in, &q)
}

// runFound runs the rule that q has found, and returns which branch of in to take. The machine keeps the
// path in two pieces: in.text, a constant that earlier rules have put in front, and the rest, m.base[m.off:].
func (m *machine) runFound(in *inst, q *listSearch) (outcome int, err error) {
	m.budget = q.budget
	e := q.best
	if e.rank == sieve.None || q.err != nil {
		return onMiss, q.err
	}
	m.noteLast(&m.hook.steps[e.step])
	switch {
	case e.outcome == onListedPrefix:
		// Replace the first n bytes of the path, which can lie in both pieces. m.put becomes the new constant,
		// and m.off skips the bytes that lie in the rest. Replacing /v1 with /v2 in the constant "/v1/x" gives
		// "/v2/x". In the constant "/v" and the rest "1/x", it gives "/v2" and skips one byte.
		// textBefore returns the replacement, q.text, with a slash added or dropped to suit what follows it.
		n := q.end
		m.put = m.s.concat(textBefore(pathForm{text: q.url.path[n:]}, q.text), in.text[min(n, len(in.text)):])
		m.off += max(n-len(in.text), 0)
		if in.rest == noRest { // the constant is the whole path, as after SetPath, so all of m.base is skipped
			m.off = len(m.base)
		}
		if m.hook.spellsDots { // the final check allows a "..;" that the rule itself has written
			m.spelled = m.spelled.Plus(m.hook.steps[e.step].spelled())
		}
	case q.canUseStoredResult():
		m.rebase(q.storedResult()) // makes it the machine's path
	case len(q.match) > 0: // the search has kept the offsets of the captures
		err = m.replace(in, q.sub, &q.url, q.match)
	default:
		_, err = m.substitute(in, m.hook.steps[e.step].sub, &q.url) // matches again, and replaces
	}
	return int(q.best.outcome), err
}

// A listSearch looks for the first entry of a list that matches a URL. The kind of the winner, best,
// decides which fields describe the result:
//
//	prefix                      text is its replacement, and end is where it ends in url.path
//	other certain entry         text is its stored result or "", and its key is canonical[start:end]
//	uncertain template          sub and match, but match is empty if a later comparison has reused its memory
//	expression from the filter  sub, match and shortcut, or err
type listSearch struct {
	list      *ruleList
	hook      *hookProgram
	s         *Scratch
	budget    automata.Budget
	url       draft  // the host, path and query as the list sees them
	canonical string // url.path as keys spell it, such as /old for /%6fld
	respelled bool   // canonical differs from url.path

	// The latest argument and result of segmentStart, so that a sieve's lookups need not rescan the path.
	segment, offset int

	best listEntry // its rank is sieve.None if nothing matches
	err  error     // ErrBudget, if best is an expression that cannot be paid for

	// The result; see the table above.
	text       string
	start, end int

	sub      *substitution
	match    []int
	shortcut *shortcut // a fast way to write the result (exec_shortcut.go), or nil
}

// find sets q.best. It skips the filter if a bucket has yielded an entry before all filtered ones.
func (q *listSearch) find() {
	l, path := q.list, q.url.path
	q.best.rank = sieve.None
	if l.hasKeys {
		q.lookUpCanonical()
	}
	if l.filter == nil || l.filtered[0].rank > q.best.rank {
		return
	}
	// A quick look often leaves at most two expressions (-1 is none). On a short path, just run those.
	a, b, areKnown := l.filter.Quick(path)
	if !areKnown || max(a, b) >= 0 && len(path) >= l.fullPassFrom {
		q.tryCandidates()
	} else if max(a, b) >= 0 {
		q.tryFiltered(min(a, b), automata.Free)
		q.tryFiltered(max(a, b), automata.Free)
	}
}

// lookUpCanonical sets q.canonical, and updates q.best with the buckets that this path finds.
func (q *listSearch) lookUpCanonical() {
	l := q.list
	q.canonical, q.respelled = q.s.canonical(q.url.path)
	q.lookUp(&l.whole, 0)
	if !l.afterFirst.isEmpty() {
		if end := segmentEnd(q.canonical, 1); end > 1 { // a parameter is never empty
			q.lookUp(&l.afterFirst, end)
		}
	}
}

// canonical returns a path as keys spell it, and reports whether that differs.
func (s *Scratch) canonical(path string) (_ string, isRespelled bool) {
	if i := strings.IndexByte(path, '%'); i < 0 || escape.IsCanonical(path[i:]) {
		return path, false
	}
	return s.String(escape.AppendNormal(s.temp(len(path)), path, true)), true
}

// lookUp updates q.best with the entries that x has for the path from the given offset on.
func (q *listSearch) lookUp(x *pathIndex, start int) {
	path := q.canonical[start:]
	if len(x.exact) > 0 { // even a miss would copy a bucket
		if b, ok := x.exact[path]; ok {
			q.try(&b, start, start+len(path))
		}
	}
	// Look up each beginning of the path that is as long as some key. Two cheap tests save most lookups:
	// keys mostly end in a slash, and x.ends is a Bloom filter of the keys.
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
		q.list.sieves[b.from].First(q.value, improves) // skips templates whose literal parts differ
	} else {
		for i := range entries {
			improves(i)
		}
	}
	// Now the certain entry. ok says that it wins, which it does if no match so far comes before it.
	e, ok := b.certain, b.certain.rank < q.best.rank
	end -= int(e.addedSlash) // the key /docs/ stands for the prefix /docs
	// In a respelled path such as /d%6fcs/a, the offsets of the key are wrong for url.path. Only then is
	// the certain entry compared with the URL, to find the right ones.
	switch {
	case !ok || !q.respelled: // the entry has lost already, or the offsets are right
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

// canUseStoredResult reports whether the new path can come from q.text, which Compile has worked out.
// q.best must not be a prefix. The rule has to run for a respelled path, because captures keep the
// client's spelling, and for a result that may be too long, because only the rule reports that error.
func (q *listSearch) canUseStoredResult() bool {
	return q.text != "" && !q.respelled && len(q.text)+len(q.canonical) <= defaultMaxLength
}

// storedResult returns the new path from q.text. For a template such as /{lang}/faq/{rest...}, that text
// has marks where the first segment and the remainder of the path belong.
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

// matches compares the URL with a template or an expression for fixed paths. An error counts as a match,
// so that running the rule reports it.
func (q *listSearch) matches(sub *substitution) bool {
	match, err := sub.find(&q.url, q.s)
	q.sub, q.match = sub, nil // find has overwritten the previous match in the Scratch
	if len(match) > 0 && err == nil {
		q.match = match
	}
	return len(match) > 0 || err != nil
}

// value returns the part of the URL that a sieve asks for, and whether the URL has that part.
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
