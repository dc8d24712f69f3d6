package rewrite

// Replacing the matches of a pattern with a template.

import "github.com/readdress/readdress/internal/escape"

// A substitution is a pattern with the template that replaces its matches.
//
// A match is a list of offsets as in package regexp: capture n is
// path[match[2*n]:match[2*n+1]], and both are -1 if it captured nothing.
type substitution struct {
	regex    *pathRegex   // the pattern, if it is a regular expression
	from     *pathPattern // the pattern, if it is a path template
	to       *pathPattern // matches the rewritten paths; nil if they cannot be reversed
	back     *pathPattern // what to is mapped back to
	template template
}

// A draft is the URL that a substitution works on.
type draft struct {
	host, path string
	query      queryState
}

// replacesAll reports whether sub replaces each match, instead of the whole path.
func (sub *substitution) replacesAll() bool { return sub.regex != nil && sub.regex.all }

// usesQuery reports whether sub reads or writes the query.
func (sub *substitution) usesQuery() bool { return sub.template.hasQuery }

// apply rewrites d if the pattern matches, and puts lead before the new path. s must not be nil.
func (sub *substitution) apply(d *draft, lead string, hook *hookProgram, s *Scratch) (matched bool, err error) {
	matches, err := sub.appendMatches(s.offsets, d.path, s)
	s.keepOffsets(matches)
	switch limit := intermediateLimit(hook.maxLength); {
	case err != nil || len(matches) == 0:
		return false, err
	case sub.replacesAll():
		d.path, err = sub.replaceAll(d.path, matches, lead, limit, s)
	case sub.usesQuery():
		err = sub.replaceURL(d, matches, lead, limit, s)
	default:
		d.path, err = sub.replaceWhole(d.path, matches, lead, limit, s)
	}
	return true, err
}

func (sub *substitution) appendMatches(dst []int, path string, s *Scratch) ([]int, error) {
	if sub.from != nil {
		return sub.from.appendMatch(dst, path), nil
	}
	return sub.regex.appendMatches(dst, path, s)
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
	parts, stride := sub.template.path, sub.regex.re.Offsets()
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

// value returns the part's literal text, or its capture in input.
func (p templatePart) value(input string, match []int) string {
	switch {
	case p.group == 0:
		return p.text
	case match[2*p.group] < 0:
		return ""
	}
	return input[match[2*p.group]:match[2*p.group+1]]
}

// size returns the length of the expansion, which can overflow 32 bits.
func (parts templateParts) size(match []int) (n int64) {
	for _, p := range parts {
		if p.group > 0 {
			n += int64(match[2*p.group+1] - match[2*p.group])
		} else {
			n += int64(len(p.text))
		}
	}
	return n
}

// firstByte returns the first byte of the expansion, or 0 if it is empty.
func (parts templateParts) firstByte(input string, match []int) byte {
	for _, p := range parts {
		if text := p.value(input, match); text != "" {
			return text[0]
		}
	}
	return 0
}

func (parts templateParts) write(w *writer, input string, match []int) {
	for _, p := range parts {
		w.write(p.value(input, match))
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
func (sub *substitution) replaceURL(d *draft, match []int, lead string, limit int, s *Scratch) error {
	t := &sub.template
	if t.dropsQuery {
		d.query = queryState{noPairs: true}
	}
	if int64(len(lead))+t.path.size(match) > int64(limit) {
		return ErrTooLong
	}
	buf := append(s.temp(len(lead)+1+int(min(t.path.size(match)+3*t.query.size(match), int64(limit)))+1+len(d.query.text)), lead...)
	if t.path.firstByte(d.path, match) != '/' {
		buf = append(buf, '/')
	}
	for _, p := range t.path {
		buf = append(buf, p.value(d.path, match)...)
	}
	pathEnd := len(buf)
	if buf = t.query.appendQuery(buf, d.path, match, pathEnd+limit); pathEnd > limit || len(buf) > pathEnd+limit {
		return ErrTooLong
	}
	if len(buf) == pathEnd {
		d.path = s.String(buf)
		return nil
	}
	if !d.query.noPairs {
		buf = append(append(buf, '&'), d.query.text...)
	}
	if len(buf)-pathEnd > max(limit, len(d.query.text)) {
		buf, d.query.tooLong = buf[:pathEnd], true
	}
	all := s.String(buf)
	d.path, d.query.text, d.query.noPairs = all[:pathEnd], all[pathEnd:], false
	return nil
}

// appendQuery appends the expansion with each capture decoded once and escaped as
// a query value. The "%" of an escape that a capture cut short is data. It stops
// copying captures once dst is longer than limit.
func (parts templateParts) appendQuery(dst []byte, path string, match []int, limit int) []byte {
	for _, p := range parts {
		if p.group == 0 {
			dst = append(dst, p.text...)
			continue
		}
		text := p.value(path, match)
		for i := 0; i < len(text) && len(dst) <= limit; i++ {
			c := text[i]
			if c == '%' {
				if decoded, ok := escape.Octet(text, i); ok {
					c, i = decoded, i+2
				}
			}
			if escape.IsUnreserved(c) {
				dst = append(dst, c)
			} else {
				dst = escape.Append(dst, c)
			}
		}
	}
	return dst
}
