package dialects

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// Ingresses, HTTPProxies and each listener of a Gateway have separate routing tables. A broad route
// in one table could take the requests for a guarded path of another to the same Service, without
// the guard. This file collects the guarded and closed paths that lie outside a table, so that
// ingress.Translation.Protect can prevent that.

// addUnclaimed records the guarded paths of the Ingresses that no dialect has read.
func (l *loader) addUnclaimed(decisions []ingress.Decision) {
	unclaimed := make(map[ingress.Source]bool)
	for _, d := range decisions {
		if d.Rewriter == "" {
			unclaimed[d.Ingress] = true
		}
	}
	for _, in := range l.Ingresses {
		if in != nil && unclaimed[in.Source()] {
			l.addUnserved(in, ingress.CodeUnmatched)
		}
	}
}

func (l *loader) addUnserved(in *ingress.Ingress, why ingress.Code) {
	guards := dialect.Report{Policies: dialect.GuardsAmong(dialect.WithoutOpenPlugins(in, &l.cluster))}
	guards.Close(why)
	paths, _ := l.cluster.Paths(in) // only a dialect reports their problems
	for i := 0; i < len(paths) && guards.Policies != nil; i++ {
		p := &paths[i]
		for _, pattern := range overlap.DroppedPatterns(p.Host, p.Path, p.Type == "Exact") {
			l.unserved = append(l.unserved, guards.ClosedEntry(p, pattern))
		}
	}
}

// A tableKey selects the entries of one kind of object that lead into one namespace.
type tableKey struct{ kind, namespace string }

// addProtected adds to l.ofProtectedHosts the entries of every host that has a guarded or closed path,
// including the open entries of such a host.
func (l *loader) addProtected(entries []ingress.Entry) {
	hosts := make(map[string]bool)
	for i := range entries {
		if e := &entries[i]; e.Protection() >= ingress.ClosedForCause {
			hosts[e.Pattern.Host] = true
		}
	}
	for i := range entries {
		e := &entries[i]
		for j := 0; j < len(e.Backends) && hosts[e.Pattern.Host]; j++ {
			key := tableKey{e.Source.Kind, cmp.Or(e.Backends[j].Service.Namespace, e.Source.Namespace)}
			if list := l.ofProtectedHosts[key]; len(list) == 0 || list[len(list)-1] != e {
				l.ofProtectedHosts[key] = append(list, e)
			}
		}
	}
	l.addHiding(entries)
}

// guardsByTarget indexes the guarded entries of l.unserved and l.ofProtectedHosts.
func (l *loader) guardsByTarget() map[ingress.Target][]*ingress.Entry {
	index := make(map[ingress.Target][]*ingress.Entry)
	add := func(e *ingress.Entry) {
		for i := 0; i < len(e.Backends) && e.Policies.Guarded(); i++ {
			for _, to := range e.Backends[i].Targets(e.Source) {
				index[to] = append(index[to], e)
			}
		}
	}
	for i := range l.unserved {
		add(&l.unserved[i])
	}
	for _, list := range l.ofProtectedHosts {
		for _, e := range list {
			add(e)
		}
	}
	return index
}

// addHiding adds to l.hiding what the Ingresses match whose hosts hide a wider one with a guard. The
// requests that they do not match go on to the later tables without meeting that guard.
func (l *loader) addHiding(entries []ingress.Entry) {
	guarded := make(map[string]bool)
	for i := range entries {
		if e := &entries[i]; e.Source.Kind == "Ingress" && e.Policies.Guarded() {
			guarded[dialect.HostKey(e.Pattern.Host)] = true
		}
	}
	if len(guarded) == 0 {
		return
	}
	l.hiding = make(map[string][]*ingress.Entry)
	for i := range entries {
		host := dialect.HostKey(entries[i].Pattern.Host)
		for wider := range hostname.Wider(host) {
			if wider != host && guarded[wider] {
				l.hiding[wider] = append(l.hiding[wider], &entries[i])
			}
		}
	}
}

// hidingFor returns those of l.hiding that concern the hosts of a later table, with only what they match.
func (l *loader) hidingFor(entries []ingress.Entry) (list []ingress.Entry) {
	seen := make(map[string]bool)
	for i := 0; i < len(entries) && len(l.hiding) > 0 && entries[0].Source.Kind != "Ingress"; i++ {
		host := dialect.HostKey(entries[i].Pattern.Host)
		if seen[host] {
			continue
		}
		seen[host] = true
		for _, e := range l.hiding[host] {
			list = append(list, ingress.Entry{Source: e.Source, Pattern: e.Pattern, When: e.When})
		}
	}
	return list
}

// protectedElsewhere returns the paths outside a table that its entries must not expose: all of l.unserved,
// and the entries in l.ofProtectedHosts that come from another kind of object and lead into a namespace to
// which the table leads too. It adds the paths that can hide those.
func (l *loader) protectedElsewhere(entries []ingress.Entry) []ingress.Entry {
	if len(entries) == 0 {
		return nil
	}
	list, seen := slices.Clip(l.unserved), make(map[string]bool)
	for i := 0; i < len(entries) && len(l.ofProtectedHosts) > 0; i++ {
		for _, b := range entries[i].Backends {
			if seen[b.Service.Namespace] {
				continue
			}
			seen[b.Service.Namespace] = true
			for _, kind := range []string{"Ingress", "HTTPRoute", "HTTPProxy"} {
				if kind == entries[0].Source.Kind {
					continue
				}
				for _, e := range l.ofProtectedHosts[tableKey{kind, b.Service.Namespace}] {
					list = append(list, *e)
				}
			}
		}
	}
	return append(list, l.hidingFor(entries)...)
}
