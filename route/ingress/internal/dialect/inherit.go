package dialect

// This file is for controllers whose lookup goes on to another host. A table stays with one,
// and its options would apply to the hosts of all dialects, so the routes are copied.

import (
	"iter"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/budget"
)

// Hosts may inherit minCopies routes in all, and copiesPerEntry more for each entry.
const (
	minCopies      = 4096
	copiesPerEntry = 16
)

// Hosts are the hosts of a translation, by their HostKey.
type Hosts struct {
	out     *ingress.Translation
	code    ingress.Code // of the warning about too many copies
	names   []string
	indexes map[string][]int
	budget  int
}

// HostsOf returns the hosts of those entries of t whose indexes are given.
func HostsOf(t *ingress.Translation, indexes iter.Seq[int], c *ingress.Cluster, code ingress.Code) *Hosts {
	h := &Hosts{out: t, code: code, indexes: make(map[string][]int), budget: minCopies + copiesPerEntry*countEntries(t.Entries, c)}
	for i := range indexes {
		host := HostKey(t.Entries[i].Pattern.Host)
		if h.indexes[host] = append(h.indexes[host], i); len(h.indexes[host]) == 1 && host != "" {
			h.names = append(h.names, host)
		}
	}
	return h
}

// countEntries returns the number of entries. The copies for aliases count only up to half a budget,
// or those of all namespaces would be multiplied once more.
func countEntries(entries []ingress.Entry, c *ingress.Cluster) int {
	const entriesPerPath = 8
	paths := make(map[ingress.Source]bool)
	for i := range entries {
		path := entries[i].Source
		path.Part = ""
		paths[path] = true
	}
	most := budget.Routes(entriesPerPath*len(paths)) + Ledger(c).Limit()/2
	return int(min(budget.Routes(len(entries)), most) / budget.Route)
}

// Names returns the hosts other than the empty one.
func (h *Hosts) Names() []string { return h.names }

// Has reports whether host has entries.
func (h *Hosts) Has(host string) bool { return len(h.indexes[host]) > 0 }

// Inherit repeats the entries of from under host, after its own. It leaves out those for which
// takes returns false, and those whose requests one of the host's paths gets.
func (h *Hosts) Inherit(host, from string, takes func(*ingress.Entry) bool) {
	if !h.Has(from) || !h.spend(host, len(h.indexes[from])) {
		return
	}
	own := h.pathsOf(host)
	lowest, highest := 0, 0
	for _, i := range h.indexes[host] {
		lowest = min(lowest, h.out.Entries[i].Pattern.Priority)
	}
	for _, i := range h.indexes[from] {
		highest = max(highest, h.out.Entries[i].Pattern.Priority)
	}
	for _, i := range h.indexes[from] {
		e := h.out.Entries[i]
		if e.Pattern.Host = host; !takes(&e) || !own.leave(&e) {
			continue
		}
		e.Source = Part(e.Source, "under "+host)
		if e.Pattern.Priority += lowest - highest - 1; e.Source.Path < 0 {
			e.Pattern.Priority = 0 // ingress.DefaultsLast places it
		}
		h.indexes[host], h.out.Entries = append(h.indexes[host], len(h.out.Entries)), append(h.out.Entries, e)
	}
}

func (h *Hosts) spend(host string, copies int) bool {
	if h.budget -= copies; h.budget < 0 && h.budget+copies >= 0 {
		report := Report{Out: h.out, Source: h.out.Entries[h.indexes[host][0]].Source}
		report.Warn(h.code, rewrite.Origin{}, "too many paths would be repeated for each host, so this host and later ones do not fall back on "+
			"wildcards and rules without a host: use fewer such paths").Nature = ingress.Unsupported
	}
	return h.budget >= 0
}

// ownPaths are the routes of a host, without its default backends.
type ownPaths struct {
	literals    *route.Table[bool]
	expressions map[[2]string]bool // by scheme and path
	defaults    map[string]bool    // by scheme
}

func (h *Hosts) pathsOf(host string) ownPaths {
	own := ownPaths{expressions: make(map[[2]string]bool), defaults: make(map[string]bool)}
	var routes []route.Route[bool]
	for _, i := range h.indexes[host] {
		switch e := &h.out.Entries[i]; {
		case len(e.When.Headers) > 0:
		case e.Source.Path < 0:
			own.defaults[e.When.Scheme] = true
		case isExpression(e.Pattern.Type):
			own.expressions[[2]string{e.When.Scheme, e.Pattern.Path}] = true
		default:
			routes = append(routes, route.Route[bool]{Pattern: route.Pattern{Path: e.Pattern.Path, Type: e.Pattern.Type}, When: e.When})
		}
	}
	own.literals, _ = route.NewTable(routes, nil) // an invalid route covers nothing
	return own
}

func isExpression(t route.PathType) bool { return t == route.Regex || t == route.RegexFirst }

// leave narrows e to the schemes for which it can still get requests, and reports whether there is one.
func (own ownPaths) leave(e *ingress.Entry) bool {
	schemes := slices.DeleteFunc([]string{"http", "https"}, func(scheme string) bool {
		return e.When.Scheme != "" && e.When.Scheme != scheme || own.cover(e, scheme)
	})
	if len(schemes) == 1 {
		e.When.Scheme = schemes[0]
	}
	return len(schemes) > 0
}

func (own ownPaths) cover(e *ingress.Entry, scheme string) bool {
	matches := func(path string) bool {
		_, ok := own.literals.Match(&rewrite.URL{Scheme: scheme, Path: path}, nil)
		return ok
	}
	switch path := e.Pattern.Path; {
	case e.Source.Path < 0 && (own.defaults[""] || own.defaults[scheme]):
		return true
	case isExpression(e.Pattern.Type):
		return own.expressions[[2]string{"", path}] || own.expressions[[2]string{scheme, path}] || matches(regex.Beginning(path)+"~")
	case e.Pattern.Type == route.Exact:
		return matches(path)
	case e.Pattern.Type == route.Prefix && path != "/":
		bare := strings.TrimSuffix(path, "/")
		return matches(bare) && matches(bare+"/~")
	default:
		return matches(path + "~")
	}
}
