package ingress

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/budget"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file keeps broader routes from serving guarded and closed paths.
// protect_hosts.go deals with other hosts, and protect_order.go with the same one.

// Protect changes t, whose entries are valid and make up one table, so that no
// request for a guarded or closed path reaches its Service through a broader route.
// A more specific route stays open.
//
// A protected entry gets a higher priority than the routes that would take its
// requests. It is also repeated as a closed entry, with a warning, under each host
// where a broader route leads to its Service: an alias of its host, a host that its
// wildcard covers, and the unknown hosts of a default backend.
//
// Up to a million pairs of routes are compared for one host, and up to 256 paths are closed
// under a named host. Under all hosts together, a namespace has as many as Cluster.RouteBudget,
// and four more for each of its entries. Past that, a host's routes to guarded Services answer 500.
//
// others are the entries of other tables, whose paths are protected after those of t and of
// t.Outside. site.Join prefers another table's entry to its closed copy.
//
// A Dispatcher and the translators of this module do this already, unless
// Cluster.DeferProtection is set. c may be nil.
func (t *Translation) Protect(others []Entry, c *Cluster) {
	// The order matters: an open path of another table must not undo what protects this one.
	ledger := c.ledger()
	t.protect(t.Outside, c.table(), ledger)
	if len(others) > 0 {
		t.protect(others, c.table(), ledger)
	}
	t.reportErrorPages(others)
}

func (t *Translation) protect(others []Entry, options *route.Options, ledger *budget.Ledger) {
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
	own, byName := groupByHost(t.Entries)
	foreign, _ := groupByHost(others)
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
		for _, d := range detours {
			added = append(added, *d.Entry)
		}
	}
	t.Add(Translation{Entries: added, Problems: p.problems})
}

// reportErrorPages warns of the error pages that a guarded Service serves. They are its
// path /, and are sent to clients that its guard has not admitted.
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
const KindController = "Controller"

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
	home     *hostRoutes // nil if Protect has added the entry
	rank     int         // its place in the table's order
	yieldsTo []*candidate
	placed   bool // sorted has come to it
	ordered  bool // and has given it its place
}

func newCandidate(e *Entry, home *hostRoutes) *candidate {
	return &candidate{Entry: e, Path: overlap.Path{Of: &e.Pattern}, home: home}
}

// hostRoutes are the entries of one host.
type hostRoutes struct {
	name       string
	list       []*candidate
	indexed    *overlap.Index[*candidate]
	leadsTo    map[Target]bool // nil until it is needed
	byPath     map[Source][]*candidate
	aliasOf    []string
	work       int             // pairs of routes that were compared
	copies     int             // routes that were added
	unchecked  map[Target]bool // those with guards whose namespace is past its limit
	overBudget bool            // that limit was the one for all hosts
}

func (h *hostRoutes) index() *overlap.Index[*candidate] {
	if h.indexed == nil {
		h.indexed = new(overlap.NewIndex(h.list))
	}
	return h.indexed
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

func groupByHost(entries []Entry) (hosts []*hostRoutes, byName map[string]*hostRoutes) {
	byName = make(map[string]*hostRoutes, len(entries))
	for i := range entries {
		name := entries[i].host()
		h := byName[name]
		if h == nil {
			h = &hostRoutes{name: name}
			hosts = append(hosts, h)
			byName[name] = h
		}
		h.list = append(h.list, newCandidate(&entries[i], h))
	}
	return hosts, byName
}

// A protector is the state of one call of Protect.
type protector struct {
	options   *route.Options
	guards    map[guardKey][]*candidate // the protected entries
	guarded   map[string][]Target       // their targets, by host
	inherited map[*Entry]bool           // see findAliases
	spent     map[string]int64          // by namespace, less what its entries allow
	limit     int64                     // of spent
	detours   map[[2]string]int         // those that were closed, by host and namespace
	problems  []Problem
}

type guardKey struct {
	host string // or everyHost
	Target
}

const everyHost = "*"

func (p *protector) indexGuards(hosts []*hostRoutes) {
	for _, h := range hosts {
		for _, g := range h.list {
			p.spent[g.Source.Namespace] -= workPerEntry
			if g.isProtected() && g.Closed != CodeBypass && !g.isDefaultBackend() && !p.inherited[g.Entry] {
				p.addGuard(g)
			}
		}
	}
}

func (p *protector) addGuard(g *candidate) {
	list := []*candidate{g}
	if pattern, ok := overlap.Decoded(g.Pattern); ok {
		decoded := *g.Entry
		decoded.Pattern = pattern
		decoded.Close(CodeDropped) // no table has this pattern
		list = append(list, newCandidate(&decoded, g.home))
	}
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
