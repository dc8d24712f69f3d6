package escape

// A Set holds valid escapes such as %2F, and recognizes them without decoding. Text outside ASCII is a long
// run of escapes. Code that looks for a few special escapes, such as %2E, can skip that run quickly with a Set.
//
// Both tables are indexed by the character of a digit. For %2F, first['2'] has only bit 2 set, and the escape
// is in the set if second['F'] has bit 2 too. A character that is no digit has no bits in either table.
type Set struct {
	first  [256]uint16 // the bit 1<<v, where v is the value of the digit
	second [256]uint16 // the bits of all first digits that form an escape of the set with this second digit
}

// NewSet returns the escapes of the octets for which has is true. If upper is set, it has %2F but not %2f.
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

// Skip returns the first offset from i on at which text has no escape of s, stepping over whole escapes.
func (s *Set) Skip(text string, i int) int {
	// The first two conditions are written so that the compiler needs no bounds checks.
	for 0 <= i && i < len(text)-2 && text[i] == '%' && s.first[text[i+1]]&s.second[text[i+2]] != 0 {
		i += 3
	}
	return i
}

// The escapes that AppendNormal leaves as they are: normal if it is to keep the case of their digits, and
// canonical if it is to write them in upper case.
var normal, canonical = NewSet(isReserved, false), NewSet(isReserved, true)

func isReserved(c byte) bool { return !IsUnreserved(c) }
