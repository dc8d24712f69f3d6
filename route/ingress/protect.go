package ingress

import (
	"fmt"
	"slices"
	"sync"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/budget"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file keeps broader routes from serving guarded and closed paths, which are together called
// protected. docs/gateway/architecture.md follows an example through it. For each host, Protect
//
//  1. closes the paths that are protected elsewhere, if a route of this host would take their
//     requests to the same Service (protect_hosts.go, protect_exceptions.go, protect_gaps.go and
//     protect_alternatives.go), and
//  2. puts the host's protected routes before its broader ones (protect_order.go).
//
// protect_refused.go first adds what both steps need to know about the hosts that are not served
// for lack of budget, and protect_unserved.go finally closes the paths that would fall to a wider host.
// In all these files, g is a protected route, and r a route that may take the requests of g.

// Protect changes t, whose entries are valid and make up one table, so that no
// request for a guarded or closed path reaches its Service through a broader route.
// A more specific route stays open.
//
// A protected entry gets a higher priority than the routes that would take its
// requests. It is also repeated as a closed entry, with a warning, under each host
// where a broader route leads to its Service: an alias of its host, a host that its
// wildcard covers, and the unknown hosts of a default backend.
//
// A guarded path that is not served is closed under its own host, if a wider host would take its
// requests to its Service. Unless the table has the option TryNextHost, that is possible only for a whole
// host, because the closed entry would hide the wider host from the other paths. Any other path then
// stays open, and gets a warning with [CodeDropped] and without a Status. Objects.Compile of package
// dialects closes those too.
//
// The work is limited. For one host, up to a million pairs of routes are compared. Under one named
// host, a namespace's guards are checked until more than 256 of its paths are closed. Under all hosts
// together, a namespace can have as many closed copies as Cluster.RouteBudget, and four more for each
// of its entries. If any of these limits leaves a guard unchecked, all routes of the host that lead
// to its Service answer 500.
//
// others are the entries of other tables, such as HTTPRoutes beside Ingresses. Their paths are
// protected after those of t and of t.Outside. If site.Join combines the tables, a request goes to
// the original entry in the other table rather than to its closed copy in t.
//
// A Dispatcher and the translators of this module do this already, unless
// Cluster.DeferProtection is set. c may be nil.
func (t *Translation) Protect(others []Entry, c *Cluster) {
	t.protectTable(others, c, nil)
}

func (t *Translation) protectTable(others []Entry, c *Cluster, addToLast lastTable) {
	// The table's own paths are protected first. Suppose that it has to close /admin/logo, and that
	// another table guards /admin but leaves /admin/logo open. In a single pass, that exception
	// could be copied in front of the closed path, and would open it.
	ledger := c.ledger()
	t.protect(t.Outside, nil, c.table(), ledger)
	if len(others) > 0 {
		t.protect(others, nil, c.table(), ledger)
	}
	t.reportErrorPages(others)
	for _, outside := range [][]Entry{t.Outside, others} {
		if slices.ContainsFunc(outside, func(e Entry) bool { return e.isUnserved() }) {
			t.closeUnserved(outside, c.table(), addToLast)
		}
	}
}

// rivalsByIndex is iningress.Rivals.
type rivalsByIndex = map[int]func(*Entry) bool

// protect is one pass of Protect. It protects the paths of t and of others from the routes of t.
func (t *Translation) protect(others []Entry, rivals rivalsByIndex, options *route.Options, ledger *budget.Ledger) {
	if !hasProtected(t.Entries) && !hasProtected(others) {
		return
	}
	if ledger.Protection == nil {
		ledger.Protection = make(map[string]int64)
	}
	p := protector{
		options: options, guards: make(map[guardKey][]*candidate), guarded: make(map[string][]Target),
		detours: make(map[[2]string]int),
	}
	p.spent, p.limit = ledger.Protection, int64(ledger.Limit()/budget.Route)*workPerCopy
	own, byName := groupByHost(t.Entries, rivals, options)
	foreign, _ := groupByHost(others, nil, options)
	p.hosts = byName
	p.withoutRoot = sync.OnceValue(func() map[string][]*hostRoutes { return hostsWithoutRoot(foreign) })
	p.inherited = findAliases(t.Entries, byName)
	p.indexGuards(slices.Concat(own, foreign))
	refused := findRefusedHosts(others)
	p.adoptRefused(refused, own, byName)
	added := p.occupyRefused(refused, byName)
	for _, h := range own {
		detours := p.closeDetours(h)
		p.reorder(h, detours)
		if h.work > maxWork || h.unchecked != nil {
			p.closeHost(h)
		}
		for _, r := range slices.Concat(h.list, detours) {
			if !r.IsClosed() { // by closeHost, which its copies must not undo
				detours = append(detours, r.forGaps...)
			}
		}
		for _, d := range detours {
			added = append(added, *d.Entry)
		}
	}
	t.Add(Translation{Entries: added, Problems: p.problems})
}

// reportErrorPages warns of error pages that come from a Service whose path / is guarded. An error
// page is fetched from that path, and is also sent to clients that the guard has not admitted.
func (t *Translation) reportErrorPages(others []Entry) {
	if !slices.ContainsFunc(t.Entries, func(e Entry) bool { return len(e.ErrorPages) > 0 }) {
		return
	}
	atRoot := make(map[Target]*Entry)
	for _, list := range [][]Entry{others, t.Outside, t.Entries} {
		for i := range list {
			e := &list[i]
			if !e.Policies.Guarded() || e.Closed == CodeBypass || len(newCandidate(e, nil).Beginning()) > 1 {
				continue
			}
			for to := range e.targets {
				atRoot[to] = e
			}
		}
	}
	reported := make(map[Source]bool)
	for i := range t.Entries {
		e := &t.Entries[i]
		for _, page := range e.ErrorPages {
			for _, to := range page.Backend.Targets(e.Source) {
				guarded := atRoot[to]
				if e.Policies.Guarded() && e.leadsTo(to) {
					guarded = e
				}
				if guarded != nil && len(page.Status) > 0 && !reported[e.Source.Object()] {
					reported[e.Source.Object()] = true
					t.Problems = append(t.Problems, guardedErrorPages(e, guarded, to))
				}
			}
		}
	}
}

func guardedErrorPages(e, guarded *Entry, to Target) Problem {
	return Problem{
		Severity: Warning, Code: CodeBypass, Source: e.Source.Object(), Related: []Source{guarded.Source},
		Detail: fmt.Sprintf("its error pages come from %s, which is guarded, so a client that is not admitted can get its path /: "+
			"serve them from another Service", to.Name),
	}
}

// KindController is the Source.Kind of the routes that a controller has without any
// object, such as its default backend.
const KindController = controllers.OwnKind

// isDefaultBackend reports whether e gets only the requests that no path claims.
func (e *Entry) isDefaultBackend() bool {
	return (e.Source.Kind == "Ingress" || e.Source.Kind == KindController) && e.Source.isDefault() && !e.isRefused()
}

func hasProtected(entries []Entry) bool {
	for i := range entries {
		if entries[i].isProtected() {
			return true
		}
	}
	return false
}

// A candidate is an entry with what Protect has learned about it.
type candidate struct {
	*Entry
	overlap.Path
	home      *hostRoutes       // the routes of its host, or nil if Protect has added the entry
	isRival   func(*Entry) bool // set if it stands in for a guarded path with a mistake
	original  *candidate        // the route of another host whose path it has, if Protect has added it
	standsFor []*candidate      // the protected entries that it stands in for
	rank      int               // its place in the order in which a table would try the host's routes
	yieldsTo  []*candidate      // the routes that have to be moved before it
	forGaps   []*candidate      // the added routes that are tried directly before it
	placed    bool              // hostRoutes.sorted has begun to place it
	ordered   bool              // hostRoutes.sorted has appended it to the new order
}

func newCandidate(e *Entry, home *hostRoutes) *candidate {
	return &candidate{Entry: e, Path: overlap.Path{Of: &e.Pattern}, home: home}
}

// hostRoutes are the entries of one host.
type hostRoutes struct {
	name    string // a host, a wildcard, or empty for the rules without a host
	list    []*candidate
	aliasOf []string // the hosts whose paths are repeated under this one
	options *route.Options

	// These are filled when they are first needed.
	indexed  *overlap.Index[*candidate]
	leadsTo  map[Target]*candidate   // see routeTo
	byPath   map[Source][]*candidate // by Source without its Part
	turns    map[*candidate]int      // see triesBefore
	isRanked bool                    // the routes have their ranks

	closedGaps map[gapKey]bool

	work       int             // how many pairs of routes have been compared
	gapWork    int             // the same in the search for gaps
	copies     int             // how many routes have been added
	unchecked  map[Target]bool // targets whose guards were skipped, because their namespace is past a limit
	overBudget bool            // that limit was the route budget, and not maxDetours
}

func (h *hostRoutes) index() *overlap.Index[*candidate] {
	if h.indexed == nil {
		h.indexed = new(overlap.NewIndex(h.list))
	}
	return h.indexed
}

// routeTo returns the first route of h with a valid backend that leads to a target, or nil.
func (h *hostRoutes) routeTo(to Target) *candidate {
	if h.leadsTo == nil {
		h.leadsTo = make(map[Target]*candidate)
		for target, r := range h.targets {
			h.leadsTo[target] = r
		}
	}
	return h.leadsTo[to]
}

// triesBefore reports whether a table tries a before b, which are both routes of h. Unlike their
// ranks, this also holds for a duplicate.
func (h *hostRoutes) triesBefore(a, b *candidate) bool {
	if h.turns == nil {
		h.turns = make(map[*candidate]int, len(h.list))
		for turn, i := range route.Order(asRoutes(h.list), h.options) {
			h.turns[h.list[i]] = turn
		}
	}
	return h.turns[a] < h.turns[b]
}

func asRoutes(list []*candidate) []route.Route[*candidate] {
	routes := make([]route.Route[*candidate], len(list))
	for i, c := range list {
		routes[i] = route.Route[*candidate]{Pattern: c.Pattern, When: c.When, Value: c}
	}
	return routes
}

// routesOf returns the entries that come from the same path of an object as source.
func (h *hostRoutes) routesOf(source Source) []*candidate {
	whole := func(s Source) Source { s.Part = ""; return s }
	if h.byPath == nil {
		h.byPath = make(map[Source][]*candidate)
		for _, c := range h.list {
			h.byPath[whole(c.Source)] = append(h.byPath[whole(c.Source)], c)
		}
	}
	return h.byPath[whole(source)]
}

func groupByHost(entries []Entry, rivals rivalsByIndex, options *route.Options) (hosts []*hostRoutes, byName map[string]*hostRoutes) {
	byName = make(map[string]*hostRoutes, len(entries))
	for i := range entries {
		name := entries[i].host()
		h := byName[name]
		if h == nil {
			h = &hostRoutes{name: name, options: options}
			hosts = append(hosts, h)
			byName[name] = h
		}
		c := newCandidate(&entries[i], h)
		c.isRival = rivals[i]
		h.list = append(h.list, c)
	}
	return hosts, byName
}

// A protector is the state of one pass of Protect.
type protector struct {
	options   *route.Options
	guards    map[guardKey][]*candidate // the protected entries
	guarded   map[string][]Target       // the targets of the protected entries, by host
	inherited map[*Entry]string         // see findAliases
	spent     map[string]int64          // the work done for each namespace, less workPerEntry for each of its entries
	limit     int64                     // the most that a namespace may have spent
	detours   map[[2]string]int         // the number of stand-ins, by host and by the namespace of the guard
	problems  []Problem

	hosts       map[string]*hostRoutes          // of the table, by name
	withoutRoot func() map[string][]*hostRoutes // hostsWithoutRoot of the other tables
}

type guardKey struct {
	host string // or everyHost
	Target
}

const everyHost = "*"

// indexGuards records the protected entries of the hosts. It leaves out stand-ins and inherited
// entries, which are copies of a protected entry, and default backends, which have no path.
func (p *protector) indexGuards(hosts []*hostRoutes) {
	for _, h := range hosts {
		for _, g := range h.list {
			p.spent[g.Source.Namespace] -= workPerEntry
			if g.isProtected() && g.Closed != CodeBypass && !g.isDefaultBackend() && !p.isInherited(g) {
				p.addGuard(g)
			}
		}
	}
}

// withDecoded returns g and, if it matches further requests in a controller that decodes paths, a
// path for those that no table serves.
func (g *candidate) withDecoded() []*candidate {
	list := []*candidate{g}
	if pattern, ok := overlap.Decoded(g.Pattern); ok {
		decoded := *g.Entry
		decoded.Pattern = pattern
		decoded.Close(CodeDropped)
		list = append(list, newCandidate(&decoded, g.home))
	}
	return list
}

// addGuard records g under each of its targets, both for its own host and for everyHost.
func (p *protector) addGuard(g *candidate) {
	list := g.withDecoded()
	for to := range g.targets {
		for _, host := range []string{g.home.name, everyHost} {
			key := guardKey{host, to}
			if p.guards[key] == nil {
				p.guarded[host] = append(p.guarded[host], key.Target)
			}
			p.guards[key] = append(p.guards[key], list...)
		}
	}
}
