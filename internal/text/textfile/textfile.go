// Package textfile turns the bytes of a file into text.
package textfile

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode returns the text of a file in UTF-8, or in UTF-16 with a byte-order mark, without that mark.
// If the file is damaged or has another encoding, the result is not valid UTF-8, and the caller refuses it.
func Decode(data []byte) string {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), data) // it accepts any bytes
	if utf8.Valid(data) {
		return string(text)
	}
	return strings.ReplaceAll(string(text), "\uFFFD", "\xFF") // the decoder puts U+FFFD for half of a character
}
