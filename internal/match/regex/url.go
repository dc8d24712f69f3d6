package regex

// An expression for a path as part of one for a whole URL.

import (
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
)

// InURL returns an expression with the same groups that matches the whole path of
// a URL if e matches anywhere in that path, and never reaches into the query. If
// group is not 0, one slash is kept out of the beginning of that capture. InURL
// fails if e has an assertion in the middle, or a literal "?" or "#".
func (e *Expr) InURL(group int) (expr string, ok bool) {
	var b strings.Builder
	if !e.caret {
		b.WriteString(`[^?#]*?`)
	}
	parts, end := e.parts, `[^?#]*`
	if n := len(parts); e.EndAnchored() {
		parts, end = parts[:n-1], ""
	}
	for _, re := range parts {
		if find(re, needsPathAlone) != nil {
			return "", false
		}
		if re.Op == syntax.OpCapture && re.Cap == group {
			b.WriteString("/?")
		}
		b.WriteString("(?:" + textOf(withoutQuery(re)) + ")")
	}
	return b.String() + end, true
}

// needsPathAlone reports whether re would mean something else in a URL.
func needsPathAlone(re *syntax.Regexp) bool {
	return isAssertion(re) || re.Op == syntax.OpLiteral && strings.ContainsAny(string(re.Rune), "?#")
}

// withoutQuery returns a copy of re in which no class matches "?" or "#".
func withoutQuery(re *syntax.Regexp) *syntax.Regexp {
	clone := *re
	if re.Op == syntax.OpAnyChar || re.Op == syntax.OpAnyCharNotNL {
		clone = syntax.Regexp{Op: syntax.OpCharClass, Rune: []rune{0, unicode.MaxRune}}
	}
	if clone.Op == syntax.OpCharClass {
		clone.Rune = without(without(clone.Rune, '#'), '?')
	}
	clone.Sub = nil
	for _, sub := range re.Sub {
		clone.Sub = append(clone.Sub, withoutQuery(sub))
	}
	return &clone
}

// without returns a class without r.
func without(class []rune, r rune) (out []rune) {
	for span := range slices.Chunk(class, 2) {
		if span[0] < r {
			out = append(out, span[0], min(span[1], r-1))
		}
		if span[1] > r {
			out = append(out, max(span[0], r+1), span[1])
		}
	}
	return out
}
