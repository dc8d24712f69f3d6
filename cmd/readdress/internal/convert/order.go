package convert

// Reading HTTPRoutes in the order in which an implementation tries their rules.

import (
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// target returns the row of the implementation that will serve the output, or the zero row.
func (o *Options) target() target { return targets[Target(o.implementation())] }

// routesOf indexes the HTTPRoutes of a set.
func routesOf(set *manifests.Set) map[ingress.Source]*gateway.HTTPRoute {
	routes := make(map[ingress.Source]*gateway.HTTPRoute)
	for _, r := range set.HTTPRoutes() {
		routes[engine.RouteSource(r)] = r
	}
	return routes
}

// rankOf returns the score that an implementation gives to the match of an entry of r.
func rankOf(r *gateway.HTTPRoute, s ingress.Source, implementation string) int {
	m := new(gateway.Match)
	if s.Rule >= 0 && len(r.Rules[s.Rule].Matches) > 0 {
		m = &r.Rules[s.Rule].Matches[s.Path]
	}
	rank, _ := m.Rank(implementation)
	return rank
}

// hostsFirst returns an edit that ranks the entries of HTTPRoutes by their hosts, as the API
// does, and then as an implementation does. That also undoes the priority that only readdress
// gives to guarded rules.
func hostsFirst(set *manifests.Set, implementation string) func(*ingress.Entry) {
	routes := routesOf(set)
	return func(e *ingress.Entry) {
		r := routes[e.Source.Object()]
		if r == nil {
			return
		}
		// A listener gives its hostname to wider routes, which still come after those that name it.
		named := 0
		for _, host := range r.Hostnames {
			if host == e.Pattern.Host || hostname.IsWider(host, e.Pattern.Host) || hostname.IsWider(e.Pattern.Host, host) {
				named = max(named, len(strings.TrimPrefix(host, "*")))
			}
		}
		e.Pattern.Priority = named<<16 + rankOf(r, e.Source, implementation)
	}
}

// inOneOrder returns c as it is served by a target that puts the rules of all hosts and listeners
// of a port in one order, or c itself for any other.
func (t *target) inOneOrder(c *engine.Config) *engine.Config {
	if t.priority == nil {
		return c
	}
	routes := routesOf(c.Set)
	return c.ByPort(func(entries []ingress.Entry) []ingress.Entry { return t.order(entries, routes) })
}

// order ranks the entries of one port. Each host also gets the rules of the wider ones. The target
// breaks ties at random, so here they go to the wider host, and then to the open rule.
func (t *target) order(ofPort []ingress.Entry, routes map[ingress.Source]*gateway.HTTPRoute) []ingress.Entry {
	byHost := make(map[string][]ingress.Entry)
	for _, e := range ofPort {
		r, host := routes[e.Source.Object()], e.Pattern.Canonical().Host
		if r == nil || e.Closed == ingress.CodeBypass || e.Closed == ingress.CodeDropped { // only readdress adds such a copy
			continue
		}
		e.Pattern.Priority = 4 * t.priority(r, &e)
		if !isProtected(&e) {
			e.Pattern.Priority++
		}
		byHost[host] = append(byHost[host], e)
	}
	var entries []ingress.Entry
	for _, host := range slices.Sorted(maps.Keys(byHost)) {
		for wider := range hostname.Wider(host) {
			for _, e := range byHost[wider] {
				e.Pattern.Host = host
				if wider != host {
					e.Pattern.Priority += 2
				}
				entries = append(entries, e)
			}
		}
	}
	slices.SortStableFunc(entries, func(a, b ingress.Entry) int { return b.Pattern.Priority - a.Pattern.Priority })
	return entries
}

// isOvertaken reports whether only the target's own order gives a request to a written route.
func (c *conversion) isOvertaken(r *engine.Request, by *engine.Site) bool {
	if by == nil || c.opts.target().priority == nil {
		return false
	}
	usual, _ := c.usual.Run(r) // it was compared, so it parses
	return c.originOf(usual.Site) != c.originOf(by)
}

func (c *conversion) reportOvertaking(was, by *engine.Site) {
	c.warn(CodeTarget, placeOf(c.originOf(by).Entry.Source), "%s ranks paths before hosts and breaks ties in its own way, so this path can take requests for %.128v: name the hosts of this path, or change one of the two",
		c.opts.target().version, route.Pattern{Host: hostOf(was), Path: was.Entry.Pattern.Path, Type: was.Entry.Pattern.Type})
}
