package ingress

import (
	"slices"
	"sync"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file puts the protected routes of a host before the broader ones. A table
// does that by itself only for literal paths without priorities. Dialects that share
// a host number their priorities independently, and most try expressions last.

// Routes are compared in pairs, and a wildcard's guards are repeated for each host.
// These limits for one host keep a tenant from stalling every reload.
const (
	maxWork    = 1 << 20
	maxDetours = 256 // for each namespace
)

// Under all other hosts together, the guards of one namespace may add as many routes as its budget
// has, and cause workPerEntry more for each of its entries. A route counts as workPerCopy.
const (
	workPerCopy  = 100
	workPerEntry = 4 * workPerCopy
)

// isConditional reports whether e has a condition on more than the scheme.
func (e *Entry) isConditional() bool {
	return len(e.When.Methods)+len(e.When.Headers)+len(e.When.Cookies)+len(e.When.Query) > 0
}

// within reports whether c is more specific than outer.
func (c *candidate) within(outer *candidate) bool {
	relation := c.Compare(&outer.Path)
	return relation == overlap.Narrower || relation == overlap.Same && c.isConditional() && !outer.isConditional()
}

// hasSibling reports whether r is one of several routes for a path of an Ingress, as a
// canary or an if block makes them, and whether one of those fits.
func (r *candidate) hasSibling(fits func(*candidate) bool) bool {
	if r.home == nil || r.Source.Kind != "Ingress" || r.Source.Part == "" {
		return false
	}
	siblings := r.home.routesOf(r.Source)
	r.home.work += len(siblings)
	return slices.ContainsFunc(siblings, fits)
}

func (c *candidate) isRejectedPart() bool {
	return c.Closed != "" && c.Role == RoleRejected
}

// hasOwnPartsLike reports whether g closes what a snippet can reject, and r has such entries itself. g
// then need not take any requests from r, nor from the routes to other Services that precede r.
func (r *candidate) hasOwnPartsLike(g *candidate) bool {
	if !g.isRejectedPart() || r.home == nil {
		return false
	}
	siblings := r.home.routesOf(r.Source)
	r.home.work += len(siblings)
	return slices.ContainsFunc(siblings, (*candidate).isRejectedPart)
}

// isExceptionTo reports whether r was written to be more specific than g.
func (r *candidate) isExceptionTo(g *candidate) bool {
	return (g.Compare(&r.Path) == overlap.Wider || r.within(g)) && !r.hasSibling(func(s *candidate) bool {
		return s.WeakerThan(g.Entry) && g.Compare(&s.Path) >= overlap.Same && !s.within(g)
	})
}

// outranks reports whether g, which is protected, has to be tried before r.
func (g *candidate) outranks(r *candidate) bool {
	if !r.WeakerThan(g.Entry) || g.isDefaultBackend() && !r.isDefaultBackend() {
		return false
	}
	switch relation := g.Compare(&r.Path); {
	case r.mayReplace(g):
		return true
	case relation == overlap.Apart, r.isExceptionTo(g), r.hasOwnPartsLike(g):
		return false
	case !r.Exposes(g.Entry) && g.isRejectedPart():
		return false
	case !r.Exposes(g.Entry):
		// A positive priority can be meant to divert a whole host, as for maintenance.
		return relation == overlap.Narrower && g.home != nil && r.Pattern.Priority <= 0 && len(g.Beginning()) > len(r.Beginning())
	case relation == overlap.Same:
		addsTo := func(s *candidate) bool { return s.WeakerThan(g.Entry) && g.Policies.Covers(s.Policies) }
		return g.home == nil || g.Policies.Guarded() && (addsTo(r) || r.hasSibling(addsTo))
	}
	return true
}

// surelyPrecedes reports whether the table obviously does not let r take requests of g.
func (g *candidate) surelyPrecedes(r *candidate) bool {
	a, b := &g.Pattern, &r.Pattern
	if g.home == nil {
		return false
	}
	if a.Priority != b.Priority {
		return a.Priority > b.Priority
	}
	return overlap.IsLiteral(a) && overlap.IsLiteral(b) && len(g.Beginning()) != len(r.Beginning())
}

// reorder sets the priorities of the entries of h and of those added to it, if the
// table's order would let a route take the requests of a protected one.
func (p *protector) reorder(h *hostRoutes, added []*candidate) {
	all := append(slices.Clip(h.list), added...)
	if h.work <= maxWork && (len(all) == 1 || !slices.ContainsFunc(all, (*candidate).isProtected)) {
		return
	}
	index := sync.OnceValue(func() overlap.Index[*candidate] { return overlap.NewIndex(all) })
	rank := sync.OnceFunc(func() { p.rank(h.list, added) })
	misordered := false
	for _, g := range all {
		if !g.isProtected() || h.work > maxWork {
			continue
		}
		for r := range index().Near(g.Beginning()) {
			h.work++
			if r == g || g.surelyPrecedes(r) || !g.outranks(r) || p.staysBehind(g, r) {
				continue
			}
			rank()
			if r.rank < g.rank {
				r.yieldsTo = append(r.yieldsTo, g)
				misordered = true
			}
		}
	}
	if misordered || len(added) > 0 {
		rank()
		setPriorities(h.sorted(all, index()))
	}
}

// staysBehind reports whether g, which its host has only inherited from a wider one, leaves r its
// requests. It does wherever the original of g would: if r leads to another Service, or if r is the
// host's own route for the same path.
func (p *protector) staysBehind(g, r *candidate) bool {
	if !p.inherited[g.Entry] {
		return false
	}
	return !r.Exposes(g.Entry) || !p.inherited[r.Entry] && g.Compare(&r.Path) == overlap.Same
}

// rank numbers the entries of a host in the table's order, and then those added.
func (p *protector) rank(list, added []*candidate) {
	routes := make([]route.Route[*candidate], len(list))
	for i, c := range list {
		routes[i] = route.Route[*candidate]{Pattern: c.Pattern, When: c.When, Value: c}
	}
	for i, c := range slices.Concat(list, added) {
		c.rank = len(list) + i // a duplicate, which the table omits, keeps this
	}
	table, _ := route.NewTable(routes, p.options) // they are valid
	next := 0
	for _, c := range table.All() {
		c.rank = next
		next++
	}
}

// sorted returns all by rank, except that each route follows those that it yields to.
func (h *hostRoutes) sorted(all []*candidate, index overlap.Index[*candidate]) (order []*candidate) {
	var place func(list []*candidate, moved bool)
	place = func(list []*candidate, moved bool) {
		for _, c := range slices.SortedFunc(slices.Values(list), func(a, b *candidate) int { return a.rank - b.rank }) {
			if c.placed {
				continue
			}
			c.placed = true
			if moved && h.work <= maxWork {
				for r := range index.Near(c.Beginning()) {
					h.work++
					if !r.placed && r.movesWith(c) && !h.wouldOvertakeGuard(r, c, index) {
						c.yieldsTo = append(c.yieldsTo, r)
					}
				}
			}
			place(c.yieldsTo, true)
			order = append(order, c)
			c.ordered = true
		}
	}
	place(all, false)
	return order
}

// movesWith reports whether c takes r along when it moves ahead: an earlier route that is
// more specific, or one for the same path of its object, such as its redirect to https.
func (r *candidate) movesWith(c *candidate) bool {
	if r.Pattern == c.Pattern && r.Source.Object() == c.Source.Object() && !r.mayReplace(c) {
		isOtherScheme := r.When.Scheme != "" && c.When.Scheme != "" && r.When.Scheme != c.When.Scheme
		return r.rank < c.rank || isOtherScheme
	}
	isPart := r.isRejectedPart() && c.home != nil && slices.Contains(c.home.routesOf(c.Source), r)
	return r.rank < c.rank && !slices.Contains(r.yieldsTo, c) && (r.within(c) || isPart)
}

// wouldOvertakeGuard reports whether r, by moving ahead with c, would take requests from a protected
// route that is tried before it and stays behind.
func (h *hostRoutes) wouldOvertakeGuard(r, c *candidate, index overlap.Index[*candidate]) bool {
	for g := range index.Near(r.Beginning()) {
		h.work++
		if g.ordered || g.rank >= r.rank || !g.isProtected() || !r.WeakerThan(g.Entry) {
			continue
		}
		movesToo := !g.placed && (g.within(r) || g.movesWith(c))
		if !movesToo && g.Compare(&r.Path) != overlap.Apart {
			return true
		}
	}
	return false
}

// setPriorities makes a table follow order. Neighbours that it already tries in that
// order share a priority.
func setPriorities(order []*candidate) {
	priority, previous := 0, 0
	for i, c := range order {
		if i > 0 {
			wereNeighbours := c.rank == order[i-1].rank+1 && c.Pattern.Priority == previous
			eitherIsAdded := c.home == nil || order[i-1].home == nil
			if !wereNeighbours || eitherIsAdded {
				priority--
			}
		}
		previous, c.Pattern.Priority = c.Pattern.Priority, priority
	}
}

// closeHost closes the routes of a host that is past a limit, if they lead to a
// Service with a protected path that has not been checked.
func (p *protector) closeHost(h *hostRoutes) {
	isGuarded := func(to Target) bool {
		return h.unchecked[to] || h.work > maxWork && p.guards[guardKey{everyHost, to}] != nil
	}
	leadsToGuard := func(b Backend) bool { return slices.ContainsFunc(b.partOf(), isGuarded) }
	detail := "too many protected paths overlap the routes of this host to check them, so the path answers 500: use fewer paths, or more hosts"
	var remedy *Remedy
	if h.overBudget {
		remedy = Suggest(OptionRouteBudget)
		detail = "the guards of its Service are repeated under too many hosts, so the path answers 500: guard fewer paths under wildcards, or " + remedy.String()
	}
	for _, r := range h.list {
		if !r.IsClosed() && slices.ContainsFunc(r.Backends, leadsToGuard) {
			r.Close(CodeBypass)
			p.problems = append(p.problems, Problem{Code: CodeBypass, Status: 500, Source: r.Source, Detail: detail, Remedy: remedy})
		}
	}
}
