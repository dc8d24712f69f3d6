package escape

// Moving text from one component of a URL to another.

import "strings"

// AppendPathAsValue appends a piece of an escaped path as a value of a query. A "%" that starts no
// escape is data.
func AppendPathAsValue(dst []byte, text string) []byte {
	for i := 0; i < len(text); i++ {
		c := text[i]
		if decoded, ok := Octet(text, i); ok {
			c, i = decoded, i+2
		}
		if IsUnreserved(c) {
			dst = append(dst, c)
		} else {
			dst = Append(dst, c)
		}
	}
	return dst
}

// AppendValueAsSegment appends a piece of a query to a segment of a path. Its escapes stay, and a "%"
// that starts none is data.
func AppendValueAsSegment(dst []byte, text string) []byte { return appendValue(dst, text, false) }

// AppendValueAsPath is like AppendValueAsSegment, but keeps slashes.
func AppendValueAsPath(dst []byte, text string) []byte { return appendValue(dst, text, true) }

func appendValue(dst []byte, text string, withSlashes bool) []byte {
	for i := range len(text) {
		c := text[i]
		_, startsEscape := Octet(text, i)
		switch {
		case c == '+':
			dst = append(dst, "%20"...)
		case c == ';', c == '/' && !withSlashes, !startsEscape && Class[c]&Path == 0: // some servers cut a segment at ";"
			dst = Append(dst, c)
		default:
			dst = append(dst, c)
		}
	}
	return dst
}

// AppendQueryText escapes the bytes that are illegal in a query. It keeps "&"
// and "=".
func AppendQueryText(dst []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; c <= ' ' || c >= 0x7F || c == '#' {
			dst = Append(dst, c)
		} else {
			dst = append(dst, c)
		}
	}
	return dst
}

// AppendLabel appends a label of the request's host to a path or query, in lower case. A host has
// no escapes, so each byte stands for itself.
func AppendLabel(dst []byte, label string) []byte {
	for i := range len(label) {
		if c := LowerCase[label[i]]; IsUnreserved(c) {
			dst = append(dst, c)
		} else {
			dst = Append(dst, c)
		}
	}
	return dst
}

// HasValidEscapes reports whether two hexadecimal digits follow every "%". A
// capture can end in the middle of an escape.
func HasValidEscapes(path string) bool {
	for i := strings.IndexByte(path, '%'); i >= 0 && i < len(path); i++ {
		if path[i] == '%' {
			if _, ok := Octet(path, i); !ok {
				return false
			}
			i += 2
		}
	}
	return true
}

// OctetAt returns the octet at path[i:], decoded if it is escaped, and the
// number of bytes that spell it.
func OctetAt(path string, i int) (c byte, width int) {
	if c, ok := Octet(path, i); ok {
		return c, 3
	}
	return path[i], 1
}
