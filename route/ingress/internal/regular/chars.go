package regular

import (
	"math/bits"
	"regexp/syntax"
	"unicode/utf8"
)

// The alphabet is ASCII and three more characters: the two that (?i) takes for k and s,
// and one that stands for all the others.
var beyondASCII = [...]rune{'é', '\u212A', '\u017F'}

const alphabetSize = byte(utf8.RuneSelf + len(beyondASCII))

func runeOf(c byte) rune {
	if c < utf8.RuneSelf {
		return rune(c)
	}
	return beyondASCII[c-utf8.RuneSelf]
}

// A charSet has one bit for each character of the alphabet.
type charSet [3]uint64

var (
	anyChar   = charsWhere(func(rune) bool { return true })
	wordChars = charsWhere(syntax.IsWordChar)
	upperCase = between('A', 'Z')

	// favorites orders the characters of examples.
	favorites = [...]charSet{
		between('x', 'z'), between('a', 'w'), between('1', '9'),
		only('/'), only('-'), wordChars, only('.'),
		between('!', '~'), anyChar,
	}
)

func only(c byte) (s charSet) {
	s[c/64] = 1 << (c % 64)
	return s
}

func between(lo, hi rune) charSet { return charsWhere(func(r rune) bool { return lo <= r && r <= hi }) }

func charsWhere(ok func(rune) bool) (s charSet) {
	for c := range alphabetSize {
		if ok(runeOf(c)) {
			s[c/64] |= 1 << (c % 64)
		}
	}
	return s
}

func (s charSet) has(c byte) bool       { return s[c/64]&(1<<(c%64)) != 0 }
func (s charSet) isEmpty() bool         { return s[0]|s[1]|s[2] == 0 }
func (s charSet) and(t charSet) charSet { return charSet{s[0] & t[0], s[1] & t[1], s[2] & t[2]} }
func (s charSet) or(t charSet) charSet  { return charSet{s[0] | t[0], s[1] | t[1], s[2] | t[2]} }
func (s charSet) without(t charSet) charSet {
	return charSet{s[0] &^ t[0], s[1] &^ t[1], s[2] &^ t[2]}
}

// upperOfLower returns the upper-case forms of the lower-case letters of s.
func (s charSet) upperOfLower() charSet { return charSet{1: s[1] >> ('a' - 'A')}.and(upperCase) }

// pick returns the most readable character of s, which must not be empty.
func (s charSet) pick() byte {
	for i := range favorites {
		for word, favorite := range &favorites[i] {
			if both := s[word] & favorite; both != 0 {
				return byte(64*word + bits.TrailingZeros64(both))
			}
		}
	}
	return 0
}
