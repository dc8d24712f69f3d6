// Package pathtemplate parses path templates in the syntax of http.ServeMux,
// such as /users/{id}/files/{rest...}. Routing and rewriting share it.
//
// It is stricter than ServeMux where a template is probably a mistake: it
// rejects empty segments, dot-segments, a "}" without a "{", and text that
// cannot be part of a path.
package pathtemplate

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/quoted"
)

// A Kind says what a Segment matches.
type Kind uint8

const (
	// Literal matches one segment that equals Text. A final {$} is the Literal
	// with empty Text, because it matches the empty segment after a final slash.
	Literal Kind = iota
	// Param, written {name}, matches one segment that is not empty.
	Param
	// Rest, written {name...}, matches all that follows its slash, which may be
	// nothing. A final slash is the Rest without a name.
	Rest
)

// A Segment is the part of a template that follows one slash.
type Segment struct {
	Kind Kind
	// Text is the name of a Param or Rest. For a Literal it is the escaped text,
	// in the canonical form that escape.CutPrefix compares.
	Text   string
	Offset int // in the template, in bytes
}

// An Error describes the first mistake in a template.
type Error struct {
	Found  string // what is wrong, as a noun phrase
	Offset int    // in the template, in bytes
	Remedy string // what to write instead
}

// Error returns a sentence that lacks its subject, the quoted template.
func (e *Error) Error() string {
	return fmt.Sprintf("has %s at offset %d: write %s", e.Found, e.Offset, e.Remedy)
}

// Parse returns the segments of a template, of which there is at least one.
// Only the last can be a Rest or have empty Text. The error is an *Error.
func Parse(template string) ([]Segment, error) {
	if !strings.HasPrefix(template, "/") {
		return nil, &Error{"no slash", 0, "a path without a method or host, such as /users/{id}"}
	}
	segments := make([]Segment, 0, strings.Count(template, "/"))
	seen := map[string]bool{}
	offset := 1
	for text := range strings.SplitSeq(template[1:], "/") {
		last := offset+len(text) == len(template)
		if text == "" && !last {
			return nil, &Error{"an empty segment", offset, ForEmptySegment(template[:offset-1])}
		}
		segment, err := parseSegment(text, last)
		if err != nil {
			err.Offset += offset
			return nil, err
		}
		if segment.Kind != Literal {
			if seen[segment.Text] {
				return nil, &Error{"a second parameter named " + quote(segment.Text), offset, "a different name for each"}
			}
			seen[segment.Text] = true
		}
		segment.Offset = offset
		segments = append(segments, segment)
		offset += len(text) + 1
	}
	return segments, nil
}

// ForEmptySegment returns what to write in place of a path that has "//" after the given text. In a
// URL that is part of a path, one slash would make another address.
func ForEmptySegment(before string) string {
	if strings.HasSuffix(before, ":") {
		return "the Pattern or Location of a redirect to lead to a URL inside a path, or a regular expression to match one"
	}
	return "one slash, unless the address has two"
}

// parseSegment reports errors at offsets in text.
func parseSegment(text string, last bool) (Segment, *Error) {
	switch {
	case text == "": // after a final slash
		return Segment{Kind: Rest}, nil
	case text[0] == '{':
		return parseParam(text, last)
	}
	return parseLiteral(text)
}

const wholeSegment = "the parameter as a whole segment, such as /{id}/, or use a regular expression"

func parseParam(text string, last bool) (Segment, *Error) {
	inner, after, closed := strings.Cut(text[1:], "}")
	name, rest := strings.CutSuffix(inner, "...")
	switch {
	case strings.Contains(inner, ":"):
		return Segment{}, &Error{"a parameter with a pattern", strings.IndexByte(text, ':'), "{name} or {name...}, or use a regular expression"}
	case !closed:
		return Segment{}, &Error{"a { without }", 0, "{name}, or %7B for a brace"}
	case strings.HasPrefix(after, "?"):
		return Segment{}, questionMark(len(text) - len(after))
	case after != "":
		return Segment{}, &Error{"text after a parameter", len(text) - len(after), wholeSegment}
	case (rest || inner == "$") && !last:
		return Segment{}, &Error{quote(text) + " before the end", 0, "it as the last segment"}
	case inner == "$":
		return Segment{Kind: Literal}, nil
	case !IsName(name):
		return Segment{}, &Error{"the parameter name " + quote(name), 1, "a name of letters, digits and underscores that does not start with a digit"}
	case rest:
		return Segment{Kind: Rest, Text: name}, nil
	}
	return Segment{Kind: Param, Text: name}, nil
}

func parseLiteral(text string) (Segment, *Error) {
	if escape.DotSegment(text) != escape.NoDot {
		return Segment{}, &Error{"the dot-segment " + quote(text), 0, "the resolved path"}
	}
	canonical := true
	for i := range len(text) {
		switch c := text[i]; {
		case escape.Class[c]&escape.Path != 0:
			continue
		case c == '{':
			return Segment{}, &Error{"a parameter inside a segment", i, wholeSegment}
		case c == '}':
			return Segment{}, &Error{"a } without {", i, "{name}, or %7D for a brace"}
		case c == '?':
			return Segment{}, questionMark(i)
		case c == '#':
			return Segment{}, &Error{"a #", i, "%23"}
		case c < ' ' || c == 0x7F:
			return Segment{}, &Error{"a control byte", i, fmt.Sprintf("%%%02X, or remove it", c)}
		case c == '%':
			if _, ok := escape.Octet(text, i); !ok {
				return Segment{}, &Error{"a % without two hexadecimal digits", i, "%25 for a percent sign"}
			}
		}
		canonical = false
	}
	if !canonical {
		text = string(escape.AppendNormal(nil, string(escape.AppendPath(nil, text)), true))
	}
	return Segment{Kind: Literal, Text: text}, nil
}

func questionMark(offset int) *Error {
	return &Error{"a question mark", offset, "the path without a query, or %3F for a question mark in the path"}
}

// IsName reports whether a parameter can have this name. ServeMux requires a Go
// identifier.
func IsName(name string) bool {
	for i, r := range name {
		if r != '_' && !unicode.IsLetter(r) && (i == 0 || !unicode.IsDigit(r)) {
			return false
		}
	}
	return name != ""
}

func quote(s string) string { return quoted.Text(s, 64) }
