package analysis

import (
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/match/regex"
)

// This file tells by their outlines which rules or routes can match the same path.
//
// An outline is a simple pattern for a set of paths: literal text with the marks
// inspect.AnySegment, for one whole segment, and inspect.AnyRest, for any text at the end. The
// marks are control bytes, which comments here write as {x} and *. Outlines are compared without
// automata, and may stand for more paths than their rule matches: a rule for ^/old/\d+ can have the
// outline /old/*.

// outlinesOf returns outlines of all the paths that a step can match.
func outlinesOf(s *inspect.Step) (outlines []string) {
	if s.Paths == nil {
		return []string{inspect.AnyRest}
	}
	for _, sub := range s.Paths {
		outlines = append(outlines, sub.Outlines...)
	}
	return outlines
}

// caselessOutlinesOf is like outlinesOf, but the outlines are in lower case and stand for their
// paths in any letter case. They can be compared only with others in lower case.
func caselessOutlinesOf(s *inspect.Step) (outlines []string) {
	if s.Paths == nil {
		return []string{inspect.AnyRest}
	}
	for _, sub := range s.Paths {
		outlines = append(outlines, sub.Caseless...)
		if sub.Caseless != nil {
			continue
		}
		for _, outline := range sub.Outlines {
			outlines = append(outlines, strings.ToLower(outline))
		}
	}
	return outlines
}

// exampleOutline returns an outline of some paths that a substitution matches, with as much
// literal text as is known.
func exampleOutline(sub inspect.Substitution) string {
	if sub.Caseless != nil && strings.TrimPrefix(sub.Outlines[0], "/") == inspect.AnyRest {
		return sub.Caseless[0]
	}
	return sub.Outlines[0]
}

func hasMarks(outline string) bool {
	return strings.ContainsAny(outline, inspect.AnySegment+inspect.AnyRest)
}

// outlinesOverlap reports whether two outlines may have a path in common.
func outlinesOverlap(a, b string) bool {
	for {
		if strings.HasPrefix(b, inspect.AnySegment) {
			a, b = b, a
		}
		switch {
		case a == inspect.AnyRest || b == inspect.AnyRest:
			return true
		case a == "" || b == "":
			return a == b
		case a[:1] == inspect.AnySegment:
			segment, rest := cutSegment(b)
			if segment == "" || strings.HasSuffix(segment, inspect.AnyRest) {
				return segment != ""
			}
			a, b = a[1:], rest
		case a[0] != b[0]:
			return false
		default:
			a, b = a[1:], b[1:]
		}
	}
}

// cutSegment splits an outline before its first slash.
func cutSegment(outline string) (segment, rest string) {
	if end := strings.IndexByte(outline, '/'); end >= 0 {
		return outline[:end], outline[end:]
	}
	return outline, ""
}

// outlineCovers reports whether every path that fits outline also fits wider. outline may be a
// plain path.
func outlineCovers(wider, outline string) bool {
	for {
		text, _, hasSegment := strings.Cut(wider, inspect.AnySegment)
		if !hasSegment {
			beginning, isOpen := strings.CutSuffix(wider, inspect.AnyRest)
			return outline == wider || isOpen && strings.HasPrefix(outline, beginning)
		}
		rest, ok := strings.CutPrefix(outline, text)
		segment, rest := cutSegment(rest)
		if !ok || segment == "" || strings.HasSuffix(segment, inspect.AnyRest) {
			return false
		}
		wider, outline = wider[len(text)+len(inspect.AnySegment):], rest
	}
}

// isWider reports whether outline is more general than other, which overlaps it, at the first place
// where they differ. So /{x}/b is wider than /a/{x}, although neither covers the other.
func isWider(outline, other string) bool {
	at := 0
	for at < min(len(outline), len(other)) && outline[at] == other[at] {
		at++
	}
	return outline[at:] == inspect.AnyRest && other[at:] != inspect.AnyRest ||
		strings.HasPrefix(outline[at:], inspect.AnySegment) && other[at:] != inspect.AnyRest
}

// fillOutline returns a path of an outline, with a segment and a rest in place of its marks.
func fillOutline(outline, segment, rest string) string {
	path := strings.ReplaceAll(strings.Replace(outline, inspect.AnyRest, rest, 1), inspect.AnySegment, segment)
	return "/" + strings.TrimPrefix(path, "/")
}

// outlineExpression returns an expression for the paths of an outline.
func outlineExpression(outline string) string {
	expr := strings.ReplaceAll(regex.QuotePath(outline), inspect.AnySegment, "[^/]+")
	if beginning, isOpen := strings.CutSuffix(expr, inspect.AnyRest); isOpen {
		return "^" + beginning
	}
	return "^" + expr + "$"
}
