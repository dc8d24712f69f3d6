package analysis

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/regular"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file finds backend paths that one route guards and another leaves open.

// A Bypass is a pair of requests that lead to the same path of the same backend, of which
// only one has to pass a guard.
type Bypass struct {
	Backend                     string // of the open route, as [site.Route.BackendNames] names it
	Path                        string // that the backend gets
	Guarded, Open               *site.Route
	GuardedRequest, OpenRequest Request
	SamePods                    bool // the routes have different Services; see [Options]
	// Outranked is set if the guarded route matches the open request too, but the open route is
	// tried first. Below is set if the guarded route has an exact path, such as /admin, and the
	// open request only adds a slash. In both cases GuardedRequest does not lead to Path through
	// Guarded.
	Outranked, Below bool
}

// Bypasses decides whether the backend paths of guarded routes can be reached only through
// their guards. It finds, for example, a route that rewrites /public/admin to a guarded
// /admin, or a second host or a mirror for the same Service, on any port that [Options].Apart
// does not rule out. Such a finding may be intended.
// A closed route has lost its rules, so load the Site with its guards enforced or handled.
//
// It also finds a broader or equal route that is tried before the guarded one, and an open
// /admin/ beside a guard for exactly /admin.
//
// A route counts as open if it lacks one of the guards, and has no other guard that makes up for
// it. A wider allow list does not make up for a narrower one, nor does a deny list for a login.
// Routes for different methods are not compared. There is one Bypass for each pair of routes, and
// one for all hosts that repeat the same paths.
func Bypasses(s *site.Site, opts *Options) Report[Bypass] {
	b := &bypasses{
		prover:    newProver(opts),
		guardbook: newGuardbook(),
		guarded:   make(map[pathOf][]*site.Route),
		flows:     make(map[ingress.Target][]*flow),
		settled:   make(map[[2]*site.Route]bool),
		doubted:   make(map[[2]*site.Route]bool),
	}
	sites := append([]*site.Site{s}, b.opts.Beside...)
	for _, s := range sites {
		for r := range s.Routes() {
			if isGuarded(r) {
				b.addGuarded(s, r)
			}
		}
	}
	concerns := func(c candidate) bool {
		return slices.ContainsFunc(b.destinations(c.Route), func(to destination) bool { _, ok := b.flows[to.target]; return ok })
	}
	for _, s := range sites {
		x, seen := b.explorer(s), make(map[flowKey]bool)
		for _, h := range x.hosts() {
			if len(b.flows) > 0 && slices.ContainsFunc(x.candidates(h), concerns) {
				x.explore(h, func(c *cell) {
					b.collect(s, c, seen)
					b.findOutranked(s, c)
				})
			}
		}
	}
	b.assume(assumeLiteral)
	byName := func(x, y ingress.Target) int { return cmp.Compare(x.Namespace+"/"+x.Name, y.Namespace+"/"+y.Name) }
	for _, target := range slices.SortedFunc(maps.Keys(b.flows), byName) {
		if flows := b.flows[target]; !b.within(len(flows), func() { b.cross(flows) }) {
			b.giveUp("", "too many routes lead to "+strings.TrimPrefix(target.Namespace+"/"+target.Name, "/"), routesOf(flows))
		}
		delete(b.flows, target)
	}
	return b.prover.newReport(b.found)
}

// bypasses is the state of one call of Bypasses.
type bypasses struct {
	*prover
	guardbook
	guarded          map[pathOf][]*site.Route   // the guarded routes without conditions
	flows            map[ingress.Target][]*flow // the keys are the backends that have a guarded route
	settled, doubted map[[2]*site.Route]bool    // the pairs of routes that have a Bypass, and a Gap
	found            []Bypass
}

// A pathOf is the host and path of a pattern in one Site.
type pathOf struct {
	site    *site.Site
	pattern route.Pattern
}

func newPathOf(s *site.Site, r *site.Route) pathOf {
	p := r.Entry.Pattern.Canonical()
	p.Priority = 0
	return pathOf{s, p}
}

func (b *bypasses) addGuarded(s *site.Site, r *site.Route) {
	for _, to := range b.destinations(r) {
		if to.backend >= 0 { // routes may well share a mirror or an error page
			b.flows[to.target] = nil
		}
	}
	if !isConditional(r.Entry) && r.Entry.When.Scheme == "" && r.Entry.Response == nil {
		b.guarded[newPathOf(s, r)] = append(b.guarded[newPathOf(s, r)], r)
	}
}

func isConditional(e *ingress.Entry) bool {
	return len(e.When.Methods)+len(e.When.Headers)+len(e.When.Cookies)+len(e.When.Query) > 0
}

// A flow is the requests of one cell on their way through the winning route to one backend. A
// bypass is a guarded and an open flow that can deliver the same path to the same backend: for
// example, the flow of a guarded /admin, and that of an open /public whose prefix is trimmed.
type flow struct {
	flowKey
	site    *site.Site
	route   *site.Route
	request Request // an example from the cell

	// sentBy fills these when they are first needed.
	sent  []regular.Machine   // from the paths of the cell to those that the backend gets
	swaps [][]regular.Machine // the paths of the branches that have two pieces, as for /$2/$1
}

// A flowKey has all that the bypasses of a flow depend on. Only one flow is kept for each key, so
// hosts that repeat the same routes are examined once.
type flowKey struct {
	destination
	method, rules, guards string
	cell                  *pathSet
}

func isGuarded(r *site.Route) bool { return r.Entry.Protection() == ingress.Restricted }

// A destination is a backend to which a route sends the client's path, or would if the route were
// not closed or refusing. Besides the route's own backends, that can be a fallback, a mirror or an
// error page.
type destination struct {
	name        string
	target, own ingress.Target // with and without Options.SamePods
	service     ingress.Service
	backend     int  // the index of the backend whose rules apply, or -1 for none
	serves      bool // the route really sends it requests
}

func (p *prover) destinations(r *site.Route) (list []destination) {
	e := r.Entry
	add := func(b *ingress.Backend, rules int) {
		if b == nil || b.Service.Name+b.Upstream == "" || b.Invalid && !isGuarded(r) {
			return
		}
		alone := site.Route{Entry: &ingress.Entry{Backends: []ingress.Backend{*b}}}
		name := alone.BackendNames()[0]
		for _, target := range b.Targets(e.Source) {
			list = append(list, destination{
				name:    name,
				target:  cmp.Or(p.opts.SamePods[target], target),
				own:     target,
				service: b.Service,
				backend: rules,
				serves:  !b.Invalid && !e.IsClosed() && e.Response == nil,
			})
		}
	}
	for i, b := range e.Backends {
		if b.Weight > 0 {
			add(&b, i)
			add(b.Fallback, i)
		}
	}
	for _, m := range e.Mirrors {
		if m.Target == "" {
			add(&m.Backend, -1)
		}
	}
	for _, page := range e.ErrorPages {
		if page.NoEndpoints {
			add(&page.Backend, -1)
		}
	}
	return list
}

// sameServer reports whether one server may get the requests for both destinations.
func (p *prover) sameServer(a, b destination) bool {
	return a.target == b.target && (p.opts.Apart == nil || !p.opts.Apart(a.service, b.service))
}

// collect records the flows of a cell to those backends that have a guarded route.
func (b *bypasses) collect(s *site.Site, c *cell, seen map[flowKey]bool) {
	r := c.winners[0]
	if r == nil || r.Entry.Redirect != nil && r.Entry.Redirect.Pattern == "" {
		return
	}
	for _, to := range b.destinations(r) {
		key := flowKey{
			destination: to,
			method:      c.request().Method,
			rules:       chainTo(r, to.backend).String(),
			guards:      fmt.Sprint(b.checksOf(r.Entry), r.Entry.Response, r.Entry.Redirect),
			cell:        c.paths,
		}
		if _, ok := b.flows[to.target]; ok && !seen[key] {
			seen[key] = true
			f := &flow{flowKey: key, site: s, route: r, request: c.request()}
			b.flows[to.target] = append(b.flows[to.target], f)
		}
	}
}

// cross compares each guarded flow to one backend with each flow to it that has weaker guards.
func (b *bypasses) cross(flows []*flow) {
	weaker := make(map[string][]*flow) // cached by the guards, which many flows share
	for _, guarded := range flows {
		if !isGuarded(guarded.route) || guarded.backend < 0 {
			continue
		}
		if _, known := weaker[guarded.guards]; !known {
			if !b.budget.Spend(len(flows)) {
				return
			}
			cannotBypass := func(f *flow) bool { return !f.serves || !b.isWeaker(f.route.Entry, guarded.route.Entry) }
			weaker[guarded.guards] = slices.DeleteFunc(slices.Clone(flows), cannotBypass)
		}
		for _, open := range weaker[guarded.guards] {
			if !b.budget.Spend(1) {
				return
			}
			routes := [2]*site.Route{guarded.route, open.route}
			sameMethod := guarded.method == open.method || guarded.method == "" || open.method == ""
			if sameMethod && !b.settled[routes] && b.sameServer(guarded.destination, open.destination) {
				found := b.meet(guarded, open)
				if !found {
					found = b.meetBelow(guarded, open)
				}
				b.settled[routes] = found
			}
		}
	}
}

// meet looks for a path that both flows deliver to the backend, and reports whether it has recorded
// a Bypass for one. If the automata find such a path but no replay confirms it, meet records a Gap.
func (b *bypasses) meet(guarded, open *flow) bool {
	suspected := false
	// The Site refuses many unusual spellings, so a second round tries ordinary ones.
	for _, spellings := range []domain{{}, {without: "//|[%;]"}} {
		for _, m := range b.sentBy(guarded) {
			for _, n := range b.sentBy(open) {
				if spellings.without != "" {
					n = b.texts(spellings).Then(n, &b.budget)
				}
				paths, ok := regular.Meet(m, n, &b.budget)
				if !ok {
					continue
				}
				suspected = true
				confirmed := b.confirm(guarded, open, paths)
				if !confirmed {
					confirmed = b.confirmSwap(guarded, open, paths[0])
				}
				if confirmed {
					return true
				}
			}
		}
		if !suspected {
			return false
		}
	}
	if routes := [2]*site.Route{guarded.route, open.route}; !b.doubted[routes] {
		reason := "both routes may lead to one path of " + open.name + ", but no request was found that shows it"
		b.doubted[routes] = true
		b.gaps = append(b.gaps, Gap{Host: open.route.Entry.Pattern.Host, Reason: reason, Routes: routes[:]})
	}
	return false
}

// sentBy returns Machines from the client's paths of a flow to the paths that its backend gets.
// Where the rules cannot be followed exactly, the Machines write more paths than the real rules do,
// so that no bypass is missed.
func (b *bypasses) sentBy(f *flow) []regular.Machine {
	if f.sent != nil {
		return f.sent
	}
	rules := chainTo(f.route, f.backend)
	for _, step := range slices.Concat(rules...) {
		for _, sub := range step.Paths {
			for i, part := range sub.Template {
				sub.Template[i].Text = normal(part.Text)
			}
		}
	}
	r := &runner{prover: b.prover}
	for _, branch := range r.run(rules, branch{path: []regular.Machine{f.cell.texts()}}) {
		m := branch.path[0]
		switch {
		case (branch.pathUnknown || branch.withValues || branch.lowered) && len(m) > 0:
			m = regular.All()
		case branch.stoppedAt != "" || len(branch.path) > 1:
			// The pieces are taken as independent, and the hook may still change the first slashes.
			for _, piece := range branch.path[1:] {
				m = m.Concat(piece)
			}
			f.sent = append(f.sent, b.substitute(m, dropSlashes)[0])
		}
		f.sent = append(f.sent, m.Then(b.texts(domain{without: dotSegment}), &b.budget))
		if len(branch.path) == 2 {
			f.swaps = append(f.swaps, branch.path)
		}
	}
	return f.sent
}

// normal decodes the escapes that no backend tells from their characters, such as %61.
func normal(path string) string { return string(escape.AppendNormal(nil, path, false)) }

// confirm replays a request of each flow, with the given paths. If the backend gets the same path
// from both, it records a Bypass and reports true.
func (b *bypasses) confirm(guarded, open *flow, paths [2]string) bool {
	found := Bypass{
		Backend:        open.name,
		Guarded:        guarded.route,
		Open:           open.route,
		GuardedRequest: guarded.request.withPath(paths[0]),
		OpenRequest:    open.request.withPath(paths[1]),
		SamePods:       guarded.own != open.own,
	}
	found.GuardedRequest.Method = cmp.Or(guarded.method, open.method)
	found.OpenRequest.Method = found.GuardedRequest.Method
	found.Path = b.pathSent(guarded, found.GuardedRequest)
	if found.Path == "" || normal(found.Path) != normal(b.pathSent(open, found.OpenRequest)) {
		return false
	}
	b.found = append(b.found, found)
	return true
}

// confirmSwap is confirm for an open flow that reorders captures, for which sentBy is not exact. It
// takes what the guarded flow makes of path, cuts that in two at each position, and looks for an
// open request whose two pieces are those halves.
func (b *bypasses) confirmSwap(guarded, open *flow, path string) bool {
	writing := func(m regular.Machine, text string) regular.Machine {
		return m.Then(b.texts(domain{with: "^" + regexp.QuoteMeta(text) + "$"}), &b.budget)
	}
	for _, pieces := range open.swaps {
		target := b.pathSent(guarded, guarded.request.withPath(path))
		for cut := range len(target) + 1 {
			source, _, ok := regular.Compare(writing(pieces[0], target[:cut]), writing(pieces[1], target[cut:]), &b.budget)
			if !ok {
				continue
			}
			confirmed := b.confirm(guarded, open, [2]string{path, source})
			if confirmed {
				return true
			}
		}
	}
	return false
}

// pathSent returns the path that the backend of a flow gets or would get for r, or "".
func (b *bypasses) pathSent(f *flow, r Request) string {
	var d site.Decision
	f.site.Decide(&d, r.ForSite(), nil)
	switch sent := d.Forward(f.backend, nil); {
	case d.Route != f.route, errors.Is(sent.Err, rewrite.ErrRefused):
		return ""
	case d.Response() != nil:
		return d.Client.Path
	case f.backend < 0 && d.Status == 0:
		return d.Rewritten.Path
	default:
		return sent.URL.Path
	}
}

func routesOf(flows []*flow) (routes []*site.Route) {
	for _, f := range flows {
		routes = append(routes, f.route)
	}
	return slices.Compact(routes)
}
