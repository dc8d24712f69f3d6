package rewrite

// What Input.Strict refuses.

import (
	"math/bits"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/escape"
)

// checkStrict applies Input.Strict to the characters of a path whose escapes are valid.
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
		if width > 1 && c < 0xF0 {
			if n := escapedCharacters(path[i-width:]); n > 0 {
				i += n - width
				continue
			}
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
	return nil
}

// escapedCharacters returns the length of the valid characters of two and three escapes with which path begins.
// Most scripts have only those, and their first digits tell nearly all about them. The escapes of path are valid.
func escapedCharacters(path string) (n int) {
	for isContinuation(path, n+3) && path[n] == '%' {
		high, low, next := escape.Unhex(path[n+1]), escape.Unhex(path[n+2]), escape.Unhex(path[n+4])
		isOverlongOrSurrogate := low == 0 && next < 0xA || low == 0xD && next >= 0xA
		switch {
		case high == 0xE && !isOverlongOrSurrogate && isContinuation(path, n+6):
			n += len("%E6%9D%B1")
		case high == 0xD, high == 0xC && low >= 2:
			n += len("%C3%A4")
		default:
			return n
		}
	}
	return n
}

// isContinuation reports whether path has one of the escapes from %80 to %BF at i.
func isContinuation(path string, i int) bool {
	return i+1 < len(path) && path[i] == '%' && escape.Unhex(path[i+1])&0xC == 0x8
}
