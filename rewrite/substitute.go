package rewrite

// Replacing the matches of a pattern with a template.

import "github.com/readdress/readdress/internal/escape"

// A substitution is a pattern with the template that replaces its matches.
//
// A match is a list of offsets as in package regexp: capture n is
// path[match[2*n]:match[2*n+1]], and both are -1 if it captured nothing.
type substitution struct {
	pattern  string       // as configured, for Program.String
	regex    pathRegex    // the pattern, if it is a regular expression
	from     *pathPattern // the pattern, if it is a path template
	to       *pathPattern // matches the rewritten paths; nil if they cannot be reversed
	back     *pathPattern // what to is mapped back to
	template template

	// The fuser sets these in the copy that it makes for each instruction.
	step  int    // index into hookProgram.steps
	lead  string // the prefix that the following rules add, which saves a second copy
	trail *trail // for the Result, if this is the first reversible template to match
}

// apply returns the new path and the expanded query part of the template. out is
// empty if the pattern does not match.
func (sub *substitution) apply(path string, limit int, s *Scratch) (out, query string, err error) {
	var matches []int
	if s == nil {
		matches, err = sub.appendMatches(make([]int, 0, 32), path, nil)
	} else {
		var grown []int // a variable of its own keeps the slice above on the stack
		grown, err = sub.appendMatches(s.offsets, path, s)
		s.keepOffsets(grown)
		matches = grown
	}
	switch {
	case err != nil || len(matches) == 0:
	case sub.regex.all:
		out, err = sub.replaceAll(path, matches, limit, s)
	default:
		if out, err = sub.replaceWhole(path, matches, limit, s); err == nil && sub.template.hasQuery {
			query, err = sub.template.query.expandQuery(path, matches, limit, s)
		}
	}
	return out, query, err
}

func (sub *substitution) appendMatches(dst []int, path string, s *Scratch) ([]int, error) {
	if sub.from != nil {
		return sub.from.appendMatch(dst, path), nil
	}
	return sub.regex.appendMatches(dst, path, s)
}

// replaceWhole returns the template's path for one match.
func (sub *substitution) replaceWhole(path string, match []int, limit int, s *Scratch) (string, error) {
	parts := sub.template.path
	var w writer
	if !sub.begin(&w, parts.size(match), parts.firstByte(path, match), limit, s) {
		return "", ErrTooLong
	}
	parts.write(&w, path, match)
	return w.end(), nil
}

// replaceAll returns path with each match replaced by the template.
func (sub *substitution) replaceAll(path string, matches []int, limit int, s *Scratch) (string, error) {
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
	if !sub.begin(&w, size, first, limit, s) {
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

// begin prepares w for a path with the given size and first byte. It writes the
// lead and any missing slash, or reports false if the total would exceed limit.
func (sub *substitution) begin(w *writer, size int64, first byte, limit int, s *Scratch) bool {
	size += int64(len(sub.lead))
	if first != '/' {
		size++
	}
	if size > int64(limit) {
		return false
	}
	w.begin(s, int(size))
	if sub.lead != "" {
		w.write(sub.lead)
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

// expandQuery returns the result of appendQuery as a string.
func (parts templateParts) expandQuery(path string, match []int, limit int, s *Scratch) (string, error) {
	buf := parts.appendQuery(s.temp(int(min(3*parts.size(match), int64(limit)))), path, match, limit)
	if len(buf) > limit {
		return "", ErrTooLong
	}
	return s.String(buf), nil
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
