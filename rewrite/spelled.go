package rewrite

// Hidden dot-segments, such as "..;" and "..%2F", that the text of a rule spells out.
//
// The final check refuses a path with more such segments than the request had. Unlike plain ones, they
// are legal in a rule, so each rule that matches may add those of its own text. The fuser counts
// them for prefix actions, and the machine for patterns and lists.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
)

// spelled counts the segments in the fixed path or prefix that s writes.
func (s *step) spelled() escape.DotCount {
	if s.op.has(insertsText) {
		return escape.CountDots(s.args[0]).Hidden
	}
	return escape.DotCount{}
}

// maySpell reports whether s can write such a segment from its own text.
func (s *step) maySpell() bool { return s.spelled().Any() || s.sub != nil && s.sub.maySpell() }

func (sub *substitution) maySpell() bool {
	return slices.ContainsFunc(sub.template.path, func(p templatePart) bool { return escape.CountDots(p.Text).Hidden.Any() })
}

// spelled counts the segments that the literal text of the template writes for the matches in d.
// Dots at the beginning of a literal count only where they also begin a segment of the result.
func (sub *substitution) spelled(d *draft, matches []int) (n escape.DotCount) {
	stride := len(matches)
	if sub.replacesAll() {
		stride = sub.regex.Offsets()
	}
	beginsSegment, end := true, 0
	for match := matches; len(match) > 0; match = match[stride:] {
		if sub.replacesAll() && match[0] > end {
			beginsSegment = d.path[match[0]-1] == '/'
		}
		for _, part := range sub.template.path {
			text := part.Text
			switch {
			case part.Group > 0:
				text = sub.valueOf(part.Group, d, match).text
			case beginsSegment:
				n = n.Plus(escape.CountDots(text).Hidden)
			default:
				n = n.Plus(escape.CountDots("x", text).Hidden) // the letter stands for the beginning of the segment
			}
			if text != "" {
				beginsSegment = strings.HasSuffix(text, "/")
			}
		}
		end = match[1]
	}
	return n
}
