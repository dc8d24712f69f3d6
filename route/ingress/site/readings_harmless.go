package site

// This file says which readings of a request neither guards nor limits need to look at.

import (
	"iter"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/spelling"
)

// isHarmless reports whether a reading, which gets the route g, can be ignored.
//
// A request for /api/projects/team%2Fapp matches /api/projects/{id}, and has no other spelling. Its
// reading /api/projects/team/app falls back to /api. That means nothing if /api is open and has
// another backend, which never sees the request, and if the request's own Service has nothing to
// protect at that path, before or after the rewrite. A protected route that rewrites paths itself is
// assumed to match. A template without a literal segment, such as /{page}, is never exempt.
func (s *Site) isHarmless(read reading, g *Route, d *Decision) bool {
	own := d.Route
	depth := own.path.LiteralSegments()
	fallsBack := depth > g.path.LiteralSegments() && leadingSegments(read.url.Path, depth) == leadingSegments(d.located.Path, depth)
	if !fallsBack || g.protected || !g.forwards || g.sharesPortWith(own) {
		return false
	}
	return !s.protectsPath(own, read.url.Path) && !s.protectsRewritten(d)
}

// leadingSegments returns the first n segments of path, or all if it has no more.
func leadingSegments(path string, n int) string {
	end := 0
	for range n {
		length := strings.IndexByte(path[end+1:], '/')
		if length < 0 {
			return path
		}
		end += 1 + length
	}
	return path[:end]
}

// sharesPortWith reports whether both routes lead to one port of a Service, or to one address.
func (g *Route) sharesPortWith(r *Route) bool {
	own := g.addresses()
	for address := range r.addresses() {
		if own[address] {
			return true
		}
	}
	return false
}

// An address is a port of a Service, or else a host with its port.
type address struct {
	service  ingress.Service
	hostPort string
}

// addresses returns all the names under which the backends of r are known.
func (r *Route) addresses() map[address]bool {
	all := make(map[address]bool)
	for _, b := range r.Entry.Backends {
		b.Service.PortName = "" // another route may give the same port by its number
		all[address{service: b.Service}] = true
		all[address{hostPort: b.Upstream}] = true
		for _, hostPort := range b.Addresses {
			all[address{hostPort: hostPort}] = true
		}
	}
	delete(all, address{})
	return all
}

// protectsPath reports whether a protected route of a Service of own matches path, under any host.
func (s *Site) protectsPath(own *Route, path string) bool {
	if s.protected.tables == 0 {
		return false
	}
	// Decoding may have left the path ambiguous, as with /admin;/keys.
	forms := append(spelling.Readings(path, s.protected.reserved), path)
	if s.protected.counts {
		forms = append(forms, spelling.Counted(path))
	}
	for paths := range s.protectedPathsOf(own) {
		if slices.ContainsFunc(forms, paths.mayMatch) {
			return true
		}
	}
	return false
}

// protectedPathsOf iterates over those of the Services of own, in all tables.
func (s *Site) protectedPathsOf(own *Route) iter.Seq[*protectedPaths] {
	return func(yield func(*protectedPaths) bool) {
		targets := own.exposedTargets()
		for part := range s.walk {
			for _, to := range targets {
				paths := part.protected.services[to]
				if paths != nil && !yield(paths) {
					return
				}
			}
		}
	}
}

// protectsRewritten is protectsPath for the readings of what the route's rules make of the path.
// If they strip /packages, then /packages/admin%2Fkeys reaches the Service as /admin%2Fkeys.
func (s *Site) protectsRewritten(d *Decision) bool {
	isProtected := func(path string) bool { return s.protectsPath(d.Route, path) }
	return slices.ContainsFunc(d.Route.sentPaths(d.located), func(sent string) bool {
		return sent != d.located.Path && slices.ContainsFunc(spelling.Readings(sent, s.protected.reserved), isProtected)
	})
}

// sentPaths returns the paths that the backends of r get for a URL, unless the rules refuse it.
func (r *Route) sentPaths(u rewrite.URL) (paths []string) {
	_, err := r.program().Apply(rewrite.AfterLocation, &u, nil)
	if err != nil {
		return nil
	}
	for _, program := range r.Compiled.Forward {
		sent := u
		_, err := program.Apply(rewrite.Forward, &sent, nil)
		if err == nil {
			paths = append(paths, sent.Path)
		}
	}
	return slices.Compact(paths)
}

// protectedPaths has the paths of the protected routes of one Service, without hosts and conditions.
// Few Sites ever ask for them, so their table is built on first use.
type protectedPaths struct {
	routes []*Route

	build sync.Once
	table *route.Table[bool]
	err   error
}

// mayMatch reports whether one of the paths matches, or whether that cannot be decided.
func (p *protectedPaths) mayMatch(path string) bool {
	p.build.Do(func() {
		routes := make([]route.Route[bool], len(p.routes))
		for i, r := range p.routes {
			if !r.rewritesPath() { // otherwise it may protect any path of the Service, as the zero Pattern says
				routes[i].Pattern = route.Pattern{Path: r.Entry.Pattern.Path, Type: r.Entry.Pattern.Type}
			}
		}
		p.table, p.err = route.NewTable(routes, nil)
	})
	_, _, err := p.table.Route(&rewrite.URL{Path: path}, nil, nil, nil)
	return p.err != nil || err != route.ErrNoRoute
}

// rewritesPath reports whether a backend of r may get another path than the one that r has matched.
func (r *Route) rewritesPath() bool {
	return r.backendRewrites || changesPath(r.program(), rewrite.AfterLocation)
}

func changesPath(p *rewrite.Program, h rewrite.Hook) bool {
	return p.Touches(h)&rewrite.PathChanged != 0
}
