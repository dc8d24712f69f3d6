package rewrite

// Running fused query actions.

import (
	"strings"

	"github.com/readdress/readdress/internal/text/query"
)

// A queryPass is a fused chain of query actions.
type queryPass struct {
	names      []string        // the names that the actions mention, unescaped
	fates      []fate          // one for each name
	newNames   []string        // "&name", escaped, for each target of a rename
	others     fate            // for all other pairs, including empty and undecodable ones
	rawDrops   map[string]bool // undecodable keys to drop, compared byte for byte
	added      string          // "&name=value" for each appended pair
	appendOnly bool            // no existing pair can change
	direct     []directName
	dropping   []string // prefixes that drop every pair whose bytes begin with them
	keys       keySet
}

// A directName is a name that is compared with keys byte for byte, which is
// faster than hashing if there are only a few.
type directName struct {
	name string
	fate fate
}

// fewNames is where hashing a key starts to cost less than comparing it.
const fewNames = 4

// fewPrefixes is the most prefixes that are compared one by one with the bytes of a key.
const fewPrefixes = 8

// runStages runs those of the first n query stages that have not run yet.
func (m *machine) runStages(n int) {
	stages := m.hook.query
	limit := max(m.hook.intermediateLimit(), len(m.query.text))
	if m.hook.hasOnePass() && !m.hook.patternsUseQuery {
		limit = m.hook.maxLength // nothing can shorten the result
	}
	for q := &m.query; m.stages < n; m.stages++ {
		if q.tooLong {
			continue
		}
		stage := &stages[m.stages]
		text, noPairs, ok := stage.pass.run(q.text, q.noPairs, limit, m.s)
		*q = q.replacedBy(text, noPairs, limit)
		q.tooLong = q.tooLong || !ok || stage.defaults != nil && !stage.addDefaults(q, limit, m.s)
	}
}

// hasOnePass reports whether the query actions of the hook are a single queryPass.
func (hook *hookProgram) hasOnePass() bool {
	return len(hook.query) == 1 && hook.query[0].defaults == nil
}

// addDefaults appends the defaults whose names q lacks. It reports false instead if that
// would be longer than limit.
func (stage *queryStage) addDefaults(q *queryState, limit int, s *Scratch) bool {
	var absent [maxOfAKind]bool
	size := 0
	for i, d := range stage.defaults {
		if _, _, present := query.Locate(q.text, d.name); !present {
			absent[i], size = true, size+len(d.pair)
		}
	}
	if size == 0 || len(q.text)+size > limit {
		return size == 0
	}
	var w writer
	w.begin(s, len(q.text)+size)
	w.write(q.text)
	for i, d := range stage.defaults {
		if absent[i] {
			w.write(d.pair)
		}
	}
	q.text = w.end()
	if q.noPairs {
		q.text, q.noPairs = q.text[len("&"):], false
	}
	return true
}

// finishQuery returns the query at the end of the hook. It reports false if that would
// be too long.
func (m *machine) finishQuery() (string, bool) {
	if !m.asterisk {
		m.runStages(len(m.hook.query) - int(m.final.end.skipStages))
	}
	return m.query.text, !m.query.tooLong
}

// A queryState is the query between two rules.
type queryState struct {
	text    string
	noPairs bool // a query with a single empty pair is also ""
	tooLong bool // text was not built, which is an error unless a later template drops it
}

func newQueryState(query string) queryState { return queryState{text: query, noPairs: query == ""} }

// A span is a run of consecutive pairs, query[from:to], that is copied to the
// result. If its first pair is renamed, rename is that pair's fate and from is
// the end of its key.
type span struct {
	from, to int
	rename   fate
}

// maxSpans is how many spans are found before any is written. A query with
// more is read twice: once for the length of the result, once to write it.
const maxSpans = 6

// run returns query after the pass. noPairs and noPairsLeft distinguish a query
// without pairs from one with a single empty pair, which is also "".
//
// It reports false instead of allocating a changed result longer than limit. The
// caller must still check the length of results that needed no memory.
func (p *queryPass) run(query string, noPairs bool, limit int, s *Scratch) (out string, noPairsLeft, ok bool) {
	if noPairs {
		return p.onlyAdded()
	}
	if p.appendOnly {
		return p.appendAdded(query, query, limit, s)
	}
	start := p.keys.nextCandidate(query, 0) // the first pair that an action may name
	if start > len(query) {
		if p.others == drop {
			return p.onlyAdded()
		}
		return p.appendAdded(query, query, limit, s)
	}

	end := pairEnd(query, start)
	f, key := p.fateOf(query[start:end])
	if f > keep && p.newNames[f-1][1:] == query[start:start+key] {
		f = keep
	}
	if end < len(query) && p.keys.nextCandidate(query, end+1) <= len(query) {
		return p.runMany(query, start, limit, s)
	}
	// Usually only one pair is affected. The result is then a + text + b + p.added.
	var a, text, b string
	switch {
	case p.others == drop && f == drop:
		return p.onlyAdded()
	case p.others == drop && f == keep:
		a = query[start:end]
	case p.others == drop:
		text, b = p.newNames[f-1][1:], query[start+key:end]
	case f == keep:
		a = query
	case f != drop:
		a, text, b = query[:start], p.newNames[f-1][1:], query[start+key:]
	case end < len(query):
		a, b = query[:start], query[end+1:]
	case start > 0:
		a = query[:start-1]
	default:
		return p.onlyAdded()
	}
	switch {
	case text == "" && b == "":
		return p.appendAdded(a, query, limit, s)
	case text == "" && a == "":
		return p.appendAdded(b, query, limit, s)
	case a == "":
		a, text = text, ""
	}
	size := len(a) + len(text) + len(b) + len(p.added)
	if p.tooLong(size, query, limit) {
		return "", false, false
	}
	if text == "" && p.added == "" {
		return s.join(a, b), false, true
	}
	var w writer
	w.begin(s, size)
	w.write(a)
	w.write(text)
	w.write(b)
	w.write(p.added)
	return w.end(), false, true
}

// runMany is the general case of run, in which several pairs may be affected.
// start is the offset of the first of them.
func (p *queryPass) runMany(query string, start, limit int, s *Scratch) (out string, noPairsLeft, ok bool) {
	var spans [maxSpans]span
	n, at := p.scan(query, 0, start, spans[:])
	if at > len(query) {
		switch {
		case n == 0:
			return p.onlyAdded()
		case n == 1 && spans[0].rename == keep:
			return p.appendAdded(query[spans[0].from:spans[0].to], query, limit, s)
		}
	}
	size := p.size(spans[:n])
	if at <= len(query) {
		size += p.sizeFrom(query, at, max(limit, len(query)))
	}
	size += len(p.added) - 1 // the first span has no "&"
	if p.tooLong(size, query, limit) {
		return "", false, false
	}
	var w writer
	w.begin(s, size)
	for i := range spans[:n] {
		p.write(&w, query, &spans[i], i == 0)
	}
	for at <= len(query) {
		n, at = p.scan(query, at, p.keys.nextCandidate(query, at), spans[:])
		for i := range spans[:n] {
			p.write(&w, query, &spans[i], false)
		}
	}
	w.write(p.added)
	return w.end(), false, true
}

// onlyAdded returns the result of run when none of the request's pairs remain.
func (p *queryPass) onlyAdded() (out string, noPairsLeft, ok bool) {
	if p.added == "" {
		return "", true, true
	}
	return p.added[1:], false, true
}

// tooLong reports whether a result of size bytes can be rejected before it is
// built. The limit does not apply to an unchanged query, and the result may
// equal query if the pass drops its last pairs and appends them again.
func (p *queryPass) tooLong(size int, query string, limit int) bool {
	return size > limit && (size != len(query) || p.added == "" || !strings.HasSuffix(query, p.added[1:]))
}

// appendAdded returns the result of run when pairs is what remains of query.
func (p *queryPass) appendAdded(pairs, query string, limit int, s *Scratch) (out string, noPairsLeft, ok bool) {
	switch {
	case p.added == "":
		return pairs, false, true
	case p.tooLong(len(pairs)+len(p.added), query, limit):
		return "", false, false
	}
	return s.concat(pairs, p.added), false, true
}

// size returns the length of spans in the result, with an "&" before each.
func (p *queryPass) size(spans []span) int {
	n := 0
	for i := range spans {
		n += spans[i].to - spans[i].from
		if t := spans[i].rename; t != keep {
			n += len(p.newNames[t-1])
		} else {
			n++
		}
	}
	return n
}

// sizeFrom returns the size of all spans in query[at:]. It stops counting once
// that exceeds limit.
func (p *queryPass) sizeFrom(query string, at, limit int) int {
	size := 0
	for at <= len(query) && size <= limit {
		var spans [maxSpans]span
		var n int
		n, at = p.scan(query, at, p.keys.nextCandidate(query, at), spans[:])
		size += p.size(spans[:n])
	}
	return size
}

// write writes a span, preceded by "&" unless it is the first. It copies that
// "&" from query along with the span.
func (p *queryPass) write(w *writer, query string, sp *span, first bool) {
	from := sp.from
	if sp.rename != keep {
		text := p.newNames[sp.rename-1]
		if first {
			text = text[1:]
		}
		w.write(text)
	} else if !first {
		from--
	}
	w.write(query[from:sp.to])
}

// scan fills spans from query[at:]. It returns their number and the offset at
// which to resume, which exceeds len(query) at the end. start must be
// p.keys.nextCandidate(query, at).
func (p *queryPass) scan(query string, at, start int, spans []span) (n, next int) {
	open, sp := false, span{} // the current span, which can grow while open is set
	for {
		if start > at && p.others == keep { // the pairs before start stay
			if !open {
				if n == len(spans) {
					return n, at
				}
				open, sp = true, span{from: at}
			}
			sp.to = start - 1
		}
		f, key, end := drop, 0, 0
		if start <= len(query) {
			end = pairEnd(query, start)
			f, key = p.fateOf(query[start:end])
			if f > keep && p.newNames[f-1][1:] == query[start:start+key] {
				f = keep
			}
		}
		if open && (f != keep || start > at && p.others == drop) {
			spans[n] = sp
			n++
			open = false
		}
		if start > len(query) {
			return n, start
		}
		if f != drop {
			if !open {
				if n == len(spans) {
					return n, start
				}
				open, sp = true, span{from: start, rename: f}
				if f > keep {
					sp.from += key
				}
			}
			sp.to = end
		}
		at = end + 1
		if at <= len(query) {
			start = p.keys.nextCandidate(query, at)
		} else {
			start = at
		}
	}
}

// fateOf returns the fate of a pair and, unless that is drop, the length of its key.
func (p *queryPass) fateOf(pair string) (f fate, key int) {
	for i := range p.direct {
		d := &p.direct[i]
		if n := len(d.name); n < len(pair) && pair[n] == '=' && pair[:n] == d.name {
			return d.fate, n
		}
	}
	for _, prefix := range p.dropping {
		if n := len(prefix); n <= len(pair) && pair[0] == prefix[0] && pair[:n] == prefix {
			return drop, 0
		}
	}
	i, key := p.keys.find(pair)
	if i >= 0 {
		return p.fates[i], key
	}
	if i == badKey && p.rawDrops[pair[:key]] || p.keys.prefixes != nil && p.keys.hasPrefix(pair[:key]) {
		return drop, key
	}
	return p.others, key
}
