package sheet

// This file finds the encoding of the text.

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// inUTF8 returns the text without its byte-order mark. It does not guess an encoding that has no such mark.
func inUTF8(data []byte) ([]byte, error) {
	switch {
	case bytes.HasPrefix(data, []byte{0xFF, 0xFE}):
		return fromUTF16(data[2:], binary.LittleEndian)
	case bytes.HasPrefix(data, []byte{0xFE, 0xFF}):
		return fromUTF16(data[2:], binary.BigEndian)
	case !utf8.Valid(data), slices.Contains(data[:min(2, len(data))], 0): // UTF-16 without its mark can be valid UTF-8
		return nil, errors.New("the text is not UTF-8: save it as CSV UTF-8")
	}
	return bytes.TrimPrefix(data, []byte("\uFEFF")), nil
}

// isUTF16 is for data that inUTF8 has accepted, in which only a byte-order mark has these bytes.
func isUTF16(data []byte) bool { return len(data) > 0 && data[0] >= 0xFE }

// singleByteCRLF is what UTF-16 makes of the two bytes CR and LF. It is no character.
const singleByteCRLF = '\u0A0D'

func fromUTF16(data []byte, order binary.ByteOrder) ([]byte, error) {
	units := make([]uint16, len(data)/2)
	for i := range units {
		units[i] = order.Uint16(data[2*i:])
	}
	text := utf16.Decode(units)
	switch end := slices.Index(text, singleByteCRLF); {
	case slices.Contains(units, 0): // as in UTF-32, whose mark begins in the same way
		return nil, errors.New("the text is neither UTF-8 nor UTF-16: save it as CSV UTF-8")
	case end >= 0 && !addsOnlyLineEnds(text, end):
		return nil, errTwoEncodings(1 + strings.Count(string(text[:end]), "\n"))
	case len(data)%2 != 0, !slices.Equal(utf16.Encode(text), units):
		return nil, errors.New("the text is UTF-16, but has half of a character: " +
			"check that the file is complete and has no rows in another encoding, and save it again")
	}
	return []byte(string(text)), nil
}

// addsOnlyLineEnds reports whether no row can be lost at the first singleByteCRLF, because only line ends
// have been appended. That is sure if the unit before it has a byte below a tab, which no row has.
func addsOnlyLineEnds(text []rune, first int) bool {
	followsUTF16 := first > 0 && text[first-1]>>8 < '\t'
	return followsUTF16 && strings.Trim(string(text[first:]), string(singleByteCRLF)) == ""
}

func errTwoEncodings(line int) error {
	return fmt.Errorf("line %d: the text is UTF-16, but changes to another encoding in this line, as when a script appends rows: "+
		"remove what was appended, save the file as CSV UTF-8, and add those rows again", line)
}
