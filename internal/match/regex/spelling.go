package regex

// The spelling in which a path is compared with the openings of expressions.

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/escape"
)

// A Room holds as much of a path as has to be compared with any Opening. It is meant for the stack.
type Room [MaxOpeningBytes + utf8.UTFMax]byte

// Spell returns the beginning of path as an expression sees it, with unreserved escapes decoded. The
// digits of other escapes become lower case, and with fold all letters become what Folded makes of
// them. It stops when it has at least limit bytes, which may be up to MaxOpeningBytes+1.
func (room *Room) Spell(path string, fold bool, limit int) []byte {
	plain := room.lowerPlainText(path[:min(len(path), limit)])
	if !fold {
		copy(room[:], path[:plain])
	}
	text := room[:plain]
	for i := plain; i < len(path) && len(text) < limit; {
		r, width := rune(path[i]), 1
		if r >= utf8.RuneSelf {
			r, width = utf8.DecodeRuneInString(path[i:])
		} else if c, ok := escape.Octet(path, i); ok && escape.IsUnreserved(c) {
			r, width = rune(c), 3
		}
		if fold || isLetterOfEscape(r, string(text[max(len(text)-2, 0):])) {
			r = foldRune(r)
		}
		text, i = utf8.AppendRune(text, r), i+width
	}
	return text
}

// lowerPlainText is the fast part of Spell. It stops at the first escape or byte outside ASCII, and
// returns its offset.
func (room *Room) lowerPlainText(path string) int {
	text := room[:len(path)]
	for i := range text {
		c := plainLowerCase[path[i]]
		if c == 0 {
			return i
		}
		text[i] = c
	}
	return len(text)
}

// plainLowerCase has 0 for the bytes that do not stand for themselves.
var plainLowerCase = func() (table [256]byte) {
	for r := range rune(utf8.RuneSelf) {
		table[r] = byte(foldRune(r))
	}
	table['%'] = 0
	return table
}()

// Folded returns the same text for all the spellings that (?i) takes as equal. ASCII letters become
// lower case, and so do the Kelvin sign and the long s.
func Folded(text string) string { return strings.Map(foldRune, text) }

func foldRune(r rune) rune {
	if r >= utf8.RuneSelf {
		r = lowestCase(r)
	}
	if 'A' <= r && r <= 'Z' {
		r += 'a' - 'A'
	}
	return r
}

// lowestCase returns the lowest code point that (?i) takes as equal to r.
func lowestCase(r rune) rune {
	lowest := r
	for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
		lowest = min(lowest, other)
	}
	return lowest
}

// isLetterOfEscape reports whether r is a letter that would be a digit of an escape after the text before.
func isLetterOfEscape(r rune, before string) bool {
	return '9' < r && r < utf8.RuneSelf && escape.IsHex(byte(r)) && endsInsideEscape(before)
}

// endsInsideEscape reports whether a digit of an escape would follow path.
func endsInsideEscape(path string) bool { return strings.Contains(path[max(len(path)-2, 0):], "%") }
