package rewrite

// One pass over a query: which pairs stay, go, get another name or are added.

import "strings"

// A queryPass is a fused chain of query actions.
type queryPass struct {
	names      []string        // plain
	fates      []fate          // of the names
	newNames   []string        // what pairs are renamed to, as written, behind a "&"
	others     fate            // of all other keys, empty pairs and keys that do not decode
	rawDrops   map[string]bool // keys that do not decode, to be dropped
	added      string          // "&name=value" for each appended pair
	appendOnly bool            // no pair can change
	direct     []directName
	keys       keySet
}

// A directName is a name that a key without escapes is compared with before it
// is hashed: where there are few names, most keys are one of these as it stands.
type directName struct {
	name string
	fate fate
}

// fewNames is where hashing a key starts to cost less than comparing it.
const fewNames = 4

// templateQueries are the query parts of the templates whose expressions matched.
type templateQueries struct {
	first  templateQuery
	more   []templateQuery
	filled bool
}

type templateQuery struct {
	step int
	text string
}

func (q *templateQueries) add(step int, text string) {
	if !q.filled {
		q.first, q.filled = templateQuery{step, text}, true
	} else {
		q.more = append(q.more, templateQuery{step, text})
	}
}

func (q *templateQueries) lookup(step int) (text string, ok bool) {
	if q.filled && q.first.step == step {
		return q.first.text, true
	}
	for _, m := range q.more {
		if m.step == step {
			return m.text, true
		}
	}
	return "", false
}

// runQuery returns what query becomes behind the path that m has run; false if
// it would become too long.
func (m *machine) runQuery(query string) (string, bool) {
	if m.asterisk {
		return query, true
	}
	noPairs := query == ""
	stages := m.hook.query
	limit := max(intermediateLimit(m.hook.maxLength), len(query))
	if len(stages) == 1 && stages[0].templateStep < 0 {
		limit = m.hook.maxLength // nothing follows that may cut it
	}
	for i := len(stages) - 1; i > 0; i-- {
		// What a template has replaced need not be made.
		if _, ok := m.queries.lookup(stages[i].templateStep); ok && !stages[i].keepsQuery {
			stages = stages[i:]
			break
		}
	}
	for i := range stages {
		stage := &stages[i]
		if text, ok := m.queries.lookup(stage.templateStep); ok {
			switch {
			case !stage.keepsQuery || noPairs:
				query, noPairs = text, text == ""
			case text != "":
				if len(text)+1+len(query) > limit {
					return "", false
				}
				var w writer
				w.begin(m.s, len(text)+1+len(query))
				w.write(text)
				w.write("&")
				w.write(query)
				query = w.end()
			}
		}
		var ok bool
		if query, noPairs, ok = stage.pass.run(query, noPairs, limit, m.s); !ok {
			return "", false
		}
	}
	return query, true
}

// A span is a run of pairs in the result, query[from:to]. If it begins with a
// renamed pair, from is the end of that pair's key, and text, from 1 on, is
// the new name's place in queryPass.texts.
type span struct {
	from, to int
	rename   fate
}

// maxSpans is how many spans are found before any is written. A query with
// more is read twice: once for the length of the result, once to write it.
const maxSpans = 6

// run returns query after the pass. none says that the list of pairs is empty;
// a query "" may also be a list of one empty pair. ok is false if the result is
// not query and has more than most bytes, as far as that shows before memory is
// taken for it.
func (p *queryPass) run(query string, noPairs bool, limit int, s *Scratch) (out string, noPairsLeft, ok bool) {
	if noPairs {
		return p.onlyAdded()
	}
	if p.appendOnly {
		return p.appendAdded(query, query, limit, s)
	}
	start := p.keys.nextCandidate(query, 0) // the first pair that may have a fate of its own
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
	// The usual case: one pair has a fate of its own.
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

// runMany is run for any query.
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
	size += len(p.added) - 1 // every span brings its separator, the first has none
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

// onlyAdded is the result of run where no pair is left but those that are added.
func (p *queryPass) onlyAdded() (out string, noPairsLeft, ok bool) {
	if p.added == "" {
		return "", true, true
	}
	return p.added[1:], false, true
}

// tooLong reports whether a result of size bytes is too long. One that may be
// query itself is not: with fewer pairs or other keys it is not, unless pairs
// that query ends in are added.
func (p *queryPass) tooLong(size int, query string, limit int) bool {
	return size > limit && (size != len(query) || p.added == "" || !strings.HasSuffix(query, p.added[1:]))
}

// appendAdded is the result of run where pairs is left.
func (p *queryPass) appendAdded(pairs, query string, limit int, s *Scratch) (out string, noPairsLeft, ok bool) {
	switch {
	case p.added == "":
		return pairs, false, true
	case p.tooLong(len(pairs)+len(p.added), query, limit):
		return "", false, false
	}
	return s.concat(pairs, p.added), false, true
}

// size returns the bytes of spans with a separator before each.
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

// sizeFrom is size for the spans of query from at on; more than most may be
// any number above it.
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

// write writes a span with a separator, or without if it is the first. That
// separator is the "&" before the span in query: only the first has none.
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

// scan finds the spans of query from at on, as many as fit, and returns how
// many there are and where to go on; that is beyond query if it is done. start
// is what keys.next says of at.
func (p *queryPass) scan(query string, at, start int, spans []span) (n, next int) {
	open, sp := false, span{} // the last span, which may go on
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
			if f, key = p.fateOf(query[start:end]); f > keep && p.newNames[f-1][1:] == query[start:start+key] {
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
		if at = end + 1; at <= len(query) {
			start = p.keys.nextCandidate(query, at)
		} else {
			start = at
		}
	}
}

// fateOf returns what becomes of a pair that may have a name as its key, and the
// length of that key.
func (p *queryPass) fateOf(pair string) (f fate, key int) {
	for i := range p.direct {
		d := &p.direct[i]
		if n := len(d.name); n < len(pair) && pair[n] == '=' && pair[:n] == d.name {
			return d.fate, n
		}
	}
	i, key := p.keys.find(pair)
	if i >= 0 {
		return p.fates[i], key
	}
	if i == badKey && p.rawDrops[pair[:key]] {
		return drop, key
	}
	return p.others, key
}
