package dialect

// This file is for controllers that try routes in another order than a table does.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/internal/sizes"
)

// IsDefault reports whether e serves the default backend of an Ingress.
func IsDefault(e *ingress.Entry) bool { return e.Source.Path < 0 && e.Source.Kind != "HTTPProxy" }

// IsConditional reports whether e has a condition on more than the scheme.
func IsConditional(e *ingress.Entry) bool { return overlap.Size(&e.When) > 0 }

// Impose makes a table try some entries of one host in the order in which their indexes are
// given. Unlike [Prioritize], it also separates entries that differ only in their conditions.
// It counts priorities down from zero, and only where the table's own order is not enough.
func Impose(entries []ingress.Entry, order []int) {
	declared := slices.Sorted(slices.Values(order))
	routes := make([]route.Route[int], len(declared))
	rank := make(map[int]int, len(declared))
	for n, i := range declared {
		entries[i].Pattern.Priority = 0
		routes[n] = route.Route[int]{Pattern: entries[i].Pattern, When: ofEqualRank(entries[i].When, i), Value: i}
		rank[i] = len(declared) + n // a duplicate or an invalid route, which the table omits, keeps this
	}
	table, _ := route.NewTable(routes, sizes.ForRoutes(nil))
	next := 0
	for _, i := range table.All() {
		rank[i] = next
		next++
	}
	patterns := make([]route.Pattern, len(order))
	for n, i := range order {
		patterns[n] = entries[i].Pattern
	}
	follows := func(n int) bool { return rank[order[n]] > rank[order[n-1]] }
	for n, priority := range overlap.Priorities(patterns, follows) {
		entries[order[n]].Pattern.Priority = priority
	}
}

// ofEqualRank returns conditions that a table ranks as it does when, and that have no expression to
// compile. They include the number of the entry, so that other values do not become duplicates.
func ofEqualRank(when route.Conditions, entry int) route.Conditions {
	present := func(n int) []route.Condition {
		list := make([]route.Condition, n)
		for i := range list {
			list[i] = route.Condition{Name: fmt.Sprintf("x%d-%d", entry, i), Test: route.Present}
		}
		return list
	}
	when.Headers, when.Cookies, when.Query = present(len(when.Headers)), present(len(when.Cookies)), present(len(when.Query))
	return when
}

// These limits keep the work and the result of CloseOvertaken linear. A route that is past
// one of them is closed for all requests.
const (
	maxComparedGuards = 4096
	maxClosedParts    = 16
)

// A guardedRoute is an entry whose guard can apply to the requests of a more specific one.
type guardedRoute struct {
	*ingress.Entry
	overlap.Path
}

// CloseOvertaken is for Strict mode, in which the more specific path wins. A controller may try a
// broader route first, because that route has conditions or is an expression: a guarded /.* may come
// before an open /api. The requests for /api then pass the guard in the controller, but would skip
// it here. CloseOvertaken closes such requests if an entry of t would take them to the guarded
// Service, and leaves all others alone.
//
// guards are the guarded entries that may be such routes. first reports whether the controller
// tries g before r, whose host may be narrower than that of g.
func CloseOvertaken(t *ingress.Translation, guards []ingress.Entry, first func(g, r *ingress.Entry) bool) {
	byHost := indexGuarded(guards)
	if len(byHost) == 0 {
		return
	}
	entries := make([]ingress.Entry, 0, len(t.Entries))
	for _, r := range t.Entries {
		overtaking, complete := overtakers(&r, byHost, first)
		if !complete {
			report := Report{Out: t, Source: r.Source}
			report.Error(ingress.CodeBypass, rewrite.Origin{}, "too many guarded routes overlap this path to check them, so it answers 500: "+
				"give the path their guards, or use fewer of them").Status = 500
			r.Close(ingress.CodeBypass)
			overtaking = nil
		}
		for _, g := range overtaking {
			part := closedPart(r, g)
			reportOvertaken(t, &r, g)
			if part.When.Key() == r.When.Key() {
				r = part
				break
			}
			part.Source = Part(r.Source, "closed for "+g.Source.Name)
			entries = append(entries, part)
		}
		entries = append(entries, r)
	}
	t.Entries = entries
}

type guardsByHost map[string]overlap.Index[*guardedRoute]

func indexGuarded(entries []ingress.Entry) guardsByHost {
	lists := make(map[string][]*guardedRoute)
	for i := range entries {
		g := &entries[i]
		host := HostKey(g.Pattern.Host)
		lists[host] = append(lists[host], &guardedRoute{g, overlap.Path{Of: &g.Pattern}})
	}
	byHost := make(guardsByHost, len(lists))
	for host, list := range lists {
		byHost[host] = overlap.NewIndex(list)
	}
	return byHost
}

// overtakers returns the guarded routes that the controller tries before r, and a table after it.
func overtakers(r *ingress.Entry, byHost guardsByHost, first func(g, r *ingress.Entry) bool) (list []*ingress.Entry, complete bool) {
	if len(r.Backends) == 0 || r.IsClosed() {
		return nil, true
	}
	path, own, compared := &overlap.Path{Of: &r.Pattern}, HostKey(r.Pattern.Host), 0
	for host := range hostname.Wider(own) {
		index, ok := byHost[host]
		if !ok {
			continue
		}
		for g := range index.Near(path.Beginning()) {
			compared++
			if compared > maxComparedGuards && !r.Policies.Guarded() || len(list) > maxClosedParts {
				return nil, false
			}
			if !r.Exposes(g.Entry) || !overlap.CanMeet(&r.When, &g.When) || !first(g.Entry, r) {
				continue
			}
			// Translation.Protect deals with guarded paths that are narrower, or equal under one host.
			relation := g.Compare(path)
			if relation == overlap.Wider || relation == overlap.Same && host != own {
				list = append(list, g.Entry)
			}
		}
	}
	return list, true
}

// closedPart returns a closed entry for the requests of r that also meet the conditions of g.
func closedPart(r ingress.Entry, g *ingress.Entry) ingress.Entry {
	r.When = overlap.Both(&r.When, &g.When)
	r.Policies = g.Policies
	r.Close(ingress.CodeBypass)
	return r
}

func reportOvertaken(t *ingress.Translation, r, g *ingress.Entry) {
	report := Report{Out: t, Source: r.Source}
	report.Warn(ingress.CodeBypass, rewrite.Origin{}, "the controller tries the guarded route %.128q first, so the requests for %.64q that match it answer 500: "+
		"give this path the same guard, or narrow that route", g.Pattern, r.Pattern.Path).Status = 500
	report.Relate(g.Source)
}
