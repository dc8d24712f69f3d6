package ingress

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/budget"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file keeps broader routes from serving protected paths. A path is protected if it is guarded, as by a
// login, or closed, which means that it answers 500. If /admin needs a login, an open / to the same Service
// must never get a request for /admin. docs/gateway/architecture.md follows an example. For each host, Protect
//
//  1. adds a stand-in, which is a closed copy of a protected path, if the path is protected elsewhere and
//     a route of this host would take its requests to the same Service (protect_hosts.go), and
//  2. puts the host's protected routes before its broader ones (protect_order.go).
//
// A more specific route that is tried first, such as an open /admin/logo, is an exception and stays open.
//
// Two kinds of guarded path are in no routing table, and so are listed in Translation.Outside. A host is
// refused if the route budget does not cover it (protect_refused.go). A path is unserved if, for example, its
// object was rejected (protect_unserved.go). In these files, g is usually a protected route, and r a route that
// may take its requests. A "guard" is short for a protected route, even if that is closed and not guarded.
// A target is the Service or address that a route leads to.

// Protect changes t, whose entries are valid and make up one table, so that no
// request for a guarded or closed path reaches its Service through a broader route.
// A more specific route stays open only if it is tried first. Protect does not move it
// ahead of a protected entry of t that precedes it, as one with a higher priority does.
//
// A protected entry gets a higher priority than the routes that would take its
// requests. It is also repeated as a closed entry, with a warning, under each host
// where a broader route leads to its Service: an alias of its host, a host that its
// wildcard covers, and the unknown hosts of a default backend.
//
// Suppose that a guarded a.example/admin is not served, and that an open *.example/ would take its
// requests to its Service. The path is then closed under a.example, if the table has the option
// TryNextHost. Without that option, the closed entry would also keep a.example/shop from *.example.
// So the path stays open, unless all of a.example is guarded, and gets a warning with [CodeDropped]
// and without a Status. Objects.Compile of package dialects closes such paths too.
//
// The work is limited. For one host, up to a million pairs of routes are compared. Under one named
// host, a namespace's guards are checked until more than 256 of its paths are closed. Under all hosts
// together, a namespace can have as many closed copies as Cluster.RouteBudget, and four more for each
// of its entries. If any of these limits leaves a guard unchecked, all routes of the host that lead
// to its Service answer 500.
//
// A host may have an open route of its own for a path that is protected elsewhere, such as /admin for https
// only. The requests that miss this route and would fall to / are closed. They stay open if the broader route
// matches only a part of the path, as /.*\.php does, or if the search for them exceeds a further limit.
// /administrator and /ADMIN also stay open there if the guard is on an expression that matches them only
// because it lacks a $ or ignores letter case.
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

// protectTable is Protect for a table that may be joined with others. A stand-in for an unserved path can then
// go into an extra table, which is tried last. addToLast puts it there, and is nil if t is served alone.
func (t *Translation) protectTable(others []Entry, c *Cluster, addToLast lastTable) {
	// The table's own paths are protected first. Suppose that it has to close /admin/logo, and that
	// another table guards /admin but leaves /admin/logo open. In a single pass, that exception
	// could be copied in front of the closed path, and would open it.
	ledger := c.ledger()
	t.protect(t.Outside, c.table(), ledger)
	if len(others) > 0 {
		t.protect(others, c.table(), ledger)
	}
	t.reportErrorPages(others)
	for _, outside := range [][]Entry{t.Outside, others} {
		if slices.ContainsFunc(outside, func(e Entry) bool { return e.isUnserved() }) {
			t.closeUnserved(outside, c.table(), addToLast)
		}
	}
}

// protect is one pass of Protect. It protects the paths of t and of others from the routes of t. It changes
// the entries of t in place, and appends the new ones.
func (t *Translation) protect(others []Entry, options *route.Options, ledger *budget.Ledger) {
	if !hasProtected(t.Entries) && !hasProtected(others) {
		return
	}
	if ledger.Protection == nil {
		ledger.Protection = make(map[string]int64)
	}
	p := protector{
		options: options, guards: make(map[guardKey][]*candidate), guarded: make(map[string][]Target),
		additions: make(map[[2]string]int),
	}
	// The budget is in bytes, and work is in comparisons. Convert the bytes to routes, and those to comparisons.
	p.spent, p.limit = ledger.Protection, int64(ledger.Limit()/budget.Route)*workPerCopy
	ownHosts, byName := groupByHost(t.Entries, options)
	otherHosts, _ := groupByHost(others, options)
	p.hosts = byName
	p.withoutRoot = sync.OnceValue(func() map[string][]*hostRoutes { return hostsWithoutRoot(otherHosts) })
	p.inherited = findAliases(t.Entries, byName)
	p.indexGuards(slices.Concat(ownHosts, otherHosts))
	// The requests for a refused host fall to other hosts. Have step 1 check those, or close the refused host.
	refused := findRefusedHosts(others)
	p.aliasRefusedHosts(refused, ownHosts, byName)
	newEntries := p.closeRefusedHosts(refused, byName)
	for _, h := range ownHosts {
		additions := p.closeDetours(h) // step 1: a detour is a route that leads around a guard
		p.reorder(h, additions)        // step 2
		if h.work > maxWork || h.unchecked != nil {
			p.closeHost(h)
		}
		// Collect the new entries: those that closeDetours has returned, and those it has put before a route.
		for _, r := range slices.Concat(h.list, additions) {
			if !r.IsClosed() { // if closeHost has closed r, the copies of r must not forward either
				additions = append(additions, r.insertedBefore...)
			}
		}
		for _, d := range additions {
			newEntries = append(newEntries, *d.Entry)
		}
	}
	t.Add(Translation{Entries: newEntries, Problems: p.problems})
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
//
// Protect adds entries of two kinds, and both have a nil home: stand-ins, which are closed, and copies of a
// broader route, which forward the requests of an exception that a stand-in would otherwise close.
type candidate struct {
	*Entry
	overlap.Path
	home           *hostRoutes  // the routes of its host, or nil if Protect has added the entry
	original       *candidate   // for an added entry, the route whose path it has
	standsFor      []*candidate // for a stand-in, the protected entries whose path it closes
	rank           int          // its place in the order of the host before Protect changes it
	yieldsTo       []*candidate // the routes that have to be moved before it
	insertedBefore []*candidate // the added routes that are tried directly before it
	isVisited      bool         // hostRoutes.sorted has begun to place it
	isAppended     bool         // hostRoutes.sorted has appended it to the new order
}

func newCandidate(e *Entry, home *hostRoutes) *candidate {
	return &candidate{Entry: e, Of: &e.Pattern, home: home}
}

// hostRoutes are the entries of one host.
type hostRoutes struct {
	name    string // a host, a wildcard, or empty for the rules without a host
	list    []*candidate
	aliasOf []string // the hosts whose paths are repeated under this one
	options *route.Options

	// These are filled when they are first needed.
	indexed  *overlap.Index[*candidate]
	leadsTo  map[Target]*candidate   // the first route to each target
	byPath   map[Source][]*candidate // the entries that were made of each path of an object
	turns    map[*candidate]int      // the place of each route in the order of a table
	isRanked bool                    // the routes have their ranks

	closedGaps map[gapKey]bool // so that protect_gaps.go adds each stand-in once

	// These count the work for this host, and protector.spent and protector.additions count that for a
	// namespace. If a limit leaves a guard unchecked, closeHost closes the routes to its Service.
	work       int             // pairs of routes compared, limited by maxWork
	gapWork    int             // pairs compared in the search for gaps, which just ends at its limit
	copies     int             // routes added, except by closeGap; like work, charged to protector.spent
	unchecked  map[Target]bool // targets whose guards were skipped, because their namespace is past a limit
	overBudget bool            // that limit was protector.limit, and not maxStandIns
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
		h.leadsTo = maps.Collect(h.targets)
	}
	return h.leadsTo[to]
}

// triesBefore reports whether a table tries a before b, which are both routes of h. Comparing their ranks
// would be wrong for a duplicate route, which a table omits and which is therefore ranked last.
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

func groupByHost(entries []Entry, options *route.Options) (hosts []*hostRoutes, byName map[string]*hostRoutes) {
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
		h.list = append(h.list, c)
	}
	return hosts, byName
}

// A protector is the state of one pass of Protect.
type protector struct {
	options   *route.Options
	guards    map[guardKey][]*candidate // the protected entries, by host and target
	guarded   map[string][]Target       // the targets of the protected entries, by host
	inherited map[*Entry]string         // for each route that was copied from a wider host, that host
	spent     map[string]int64          // the comparisons charged to each namespace; see workPerEntry
	limit     int64                     // the most that a namespace may have spent
	additions map[[2]string]int         // the stand-ins that closeDetours returns, by host and guard's namespace
	problems  []Problem

	hosts       map[string]*hostRoutes          // of the table, by name
	withoutRoot func() map[string][]*hostRoutes // narrower hosts of other tables; see protect_hidden.go
}

type guardKey struct {
	host string // or everyHost
	Target
}

const everyHost = "*"

// indexGuards records the protected entries of the hosts. It leaves out stand-ins (closed with CodeBypass) and
// inherited entries, which are only copies of a protected entry, and default backends, which have no path.
func (p *protector) indexGuards(hosts []*hostRoutes) {
	for _, h := range hosts {
		for _, g := range h.list {
			p.spent[g.Source.Namespace] -= workPerEntry // each entry, even an open one, allows more work
			if g.isProtected() && g.Closed != CodeBypass && !g.isDefaultBackend() && !p.isInherited(g) {
				p.addGuard(g)
			}
		}
	}
}

// withDecoded returns g and, if its path has escapes, a closed copy with the decoded path. A controller that
// decodes paths applies the guard of /a%2Fb to /a/b too, so that path has to be protected as well.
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
