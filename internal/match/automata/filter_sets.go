package automata

// The sets of bytes in the states of a Filter, which reads only ASCII.

import (
	"bytes"
	"math"
	"math/bits"
	"regexp/syntax"
	"unicode"
	"unicode/utf8"
)

// An asciiSet has one bit for each ASCII byte.
type asciiSet [2]uint64

var allASCII = asciiSet{allBits, allBits}

func (s *asciiSet) has(c byte) bool { return s[c/64&1]&(1<<(c%64)) != 0 }

func (s *asciiSet) add(c byte) { s[c/64&1] |= 1 << (c % 64) }

func (s asciiSet) union(t asciiSet) asciiSet { return asciiSet{s[0] | t[0], s[1] | t[1]} }

func (s asciiSet) complement() asciiSet { return asciiSet{^s[0], ^s[1]} }

func (s asciiSet) size() int { return bits.OnesCount64(s[0]) + bits.OnesCount64(s[1]) }

// members returns the bytes of s in ascending order.
func (s asciiSet) members() string {
	var all []byte
	for i, word := range s {
		for ; word != 0; word &= word - 1 {
			all = append(all, byte(64*i+bits.TrailingZeros64(word)))
		}
	}
	return string(all)
}

// The letters are all in the second word, where the two cases are caseDistance bits apart.
const (
	upperLetters = (1<<26 - 1) << ('A' - 64)
	caseDistance = 'a' - 'A'
)

// lowered returns s with its letters in lower case.
func (s asciiSet) lowered() asciiSet {
	return asciiSet{s[0], s[1]&^upperLetters | (s[1]&upperLetters)<<caseDistance}
}

// withUpperCase adds the upper case of each lower-case letter of s.
func (s asciiSet) withUpperCase() asciiSet {
	return asciiSet{s[0], s[1] | (s[1]>>caseDistance)&upperLetters}
}

// alphabet returns a set that includes every ASCII byte that re can consume.
func alphabet(re *syntax.Regexp) (set asciiSet) {
	switch re.Op {
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return allASCII
	case syntax.OpCharClass:
		c := newClass(re.Rune)
		return asciiSet(c.bytes[:2])
	case syntax.OpLiteral:
		for _, r := range re.Rune {
			c := runeClass(r, re.Flags&syntax.FoldCase != 0)
			set = set.union(asciiSet(c.bytes[:2]))
		}
	}
	for _, sub := range re.Sub {
		set = set.union(alphabet(sub))
	}
	return set
}

// A branchTable has for each byte the index of the literal successor that begins with it.
type branchTable [256]uint8

const noBranch = 0xff

var noBranches = branchTable(bytes.Repeat([]byte{noBranch}, len(branchTable{})))

func newBranchTable(labels asciiSet) *branchTable {
	table := noBranches
	for i, c := range labels.members() {
		table[c], table[unicode.ToUpper(c)] = uint8(i), uint8(i)
	}
	return &table
}

// A pairSet includes the first two bytes of some texts. Of the second it keeps only five bits, which
// are the same in both cases of a letter.
type pairSet [utf8.RuneSelf]uint32

func (s *pairSet) has(first, second byte) bool { return s[first%utf8.RuneSelf]&(1<<(second%32)) != 0 }

// newPairSet returns the pairs with which the successors of s can begin. others has the first bytes
// of those that are no literals.
func newPairSet(s *state, others asciiSet) *pairSet {
	var pairs pairSet
	for _, next := range s.next[:s.literals] {
		var seconds uint32
		switch {
		case len(next.literal) > 1:
			seconds = 1 << (next.literal[1] % 32)
		case next.sideCandidate != none:
			seconds = math.MaxUint32
		default:
			for _, c := range next.labels().members() {
				seconds |= 1 << (c % 32)
			}
		}
		first := rune(next.literal[0])
		pairs[first], pairs[unicode.ToUpper(first)] = seconds, seconds
	}
	for _, c := range others.members() {
		pairs[c] = math.MaxUint32
	}
	return &pairs
}

// A stopSet has the bytes that end a run, or with which something after the run can begin.
type stopSet struct {
	bytes asciiSet
	only  string   // the byte, if there is exactly one, as after [^/]+
	pairs *pairSet // takes their place before the last byte, for a .* that many texts can follow; or nil
}

// nextStop returns the first position from pos on at which a run has to stop, or else the length of text.
func nextStop[T input](s *stopSet, text T, pos int) int {
	if pairs := s.pairs; pairs != nil {
		for ; pos+1 < len(text); pos++ {
			if pairs.has(text[pos], text[pos+1]) {
				return pos
			}
		}
	}
	if s.bytes == (asciiSet{}) {
		return len(text)
	}
	if s.only != "" {
		if skipped := index(text[pos:], s.only); skipped >= 0 {
			return pos + skipped
		}
		return len(text)
	}
	for uint(pos) < uint(len(text)) && !s.bytes.has(text[pos]) {
		pos++
	}
	return pos
}
