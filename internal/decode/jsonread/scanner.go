// Package jsonread reads JSON (RFC 8259) and keeps the byte offset of every value
// and every error. It accepts exactly the texts that encoding/json accepts.
//
// It has three levels, each built on the one before:
//
//   - A [Scanner] steps through text that may be malformed, without allocating.
//   - [Parse] validates a text and returns a [Value], whose members, items and
//     characters know their offsets.
//   - [Unmarshal] decodes into Go values, names the field at fault, and records
//     the fields that it did not read.
package jsonread

import "strings"

// A Fault is the kind of syntax error that stopped a Scanner.
type Fault uint8

// The faults. The Scanner's Pos is the byte at which each was found.
const (
	NoFault        Fault = iota
	NoValue              // a value was expected
	NoName               // the name of a member was expected
	NoColon              // a colon was expected after a name
	NoListEnd            // a comma or "]" was expected
	NoObjectEnd          // a comma or "}" was expected
	NoDigit              // a number ends too early
	BadEscape            // an escape is unknown or incomplete
	ControlByte          // a string contains a byte below U+0020
	UnclosedString       // the text ends inside a string
	TooDeep              // lists and objects nest deeper than MaxDepth
)

// A Scanner reads one value after another from Text. Its methods return false
// when a callback does, or after a syntax error, which they record in Fault.
type Scanner struct {
	Text     string
	Pos      int   // of the next byte to read
	Depth    int   // number of open lists and objects
	MaxDepth int   // 0 means the limit of encoding/json
	Last     Value // the last string that was begun; Raw is empty until it is closed
	Fault    Fault
}

const defaultMaxDepth = 10000

// Peek skips white space and returns the next byte, or 0 at the end of the text.
func (s *Scanner) Peek() byte {
	for ; s.Pos < len(s.Text); s.Pos++ {
		c := s.Text[s.Pos]
		if c > ' ' { // the usual case takes one comparison
			return c
		}
		if c != ' ' && c != '\n' && c != '\t' && c != '\r' {
			return c
		}
	}
	return 0
}

// AtEnd skips white space and reports whether the text ends there.
func (s *Scanner) AtEnd() bool {
	s.Peek()
	return s.Pos == len(s.Text)
}

// List reads the list at Pos. It calls item with Pos at each item, which item
// must read.
func (s *Scanner) List(item func(i int) bool) bool { return s.sequence(']', NoListEnd, item) }

// Object reads the object at Pos. It calls member with Pos at the value of each
// member, which member must read.
func (s *Scanner) Object(member func(name Value) bool) bool {
	return s.sequence('}', NoObjectEnd, func(int) bool {
		if s.Peek() != '"' {
			return s.fail(NoName)
		}
		if !s.skipString() {
			return false
		}
		if s.Peek() != ':' {
			return s.fail(NoColon)
		}
		s.Pos++
		s.Peek()
		return member(s.Last)
	})
}

// sequence reads comma-separated elements between brackets.
func (s *Scanner) sequence(closing byte, unclosed Fault, element func(i int) bool) bool {
	s.Depth++
	if s.Depth > defaultMaxDepth || s.MaxDepth > 0 && s.Depth > s.MaxDepth {
		return s.fail(TooDeep)
	}
	s.Pos++
	for i := 0; s.Peek() != closing; i++ {
		if i > 0 {
			if s.Peek() != ',' {
				return s.fail(unclosed)
			}
			s.Pos++
			s.Peek()
		}
		if !element(i) {
			return false
		}
	}
	s.Pos++
	s.Depth--
	return true
}

// Value reads the next value, of any kind.
func (s *Scanner) Value() (Value, bool) {
	s.Peek()
	start := s.Pos
	if !s.Skip() {
		return Value{}, false
	}
	return Value{s.Text[start:s.Pos], start}, true
}

// Skip reads the next value and discards it.
func (s *Scanner) Skip() bool {
	switch c := s.Peek(); {
	case c == '"':
		return s.skipString()
	case c == '{':
		return s.Object(func(Value) bool { return s.Skip() })
	case c == '[':
		return s.List(func(int) bool { return s.Skip() })
	case c == '-' || isDigit(c):
		s.Pos += NumberLen(s.Text[s.Pos:])
		return isDigit(s.Text[s.Pos-1]) || s.fail(NoDigit)
	}
	switch word := s.Word(); word {
	case "true", "false", "null":
		s.Pos += len(word)
		return true
	}
	return s.fail(NoValue)
}

// Word returns the run of letters, digits and signs at Pos: true, false, null, a
// number, or a mistyped one of these.
func (s *Scanner) Word() string {
	rest := s.Text[s.Pos:]
	for i := range len(rest) {
		if c := rest[i]; !isDigit(c) && c|0x20-'a' >= 26 && strings.IndexByte("./*_-+", c) < 0 {
			return rest[:i]
		}
	}
	return rest
}

func (s *Scanner) skipString() bool {
	text, start := s.Text, s.Pos
	s.Last = Value{Offset: start}
	for i := start + 1; i < len(text); i++ {
		switch c := text[i]; {
		case c == '"':
			s.Last.Raw, s.Pos = text[start:i+1], i+1
			return true
		case c == '\\':
			r, size := escape(text[i:])
			if r == Invalid {
				s.Pos = i + size
				return s.fail(BadEscape)
			}
			i += size - 1
		case c < ' ':
			s.Pos = i
			return s.fail(ControlByte)
		}
	}
	s.Pos = len(text)
	return s.fail(UnclosedString)
}

func (s *Scanner) fail(f Fault) bool {
	s.Fault = f
	return false
}

// NumberLen returns the length of the number that s begins with. The number is
// complete only if its last byte is a digit.
func NumberLen(s string) int {
	digits := func(i int) int {
		for i < len(s) && isDigit(s[i]) {
			i++
		}
		return i
	}
	i := 0
	if i < len(s) && s[i] == '-' {
		i++
	}
	whole := i
	if i < len(s) && s[i] == '0' {
		i++
	} else {
		i = digits(i)
		if i == whole {
			return i
		}
	}
	if i < len(s) && s[i] == '.' {
		point := i + 1
		i = digits(point)
		if i == point {
			return i
		}
	}
	if i < len(s) && s[i]|0x20 == 'e' {
		i++
		if i < len(s) && (s[i] == '+' || s[i] == '-') {
			i++
		}
		i = digits(i)
	}
	return i
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
