package rewrite

// Replacing the matches of a pattern with a template.

import (
	"slices"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
)

// A substitution is a pattern with the template that replaces its matches.
//
// A match is a list of offsets as in package regexp: capture n is
// path[match[2*n]:match[2*n+1]], and both are -1 if it captured nothing.
type substitution struct {
	regex    *pathRegex   // the pattern, if it is a regular expression
	from     *pathPattern // the pattern, if it is a path template
	to       *pathPattern // matches the rewritten paths; nil if they cannot be reversed
	back     *pathPattern // what to is mapped back to
	url      *urlPattern  // for RewriteURL, unless it concerns only the path
	template template
}

// A draft is the URL that a substitution works on.
type draft struct {
	host, path string
	query      queryState
}

// replacesAll reports whether sub replaces each match, instead of the whole path.
func (sub *substitution) replacesAll() bool { return sub.regex != nil && sub.regex.all }

// literals returns the paths that sub matches, if it is an expression for only a few.
func (sub *substitution) literals() []regex.Literal {
	if sub.regex == nil {
		return nil
	}
	return sub.regex.literals
}

// longestPath returns the most bytes that a matching path can have, if the pattern is for a few
// fixed paths. Otherwise it returns 0.
func (sub *substitution) longestPath() (n int) {
	switch {
	case sub.from != nil && sub.from.groups == 0:
		n = len(sub.from.parts[0].Text)
	case sub.from != nil:
	case sub.regex.engine == nil:
		for _, literal := range sub.literals() {
			n = max(n, len(literal.Path))
		}
	case sub.regex.Openings.AreFixed():
		for _, opening := range sub.regex.Openings.List {
			n = max(n, len(opening.Text))
		}
	}
	return n * len("%61") // a client may escape every byte
}

// usesQuery reports whether sub reads or writes the query.
func (sub *substitution) usesQuery() bool {
	return sub.template.hasQuery || sub.url != nil && sub.url.pairs != nil
}

// replace rewrites d with the matches that find has returned, and puts lead before the new path.
func (sub *substitution) replace(d *draft, matches []int, lead string, hook *hookProgram, s *Scratch) (err error) {
	if sub.guardsEscapes() && escape.AnyInside(d.path, matches) {
		if !sub.keepsEscapes(d.path, matches) {
			return ErrPath
		}
		escape.MoveOutside(d.path, matches)
	}
	switch limit := hook.intermediateLimit(); {
	case sub.replacesAll() && sub.template.hasQuery:
		err = sub.replaceAllWithQuery(d, matches, lead, limit, s)
	case sub.replacesAll():
		d.path, err = sub.replaceAll(d.path, matches, lead, limit, s)
	case sub.url != nil || sub.template.hasQuery:
		err = sub.replaceURL(d, matches, lead, hook, s)
	default:
		d.path, err = sub.replaceWhole(d.path, matches, lead, limit, s)
	}
	return err
}

// guardsEscapes reports whether sub has to refuse a match that separates the characters of an escape. The
// parameters of a path template never do that.
func (sub *substitution) guardsEscapes() bool { return sub.regex != nil && !sub.regex.mayCut }

// keepsEscapes reports whether the new path and query would have only whole escapes of path.
func (sub *substitution) keepsEscapes(path string, matches []int) bool {
	newPath, newQuery, end := escape.Splice{Path: path}, escape.Splice{Path: path}, 0
	for m := matches; len(m) > 0; m = m[sub.regex.Offsets():] {
		if sub.replacesAll() {
			newPath.Copy(end, m[0])
		}
		sub.template.path.splice(&newPath, m)
		sub.template.query.splice(&newQuery, m)
		newQuery.Insert()
		end = m[1]
	}
	if sub.replacesAll() {
		newPath.Copy(end, len(path))
	}
	return newPath.KeepsEscapes() && newQuery.KeepsEscapes()
}

func (parts templateParts) splice(s *escape.Splice, match []int) {
	for _, p := range parts {
		if p.Group > 0 {
			s.Copy(match[2*p.Group], match[2*p.Group+1])
		} else {
			s.Insert()
		}
	}
}

// find returns the matches in d, which are valid until s is used for the next search.
func (sub *substitution) find(d *draft, s *Scratch) ([]int, error) { return sub.findPaid(nil, d, s) }

// findPaid is find, and takes the cost of an expression from b.
func (sub *substitution) findPaid(b *automata.Budget, d *draft, s *Scratch) (matches []int, err error) {
	if sub.from == nil {
		matches, err = sub.regex.appendMatches(s.offsets, d.path, &sub.template, b, s)
	} else {
		matches = sub.from.appendMatch(s.offsets, d.path)
	}
	if sub.url != nil && len(matches) > 0 {
		if d.query.tooLong && sub.usesQuery() {
			return nil, ErrTooLong
		}
		matches = sub.appendURLMatch(matches, d)
	}
	s.keepOffsets(matches)
	return matches, err
}

// findWithin is find for a pattern outside a list, which takes its cost from b.
func (sub *substitution) findWithin(b *automata.Budget, hook *hookProgram, d *draft, s *Scratch) ([]int, error) {
	e := sub.engine()
	if e == nil {
		return sub.find(d, s)
	}
	if !hook.listsExpressions && len(d.path) < e.LongPathBytes() { // ruling it out would not pay
		return sub.findPaid(b, d, s)
	}
	verdict := b.Admit(e, d.path)
	if verdict == automata.Skip {
		return nil, nil
	}
	return sub.findPaid(b.Payer(verdict), d, s)
}

// replaceWhole returns the template's path for one match.
func (sub *substitution) replaceWhole(path string, match []int, lead string, limit int, s *Scratch) (string, error) {
	parts := sub.template.path
	var w writer
	if !beginPath(&w, lead, parts.size(match), parts.firstByte(path, match), limit, s) {
		return "", ErrTooLong
	}
	parts.write(&w, path, match)
	return w.end(), nil
}

// replaceAll returns path with each match replaced by the template.
func (sub *substitution) replaceAll(path string, matches []int, lead string, limit int, s *Scratch) (string, error) {
	parts, stride := sub.template.path, sub.regex.Offsets()
	size, first, end := int64(len(path)), byte(0), 0
	for m := matches; len(m) > 0; m = m[stride:] {
		size += parts.size(m) - int64(m[1]-m[0])
		if first == 0 && m[0] > end {
			first = path[end]
		}
		if first == 0 {
			first = parts.firstByte(path, m)
		}
		end = m[1]
	}
	if first == 0 && end < len(path) {
		first = path[end]
	}
	var w writer
	if !beginPath(&w, lead, size, first, limit, s) {
		return "", ErrTooLong
	}
	end = 0
	for m := matches; len(m) > 0; m = m[stride:] {
		w.write(path[end:m[0]])
		parts.write(&w, path, m)
		end = m[1]
	}
	w.write(path[end:])
	return w.end(), nil
}

// replaceAllWithQuery is replaceAll for a template with a query part, which each match adds to the
// query. The new path and query are parts of one string, as in replaceURL.
func (sub *substitution) replaceAllWithQuery(d *draft, matches []int, lead string, limit int, s *Scratch) error {
	t, stride, others := &sub.template, sub.regex.Offsets(), d.query
	if t.dropsQuery {
		others = queryState{noPairs: true}
	}
	size := int64(len(lead) + len("/") + len(d.path) + len(others.text))
	for m := matches; len(m) > 0; m = m[stride:] {
		size += t.path.size(m) + 3*t.query.size(m) + int64(len("&")) // if every byte is escaped
	}
	buf, end := append(s.temp(int(min(size, maxKept))), lead...), 0
	for m := matches; len(m) > 0 && len(buf) <= limit; m = m[stride:] {
		buf = append(buf, d.path[end:m[0]]...)
		buf, end = sub.appendExpansion(buf, t.path, inPath, d, m, limit), m[1]
	}
	buf = append(buf, d.path[end:]...)
	if len(buf) == len(lead) || buf[len(lead)] != '/' {
		buf = slices.Insert(buf, len(lead), '/')
	}
	queryStart := len(buf)
	for m := matches; len(m) > 0 && len(buf) <= queryStart+limit; m = m[stride:] {
		if len(buf) > queryStart && t.query.size(m) > 0 {
			buf = append(buf, '&')
		}
		buf = sub.appendExpansion(buf, t.query, inQuery, d, m, queryStart+limit)
	}
	if queryStart > limit || len(buf)-queryStart > limit {
		return ErrTooLong
	}
	buf, noPairs := sub.appendOtherPairs(buf, queryStart, others)
	all := s.String(buf)
	d.path, d.query = all[:queryStart], others.replacedBy(all[queryStart:], noPairs, limit)
	return nil
}

// replacedBy returns the state of a query that a rule has made of q.
func (q queryState) replacedBy(text string, noPairs bool, limit int) queryState {
	return queryState{text, noPairs, q.tooLong || len(text) > max(limit, len(q.text))}
}

// beginPath prepares w for a path with the given size and first byte. It writes the
// lead and any missing slash, or reports false if the total would exceed limit.
func beginPath(w *writer, lead string, size int64, first byte, limit int, s *Scratch) bool {
	size += int64(len(lead))
	if first != '/' {
		size++
	}
	if size > int64(limit) {
		return false
	}
	w.begin(s, int(size))
	if lead != "" {
		w.write(lead)
	}
	if first != '/' {
		w.write("/")
	}
	return true
}

// size returns the length of the expansion, which can overflow 32 bits.
func (parts templateParts) size(match []int) (n int64) {
	for _, p := range parts {
		if p.Group > 0 {
			n += int64(match[2*p.Group+1] - match[2*p.Group])
		} else {
			n += int64(len(p.Text))
		}
	}
	return n
}

// firstByte returns the first byte of the expansion, or 0 if it is empty.
func (parts templateParts) firstByte(input string, match []int) byte {
	for _, p := range parts {
		if text := p.Value(input, match); text != "" {
			return text[0]
		}
	}
	return 0
}

func (parts templateParts) write(w *writer, input string, match []int) {
	for _, p := range parts {
		w.write(p.Value(input, match))
	}
}

// expand returns the expansion as a new string on the heap.
func (parts templateParts) expand(input string, match []int) string {
	var w writer
	w.begin(nil, int(parts.size(match)))
	parts.write(&w, input, match)
	return w.end()
}

// replaceURL is replaceWhole for a template that changes more than the path. All new
// components are parts of one string, which costs a caller without a Scratch one allocation.
func (sub *substitution) replaceURL(d *draft, match []int, lead string, hook *hookProgram, s *Scratch) error {
	t, limit := &sub.template, hook.intermediateLimit()
	var toHost templateParts
	if sub.url != nil {
		toHost = sub.url.toHost
	}
	others := d.query
	if t.dropsQuery || !sub.usesQuery() {
		others = queryState{noPairs: true}
	}
	size := toHost.size(match) + 3*(t.path.size(match)+t.query.size(match)) // if every byte is escaped
	size += int64(len(lead) + len("/&") + len(others.text))
	buf := s.temp(int(min(size, maxKept))) // a Scratch would not keep more, and append can grow it
	if toHost != nil {
		buf = sub.appendExpansion(buf, toHost, inHost, d, match, limit)
	}
	pathStart := len(buf)
	buf = append(buf, lead...)
	if sub.url == nil && t.path.firstByte(d.path, match) != '/' {
		buf = append(buf, '/')
	}
	buf = sub.appendExpansion(buf, t.path, inPath, d, match, pathStart+limit)
	queryStart := len(buf)
	if t.query != nil {
		buf = sub.appendExpansion(buf, t.query, inQuery, d, match, queryStart+limit)
	}
	if queryStart-pathStart > limit || len(buf)-queryStart > limit {
		return ErrTooLong
	}
	noPairs := len(buf) == queryStart
	if !others.noPairs {
		buf, noPairs = sub.appendOtherPairs(buf, queryStart, others)
	}
	all := s.String(buf)
	if toHost != nil {
		d.host = all[:pathStart]
		if sub.url.choosesHost() && !hostAllowed(d.host, hook.allowedHosts) {
			return ErrHost
		}
	}
	d.path = all[pathStart:queryStart]
	if sub.usesQuery() {
		d.query = others.replacedBy(all[queryStart:], noPairs, limit)
	}
	return nil
}
