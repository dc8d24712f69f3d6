package dialects

// This file builds the last tables of a Site. They close the guarded paths that are not served, where a
// wider host of another table would take their requests to their Services.

import (
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/site"
)

// standIns collects the entries of those tables.
type standIns struct {
	entries []ingress.Entry
	offered map[unservedPath]bool // several tables can ask for the same
	routes  func() map[beginning][]*pathOfEntry
}

type unservedPath struct {
	ingress.Source
	route.Pattern
}

// A beginning is a host, and the text with which paths begin there, without a final slash.
type beginning struct{ host, path string }

func (l *loader) newStandIns() *standIns {
	return &standIns{offered: make(map[unservedPath]bool), routes: sync.OnceValue(l.plainRoutes)}
}

// add is an iningress.LastTable.
func (s *standIns) add(unserved, standIn *ingress.Entry) (isAdded bool) {
	key := unservedPath{unserved.Source, unserved.Pattern}
	if s.offered[key] {
		return false
	}
	s.offered[key] = true
	if s.isMigrated(unserved) {
		return false
	}
	s.entries = append(s.entries, *standIn)
	return true
}

// isMigrated reports whether no dialect has read g, and another route has its very host and path. That
// has to be an Ingress, which leaves no request to a wider host, or else open the Service on purpose.
func (s *standIns) isMigrated(g *ingress.Entry) bool {
	if g.Closed != ingress.CodeUnmatched {
		return false
	}
	path := pathOf(g)
	return slices.ContainsFunc(s.routes()[path.key()], func(r *pathOfEntry) bool {
		takesAll := r.Source.Kind == "Ingress" && r.When.Scheme == "" && r.Covers(&path.Path)
		opens := !r.Policies.Guarded() && r.Exposes(g)
		return (takesAll || opens) && path.Compare(&r.Path) == overlap.Same
	})
}

type pathOfEntry struct {
	*ingress.Entry
	overlap.Path
}

func pathOf(e *ingress.Entry) *pathOfEntry { return &pathOfEntry{e, overlap.Path{Of: &e.Pattern}} }

func (p *pathOfEntry) key() beginning {
	return beginning{dialect.HostKey(p.Pattern.Host), strings.TrimSuffix(p.Beginning(), "/")}
}

// plainRoutes indexes the routes of all tables that have a path and no condition.
func (l *loader) plainRoutes() map[beginning][]*pathOfEntry {
	tables := [][]ingress.Entry{l.ingresses.Entries, l.proxies.Entries}
	for _, g := range l.attached.Gateways {
		for i := range g.Listeners {
			tables = append(tables, g.Listeners[i].Entries)
		}
	}
	index := make(map[beginning][]*pathOfEntry)
	for _, entries := range tables {
		for i := range entries {
			e := &entries[i]
			if !dialect.IsConditional(e) && !dialect.IsDefault(e) {
				path := pathOf(e)
				index[path.key()] = append(index[path.key()], path)
			}
		}
	}
	return index
}

// compileStandIns returns the tables. The wildcard of an HTTPRoute covers more names than those of the
// other kinds, so it needs a table of its own.
func (l *loader) compileStandIns() (sites []*site.Site) {
	for _, ofRoutes := range []bool{false, true} {
		entries := slices.DeleteFunc(slices.Clone(l.standIns.entries), func(e ingress.Entry) bool { return (e.Source.Kind == "HTTPRoute") != ofRoutes })
		if len(entries) == 0 {
			continue
		}
		c := l.gatewayCluster()
		c.Table.AnyDepthWildcard = ofRoutes
		s, _ := l.newSite(entries, c) // Protect has reported them
		sites = append(sites, s)
	}
	return sites
}
