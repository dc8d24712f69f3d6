package rewrite

// The fast checks by which Clean recognizes a URL that needs no work.

import (
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// The flags of scanPath and scanEscapes.
const (
	pathPercent    uint8 = 1 << iota // an escape
	pathDot                          // a dot where a dot-segment may begin
	pathEscapedDot                   // the escape of a dot
	pathEscape                       // a byte to be escaped
	pathBad                          // a byte that no path may have, or no leading slash
)

var pathBits = func() (t [256]uint8) {
	for c := range 256 {
		switch {
		case c == '%':
			t[c] = pathPercent
		case c == '.':
			t[c] = pathDot
		case c == '?' || c == '#' || c < ' ' || c == 0x7F:
			t[c] = pathBad
		case escape.Class[c]&escape.Path == 0:
			t[c] = pathEscape
		}
	}
	return t
}()

// scanPath returns the flags of all bytes in path. The result is 0 for a clean
// path without escapes or dot-segments.
func scanPath(path string) uint8 {
	if path == "" || path[0] != '/' {
		return pathBad
	}
	var bits uint8
	if len(path) >= 8 {
		bits = pathBits8(path[len(path)-8:])
		for rest := path; len(rest) > 8; rest = rest[8:] {
			bits |= pathBits8(rest)
		}
	} else {
		for i := range len(path) {
			bits |= pathBits[path[i]]
		}
	}
	if bits == pathDot && !hasSlashDot(path) {
		return 0
	}
	return bits
}

func pathBits8(p string) uint8 {
	return pathBits[p[0]] | pathBits[p[1]] | pathBits[p[2]] | pathBits[p[3]] |
		pathBits[p[4]] | pathBits[p[5]] | pathBits[p[6]] | pathBits[p[7]]
}

// scanEscapes returns pathBad if an escape in path is malformed, or else pathEscapedDot if one stands for a dot.
func scanEscapes(path string) (bits uint8) {
	for {
		i := strings.IndexByte(path, '%')
		if i < 0 {
			return bits
		}
		i = notDots.Skip(path, i)
		if i < len(path) && path[i] == '%' {
			if _, isDot := escape.Octet(path, i); !isDot {
				return pathBad
			}
			bits, i = pathEscapedDot, i+3
		}
		path = path[i:]
	}
}

var notDots = escape.NewSet(func(c byte) bool { return c != '.' }, false)

// hasSlashDot is a faster strings.Contains(path, "/."), which every path with a file extension needs.
func hasSlashDot(path string) bool {
	if len(path) <= 8 {
		return strings.Contains(path, "/.")
	}
	found := slashDots(load64(path, len(path)-9), load64(path, len(path)-8))
	for ; len(path) > 9; path = path[8:] {
		found |= slashDots(load64(path, 0), load64(path, 1))
	}
	return found != 0
}

// slashDots returns a non-zero value if, at any of the eight places, first has a slash and second a dot.
func slashDots(first, second uint64) uint64 {
	differences := (first ^ '/'*ones) | (second ^ '.'*ones)
	return (differences - ones) &^ differences & highs
}

// mayHaveDots reports whether path may have a dot-segment, plain or hidden. bits has its flags
// from scanPath and scanEscapes.
func mayHaveDots(path string, bits uint8) bool {
	return bits&pathEscapedDot != 0 || bits&pathDot != 0 && hasDotAfterSeparator(path)
}

// hasDotAfterSeparator reports whether a dot follows a slash or a backslash, in any spelling of those.
func hasDotAfterSeparator(path string) bool {
	for {
		i := strings.IndexByte(path, '.')
		if i < 0 {
			return false
		}
		before, isEscaped := escape.Octet(path, max(i-len("%2F"), 0))
		if !isEscaped {
			before = path[max(i-1, 0)]
		}
		if before == '/' || before == '\\' {
			return true
		}
		path = path[i+1:]
	}
}

// load64 reads eight bytes of s at i. The compiler makes it one load.
func load64(s string, i int) uint64 {
	s = s[i : i+8]
	return uint64(s[0]) | uint64(s[1])<<8 | uint64(s[2])<<16 | uint64(s[3])<<24 |
		uint64(s[4])<<32 | uint64(s[5])<<40 | uint64(s[6])<<48 | uint64(s[7])<<56
}

// Masks for working on eight bytes at a time.
const (
	ones  = 0x0101010101010101
	highs = 0x80 * ones
	lows  = 0x7F * ones
)

// queryIsClean reports whether q consists of visible ASCII characters other than
// "#".
func queryIsClean(q string) bool {
	if len(q) < 8 {
		for i := range len(q) {
			if c := q[i]; c <= ' ' || c >= 0x7F || c == '#' {
				return false
			}
		}
		return true
	}
	bad := badQueryBytes(load64(q, len(q)-8))
	for ; len(q) > 8; q = q[8:] {
		bad |= badQueryBytes(load64(q, 0))
	}
	return bad == 0
}

// badQueryBytes returns a non-zero value if any of the eight bytes in w is
// illegal in a query. The additions carry into a neighboring byte only from a
// non-ASCII byte, which makes the result non-zero anyway.
func badQueryBytes(w uint64) uint64 {
	graphic := w + (0x80-'!')*ones // high bit set: c ≥ '!'
	del := w + ones                // high bit set: c = DEL
	hash := (w ^ '#'*ones) + lows  // high bit clear: c = '#'
	return (w | del | ^graphic | ^hash) & highs
}
