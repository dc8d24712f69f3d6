package rewrite

// Finding the pairs of a query that the rules name. A key is a name as the
// request spells it, which may include escapes.

import (
	"cmp"
	"math/bits"
	"slices"
	"sort"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/query"
)

// A keySet looks up keys in a list of names. A filter on the first two bytes
// rejects most other keys without decoding them.
type keySet struct {
	// The filter admits a key if first[key[0]] and second[key[1]] share a bit. Each
	// name sets one of the low seven bits in both.
	first, second [256]uint8
	names         []string
	prefixes      []string // sorted, and none begins with another
	hashes        []uint32
	table         []int32 // hash table of indices into names, plus 1
	sorted        []int32 // indices in the order of the names; replaces table beyond maxProbes
}

// maxProbes is the longest run of collisions that the hash table tolerates. A
// longer one suggests names that were chosen to collide, so the set switches to
// binary search.
const maxProbes = 128

// anySecond is set in every entry of keySet.second. Setting it in an entry of
// keySet.first admits all keys that start with that byte.
const anySecond = 0x80

// newKeySet returns the set of names and prefixes. Its filter also admits the keys
// in raw, which cannot be decoded.
func newKeySet(names, prefixes []string, raw map[string]bool) keySet {
	size := 1
	for size < 2*len(names) {
		size *= 2
	}
	k := keySet{names: names, table: make([]int32, size)}
	for i, name := range names {
		k.addToFilter(name, 1<<(i%7))
		h := hashSeed
		for j := range len(name) {
			h = hashByte(h, name[j])
		}
		k.hashes = append(k.hashes, h)
		if k.sorted != nil {
			continue
		}
		slot, taken := h&uint32(size-1), 0
		for k.table[slot] != 0 {
			slot = (slot + 1) & uint32(size-1)
			taken++
		}
		k.table[slot] = int32(i + 1)
		if taken > maxProbes {
			k.sorted = sortedIndices(names)
		}
	}
	for i, prefix := range slices.Sorted(slices.Values(prefixes)) {
		if i > 0 && strings.HasPrefix(prefix, k.prefixes[len(k.prefixes)-1]) {
			continue
		}
		bit := uint8(1) << (i % 7)
		if len(prefix) == 1 {
			bit = anySecond
		}
		k.addToFilter(prefix, bit)
		k.prefixes = append(k.prefixes, prefix)
	}
	for i := range k.second {
		k.second[i] |= anySecond
	}
	k.second['%'], k.second['+'] = 0xFF, 0xFF
	for key := range raw {
		k.first[key[0]] |= anySecond
	}
	return k
}

// addToFilter admits the keys that start with the same two bytes as name, or as the escape
// of its first byte.
func (k *keySet) addToFilter(name string, bit uint8) {
	digit := escape.Append(make([]byte, 0, 3), name[0])[1]
	const escapeBit = 1 // all escapes begin alike, so more bits would not tell them apart
	k.first['%'] |= escapeBit
	k.second[digit] |= escapeBit
	k.second[escape.LowerCase[digit]] |= escapeBit

	k.first[name[0]] |= bit
	if name[0] == ' ' {
		k.first['+'] |= bit
	}
	if len(name) > 1 {
		k.second[name[1]] |= bit
	} else {
		k.second['='] |= bit
		k.second['&'] |= bit
	}
}

// candidate reports whether the filter admits the pair that starts at query[at].
func (k *keySet) candidate(query string, at int) bool {
	if at+1 >= len(query) {
		return at < len(query) && k.first[query[at]] != 0
	}
	return k.first[query[at]]&k.second[query[at+1]] != 0
}

const hashSeed uint32 = 2166136261

// hashByte is one step of FNV-1a.
func hashByte(h uint32, c byte) uint32 { return (h ^ uint32(c)) * 16777619 }

// nextCandidate returns the offset of the first pair in query[at:] that the
// filter admits, or len(query)+1. A pair must start at query[at]. It looks for
// "&" in eight bytes at a time.
func (k *keySet) nextCandidate(query string, at int) int {
	if k.candidate(query, at) {
		return at
	}
	for ; at+8 <= len(query); at += 8 {
		x := load64(query, at) ^ '&'*ones
		for amps := ^(x&lows + lows | x) & highs; amps != 0; amps &= amps - 1 {
			if start := at + bits.TrailingZeros64(amps)/8 + 1; k.candidate(query, start) {
				return start
			}
		}
	}
	if at < len(query) {
		x := lastBytes(query, at) ^ '&'*ones
		for amps := ^(x&lows + lows | x) & highs; amps != 0; amps &= amps - 1 {
			if start := at + bits.TrailingZeros64(amps)/8 + 1; k.candidate(query, start) {
				return start
			}
		}
	}
	return len(query) + 1
}

// pairEnd returns the end of the pair that starts at query[at]. Most pairs are
// so short that checking a few words is faster than calling IndexByte.
func pairEnd(query string, at int) int {
	for range 4 {
		if at+8 > len(query) {
			break
		}
		x := load64(query, at) ^ '&'*ones
		if amps := ^(x&lows + lows | x) & highs; amps != 0 {
			return at + bits.TrailingZeros64(amps)/8
		}
		at += 8
	}
	if i := strings.IndexByte(query[at:], '&'); i >= 0 {
		return at + i
	}
	return len(query)
}

// lastBytes is like load64 for fewer than eight bytes, which it pads with zeros.
func lastBytes(s string, at int) (w uint64) {
	if len(s) >= 8 {
		return load64(s, len(s)-8) >> (8 * uint(at+8-len(s)))
	}
	for i := len(s) - 1; i >= at; i-- {
		w = w<<8 | uint64(s[i])
	}
	return w
}

// The negative results of find.
const (
	noKey  = -1 // the key is none of the names
	badKey = -2 // the key does not decode
)

// find returns the index of the name that the pair's key decodes to, or noKey or
// badKey. It also returns the length of the key.
func (k *keySet) find(pair string) (index, key int) {
	// One pass finds the end of the key, decodes it and hashes it.
	h := hashSeed
	plain, valid := true, true
	for key < len(pair) && pair[key] != '=' {
		c := pair[key]
		switch c {
		case '+':
			c, plain = ' ', false
		case '%':
			plain = false
			if o, ok := escape.Octet(pair, key); ok {
				c = o
				key += 2
			} else {
				valid = false
			}
		}
		h = hashByte(h, c)
		key++
	}
	if !valid {
		return badKey, key
	}
	if k.sorted != nil {
		return k.search(pair[:key]), key
	}
	mask := uint32(len(k.table) - 1)
	for slot := h & mask; k.table[slot] != 0; slot = (slot + 1) & mask {
		i := int(k.table[slot] - 1)
		if k.hashes[i] != h {
			continue
		}
		if plain && k.names[i] == pair[:key] || !plain && query.Equal(pair[:key], k.names[i]) {
			return i, key
		}
	}
	return noKey, key
}

// compareKey compares a valid key, decoded, with name.
func compareKey(key, name string) int {
	order, rest := query.ComparePrefix(key, name)
	return cmp.Or(order, len(rest))
}

// hasPrefix reports whether a key, decoded, begins with one of k.prefixes.
func (k *keySet) hasPrefix(key string) bool {
	_, found := sort.Find(len(k.prefixes), func(i int) int {
		order, _ := query.ComparePrefix(key, k.prefixes[i])
		return order
	})
	return found
}

// search looks up a valid key by binary search.
func (k *keySet) search(key string) int {
	low, high := 0, len(k.sorted)
	for low < high {
		middle := int(uint(low+high) >> 1)
		i := int(k.sorted[middle])
		switch c := compareKey(key, k.names[i]); {
		case c == 0:
			return i
		case c < 0:
			high = middle
		default:
			low = middle + 1
		}
	}
	return noKey
}

func sortedIndices(names []string) []int32 {
	sorted := make([]int32, len(names))
	for i := range sorted {
		sorted[i] = int32(i)
	}
	slices.SortFunc(sorted, func(a, b int32) int { return strings.Compare(names[a], names[b]) })
	return sorted
}
