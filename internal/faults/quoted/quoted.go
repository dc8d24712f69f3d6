// Package quoted shows configured texts in messages, which must not grow with
// them.
package quoted

import (
	"fmt"
	"slices"
	"strconv"
	"unicode/utf8"
)

// Text quotes s. Of a longer one it quotes at most so many bytes, and dots follow.
func Text(s string, most int) string {
	if len(s) <= most {
		return strconv.Quote(s)
	}
	return strconv.Quote(Beginning(s, most)) + "..."
}

// Append is strconv.AppendQuote for a loop. That function enlarges a full buffer by only the length of s, so
// appending many texts takes quadratic time.
func Append(b []byte, s string) []byte {
	return strconv.AppendQuote(slices.Grow(b, len(s)), s)
}

// FirstCharacter quotes the character with which s begins. One beyond ASCII also gets its code point, as
// in U+2011 '‑', because it may look like another or like nothing. A byte that is not UTF-8 is escaped.
func FirstCharacter(s string) string {
	r, size := utf8.DecodeRuneInString(s)
	switch {
	case r < utf8.RuneSelf:
		return strconv.QuoteRune(r)
	case size == 1:
		return fmt.Sprintf(`'\x%02x'`, s[0])
	}
	return fmt.Sprintf("%#U", r)
}

// Beginning returns at most so many bytes of s, and no part of a character.
func Beginning(s string, most int) string {
	if len(s) <= most {
		return s
	}
	for i := most - 1; i >= max(most-utf8.UTFMax, 0); i-- {
		if utf8.RuneStart(s[i]) {
			if _, n := utf8.DecodeRuneInString(s[i:]); i+n > most {
				most = i
			}
			break
		}
	}
	return s[:most]
}
