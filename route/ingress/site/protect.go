package site

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file keeps requests for a protected (guarded or closed) path from reaching another route. A Site can
// join several parts, each with a routing table, and the first table that has a route for a request wins. Say
// that the first has an open /, and the second guards /admin for the same Service. No order within one table
// can protect /admin then, so Site.protect checks the route that was found:
//
//	/admin    the guarded route has to take the request from / (overrule)
//	//admin   a backend may read this as /admin, so it is refused as disguised (checkReadings)
//
// A hidden ".." is refused too (protect_dots.go). Where a function has two routes, r is the one that was found,
// and g the one that may be protected. Elsewhere r can be the request.
//
// The rarer cases concern HTTPProxies and stand-ins. A stand-in is a closed copy of a protected path, such as
// the /admin that package ingress puts before that /. Its Entry.Closed is usually CodeBypass. It is CodeDropped
// if it keeps a wider host from an "unserved" path, such as one whose object was rejected.

var errDisguised = fmt.Errorf("site: a backend may take this for another spelling of a guarded or closed path: %w", rewrite.ErrRefused)

// protection summarizes the guarded and closed routes of a Site and its parts.
type protection struct {
	spellings
	tables   int                                // how many tables have such routes
	services map[ingress.Target]*protectedPaths // by target, but only for the Site's own table
	guarded  map[ingress.Source][]string        // for each guarded path of an object, the hosts that have it
	unserved map[hostTarget]bool                // the hosts and Services of the stand-ins with CodeDropped
	refusing []string                           // the hosts of its routes with a fixed response that refuses

	// neighbours caches for each *Route whether its backends have a stricter route too. It also serves as
	// a flag: it is nil as long as the Site has nothing to protect.
	neighbours *sync.Map
}

type hostTarget struct {
	host string
	ingress.Target
}

// exists reports whether the Site has anything to protect, in its own tables or elsewhere.
func (p *protection) exists() bool { return p.neighbours != nil }

// protect checks d.Route, which was found for a request in the table of from, a part of s. It replaces the
// route if a protected one overrules it, and returns an error if the request is disguised.
func (s *Site) protect(d *Decision, r *Request, from *Site, scratch *rewrite.Scratch) error {
	err := s.overrule(d, r, from, scratch)
	if err != nil || !d.Route.forwards {
		return err
	}
	err = s.checkDots(d)
	if err != nil || s.protected.tables == 0 {
		return err
	}
	return s.checkReadings(d, r)
}

// overrule gives the request to a protected route of another table, if there is one.
func (s *Site) overrule(d *Decision, r *Request, from *Site, scratch *rewrite.Scratch) (err error) {
	if s.protected.tables > from.protected.tables { // some table other than from has protected routes
		s.eachTable(r, func(part *Site) bool {
			if part == from || part.protected.tables == 0 {
				return true
			}
			// If part has an overruling route, repeat the lookup there, which puts that route into d. routeErr
			// means that a protected route might have matched. lookup then fails too, and the request is refused.
			g, routeErr := part.findOverruler(d.Route, from, d.Client, r.Header)
			if g != nil || routeErr != nil {
				err = part.lookup(d, r, scratch)
			}
			return err == nil
		})
	}
	return err
}

// findOverruler returns the protected route in the table of s that takes a request away from the route r,
// which is in the table of from, or nil. The error says that the path is too long for an expression.
func (s *Site) findOverruler(r *Route, from *Site, u rewrite.URL, header route.Request) (*Route, error) {
	g, _, err := s.table.Route(&u, header, nil, nil)
	if err == nil && from.hasOriginalOf(g) {
		return nil, nil
	}
	// Rare: over http, a guarded HTTPProxy may have only a redirect. Its guard is on the route for https.
	if err == nil && g.redirectsHTTP() && g.winsByHost(r) {
		u.Scheme = "https"
		g, _, err = s.table.Route(&u, header, nil, nil)
	}
	switch {
	case err == route.ErrNoRoute:
		return nil, nil
	case err != nil:
		return nil, err
	case g.overrules(r) || s.winsByGuardedHost(g, r) || s.winsByUnservedHost(g, r): // the first test is the usual one
		return g, nil
	case g.Entry.Closed == ingress.CodeDropped && g.Entry.Pattern.Host != "" && s.tryNextHost:
		// The stand-in must not hide the guard of a wider host, so ask again with the next wider one.
		u.Host = slices.Collect(hostname.Wider(g.host()))[1] // [0] is the host itself
		return s.findOverruler(r, from, u, header)
	}
	return nil, nil
}

// hasOriginalOf reports whether g, a route of a later table, only stands in for a guarded Ingress path that
// the table of s has itself. That table has then decided which of its routes may get those requests, and g
// must not overrule it.
func (s *Site) hasOriginalOf(g *Route) bool {
	e := g.Entry
	if e.Closed != ingress.CodeBypass || e.Source.Kind != "Ingress" {
		return false
	}
	hosts := s.protected.guarded[pathOf(e)]
	// Normally the original has to be under the host of g. But suppose that *.example guards /(admin|metrics),
	// and a.example has an open /admin. The stand-in under a.example then closes only the "gap", /metrics, and
	// carries no guards. Its original is under *.example, so for such an expression any host counts.
	closesGap := isExpression(e.Pattern) && !e.Policies.Guarded()
	return hosts != nil && closesGap || slices.Contains(hosts, e.Pattern.Host)
}

func pathOf(e *ingress.Entry) ingress.Source {
	path := e.Source
	path.Part = ""
	return path
}

// overrules reports whether g is protected, and has to get a request that r, of an earlier table, matches too.
// Among the open routes to its own Service, a guarded /admin overrules "/", /admin and /.*\.php (Crossing:
// neither is more specific), but not the more specific /admin/logo. Among the routes to other Services, it
// overrules only the broader ones of the same host, such as "/".
func (g *Route) overrules(r *Route) bool {
	switch {
	case !g.protected:
		return false
	case r.Entry.Closed == ingress.CodeDropped: // r is only there to keep the request from a wider host of its table
		return true
	case r.Entry.Closed == ingress.CodeBypass: // r only stands in for a route such as g
		return g.path.Compare(r.path) >= overlap.Same // g overlaps r and is not the broader one
	case !r.Entry.WeakerThan(g.Entry): // r forwards nothing that g would refuse
		return false
	}
	relation, guards := g.path.Compare(r.path), g.Entry.Policies
	if r.Entry.Exposes(g.Entry) { // r leads to a Service of g
		if guards.Guarded() && g.winsByHost(r) {
			return true
		}
		if relation == overlap.Same {
			return guards.Guarded() && guards.Covers(r.Entry.Policies) // g has all guards of r, and more
		}
		return relation == overlap.Narrower || relation == overlap.Crossing
	}
	if g.Entry.Closed == ingress.CodeDropped { // a stand-in protects only its own Services
		return false
	}
	keepsClientsOut := guards.Guarded() || g.Entry.Closed != ""
	sameHost := strings.EqualFold(g.Entry.Pattern.Host, r.Entry.Pattern.Host)
	return relation == overlap.Narrower && keepsClientsOut && sameHost
}

// winsByHost reports whether g belongs to an HTTPProxy, and r, which matches the same request, to a wider
// host. Contour chooses the host first, so /admin on a.example wins even over /admin/logo on *.example.
func (g *Route) winsByHost(r *Route) bool {
	return g.Entry.Source.Kind == "HTTPProxy" && r.hasWiderHostThan(g)
}

// hasWiderHostThan compares the hosts of two routes that match the same request.
func (r *Route) hasWiderHostThan(g *Route) bool {
	suffix, isWildcard := strings.CutPrefix(r.Entry.Pattern.Host, "*")
	return (isWildcard || suffix == "") && len(suffix) < len(strings.TrimPrefix(g.Entry.Pattern.Host, "*"))
}

// winsByGuardedHost reports whether g, a guarded route in the table of s, wins over r by its host, and r leads
// to any Service that has a protected route in s. Testing only the Service of g would not do. If several guarded
// routes of an HTTPProxy match a request, Contour may choose another one than this table does in Strict mode,
// and the Service of that other route has to be protected as well.
func (s *Site) winsByGuardedHost(g, r *Route) bool {
	if !g.winsByHost(r) || !g.Entry.Policies.Guarded() || !r.Entry.WeakerThan(g.Entry) {
		return false
	}
	return slices.ContainsFunc(r.Entry.Backends, func(b ingress.Backend) bool { return s.protected.services[b.Target(r.Entry.Source)] != nil })
}

// winsByUnservedHost reports whether g stands in for an unserved path, such as /admin on a.example, and r
// belongs to a wider host and leads to a Service that an unserved path of the host of g guards. Even a more
// specific r, such as /admin/logo on *.example, gets the request only because the guarded route is missing.
func (s *Site) winsByUnservedHost(g, r *Route) bool {
	if g.Entry.Closed != ingress.CodeDropped || !r.forwards || !r.hasWiderHostThan(g) {
		return false
	}
	isGuarded := func(to ingress.Target) bool { return s.protected.unserved[hostTarget{g.Entry.Pattern.Host, to}] }
	return slices.ContainsFunc(r.exposedTargets(), isGuarded)
}

// checkReadings refuses a request that may be meant for a stricter route than the chosen one. A reading is a
// path that a backend may take the request for, and g is the route of that reading. For //admin, chosen is /,
// a reading is /admin, and g is the guarded route. An empty case accepts the reading.
func (s *Site) checkReadings(d *Decision, r *Request) error {
	chosen := d.Route
	for _, read := range s.allReadings(&s.protected.spellings, d, r) {
		g, err := s.match(read, r)
		switch {
		case err != nil:
			return err
		case g == chosen:
		case g == nil, g.Entry.Response != nil && !g.protected:
			// This host does not forward the reading, but another may guard it for the same Service.
			isOtherPath := read.url.Path != d.located.Path && read.url.Path != d.Client.Path
			isBackendPath := isOtherPath && !read.counted && read.method == ""
			if isBackendPath && s.hasStricterNeighbour(chosen) && s.protectsPath(chosen, read.url.Path) {
				return errDisguised
			}
		case read.rare && !g.Entry.Response.Refuses() && !s.protectsPath(chosen, read.url.Path):
			// Few backends read the path like this, so it counts only if g refuses or a Service of chosen protects it.
		case g.protected && chosen.Entry.WeakerThan(g.Entry): // as for //admin
			return errDisguised
		case g.protected, read.counted:
			// Either chosen is as strict as g, or g is open and the reading is a counted one, which no backend sees.
			// To a backend, /%20%20 has two characters, so it is also tried as /~~ against expressions like /.{1,4}$.
		case !g.reaches(chosen) && s.protectsServiceOf(chosen, r) && !s.isHarmless(read, g, d):
			// g is open but leads elsewhere, and may hide a protected route. Over http, the reading /admin of //admin
			// may find the redirect to https and not the guard behind it, while chosen forwards //admin unguarded.
			// isHarmless excuses a reading that merely falls back on a broader open route.
			return errDisguised
		}
	}
	return nil
}

// reaches reports whether g forwards to every Service of r.
func (g *Route) reaches(r *Route) bool {
	own := g.targets()
	return g.forwards && !slices.ContainsFunc(r.targets(), func(to ingress.Target) bool { return !slices.Contains(own, to) })
}

// targets returns the Services and addresses that the route leads to.
func (r *Route) targets() (all []ingress.Target) {
	for i := range r.Entry.Backends {
		all = append(all, r.Entry.Backends[i].Targets(r.Entry.Source)...)
	}
	return all
}

// exposedTargets adds to the route's targets those that stand for all Services of their namespaces.
func (r *Route) exposedTargets() []ingress.Target {
	all := r.targets()
	for i := range r.Entry.Backends {
		all = append(all, ingress.Target{Namespace: r.Entry.Backends[i].Service.Namespace})
	}
	return all
}

func (s *Site) addProtected(r *Route) {
	if s.protected.tables == 0 {
		s.protected.tables, s.protected.services = 1, make(map[ingress.Target]*protectedPaths)
		s.protected.unserved = make(map[hostTarget]bool)
		s.protected.guarded, s.protected.neighbours = make(map[ingress.Source][]string), new(sync.Map)
	}
	if r.Entry.Response.Refuses() {
		s.protected.refusing = append(s.protected.refusing, r.host())
	}
	if r.Entry.Policies.Guarded() && r.Entry.Closed != ingress.CodeBypass {
		path := pathOf(r.Entry)
		s.protected.guarded[path] = append(s.protected.guarded[path], r.Entry.Pattern.Host)
	}
	s.protected.addRoute(r)
	for _, to := range r.targets() {
		if r.Entry.Closed == ingress.CodeDropped {
			s.protected.unserved[hostTarget{r.Entry.Pattern.Host, to}] = true
		}
		paths := s.protected.services[to]
		if paths == nil {
			paths = new(protectedPaths)
			s.protected.services[to] = paths
		}
		paths.routes = append(paths.routes, r)
	}
}

func (s *Site) protectsServiceOf(chosen *Route, r *Request) bool {
	targets := chosen.exposedTargets()
	return !s.eachTable(r, func(part *Site) bool {
		return !slices.ContainsFunc(targets, func(to ingress.Target) bool { return part.protected.services[to] != nil })
	})
}
