package route

// Building the hash tables of paths.

import (
	"math/bits"
	"strings"
)

// indexPaths builds the indexes of the hosts that are not scanned.
func (x *index) indexPaths() {
	groups := uint32(0)
	for h := range x.hostCount() {
		if host := &x.hosts[h]; host.regexTail-host.first > fewRecords || x.isMerged(h) {
			last := groups + x.groupsFor(h)
			x.pathTables = append(x.pathTables, pathTable{firstGroup: groups, rootGroup: last})
			host.pathTable, groups = uint32(len(x.pathTables)), last+1
		}
	}
	if groups == 0 {
		return
	}
	x.tags = make([]uint64, groups)
	x.cells = make([]cell, groups*8)
	x.parents = make([]uint32, groups*8)
	filters := newFilterCache()
	for h := range x.hostCount() {
		switch host := &x.hosts[h]; {
		case host.pathTable == 0:
		case x.isMerged(h):
			x.indexMerged(&x.pathTables[host.pathTable-1], h, filters)
		default:
			for at := host.regexTail; at > host.first; at-- { // backwards, so that parents come first
				r := &x.records[at-1]
				x.addCell(&x.pathTables[host.pathTable-1], r, r.target, host.longestPath())
			}
		}
	}
}

// groupsFor returns how many groups of eight cells the literal paths of a host
// need. A quarter of the cells stay empty, so that most searches end in the group
// in which they begin.
func (x *index) groupsFor(h int32) uint32 {
	n := uint32(0)
	for _, r := range x.recordsOf(h) {
		if t := r.pathType(); t != Template && !t.isRegex() {
			n++
		}
	}
	return n/6 + 1
}

// addCell adds the path of a record to a table. All less specific paths must have
// been added, because its parent is among them.
func (x *index) addCell(pt *pathTable, r *record, target, longest uint32) {
	t, path := r.pathType(), x.pathOf(r)
	c := cell{path: r.path, sizeAndType: r.sizeAndType, target: target}
	if t != Exact && len(path) <= 1 { // "/"
		at := max(pt.root, pt.rootGroup*8)
		x.cells[at], x.parents[at] = c, pt.root
		pt.root = at + 1
		return
	}
	parent := x.longestMatch(pt, longest, path)
	hash := pathHash{sum: x.seed}
	for i := range len(path) {
		hash.add(path[i], uint32(i))
	}
	switch t {
	case Exact:
		pt.hasExact = true
	case Prefix:
		pt.prefixDepths |= 1 << min(strings.Count(path, "/"), 63)
	default:
		pt.textLengths |= 1 << (len(path) & 63)
	}
	sum := hash.finish(uint32(len(path)), t)
	group := pt.groupFor(sum)
	for matchBytes(x.tags[group], 0) == 0 {
		group = pt.nextGroup(group)
	}
	n := uint32(bits.TrailingZeros64(matchBytes(x.tags[group], 0)) / 8)
	x.tags[group] |= uint64(tagOf(sum)) << (n * 8)
	x.cells[group*8+n], x.parents[group*8+n] = c, parent
}
