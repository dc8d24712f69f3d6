package route

// The templates of a host form a radix tree over their outlines.

import (
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// A node matches literal text, which may be empty, and then branches. The first
// element of index.nodes is unused, so that 0 means none for nodes as for lists.
type node struct {
	text, mask [2]uint64 // its bytes, the first in the lowest bits, and the bits that they take
	size       uint8     // of text
	isPlain    bool      // it has no param, mixed or rest
	children   fork      // the nodes that continue with a literal byte
	param      uint32    // the node that continues after a parameter that is a whole segment
	mixed      uint32    // the root of the suffix tree of the mixed segments that have their first parameter here
	exact      uint32    // the list of the records that end here
	rest       uint32    // the list of the records that match whatever follows
	best       uint32    // the first of all records at or below it
}

// maxNodeText is the size of node.text.
const maxNodeText = 16

// A fork chooses among children by one byte. It has a slot in index.slots for each byte from the
// lowest that leads to a child up to the highest. That holds the child, or 0.
type fork struct {
	firstSlot     uint32
	lowest, slots uint8
}

// A branch is a child with the byte that leads to it.
type branch struct {
	label byte
	child uint32
}

// addFork returns a fork for branches that are sorted by their labels.
func (x *index) addFork(branches []branch) fork {
	if len(branches) == 0 {
		return fork{}
	}
	lowest, highest := branches[0].label, branches[len(branches)-1].label
	f := fork{firstSlot: uint32(len(x.slots)), lowest: lowest, slots: highest - lowest + 1}
	x.slots = append(x.slots, make([]uint32, f.slots)...)
	for _, b := range branches {
		x.slots[f.firstSlot+uint32(b.label-lowest)] = b.child
	}
	return f
}

// child returns the child to which c leads, or 0.
func (x *index) child(f *fork, c byte) uint32 {
	if slot := c - f.lowest; slot < f.slots {
		return x.slots[f.firstSlot+uint32(slot)]
	}
	return 0
}

// indexTemplates builds the tree for the given records, and returns its root.
func (x *index) indexTemplates(records []uint32) uint32 {
	if len(records) == 0 {
		return 0
	}
	if x.nodes == nil {
		x.nodes = make([]node, 1)
	}
	slices.SortFunc(records, func(a, b uint32) int {
		return cmp.Or(strings.Compare(x.pathOf(&x.records[a]), x.pathOf(&x.records[b])), cmp.Compare(a, b))
	})
	return x.addTree(records, 0)
}

// addTree builds the subtree for records that are sorted by outline, and whose
// first depth bytes the nodes above have matched. It returns its root.
func (x *index) addTree(records []uint32, depth int) uint32 {
	id := uint32(len(x.nodes))
	x.nodes = append(x.nodes, node{})

	remainder := func(at uint32) string { return x.pathOf(&x.records[at])[depth:] }
	first, last := remainder(records[0]), remainder(records[len(records)-1])
	n := node{best: slices.Min(records)}
	for i := 0; i < min(len(first), maxNodeText) && first[i] == last[i] && !isMark(first[i]); i++ {
		n.text[i/8] |= uint64(first[i]) << (i % 8 * 8)
		n.mask[i/8] |= 0xff << (i % 8 * 8)
		n.size++
	}
	depth += int(n.size)

	nextByte := func(at uint32) string { return remainder(at)[:min(1, len(remainder(at)))] }
	var children []branch
	for same := range runs(records, func(a, b uint32) bool { return nextByte(a) == nextByte(b) }) {
		switch label := nextByte(same[0]); label {
		case "":
			n.exact = x.addList(same)
		case restMark:
			n.rest = x.addList(same)
		case paramMark:
			n.param = x.addTree(same, depth+1)
		case mixedMark[:1]:
			n.mixed = x.addMixedSegments(same, depth)
		default:
			children = append(children, branch{label[0], x.addTree(same, depth+1)})
		}
	}
	n.children, n.isPlain = x.addFork(children), n.param|n.mixed|n.rest == 0
	x.nodes[id] = n
	return id
}

// padding follows a path while it is searched, so that the text of a node can be compared at any of its
// offsets. The slash ends the search for the end of a segment.
const padding = "/\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"

// A treeSearch looks for the first record in [from, before) that matches a path.
type treeSearch struct {
	padded       []byte // the canonical path and padding
	from, before uint32 // before becomes the best record so far
}

// nextTemplate returns the first record in [from, before) of a tree that matches
// path, or before if there is none.
func (x *index) nextTemplate(root uint32, path string, from, before uint32) uint32 {
	var small [256]byte
	if len(path) <= len(small)-len(padding) {
		s := treeSearch{appendPadded(small[:0], path), from, before}
		x.searchTree(&s, root, 0)
		return s.before
	}
	buf := buffers.Get().(*[]byte)
	*buf = appendPadded((*buf)[:0], path)
	s := treeSearch{*buf, from, before}
	x.searchTree(&s, root, 0)
	buffers.Put(buf)
	return s.before
}

// appendPadded appends the canonical form of path, and padding.
func appendPadded(dst []byte, path string) []byte {
	plain := indexOrLen(path, '%')
	dst = append(dst, path[:plain]...)
	if plain < len(path) {
		dst = escape.AppendNormal(dst, path[plain:], true)
	}
	return append(dst, padding...)
}

// searchTree continues s at a node, for the path from pos on. It visits no node twice, and calls
// itself only where several branches may match.
func (x *index) searchTree(s *treeSearch, id uint32, pos int) {
	for id != 0 {
		var n *node
		n, pos = x.descend(s.padded, id, pos)
		if n == nil || n.best >= s.before {
			return
		}
		if n.rest != 0 {
			s.before = min(s.before, x.nextInList(n.rest, s.from))
		}
		if pos == len(s.padded)-len(padding) {
			if n.exact != 0 {
				s.before = min(s.before, x.nextInList(n.exact, s.from))
			}
			return
		}
		c := s.padded[pos]
		id = x.child(&n.children, c)
		if n.param|n.mixed == 0 || c == '/' {
			pos++
			continue
		}
		if id != 0 {
			x.searchTree(s, id, pos+1)
		}
		end := segmentEnd(s.padded, pos)
		if n.mixed != 0 {
			x.searchSuffixTree(s, n.mixed, pos, end)
		}
		id, pos = n.param, end
		if x.nodes[id].best >= s.before {
			return
		}
	}
}

// descend follows literal text from a node on, and returns the node at which the path ends or that is not
// plain, with the offset after its text. The node is nil if the text differs. Most of a lookup is spent in this
// loop, which keeps its variables in registers because it calls nothing.
func (x *index) descend(padded []byte, id uint32, pos int) (*node, int) {
	for end := len(padded) - len(padding); id != 0; pos++ {
		n, words := &x.nodes[id], (*[maxNodeText]byte)(padded[pos:])
		low, high := binary.LittleEndian.Uint64(words[:]), binary.LittleEndian.Uint64(words[8:])
		pos += int(n.size)
		if low&n.mask[0] != n.text[0] || high&n.mask[1] != n.text[1] || pos > end {
			break
		}
		if pos == end || !n.isPlain {
			return n, pos
		}
		id = x.child(&n.children, padded[pos])
	}
	return nil, 0
}

// segmentEnd returns the offset of the first slash from pos on, which may be that of the padding.
func segmentEnd(padded []byte, pos int) int {
	for ; ; pos += 8 {
		if found := matchBytes(binary.LittleEndian.Uint64(padded[pos:]), '/'); found != 0 {
			return pos + bits.TrailingZeros64(found)/8
		}
	}
}
