package rewrite

// Hidden dot-segments, such as "..;" and "..%2F", that the text of a rule spells out.
//
// The final check refuses a path with more such segments than the request had. Unlike plain ones, they
// are legal in a rule, so each rule that matches may add those of its own text. The fuser counts
// them for prefix actions, and the machine for patterns and lists.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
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
func (sub *substitution) spelled(d *draft, matches []int) escape.DotCount {
	stride := len(matches)
	if sub.replacesAll() {
		stride = sub.regex.Offsets()
	}
	var result spelling
	end := 0
	for match := matches; len(match) > 0; match = match[stride:] {
		if sub.replacesAll() {
			result.addText(d.path[end:match[0]])
		}
		for _, part := range sub.template.path {
			if part.Group > 0 {
				result.addText(sub.valueOf(part.Group, d, match).text)
			} else {
				result.addLiteral(part.Text)
			}
		}
		end = match[1]
	}
	if sub.replacesAll() {
		result.addText(d.path[end:])
	}
	return result.ifEnded
}

// A spelling counts the hidden segments of the literals in a path that is being put together. Dots at the edge of
// a literal count only where the segment has its edge too: /a%2F..$1 spells one if $1 is "/b", but not if it is "b".
type spelling struct {
	ifEnded, ifContinued escape.DotCount // the count if the current segment ends here, and if it goes on
	isInSegment          bool            // the path so far does not end with a slash
}

// addText adds text of the request, whose own segments do not count.
func (s *spelling) addText(text string) {
	if text == "" {
		return
	}
	first, _ := escape.OctetAt(text, 0)
	if first == '/' || first == '\\' || first == ';' {
		s.ifContinued = s.ifEnded
	}
	s.ifEnded, s.isInSegment = s.ifContinued, !strings.HasSuffix(text, "/")
}

func (s *spelling) addLiteral(text string) {
	const letter = "x" // stands for the rest of a segment
	before := ""
	if s.isInSegment {
		before = letter
	}
	s.addText(text)
	s.ifEnded = s.ifEnded.Plus(escape.CountDots(before, text).Hidden)
	s.ifContinued = s.ifContinued.Plus(escape.CountDots(before, text, letter).Hidden)
}
