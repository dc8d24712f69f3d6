package pathtemplate

// What the readers of templates ask about one segment.

import (
	"iter"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// Pieces iterates over the parameters of s, each with the canonical text before it. It ends with the
// text after the last one, and the name "". It must not be called for a Rest.
func (s Segment) Pieces() iter.Seq2[string, string] {
	return func(yield func(text, name string) bool) {
		if s.Kind == Param {
			_ = yield("", s.Text) && yield("", "")
			return
		}
		for rest := s.Text; ; {
			text, after, hasParameter := strings.Cut(rest, "{")
			name, after, _ := strings.Cut(after, "}")
			if !yield(text, name) || !hasParameter {
				return
			}
			rest = after
		}
	}
}

// Fill returns s with the result of value in the place of each parameter. It must not be called for a Rest.
func (s Segment) Fill(value func() string) string {
	var filled strings.Builder
	for text, name := range s.Pieces() {
		filled.WriteString(text)
		if name != "" {
			filled.WriteString(value())
		}
	}
	return filled.String()
}

// Matches reports whether s matches a segment of a path, in any spelling.
func (s Segment) Matches(segment string) bool {
	switch s.Kind {
	case Rest:
		return true
	case Param:
		return segment != ""
	}
	text, form := CutText(s.Text)
	n, ok := escape.CutPrefix(segment, text, false)
	if s.Kind == Literal {
		return ok && n == len(segment)
	}
	return ok && Split(form, segment[n:], nil)
}

// CutText splits a segment before its first parameter, into its first text and a form for [Split].
func CutText(segment string) (text, form string) {
	text, _, _ = strings.Cut(segment, "{")
	return text, segment[len(text):]
}

// LastText returns the text after the last parameter of a segment.
func LastText(segment string) string {
	_, text := cutLastText(segment)
	return text
}

// Expression returns a regular expression for the paths that segments match, once their unreserved
// characters are decoded. It has no anchors and captures nothing. isOpen says that any text may follow
// the match, and otherwise none may. quote makes an expression of canonical text.
func Expression(segments []Segment, quote func(string) string) (expr string, isOpen bool) {
	var b strings.Builder
	for _, s := range segments {
		b.WriteByte('/')
		switch s.Kind {
		case Rest:
			isOpen = true
		case Param:
			b.WriteString("[^/]+")
		default:
			followsValue := false
			for text := range s.Pieces() {
				if followsValue {
					b.WriteString(ValueExpression(text))
				}
				b.WriteString(quote(text))
				followsValue = true
			}
		}
	}
	return b.String(), isOpen
}

// ValueExpression is like Expression, for one value in a Mixed segment that the given text follows. It
// prefers the longest value, as [Split] does.
func ValueExpression(following string) string {
	if following != "" && escape.IsHex(following[0]) { // the text could be the end of an escape
		return `(?:\.?\.?(?:[^/.%]|%[0-9A-Fa-f]{2})|\.\.\.)(?:[^/%]|%[0-9A-Fa-f]{2})*`
	}
	return `(?:\.?\.?[^/.]|\.\.\.)[^/]*`
}
