package site

// This file refuses a request whose hidden ".." leads out of all that its host publishes of a Service,
// and into a path that is protected elsewhere. Looking up the readings of /webhook/..%2Fadmin cannot show
// that, because the host may have no route for /admin.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/spelling"
)

// checkDots returns errDisguised for such a request. routes has the route of each reading, or nil.
func (s *Site) checkDots(d *Decision, readings []reading, routes []*Route) error {
	own := d.Route
	if !spelling.HasParent(d.located.Path) {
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
		case s.exposes(own, read.url.Path):
			return errDisguised
		}
	}
	// After a rewrite, the dots lead elsewhere: they can also leave a prefix that it has added.
	isExposed := func(path string) bool {
		return !spelling.HasParent(path) && !published[path] && s.exposes(own, path)
	}
	for _, sent := range own.sentPaths(d.located) {
		if spelling.HasParent(sent) && slices.ContainsFunc(spelling.Readings(sent, s.protected.reserved), isExposed) {
			return errDisguised
		}
	}
	return nil
}

// exposes is a protectsPath that leaves out the routes whose guards own has too, and those that lead to
// no Service. No budget would bound matching each route by itself, so that goes by their beginnings.
func (s *Site) exposes(own *Route, path string) bool {
	forms := s.formsOf(path)
	folded := make([]string, len(forms))
	for i, form := range forms {
		folded[i] = spelling.Folded(form)
	}
	isStricter := func(g *Route) bool {
		beginsAlike := func(form string) bool { return strings.HasPrefix(form, g.path.Beginning()) }
		mayMatch := g.rewritesPath() || slices.ContainsFunc(folded, beginsAlike)
		return mayMatch && g.mayHaveService() && own.Entry.WeakerThan(g.Entry)
	}
	for paths := range s.protectedPathsOf(own) {
		if slices.ContainsFunc(paths.routes, isStricter) && slices.ContainsFunc(forms, paths.mayMatch) {
			return true
		}
	}
	return false
}

// mayHaveService is false for a route that only answers by itself, such as nginx's default location. A
// closed one may have lost the name of its Service.
func (g *Route) mayHaveService() bool {
	return g.Entry.Closed != "" || slices.ContainsFunc(g.targets(), func(to ingress.Target) bool { return to.Name != "" })
}
