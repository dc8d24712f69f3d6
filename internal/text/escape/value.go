package escape

// Where an escaped value may go.

// FitsSegment reports whether a value of a query can become part of a path without changing
// its structure, even for an upstream that decodes the path before it splits it.
func FitsSegment(text string) bool { return fits(text, false) && DotSegment(text) == NoDot }

// FitsPath is FitsSegment for a value that may have slashes. The caller has to look for dot-segments.
func FitsPath(text string) bool { return fits(text, true) }

func fits(text string, withSlashes bool) bool {
	for i := 0; i < len(text); i++ {
		c := text[i]
		if c == '%' {
			octet, ok := Octet(text, i)
			if !ok {
				return false
			}
			c, i = octet, i+2
		}
		isControl := c < ' ' || c == 0x7F
		if isControl || c == '\\' || c == '/' && !withSlashes {
			return false
		}
	}
	return true
}

// IsLabel reports whether text, decoded, is 1 to 63 letters, digits and inner hyphens.
func IsLabel(text string) bool {
	n, last := 0, byte('-')
	for i := 0; i < len(text) && n <= 63; i, n = i+1, n+1 {
		c := text[i]
		if c == '%' {
			c, _ = Octet(text, i) // 0 for an invalid escape
			i += 2
		}
		isLetter, isDigit := 'a' <= lower(c) && lower(c) <= 'z', '0' <= c && c <= '9'
		if !isLetter && !isDigit && (c != '-' || n == 0) {
			return false
		}
		last = c
	}
	return n <= 63 && last != '-'
}
