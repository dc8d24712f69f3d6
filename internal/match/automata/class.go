package automata

// Sets of bytes and of characters, and reading characters from a text.

import (
	"bytes"
	"math/bits"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

type input interface{ string | []byte }

// A byteSet has one bit for each byte.
type byteSet [4]uint64

const allBits = ^uint64(0)

var (
	allBytes  = byteSet{allBits, allBits, allBits, allBits}
	highBytes = byteSet{2: allBits, 3: allBits} // those outside ASCII
)

func (s *byteSet) has(c byte) bool { return s[c/64]&(1<<(c%64)) != 0 }

func (s byteSet) union(t byteSet) byteSet {
	return byteSet{s[0] | t[0], s[1] | t[1], s[2] | t[2], s[3] | t[3]}
}

func (s byteSet) overlaps(t byteSet) bool { return s[0]&t[0]|s[1]&t[1]|s[2]&t[2]|s[3]&t[3] != 0 }

func (s *byteSet) table() *[256]bool {
	var table [256]bool
	for i, word := range s {
		for ; word != 0; word &= word - 1 {
			table[64*i+bits.TrailingZeros64(word)] = true
		}
	}
	return &table
}

// A class is a set of characters. Most classes contain all characters outside
// ASCII or none of them, so that a run can be matched without decoding it.
type class struct {
	bytes byteSet      // the ASCII members, and highBytes if all other characters are members
	wide  *syntax.Inst // decides on characters outside ASCII, if only some are members
}

// newClass returns the class of the characters in ranges, which are sorted pairs
// of a first and a last character.
func newClass(ranges []rune) (c class) {
	for i := 0; i < len(ranges); i += 2 {
		lo, hi := ranges[i], ranges[i+1]
		for r := lo; r <= min(hi, unicode.MaxASCII); r = (r | 63) + 1 { // a word at a time
			c.bytes[r/64] |= (allBits << (r % 64)) & (allBits >> (63 - min(hi, r|63)%64))
		}
		if lo <= utf8.RuneSelf && hi == unicode.MaxRune {
			c.bytes = c.bytes.union(highBytes)
		} else if hi >= utf8.RuneSelf {
			c.wide = &syntax.Inst{Op: syntax.InstRune, Rune: ranges[i:]}
			break
		}
	}
	return c
}

// runeClass returns the class of one character, in all of its cases if fold is set.
func runeClass(r rune, fold bool) (c class) {
	if r < utf8.RuneSelf && !fold {
		c.bytes[r/64] = 1 << (r % 64)
		return c
	}
	ranges := []rune{r, r}
	for other := unicode.SimpleFold(r); fold && other != r; other = unicode.SimpleFold(other) {
		ranges = append(ranges, other, other)
	}
	slices.Sort(ranges)
	return newClass(ranges)
}

// alphabet returns a set that includes every byte of every member.
func (c *class) alphabet() byteSet {
	if c.wide != nil {
		return c.bytes.union(highBytes)
	}
	return c.bytes
}

func decode[T input](text T, pos int) (r rune, width int) {
	return utf8.DecodeRuneInString(string(text[pos:min(pos+utf8.UTFMax, len(text))]))
}

// insideRune reports whether pos is in the middle of a validly encoded character.
func insideRune[T input](text T, pos int) bool {
	for start := pos; start >= 0 && start > pos-utf8.UTFMax; start-- {
		if utf8.RuneStart(text[start]) {
			_, width := decode(text, start)
			return start < pos && pos < start+width
		}
	}
	return false
}

// lineLen returns the number of bytes before the first newline, or in all of text.
func lineLen[T input](text T) (n int) {
	switch text := any(text).(type) {
	case string:
		n = strings.IndexByte(text, '\n')
	case []byte:
		n = bytes.IndexByte(text, '\n')
	}
	if n < 0 {
		return len(text)
	}
	return n
}

// index returns the first position at which text may contain literal, or -1.
func index[T input](text T, literal string) int {
	if b, ok := any(text).([]byte); ok {
		return bytes.IndexByte(b, literal[0])
	}
	return strings.Index(string(text), literal)
}

// load64 returns the eight bytes at pos, which the compiler reads with one load.
func load64[T input](text T, pos int) uint64 {
	b := text[pos : pos+8]
	return uint64(b[0]) | uint64(b[1])<<8 | uint64(b[2])<<16 | uint64(b[3])<<24 |
		uint64(b[4])<<32 | uint64(b[5])<<40 | uint64(b[6])<<48 | uint64(b[7])<<56
}

func lower(c byte) byte {
	if c-'A' <= 'Z'-'A' {
		return c + 'a' - 'A'
	}
	return c
}

// lower64 is lower for eight bytes at once. Bytes outside ASCII keep their top bit.
func lower64(word uint64) uint64 {
	const ones, tops = 0x0101010101010101, 0x8080808080808080
	low := word &^ tops
	isUpper := (low + (0x80-'A')*ones) &^ (low + (0x7f-'Z')*ones) & tops
	return word | isUpper>>2
}
