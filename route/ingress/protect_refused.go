package ingress

// This file protects the paths of the hosts that the budget does not cover, such as aliases. Had
// those been served, no wider host would get their requests. See [budget.Refused].

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// A refusedHost is such a host.
type refusedHost struct {
	name   string
	source Source
	like   string // the host that has its protected paths
}

// isRefused reports whether e stands for a path of such a host.
func (e *Entry) isRefused() bool {
	return e.Role == RoleOverBudget
}

// mayReplace reports whether r could get requests for the Service of g because g is refused. Even a
// more specific route is then no exception, because g may stand for guards within its path.
func (r *candidate) mayReplace(g *candidate) bool {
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

// adoptRefused makes the hosts of the table aliases of the refused ones whose requests they share.
func (p *protector) adoptRefused(refused []refusedHost, hosts []*hostRoutes, byName map[string]*hostRoutes) {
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

// occupyRefused returns a closed entry for each refused host that the table lacks, if the wider host
// that would get its requests leads to one of its protected Services.
func (p *protector) occupyRefused(refused []refusedHost, byName map[string]*hostRoutes) (added []Entry) {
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

// widerHosts returns those that may get the requests for a host that the table lacks.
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
	if wider.leadsTo == nil {
		wider.leadsTo = make(map[Target]bool)
		for to := range wider.targets {
			wider.leadsTo[to] = true
		}
	}
	for _, to := range p.guarded[r.like] {
		if wider.leadsTo[to] {
			targets = append(targets, to)
		}
	}
	return targets
}
