package escape

// A Set holds valid escapes, and recognizes them without decoding. That matters for text outside ASCII,
// which is a long run of escapes, none of which the loops over a path look for.
type Set struct {
	first  [256]uint16 // for a first digit, the bit of its value
	second [256]uint16 // for a second digit, the bits of the first digits with which it is in the set
}

// NewSet returns the escapes of the octets for which has is true. With upper set, their letters have to be capitals.
func NewSet(has func(c byte) bool, upper bool) (s Set) {
	for c := range 256 {
		first, second := upperHex[c>>4], upperHex[c&15]
		s.first[first] = 1 << (c >> 4)
		if has(byte(c)) {
			s.second[second] |= s.first[first]
		}
		if !upper {
			s.first[LowerCase[first]], s.second[LowerCase[second]] = s.first[first], s.second[second]
		}
	}
	return s
}

// Skip returns the offset behind the escapes of s that follow each other at text[i:].
func (s *Set) Skip(text string, i int) int {
	// The first two conditions are written so that the compiler needs no bounds checks.
	for 0 <= i && i < len(text)-2 && text[i] == '%' && s.first[text[i+1]]&s.second[text[i+2]] != 0 {
		i += 3
	}
	return i
}

// The escapes that AppendNormal keeps, without and with upper.
var normal, canonical = NewSet(isReserved, false), NewSet(isReserved, true)

func isReserved(c byte) bool { return !IsUnreserved(c) }
