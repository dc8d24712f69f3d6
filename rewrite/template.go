package rewrite

// Parsing the templates that replace the matches of a pattern.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
)

// A template is a parsed replacement for a path, with an optional query part.
type template struct {
	path, query templateParts
	hasQuery    bool // it contains a "?"
	dropsQuery  bool // it ends in "?", which drops the request's query
	ofURL       bool // it is the target of RewriteURL
}

// A templatePart is escaped literal text or a reference to a capture.
type templatePart struct {
	text  string
	group int // the number of the capture, or 0 for text
}

// templateParts expand to the concatenation of their values. Literal parts are
// neither empty nor adjacent.
type templateParts []templatePart

// A placeholderSyntax reads the placeholder at the start of s, such as $1. It
// returns width 0 if there is none. The caller sets the offset of the error.
type placeholderSyntax func(s string) (part templatePart, width int, err *textError)

// has reports whether one of the parts is the given capture.
func (parts templateParts) has(group int) bool {
	return slices.Contains(parts, templatePart{group: group})
}

// parseTemplate parses s. A partial template replaces only a piece of a path, so
// its segments cannot be checked in advance.
func parseTemplate(s string, syntax placeholderSyntax, partial bool) (template, error) {
	path, query, hasQuery := strings.Cut(s, "?")
	t := template{hasQuery: hasQuery}
	parts, masked, err := parseParts(path, 0, syntax, escape.AppendPath)
	if err != nil {
		return t, err
	}
	t.path = parts
	if partial {
		err = checkBytes(masked, 0)
	} else if masked != "" {
		err = checkPath(masked)
	}
	if err != nil || !hasQuery {
		return t, err
	}
	whole := len(query)
	query = strings.TrimSuffix(query, "?")
	t.dropsQuery = query == "" || len(query) < whole
	if t.query, masked, err = parseParts(query, len(path)+1, syntax, appendQueryLiteral); err != nil {
		return t, err
	}
	return t, checkBytes(masked, len(path)+1)
}

// parseParts splits s, which starts at offset base of a template, into captures
// and literal text, which it escapes with appendEscaped. masked is s with its
// placeholders overwritten by "x", so that the caller can validate the literal
// text and report the original offsets.
func parseParts(
	s string, base int, syntax placeholderSyntax, appendEscaped func([]byte, string) []byte,
) (parts templateParts, masked string, err error) {
	var literal []byte
	flush := func() {
		if len(literal) > 0 {
			parts = append(parts, templatePart{text: sharing(s, appendEscaped(nil, string(literal)))})
			literal = literal[:0]
		}
	}
	mask := []byte(s)
	for i := 0; i < len(s); {
		part, width, fault := syntax(s[i:])
		switch {
		case fault != nil:
			fault.offset = base + i
			return nil, "", fault
		case width == 0:
			literal = append(literal, s[i])
			i++
		case part.group == 0:
			literal = append(literal, part.text...)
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
	return parts.fitted(), string(mask), nil
}

// fitted returns parts without spare capacity, which adds up in a long list of rules.
func (parts templateParts) fitted() templateParts {
	if cap(parts) == len(parts) {
		return parts
	}
	return slices.Clone(parts)
}

// sharing returns text as a string, which is the beginning of s if possible. That halves the
// memory for the text of a long list of rules.
func sharing(s string, text []byte) string {
	if len(text) <= len(s) && s[:len(text)] == string(text) {
		return s[:len(text)]
	}
	return string(text)
}

// appendQueryLiteral escapes the bytes that are illegal in a query. It keeps "&"
// and "=".
func appendQueryLiteral(dst []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; c <= ' ' || c >= 0x7F || c == '#' {
			dst = escape.Append(dst, c)
		} else {
			dst = append(dst, c)
		}
	}
	return dst
}
