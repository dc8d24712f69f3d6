package route

// The order in which routes are tried. The routes of a host are sorted by priority, then by a key for their
// path, then by their conditions, and then as they were declared. The lowest key comes first. Its bits are:
//
//	63-62  the class: Exact, then RegexFirst, then the three types of prefix, then Regex
//	61-34  for a prefix or template: a number that falls as its literal beginning gets longer
//	33-32  for equal lengths: 0 for a Template, 1 for a Prefix, 2 for a TextPrefix
//	31-0   for a literal path: its offset in index.text, which only keeps equal paths together
//	       for a template: its place among all templates; see numberTemplates
//	       for an expression: the index of the first route with its pattern; see numberExpressions
//
// So the Prefix /users/admin, with 12 literal bytes, comes before /users/{id} with 7, and that before the
// Prefix /users with 6. Order, which is for callers, and sortHost, which is for tables, must agree on any
// two routes that can match the same request.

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
	numberExpressions(b.pending)
	slices.SortFunc(b.pending, func(p, q pendingRoute) int {
		if p.host != q.host {
			return cmp.Or(cmp.Compare(b.specificity(q.host), b.specificity(p.host)), cmp.Compare(p.host, q.host))
		}
		return cmp.Or(cmp.Compare(q.priority, p.priority), cmp.Compare(p.rank(), q.rank()),
			b.when[p.when].compare(&b.when[q.when]), cmp.Compare(p.route, q.route))
	})
	order := make([]int, 0, len(routes))
	for _, pr := range b.pending {
		order = append(order, int(pr.route))
	}
	for _, fault := range b.errs {
		order = append(order, fault.Index)
	}
	return slices.Compact(order) // a route can have several errors
}

// specificity is greater for a host that is tried earlier.
func (b *builder) specificity(id uint32) uint32 {
	h := &b.hosts[id]
	if h.nameLen() == 0 || b.text[h.name] == '.' { // the empty host, or a wildcard, which is stored without its *
		return h.nameLen()
	}
	return math.MaxUint32
}

// The top bits of pendingRoute.key, in order of precedence.
const (
	exactKey = iota << 62
	regexFirstKey
	prefixKey // Template, Prefix and TextPrefix
	regexKey
)

// pathKey returns the key of the path stored at offset in index.text. n is the number of literal bytes
// that the path begins with. The Prefix "/" is stored as "", but counts as one byte,
// like the TextPrefix "/". The table at the top of this file explains the shifts.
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

// rank returns the key without the offset of a literal path. The offset only separates paths that never
// match the same request, so Order leaves those to their conditions and the order of declaration.
func (pr *pendingRoute) rank() uint64 {
	if t := pr.pathType(); t == Template || t.isRegex() {
		return pr.key
	}
	return pr.key &^ math.MaxUint32
}

func (pr *pendingRoute) pathType() PathType { return PathType(pr.sizeAndType & typeMask) }

// numberTemplates sorts the templates, so that a literal segment comes before a parameter, and replaces the
// offset in each key with the template's place in that order. Two templates share a place if neither is more
// specific. hasTies reports whether different templates do so, such as /{a}.{b} and /{a}-{b}. Templates that
// differ only in the names of their parameters count as the same.
func (b *builder) numberTemplates() (hasTies bool) {
	type template struct {
		*pendingRoute
		precedence []byte // sorts lower for the more specific template
	}
	templates := make([]template, 0, len(b.templates))
	for i := range b.pending {
		if pr := &b.pending[i]; pr.pathType() == Template {
			templates = append(templates, template{pr, precedenceOf(b.text[pr.path:][:pr.sizeAndType>>typeBits])})
		}
	}
	slices.SortFunc(templates, func(p, q template) int { return bytes.Compare(p.precedence, q.precedence) })
	rank := uint64(0)
	for i, t := range templates {
		switch {
		case i == 0 || t.path == templates[i-1].path: // the same template, apart from names
		case bytes.Equal(t.precedence, templates[i-1].precedence):
			hasTies = true
		default:
			rank++
		}
		t.key = t.key&^math.MaxUint32 | rank
	}
	return hasTies
}

// numberExpressions completes the keys of regular expressions. Routes with one
// pattern are tried together, at the place of the first that was declared.
func numberExpressions(routes []pendingRoute) {
	firsts := map[pendingRoute]uint32{}
	for i := range routes {
		pr := &routes[i]
		if !pr.pathType().isRegex() {
			continue
		}
		pattern := pendingRoute{host: pr.host, path: pr.path, sizeAndType: pr.sizeAndType, priority: pr.priority}
		if _, ok := firsts[pattern]; !ok {
			firsts[pattern] = pr.route
		}
		pr.key |= uint64(firsts[pattern])
	}
}

// sortHost sorts the routes of one host by precedence.
func (x *index) sortHost(routes []pendingRoute) {
	numberExpressions(routes)
	slices.SortFunc(routes, func(a, b pendingRoute) int {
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

// rank returns the numbers that decide between conditions, the most important first. Higher ones win.
func (c *conditions) rank() [5]int {
	return [5]int{min(len(c.scheme), 1), min(len(c.methods), 1), len(c.headers), len(c.cookies), len(c.query)}
}
