package route

// Building an index from routes.

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
)

// A builder validates and collects routes. Equal hosts, paths, expressions and
// conditions are stored once.
type builder struct {
	checker

	text      []byte
	hosts     []host
	hostIDs   map[string]uint32 // by each spelling of the name
	paths     map[string]uint32 // offsets in text
	exprs     []expression
	exprIDs   map[string]uint32
	when      []conditions
	whenIDs   map[string]uint32
	templates map[uint32]string  // becomes index.templates
	crowds    map[crowd][]string // the forms of each
	pending   []pendingRoute
	slips     []routeSlip

	lastHost string // the host of the previous route, which the next often repeats
	lastID   uint32
}

// A pendingRoute is a valid route that has not been sorted into a record yet.
type pendingRoute struct {
	priority    int
	key         uint64 // orders the routes of one host and priority; equal for equal patterns, and for templates that tie
	path        uint32 // as in a record
	sizeAndType uint32 // as in a record
	route       uint32
	when        uint32
	host        uint32
}

// newBuilder returns a builder with room for the given number of routes.
func newBuilder(routes int, c checker) *builder {
	c.values = map[string]automata.Priced{}
	return &builder{
		checker:   c,
		pending:   make([]pendingRoute, 0, routes),
		templates: map[uint32]string{},
		crowds:    map[crowd][]string{},
		hostIDs:   map[string]uint32{},
		paths:     make(map[string]uint32, routes/2),
		exprIDs:   map[string]uint32{},
		when:      make([]conditions, 1),
		whenIDs:   map[string]uint32{},
	}
}

// add adds route i if it is valid, and otherwise records its errors.
func (b *builder) add(i int, p *Pattern, w *Conditions) {
	b.route = i
	errsBefore := len(b.errs)
	if i >= maxRoutes {
		b.failf("Pattern", "too many routes: at most %d", maxRoutes)
		return
	}
	pr := pendingRoute{route: uint32(i), host: b.hostID(p.Host), priority: p.Priority}
	switch p.Type {
	case Regex, RegexFirst:
		b.setExpression(&pr, p)
	case Template:
		b.setTemplate(&pr, p.Path, len(b.errs) == errsBefore)
	default:
		if path, ok := b.literalPath(p); ok {
			b.setPath(&pr, path, p.Type)
		}
	}
	if when := b.conditions(w); len(b.errs) == errsBefore {
		pr.when = b.whenID(when)
		b.pending = append(b.pending, pr)
		if b.compile { // Order builds no table to lint
			b.noteLeftover(pr.route, "Pattern.Host", p.Host, slip.Host)
			b.noteSlip(pr.route, p)
			b.noteConditions(pr.route, w, &when)
		}
	}
}

// setTemplate stores a template in a route. hasHost is false if the host of the route is invalid.
func (b *builder) setTemplate(pr *pendingRoute, path string, hasHost bool) {
	canonical, outline, ok := b.template(path)
	if !ok || !hasHost {
		return
	}
	err := b.joinCrowds(pr.host, outline)
	if err != nil {
		b.check("Pattern.Path", fmt.Errorf("%s %w", quote(path), err))
		return
	}
	b.templates[pr.route] = canonical
	b.setPath(pr, outline, Template)
}

// setPath stores a canonical path, or the outline of a template, in a route.
func (b *builder) setPath(pr *pendingRoute, path string, t PathType) {
	var err error
	pr.path, err = b.intern(path)
	b.check("Pattern.Path", err)
	pr.sizeAndType = uint32(len(path))<<typeBits | uint32(t)
	if t == Template {
		path = literalStart(path)
	}
	pr.key = pathKey(pr.path, t, len(path))
}

// hostID returns the index of a host, which it adds if it is new. For an invalid
// host it records an error.
func (b *builder) hostID(spelling string) uint32 {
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
		id, err = b.internHost(name)
		valid := b.check("Pattern.Host", err)
		if !valid {
			return 0
		}
		b.hostIDs[spelling] = id
	}
	b.lastHost, b.lastID = spelling, id
	return id
}

// internHost is hostID for a canonical name.
func (b *builder) internHost(name string) (uint32, error) {
	key := hostPattern(name)
	if id, ok := b.hostIDs[key]; ok {
		return id, nil
	}
	at, err := b.appendText(name)
	if err != nil {
		return 0, err
	}
	id := uint32(len(b.hosts))
	b.hosts = append(b.hosts, host{name: at, lengths: uint32(len(name))})
	b.hostIDs[key] = id
	return id, nil
}

// intern returns the offset of a path in b.text, to which it appends a new one.
func (b *builder) intern(path string) (uint32, error) {
	at, ok := b.paths[path]
	if !ok {
		var err error
		if at, err = b.appendText(path); err != nil {
			return 0, err
		}
		b.paths[path] = at
	}
	return at, nil
}

func (b *builder) appendText(s string) (uint32, error) {
	if uint64(len(b.text))+uint64(len(s)) > math.MaxUint32 {
		return 0, errors.New("the names and paths of the table have more than 4 GiB")
	}
	b.text = append(b.text, s...)
	return uint32(len(b.text) - len(s)), nil
}

// setExpression stores a regular expression in a route. numberExpressions completes
// the key later, because that depends on the other routes.
func (b *builder) setExpression(pr *pendingRoute, p *Pattern) {
	pr.sizeAndType, pr.key = uint32(p.Type), regexKey
	if p.Type == RegexFirst {
		pr.key = regexFirstKey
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
	pr.path = id
}

// build fills in the index.
func (b *builder) build(x *index) {
	*x = index{text: string(b.text), exprs: b.exprs, when: b.when, templates: b.templates, slips: b.slips,
		anyHost: -1, seed: rand.Uint64(), anyDepth: b.opts.AnyDepthWildcard, tryNext: b.opts.TryNextHost,
		budget: int64(regex.Limits(b.opts.Regexp).OrDefaults().Budget)}
	x.groups = indexNamedGroups(b.exprs)
	x.hosts = append(make([]host, 0, len(b.hosts)+1), b.hosts...)
	x.hosts = append(x.hosts, host{})
	x.records = make([]record, 0, len(b.pending))
	if slices.ContainsFunc(b.pending, func(pr pendingRoute) bool { return pr.priority != 0 }) {
		x.priorities = make([]int, 0, len(b.pending))
	}
	x.hasTies = b.numberTemplates()
	routes, ends := b.byHost()
	from := 0
	for h := range b.hosts {
		x.addHost(h, routes[from:ends[h]])
		from = ends[h]
	}
	x.hosts[len(b.hosts)].first = uint32(len(x.records))
	if x.memberStarts != nil {
		x.memberStarts = append(x.memberStarts, uint32(len(x.members)))
	}
	x.records = slices.Clip(x.records)
	slices.SortFunc(x.duplicates, func(a, b duplicate) int { return cmp.Compare(a.loser, b.loser) })
	x.hashHosts()
	x.findFamilies()
	x.indexPaths()
	x.indexMembers()
	x.indexTestedNames()
}

// byHost groups the pending routes by host with a stable counting sort. ends[h] is
// the index after the last route of host h.
func (b *builder) byHost() (routes []pendingRoute, ends []int) {
	ends = make([]int, len(b.hosts)+1)
	for i := range b.pending {
		ends[b.pending[i].host+1]++
	}
	for h := range b.hosts {
		ends[h+1] += ends[h]
	}
	routes = make([]pendingRoute, len(b.pending))
	for i := range b.pending {
		at := &ends[b.pending[i].host]
		routes[*at] = b.pending[i]
		*at++
	}
	return routes, ends[:len(b.hosts)]
}

// addHost adds the records of a host.
func (x *index) addHost(h int, routes []pendingRoute) {
	x.sortHost(routes)
	host := &x.hosts[h]
	host.first = uint32(len(x.records))
	host.regexTail = host.first
	longest := uint32(0)
	// With a single priority and no ties, duplicates are neighbors and most routes can skip the map.
	mayBeApart := x.hasTies || len(routes) > 0 && routes[0].priority != routes[len(routes)-1].priority
	winners := map[pendingRoute]duplicate{}
	for same := range runs(routes, func(a, b pendingRoute) bool { return a.key == b.key && a.path == b.path && a.priority == b.priority }) {
		if len(same) > 1 || mayBeApart {
			same = x.dropLosers(same, winners)
		}
		if len(same) == 0 {
			continue
		}
		x.addRecord(same)
		if same[0].key < regexKey {
			host.regexTail = uint32(len(x.records))
			longest = max(longest, same[0].sizeAndType>>typeBits)
		}
	}
	host.lengths |= longest << nameBits
}

// dropLosers filters the routes of the next record. A route whose path and
// conditions are already in winners is recorded as a duplicate and removed; the
// others are added to winners.
func (x *index) dropLosers(routes []pendingRoute, winners map[pendingRoute]duplicate) []pendingRoute {
	kept := routes[:0]
	for _, pr := range routes {
		same := pendingRoute{path: pr.path, sizeAndType: pr.sizeAndType, when: pr.when}
		if c, ok := winners[same]; ok {
			c.loser, c.priority = pr.route, pr.priority
			x.duplicates = append(x.duplicates, c)
			continue
		}
		winners[same] = duplicate{winner: pr.route, record: uint32(len(x.records)), when: pr.when}
		kept = append(kept, pr)
	}
	return kept
}

// addRecord adds the record of a pattern with its routes, which are in order of
// precedence.
func (x *index) addRecord(routes []pendingRoute) {
	r := record{path: routes[0].path, sizeAndType: routes[0].sizeAndType, target: routes[0].route}
	if n := r.sizeAndType >> typeBits; n >= 4 {
		r.tail = load32(x.text, int(r.path+n-4))
	}
	if len(routes) > 1 || routes[0].when != 0 {
		r.target = hasMembers | uint32(len(x.memberStarts))
		x.memberStarts = append(x.memberStarts, uint32(len(x.members)))
		for _, pr := range routes {
			x.members = append(x.members, member{pr.route, pr.when})
		}
	}
	x.records = append(x.records, r)
	if x.priorities != nil {
		x.priorities = append(x.priorities, routes[0].priority)
	}
}

// hashHosts makes the hash table of the hosts.
func (x *index) hashHosts() {
	x.names = newHostTable(int(x.hostCount()) + 1) // a free slot ends every search
	for h := range x.hostCount() {
		if len(x.recordsOf(h)) == 0 {
			continue // all of its routes are invalid
		}
		name := x.nameOf(h)
		if name == "" {
			x.anyHost = h
			continue
		}
		if name[0] == '.' {
			x.wildcardLengths.add(len(name))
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
