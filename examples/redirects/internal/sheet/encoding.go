package sheet

import (
	"errors"
	"slices"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// inUTF8 returns the text of a file in UTF-8, or in UTF-16 with a byte-order mark, without that mark.
func inUTF8(data []byte) ([]byte, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	beginsWithNUL := slices.Contains(text[:min(2, len(text))], 0) // as UTF-32 does, and UTF-16 without its mark
	if err != nil || !utf8.Valid(text) || beginsWithNUL {
		return nil, errors.New("the text is not UTF-8: save it as CSV UTF-8")
	}
	return text, nil
}
