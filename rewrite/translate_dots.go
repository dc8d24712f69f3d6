package rewrite

// What a step can do to the segments such as "..;", for package analysis. Where it is not plain,
// the answer is the greater effect.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/regex"
)

// dotBytes are those of the spellings of a dot. A capture can end in the middle of %2e.
const dotBytes = ".%2eE"

func (s *step) dotEffect() inspect.DotEffect {
	isTextPrefix := s.op == OpTrimPathText || s.op == OpReplacePathText
	switch {
	case isTextPrefix && s.restMayCompleteDots(), s.sub != nil && !s.sub.copiesWholeSegments():
		return inspect.AddsDots
	case isTextPrefix, s.op == OpSetPath, s.op == OpStripPathSegments, s.op == OpHostFromPathPrefix, s.sub != nil:
		return inspect.MovesDots
	case s.maySpell(), s.bySegment() && strings.Contains(strings.Join(s.match, ""), ";"):
		return inspect.MovesDots
	case s.bySegment(), s.op == OpAddPathPrefix, s.op == OpLowerPath, s.touches()&PathChanged == 0:
		return inspect.KeepsDots
	}
	return inspect.AddsDots
}

// anyCapture describes a part of the path that can begin with any byte.
func anyCapture(afterSlash bool) regex.Group {
	return regex.Group{First: regex.First{Dot: true, Other: true}, AfterSlash: afterSlash}
}

// restMayCompleteDots is mayCompleteDots for what follows a text prefix.
func (s *step) restMayCompleteDots() bool {
	for _, prefix := range s.match {
		if mayCompleteDots(cmp.Or(s.with(), "/"), anyCapture(strings.HasSuffix(prefix, "/"))) {
			return true
		}
	}
	return false
}

// copiesWholeSegments reports whether each segment such as "..;" in the result of a pattern is
// spelled out, or is the only copy of one in the request.
func (sub *substitution) copiesWholeSegments() bool {
	// Most rules of a long list have no capture, and parsing takes long.
	var expr *regex.Expr
	hasCapture := slices.ContainsFunc(sub.template.path, func(p templatePart) bool { return p.Group > 0 })
	if sub.regex != nil && (hasCapture || sub.replacesAll()) {
		expr, _ = regex.Parse(sub.regex.source) // unlike the rule's argument, it has a group for $0
	}
	before := "/" // the literal text before the current part, or "" after text of the request
	if sub.replacesAll() {
		before = ""
	}
	used := map[int]bool{}
	for _, part := range sub.template.path {
		if part.Group == 0 {
			if strings.HasPrefix(strings.TrimLeft(part.Text, dotBytes), ";") {
				return false
			}
			before = part.Text
			continue
		}
		group := anyCapture(sub.from == nil || sub.from.beginsSegment(part.Group))
		if expr != nil {
			group = expr.Group(part.Group)
		}
		mayOverlap := used[part.Group] || len(used) > 0 && expr != nil && sub.regex.nested
		if mayOverlap || mayCompleteDots(before, group) {
			return false
		}
		used[part.Group], before = true, ""
	}
	keepsTail := sub.replacesAll() && !expr.EndAnchored()
	return !keepsTail || !mayCompleteDots(before, anyCapture(false))
}

// mayCompleteDots reports whether text of the request, written after the literal text before, can help
// to form the beginning of a segment such as "..;" that the request did not have.
func mayCompleteDots(before string, g regex.Group) bool {
	segment := before[strings.LastIndexByte(before, '/')+1:]
	switch {
	case !g.Other: // it is empty, or begins with a slash
		return false
	case strings.HasSuffix(before, "/"):
		return g.Dot && (!g.AfterSlash || g.Repeated)
	}
	return strings.Trim(segment, dotBytes) == ""
}
