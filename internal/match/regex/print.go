package regex

// Printing an expression that has negated classes.

import (
	"regexp/syntax"
	"strings"
	"unicode"
)

// textOf returns the same text as re.String, which takes milliseconds for a class such as [^/], because
// it looks up the other cases of each member to choose its flags. The few runes that the class leaves
// out lead to the same flags, so textOf prints a class of those, and then negates it in the text.
func textOf(re *syntax.Regexp) string {
	return strings.ReplaceAll(withComplements(re).String(), `[\-\-`, "[^")
}

// withComplements returns a copy of re in which each negated class is replaced by the runes that it
// leaves out. Two hyphens in front mark such a class. Nothing else is printed like that, since a
// parsed class has no rune twice, and a hyphen is escaped only in a class.
func withComplements(re *syntax.Regexp) *syntax.Regexp {
	clone := *re
	clone.Sub = nil
	for _, sub := range re.Sub {
		clone.Sub = append(clone.Sub, withComplements(sub))
	}
	if isNegatedClass(re) {
		clone.Rune = []rune{'-', '-', '-', '-'}
		for i := 1; i+1 < len(re.Rune); i += 2 {
			clone.Rune = append(clone.Rune, re.Rune[i]+1, re.Rune[i+1]-1)
		}
	}
	return &clone
}

// isNegatedClass reports whether package syntax prints re as [^…].
func isNegatedClass(re *syntax.Regexp) bool {
	hasGap := re.Op == syntax.OpCharClass && len(re.Rune) > 2
	return hasGap && re.Rune[0] == 0 && re.Rune[len(re.Rune)-1] == unicode.MaxRune
}
