package site

// This file refuses a path with a segment "..", such as /img/..%2Fadmin, if its backend has anything to
// protect. Such a path gets this far only if the Site's Input keeps dot-segments, or if a rule spells it out.
// Servers resolve those dots in too many ways to predict where they lead, and they may lead to a path for
// which the request's host has no route at all.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/spelling"
)

var errDots = fmt.Errorf(`site: a segment ".." may lead to a guarded or closed path of the backend: %w`, rewrite.ErrRefused)

// checkDots refuses a request whose path has such dots, or may get them from the rules of its route.
func (s *Site) checkDots(d *Decision) error {
	isRewritten := d.located.Path != d.Client.Path
	hasDots := spelling.HasParent(d.Client.Path) || isRewritten && spelling.HasParent(d.located.Path)
	if (hasDots || d.Route.spellsDots) && s.hasStricterNeighbour(d.Route) {
		return errDots
	}
	return nil
}

// hasStricterNeighbour reports whether a backend of own has a route, under any host, that is closed or has a
// guard which own lacks. A fixed refusal names no backend, so it counts for all routes of its host.
//
// The answer is computed on first use, since doing that for all routes would take quadratic time.
func (s *Site) hasStricterNeighbour(own *Route) bool {
	if known, ok := s.protected.neighbours.Load(own); ok {
		return known.(bool)
	}
	found := s.sharesBackendWithGuard(own) || s.sharesHostWithRefusal(own)
	s.protected.neighbours.Store(own, found)
	return found
}

func (s *Site) sharesBackendWithGuard(own *Route) bool {
	isStricter := func(e *ingress.Entry) bool { return mayHaveService(e) && own.Entry.WeakerThan(e) }
	for paths := range s.protectedPathsOf(own) {
		if slices.ContainsFunc(paths.routes, func(g *Route) bool { return isStricter(g.Entry) }) {
			return true
		}
	}
	isGuardedElsewhere := func(to ingress.Target) bool { return slices.ContainsFunc(own.allGuards[to], isStricter) }
	return slices.ContainsFunc(own.exposedTargets(), isGuardedElsewhere)
}

// mayHaveService is false for an entry that only answers by itself, such as nginx's default location or
// a fixed response. Any other closed one may have lost the name of its Service.
func mayHaveService(e *ingress.Entry) bool {
	mayHaveLostName := e.Closed != "" && e.Response == nil
	isNamed := func(b ingress.Backend) bool { return b.Target(e.Source).Name != "" || len(b.Addresses) > 0 }
	return mayHaveLostName || slices.ContainsFunc(e.Backends, isNamed)
}

// sharesHostWithRefusal reports whether one host can have both own and a fixed refusal among its routes.
// A wider or narrower host counts unless a single table keeps the two apart.
func (s *Site) sharesHostWithRefusal(own *Route) bool {
	if !own.forwards {
		return false
	}
	host := own.host()
	isRelated := func(other string) bool { return hostname.IsWider(host, other) || hostname.IsWider(other, host) }
	for part := range s.walk {
		refusing := part.protected.refusing
		if slices.Contains(refusing, host) {
			return true
		}
		if slices.ContainsFunc(refusing, isRelated) && (part.tryNextHost || !slices.Contains(part.routes, own)) {
			return true
		}
	}
	return false
}

// host returns the host of the route's pattern in canonical form.
func (r *Route) host() string { return route.Pattern{Host: r.Entry.Pattern.Host}.Canonical().Host }
