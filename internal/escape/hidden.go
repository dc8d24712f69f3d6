package escape

// Dot-segments that appear only once a server decodes the path, reads a backslash as a slash, or
// cuts a segment at ";".

import "strings"

// CountDecodedDots returns how many segments of path any server could take for "." or "..".
func CountDecodedDots(path []byte) int {
	one, two := countDecodedDots(path)
	return one + two
}

// CountParents returns how many segments of path any server could take for "..", hidden or not.
func CountParents(path string) int {
	if !strings.Contains(path, "..") && !strings.Contains(path, "%2") { // which is much quicker to tell
		return 0
	}
	_, two := countDecodedDots(path)
	return two
}

func countDecodedDots[T string | []byte](path T) (one, two int) {
	const other = 3 // stands for a segment that is no dot-segment, as three dots are
	dots := 0
	for i := 0; i <= len(path); i++ {
		c := byte('/')
		if i < len(path) {
			c = path[i]
		}
		if c == '%' && i+2 < len(path) && IsHex(path[i+1]) && IsHex(path[i+2]) {
			c, i = Unhex(path[i+1])<<4|Unhex(path[i+2]), i+2
		}
		isSlash := c == '/' || c == '\\'
		if isSlash || c == ';' {
			switch dots {
			case 1:
				one++
			case 2:
				two++
			}
		}
		switch {
		case isSlash:
			dots = 0
		case c == '.':
			dots++
		default:
			dots = other
		}
	}
	return one, two
}

// HasDisputedSeparator reports whether path has anything that ends a segment for some servers but not for
// others: an escaped slash, or a backslash or ";" in any spelling.
func HasDisputedSeparator(path string) bool {
	for i := range len(path) {
		c, width := OctetAt(path, i)
		if c == ';' || c == '\\' || c == '/' && width > 1 {
			return true
		}
	}
	return false
}
