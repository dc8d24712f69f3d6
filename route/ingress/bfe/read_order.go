package bfe

// BFE runs the first matching rule of each section, whereas a table finds one
// entry, the most specific. Conditions beyond host and path are assumed to overlap.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

// An ordering compares the rules of a file with the table of their entries.
type ordering struct {
	*reader
	entries     []ingress.Entry
	order, rank []int
}

// add puts the entries of a rule into an index.
func (o *ordering) add(index export.Overlaps, rule dataRule) {
	for i := rule.first; i < rule.end; i++ {
		p := o.entries[i].Pattern.Canonical()
		index.Add(p.Host, export.PathOf(p), o.rank[i])
	}
}

// overtakes finds an entry in the index that shares requests with entry i, and
// that a table tries later.
func (o *ordering) overtakes(i int, index export.Overlaps) (other ingress.Source, ok bool) {
	p, last := o.entries[i].Pattern.Canonical(), o.rank[i]
	for _, host := range append(export.WiderHosts(p.Host, o.c.Table.AnyDepthWildcard), p.Host) {
		last = index.Max(host, export.PathOf(p), last)
	}
	return o.entries[o.order[last]].Source, last > o.rank[i]
}

// checkWithinSections warns about rules that a table prefers to an earlier one.
func (o *ordering) checkWithinSections() {
	earlier := map[rewrite.Hook]export.Overlaps{rewrite.BeforeLocation: {}, rewrite.AfterLocation: {}}
	for _, rule := range o.rules {
		for i := rule.first; i < rule.end; i++ {
			if other, ok := o.overtakes(i, earlier[rule.hook]); ok {
				o.Source = o.entries[i].Source
				o.Warn(CodeOrder, rule.cond, "rule %d comes first in BFE where both match, but a table prefers this more specific one: put it before rule %[1]d", other.Rule)
				break
			}
		}
		o.add(earlier[rule.hook], rule)
	}
}

// requestsOf returns a key that is equal for entries with the same route.
func requestsOf(e *ingress.Entry) string { return fmt.Sprintf("%q %q", e.Pattern, e.When) }

// checkAcrossSections warns about rules of a hook that hide a rule of the other hook in a table,
// whereas BFE runs one rule of each. A rule hides nothing if the other hook has a twin of it, which is
// a rule with the same pattern and conditions: mergeSections joins the two, and BFE runs no further
// rule of the twin's section either.
func (o *ordering) checkAcrossSections(hook rewrite.Hook) {
	others, twins := make(export.Overlaps), make(map[string]bool)
	for _, rule := range o.rules {
		if rule.hook == hook {
			continue
		}
		for i := rule.first; i < rule.end; i++ {
			twins[requestsOf(&o.entries[i])] = true
		}
		if len(o.entries[rule.first].Rules) > 0 {
			o.add(others, rule)
		}
	}
	leaves := o.leaving()
	for _, rule := range o.rules {
		for i := rule.first; i < rule.end && rule.hook == hook; i++ {
			e := &o.entries[i]
			if other, ok := o.overtakes(i, others); ok && !twins[requestsOf(e)] && !leaves[e] {
				o.Source = e.Source
				o.Warn(CodeOrder, rule.cond, "where rule %d of section %s matches too, BFE runs both, but a table finds only this one: add a rule for what both match to each section", other.Rule, quote(other.Name))
				break
			}
		}
	}
}

// leaving returns the entries that the second lookup, after the rules at BeforeLocation have run,
// never finds. Such an entry changes the host or the path at BeforeLocation, and no entry, itself
// included, rewrites a request there to something that it matches.
func (o *ordering) leaving() map[*ingress.Entry]bool {
	leaves := make(map[*ingress.Entry]bool)
	onHost, belowHost := make(export.Overlaps), make(export.Overlaps)
	for i := range o.entries {
		e := &o.entries[i]
		host, paths, moves := destination(e)
		if !moves || e.Rules[0].Hook != rewrite.BeforeLocation {
			continue
		}
		leaves[e] = true
		onHost.Add(host, paths, 1)
		for _, wider := range export.WiderHosts(host, o.c.Table.AnyDepthWildcard) {
			belowHost.Add(wider, paths, 1)
		}
	}
	for e := range leaves {
		host, paths := e.Pattern.Canonical().Host, export.PathOf(e.Pattern)
		reached := belowHost.Max(host, paths, 0)
		for _, host := range append(export.WiderHosts(host, o.c.Table.AnyDepthWildcard), host) {
			reached = onHost.Max(host, paths, reached)
		}
		leaves[e] = reached == 0
	}
	return leaves
}

// destination returns the hosts and paths that e's rules produce, and whether a
// rule changes either.
func destination(e *ingress.Entry) (host string, paths export.Path, moves bool) {
	host, paths = e.Pattern.Canonical().Host, export.PathOf(e.Pattern)
	for _, rule := range e.Rules {
		switch rule.Action.Op() {
		case rewrite.OpAddQuery, rewrite.OpRenameQuery, rewrite.OpDeleteQuery, rewrite.OpKeepQuery, rewrite.OpDropQuery:
			continue
		case rewrite.OpSetHost:
			host = route.Pattern{Host: rule.Action.Args()[0]}.Canonical().Host
		case rewrite.OpHostFromPathPrefix:
			host = "" // it may be any
		}
		paths, _ = paths.After(rule.Action)
		moves = true
	}
	return host, paths, moves
}

// mergeSections joins the first entries of two sections that have the same route.
func mergeSections(entries []ingress.Entry) (out []ingress.Entry) {
	first, merged := make(map[string]int), make(map[int]bool)
	for _, e := range entries {
		key := requestsOf(&e)
		if i, ok := first[key]; !ok {
			first[key] = len(out)
		} else if out[i].Source.Name != e.Source.Name && !merged[i] {
			out[i].Rules, merged[i] = slices.Concat(out[i].Rules, e.Rules), true
			continue
		}
		out = append(out, e)
	}
	return out
}
