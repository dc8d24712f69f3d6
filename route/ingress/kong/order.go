package kong

// This file orders routes as get_priority in Kong's router/transform.lua does.

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A ranking holds what the annotations of each Ingress add to the rank of its routes.
type ranking map[ingress.Source]standing

type standing struct {
	regexPriority int
	wildcardAlias bool
	serverNames   bool // it has snis
}

func (all ranking) add(in *ingress.Ingress, r *reader) {
	s := standing{r.priority, slices.ContainsFunc(r.aliases, isWildcard), in.Annotations[prefix+"snis"] != ""}
	if s != (standing{}) {
		all[r.Source] = s
	}
}

func isWildcard(host string) bool { return strings.HasPrefix(host, "*") }

// A rank is what Kong compares, in the order of the fields. It tries the higher one first.
type rank struct {
	kinds     int // how many kinds of conditions it has, among hosts, methods, headers and server names
	plainHost int // 1 if the route has hosts, and none is a wildcard
	headers   int
	tier      int // 2 for expressions and Exact paths, 1 for prefixes, 0 for a default backend
	weight    int // the regex-priority, or the length of the prefix
}

// of returns the rank of e. The rank depends on the host, so for a copy under a narrower host the
// caller first has to restore the host that the route was written with.
func (all ranking) of(e *ingress.Entry) rank {
	p, s := e.Pattern, all[e.Source.Object()]
	r := rank{kinds: min(len(e.When.Methods), 1) + min(len(e.When.Headers), 1), headers: len(e.When.Headers)}
	if s.serverNames {
		r.kinds++
	}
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

// hasConditions reports whether e has a kind of condition other than its host.
func (all ranking) hasConditions(e *ingress.Entry) bool {
	return dialect.IsConditional(e) || all[e.Source.Object()].serverNames
}

// isPrioritized reports whether e is an Exact or Prefix path of an Ingress with a regex-priority.
// Kong makes an expression of an Exact path, and for the Prefix /a one that matches just /a, so the
// priority applies to these too.
func (all ranking) isPrioritized(e *ingress.Entry) bool {
	isLiteral := e.Pattern.Type == route.Exact || e.Pattern.Type == route.Prefix
	return isLiteral && all[e.Source.Object()].regexPriority != 0
}

// closeOvertaken is for Strict mode, in which the longer path wins. Kong may try a shorter guarded
// route first, because it has conditions or a priority, or is an expression. If the longer path leads
// to the same Service without the guard, the requests that match both are closed.
func (all ranking) closeOvertaken(t *ingress.Translation) {
	var guards []ingress.Entry
	for _, e := range t.Entries {
		mayOvertake := all.hasConditions(&e) || all.isPrioritized(&e) || e.Pattern.Type == route.Regex
		if mayOvertake && e.Policies.Guarded() && !dialect.IsDefault(&e) {
			e.When.Headers = inAnyCase(e.When.Headers)
			guards = append(guards, e)
		}
	}
	dialect.CloseOvertaken(t, guards, func(g, r *ingress.Entry) bool {
		itself := *g
		if r.Pattern.Type == route.Exact && g.Pattern.Type == route.Prefix && strings.TrimRight(g.Pattern.Path, "/") == r.Pattern.Path {
			itself.Pattern.Type = route.Exact
		}
		return all.of(&itself).compare(all.of(r)) < 0
	})
}

// inAnyCase returns conditions that ignore the letter case of values, as Kong's do.
func inAnyCase(headers []route.Condition) []route.Condition {
	headers = slices.Clone(headers)
	for i := range headers {
		c := &headers[i]
		if c.Test == route.Equals {
			c.Value = regexp.QuoteMeta(c.Value)
		}
		c.Test, c.Value = route.Matches, "(?i)"+c.Value
	}
	return headers
}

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
	all.addPrefixesThemselves(t)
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
	// If the budget does not cover the copies, a host still serves its own paths, as in Strict mode,
	// so that is only a note.
	hosts.MayComeFirst, hosts.Excess = all.hasConditions, ingress.Note
	inherit := func(host, from string) {
		first := len(t.Entries)
		hosts.Inherit(host, from, func(*ingress.Entry) bool { return true })
		for _, e := range t.Entries[first:] {
			e.Pattern.Host = from
			ranks = append(ranks, all.of(&e))
		}
	}
	// The narrowest hosts inherit first, so that no route reaches a host twice.
	for _, host := range slices.SortedStableFunc(slices.Values(hosts.Names()), narrowerFirst) {
		for wider := range hostname.Wider(host) {
			if wider != host && hosts.Has(wider) {
				inherit(host, wider)
			}
		}
	}
	for _, host := range append([]string{""}, hosts.Names()...) {
		order := slices.Clone(hosts.Indexes(host))
		if all.needsOrder(t.Entries, order, ranks) {
			slices.SortStableFunc(order, func(i, j int) int { return ranks[i].compare(ranks[j]) })
			dialect.Impose(t.Entries, order)
		}
	}
}

// narrowerFirst puts names before wildcards, and the longer wildcards first.
func narrowerFirst(a, b string) int {
	width := func(host string) int {
		if isWildcard(host) {
			return -len(host)
		}
		return math.MinInt32
	}
	return width(a) - width(b)
}

// needsOrder reports whether a table could try the entries of a host in another order than Kong.
// The two orders agree if all paths are literal and their ranks differ only in the path's type and
// length.
func (all ranking) needsOrder(entries []ingress.Entry, indexes []int, ranks []rank) bool {
	var first *rank
	for _, i := range indexes {
		e := &entries[i]
		if e.Pattern.Type == route.Regex || all.hasConditions(e) || all.isPrioritized(e) {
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

// addPrefixesThemselves adds an Exact entry for /a before each Prefix entry for /a, because Kong ranks
// a request for just /a with the expressions, and only the paths below it with the prefixes. That
// matters only on a host that has an expression or a regex-priority.
func (all ranking) addPrefixesThemselves(t *ingress.Translation) {
	expressions, prioritized := dialect.Expressions(t.Entries), make(map[string]bool)
	for i := range t.Entries {
		if e := &t.Entries[i]; all.isPrioritized(e) {
			prioritized[e.Pattern.Canonical().Host] = true
		}
	}
	if len(expressions)+len(prioritized) == 0 {
		return
	}
	entries := make([]ingress.Entry, 0, len(t.Entries))
	for _, e := range t.Entries {
		p, path := e.Pattern.Canonical(), strings.Trim(e.Pattern.Path, "/")
		if expressions[p.Host] != nil && p.Type != route.Regex {
			report := dialect.Report{Out: t, Source: e.Source}
			report.Note(CodeRegexFirst, pathField, "Kong tries the regular expressions of this host before %.64q; Strict mode tries them after it", e.Pattern.Path)
		}
		matters := expressions[p.Host] != nil || prioritized[p.Host]
		if matters && p.Type == route.Prefix && path != "" {
			itself := e
			itself.Source = dialect.Part(e.Source, "itself")
			itself.Pattern.Path, itself.Pattern.Type = "/"+path, route.Exact
			entries = append(entries, itself)
		}
		entries = append(entries, e)
	}
	t.Entries = entries
}
