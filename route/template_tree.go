package route

// The templates of a host form a radix tree over their outlines.

import (
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
)

// A node matches literal text, which may be empty, and then branches. The first
// element of index.nodes is unused, so that 0 means none for nodes as for lists.
type node struct {
	text                 uint64 // its bytes, the first in the lowest bits
	size                 uint32 // of text, at most maxNodeText
	firstChild, endChild uint32 // the nodes that continue with a literal byte, which is in index.labels
	param                uint32 // the node that continues after a parameter
	exact                uint32 // the list of the records that end here
	rest                 uint32 // the list of the records that match whatever follows
	best                 uint32 // the first of all records at or below it
}

// maxNodeText lets one load fetch a node's text and the byte that selects its child.
const maxNodeText = 7

// indexTemplates builds the tree for the given records, and returns its root.
func (x *index) indexTemplates(records []uint32) uint32 {
	if len(records) == 0 {
		return 0
	}
	if x.nodes == nil {
		x.addNode(0)
	}
	slices.SortFunc(records, func(a, b uint32) int {
		return cmp.Or(strings.Compare(x.pathOf(&x.records[a]), x.pathOf(&x.records[b])), cmp.Compare(a, b))
	})
	root := x.addNode(0)
	x.fillNode(root, records, 0)
	x.labels = slices.Grow(x.labels, 7) // child reads beyond the last
	return root
}

func (x *index) addNode(label byte) uint32 {
	x.nodes, x.labels = append(x.nodes, node{}), append(x.labels, label)
	return uint32(len(x.nodes) - 1)
}

// fillNode builds the subtree for records that are sorted by outline, and whose
// first depth bytes the nodes above have matched.
func (x *index) fillNode(id uint32, records []uint32, depth int) {
	remainder := func(at uint32) string { return x.pathOf(&x.records[at])[depth:] }
	first, last := remainder(records[0]), remainder(records[len(records)-1])
	n := node{firstChild: uint32(len(x.nodes)), endChild: uint32(len(x.nodes)), best: slices.Min(records)}
	for i := 0; i < min(len(first), maxNodeText) && first[i] == last[i] && first[i] < paramMark[0]; i++ {
		n.text |= uint64(first[i]) << (8 * i)
		n.size++
	}
	depth += int(n.size)

	nextByte := func(at uint32) string { return remainder(at)[:min(1, len(remainder(at)))] }
	var children [][]uint32
	for branch := range runs(records, func(a, b uint32) bool { return nextByte(a) == nextByte(b) }) {
		switch label := nextByte(branch[0]); label {
		case "":
			n.exact = x.addList(branch)
		case restMark:
			n.rest = x.addList(branch)
		case paramMark:
			n.param = x.addNode(0)
			children = append(children, branch)
		default:
			n.endChild = x.addNode(label[0]) + 1
			children = append(children, branch)
		}
	}
	x.nodes[id] = n
	for i, branch := range children {
		x.fillNode(n.firstChild+uint32(i), branch, depth+1)
	}
}

// nextTemplate returns the first record in [from, before) of a tree that matches
// path, or before if there is none.
func (x *index) nextTemplate(root uint32, path string, from, before uint32) uint32 {
	if len(path) >= 8 && !hasEscape(path) {
		return x.searchTree(root, []byte(path), 0, from, before) // the compiler makes no copy
	}
	var small [64]byte
	if len(path) <= len(small)-8 {
		return x.searchTree(root, escape.AppendNormal(small[:8], path, true), 8, from, before)
	}
	canonical := x.buffer()
	*canonical = escape.AppendNormal((*canonical)[:0], path, true)
	before = x.searchTree(root, *canonical, 0, from, before)
	x.buffers.Put(canonical)
	return before
}

// searchTree is nextTemplate for the canonical path[pos:], where path has at least
// eight bytes. It visits no node twice, and calls itself only where both a literal
// and a parameter may match.
func (x *index) searchTree(id uint32, path []byte, pos int, from, before uint32) uint32 {
	for id != 0 {
		n := &x.nodes[id]
		word, width := wordAt(path, pos), 8*n.size%64
		if word&(1<<width-1) != n.text || n.best >= before {
			break
		}
		if n.rest != 0 {
			before = min(before, x.nextInList(n.rest, from))
		}
		pos += int(n.size)
		if pos == len(path) {
			if n.exact != 0 {
				before = min(before, x.nextInList(n.exact, from))
			}
			break
		}
		c := byte(word >> width)
		id = n.firstChild
		if n.endChild != id+1 || x.labels[id] != c { // most nodes have one child
			id = x.child(n, c)
		}
		if n.param == 0 || c == '/' {
			pos++
			continue
		}
		if id != 0 {
			before = x.searchTree(id, path, pos+1, from, before)
		}
		for skipped := 8; skipped == 8 && pos < len(path); pos += skipped {
			skipped = bits.TrailingZeros64(matchBytes(wordAt(path, pos), '/')) / 8
		}
		id, pos = n.param, min(pos, len(path))
	}
	return before
}

// child returns the node that continues n with the literal byte c, or 0. It
// compares eight labels at a time, because a loop over single ones ends at a point
// that the processor cannot predict.
func (x *index) child(n *node, c byte) uint32 {
	for at := n.firstChild; at < n.endChild; at += 8 {
		if found := matchBytes(binary.LittleEndian.Uint64(x.labels[at:at+8]), c); found != 0 {
			at += uint32(bits.TrailingZeros64(found) / 8)
			if at < n.endChild {
				return at
			}
		}
	}
	return 0
}
