package rewrite

// Patterns that are equivalent to a prefix action, which is faster and
// reversible.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
)

// reduceToPrefix turns s into a prefix action if the expression and template are
// equivalent to one, and reports whether it did. For literal paths /p and /q, either of
// which may be empty, the forms are:
//
//	^/p(/|$)(.*)  /q$1$2  ReplacePathPrefix(/p, /q)
//	^/p(/.*)?$    /q$1    the same
//	^/p(/|$)(.*)  /q/$2   the same, but /p itself becomes /q/
//	^/p/(.*)      /q/$1   the same, only where a slash follows /p
//	^/p(/.*)      /q$1    the same, only where a slash follows /p
//	^(.*)         /q$1    the same with an empty /p, which puts /q before every path
//	^/p/?(.*)     /$1     TrimPathText(/p)
//	^/p(.*)       $1      TrimPathText(/p)
//
// A $ after (.*) is optional, and (?i) makes the prefix ignore case. ReplacePathRegex
// keeps what follows the match, so it needs no (.*): ^/p/ and /q/ are a form too.
func reduceToPrefix(s *step, expr *regex.Expr, t template) bool {
	shape, ok := expr.Shape()
	if !ok {
		if shape, ok = expr.BeforeSubpath(); !ok {
			return false
		}
		shape.Tail = mandatorySubpath
	}
	with, groups, ok := t.textThenCaptures()
	// Without ^, a match begins at the start of the path only if it needs no more than a slash.
	anchored := shape.Anchored || len(shape.Prefix) <= 1 && shape.Rest > 0
	if !ok || !anchored || !isLiteralPrefix(shape.Prefix) {
		return false
	}
	if with != "" && checkPath(with) != nil {
		return false
	}
	if s.op == OpReplacePathRegex && !shape.End && (shape.Tail == regex.NoTail || shape.Tail == regex.BoundaryTail) {
		const unmatched = -1 // stands for a group around the text after the match
		shape.Rest, groups = unmatched, append(groups, unmatched)
		if shape.Tail == regex.NoTail {
			shape.Tail = regex.AnyTail
		} else {
			shape.Tail = regex.SegmentTail
		}
	}
	op, slash, ok := prefixForm(shape, with, groups)
	if !ok {
		return false
	}
	prefix := strings.TrimSuffix(shape.Prefix, "/")
	if shape.Fold {
		prefix = regex.Folded(prefix)
	}
	if with == "/" || slash == needsSlash {
		with = strings.TrimSuffix(with, "/")
	}
	if with != "" && with[0] != '/' {
		with = "/" + with
	}
	if with == "" && op == OpReplacePathPrefix {
		op = OpTrimPathPrefix
	}
	s.op, s.slash, s.match, s.args, s.fold = op, slash, []string{canonical(prefix)}, []string{with}, shape.Fold
	return true
}

// mandatorySubpath is the tail (/.*), which only this file tells apart.
const mandatorySubpath regex.Tail = -1

// prefixForm finds a row in the table of reduceToPrefix. The template is the text with,
// followed by the captures of groups.
func prefixForm(shape regex.Shape, with string, groups []int) (op Op, slash slashMode, ok bool) {
	onlyRest := slices.Equal(groups, []int{shape.Rest})
	matchesSlash, writesSlash := strings.HasSuffix(shape.Prefix, "/"), strings.HasSuffix(with, "/")
	switch shape.Tail {
	case regex.SegmentTail:
		copiesSlash := slices.Equal(groups, []int{shape.Slash, shape.Rest})
		return OpReplacePathPrefix, mergeSlash, writesSlash && onlyRest || !writesSlash && copiesSlash
	case regex.SubpathTail:
		return OpReplacePathPrefix, mergeSlash, shape.End && onlyRest && !writesSlash
	case mandatorySubpath:
		return OpReplacePathPrefix, needsSlash, onlyRest && !writesSlash
	case regex.OptionalSlashTail:
		if shape.Prefix == "" { // every path has the slash
			return OpReplacePathPrefix, needsSlash, onlyRest && writesSlash
		}
		return OpTrimPathText, mergeSlash, onlyRest && with == "/"
	case regex.AnyTail:
		if matchesSlash || shape.Prefix == "" {
			return OpReplacePathPrefix, needsSlash, onlyRest && writesSlash == matchesSlash
		}
		return OpTrimPathText, mergeSlash, onlyRest && with == ""
	}
	return 0, 0, false
}

// isLiteralPrefix reports whether text means the same to an expression and to a prefix
// action: it is empty, or a valid escaped path in which no unreserved character is escaped.
func isLiteralPrefix(text string) bool {
	return text == "" || text[0] == '/' && checkPath(text) == nil && escape.IsNormal(text) && len(escape.AppendPath(nil, text)) == len(text)
}

// reduceToLiteral turns an expression for exactly one path, such as ^/old\.html$, into a path
// template, which a long list can index. It reports whether it did.
func reduceToLiteral(s *step, expr *regex.Expr, t template) bool {
	shape, ok := expr.Shape()
	if !ok {
		return false
	}
	matchesOnePath := shape.Anchored && shape.End && shape.Tail == regex.NoTail && !shape.Fold
	isPlainPath := shape.Prefix != "" && isLiteralPrefix(shape.Prefix)
	if !matchesOnePath || !isPlainPath || expr.Groups() > 0 {
		return false
	}
	s.sub = &substitution{from: &pathPattern{parts: templateParts{{Text: canonical(shape.Prefix)}}}, template: t}
	return true
}

// prefixPatterns returns the path templates by which to reverse an expression that replaces a
// prefix, although no prefix action equals it: ^/p/(.+) does not match /p/, and ^/(p/.*) keeps the
// client's spelling of p. It returns nils for other expressions.
func prefixPatterns(expr *regex.Expr, t template) (from, to *pathPattern) {
	before, within, group := expr.Remainder()
	with, groups, ok := t.textThenCaptures()
	if !ok || !slices.Equal(groups, []int{group}) {
		return nil, nil
	}
	below := func(prefix string) *pathPattern {
		if !strings.HasSuffix(prefix, "/") || !isLiteralPrefix(prefix) {
			return nil
		}
		return &pathPattern{parts: templateParts{{Text: canonical(prefix)}, {Group: 1}}, groups: 1, rest: 1}
	}
	from, to = below(before+within), below(with+within)
	if from == nil || to == nil {
		return nil, nil
	}
	return from, to
}

// reduceTemplatesToPrefix is like reduceToPrefix for path templates of the form
// /p/{rest...} and /q/{rest}.
func reduceTemplatesToPrefix(s *step, from *pathPattern, to template) bool {
	with, groups, ok := to.textThenCaptures()
	if from.rest != 1 || !ok || !slices.Equal(groups, []int{1}) || !strings.HasSuffix(with, "/") {
		return false
	}
	s.op, s.slash = OpReplacePathPrefix, needsSlash
	s.match, s.args = []string{canonicalPrefix(from.parts[0].Text)}, []string{strings.TrimSuffix(with, "/")}
	return true
}

// textThenCaptures takes apart a template that has no query, and no text after a capture.
func (t *template) textThenCaptures() (text string, groups []int, ok bool) {
	for i, part := range t.path {
		switch {
		case part.Group > 0:
			groups = append(groups, part.Group)
		case i > 0:
			return "", nil, false
		default:
			text = part.Text
		}
	}
	return text, groups, !t.hasQuery
}
