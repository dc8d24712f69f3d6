package ingress

// This file deals with refused hosts. A host is refused if the route budget does not cover its
// routes, as happens to the aliases of an Ingress with too many paths. Its requests then fall to a
// wider host, such as a wildcard, which would never have got them otherwise. If that host has an
// open route to a guarded Service, exhausting the budget would become a way around the guard.
//
// The dialects list the protected paths of refused hosts in Translation.Outside, as entries with
// RoleOverBudget.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// A refusedHost is a host that the route budget does not cover.
type refusedHost struct {
	name   string
	source Source
	// like is the host under which its protected paths are listed. To keep the list short, a dialect
	// lists them in full only for the first of several aliases, and just one for each of the others.
	like string
}

// isRefused reports whether e stands for a protected path of a refused host.
func (e *Entry) isRefused() bool {
	return e.Role == RoleOverBudget
}

// mayTakeRefusedPath reports whether g is a path of a refused host, and r may now take its requests to the
// same Service. Even a more specific r is then no exception to g, because the routes that were refused
// may have had further guards below the path of g.
func (r *candidate) mayTakeRefusedPath(g *candidate) bool {
	hasNamedHost := r.home != nil && r.home.name != ""
	return g.isRefused() && hasNamedHost && r.Exposes(g.Entry) && g.Compare(&r.Path) != overlap.Apart
}

func findRefusedHosts(others []Entry) (list []refusedHost) {
	first, seen := make(map[Source]string), make(map[[2]string]bool)
	for i := range others {
		e := &others[i]
		if !e.isRefused() {
			continue
		}
		name := e.host()
		if _, known := first[e.Source]; !known {
			first[e.Source] = name
		}
		if key := [2]string{name, first[e.Source]}; !seen[key] {
			list = append(list, refusedHost{name, e.Source, first[e.Source]})
			seen[key] = true
		}
	}
	return list
}

// aliasRefusedHosts finds the hosts of the table that share requests with a refused host: the same name,
// the names below it if it is a wildcard, and its wildcards if the table falls back on those. It
// marks them as its aliases, so that closeDetours closes its protected paths there.
func (p *protector) aliasRefusedHosts(refused []refusedHost, hosts []*hostRoutes, byName map[string]*hostRoutes) {
	if len(refused) == 0 {
		return
	}
	covering, covered := make(map[string][]string), make(map[string][]string)
	for _, r := range refused {
		covering[r.name] = append(covering[r.name], r.like)
		for wildcard := range wildcardsOf(r.name) {
			if byName[r.name] != nil && p.options != nil && p.options.TryNextHost {
				covered[wildcard] = append(covered[wildcard], r.like)
			}
		}
	}
	for _, h := range hosts {
		names := slices.Concat(covering[h.name], covered[h.name], covering[""])
		for wildcard := range wildcardsOf(h.name) {
			names = append(names, covering[wildcard]...)
		}
		slices.Sort(names)
		h.aliasOf = append(h.aliasOf, slices.Compact(names)...)
	}
}

// closeRefusedHosts is for the refused hosts that have no route at all in the table. If the wider host
// that would get their requests leads to one of their protected Services, it returns an entry that
// closes the whole refused host. Past the limit on work, it has the wider host's routes closed instead.
func (p *protector) closeRefusedHosts(refused []refusedHost, byName map[string]*hostRoutes) (added []Entry) {
	type pair struct {
		wider *hostRoutes
		like  string
	}
	exposed, occupied := make(map[pair][]Target), make(map[string]bool)
	for _, r := range refused {
		if byName[r.name] != nil || occupied[r.name] {
			continue
		}
		for _, wider := range p.widerHosts(r.name, byName) {
			key := pair{wider, r.like}
			if _, known := exposed[key]; !known {
				exposed[key] = p.exposedBy(wider, r)
			}
			switch targets := exposed[key]; {
			case len(targets) == 0 || occupied[r.name]:
			case p.spent[r.source.Namespace] > p.limit:
				wider.overBudget = true
				for _, to := range targets {
					wider.skip(to)
				}
			default:
				p.spent[r.source.Namespace] += workPerCopy
				e := Entry{Source: r.source, Pattern: route.Pattern{Host: r.name, Path: "/"}}
				e.Source.Part = "under " + r.name
				e.Close(CodeBypass)
				added = append(added, e)
				occupied[r.name] = true
			}
		}
	}
	return added
}

// widerHosts returns the hosts of the table that may get the requests for a name that it lacks.
func (p *protector) widerHosts(name string, byName map[string]*hostRoutes) (list []*hostRoutes) {
	options := cmp.Or(p.options, new(route.Options))
	for wildcard := range wildcardsOf(name) {
		list = append(list, byName[wildcard])
		if !options.AnyDepthWildcard {
			break
		}
	}
	list = slices.DeleteFunc(append(list, byName[""]), func(h *hostRoutes) bool { return h == nil })
	if len(list) > 1 && !options.TryNextHost {
		return list[:1]
	}
	return list
}

// exposedBy returns the protected Services of r to which a route of wider leads.
func (p *protector) exposedBy(wider *hostRoutes, r refusedHost) (targets []Target) {
	for _, to := range p.guarded[r.like] {
		if wider.routeTo(to) != nil {
			targets = append(targets, to)
		}
	}
	return targets
}
