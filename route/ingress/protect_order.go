package ingress

import (
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file puts the protected routes of a host before the broader ones, such as a guarded /admin
// before an open /.*\.php. A table does that by itself only among literal paths without priorities.
// But dialects that share a host number their priorities independently of each other, and a table
// may try an expression before or after all prefixes, whatever it matches.

// Routes are compared in pairs, and a wildcard's guards are repeated for each host. These limits
// for one host bound that work.
const (
	maxWork    = 1 << 20 // pairs of routes that are compared
	maxDetours = 256     // stand-ins for the guards of one namespace
)

// The work that the guards of a namespace cause under all other hosts together is limited too. It
// is counted in comparisons, and its limit is what adding as many routes as the route budget costs.
const (
	workPerCopy  = 100             // the cost of adding one route
	workPerEntry = 4 * workPerCopy // by how much each entry of the namespace raises the limit
)

// isConditional reports whether e has a condition on more than the scheme.
func (e *Entry) isConditional() bool {
	return overlap.Size(&e.When) > 0
}

// within reports whether c is more specific than outer.
func (c *candidate) within(outer *candidate) bool {
	relation := c.Compare(&outer.Path)
	return relation == overlap.Narrower || relation == overlap.Same && c.isConditional() && !outer.isConditional()
}

// hasSibling reports whether r is an additional route for a path of an Ingress, as a canary or an if
// block adds them, and fits is true for any route of that path.
func (r *candidate) hasSibling(fits func(*candidate) bool) bool {
	if r.home == nil || r.Source.Kind != "Ingress" || r.Source.Part == "" {
		return false
	}
	siblings := r.home.routesOf(r.Source)
	r.home.work += len(siblings)
	return slices.ContainsFunc(siblings, fits)
}

// isRejectedPart reports whether c closes those requests of an open path that an HAProxy snippet
// could reject, such as /admin within the path /. See [RoleRejected].
func (c *candidate) isRejectedPart() bool {
	return c.Closed != "" && c.Role == RoleRejected
}

// hasOwnPartsLike reports whether g is a rejected part of another path, and that of r has such parts too.
// For example, if a snippet rejects /admin for a Service, each path that leads to that Service gets
// its own closed /admin. The one of r already closes what the snippet could reject among the requests
// of r. So g need not move before r, where it would also take requests from routes to other Services.
//
// The parts of r itself may have to move. They are declared before r, but a table tries r earlier if
// another route, such as its redirect to https, has the same expression.
func (r *candidate) hasOwnPartsLike(g *candidate) bool {
	if !g.isRejectedPart() || r.home == nil {
		return false
	}
	siblings := r.home.routesOf(r.Source)
	r.home.work += len(siblings)
	return !slices.Contains(siblings, g) && slices.ContainsFunc(siblings, (*candidate).isRejectedPart)
}

// cannotMatch reports whether the expression of g plainly matches no request of r, a literal path.
// Compare ignores letter case, so it takes /A for a way to /a/b.?c. Moving g before it would close
// nothing there, but would take requests from a route for /a.
func (g *candidate) cannotMatch(r *candidate) bool {
	isExpression := g.Pattern.Type == route.Regex || g.Pattern.Type == route.RegexFirst
	if !isExpression || !overlap.IsLiteral(&r.Pattern) {
		return false
	}
	expr, err := regex.Parse(g.Pattern.Path)
	if err != nil {
		return false
	}
	beginning, _, _ := strings.Cut(expr.Prefix(), "%") // an escape matches in either case
	path := r.Pattern.Canonical().Path
	return !strings.HasPrefix(beginning, path) && !strings.HasPrefix(path, beginning)
}

// isRivalOf reports whether g stands in for a guarded path with a mistake, and r may take what that meant.
func (r *candidate) isRivalOf(g *candidate) bool { return g.isRival != nil && g.isRival(r.Entry) }

// isExceptionTo reports whether r was written to be more specific than g, as an open /admin/logo is
// beside a guarded /admin. A route that is specific only because a canary or an if block has split it
// off an open path around g, such as /, is no exception.
func (r *candidate) isExceptionTo(g *candidate) bool {
	return (g.Compare(&r.Path) == overlap.Wider || r.within(g)) && !r.hasSibling(func(s *candidate) bool {
		return s.WeakerThan(g.Entry) && g.Compare(&s.Path) >= overlap.Same && !s.within(g)
	})
}

// outranks reports whether g, which is protected, has to be tried before r.
//
// If r leads to the Service of g, then g comes first unless r is more specific, though a path of a
// refused host precedes even such a route, and a stand-in its rivals. With the same path, g comes first
// only if it is a stand-in, or has all guards of r and more. If r leads to another Service, g comes first
// only if its path lies within that of r.
func (g *candidate) outranks(r *candidate) bool {
	if g.isRepeatedException() || !r.WeakerThan(g.Entry) || g.isDefaultBackend() && !r.isDefaultBackend() {
		return false
	}
	switch relation := g.Compare(&r.Path); {
	case r.mayReplace(g), r.isRivalOf(g):
		return true
	case relation == overlap.Apart, r.isExceptionTo(g), r.hasOwnPartsLike(g):
		return false
	case g.isRejectedPart() && (!r.Exposes(g.Entry) || g.cannotMatch(r)):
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

// surelyPrecedes reports whether a table tries g before r, as far as a quick test can tell: g has the
// higher priority, or both are literal paths of the same priority and that of g is longer.
func (g *candidate) surelyPrecedes(r *candidate) bool {
	return g.needsNoReordering(r) && (g.Pattern.Priority > r.Pattern.Priority || len(g.Beginning()) > len(r.Beginning()))
}

// needsNoReordering is a quick test for the pairs that a table orders correctly by itself: g has the
// higher priority, or both are literal paths of different lengths, of which the longer one should win.
func (g *candidate) needsNoReordering(r *candidate) bool {
	a, b := &g.Pattern, &r.Pattern
	if g.home == nil {
		return false
	}
	if a.Priority != b.Priority {
		return a.Priority > b.Priority
	}
	return overlap.IsLiteral(a) && overlap.IsLiteral(b) && len(g.Beginning()) != len(r.Beginning())
}

// reorder gives the entries of h, and those that closeDetours has added, new priorities if any were
// added, or if a table would try a route before a protected one that outranks it.
func (p *protector) reorder(h *hostRoutes, added []*candidate) {
	all := append(slices.Clip(h.list), added...)
	hasGaps := slices.ContainsFunc(h.list, func(r *candidate) bool { return r.forGaps != nil })
	if h.work <= maxWork && !hasGaps && (len(all) == 1 || !slices.ContainsFunc(all, (*candidate).isProtected)) {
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
			if r == g || g.needsNoReordering(r) || p.staysBehind(g, r) {
				continue
			}
			if !g.outranks(r) && !p.isFalseException(r, g.standsFor...) {
				continue
			}
			rank()
			if r.rank < g.rank {
				r.yieldsTo = append(r.yieldsTo, g)
				misordered = true
			}
		}
	}
	if misordered || hasGaps || len(added) > 0 {
		rank()
		setPriorities(h.sorted(all, index()))
	}
}

// staysBehind reports whether g is inherited from a wider host, and so has to leave r its requests.
// The controller tries the host's own routes first, and that opens nothing if r leads to another
// Service, or if r was written for this host with the very path of g.
func (p *protector) staysBehind(g, r *candidate) bool {
	if !p.isInherited(g) {
		return false
	}
	return !r.Exposes(g.Entry) || !p.isInherited(r) && g.Compare(&r.Path) == overlap.Same
}

// rank numbers the entries of list in the order in which a table tries them. The added ones come last.
func (p *protector) rank(list, added []*candidate) {
	for i, c := range slices.Concat(list, added) {
		c.rank = len(list) + i // a duplicate, which the table omits, keeps this
	}
	table, _ := route.NewTable(asRoutes(list), p.options) // they are valid
	next := 0
	for _, c := range table.All() {
		c.rank = next
		next++
	}
}

// sorted returns all in their new order. That is the order of their ranks, except that the routes in
// the yieldsTo of a route are moved before it, along with the routes that move with those.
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
			order = append(append(order, c.forGaps...), c)
			c.ordered = true
		}
	}
	place(all, false)
	return order
}

// movesWith reports whether r has to move along when c moves ahead, so that c does not take its
// requests. That is so for an earlier route that is more specific than c or is a rejected part of its
// path, and for a route of the same object with the same pattern, such as its redirect to https.
// A stand-in that moves ahead of its rivals spares all other earlier routes that begin as it does.
func (r *candidate) movesWith(c *candidate) bool {
	if r.isDefaultBackend() && !c.isDefaultBackend() && c.IsClosed() {
		return false // r would overtake the paths, or the default backend that is in use
	}
	if r.Pattern == c.Pattern && r.Source.Object() == c.Source.Object() && !r.mayReplace(c) {
		isOtherScheme := r.When.Scheme != "" && c.When.Scheme != "" && r.When.Scheme != c.When.Scheme
		return r.rank < c.rank || isOtherScheme
	}
	isPart := r.isRejectedPart() && c.home != nil && slices.Contains(c.home.routesOf(c.Source), r)
	isSpared := c.isRival != nil && strings.HasPrefix(r.Beginning(), c.Beginning())
	return r.rank < c.rank && !slices.Contains(r.yieldsTo, c) && (r.within(c) || isPart || isSpared)
}

// wouldOvertakeGuard reports whether r, by moving ahead with c, would take requests from a protected
// route that is tried before it and stays behind, or from one that outranks it and is waiting for c.
func (h *hostRoutes) wouldOvertakeGuard(r, c *candidate, index overlap.Index[*candidate]) bool {
	h.work += len(r.yieldsTo)
	if slices.ContainsFunc(r.yieldsTo, func(g *candidate) bool { return g.placed && !g.ordered }) {
		return true
	}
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

// setPriorities gives the routes falling priorities, so that a table tries them in the given order.
// Neighbours that a table already tries in that order share a priority.
func setPriorities(order []*candidate) {
	patterns := make([]route.Pattern, len(order))
	for i, c := range order {
		patterns[i] = c.Pattern
	}
	follows := func(i int) bool {
		c, previous := order[i], order[i-1]
		wereNeighbours := c.rank == previous.rank+1 && c.Pattern.Priority == previous.Pattern.Priority
		eitherIsAdded := c.home == nil || previous.home == nil
		return wereNeighbours && !eitherIsAdded
	}
	for i, priority := range overlap.Priorities(patterns, follows) {
		order[i].Pattern.Priority = priority
	}
}

// closeHost is for a host whose routes could not all be checked within the limits. To be safe, it
// closes each route that leads to a Service with a protected path that has not been checked.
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
