package rewrite

// What Input.Strict refuses.

import (
	"math/bits"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/escape"
)

// checkStrict applies Input.Strict to a path whose escapes are valid.
func checkStrict(path string) error {
	for i := 0; i < len(path); {
		if escape.Class[path[i]]&escape.Path != 0 {
			i++
			continue
		}
		c, width := escape.OctetAt(path, i)
		i += width
		isSeparator := c == '/' || c == '\\'
		isControl := c < ' ' || c == 0x7F
		if isSeparator || isControl {
			return ErrPath
		}
		if c < utf8.RuneSelf {
			continue
		}
		// The first octet of a character begins with as many ones as the character has octets.
		octets, size := [utf8.UTFMax]byte{c}, bits.LeadingZeros8(^c)
		for n := 1; n < min(size, len(octets)) && i < len(path); n++ {
			octets[n], width = escape.OctetAt(path, i)
			i += width
		}
		if _, n := utf8.DecodeRune(octets[:]); n == 1 { // which is how it reports invalid UTF-8
			return ErrPath
		}
	}
	if escape.CountParameterDots(path).Any() {
		return ErrDotSegment
	}
	return nil
}
