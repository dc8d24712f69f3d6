package route

// The order in which the routes of a host are tried: by priority, then by path, then by conditions, and then
// as they were declared. sortHost sorts them for a table, and Order does so for callers. The two must agree
// on any two routes that can match the same request.
//
// Among paths, Exact comes first, then RegexFirst, then prefixes and templates, and last Regex. Prefixes and
// templates go by the length of their literal beginning. So the Prefix /users/admin, with 12 literal bytes,
// comes before /users/{id} with 7, and that before the Prefix /users with 6.
//
// The code sorts pendingRoutes, which are the valid routes that a builder has collected (build.go). Each has
// a key, a number that packs the rules for paths so that the lowest key comes first.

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

// The class of a path, which is the top of pendingRoute.key. The bits of a key are:
//
//	63-62  the class
//	61-34  for a prefix or template: a number that falls as its literal beginning gets longer
//	33-32  for equal lengths: 0 for a Template, 1 for a Prefix, 2 for a TextPrefix
//	31-0   for a literal path: its offset in the text of all paths, which only keeps equal paths together
//	       for a template: its place among all templates, from numberTemplates
//	       for an expression: the index of the first route with its pattern, from numberExpressions
const (
	exactKey = iota << 62
	regexFirstKey
	prefixKey // Template, Prefix and TextPrefix
	regexKey
)

// pathKey returns the key of a path that is no expression. n is the number of literal bytes that the path
// begins with. The Prefix "/" is stored as "", but counts as one byte, like the TextPrefix "/".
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

// rank is the key as Order compares it, without the offset of a literal path. The Exact paths /a and /b never
// match the same request, so Order leaves them to their conditions and the order of declaration.
func (pr *pendingRoute) rank() uint64 {
	if t := pr.pathType(); t == Template || t.isRegex() {
		return pr.key
	}
	return pr.key &^ math.MaxUint32
}

func (pr *pendingRoute) pathType() PathType { return PathType(pr.sizeAndType & typeMask) }

// numberTemplates completes the keys of templates. It sorts the templates so that /{a}/x, which has a literal
// segment, comes before /{a}/{b}, and puts each one's place in that order into the low bits of its key.
// Two different templates share a place if neither is more specific, as /{a}.{b} and /{a}-{b} do, and hasTies
// reports that. Templates that differ only in the names of their parameters count as the same.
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
	rank := uint64(0) // the place of the current template
	for i, t := range templates {
		switch {
		case i == 0 || t.path == templates[i-1].path: // the same template: it is stored once, without its names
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
	firsts := map[pendingRoute]uint32{} // by pattern, which is a route with the other fields cleared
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

// rank returns the numbers that decide between conditions, the most important first. Unlike in the rank of a
// path, higher numbers win. So a route that asks for a method beats one that only tests headers.
func (c *conditions) rank() [5]int {
	return [5]int{min(len(c.scheme), 1), min(len(c.methods), 1), len(c.headers), len(c.cookies), len(c.query)}
}
