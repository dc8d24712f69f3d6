package ingress

// This file decides whether an open /admin/logo beside a guarded /admin stays open under other hosts. The guard
// is g, and its host is g.home. A route "exposes" g if it forwards to the Service of g without all of its guards.
// Where the / of another host does so (a "detour"), Protect adds a closed copy of g (a "stand-in"). No more may
// stay open there than under g.home, so the order under g.home decides:
//
//	g.home                  the other host, which had only /
//	/admin/logo, /admin     /admin/logo (a copy of /), /admin (the stand-in), /
//	/admin, /admin/logo     /admin (the stand-in), /
//
// In the first row, /admin/logo is an open exception: isOpenExceptionTo finds it, and copyException copies it.
// In the second it loses to g (losesTo), for example by its priority.
//
// The functions from isFalseException to mayComeFrom are for a rare case. In the second row, the other host may
// have a copy of /admin/logo already, as an alias does. The stand-in must precede that "false exception".

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// isOpenExceptionTo reports whether c, a route of the host of g, is an open exception to g, and detour has all
// guards of c and so may serve its requests.
func (c *candidate) isOpenExceptionTo(g, detour *candidate) bool {
	if !c.Exposes(g.Entry) || detour.WeakerThan(c.Entry) || !c.isExceptionTo(g) || c.losesTo(g) {
		return false
	}
	// Rare: Contour and Kong may try a guarded /.* before an open /api. Their translators then add a closed copy
	// of /api that has the guards of /.* (dialect.CloseOvertaken). If c has such a copy, c is not open.
	isClosedPart := func(s *candidate) bool {
		return s.Closed == CodeBypass && s.Pattern.Path == c.Pattern.Path && s.Policies.Guarded() && s.Policies.Covers(g.Policies)
	}
	return !slices.ContainsFunc(c.home.routesOf(c.Source), isClosedPart)
}

// losesTo reports whether g is tried before c, a route of the same host, once Protect has ordered that host.
func (c *candidate) losesTo(g *candidate) bool {
	// Only routes in one table have an order. Each kind of object has a table; a rejected (unserved) g is in none.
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
	// An unserved /admin of a.example is in no table, but would come before any route copied from *.example.
	if g.isUnserved() {
		from, isCopy := p.inherited[r.Entry], p.isInherited(r)
		if r.original != nil { // Protect has made the copy, and not a translator
			from, isCopy = r.original.home.name, true
		}
		return isCopy && hostname.IsWider(from, g.home.name)
	}
	if !p.mayComeFrom(r, g.home) {
		return false
	}
	// Find the routes of g.home that r was copied from. All of them have to lose.
	originals := slices.DeleteFunc(slices.Clone(g.home.routesOf(r.Source)), func(c *candidate) bool {
		return !c.forwards() || g.home.matchOf(c) != g.home.matchOf(r)
	})
	return len(originals) > 0 && allOf(originals, func(c *candidate) bool { return c.losesTo(g) && !c.liesInExceptionTo(g) })
}

// liesInExceptionTo reports whether an open prefix of the same host keeps all requests of c from g, as
// /admin/logo does for /admin/logo/big. Even if c loses to g, a copy of c then opens nothing new.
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
// for https alone gets a copy for https alone. But if g is only for https too, g.home does not guard the path
// over http either. The stand-in closes both schemes, so the copy then has to reopen both.
func (c *candidate) schemeBeside(g *candidate) string {
	if c.When.Scheme == g.When.Scheme {
		return ""
	}
	return c.When.Scheme
}

// isExceptionCopy reports whether Protect has added c for an exception; the stand-ins that it adds never
// forward. Such a copy has the guards of its detour only to serve requests as before, and protects nothing.
func (c *candidate) isExceptionCopy() bool { return c.home == nil && c.forwards() }

// withoutCanary returns the route of the same path that takes the requests which no header or cookie sends
// elsewhere. A copy gets the conditions of its exception, so one of a canary would get everybody's requests.
func (c *candidate) withoutCanary() *candidate {
	isForEveryone := func(s *candidate) bool { return len(s.When.Headers)+len(s.When.Cookies) == 0 }
	if isForEveryone(c) || c.home == nil {
		return c
	}
	for _, s := range c.home.routesOf(c.Source) {
		if isForEveryone(s) && s.forwards() && s.When.Scheme == c.When.Scheme && s.Pattern.Path == c.Pattern.Path {
			return s
		}
	}
	return c
}

// matchesAllOf reports whether c, or its route without a canary's conditions, matches all paths of inner, and has
// no conditions or the same ones.
func (c *candidate) matchesAllOf(inner *candidate) bool {
	c = c.withoutCanary()
	return c.Covers(&inner.Path) && (!c.isConditional() || inner.home.matchOf(c).when == inner.home.matchOf(inner).when)
}

// copyException returns a route for h that has the path of the exception inner (/admin/logo) and forwards as
// detour does. A scheme limits the copy to it. It returns nil if the copy would get no requests, or would forward
// some that detour does not: a copy of /.*\.php would publish all of /admin/logo.
func (h *hostRoutes) copyException(inner, detour *candidate, scheme string) *candidate {
	if scheme != "" && detour.When.Scheme == otherScheme[scheme] || !detour.matchesAllOf(inner) {
		return nil
	}
	isSame := func(c *candidate) bool { return c.forwards() && h.matchOf(c) == h.matchOf(inner) }
	if slices.ContainsFunc(h.routesOf(inner.Source), isSame) { // as when the exception has the alias too
		return nil
	}
	copied := h.countedCopyOf(inner, *detour.withoutCanary().Entry)
	copied.When.Scheme = cmp.Or(scheme, copied.When.Scheme)
	// Usually the copy is now finished. The loop is for a rare case: inner wins over /admin, but gets no requests,
	// because it is a duplicate, or loses to a second guard such as a guarded /.
	for g := range inner.home.index().Near(inner.Beginning()) {
		h.work++
		guardsAll := g.isProtected() && copied.Exposes(g.Entry) && !g.isConditional() && g.Covers(&inner.Path)
		if inner.isDuplicateOf(g) || guardsAll && inner.losesTo(g) {
			return nil
		}
	}
	return copied
}
