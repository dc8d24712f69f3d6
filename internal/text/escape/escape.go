// Package escape knows percent-encoding: which bytes a request target may
// have as they stand, how configured text is escaped, and when two spellings
// of a path are the same.
package escape

// Classes of a byte, for tables that are OR-ed over many bytes at a time.
const (
	// Unreserved bytes mean the same escaped or not (RFC 3986 section 2.3).
	Unreserved = 1 << iota
	// Path bytes may stand in a path as they are: pchar, "/", "[" and "]".
	Path
)

// Class holds the classes of every byte.
var Class = func() (t [256]uint8) {
	for c := range 256 {
		b := byte(c)
		isDigit := '0' <= b && b <= '9'
		isLetter := 'a' <= b && b <= 'z' || 'A' <= b && b <= 'Z'
		if isDigit || isLetter {
			t[c] = Unreserved | Path
		}
	}
	for _, b := range []byte("-._~") {
		t[b] = Unreserved | Path
	}
	for _, b := range []byte("!$&'()*+,;=:@/[]") {
		t[b] = Path
	}
	return t
}()

// IsUnreserved reports whether c means the same escaped or not.
func IsUnreserved(c byte) bool { return Class[c]&Unreserved != 0 }

// IsPunctuation reports whether a segment of a clean path can have c in two spellings that do not count as the
// same, as it can have "(" and %28.
func IsPunctuation(c byte) bool { return Class[c]&(Path|Unreserved) == Path && c != '/' }

// IsHex reports whether c is a hexadecimal digit.
func IsHex(c byte) bool { return digitValue[c] <= 0xF }

// Unhex returns the value of a hexadecimal digit.
func Unhex(c byte) byte { return byte(digitValue[c]) }

// digitValue holds the value of each hexadecimal digit, and more than 0xFF for every other byte.
// With it, Octet is small enough to be inlined.
var digitValue = func() (t [256]uint16) {
	for c := range t {
		t[c] = 0x100
	}
	for value, c := range []byte(upperHex) {
		t[c], t[LowerCase[c]] = uint16(value), uint16(value)
	}
	return t
}()

const upperHex = "0123456789ABCDEF"

// Append appends %HH for c.
func Append(dst []byte, c byte) []byte {
	return append(dst, '%', upperHex[c>>4], upperHex[c&15])
}

// IsAt reports whether s[i:] begins with what Append writes for c.
func IsAt(s string, i int, c byte) bool {
	if i+2 >= len(s) {
		return false
	}
	e := s[i : i+3] // which saves two bounds checks
	return e[0] == '%' && e[1] == upperHex[c>>4] && e[2] == upperHex[c&15]
}

// Octet decodes the escape at s[i:]. ok is false if there is none.
func Octet(s string, i int) (c byte, ok bool) {
	if i+2 < len(s) && s[i] == '%' {
		if value := digitValue[s[i+1]]<<4 | digitValue[s[i+2]]; value <= 0xFF {
			return byte(value), true
		}
	}
	return 0, false
}

// AppendPath appends s, URL text, with each byte escaped that may not stand
// in a path as it is. The valid escapes that s has stay.
func AppendPath(dst []byte, s string) []byte {
	written := 0
	for i := range len(s) {
		if c := s[i]; Class[c]&Path == 0 && c != '%' {
			dst, written = Append(append(dst, s[written:i]...), c), i+1
		}
	}
	return append(dst, s[written:]...)
}

// AppendQuery appends s, plain text, with everything but unreserved bytes
// escaped.
func AppendQuery(dst []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; IsUnreserved(c) {
			dst = append(dst, c)
		} else {
			dst = Append(dst, c)
		}
	}
	return dst
}

// AppendNormal appends the normal form of an escaped path: escaped unreserved
// octets become their letters. With upper set, the other escapes get
// upper-case digits too.
func AppendNormal(dst []byte, path string, upper bool) []byte {
	for {
		n, c := firstChange(path, upper)
		if n > 0 {
			dst = append(dst, path[:n]...)
		}
		switch {
		case n == len(path):
			return dst
		case IsUnreserved(c):
			dst = append(dst, c)
		default:
			dst = Append(dst, c)
		}
		path = path[n+3:]
	}
}

// IsCanonical reports whether AppendNormal, with upper set, would only copy path. Unlike IsNormal, it
// does not look for malformed escapes.
func IsCanonical(path string) bool {
	n, _ := firstChange(path, true)
	return n == len(path)
}

// firstChange returns the offset and the octet of the first escape that AppendNormal changes. The
// offset is len(path) if there is none.
func firstChange(path string, upper bool) (at int, c byte) {
	kept := &normal
	if upper {
		kept = &canonical
	}
	for i := 0; i < len(path); i++ {
		if path[i] != '%' {
			continue
		}
		i = kept.Skip(path, i)
		if c, ok := Octet(path, i); ok {
			return i, c
		}
	}
	return len(path), 0
}

// Source returns the index in path of what stands at index n of its normal
// form, given one pair (path index, normal index) at or before it.
func Source(path string, at, normalAt, n int) int {
	for normalAt < n {
		if c, ok := Octet(path, at); ok && IsUnreserved(c) {
			at += 3
		} else {
			at++
		}
		normalAt++
	}
	return at
}

// LowerCase maps each ASCII letter to its lower case, and every other byte to itself. A lookup saves
// a branch that is hard to predict. It must not be modified.
var LowerCase = func() (table [256]byte) {
	for c := range table {
		table[c] = byte(c)
		if 'A' <= c && c <= 'Z' {
			table[c] += 'a' - 'A'
		}
	}
	return table
}()

// IsNormal reports whether s is in the form that expressions see: its escapes are
// valid, and none stands for an unreserved character as %61 does.
func IsNormal(s string) bool {
	for i := 0; i < len(s); i++ {
		if s[i] != '%' {
			continue
		}
		i = normal.Skip(s, i)
		if i < len(s) && s[i] == '%' {
			return false
		}
	}
	return true
}
