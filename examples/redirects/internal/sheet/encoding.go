package sheet

import (
	"bytes"
	"errors"
	"slices"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// inUTF8 returns the text of a file in UTF-8, or in UTF-16 with a byte-order mark, without that mark.
func inUTF8(data []byte) ([]byte, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	isDamaged := !utf8.Valid(data) && bytes.ContainsRune(text, utf8.RuneError) // also half of a character in UTF-16
	beginsWithNUL := slices.Contains(text[:min(2, len(text))], 0)              // as UTF-32 does, and UTF-16 without its mark
	if err != nil || isDamaged || beginsWithNUL {
		return nil, errors.New("the text is not UTF-8, or has a damaged character: check that the file is complete, and save it as CSV UTF-8")
	}
	return text, nil
}
