package rewrite

// Patterns that are equivalent to a prefix action, which is faster and
// reversible.

import (
	"strings"

	"github.com/readdress/readdress/internal/regex"
)

// reduceToPrefix turns s into a prefix action if the expression and template are
// equivalent to one, and reports whether it did. For a literal p, the forms are:
//
//	^/p(/|$)(.*)  /$2   TrimPathPrefix(/p)
//	^/p(/.*)?$    $1    TrimPathPrefix(/p)
//	^/p/?(.*)     /$1   TrimPathText(/p)
//	^/p(.*)$      /$1   TrimPathText(/p), with a slash put before every rest
//	^/p/(.*)$     /$1   TrimPathPrefix(/p), only where a slash follows
//
// A $ after (.*) is optional, and (?i) makes the prefix ignore case. Each form
// matches the whole path at once, so RewritePath and ReplacePathRegex behave
// alike.
func reduceToPrefix(s *step, expr *regex.Expr, t template) bool {
	shape, ok := expr.Shape()
	if !ok || t.hasQuery || !shape.Anchored || shape.Rest == 0 || shape.Prefix == "/" || !regex.IsPlainPath(shape.Prefix) {
		return false
	}
	if shape.Rest != shape.Slash+1 || (shape.Slash == 1) != (shape.Tail == regex.SegmentTail) || shape.Slash > 1 {
		return false // it has other groups than the idioms
	}
	prefix, slash := strings.CutSuffix(shape.Prefix, "/")
	switch {
	case shape.Tail == regex.SubpathTail && shape.End && t.is("", shape.Rest):
		s.op = OpTrimPathPrefix
	case shape.Tail == regex.SubpathTail || !t.is("/", shape.Rest):
		return false
	case shape.Tail == regex.SegmentTail:
		s.op = OpTrimPathPrefix
	case shape.Tail == regex.OptionalSlashTail:
		s.op = OpTrimPathText
	case slash:
		s.op, s.slash = OpTrimPathPrefix, needsSlash
	default:
		s.op, s.slash = OpTrimPathText, putSlash
	}
	if shape.Fold {
		prefix = strings.ToLower(prefix)
	}
	s.match, s.args, s.fold = []string{prefix}, []string{""}, shape.Fold
	return true
}

// reduceTemplatesToPrefix is like reduceToPrefix for path templates of the form
// /p/{rest...} and /q/{rest}.
func reduceTemplatesToPrefix(s *step, from *pathPattern, to template) bool {
	with := to.path[0].text
	if from.rest != 1 || to.hasQuery || !to.is(with, 1) || !strings.HasSuffix(with, "/") {
		return false
	}
	s.op, s.slash = OpReplacePathPrefix, needsSlash
	s.match, s.args = []string{canonicalPrefix(from.parts[0].text)}, []string{strings.TrimSuffix(with, "/")}
	return true
}

// is reports whether the template is text followed by one capture.
func (t *template) is(text string, group int) bool {
	parts := t.path
	if text != "" {
		if len(parts) == 0 || parts[0].group != 0 || parts[0].text != text {
			return false
		}
		parts = parts[1:]
	}
	return len(parts) == 1 && parts[0].group == group
}
