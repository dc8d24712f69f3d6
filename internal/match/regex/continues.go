package regex

// Expressions that only go on where another one ends.

import "strings"

// Continues reports whether the text of later is that of earlier, apart from a final .*, with more behind it
// that only narrows it. Then earlier matches every path that later does. Both have to be valid.
func Continues(later, earlier string) bool {
	stem := Stem(earlier)
	return strings.HasPrefix(later, stem) && !endsInEscape(stem) && isSequenceAt(earlier, len(stem)) && isSequenceAt(later, len(stem))
}

// Stem returns what the expressions that continue text begin with. That is text without a final .*, which
// may be in a group and before a $ or \z, and matches the rest of any path.
func Stem(text string) string {
	open := strings.TrimSuffix(strings.TrimSuffix(text, theEnd), "$")
	for _, rest := range []string{".*", "(.*)", "(.*?)", "(?:.*)"} {
		if stem, ok := strings.CutSuffix(open, rest); ok {
			return stem
		}
	}
	named, hasName := strings.CutSuffix(open, ">.*)")
	opening, name, hasBracket := strings.CutLast(named, "<")
	if hasName && hasBracket && LeadingName(name) == name {
		if stem, ok := strings.CutSuffix(strings.TrimSuffix(opening, "P"), "(?"); ok {
			return stem
		}
	}
	return text
}

// endsInEscape reports whether a further digit could join the end of text, as in %c or the octal \01. A
// complete %c3 matches both cases, but %c does not.
func endsInEscape(text string) bool {
	withoutDigits := strings.TrimRight(text[max(len(text)-3, 0):], "01234567")
	isOctal := strings.HasSuffix(withoutDigits, `\`) && !strings.HasSuffix(text, `\`)
	return isOctal || endsInsideEscape(text)
}

// isSequenceAt reports whether text means its part before an offset, followed by its part behind that.
func isSequenceAt(text string, offset int) bool {
	for at, token := range tokens(text) {
		if at < offset && offset < at+len(token) {
			return false
		}
	}
	_, isComplete := outline(text[:offset])
	return isComplete && !HasAlternatives(text) && !mayBeginWithQuantifier(text[offset:])
}
