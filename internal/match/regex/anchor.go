package regex

// Converting between the ways in which systems anchor an expression. The expression of a route.Pattern has to
// begin with a slash, and matches a prefix of the path. Some other systems require a match of the whole path.
//
//	whole match  route.Pattern
//	/a           /a\z
//	/a.*         /a
//	/a|/b        /{0}(?:/a|/b)\z
//
// FromWholeMatch turns the first column into the second, and ToWholeMatch does the reverse. Both undo what the
// other has added where they can, so that an expression does not grow on a round trip.

import "strings"

const (
	anything = ".*"
	theEnd   = `\z`
	noSlash  = "/{0}" // matches the empty text, but lets a pattern begin with a slash
)

// FromWholeMatch returns the expression of a route.Pattern for the paths that re matches from their beginning
// to their end. re must be valid.
func FromWholeMatch(re string) string {
	if before, ok := strings.CutSuffix(re, anything); ok && isSimple(before) {
		return before
	}
	if inner, ok := unwrap(re, "", anything); ok { // (?:inner).*, as ToWholeMatch writes it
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

// ToWholeMatch converts the expression of any route.Pattern into one that has to match the whole path.
// Converting the result back with FromWholeMatch gives re, or an expression that matches the same paths.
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

// FromPrefixMatch returns the expression of a route.Pattern for the paths that begin with a match of re, which
// must be valid. Only the spelling changes: ^/a becomes /a, and .*x becomes /{0}(?:.*x).
func FromPrefixMatch(re string) string {
	re = TrimCaret(re)
	if strings.HasPrefix(re, "/") {
		return re
	}
	return noSlash + Enclose(re)
}

// Anchor returns re with a ^ that applies to all of its alternatives: /a|/b becomes ^(?:/a|/b).
func Anchor(re string) string {
	if HasAlternatives(re) {
		return "^" + Enclose(re)
	}
	return "^" + TrimCaret(re)
}

// TrimCaret removes a ^ from the beginning of re. It keeps one that has a quantifier, as in ^?/a, because
// the quantifier would be left with nothing to repeat.
func TrimCaret(re string) string {
	for at, token := range tokens(re) {
		if at == len("^") && isQuantifier(token) {
			return re
		}
		if at > 0 {
			break
		}
	}
	return strings.TrimPrefix(re, "^")
}

// Fold makes re, which begins with a slash, ignore case. The flag goes behind that slash and any quantifier
// of it, so that the result still begins with a slash: /a becomes /(?i)a.
func Fold(re string) string {
	for at, token := range tokens(re) {
		if at > 0 && !isQuantifier(token) {
			return re[:at] + "(?i)" + re[at:]
		}
	}
	return re + "(?i)"
}

// Enclose returns re in a group that does not capture. It ends an open \Q, which would quote the parenthesis.
func Enclose(re string) string {
	for _, token := range tokens(re) {
		if strings.HasPrefix(token, `\Q`) && !strings.HasSuffix(token, `\E`) {
			return "(?:" + re + `\E)`
		}
	}
	return "(?:" + re + ")"
}

// isSimple reports whether re begins with a slash, and can be continued without being enclosed in a group.
// That is not so for /a|/b, where an appended \z would apply only to /b.
func isSimple(re string) bool {
	alternatives, complete := outline(re) // complete: no group or escape is cut in two
	return complete && !alternatives && strings.HasPrefix(re, "/") && !strings.Contains(re, `\Q`)
}

// unwrap returns inner if re is before + "(?:" + inner + ")" + after, and those parentheses belong together.
func unwrap(re, before, after string) (string, bool) {
	inner, begins := strings.CutPrefix(re, before+"(?:")
	inner, ends := strings.CutSuffix(inner, ")"+after)
	_, complete := outline(inner)
	return inner, begins && ends && complete
}
