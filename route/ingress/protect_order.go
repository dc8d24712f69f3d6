package ingress

import (
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file puts the protected (guarded or closed) routes of a host before the broader ones. A routing table
// does not always do that: translators that share a host number their priorities independently, and an
// expression may be tried before all prefixes. With one Service, /admin/x.php would get past this guard:
//
//	before  /.*\.php, /admin/logo, /admin (guarded)
//	after   /admin/logo, /admin (guarded), /.*\.php
//
// Start at reorder. The tests marked as rare play no part in this example. g is usually a protected route.
//
//  1. outranks finds that /admin has to be tried before /.*\.php, which therefore "yields to" /admin.
//  2. sorted moves /admin ahead. /admin/logo moves along, or it would lose its requests to /admin.
//  3. setPriorities turns the new order into priorities.
//
// r is "weaker" than g if it forwards requests that g would refuse, and "exposes" g if it forwards them to the
// Service of g. A route that moves along must never take requests from a route that it is weaker than.
// A stand-in is a closed copy of a protected path (protect.go). Like all added routes, it has a nil home.

// These limits bound the work for one host.
const (
	maxWork     = 1 << 20 // pairs of routes that are compared
	maxStandIns = 256     // stand-ins for the protected routes of one namespace
)

// The work that the protected routes of a namespace cause under all other hosts together is limited too. It is
// counted in comparisons. The limit is the cost of adding as many routes as Cluster.RouteBudget allows.
const (
	workPerCopy  = 100             // the cost of adding one route
	workPerEntry = 4 * workPerCopy // by how much each entry of the namespace raises the limit
)

// isConditional reports whether e has a condition on more than the scheme.
func (e *Entry) isConditional() bool {
	return overlap.Size(&e.When) > 0
}

// within reports whether c is more specific than outer. In a.Compare(b), /admin is Narrower than /, Wider than
// /admin/logo, the Same as /admin/, Crossing /.*\.php (neither is more specific), and Apart from /shop.
func (c *candidate) within(outer *candidate) bool {
	relation := c.Compare(&outer.Path)
	return relation == overlap.Narrower || relation == overlap.Same && c.isConditional() && !outer.isConditional()
}

// hasSibling is for a rare case: a canary or an if block has split r off a path of an Ingress. It reports
// whether that is so, and fits is true for any route made of that path (a sibling).
func (r *candidate) hasSibling(fits func(*candidate) bool) bool {
	if r.home == nil || r.Source.Kind != "Ingress" || r.Source.Part == "" {
		return false
	}
	siblings := r.home.routesOf(r.Source)
	r.home.work += len(siblings)
	return slices.ContainsFunc(siblings, fits)
}

// isRejectedPart is for a rare case. If an HAProxy snippet could reject /admin within the open path /, that
// "part" of the path gets a closed route. It reports whether c is such a route. See [RoleRejected].
func (c *candidate) isRejectedPart() bool {
	return c.Closed != "" && c.Role == RoleRejected
}

// hasOwnPartsLike reports whether g is a rejected part of another path, and the path of r has rejected parts
// too. Those already close what a snippet could reject among the requests of r. So g need not move before r,
// where it would also take requests from routes to other Services. The result is false for a part of r
// itself, which may have to move: a table tries r before its parts if another route, such as the redirect of r
// to https, has the same expression.
func (r *candidate) hasOwnPartsLike(g *candidate) bool {
	if !g.isRejectedPart() || r.home == nil {
		return false
	}
	siblings := r.home.routesOf(r.Source)
	r.home.work += len(siblings)
	return !slices.Contains(siblings, g) && slices.ContainsFunc(siblings, (*candidate).isRejectedPart)
}

// cannotMatch reports whether the expression of g plainly matches no request of r, a literal path. Compare
// ignores letter case, so it finds that /A overlaps /a/b.?c. Moving that expression before /A would close
// nothing there, but would take requests from a route for /a.
func (g *candidate) cannotMatch(r *candidate) bool {
	isExpression := g.Pattern.Type == route.Regex || g.Pattern.Type == route.RegexFirst
	if !isExpression || !overlap.IsLiteral(&r.Pattern) {
		return false
	}
	expr, err := regex.ParsePath(g.Pattern.Path)
	if err != nil {
		return false
	}
	beginning, _, _ := strings.Cut(expr.Prefix(), "%") // an escape matches in either case
	path := r.Pattern.Canonical().Path
	return !strings.HasPrefix(beginning, path) && !strings.HasPrefix(path, beginning)
}

// isExceptionTo reports whether r was written to be more specific than g, as /admin/logo is beside /admin.
// Rare: an if block in the snippet of an open / may split off a route r for /admin/x. Nobody wrote r to open
// that path. So r is no exception if it has a weaker sibling s, here /, that overlaps g and is not more specific.
// The relations >= overlap.Same are Same, Crossing and Narrower.
func (r *candidate) isExceptionTo(g *candidate) bool {
	return (g.Compare(&r.Path) == overlap.Wider || r.within(g)) && !r.hasSibling(func(s *candidate) bool {
		return s.WeakerThan(g.Entry) && g.Compare(&s.Path) >= overlap.Same && !s.within(g)
	})
}

// outranks reports whether g has to be tried before r. As a rule, g outranks a route that exposes it, unless
// that route is more specific. For /admin, the second case decides /admin/logo, and the last line /.*\.php.
func (g *candidate) outranks(r *candidate) bool {
	// An added route that forwards protects nothing, and a default backend must stay behind all paths.
	if g.isExceptionCopy() || !r.WeakerThan(g.Entry) || g.isDefaultBackend() && !r.isDefaultBackend() {
		return false
	}
	switch relation := g.Compare(&r.Path); {
	case r.mayTakeRefusedPath(g):
		// Rare: the paths that g should protect are not known exactly, because its host has exceeded the budget.
		// Even a more specific r then loses, so this case has to come first.
		return true
	case relation == overlap.Apart, r.isExceptionTo(g), r.hasOwnPartsLike(g): // as /shop or /admin/logo
		return false
	case g.isRejectedPart() && (!r.Exposes(g.Entry) || g.cannotMatch(r)): // rare: the snippet rejects nothing of r
		return false
	case !r.Exposes(g.Entry):
		// r leads to another Service. /admin then outranks a plainly broader route such as /, unless that
		// has a positive priority, which may be meant to divert the whole host, as for maintenance.
		return relation == overlap.Narrower && g.home != nil && r.Pattern.Priority <= 0 && len(g.Beginning()) > len(r.Beginning())
	case relation == overlap.Same:
		// r is a second /admin. g wins if it is a stand-in (no home), or has all guards of r and more.
		addsTo := func(s *candidate) bool { return s.WeakerThan(g.Entry) && g.Policies.Covers(s.Policies) }
		return g.home == nil || g.Policies.Guarded() && (addsTo(r) || r.hasSibling(addsTo))
	}
	return true // r exposes g, and is broader or overlaps it in part
}

// surelyPrecedes reports whether a table tries g before r, as far as a quick test can tell: g has the
// higher priority, or both are literal paths of the same priority and that of g is longer.
func (g *candidate) surelyPrecedes(r *candidate) bool {
	return g.needsNoReordering(r) && (g.Pattern.Priority > r.Pattern.Priority || len(g.Beginning()) > len(r.Beginning()))
}

// needsNoReordering is a quick test for the pairs that a table orders correctly by itself: g has the
// higher priority, or both are literal paths of different lengths, of which the longer one should win.
// This test and surelyPrecedes fail for a g without a home, which is a route that Protect has added.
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

// reorder gives new priorities to the routes of h and to the added ones, unless the order is right and nothing
// was added. Rare: the routes that close gaps (protect_gaps.go) are not in added. They have a fixed place in
// the insertedBefore of another route.
func (p *protector) reorder(h *hostRoutes, added []*candidate) {
	all := append(slices.Clip(h.list), added...)
	hasGaps := slices.ContainsFunc(h.list, func(r *candidate) bool { return r.insertedBefore != nil })
	if h.work <= maxWork && !hasGaps && (len(all) == 1 || !slices.ContainsFunc(all, (*candidate).isProtected)) {
		return
	}
	index := sync.OnceValue(func() overlap.Index[*candidate] { return overlap.NewIndex(all) })
	rank := sync.OnceFunc(func() { p.rank(h.list, added) })
	misordered := false
	for _, g := range all { // step 1
		if !g.isProtected() || h.work > maxWork {
			continue
		}
		// Near yields the routes whose paths may overlap that of g, judging by their literal beginnings.
		for r := range index().Near(g.Beginning()) {
			h.work++
			if r == g || g.needsNoReordering(r) || p.staysBehind(g, r) {
				continue
			}
			// Rare: a false exception looks more specific, but copies a route that loses to the original of g.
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
	if misordered || hasGaps || len(added) > 0 { // steps 2 and 3
		rank()
		setPriorities(h.sorted(all, index()))
	}
}

// staysBehind reports whether g was inherited, as from *.example by a.example, and may stay behind r. The
// Ingress controller tries the host's own routes first. That opens nothing if r leads to another Service, or if
// r was written for this host with the very path of g.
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

// sorted returns all in their new order. It places the routes in their old order (by rank). To place a route
// is to place those in its yieldsTo, which are thereby moved, and then to append it. In the example:
//
//	place /.*\.php          step 1 has put /admin into its yieldsTo
//	  place /admin          it is moved, so the inner loop puts /admin/logo into its yieldsTo
//	    place /admin/logo   it yields to nothing, and is the first to be appended
//
// A route that is visited but not yet appended is waiting further up. Skipping such a route ends any cycle.
func (h *hostRoutes) sorted(all []*candidate, index overlap.Index[*candidate]) (order []*candidate) {
	var place func(list []*candidate, moved bool)
	place = func(list []*candidate, moved bool) {
		for _, c := range slices.SortedFunc(slices.Values(list), func(a, b *candidate) int { return a.rank - b.rank }) {
			if c.isVisited {
				continue
			}
			c.isVisited = true
			if moved && h.work <= maxWork {
				for r := range index.Near(c.Beginning()) {
					h.work++
					if !r.isVisited && r.movesWith(c) && !h.wouldOvertakeGuard(r, c, index) {
						c.yieldsTo = append(c.yieldsTo, r)
					}
				}
			}
			place(c.yieldsTo, true)
			order = append(append(order, c.insertedBefore...), c)
			c.isAppended = true
		}
	}
	place(all, false)
	return order
}

// movesWith reports whether r has to move along when c moves ahead, so that c does not take its requests.
// As a rule, r does if it is tried earlier and is more specific, as /admin/logo is for /admin.
func (r *candidate) movesWith(c *candidate) bool {
	if r.isDefaultBackend() && !c.isDefaultBackend() && c.IsClosed() {
		return false // r would overtake the paths, or the default backend that is in use
	}
	if r.Pattern == c.Pattern && r.Source.Object() == c.Source.Object() && !r.mayTakeRefusedPath(c) {
		// r is a variant of c, such as its redirect to https.
		isOtherScheme := r.When.Scheme != "" && c.When.Scheme != "" && r.When.Scheme != c.When.Scheme
		return r.rank < c.rank || isOtherScheme
	}
	// The usual test is r.within(c). Rare: a rejected part of c moves too.
	isPart := r.isRejectedPart() && c.home != nil && slices.Contains(c.home.routesOf(c.Source), r)
	return r.rank < c.rank && !slices.Contains(r.yieldsTo, c) && (r.within(c) || isPart)
}

// wouldOvertakeGuard reports whether r, by moving along with c, would take requests from a protected route.
// Suppose that the example has a guarded /.*\.key of another Service after /.*\.php. Then /admin moves alone,
// because /admin/logo would take /admin/logo/x.key away from that guard.
func (h *hostRoutes) wouldOvertakeGuard(r, c *candidate, index overlap.Index[*candidate]) bool {
	h.work += len(r.yieldsTo)
	if slices.ContainsFunc(r.yieldsTo, func(g *candidate) bool { return g.isVisited && !g.isAppended }) {
		return true // a route that outranks r is waiting in sorted, and will come after c
	}
	// Look for a stricter route that is tried before r so far, and would be left behind.
	for g := range index.Near(r.Beginning()) {
		h.work++
		if g.isAppended || g.rank >= r.rank || !g.isProtected() || !r.WeakerThan(g.Entry) {
			continue
		}
		movesToo := !g.isVisited && (g.within(r) || g.movesWith(c))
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
	leadsToGuard := func(b Backend) bool { return slices.ContainsFunc(b.exposedTargets(), isGuarded) }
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
