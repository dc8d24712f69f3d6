package route

// The builder: from routes to an index, in time linear in their text but for
// sorting the routes of one host.

import (
	"cmp"
	"errors"
	"iter"
	"math"
	"math/rand/v2"
	"slices"
)

type builder struct {
	checker

	text      []byte
	hosts     []host
	hostIDs   map[string]uint32 // by name, and by other spellings of it
	paths     map[string]uint32 // offsets in text
	exprs     []expression
	exprIDs   map[string]uint32
	when      []conditions
	whenIDs   map[string]uint32
	templates map[uint32]string
	items     []item

	lastHost string // of the route before, which is often the same
	lastID   uint32
}

// An item is a route on its way into the index.
type item struct {
	priority int
	key      uint64 // orders the items of a host and a priority; equal for equal patterns
	path     uint32 // as record.path
	size     uint32 // as record.size
	route    uint32
	when     uint32
	host     uint32
}

// newBuilder returns a builder for so many routes.
func newBuilder(routes int, c checker) *builder {
	return &builder{
		checker:   c,
		items:     make([]item, 0, routes),
		templates: map[uint32]string{},
		hostIDs:   map[string]uint32{},
		paths:     make(map[string]uint32, routes/2),
		exprIDs:   map[string]uint32{},
		when:      make([]conditions, 1),
		whenIDs:   map[string]uint32{},
	}
}

// add adds a route, or its faults.
func (b *builder) add(i int, p *Pattern, w *Conditions) {
	b.at = i
	faults := len(b.errs)
	if i >= maxIndex {
		b.failf("Pattern", "too many routes: at most %d", maxIndex)
		return
	}
	it := item{route: uint32(i), host: b.host(p.Host), priority: p.Priority}
	switch p.Type {
	case Regex, RegexFirst:
		b.regex(&it, p)
	case Template:
		if canonical, outline, ok := b.template(p.Path); ok {
			b.templates[it.route] = canonical
			b.setPath(&it, outline, Template)
		}
	default:
		if path, ok := b.literalPath(p); ok {
			b.setPath(&it, path, p.Type)
		}
	}
	if when := b.conditions(w); len(b.errs) == faults {
		it.when = b.whenID(when)
		b.items = append(b.items, it)
	}
}

// setPath fills in an item for a canonical path or the outline of a template.
func (b *builder) setPath(it *item, path string, t PathType) {
	var err error
	it.path, err = b.intern(path)
	b.check("Pattern.Path", err)
	it.size = uint32(len(path))<<typeBits | uint32(t)
	if t == Template {
		path = literalStart(path)
	}
	it.key = pathKey(it.path, t, len(path))
}

// host returns the index of a host, which is new if its name is.
func (b *builder) host(spelling string) uint32 {
	if len(b.hosts) > 0 && spelling == b.lastHost {
		return b.lastID
	}
	id, ok := b.hostIDs[spelling]
	if !ok {
		name, ok := b.hostName(spelling)
		if !ok {
			return 0
		}
		var err error
		if id, err = b.newHost(name); !b.check("Pattern.Host", err) {
			return 0
		}
		b.hostIDs[spelling] = id
	}
	b.lastHost, b.lastID = spelling, id
	return id
}

// newHost returns the index of the host with a canonical name.
func (b *builder) newHost(name string) (uint32, error) {
	key := hostPattern(name)
	if id, ok := b.hostIDs[key]; ok {
		return id, nil
	}
	at, err := b.append(name)
	if err != nil {
		return 0, err
	}
	id := uint32(len(b.hosts))
	b.hosts = append(b.hosts, host{name: at, sizes: uint32(len(name))})
	b.hostIDs[key] = id
	return id, nil
}

// intern returns the offset of a path in the text.
func (b *builder) intern(path string) (uint32, error) {
	at, ok := b.paths[path]
	if !ok {
		var err error
		if at, err = b.append(path); err != nil {
			return 0, err
		}
		b.paths[path] = at
	}
	return at, nil
}

func (b *builder) append(s string) (uint32, error) {
	if uint64(len(b.text))+uint64(len(s)) > math.MaxUint32 {
		return 0, errors.New("the names and paths of the table have more than 4 GiB")
	}
	b.text = append(b.text, s...)
	return uint32(len(b.text) - len(s)), nil
}

// regex fills in an item whose path is a regular expression. Its key is set
// when the host is built, for it depends on the other routes of the host.
func (b *builder) regex(it *item, p *Pattern) {
	it.size, it.key = uint32(p.Type), regexKey
	if p.Type == RegexFirst {
		it.key = regexFirstKey
	}
	text := p.Path
	id, ok := b.exprIDs[text]
	if !ok {
		e, ok := b.pathExpression(text)
		if !ok {
			return
		}
		id = uint32(len(b.exprs))
		b.exprIDs[text] = id
		b.exprs = append(b.exprs, e)
	}
	it.path = id
}

// build fills in the index.
func (b *builder) build(x *index) {
	*x = index{text: string(b.text), exprs: b.exprs, when: b.when, templates: b.templates,
		anyHost: -1, seed: rand.Uint64(), anyDepth: b.opts.AnyDepthWildcard, tryNext: b.opts.TryNextHost}
	x.hosts = append(make([]host, 0, len(b.hosts)+1), b.hosts...)
	x.hosts = append(x.hosts, host{})
	x.records = make([]record, 0, len(b.items))
	if slices.ContainsFunc(b.items, func(it item) bool { return it.priority != 0 }) {
		x.priorities = make([]int, 0, len(b.items))
	}
	b.numberTemplates()
	items, ends := b.byHost()
	from := 0
	for h := range b.hosts {
		x.addHost(h, items[from:ends[h]])
		from = ends[h]
	}
	x.hosts[len(b.hosts)].first = uint32(len(x.records))
	if x.groups != nil {
		x.groups = append(x.groups, uint32(len(x.members)))
	}
	x.records = slices.Clip(x.records)
	slices.SortFunc(x.clashes, func(a, b clash) int { return cmp.Compare(a.loser, b.loser) })
	x.hashHosts()
	x.indexPaths()
}

// byHost returns the items sorted by host, in the order of declaration within
// one, and where those of each host end.
func (b *builder) byHost() (items []item, ends []int) {
	ends = make([]int, len(b.hosts)+1)
	for i := range b.items {
		ends[b.items[i].host+1]++
	}
	for h := range b.hosts {
		ends[h+1] += ends[h]
	}
	items = make([]item, len(b.items))
	for i := range b.items {
		at := &ends[b.items[i].host]
		items[*at] = b.items[i]
		*at++
	}
	return items, ends[:len(b.hosts)]
}

// addHost adds the records of a host.
func (x *index) addHost(h int, items []item) {
	x.sortHost(items)
	host := &x.hosts[h]
	host.first = uint32(len(x.records))
	host.regex = host.first
	longest := uint32(0)
	// Without priorities equal patterns are neighbours, so most need no lookup.
	mixed := len(items) > 0 && items[0].priority != items[len(items)-1].priority
	winners := map[item]clash{}
	for routes := range runs(items, func(a, b item) bool { return a.key == b.key && a.priority == b.priority }) {
		if len(routes) > 1 || mixed {
			routes = x.dropLosers(routes, winners)
		}
		if len(routes) == 0 {
			continue
		}
		x.addRecord(routes)
		if routes[0].key < regexKey {
			host.regex = uint32(len(x.records))
			longest = max(longest, routes[0].size>>typeBits)
		}
	}
	host.sizes |= longest << nameBits
}

// dropLosers returns the routes of the next record without those whose path and
// conditions are in winners, and notes these as clashes. It adds the others to
// winners.
func (x *index) dropLosers(items []item, winners map[item]clash) []item {
	kept := items[:0]
	for _, it := range items {
		same := item{path: it.path, size: it.size, when: it.when}
		if c, ok := winners[same]; ok {
			c.loser, c.priority = it.route, it.priority
			x.clashes = append(x.clashes, c)
			continue
		}
		winners[same] = clash{winner: it.route, record: uint32(len(x.records)), when: it.when}
		kept = append(kept, it)
	}
	return kept
}

// addRecord adds the record of a pattern with its routes, which are in order of
// precedence.
func (x *index) addRecord(items []item) {
	r := record{path: items[0].path, size: items[0].size, to: items[0].route}
	if n := r.size >> typeBits; n >= 4 {
		r.tail = load32(x.text, int(r.path+n-4))
	}
	if len(items) > 1 || items[0].when != 0 {
		r.to = grouped | uint32(len(x.groups))
		x.groups = append(x.groups, uint32(len(x.members)))
		for _, it := range items {
			x.members = append(x.members, member{it.route, it.when})
		}
	}
	x.records = append(x.records, r)
	if x.priorities != nil {
		x.priorities = append(x.priorities, items[0].priority)
	}
}

// hashHosts makes the hash table of the hosts.
func (x *index) hashHosts() {
	x.names = newHashed(int(x.hostCount()) + 1) // a slot is always free
	for h := range x.hostCount() {
		if len(x.run(h)) == 0 {
			continue // all of its routes are at fault
		}
		name := x.nameOf(h)
		if name == "" {
			x.anyHost = h
			continue
		}
		if name[0] == '.' {
			x.wildcards.add(len(name))
		}
		x.names.insert(hashHost(name, x.seed), uint32(h))
	}
}

// runs divides a list into runs of neighbors that are the same.
func runs[E any](list []E, same func(a, b E) bool) iter.Seq[[]E] {
	return func(yield func([]E) bool) {
		for start, end := 0, 1; start < len(list); end++ {
			if end == len(list) || !same(list[start], list[end]) {
				if !yield(list[start:end]) {
					return
				}
				start = end
			}
		}
	}
}
