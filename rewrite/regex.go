package rewrite

// Regular expressions: what Compile demands of one, and how it is run within its
// budget.

import (
	"math"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/regex"
)

// A pattern is a regular expression that package regexp has to run, within
// bounds, with the template that its matches are replaced by.
type pattern struct {
	re        *regexp.Regexp
	template  template
	step      int    // index into hookProgram.steps
	all       bool   // ReplacePathRegex: replace every match, not the whole path
	lead      string // constant text that the rules behind it put before its result
	allowance int    // budget / instructions: searches × (bytes of path + 1)
}

// prepareRegex prepares RewritePath and ReplacePathRegex.
func (p *preparer) prepareRegex(s *step) {
	expr, allowance := p.regexArg(false)
	groups := math.MaxInt // so that the template is judged as far as it can be
	if expr != nil {
		groups = expr.Groups()
	}
	t, ok := p.templateArg(groups, s.op == OpReplacePathRegex)
	if expr == nil || !ok || reduceToPrefix(s, expr, t) {
		return
	}
	s.re = &pattern{template: t, all: s.op == OpReplacePathRegex, allowance: allowance}
	if p.validateOnly {
		return
	}
	var err error
	if s.re.re, err = regexp.Compile(expr.String()); err != nil {
		p.failf("regex", "%s: %w", quote(expr.String()), err)
	}
}

// regexArg checks the regular expression, parameter 0, and returns it with what the
// budget allows it; nil if there is a fault.
func (p *preparer) regexArg(fold bool) (expr *regex.Expr, allowance int) {
	text, ok := p.arg(0)
	if !ok {
		return nil, 0
	}
	limits := regex.Limits(p.opts.Regexp)
	expr, err := limits.Parse(text, fold)
	if err == nil {
		allowance, err = limits.Allowance(expr, 0)
	}
	if err != nil {
		p.fail("regex", err)
		return nil, 0
	}
	return expr, allowance
}

// templateArg checks the template, parameter 1, and returns it.
func (p *preparer) templateArg(groups int, partial bool) (t template, ok bool) {
	text, ok := p.arg(1)
	if !ok {
		return t, false
	}
	t, err := parseTemplate(text, groups, partial)
	if err != nil {
		p.failf("template", "%s %w", quote(text), err)
		return t, false
	}
	return t, true
}

// rewrite runs the pattern on an escaped path, within the budget. ok is false,
// and out is path, if it does not match. query is what the template's query
// part became. Every check comes before the memory for the result is taken
// from s.
func (p *pattern) rewrite(path string, limit int, s *Scratch) (out, query string, ok bool, err error) {
	if len(path) >= p.allowance {
		return path, "", false, ErrBudget
	}
	var normal []byte // the normal form of path, if that is not path
	if strings.IndexByte(path, '%') >= 0 {
		normal = escape.AppendNormal(s.temp(len(path)), path, false)
	}
	if p.all {
		var matches [][]int
		searches := p.allowance / (len(path) + 1)
		if normal != nil {
			matches = p.re.FindAllSubmatchIndex(normal, searches+1)
		} else if p.mayRepeat(path) {
			matches = p.re.FindAllStringSubmatchIndex(path, searches+1)
		} else if m := p.re.FindStringSubmatchIndex(path); m != nil {
			matches = [][]int{m} // saves a search and the list that FindAll allocates
		}
		if len(matches) > searches {
			return path, "", false, ErrBudget
		}
		if matches == nil {
			return path, "", false, nil
		}
		for _, m := range matches {
			sourceIndex(path, normal, m)
		}
		out, err = p.replace(path, matches, limit, s)
		return out, "", err == nil, err
	}
	var m []int
	if normal != nil {
		m = p.re.FindSubmatchIndex(normal)
	} else {
		m = p.re.FindStringSubmatchIndex(path)
	}
	if m == nil {
		return path, "", false, nil
	}
	sourceIndex(path, normal, m)
	if out, err = p.expand(path, m, limit, s); err != nil {
		return path, "", false, err
	}
	if p.template.hasQuery {
		if query, err = p.expandQuery(path, m, limit, s); err != nil {
			return path, "", false, err
		}
	}
	return out, query, true, nil
}

// mayRepeat reports whether path could have more than one match. Each begins with
// the expression's literal prefix.
func (p *pattern) mayRepeat(path string) bool {
	prefix, _ := p.re.LiteralPrefix()
	return prefix == "" || strings.Count(path, prefix) > 1
}

// sourceIndex maps the offsets of a match in the normal form to the path.
// Offsets of one match are not sorted, so each walks from the start of the
// match or of the path.
func sourceIndex(path string, normal []byte, m []int) {
	if normal == nil || len(normal) == len(path) {
		return
	}
	from, normalFrom := escape.Source(path, 0, 0, m[0]), m[0]
	for i, n := range m {
		if n >= 0 {
			m[i] = escape.Source(path, from, normalFrom, n)
		}
	}
}

// size returns the number of bytes of the template's path for one match.
func (t *template) size(m []int) int64 {
	n := int64(0)
	for _, p := range t.path {
		if p.group > 0 {
			n += int64(m[2*p.group+1] - m[2*p.group])
		} else {
			n += int64(len(p.text))
		}
	}
	return n
}

// write writes the template's path for one match.
func (t *template) write(w *writer, path string, m []int) {
	for _, p := range t.path {
		if p.group == 0 {
			w.write(p.text)
		} else if m[2*p.group] >= 0 {
			w.write(path[m[2*p.group]:m[2*p.group+1]])
		}
	}
}

// firstByte returns the first byte of the template's path, 0 if it is empty.
func (t *template) firstByte(path string, m []int) byte {
	for _, p := range t.path {
		if p.group == 0 {
			return p.text[0]
		} else if m[2*p.group] < m[2*p.group+1] {
			return path[m[2*p.group]]
		}
	}
	return 0
}

// expand returns lead and the template's path for the match m.
func (p *pattern) expand(path string, m []int, limit int, s *Scratch) (string, error) {
	var w writer
	if !p.begin(&w, p.template.size(m), p.template.firstByte(path, m) != '/', limit, s) {
		return "", ErrTooLong
	}
	p.template.write(&w, path, m)
	return w.end(), nil
}

// replace returns lead and path with every match replaced.
func (p *pattern) replace(path string, matches [][]int, limit int, s *Scratch) (string, error) {
	n, first, last := int64(len(path)), byte(0), 0
	for _, m := range matches {
		n += p.template.size(m) - int64(m[1]-m[0])
		if first == 0 && m[0] > last {
			first = path[last]
		}
		if first == 0 {
			first = p.template.firstByte(path, m)
		}
		last = m[1]
	}
	if first == 0 && last < len(path) {
		first = path[last]
	}
	var w writer
	if !p.begin(&w, n, first != '/', limit, s) {
		return "", ErrTooLong
	}
	last = 0
	for _, m := range matches {
		w.write(path[last:m[0]])
		p.template.write(&w, path, m)
		last = m[1]
	}
	w.write(path[last:])
	return w.end(), nil
}

// begin starts a result whose template text has n bytes: lead, and the slash
// that is supplied where the text has none. It reports false if the
// whole would be too long.
func (p *pattern) begin(w *writer, n int64, slash bool, limit int, s *Scratch) bool {
	n += int64(len(p.lead))
	if slash {
		n++
	}
	if n > int64(limit) {
		return false
	}
	w.begin(s, int(n))
	w.write(p.lead)
	if slash {
		w.write("/")
	}
	return true
}

// expandQuery returns the template's query part for the match m: captures are
// decoded once and escaped for a query.
func (p *pattern) expandQuery(path string, m []int, limit int, s *Scratch) (string, error) {
	n := 0
	for _, part := range p.template.query {
		if part.group == 0 {
			n += len(part.text)
		} else if m[2*part.group] >= 0 {
			n += 3 * (m[2*part.group+1] - m[2*part.group])
		}
	}
	if n == 0 {
		return "", nil
	}
	// An escape cut in two by a capture is data: its bytes are escaped.
	buf := s.temp(min(n, limit+1)) // the normal form has been used
	for _, part := range p.template.query {
		if part.group == 0 {
			buf = append(buf, part.text...)
		} else if from := m[2*part.group]; from >= 0 {
			capture := path[from:m[2*part.group+1]]
			for i := 0; i < len(capture) && len(buf) <= limit; {
				c, width := octetAt(capture, i)
				if escape.IsUnreserved(c) {
					buf = append(buf, c)
				} else {
					buf = escape.Append(buf, c)
				}
				i += width
			}
		}
		if len(buf) > limit {
			return "", ErrTooLong
		}
	}
	return s.String(buf), nil
}
