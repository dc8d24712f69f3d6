package kong

// This file orders routes as get_priority in Kong's router/transform.lua does.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A ranking holds what the annotations of each Ingress add to the rank of its routes.
type ranking map[ingress.Source]standing

type standing struct {
	regexPriority int
	wildcardAlias bool
}

func (all ranking) add(r *reader) {
	s := standing{r.priority, slices.ContainsFunc(r.aliases, isWildcard)}
	if s != (standing{}) {
		all[r.Source] = s
	}
}

func isWildcard(host string) bool { return strings.HasPrefix(host, "*") }

// A rank is what Kong compares, in the order of the fields. It tries the higher one first.
type rank struct {
	kinds     int // of conditions: hosts, methods and headers
	plainHost int // 1 if the route has hosts, and none is a wildcard
	headers   int
	tier      int // 2 for expressions and Exact paths, 1 for prefixes, 0 for a default backend
	weight    int // the regex-priority, or the length of the prefix
}

// of returns the rank of an entry that is still under the host for which it was written.
func (all ranking) of(e *ingress.Entry) rank {
	p, s := e.Pattern, all[e.Source.Object()]
	r := rank{kinds: min(len(e.When.Methods), 1) + min(len(e.When.Headers), 1), headers: len(e.When.Headers)}
	if dialect.IsDefault(e) { // in Kong it has no host
		return r
	}
	if p.Host != "" {
		r.kinds++
		if !isWildcard(p.Host) && !s.wildcardAlias {
			r.plainHost = 1
		}
	}
	switch p.Type {
	case route.Prefix:
		r.tier, r.weight = 1, len(strings.TrimRight(p.Path, "/"))+len("/")
	case route.TextPrefix:
		r.tier, r.weight = 1, len(p.Path)
	default:
		r.tier, r.weight = 2, s.regexPriority
	}
	return r
}

// compare is negative if Kong tries a before b.
func (a rank) compare(b rank) int {
	return cmp.Or(b.kinds-a.kinds, b.plainHost-a.plainHost, b.headers-a.headers, b.tier-a.tier, cmp.Compare(b.weight, a.weight))
}

func (all ranking) precedes(a, b *ingress.Entry) bool { return all.of(a).compare(all.of(b)) < 0 }

// orderExpressions is for Strict mode. It orders the expressions of each host by their regex-priority.
func (all ranking) orderExpressions(t *ingress.Translation) {
	for _, indexes := range dialect.Expressions(t.Entries) {
		dialect.Prioritize(t.Entries, indexes, func(i, j int) int {
			return cmp.Compare(all.of(&t.Entries[j]).weight, all.of(&t.Entries[i]).weight)
		})
	}
}

// orderAsKong is for Compat mode. Kong has one list of routes for all hosts, so each host gets
// copies of the routes of its wildcard and of those without a host, and all are ranked together.
func (all ranking) orderAsKong(t *ingress.Translation, budgets map[ingress.Source]*dialect.Budget) {
	if hosts := dialect.Expressions(t.Entries); len(hosts) > 0 {
		withOtherPaths(t, hosts)
	}
	ranks := make([]rank, len(t.Entries))
	for i := range t.Entries {
		ranks[i] = all.of(&t.Entries[i])
	}
	hosts := dialect.HostsOf(t, func(yield func(int) bool) {
		for i := range ranks {
			if !yield(i) {
				return
			}
		}
	}, budgets)
	hosts.ConditionsFirst = true
	inherit := func(host, from string) {
		first := len(t.Entries)
		hosts.Inherit(host, from, func(*ingress.Entry) bool { return true })
		for _, e := range t.Entries[first:] {
			e.Pattern.Host = from
			ranks = append(ranks, all.of(&e))
		}
	}
	// Wildcards inherit last, so that no route reaches a host twice.
	for _, host := range hosts.Names() {
		if wildcard := dialect.WildcardOf(host); !isWildcard(host) {
			if wildcard != host {
				inherit(host, wildcard)
			}
			inherit(host, "")
		}
	}
	for _, host := range hosts.Names() {
		if isWildcard(host) {
			inherit(host, "")
		}
	}
	for _, host := range append([]string{""}, hosts.Names()...) {
		order := slices.Clone(hosts.Indexes(host))
		if needsOrder(t.Entries, order, ranks) {
			slices.SortStableFunc(order, func(i, j int) int { return ranks[i].compare(ranks[j]) })
			dialect.Impose(t.Entries, order)
		}
	}
}

// needsOrder reports whether a table could try the entries of a host in another order than Kong.
// It does not if only the lengths of literal paths tell them apart.
func needsOrder(entries []ingress.Entry, indexes []int, ranks []rank) bool {
	var first *rank
	for _, i := range indexes {
		e := &entries[i]
		if e.Pattern.Type == route.Regex || dialect.IsConditional(e) {
			return true
		}
		if dialect.IsDefault(e) {
			continue
		}
		first = cmp.Or(first, &ranks[i])
		if ranks[i].kinds != first.kinds || ranks[i].plainHost != first.plainHost {
			return true
		}
	}
	return false
}

// withOtherPaths gives each Prefix on the given hosts an Exact entry for its own path, which
// Kong ranks with the expressions.
func withOtherPaths(t *ingress.Translation, hosts map[string][]int) {
	entries := make([]ingress.Entry, 0, len(t.Entries))
	for _, e := range t.Entries {
		if p := e.Pattern.Canonical(); hosts[p.Host] != nil {
			if p.Type != route.Regex {
				report := dialect.Report{Out: t, Source: e.Source}
				report.Note(CodeRegexFirst, pathField, "Kong tries the regular expressions of this host before %.64q; Strict mode tries them after it", e.Pattern.Path)
			}
			if path := strings.Trim(e.Pattern.Path, "/"); p.Type == route.Prefix && path != "" {
				itself := e
				itself.Source = dialect.Part(e.Source, "itself")
				itself.Pattern.Path, itself.Pattern.Type = "/"+path, route.Exact
				entries = append(entries, itself)
			}
		}
		entries = append(entries, e)
	}
	t.Entries = entries
}
