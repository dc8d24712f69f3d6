package route

// Reading, searching and hashing text eight bytes at a time.

import (
	"math/bits"
	"strings"
)

// mix combines two words into a hash.
func mix(a, b uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	return hi ^ lo
}

func load64(s string, i int) uint64 {
	s = s[i : i+8]
	return uint64(s[0]) | uint64(s[1])<<8 | uint64(s[2])<<16 | uint64(s[3])<<24 |
		uint64(s[4])<<32 | uint64(s[5])<<40 | uint64(s[6])<<48 | uint64(s[7])<<56
}

func load32(s string, i int) uint32 {
	s = s[i : i+4]
	return uint32(s[0]) | uint32(s[1])<<8 | uint32(s[2])<<16 | uint32(s[3])<<24
}

// matchBytes returns a word that has the high bit set in each byte in which word
// equals c.
func matchBytes(word uint64, c byte) uint64 {
	const low = 0x7F7F7F7F7F7F7F7F
	word ^= uint64(c) * (low / 0x7F)
	return ^(word&low + low | word | low)
}

// hasEscape reports whether path contains "%". For typical lengths, testing words
// here is faster than calling strings.IndexByte.
func hasEscape(path string) bool {
	if len(path) < 8 || len(path) > 64 {
		return strings.IndexByte(path, '%') >= 0
	}
	const ones, highs, percents = 0x0101010101010101, 0x8080808080808080, '%' * 0x0101010101010101
	var found uint64
	for i := 0; i+8 < len(path); i += 8 {
		w := load64(path, i) ^ percents
		found |= (w - ones) &^ w
	}
	w := load64(path, len(path)-8) ^ percents
	return (found|(w-ones)&^w)&highs != 0
}
