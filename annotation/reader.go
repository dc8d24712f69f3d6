package annotation

// This file reads JSON and tracks offsets in the annotation's value.

import (
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// maxDepth is how deep lists and objects may nest, the list of items included.
const maxDepth = 8

// A reader reads JSON (RFC 8259) token by token. Its text is either the value
// of an annotation, or embedded JSON: the decoded content of a string in that
// value. On a syntax error its methods record the error and return false, and
// the reader cannot continue.
type reader struct {
	jsonread.Scanner
	offsets []int   // for embedded JSON, the offset in the value of each byte and of the end
	p       *parser // receives the errors
}

// offset converts a position in r.Text to an offset in the annotation's value.
func (r *reader) offset(pos int) int {
	if r.offsets == nil {
		return pos
	}
	return r.offsets[pos]
}

// newReader returns a reader for text that is already nested depth levels deep.
func (p *parser) newReader(text string, depth int) reader {
	return reader{Text: text, Depth: depth, MaxDepth: maxDepth, p: p}
}

// stringEndedCleanly reports whether the closing quote of the last string looks
// intended, unlike the second quote of "{"name": 1}". If it does not, a syntax
// error follows, and errors about the string's content would only mislead.
func (r *reader) stringEndedCleanly() bool {
	if r.Pos < len(r.Text) && strings.IndexByte(" \n\t\r,]}:\"", r.Text[r.Pos]) < 0 {
		return false
	}
	c := r.Peek()
	return c == ',' || c == ']' || c == '}' || !r.stringEndsInBracket()
}

// stringEndsInBracket reports whether the last string ends in "{" or "[", which
// suggests embedded JSON whose quotes are not escaped.
func (r *reader) stringEndsInBracket() bool {
	inside := strings.TrimRight(r.Text[:r.Last.End()-1], " ")
	return strings.HasSuffix(inside, "{") || strings.HasSuffix(inside, "[")
}

// list reads a list. It calls each to read every element, which begins at Pos.
func (r *reader) list(each func(i int) bool) bool {
	return r.List(func(i int) bool { return !r.p.tooManyErrors() && each(i) }) || r.failScan()
}

// object reads an object. It calls each to read every value, which begins at
// Pos.
func (r *reader) object(each func(name jsonString) bool) bool {
	return r.Object(func(name jsonread.Value) bool { return !r.p.tooManyErrors() && each(newJSONString(name)) }) || r.failScan()
}

// skip reads a value of any kind.
func (r *reader) skip() bool { return r.Skip() || r.failScan() }

// string reads the string that begins at Pos.
func (r *reader) string() (jsonString, bool) {
	if !r.skip() {
		return jsonString{}, false
	}
	return newJSONString(r.Last), true
}

// A jsonString is a decoded JSON string with its position in the source.
type jsonString struct {
	jsonread.Value
	text      string
	badPos    int    // position of the first forbidden character, or -1
	badReason string // the error message for that character
}

func newJSONString(v jsonread.Value) jsonString {
	if isPlainASCII(v.Raw) {
		return jsonString{Value: v, text: v.Raw[1 : len(v.Raw)-1], badPos: -1}
	}
	for at, c := range v.Runes() {
		why := forbiddenReason(c)
		if c == jsonread.Invalid {
			why = "byte " + strconv.Quote(v.Raw[at-v.Offset:][:1]) + " is not UTF-8: write the text in UTF-8"
		}
		if why != "" {
			return jsonString{v, v.Text(), at, why}
		}
	}
	return jsonString{Value: v, text: v.Text(), badPos: -1}
}

// isPlainASCII reports whether a JSON string needs neither decoding nor checking.
func isPlainASCII(raw string) bool {
	for i := range len(raw) {
		if raw[i] == '\\' || raw[i] >= 0x7F {
			return false
		}
	}
	return true
}

// closingQuote returns the position of the quote that ends s.
func (s jsonString) closingQuote() int { return s.End() - 1 }

// forbiddenReason returns the error message for a character that strings must
// not contain, or "" if c is allowed. U+0085, U+2028 and U+2029 are forbidden
// because some programs treat them as line breaks.
func forbiddenReason(c rune) string {
	switch {
	case 0xD800 <= c && c <= 0xDFFF:
		return "half of a surrogate pair: write both, or the character itself"
	case c < ' ' || c == 0x7F || c == 0x85 || c == 0x2028 || c == 0x2029:
		return "control character " + strconv.QuoteRune(c) + ": remove it"
	}
	return ""
}

// locate returns the offset in the annotation's value of byte i of s.text. i
// may be len(s.text).
func (r *reader) locate(s jsonString, i int) int { return r.offset(s.Locate(i)) }

// isNumber reports whether word is a JSON number.
func isNumber(word string) bool {
	return word != "" && jsonread.NumberLen(word) == len(word) && isDigit(word[len(word)-1])
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
