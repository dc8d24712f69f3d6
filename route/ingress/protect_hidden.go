package ingress

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// This file finds the guards of Ingresses that a request can miss on its way to a later table. The table
// of Ingresses stays with one host. So if it has no /admin for a.example, a request for that passes the
// guarded /admin of *.example by, and an HTTPRoute for *.example can get it.

// isHidden reports whether that can happen to g, which belongs to an Ingress for the same host as h.
func (p *protector) isHidden(h *hostRoutes, g *candidate) bool {
	isWide := h.name == "" || h.name[0] == '*'
	if !isWide || !g.Policies.Guarded() || p.withoutRoot()[h.name] == nil {
		return false
	}
	paths := []*overlap.Path{&g.Path}
	for _, a := range g.Alternatives() {
		paths = append(paths, a.Sample)
	}
	paths = slices.DeleteFunc(paths, func(path *overlap.Path) bool { return !h.wouldExpose(g, path) })
	if len(paths) == 0 {
		return false
	}
	for _, narrower := range p.withoutRoot()[h.name] {
		for _, path := range paths {
			taken := h.takenUnder(narrower, path, (*candidate).isServedIngress)
			if own := p.hosts[narrower.name]; own != nil { // the table of h tries that host first, too
				taken = append(taken, h.takenUnder(own, path, func(*candidate) bool { return true })...)
			}
			if overlap.GetsPast(&g.When, taken) || h.work > maxWork {
				return true
			}
		}
	}
	return false
}

// wouldExpose reports whether a route of h takes path to the Service of g, without being an exception to g.
func (h *hostRoutes) wouldExpose(g *candidate, path *overlap.Path) bool {
	for r := range h.index().Near(path.Beginning()) {
		h.work++
		if r.Exposes(g.Entry) && r.Covers(path) && !r.isExceptionTo(g) {
			return true
		}
	}
	return false
}

// hostsWithoutRoot returns the hosts whose Ingresses leave some paths to later tables, by the wider hosts
// that they hide.
func hostsWithoutRoot(hosts []*hostRoutes) map[string][]*hostRoutes {
	below, root := make(map[string][]*hostRoutes), &overlap.Path{Of: &route.Pattern{Path: "/"}}
	for _, h := range hosts {
		if h.name == "" || !slices.ContainsFunc(h.list, (*candidate).isServedIngress) {
			continue
		}
		taken := h.takenUnder(h, root, (*candidate).isServedIngress)
		if !overlap.GetsPast(new(route.Conditions), taken) {
			continue
		}
		below[""] = append(below[""], h)
		if label, parent, ok := strings.Cut(h.name, "."); ok && label != "*" {
			below["*."+parent] = append(below["*."+parent], h)
		}
	}
	return below
}

// takenUnder returns the conditions under which some routes of a host get a path. It charges the work to h.
func (h *hostRoutes) takenUnder(host *hostRoutes, path *overlap.Path, counts func(*candidate) bool) (taken []*route.Conditions) {
	for r := range host.index().Near(path.Beginning()) {
		h.work++
		if counts(r) && r.Covers(path) {
			taken = append(taken, &r.When)
		}
	}
	return taken
}

func (c *candidate) isServedIngress() bool {
	return (c.Source.Kind == "Ingress" || c.Source.Kind == KindController) && !c.isUnserved()
}
