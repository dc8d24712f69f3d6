// Package logtext makes text that a peer has sent safe for a log.
package logtext

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// MaxLength is the number of bytes at which a text is clipped.
const MaxLength = 1024

// Printable clips text, and escapes it as in a Go string if it could end a line or command a terminal.
func Printable(text string) string {
	text = text[:min(len(text), MaxLength)]
	plain := 0 // the length of the ordinary ASCII at its start, which is much quicker to skip by bytes
	for plain < len(text) && ' ' <= text[plain] && text[plain] <= '~' {
		plain++
	}
	if strings.ContainsFunc(text[plain:], func(c rune) bool { return !strconv.IsPrint(c) || c == utf8.RuneError }) {
		quoted := strconv.Quote(text)
		text = strings.ToValidUTF8(quoted[1:min(len(quoted)-1, 1+MaxLength)], "")
	}
	return text
}
