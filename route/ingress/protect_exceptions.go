package ingress

// This file decides which exceptions to a guard hold under other hosts. An exception is a route that is more
// specific than a guarded or closed route g, as /admin/logo is beside /admin. Under another host, a broader
// route (the detour) may lead to the Service of g. Protect then adds a closed copy of g there (the stand-in),
// and must keep open no more than is open under the host of g, which is g.home:
//
//   - An open exception really gets its requests under g.home. The other host gets a copy of the detour for it.
//   - A losing route is tried after g, as /admin/logo is after a guarded / with a higher priority. It gets no copy.
//   - A false exception is a copy of a losing route that the other host has already, for example as an alias.
//     It looks like an exception there, but the stand-in has to come before it.
//
// A route exposes g if it forwards to the Service of g without all of its guards.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// isOpenExceptionTo reports whether c, a route of the host of g, is an open exception to g, and detour has all
// guards of c and so may serve its requests.
func (c *candidate) isOpenExceptionTo(g, detour *candidate) bool {
	if !c.Exposes(g.Entry) || detour.WeakerThan(c.Entry) || !c.isExceptionTo(g) || c.losesTo(g) {
		return false
	}
	// If the controller tries g first, the dialect may have added a closed entry beside c to say so.
	isClosedPart := func(s *candidate) bool {
		return s.Closed == CodeBypass && s.Pattern.Path == c.Pattern.Path && s.Policies.Guarded() && s.Policies.Covers(g.Policies)
	}
	return !slices.ContainsFunc(c.home.routesOf(c.Source), isClosedPart)
}

// losesTo reports whether g is tried before c, a route of the same host, once Protect has ordered that host.
func (c *candidate) losesTo(g *candidate) bool {
	if g.isRival != nil {
		return false // g only approximates a malformed guarded path, so isRivalOf decides instead
	}
	// Only routes in the same table have an order. Each kind of object has a table, and an unserved g has none.
	inOneTable := c.Source.Kind == g.Source.Kind && !g.isUnserved()
	if !inOneTable || !overlap.CanMeet(&c.When, &g.When) {
		return false
	}
	// Either Protect will move g ahead, or g is ahead already. surelyPrecedes is the cheaper test.
	return g.outranks(c) || !c.surelyPrecedes(g) && g.home.triesBefore(g, c)
}

// isDuplicateOf reports whether other, a route of the same host, has the path of c and gets all its requests.
func (c *candidate) isDuplicateOf(other *candidate) bool {
	if other.Pattern.Path != c.Pattern.Path || other.Source.Kind != c.Source.Kind || !other.forwards() {
		return false
	}
	hasScheme := other.When.Scheme == "" || other.When.Scheme == c.When.Scheme
	return hasScheme && c.home.matchOf(other) == c.home.matchOf(c) && c.home.triesBefore(other, c)
}

// isFalseException reports whether r is a false exception to one of the guards, and exposes that guard.
func (p *protector) isFalseException(r *candidate, guards ...*candidate) bool {
	return slices.ContainsFunc(guards, func(g *candidate) bool {
		return p.copiesLosingRoute(r, g) && r.Exposes(g.Entry) && g.Compare(&r.Path) != overlap.Apart
	})
}

// copiesLosingRoute reports whether r is a copy of a route that would lose to g under the host of g.
func (p *protector) copiesLosingRoute(r, g *candidate) bool {
	if g.isUnserved() { // g is in no table, but would come before the routes inherited from a wider host
		from, isCopy := p.inherited[r.Entry], p.isInherited(r)
		if r.original != nil {
			from, isCopy = r.original.home.name, true
		}
		return isCopy && hostname.IsWider(from, g.home.name)
	}
	if !p.mayComeFrom(r, g.home) {
		return false
	}
	// The originals are the routes of the host of g that come from the same path of an object, and match as r
	// does.
	originals := slices.DeleteFunc(slices.Clone(g.home.routesOf(r.Source)), func(c *candidate) bool {
		return !c.forwards() || g.home.matchOf(c) != g.home.matchOf(r)
	})
	return len(originals) > 0 && allOf(originals, func(c *candidate) bool { return c.losesTo(g) && !c.liesInExceptionTo(g) })
}

// liesInExceptionTo reports whether an open prefix of the same host keeps all requests of c from g. They are
// then open there although c loses to g, so a copy of c opens nothing new.
func (c *candidate) liesInExceptionTo(g *candidate) bool {
	for e := range c.home.index().Near(c.Beginning()) {
		c.home.work++
		if e.takesAllOf(c) && e.Exposes(g.Entry) && e.Source.Kind == g.Source.Kind && !e.losesTo(g) {
			return true
		}
	}
	return false
}

// mayComeFrom reports whether r can be a copy that a dialect or Protect has made of a route of h.
func (p *protector) mayComeFrom(r *candidate, h *hostRoutes) bool {
	if from, isInherited := p.inherited[r.Entry]; isInherited {
		return from == h.name
	}
	return r.home == nil || slices.Contains(r.home.aliasOf, h.name) // a nil home means that Protect has added r
}

// An exception identifies the requests that an exception keeps open under another host.
type exception struct {
	match
	scheme string
}

// schemeBeside returns the scheme to which a copy of the exception c has to be limited, or "". An exception
// for https alone is limited to https, unless g is only for https too.
func (c *candidate) schemeBeside(g *candidate) string {
	if c.When.Scheme == g.When.Scheme {
		return ""
	}
	return c.When.Scheme
}

// isExceptionCopy reports whether Protect has added c for an exception; the stand-ins that it adds never
// forward. Such a copy has the guards of its detour only to serve requests as before, and protects nothing.
func (c *candidate) isExceptionCopy() bool { return c.home == nil && c.forwards() }

// copyException returns a route for h that gives the requests of the exception inner to detour, or nil if
// there are none or that would be unsafe. If scheme is set, the route is only for that scheme.
//
// The copy matches all of inner, even if detour does not. So it could open a further guard to which inner
// loses, such as a guarded /pub/admin/keys within the exception /pub/admin. Here g is each such guard. If no
// case of the switch fits, detour itself exposes g, and closeDetours deals with that.
func (h *hostRoutes) copyException(inner, detour *candidate, scheme string) *candidate {
	if scheme != "" && detour.When.Scheme == otherScheme[scheme] {
		return nil
	}
	copied := h.countedCopyOf(inner, *detour.Entry)
	copied.When.Scheme = cmp.Or(scheme, copied.When.Scheme)
	for g := range inner.home.index().Near(inner.Beginning()) {
		h.work++
		if inner.isDuplicateOf(g) {
			return nil
		}
		isExposed := g.isProtected() && copied.Exposes(g.Entry) && g.Compare(&inner.Path) != overlap.Apart
		if !isExposed || !inner.losesTo(g) {
			continue
		}
		switch relation := g.Compare(&detour.Path); {
		case g.Covers(&inner.Path) && !g.isConditional(): // g leaves no request to inner
			return nil
		case detour.Covers(&inner.Path): // the copy forwards nothing that detour did not
		case relation == overlap.Apart: // only the copy leads to g, so the copy needs a stand-in before it
			standIn := h.countedCopyOf(g, Entry{Closed: CodeBypass})
			standIn.standIn(g, copied)
			copied.putBefore(standIn, standIn.When)
		case relation == overlap.Wider, relation == overlap.Same:
			return nil // a stand-in for g would take the detour's own requests
		}
	}
	return copied
}
