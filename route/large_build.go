package route

// The hash tables of large hosts, and the chains of what matches beside each of
// their records.

import (
	"math/bits"
	"strings"
)

// indexPaths builds the indexes of the hosts that are not scanned.
func (x *index) indexPaths() {
	groups := uint32(0)
	for h := range x.hostCount() {
		if host := &x.hosts[h]; host.regex-host.first > fewRecords || x.isMixed(h) {
			last := groups + x.groupsFor(h)
			x.large = append(x.large, large{first: groups, last: last})
			host.large, groups = uint32(len(x.large)), last+1
		}
	}
	if groups == 0 {
		return
	}
	x.tags = make([]uint64, groups)
	x.cells = make([]cell, groups*8)
	x.parents = make([]uint32, groups*8)
	filters := filterCache{}
	for h := range x.hostCount() {
		switch host := &x.hosts[h]; {
		case host.large == 0:
		case x.isMixed(h):
			x.indexMixed(&x.large[host.large-1], h, filters)
		default:
			for at := host.regex; at > host.first; at-- { // backwards, so that parents come first
				r := &x.records[at-1]
				x.addCell(&x.large[host.large-1], r, r.to, host.longest())
			}
		}
	}
}

// groupsFor returns how many groups of eight cells the literal paths of a host
// need. A quarter of the cells stay empty, so that most searches end in the group
// in which they begin.
func (x *index) groupsFor(h int32) uint32 {
	n := uint32(0)
	for _, r := range x.run(h) {
		if t := r.pathType(); t != Template && !t.isRegex() {
			n++
		}
	}
	return n/6 + 1
}

// addCell adds the path of a record to its host, which has all that are less
// specific.
func (x *index) addCell(l *large, r *record, to, longest uint32) {
	t, path := r.pathType(), x.pathOf(r)
	c := cell{path: r.path, size: r.size, to: to}
	if t != Exact && len(path) <= 1 { // "/"
		at := max(l.root, l.last*8)
		x.cells[at], x.parents[at] = c, l.root
		l.root = at + 1
		return
	}
	parent := x.best(l, longest, path)
	hash := pathHash{sum: x.seed}
	for i := range len(path) {
		hash.add(path[i], uint32(i))
	}
	switch t {
	case Exact:
		l.exact = true
	case Prefix:
		l.depth |= 1 << min(strings.Count(path, "/"), 63)
	default:
		l.text |= 1 << (len(path) & 63)
	}
	sum := hash.of(uint32(len(path)), t)
	group := l.start(sum)
	for bytesOf(x.tags[group], 0) == 0 {
		group = l.next(group)
	}
	n := uint32(bits.TrailingZeros64(bytesOf(x.tags[group], 0)) / 8)
	x.tags[group] |= uint64(tagOf(sum)) << (n * 8)
	x.cells[group*8+n], x.parents[group*8+n] = c, parent
}
