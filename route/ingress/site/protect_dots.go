package site

// This file refuses a request whose hidden ".." leads out of all that its host publishes of a Service,
// and into a path that is protected elsewhere. Looking up the readings of /webhook/..%2Fadmin cannot show
// that, because the host may have no route for /admin.

import (
	"slices"

	"github.com/readdress/readdress/route/ingress/internal/spelling"
)

// checkDots returns errDisguised for such a request. routes has the route of each reading, or nil.
func (s *Site) checkDots(d *Decision, readings []reading, routes []*Route) error {
	own := d.Route
	if !spelling.HasParent(d.located.Path) || !s.lacksGuardOfService(own) {
		return nil
	}
	published := make(map[string]bool) // the paths that the Service would get for the plain spellings
	for i, read := range readings {
		switch g := routes[i]; {
		case read.counted:
		case g != nil && g.reaches(own):
			for _, sent := range g.sentPaths(read.url) {
				published[sent] = true
			}
		case s.protectsPath(own, read.url.Path):
			return errDisguised
		}
	}
	// After a rewrite, the dots lead elsewhere: they can also leave a prefix that it has added.
	isExposed := func(path string) bool {
		return !spelling.HasParent(path) && !published[path] && s.protectsPath(own, path)
	}
	for _, sent := range own.sentPaths(d.located) {
		if spelling.HasParent(sent) && slices.ContainsFunc(spelling.Readings(sent, s.protected.reserved), isExposed) {
			return errDisguised
		}
	}
	return nil
}

// lacksGuardOfService reports whether own forwards requests that another route of its Service, under
// any host, would refuse.
func (s *Site) lacksGuardOfService(own *Route) bool {
	isStricter := func(g *Route) bool { return own.Entry.WeakerThan(g.Entry) }
	targets := own.exposedTargets()
	for part := range s.walk {
		for _, to := range targets {
			if paths := part.protected.services[to]; paths != nil && slices.ContainsFunc(paths.routes, isStricter) {
				return true
			}
		}
	}
	return false
}
