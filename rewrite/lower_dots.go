package rewrite

// What a step can do to the segments such as "..;", for package analysis. Where it is not plain,
// the answer is the greater effect.

import (
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/regex"
)

func (s *step) dotEffect() inspect.DotEffect {
	switch {
	case s.maySpell():
		return inspect.SpellsDots
	case s.op == OpTrimPathText, s.op == OpReplacePathText, s.sub != nil && !s.copiesWholeSegments():
		return inspect.AddsDots
	case s.op == OpSetPath, s.op == OpStripPathSegments, s.op == OpHostFromPathPrefix, s.sub != nil:
		return inspect.RemovesDots
	case s.bySegment() && strings.Contains(strings.Join(s.match, ""), ";"):
		return inspect.RemovesDots
	}
	return inspect.KeepsDots
}

// copiesWholeSegments reports whether each segment such as "..;" in the result of a pattern is the
// only copy of one in the request.
func (s *step) copiesWholeSegments() bool {
	if s.sub.replacesAll() {
		return false
	}
	var expr *regex.Expr // parsed on first use, because most rules of a long list have no capture
	used := map[int]bool{}
	before := "/" // the literal text before the current part, or "" after a capture
	for _, part := range s.sub.template.path {
		if part.group == 0 {
			if strings.HasPrefix(part.text, ";") {
				return false
			}
			before = part.text
			continue
		}
		group := regex.Group{First: regex.First{Dot: true, Other: true}, AfterSlash: true} // a parameter of a template
		if s.sub.regex != nil {
			if expr == nil {
				expr = s.expression()
			}
			group = expr.Group(part.group)
		}
		mayOverlap := used[part.group] || len(used) > 0 && s.sub.regex != nil && s.sub.regex.nested
		if mayOverlap || mayCompleteDots(before, group) {
			return false
		}
		used[part.group], before = true, ""
	}
	return true
}

// mayCompleteDots reports whether a capture, written after the literal text before, can help to form
// the beginning of a segment such as "..;" that the request did not have.
func mayCompleteDots(before string, g regex.Group) bool {
	segment := before[strings.LastIndexByte(before, '/')+1:]
	switch {
	case !g.Other: // it is empty, or begins with a slash
		return false
	case strings.HasSuffix(before, "/"):
		return g.Dot && !g.AfterSlash
	}
	return segment == "" || escape.DotSegment(segment) != escape.NoDot
}
