package route

// Finding the longest literal match by hashing. One pass over the request's path
// hashes each prefix that could be the path of a record. These are then looked up,
// the longest first.

import (
	"math/bits"

	"github.com/readdress/readdress/internal/text/escape"
)

// A pathTable is the hash table of the Exact, Prefix and TextPrefix paths of one
// host.
//
// If /a/b matches a request, then so does the Prefix /a, whatever the request is.
// Each cell therefore has a parent, the next best cell that matches its path. A
// lookup searches only for the longest match, and follows the parents if its
// conditions fail.
type pathTable struct {
	firstGroup   uint32 // the hashed cells are in the groups from here up to rootGroup
	rootGroup    uint32 // holds the Prefix and TextPrefix "/", which match every path
	root         uint32 // the best cell of rootGroup, plus 1; 0 if it is empty
	merged       uint32 // index in index.merged, plus 1; 0 if the host is not merged
	prefixDepths uint64 // bit min(n, 63) is set if a Prefix has n slashes
	textLengths  uint64 // bit n%64 is set if a TextPrefix has n bytes
	hasExact     bool
}

// A cell is a slot of a pathTable. It repeats the fields of its record, which saves
// a cache miss. Cells come in groups of eight whose tags are compared at once.
type cell struct {
	path        uint32
	sizeAndType uint32
	target      uint32 // in a merged host, a list of records instead
}

// findHashed is findInHost for the records in a pathTable. longest is the length of
// their longest path.
func (x *index) findHashed(pt *pathTable, longest uint32, path string, req *request) (int32, error) {
	for at := x.longestMatch(pt, longest, path); at != 0; at = x.parents[at-1] {
		route, err := x.chooseRoute(x.cells[at-1].target, req)
		if route >= 0 {
			return route, err
		}
	}
	return -1, nil
}

// longestMatch returns the most specific cell that matches path, plus 1, or 0 if
// none does. It ignores conditions and priorities.
func (x *index) longestMatch(pt *pathTable, longest uint32, path string) uint32 {
	var m cellMatch
	var list probeList
	hash := pathHash{sum: x.seed}
	i, size, depth := 0, uint32(0), uint(0) // size is the length of path[:i] in canonical form
	// Take whole words while only slashes can end a match and there are no escapes.
	for pt.textLengths == 0 && i+8 <= min(len(path), int(longest)) {
		word := load64(path, i)
		if matchBytes(word, '%') != 0 {
			break
		}
		for found := matchBytes(word, '/'); found != 0; found &= found - 1 {
			if pt.prefixDepths>>min(depth, 63)&1 != 0 {
				if list.full() {
					x.probe(&m, pt, path, &list)
				}
				n := bits.TrailingZeros64(found) / 8
				part := pathHash{hash.sum, word & (1<<(8*n) - 1)}
				list.add(part, i+n, size+uint32(n), Prefix)
			}
			depth++
		}
		hash.addWord(word)
		i += 8
		size += 8
	}
	// Take the rest byte by byte.
	for {
		end := i == len(path)
		if list.full() {
			x.probe(&m, pt, path, &list)
		}
		if pt.textLengths>>(size&63)&1 != 0 {
			list.add(hash, i, size, TextPrefix)
		}
		if (end || path[i] == '/') && pt.prefixDepths>>min(depth, 63)&1 != 0 {
			list.add(hash, i, size, Prefix)
		}
		if end && pt.hasExact {
			list.add(hash, i, size, Exact)
		}
		if end || size >= longest {
			x.probe(&m, pt, path, &list)
			if m.cell == 0 {
				return pt.root
			}
			return m.cell
		}
		c := path[i]
		if c == '/' {
			depth++
		}
		if c == '%' {
			if octet, ok := escape.Octet(path, i); ok {
				var unit [3]byte
				for _, c := range appendCanonical(unit[:0], octet) {
					hash.add(c, size)
					size++
				}
				i += 3
				continue
			}
		}
		hash.add(c, size)
		size++
		i++
	}
}

// A probeList holds prefixes of a request's path that are yet to be looked up, the shortest
// first. They are looked up in reverse order and the first hit ends the search, so usually only
// one cell has to be read from memory.
type probeList struct {
	keys [8]probeKey
	n    int
}

type probeKey struct {
	hash        uint64
	end         int    // the length of the prefix as the request spells it
	sizeAndType uint32 // as in a record
}

// full reports whether the list lacks room for one key of each of the three types.
func (list *probeList) full() bool { return list.n > len(list.keys)-3 }

func (list *probeList) add(hash pathHash, end int, size uint32, t PathType) {
	list.keys[list.n] = probeKey{hash.finish(size, t), end, size<<typeBits | uint32(t)}
	list.n++
}

// A cellMatch is the longest match that has been found so far.
type cellMatch struct {
	cell uint32 // its index plus 1, or 0 if there is no match yet
	size uint32 // the length of its canonical path
	end  int    // the length of that path as the request spells it
}

// probe looks up the keys of the list, the longest first, stores the first hit in
// m, and empties the list. A hit must descend from the previous match, so only the
// bytes after that are compared, which keeps the whole pass linear.
func (x *index) probe(m *cellMatch, pt *pathTable, path string, list *probeList) {
	for n := list.n - 1; n >= 0; n-- {
		c := &list.keys[n]
		tag := tagOf(c.hash)
		for group := pt.groupFor(c.hash); ; group = pt.nextGroup(group) {
			word := x.tags[group]
			for found := matchBytes(word, tag); found != 0; found &= found - 1 {
				at := group*8 + uint32(bits.TrailingZeros64(found)/8)
				cell := &x.cells[at]
				if cell.sizeAndType != c.sizeAndType || !x.hasAncestor(at+1, m.cell) {
					continue
				}
				size := c.sizeAndType >> typeBits
				rest := path[m.end:c.end]
				if n, ok := escape.CutPrefix(rest, x.text[cell.path+m.size:cell.path+size], false); ok && n == len(rest) {
					*m = cellMatch{at + 1, size, c.end}
					list.n = 0
					return
				}
			}
			if matchBytes(word, 0) != 0 {
				break
			}
		}
	}
	list.n = 0
}

// hasAncestor reports whether following the parents from cell at leads to above.
// Both are indexes plus 1, and 0 is an ancestor of every cell.
func (x *index) hasAncestor(at, above uint32) bool {
	for above != 0 && at != above {
		if at == 0 {
			return false
		}
		at = x.parents[at-1]
	}
	return true
}

// groupFor returns the group at which the search for a hash begins.
func (pt *pathTable) groupFor(hash uint64) uint32 {
	return pt.firstGroup + uint32(uint64(uint32(hash))*uint64(pt.rootGroup-pt.firstGroup)>>32)
}

// nextGroup returns the group at which a search continues after a full one.
func (pt *pathTable) nextGroup(group uint32) uint32 {
	group++
	if group == pt.rootGroup {
		return pt.firstGroup
	}
	return group
}

// tagOf returns the byte of a hash that index.tags holds. It is never 0, which
// marks an empty cell.
func tagOf(hash uint64) byte { return byte(max(hash>>56, 1)) }

// appendCanonical appends the canonical form of an escaped octet.
func appendCanonical(dst []byte, octet byte) []byte {
	if escape.IsUnreserved(octet) {
		return append(dst, octet)
	}
	return escape.Append(dst, octet)
}

// A pathHash hashes a canonical path incrementally, eight bytes at a time.
type pathHash struct {
	sum     uint64
	pending uint64 // the bytes since the last complete word
}

// add adds the byte at offset size.
func (h *pathHash) add(c byte, size uint32) {
	h.pending |= uint64(c) << (size % 8 * 8)
	if size%8 == 7 {
		h.addWord(h.pending)
		h.pending = 0
	}
}

func (h *pathHash) addWord(word uint64) { h.sum = mix(h.sum^word, multiplier1) }

// finish returns the hash for a record of type t with the size bytes added so far.
func (h *pathHash) finish(size uint32, t PathType) uint64 {
	return mix(h.sum^h.pending, multiplier2^uint64(size<<typeBits|uint32(t)))
}
