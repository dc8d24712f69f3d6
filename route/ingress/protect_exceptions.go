package ingress

// This file decides which exceptions to a guard hold under other hosts. A more specific route is an
// exception only if it gets those requests under its own host. An open /admin does not, if a table
// tries the guarded expression /admin/(.*) before it, or a guarded / with a higher priority.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// isOpenExceptionTo reports whether c, a route of the host of g, is an exception to g whose requests detour may
// serve. It is none if its dialect has closed those that g matches, because the controller tries g first.
func (c *candidate) isOpenExceptionTo(g, detour *candidate) bool {
	if !c.Exposes(g.Entry) || detour.WeakerThan(c.Entry) || !c.isExceptionTo(g) || c.losesTo(g) {
		return false
	}
	isClosedPart := func(s *candidate) bool {
		return s.Closed == CodeBypass && s.Pattern.Path == c.Pattern.Path && s.Policies.Guarded() && s.Policies.Covers(g.Policies)
	}
	return !slices.ContainsFunc(c.home.routesOf(c.Source), isClosedPart)
}

// losesTo reports whether g is tried before c, which is a route of the same host, once that is in order.
func (c *candidate) losesTo(g *candidate) bool {
	if g.isRival != nil {
		return false // it closes more than the guarded path, and isRivalOf says which copies must not escape it
	}
	inOneTable := c.Source.Kind == g.Source.Kind && !g.isUnserved()
	if !inOneTable || !overlap.CanMeet(&c.When, &g.When) {
		return false
	}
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

// isFalseException reports whether r exposes one of the guards, and is a copy of a route that would come
// after that guard under the guard's own host. However specific r is, it must not get those requests.
func (p *protector) isFalseException(r *candidate, guards ...*candidate) bool {
	return slices.ContainsFunc(guards, func(g *candidate) bool {
		return p.repeatsLoser(r, g) && r.Exposes(g.Entry) && g.Compare(&r.Path) != overlap.Apart
	})
}

func (p *protector) repeatsLoser(r, g *candidate) bool {
	if g.isUnserved() { // a host's own routes come before those that it gets from a wider one
		from, isCopy := p.inherited[r.Entry], p.isInherited(r)
		if r.original != nil {
			from, isCopy = r.original.home.name, true
		}
		return isCopy && hostname.IsWider(from, g.home.name)
	}
	if !p.mayComeFrom(r, g.home) {
		return false
	}
	originals := slices.DeleteFunc(slices.Clone(g.home.routesOf(r.Source)), func(c *candidate) bool {
		return !c.forwards() || g.home.matchOf(c) != g.home.matchOf(r)
	})
	return len(originals) > 0 && allOf(originals, func(c *candidate) bool { return c.losesTo(g) && !c.liesInExceptionTo(g) })
}

// liesInExceptionTo reports whether an open prefix of the same host keeps all requests of c from g.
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
	return r.home == nil || slices.Contains(r.home.aliasOf, h.name)
}

// An exception identifies the requests that an exception keeps open under another host.
type exception struct {
	match
	scheme string
}

// schemeBeside returns the scheme of the exception c if g gets its requests with the other one, or else "".
func (c *candidate) schemeBeside(g *candidate) string {
	if c.When.Scheme == g.When.Scheme {
		return ""
	}
	return c.When.Scheme
}

// isRepeatedException reports whether c is a result of repeatException, since all stand-ins are closed.
// It has the guards of its detour only so as to serve what that route has served, and protects nothing.
func (c *candidate) isRepeatedException() bool { return c.home == nil && c.forwards() }

// repeatException returns a route for h that gives the requests of the exception inner to detour, or nil
// if there are none. If scheme is set, the route is only for that.
//
// If detour matches only some of those requests, as /.*\.php does, the new route gets further ones. These
// can belong to other guards of the exception's host, which detour itself gives no reason to close.
func (h *hostRoutes) repeatException(inner, detour *candidate, scheme string) *candidate {
	if scheme != "" && detour.When.Scheme == otherScheme[scheme] {
		return nil
	}
	repeated := h.repeat(inner, *detour.Entry)
	repeated.When.Scheme = cmp.Or(scheme, repeated.When.Scheme)
	for g := range inner.home.index().Near(inner.Beginning()) {
		h.work++
		if inner.isDuplicateOf(g) {
			return nil
		}
		isExposed := g.isProtected() && repeated.Exposes(g.Entry) && g.Compare(&inner.Path) != overlap.Apart
		if !isExposed || !inner.losesTo(g) {
			continue
		}
		switch relation := g.Compare(&detour.Path); {
		case g.Covers(&inner.Path) && !g.isConditional():
			return nil
		case detour.Covers(&inner.Path):
		case relation == overlap.Apart:
			standIn := h.repeat(g, Entry{Closed: CodeBypass})
			standIn.standIn(g, repeated)
			repeated.putBefore(standIn, standIn.When)
		case relation == overlap.Wider, relation == overlap.Same:
			return nil // a stand-in for g would take the detour's own requests
		}
	}
	return repeated
}
