package regex

// Converting between the ways in which systems anchor an expression. That of a
// route.Pattern begins with a slash and matches at the beginning of the path.

import "strings"

const (
	anything = ".*"
	theEnd   = `\z`
	noSlash  = "/{0}" // matches the empty text, but lets a pattern begin with a slash
)

// FromWholeMatch returns the expression by which a route.Pattern matches the paths that
// re, which compiles, matches from their beginning to their end.
func FromWholeMatch(re string) string {
	if before, ok := strings.CutSuffix(re, anything); ok && isSimple(before) {
		return before
	}
	if inner, ok := unwrap(re, "", anything); ok {
		if strings.HasPrefix(inner, "/") {
			return inner
		}
		return noSlash + Enclose(inner)
	}
	if isSimple(re) {
		return re + theEnd
	}
	return noSlash + Enclose(re) + theEnd
}

// ToWholeMatch is the inverse of FromWholeMatch, for any expression of a route.Pattern: FromWholeMatch
// makes of what it returns the same expression again, or one that matches the
// same.
func ToWholeMatch(re string) string {
	if inner, ok := unwrap(re, noSlash, theEnd); ok {
		return inner
	}
	if before, ok := strings.CutSuffix(re, theEnd); ok && isSimple(before) {
		return before
	}
	if inner, ok := unwrap(re, noSlash, ""); ok {
		return Enclose(inner) + anything
	}
	switch {
	case !isSimple(re):
		return Enclose(re) + anything
	case strings.HasSuffix(re, anything) && isSimple(strings.TrimSuffix(re, anything)):
		return re
	}
	return re + anything
}

// FromPrefixMatch returns the expression by which a route.Pattern matches the paths that
// begin with what re, which compiles, matches.
func FromPrefixMatch(re string) string {
	re = strings.TrimPrefix(re, "^")
	if strings.HasPrefix(re, "/") {
		return re
	}
	return noSlash + Enclose(re)
}

// Anchor returns re with a ^ that applies to all of its alternatives.
func Anchor(re string) string {
	if HasAlternatives(re) {
		return "^" + Enclose(re)
	}
	return "^" + strings.TrimPrefix(re, "^")
}

// Fold returns re, which begins with a slash, as a case-insensitive expression
// that still does.
func Fold(re string) string {
	for at, token := range tokens(re) {
		if at > 0 && !isQuantifier(token) {
			return re[:at] + "(?i)" + re[at:]
		}
	}
	return re + "(?i)"
}

// Enclose returns re in a group that does not capture. It ends an open \Q, which
// would quote the parenthesis.
func Enclose(re string) string {
	for _, token := range tokens(re) {
		if strings.HasPrefix(token, `\Q`) && !strings.HasSuffix(token, `\E`) {
			return "(?:" + re + `\E)`
		}
	}
	return "(?:" + re + ")"
}

// isSimple reports whether re begins with a slash and means the same with more
// after it.
func isSimple(re string) bool {
	alternatives, complete := outline(re)
	return complete && !alternatives && strings.HasPrefix(re, "/") && !strings.Contains(re, `\Q`)
}

// unwrap returns the content of the group that is all of re between before and
// after.
func unwrap(re, before, after string) (string, bool) {
	inner, begins := strings.CutPrefix(re, before+"(?:")
	inner, ends := strings.CutSuffix(inner, ")"+after)
	_, complete := outline(inner)
	return inner, begins && ends && complete
}
