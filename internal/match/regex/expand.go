package regex

// What the templates of Regexp.Expand need from an expression.

import (
	"regexp/syntax"
	"strings"
	"unicode"
)

// LeadingName returns the name that Regexp.Expand reads at the beginning of text, which follows a
// dollar sign: the longest run of letters, digits and underscores.
func LeadingName(text string) string {
	rest := strings.TrimLeftFunc(text, func(r rune) bool { return r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r) })
	return text[:len(text)-len(rest)]
}

// Captured returns e with a new first group around the whole match. It leaves a plain ^ and $ outside,
// where the other functions of this package look for them.
func (e *Expr) Captured() (*Expr, error) {
	body, before, after := e.text, "", ""
	if !HasAlternatives(body) {
		if e.caret && strings.HasPrefix(body, "^") {
			body, before = body[1:], "^"
		}
		if e.EndAnchored() && strings.HasSuffix(body, "$") {
			body, after = body[:len(body)-1], `\z`
		}
	}
	return e.cache.parse(before+"("+Enclose(body)+")"+after, syntax.Perl)
}

// MatchesOnce reports whether e plainly has at most one match in a text.
func (e *Expr) MatchesOnce() bool { return e.Anchored() || e.EndAnchored() }
