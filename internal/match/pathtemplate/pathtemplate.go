// Package pathtemplate parses and matches path templates, such as /users/{id}/files/{rest...}.
// Routing and rewriting share it.
//
// The syntax is that of http.ServeMux, with two additions for the paths of OpenAPI documents: text
// and parameters can share a segment, and names can have hyphens.
//
// It is stricter than ServeMux where a template is probably a mistake: it
// rejects empty segments, dot-segments, a "}" without a "{", and text that
// cannot be part of a path.
package pathtemplate

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/faults/quoted"
	"github.com/readdress/readdress/internal/text/escape"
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
	// Mixed has both text and parameters, as in {name}.json or v{major}.{minor}. A value is
	// never empty, "." or "..", and neither begins nor ends inside an escape. See [Split].
	Mixed
)

// A Segment is the part of a template that follows one slash.
type Segment struct {
	Kind Kind
	// Text is the name of a Param or Rest. For a Literal it is the escaped text,
	// in the canonical form that escape.CutPrefix compares. For a Mixed segment it is
	// such text with {name} for each parameter.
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

func (e *Error) shifted(by int) *Error {
	e.Offset += by
	return e
}

// Limits on Mixed segments.
const (
	MaxMixed = 32 // parameters in one segment
	MaxCrowd = 64 // segments at one place of a route table that differ only in the text between their parameters
)

// ErrCrowd is for a route that would exceed MaxCrowd. Like an Error, it lacks its subject.
var ErrCrowd = fmt.Errorf("has a segment that differs from %d others at its place only in the text between its parameters, "+
	"and a lookup would have to try each: write fewer of them, or begin or end each with its own text", MaxCrowd)

// Parse returns the segments of a template, of which there is at least one.
// Only the last can be a Rest or have empty Text. The error is an *Error.
func Parse(template string) ([]Segment, error) {
	if !strings.HasPrefix(template, "/") {
		return nil, &Error{"no slash", 0, "a path such as /users/{id}, and give any method or host separately"}
	}
	segments := make([]Segment, 0, strings.Count(template, "/"))
	seen := map[string]bool{}
	offset := 1
	for text := range strings.SplitSeq(template[1:], "/") {
		last := offset+len(text) == len(template)
		if text == "" && !last {
			return nil, &Error{"an empty segment", offset, ForEmptySegment(template[:offset-1])}
		}
		segment, err := parseSegment(text, last, seen)
		if err != nil {
			return nil, err.shifted(offset)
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

// parseSegment reports errors at offsets in text. It adds the names of the parameters to seen.
func parseSegment(text string, last bool, seen map[string]bool) (Segment, *Error) {
	switch {
	case text == "": // after a final slash
		return Segment{Kind: Rest}, nil
	case escape.DotSegment(text) != escape.NoDot:
		return Segment{}, &Error{"the dot-segment " + quote(text), 0, "the resolved path"}
	case !strings.Contains(text, "{"):
		literal, err := parseText(text)
		return Segment{Kind: Literal, Text: literal}, err
	case text[0] == '{' && strings.IndexByte(text, '}') == len(text)-1:
		return parseWhole(text, last, seen)
	}
	return parseMixed(text, seen)
}

// beforePattern has what other routers write between a name and its pattern: {id:[0-9]+}, {name=jobs/*}.
const beforePattern = ":="

// parseWhole parses a segment that is one pair of braces.
func parseWhole(text string, last bool, seen map[string]bool) (Segment, *Error) {
	inner := text[1 : len(text)-1]
	name, isRest := strings.CutSuffix(inner, "...")
	switch {
	case isForEnd(inner) && !last:
		return Segment{}, &Error{quote(text) + " before the end", 0, "it as the last segment"}
	case inner == "$":
		return Segment{Kind: Literal}, nil
	case isRest:
		return Segment{Kind: Rest, Text: name}, declare(name, seen)
	}
	return Segment{Kind: Param, Text: name}, declare(name, seen)
}

// isForEnd reports whether the text between two braces is that of {name...} or {$}.
func isForEnd(inner string) bool {
	return inner == "$" || strings.HasSuffix(inner, "...") && !strings.ContainsAny(inner, beforePattern)
}

// parseMixed parses a segment that has a "{", and is not one pair of braces.
func parseMixed(segment string, seen map[string]bool) (Segment, *Error) {
	var canonical strings.Builder
	for at, parameters := 0, 0; ; parameters++ {
		written, form := CutText(segment[at:])
		text, err := parseText(written)
		if err != nil {
			return Segment{}, err.shifted(at)
		}
		canonical.WriteString(text)
		if form == "" {
			return Segment{Kind: Mixed, Text: canonical.String()}, nil
		}
		at += len(written)
		name, _, isClosed := strings.Cut(form[1:], "}")
		switch {
		case !isClosed && !strings.ContainsAny(name, beforePattern): // a pattern may have a slash, which has ended the segment
			err = &Error{"a { without }", 0, "{name}, or %7B for a brace"}
		case text == "" && parameters > 0:
			err = &Error{"a parameter directly after another", 0, "text between the two, or one parameter for both"}
		case isForEnd(name):
			err = &Error{quote("{"+name+"}") + " beside other text", 0, "it as a whole segment at the end, or use a regular expression"}
		case parameters == MaxMixed:
			err = &Error{"too many parameters in one segment", 0, fmt.Sprint("at most ", MaxMixed)}
		default:
			err = declare(name, seen)
		}
		if err != nil {
			return Segment{}, err.shifted(at)
		}
		canonical.WriteString("{" + name + "}")
		at += len("{}") + len(name)
	}
}

// NameRule is the remedy for a name that IsName rejects.
const NameRule = "a name of letters, digits, underscores and inner hyphens that does not start with a digit"

// declare adds the name of a parameter to seen. It reports errors at offsets from the brace before it.
func declare(name string, seen map[string]bool) *Error {
	switch pattern := strings.IndexAny(name, beforePattern); {
	case pattern >= 0:
		return &Error{"a parameter with a pattern", 1 + pattern, "{name} or {name...}, or use a regular expression"}
	case !IsName(name):
		return &Error{"the parameter name " + quote(name), 1, NameRule}
	case seen[name]:
		return &Error{"a second parameter named " + quote(name), 0, "a different name for each"}
	}
	seen[name] = true
	return nil
}

// parseText returns the canonical form of text that has no "{".
func parseText(text string) (string, *Error) {
	canonical := true
	for i := range len(text) {
		switch c := text[i]; {
		case escape.Class[c]&escape.Path != 0:
			continue
		case c == '}':
			return "", &Error{"a } without {", i, "{name}, or %7D for a brace"}
		case c == '?':
			return "", &Error{"a question mark", i, "%3F for a question mark in the path, and match a query separately"}
		case c == '#':
			return "", &Error{"a #", i, "%23 if it is not meant to begin a fragment"}
		case c < ' ' || c == 0x7F:
			return "", &Error{"a control byte", i, fmt.Sprintf("%%%02X, or remove it", c)}
		case c == '%':
			if _, ok := escape.Octet(text, i); !ok {
				return "", &Error{"a % without two hexadecimal digits", i, "%25 for a percent sign"}
			}
		}
		canonical = false
	}
	if !canonical {
		text = string(escape.AppendNormal(nil, string(escape.AppendPath(nil, text)), true))
	}
	return text, nil
}

// IsName reports whether a parameter can have this name. That is an identifier, which may
// also have hyphens between its characters, as the names in OpenAPI documents do.
func IsName(name string) bool {
	hasOuterHyphen := strings.HasPrefix(name, "-") || strings.HasSuffix(name, "-")
	return !hasOuterHyphen && IsIdentifier(strings.ReplaceAll(name, "-", "_"))
}

// IsIdentifier reports whether name is letters, digits and underscores, and does not start with a digit.
func IsIdentifier(name string) bool {
	for i, r := range name {
		if r != '_' && !unicode.IsLetter(r) && (i == 0 || !unicode.IsDigit(r)) {
			return false
		}
	}
	return name != ""
}

func quote(s string) string { return quoted.Text(s, 64) }
