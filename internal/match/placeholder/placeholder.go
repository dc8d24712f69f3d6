// Package placeholder parses the configured text of a URL in which placeholders, such as $1 or
// {lang}, stand for parts of a request. Packages rewrite and redirect share it.
package placeholder

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// A Part is escaped literal text or a reference to a capture.
type Part struct {
	Text  string
	Group int // the number of the capture, or 0 for text
}

// Value returns the part's literal text, or its capture in input.
func (p Part) Value(input string, match []int) string {
	switch {
	case p.Group == 0:
		return p.Text
	case match[2*p.Group] < 0:
		return ""
	}
	return input[match[2*p.Group]:match[2*p.Group+1]]
}

// A Syntax reads the placeholder at the start of s, such as $1. It
// returns width 0 if there is none. The caller sets the offset of the error.
type Syntax func(s string) (part Part, width int, err *Error)

// Split splits s, which starts at offset base of a template, into captures
// and literal text, which it escapes with appendEscaped. masked is s with its
// placeholders overwritten by "x", so that the caller can validate the literal
// text and report the original offsets.
func Split(
	s string, base int, syntax Syntax, appendEscaped func([]byte, string) []byte,
) (parts []Part, masked string, err error) {
	var literal []byte
	flush := func() {
		if len(literal) > 0 {
			parts = append(parts, Part{Text: Sharing(s, appendEscaped(nil, string(literal)))})
			literal = literal[:0]
		}
	}
	mask := []byte(s)
	for i := 0; i < len(s); {
		part, width, fault := syntax(s[i:])
		switch {
		case fault != nil:
			fault.Offset = base + i
			return nil, "", fault
		case width == 0:
			literal = append(literal, s[i])
			i++
		case part.Group == 0:
			literal = append(literal, part.Text...)
		default:
			flush()
			parts = append(parts, part)
		}
		for range width {
			mask[i] = 'x'
			i++
		}
	}
	flush()
	return Fitted(parts), string(mask), nil
}

// Fitted returns parts without spare capacity, which adds up in a long list of rules.
func Fitted(parts []Part) []Part {
	if cap(parts) == len(parts) {
		return parts
	}
	return slices.Clone(parts)
}

// Sharing returns text as a string, which is the beginning of s if possible. That halves the
// memory for the text of a long list of rules.
func Sharing(s string, text []byte) string {
	if len(text) <= len(s) && s[:len(text)] == string(text) {
		return s[:len(text)]
	}
	return string(text)
}

// CheckBytes rejects the bytes that are not escaped automatically because they
// are probably mistakes. base is the offset of s in the argument.
func CheckBytes(s string, base int) error {
	for i := range len(s) {
		switch c := s[i]; {
		case c == '%':
			if _, ok := escape.Octet(s, i); !ok {
				return At("a % without two hexadecimal digits", base+i, "%25 for a percent sign")
			}
		case c == '#':
			return &Error{Found: "a #", Offset: base + i, Remedy: "%23 if it is not meant to begin a fragment", IsFragment: true}
		case c < ' ' || c == 0x7F:
			return At("a control byte", base+i, fmt.Sprintf("%%%02X, or remove it", c))
		}
	}
	return nil
}

// CheckDotSegments rejects a path that has a segment "." or "..". base is as for CheckBytes.
func CheckDotSegments(path string, base int) error {
	for segment := range strings.SplitSeq(path, "/") {
		if escape.DotSegment(segment) != escape.NoDot {
			return At("the dot-segment "+quote(segment), base, "the resolved path")
		}
		base += len(segment) + 1
	}
	return nil
}
