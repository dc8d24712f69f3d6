package annotation

// The JSON of an annotation, with the offset of each byte in its value.

import (
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/jsonread"
)

// maxDepth is how deep lists and objects may nest, the list of items included.
const maxDepth = 8

// A reader reads JSON (RFC 8259) one token after the other and knows where
// each byte of it is in the annotation's value. Its methods return false after
// a fault of syntax, which they report and after which the text cannot be read
// any further.
type reader struct {
	jsonread.Scanner
	at []int   // of text out of a JSON string: where its bytes and its end are in the value
	p  *parser // to whom faults are reported
}

// offset returns where in the value the byte of the text at pos is.
func (r *reader) offset(pos int) int {
	if r.at == nil {
		return pos
	}
	return r.at[pos]
}

// reader returns a reader of text that is inside depth lists and objects.
func (p *parser) reader(text string, depth int) reader {
	return reader{Scanner: jsonread.Scanner{Text: text, Depth: depth, MaxDepth: maxDepth}, p: p}
}

// ended reports whether the string that was just read seems to end where it was
// meant to. If not, the fault of syntax that comes next explains what is odd
// about it.
func (r *reader) ended() bool {
	if r.Pos < len(r.Text) && strings.IndexByte(" \n\t\r,]}:\"", r.Text[r.Pos]) < 0 {
		return false
	}
	c := r.Peek()
	return c == ',' || c == ']' || c == '}' || !r.opensBracket()
}

// opensBracket reports whether the string read last ends in an opening
// bracket, so that the quote behind it was likely not meant to end it.
func (r *reader) opensBracket() bool {
	inside := strings.TrimRight(r.Text[:r.Last.End()-1], " ")
	return strings.HasSuffix(inside, "{") || strings.HasSuffix(inside, "[")
}

// list reads a list; each reads the element that begins at Pos.
func (r *reader) list(each func(i int) bool) bool {
	return r.List(func(i int) bool { return !r.p.full() && each(i) }) || r.explain()
}

// object reads an object; each reads the value of a name, which begins at Pos.
func (r *reader) object(each func(name str) bool) bool {
	return r.Object(func(name jsonread.Value) bool { return !r.p.full() && each(newStr(name)) }) || r.explain()
}

// skip reads a value of any kind.
func (r *reader) skip() bool { return r.Skip() || r.explain() }

// string reads the string that begins at Pos.
func (r *reader) string() (str, bool) {
	if !r.skip() {
		return str{}, false
	}
	return newStr(r.Last), true
}

// A str is a JSON string.
type str struct {
	jsonread.Value
	text string // decoded
	bad  int    // position of the first character that is not allowed, or -1
	why  string // the reason it is not allowed
}

func newStr(v jsonread.Value) str {
	if isPlainASCII(v.Raw) {
		return str{Value: v, text: v.Raw[1 : len(v.Raw)-1], bad: -1}
	}
	for at, c := range v.Runes() {
		why := notText(c)
		if c == jsonread.Invalid {
			why = "byte " + strconv.Quote(v.Raw[at-v.Offset:][:1]) + " is not UTF-8: write the text in UTF-8"
		}
		if why != "" {
			return str{v, v.Text(), at, why}
		}
	}
	return str{Value: v, text: v.Text(), bad: -1}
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
func (s str) closingQuote() int { return s.End() - 1 }

// notText says why a character may not be in a string; "" if it may. U+2028
// and U+2029 end a line where U+0085 does, and a reader of lines must not see
// more of them than we do.
func notText(c rune) string {
	switch {
	case 0xD800 <= c && c <= 0xDFFF:
		return "half of a surrogate pair: write both, or the character itself"
	case c < ' ' || c == 0x7F || c == 0x85 || c == 0x2028 || c == 0x2029:
		return "control character " + strconv.QuoteRune(c) + ": remove it"
	}
	return ""
}

// locate returns where in the value byte i of s.text is; i may be len(s.text).
func (r *reader) locate(s str, i int) int { return r.offset(s.Locate(i)) }

// isNumber reports whether word is a JSON number.
func isNumber(word string) bool {
	return word != "" && jsonread.NumberLen(word) == len(word) && isDigit(word[len(word)-1])
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
