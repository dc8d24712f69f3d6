package rewrite

import "github.com/readdress/readdress/internal/text/escape"

// LowerPath, and the other uses of letter case.

// lowerPath returns path with its letters in lower case, if it has others.
func lowerPath(path string, s *Scratch) (lowered string, changed bool) {
	if !hasUpperCase(path) {
		return path, false
	}
	var w writer
	w.begin(s, len(path))
	var buffer [64]byte
	for path != "" {
		n := copy(buffer[:], path)
		for i := 0; i < n; i++ {
			i += lowerUntilEscape(buffer[i:n])
			if i == n {
				break
			}
			octet, width := escape.OctetAt(path, i)
			if i+width > n {
				n = i // the next piece begins with this escape
				break
			}
			if escape.LowerCase[octet] != octet {
				buffer[i+1] += '6' - '4' // the first digit of %41 to %5A becomes 6 or 7
			}
			i += width - 1
		}
		w.writeBytes(buffer[:n])
		path = path[n:]
	}
	return w.end(), true
}

// lowerUntilEscape changes b to lower case up to its first "%", and returns how far that is.
func lowerUntilEscape(b []byte) int {
	for i, c := range b {
		if c == '%' {
			return i
		}
		b[i] = escape.LowerCase[c]
	}
	return len(b)
}

// hasUpperCase reports whether path has an upper-case letter, escaped or not.
func hasUpperCase(path string) bool {
	for i := 0; i < len(path); {
		c, width := path[i], 1
		if c == '%' {
			c, width = escape.OctetAt(path, i)
		}
		if escape.LowerCase[c] != c {
			return true
		}
		i += width
	}
	return false
}

func lower(c byte) byte { return escape.LowerCase[c] }

// equalLower reports whether s equals lower, ignoring the ASCII case of s.
func equalLower(s, lower string) bool {
	if len(s) != len(lower) {
		return false
	}
	for i := range len(s) {
		c := s[i]
		if 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}
		if c != lower[i] {
			return false
		}
	}
	return true
}
