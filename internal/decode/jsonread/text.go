package jsonread

// The characters of strings and their offsets.

import (
	"bytes"
	"errors"
	"iter"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/textfile"
)

// Invalid stands for a byte that is not UTF-8.
const Invalid rune = -1

// Text returns the contents of a string, or "" for any other value. As in
// encoding/json, invalid UTF-8 and unpaired surrogates become U+FFFD. The result
// may share memory with the text that v is part of.
func (v Value) Text() string {
	if v.Kind() != String {
		return ""
	}
	inside := v.Raw[1 : len(v.Raw)-1]
	if strings.IndexByte(inside, '\\') < 0 && utf8.ValidString(inside) {
		return inside
	}
	var b strings.Builder
	b.Grow(len(inside))
	for _, r := range v.Runes() {
		b.WriteRune(r)
	}
	return b.String()
}

// Runes yields the offset and value of each character of a string. Unlike Text,
// it yields unpaired surrogates as they are, and Invalid for invalid UTF-8.
func (v Value) Runes() iter.Seq2[int, rune] {
	return func(yield func(int, rune) bool) {
		for i := 1; i < len(v.Raw)-1; {
			r, size := rune(v.Raw[i]), 1
			if r == '\\' || r >= utf8.RuneSelf {
				r, size = firstRune(v.Raw[i:])
			}
			if !yield(v.Offset+i, r) {
				return
			}
			i += size
		}
	}
}

// Offsets returns the offset of each byte of a string's Text, followed by that of
// the closing quote. All bytes of an escape have the offset of its backslash.
func (v Value) Offsets() []int {
	offsets := make([]int, 0, len(v.Raw)-1)
	for at, r := range v.Runes() {
		literal := r != Invalid && v.Raw[at-v.Offset] != '\\'
		for range len(string(r)) {
			offsets = append(offsets, at)
			if literal {
				at++
			}
		}
	}
	return append(offsets, v.End()-1)
}

// Locate returns Offsets()[i].
func (v Value) Locate(i int) int {
	if strings.IndexByte(v.Raw, '\\') < 0 && utf8.ValidString(v.Raw) {
		return v.Offset + 1 + i
	}
	return v.Offsets()[i]
}

// FileText returns the contents of a file for Parse, and converts UTF-16 with a byte-order mark to UTF-8.
// The mark of UTF-8 becomes three spaces, so that the offsets in such a file stay those of data.
func FileText(data []byte) string {
	if bytes.HasPrefix(data, []byte("\uFEFF")) {
		return "   " + textfile.Decode(data)
	}
	return textfile.Decode(data)
}

// The causes of the errors of CheckText.
var (
	ErrUTF8      = errors.New("not UTF-8: write the text in UTF-8")
	ErrSurrogate = errors.New("half of a surrogate pair: write both, or the character itself")
)

// CheckText reports the first character of a JSON text that decoding would
// replace with U+FFFD. It does not check the syntax.
func CheckText(text string) *Error {
	for i := 0; i < len(text); {
		r, size := firstRune(text[i:])
		switch {
		case r == Invalid && text[i] != '\\':
			return &Error{Offset: i, Err: ErrUTF8}
		case utf16.IsSurrogate(r):
			return &Error{Offset: i, Err: ErrSurrogate}
		}
		i += size
	}
	return nil
}

// firstRune decodes the character or escape that s begins with.
func firstRune(s string) (r rune, size int) {
	if s[0] == '\\' {
		return escape(s)
	}
	r, size = utf8.DecodeRuneInString(s)
	if r == utf8.RuneError && size == 1 {
		r = Invalid
	}
	return r, size
}

// escape decodes the escape that s begins with. For a malformed one it returns
// Invalid and the length of the part that is well formed.
func escape(s string) (r rune, size int) {
	if len(s) < 2 {
		return Invalid, 1
	}
	if i := strings.IndexByte(`"\/bfnrt`, s[1]); i >= 0 {
		return rune("\"\\/\b\f\n\r\t"[i]), 2
	}
	r, size = codeUnit(s)
	if utf16.IsSurrogate(r) {
		low, more := codeUnit(s[size:])
		if pair := utf16.DecodeRune(r, low); pair != utf8.RuneError {
			return pair, size + more
		}
	}
	return r, size
}

// codeUnit is like escape for a single \uXXXX.
func codeUnit(s string) (r rune, size int) {
	if !strings.HasPrefix(s, `\u`) {
		return Invalid, 1
	}
	for size = 2; size < 6; size++ {
		switch {
		case size < len(s) && isDigit(s[size]):
			r = r<<4 | rune(s[size]-'0')
		case size < len(s) && s[size]|0x20-'a' < 6:
			r = r<<4 | rune(s[size]|0x20-'a'+10)
		default:
			return Invalid, size
		}
	}
	return r, size
}
