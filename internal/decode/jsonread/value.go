package jsonread

// Values of a text that is known to be valid.

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"
)

// An Error is an error at a byte of a JSON text.
type Error struct {
	Offset int
	Path   string // of the field, such as spec.rules[0].host; set by Unmarshal
	Err    error
}

// Error returns the path and the cause. It leaves out the offset, which callers
// present in their own terms, for example as a line and column.
func (e *Error) Error() string {
	if e.Path == "" {
		return e.Err.Error()
	}
	return e.Path + ": " + e.Err.Error()
}

func (e *Error) Unwrap() error { return e.Err }

// A Value is a valid JSON value inside a larger text. The zero Value stands for
// an absent one and is of kind Null.
//
// No tree is built: Members, Items and Get scan Raw each time they are called.
type Value struct {
	Raw    string // as written, without surrounding white space
	Offset int    // of its first byte
}

// Parse returns the single value that text consists of. The error is at the
// first byte that cannot continue the text, and wraps a *json.SyntaxError.
func Parse(text string) (Value, *Error) {
	s := Scanner{Text: text}
	if v, ok := s.Value(); ok && s.AtEnd() {
		return v, nil
	}
	offset := s.firstInvalidByte()
	// Callers of the public packages may test for a *json.SyntaxError, and only encoding/json
	// can make one. Its offsets depend on the release of Go, so they are not used.
	invalid := text
	if offset == len(text) {
		invalid = strings.Repeat(" ", offset) // for a text like "tru", it would blame a space that is not there
	}
	err := json.Compact(new(bytes.Buffer), []byte(invalid)) // json.Unmarshal would link its whole decoder
	if err == nil {
		err = errors.New("invalid JSON")
	}
	if offset < len(text) && text[offset] >= utf8.RuneSelf {
		err = &characterError{rest: text[offset:], inEscape: s.Fault == BadEscape, syntax: err}
	}
	return Value{}, &Error{Offset: offset, Err: err}
}

// A characterError is a syntax error at a character beyond ASCII. It has its own message, because
// encoding/json names the first byte as if that were a character of Latin-1.
type characterError struct {
	rest     string // of the text, from the character on
	inEscape bool
	syntax   error
}

func (e *characterError) Error() string {
	r, size := utf8.DecodeRuneInString(e.rest)
	switch {
	case size == 1:
		return fmt.Sprintf("invalid byte 0x%X: write UTF-8", e.rest[0])
	case e.inEscape:
		return fmt.Sprintf("invalid character %q (%[1]U) in an escape: double the backslash if it is meant as text", r)
	case r == '\u00A0': // it looks like an ordinary one
		return "there is a no-break space (U+00A0): replace it with an ordinary space"
	}
	return fmt.Sprintf("invalid character %q (%[1]U): write strings in straight quotes, and only ASCII outside them", r)
}

func (e *characterError) Unwrap() error { return e.syntax }

// firstInvalidByte returns the offset of the byte that cannot continue the text, after s has
// stopped. That is Pos, unless s has stopped before a word that begins like a literal.
func (s *Scanner) firstInvalidByte() int {
	if s.Fault != NoValue {
		return s.Pos
	}
	word, valid := s.Word(), 0
	for _, literal := range []string{"true", "false", "null"} {
		for valid < len(word) && strings.HasPrefix(literal, word[:valid+1]) {
			valid++
		}
	}
	return s.Pos + valid
}

// A Kind is the type of a Value.
type Kind uint8

// The kinds of values.
const (
	Null Kind = iota
	Bool
	Number
	String
	List
	Object
)

// String names the kind for a message, as in "an object".
func (k Kind) String() string {
	return [...]string{"null", "a bool", "a number", "a string", "a list", "an object"}[k]
}

// Kind returns the type of v.
func (v Value) Kind() Kind {
	if v.Raw == "" {
		return Null
	}
	switch v.Raw[0] {
	case 'n':
		return Null
	case 't', 'f':
		return Bool
	case '"':
		return String
	case '[':
		return List
	case '{':
		return Object
	}
	return Number
}

// Unquoted returns the whole number or the boolean that a string spells, and any other value as it is.
// The number has to be in its shortest form, because "010" may be octal and "1.000" a thousand.
func (v Value) Unquoted() Value {
	text := v.Text()
	switch {
	case IsWholeNumber(text):
		v.Raw = text
	case text == "true", text == "True", text == "TRUE", text == "false", text == "False", text == "FALSE":
		v.Raw = strings.ToLower(text)
	}
	return v
}

// IsWholeNumber reports whether text is a decimal integer in its shortest form, of any size.
func IsWholeNumber(text string) bool {
	digits := strings.TrimPrefix(text, "-")
	return text == "0" || digits != "" && digits[0] != '0' && strings.Trim(digits, "0123456789") == ""
}

// PlainDigits follows the advice to write a whole number in place of a string that is not one.
const PlainDigits = " in digits alone, without a leading zero"

// Exists reports whether v is present in a text, even as null.
func (v Value) Exists() bool { return v.Raw != "" }

// End returns the offset just past v.
func (v Value) End() int { return v.Offset + len(v.Raw) }

// Errorf returns an error at v.
func (v Value) Errorf(format string, args ...any) *Error {
	return &Error{Offset: v.Offset, Err: fmt.Errorf(format, args...)}
}

// A Member is a name and value of an object.
type Member struct {
	Name       string // the Text of Key
	Key, Value Value
}

// Members returns the members of an object in the order written, including
// duplicates. Other values have none.
func (v Value) Members() []Member {
	var members []Member
	v.eachMember(func(m Member) bool {
		members = append(members, m)
		return true
	})
	return members
}

// Get follows a path of names through nested objects, taking the first member
// with exactly each name. It returns the zero Value if there is none.
func (v Value) Get(names ...string) Value {
	for _, name := range names {
		var found Value
		v.eachMember(func(m Member) bool {
			if m.Name == name {
				found = m.Value
			}
			return !found.Exists()
		})
		v = found
	}
	return v
}

func (v Value) eachMember(yield func(Member) bool) {
	if v.Kind() != Object {
		return
	}
	s := Scanner{Text: v.Raw}
	s.Object(func(key Value) bool {
		value, ok := s.Value()
		key.Offset += v.Offset
		value.Offset += v.Offset
		return ok && yield(Member{key.Text(), key, value})
	})
}

// Items returns the items of a list. Other values have none.
func (v Value) Items() []Value {
	if v.Kind() != List {
		return nil
	}
	var items []Value
	s := Scanner{Text: v.Raw}
	s.List(func(int) bool {
		item, ok := s.Value()
		item.Offset += v.Offset
		items = append(items, item)
		return ok
	})
	return items
}
