package route

// Ranked hosts: large hosts whose paths differ in priority, so that the longest
// match need not be the best. The cells still chain all paths that match a
// request, but the field to of a cell is the list of all records with its path.
// Of two records, the one with the lower index is tried first.

import (
	"cmp"
	"math"
	"slices"
)

const noRecord = math.MaxUint32

// needsRanking reports whether the hashed records of a host differ in priority.
func (x *index) needsRanking(h *host) bool { return x.priority(h.first) != x.priority(h.regex-1) }

// rank makes the lists and the cells of a host.
func (x *index) rank(l *large, h *host) {
	var paths, exprs []uint32
	for at := h.first; at < h.regex; at++ {
		if x.records[at].pathType().isRegex() {
			exprs = append(exprs, at)
		} else {
			paths = append(paths, at)
		}
	}
	key := func(at uint32) uint64 {
		r := &x.records[at]
		return pathKey(r.path, r.pathType(), int(r.size>>typeBits))
	}
	slices.SortFunc(paths, func(a, b uint32) int { // parents first
		return cmp.Or(cmp.Compare(key(b), key(a)), cmp.Compare(a, b))
	})
	first := 0
	for i, at := range paths {
		if i+1 == len(paths) || key(at) != key(paths[i+1]) {
			x.addCell(l, &x.records[at], x.addList(paths[first:i+1]), h.longest())
			first = i + 1
		}
	}
	l.ranked, l.exprs = true, x.addList(exprs)
}

// addList stores ascending records and returns the offset by which list finds
// them.
func (x *index) addList(records []uint32) uint32 {
	at := uint32(len(x.lists))
	x.lists = append(append(x.lists, uint32(len(records))), records...)
	return at
}

func (x *index) list(at uint32) []uint32 { return x.lists[at+1:][:x.lists[at]] }

// inRanked is inLarge for a ranked host, where best is the cell of the
// longest match, plus 1. It merges the records of that chain with the regular
// expressions.
func (x *index) inRanked(l *large, best uint32, path string, req *request) (int32, error) {
	exprs := x.list(l.exprs)
	for at := x.nextRanked(best, 0); ; at = x.nextRanked(best, at+1) {
		for ; len(exprs) > 0 && exprs[0] < at; exprs = exprs[1:] {
			if route, err := x.scanSlow(x.records[exprs[0]:][:1], path, req); route >= 0 || err != nil {
				return route, err
			}
		}
		if at == noRecord {
			return -1, nil
		}
		if route, err := x.choose(x.records[at].to, req); route >= 0 || err != nil {
			return route, err
		}
	}
}

// nextRanked returns the first record at or after from in a chain of cells, or
// noRecord.
func (x *index) nextRanked(chain, from uint32) uint32 {
	next := uint32(noRecord)
	for ; chain != 0; chain = x.parents[chain-1] {
		records := x.list(x.cells[chain-1].to)
		if i, _ := slices.BinarySearch(records, from); i < len(records) {
			next = min(next, records[i])
		}
	}
	return next
}
