package route

// The order in which routes are tried.

import (
	"bytes"
	"cmp"
	"math"
	"slices"
)

// Order returns the indexes of routes in the order in which a table tries them:
// exact hosts as they first appear, then wildcards, the longest first, then the
// empty host, and the routes of each host by precedence. Routes that NewTable
// would refuse come last. It is for programs that write routes for a system in
// which the first match wins, and builds no table.
func Order[T any](routes []Route[T], opts *Options) []int {
	b := newBuilder(len(routes), newChecker(opts, false))
	for i := range routes {
		b.add(i, &routes[i].Pattern, &routes[i].When)
	}
	b.numberTemplates()
	numberExpressions(b.items)
	slices.SortFunc(b.items, func(p, q item) int {
		if p.host != q.host {
			return cmp.Or(cmp.Compare(b.specificity(q.host), b.specificity(p.host)), cmp.Compare(p.host, q.host))
		}
		return cmp.Or(cmp.Compare(q.priority, p.priority), cmp.Compare(p.rank(), q.rank()),
			b.when[p.when].compare(&b.when[q.when]), cmp.Compare(p.route, q.route))
	})
	order := make([]int, 0, len(routes))
	for _, it := range b.items {
		order = append(order, int(it.route))
	}
	for _, fault := range b.errs {
		order = append(order, fault.Index)
	}
	return slices.Compact(order) // a route can have several faults
}

// specificity is greater for a host that is tried earlier.
func (b *builder) specificity(id uint32) uint32 {
	h := &b.hosts[id]
	if h.size() == 0 || b.text[h.name] == '.' {
		return h.size()
	}
	return math.MaxUint32
}

// The classes of item keys, in order of precedence.
const (
	exactKey = iota << 62
	regexFirstKey
	prefixKey // Template, Prefix and TextPrefix
	regexKey
)

// pathKey returns the sort key of a path at an offset in the text that begins with
// n literal bytes. Exact paths come first, then the longest, and among equally long
// ones Template, Prefix and TextPrefix. The Prefix "/" is stored as "", but counts
// as one byte.
func pathKey(offset uint32, t PathType, n int) uint64 {
	key := uint64(offset)
	switch t {
	case Exact:
		return exactKey | key
	case Prefix:
		key |= 1 << 32
	case TextPrefix:
		key |= 2 << 32
	}
	return prefixKey | uint64(1<<28-max(n, 1))<<34 | key
}

// rank returns the key without the offset, which only tells apart paths that no
// request matches together.
func (it *item) rank() uint64 {
	if t := it.pathType(); t == Template || t.isRegex() {
		return it.key
	}
	return it.key &^ math.MaxUint32
}

func (it *item) pathType() PathType { return PathType(it.size & typeMask) }

// numberTemplates replaces the offset in the key of each template with the rank of
// its outline, which puts a literal segment before a parameter.
func (b *builder) numberTemplates() {
	templates := make([]*item, 0, len(b.templates))
	for i := range b.items {
		if b.items[i].pathType() == Template {
			templates = append(templates, &b.items[i])
		}
	}
	outline := func(it *item) []byte { return b.text[it.path:][:it.size>>typeBits] }
	slices.SortFunc(templates, func(p, q *item) int { return bytes.Compare(outline(p), outline(q)) })
	rank := uint64(0)
	for i, it := range templates {
		if i > 0 && it.path != templates[i-1].path {
			rank++
		}
		it.key = it.key&^math.MaxUint32 | rank
	}
}

// numberExpressions completes the keys of regular expressions. Routes with one
// pattern are tried together, at the place of the first that was declared.
func numberExpressions(items []item) {
	firsts := map[item]uint32{}
	for i := range items {
		it := &items[i]
		if !it.pathType().isRegex() {
			continue
		}
		pattern := item{host: it.host, path: it.path, size: it.size, priority: it.priority}
		if _, ok := firsts[pattern]; !ok {
			firsts[pattern] = it.route
		}
		it.key |= uint64(firsts[pattern])
	}
}

// sortHost sorts the items of one host by precedence.
func (x *index) sortHost(items []item) {
	numberExpressions(items)
	slices.SortFunc(items, func(a, b item) int {
		switch {
		case a.priority != b.priority:
			return cmp.Compare(b.priority, a.priority)
		case a.key != b.key:
			return cmp.Compare(a.key, b.key)
		}
		return cmp.Or(x.when[a.when].compare(&x.when[b.when]), cmp.Compare(a.route, b.route))
	})
}

// compare is negative if routes with c come before those with d on one pattern.
func (c *conditions) compare(d *conditions) int {
	a, b := c.rank(), d.rank()
	return slices.Compare(b[:], a[:])
}

// rank returns the numbers that decide between conditions, in that order.
func (c *conditions) rank() [5]int {
	return [5]int{min(len(c.scheme), 1), min(len(c.methods), 1), len(c.headers), len(c.cookies), len(c.query)}
}
