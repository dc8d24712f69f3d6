package regex

import (
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Finding the pieces of an expression that match one character, together with the flags in force there.

// An atom is a piece of an expression that matches one character.
type atom struct {
	offset, width int    // in the expression
	text          string // the atom as an expression of its own
	depth         int    // the number of groups around it
	folds         bool   // (?i) is in force
	isQuoted      bool   // it stands between \Q and \E
}

var groupOpening = regexp.MustCompile(`^\((?:\?(?:P?<\w+>|([imsU]*)(?:-([imsU]*))?([:)])))?`)

// forEachAtom calls visit for those atoms of an expression that may match a wanted character. Letters, digits, dots,
// hyphens and slashes are never wanted. With fold, the expression is read as if it began with (?i). If it is invalid,
// only the atoms before its first fault are right.
func forEachAtom(text string, fold bool, isWanted func(rune) bool, visit func(atom)) {
	var room [8]bool
	folds := append(room[:0], fold) // for the expression and each open group
	for at, width := 0, 0; at < len(text); at += width {
		rest, innermost := text[at:], &folds[len(folds)-1]
		width = atomLen(rest)
		switch token := rest[:width]; {
		case strings.HasPrefix(rest, "(?:"):
			width, folds = len("(?:"), append(folds, *innermost)
		case strings.HasPrefix(rest, "(?"):
			m := groupOpening.FindStringSubmatch(rest)
			inside := (*innermost || strings.Contains(m[1], "i")) && !strings.Contains(m[2], "i")
			if width = len(m[0]); m[3] == ")" { // only flags, which hold up to the end of the enclosing group
				*innermost = inside
			} else {
				folds = append(folds, inside)
			}
		case token == "(":
			folds = append(folds, *innermost)
		case token == ")" && len(folds) > 1:
			folds = folds[:len(folds)-1]
		case strings.HasPrefix(token, `\Q`):
			for i, r := range strings.TrimSuffix(token[len(`\Q`):], `\E`) {
				if isWanted(r) {
					visit(atom{at + len(`\Q`) + i, utf8.RuneLen(r), regexp.QuoteMeta(string(r)), len(folds) - 1, *innermost, true})
				}
			}
		case mayBeWanted(token, isWanted):
			visit(atom{at, width, token, len(folds) - 1, *innermost, false})
		}
	}
}

// atomLen is tokenLen, but keeps the bytes of one character together, also in \x20 and \pL.
func atomLen(s string) int {
	return max(tokenLen(s), characterLen(s))
}

// mayBeWanted saves the tokens of ordinary expressions from being parsed once more.
func mayBeWanted(token string, isWanted func(rune) bool) bool {
	switch token {
	case "^", "$", "?", "|", `\.`, `\/`, `\-`, `\d`, `\w`, "[^/]", "[0-9]", "[a-z]":
		return false
	}
	return !isQuantifier(token) && (len(token) > 1 || isWanted(rune(token[0])))
}

// class returns the ranges of the characters that a matches without (?i), or nil for an assertion. With that
// flag, [a-z] would also have the Kelvin sign, which nobody means.
func (a atom) class() []rune {
	re, err := syntax.Parse(a.text, syntax.Perl)
	switch {
	case err != nil:
	case re.Op == syntax.OpCharClass:
		return re.Rune
	case re.Op == syntax.OpAnyChar:
		return []rune{0, unicode.MaxRune}
	case re.Op == syntax.OpAnyCharNotNL:
		return []rune{0, '\n' - 1, '\n' + 1, unicode.MaxRune}
	case re.Op == syntax.OpLiteral && folds(re): // the parser's form of [Ää]
		other := unicode.SimpleFold(re.Rune[0])
		return []rune{re.Rune[0], re.Rune[0], other, other}
	case re.Op == syntax.OpLiteral:
		return []rune{re.Rune[0], re.Rune[0]}
	}
	return nil
}
