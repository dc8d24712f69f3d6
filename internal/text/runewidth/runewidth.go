// Package runewidth says how many columns of a terminal a character takes.
package runewidth

import (
	"unicode"

	"golang.org/x/text/width"
)

// Of returns the width of a printable character: 0 for combining marks, 2 for wide
// East Asian characters and emoji, and otherwise 1.
func Of(r rune) int {
	switch {
	case r < firstMark:
		return 1
	case unicode.In(r, unicode.Mn, unicode.Me):
		return 0
	}
	switch width.LookupRune(r).Kind() {
	case width.EastAsianWide, width.EastAsianFullwidth:
		return 2
	}
	return 1
}

// firstMark is the first combining mark. No character before it is wide.
const firstMark = '\u0300'
