package convert

// Implementations that put the rules of all hosts in one order, although the API ranks
// hosts first.

import (
	"maps"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/site"
)

// target returns the row of the implementation that will serve the output, or the zero row.
func (o *Options) target() target { return targets[Target(o.implementation())] }

// overtakings is like meetings for the order of the target, if it has one of its own. It
// leaves out the pairs that output has too.
func (c *conversion) overtakings(output *engine.Config) (pairs [][2]*engine.Site, unknown []*engine.Site) {
	if c.form != "httproute" || c.opts.target().priority == nil {
		return nil, nil
	}
	written := make(map[ingress.Source]*engine.Site)
	for _, s := range output.Sites {
		if at := placeOf(s.Entry.Source); written[at] == nil || s.Entry.Closed != ingress.CodeBypass { // a copy of a rule
			written[at] = s
		}
	}
	ordered, opts := c.inOneOrder(written), &analysis.Options{Port: -1, URLsOnly: true}
	if ordered == nil {
		return nil, nil
	}
	report, replay := analysis.Compare(c.source.Served(), ordered, opts), analysis.Replayer(c.source.Served(), ordered, opts)
	for _, r := range report.Examples {
		routes := replay(r).Routes
		if routes[0] == nil || routes[1] == nil {
			continue
		}
		was, now := c.source.SiteOf(routes[0]), written[placeOf(routes[1].Entry.Source)]
		usual, _ := output.Run(new(engine.RequestOf(r))) // its URL is valid
		if origin := c.originOf(now); origin != was && origin != c.originOf(usual.Site) && !isNotFound(was) {
			pairs = append(pairs, [2]*engine.Site{was, now})
		}
	}
	return pairs, unexplored(c.source, report.Gaps)
}

// inOneOrder returns a Site that matches as the target does, or nil if no two HTTPRoutes
// compete. Each host also gets the rules of the wider ones. The target breaks ties at
// random, so here they go to the wider host, and then to the open rule.
func (c *conversion) inOneOrder(written map[ingress.Source]*engine.Site) *site.Site {
	byHost, priority := make(map[string][]ingress.Entry), c.opts.target().priority
	for _, r := range c.routes {
		for i := range r.Rules {
			s := written[ingress.Source{Kind: "HTTPRoute", Namespace: r.Namespace, Name: r.Name, Rule: i}]
			if s == nil {
				continue
			}
			e := ingress.Entry{Source: s.Entry.Source, Pattern: s.Entry.Pattern, When: s.Entry.When}
			e.When.Scheme, e.Pattern.Priority = c.schemes[r], 4*priority(r, i)
			if !isProtected(s.Entry) {
				e.Pattern.Priority++
			}
			byHost[routeHost(r)] = append(byHost[routeHost(r)], e)
		}
	}
	var entries []ingress.Entry
	for _, host := range slices.Sorted(maps.Keys(byHost)) {
		var own []ingress.Entry
		for wider := range widerHosts(host) {
			for _, e := range byHost[wider] {
				if e.Pattern.Host = host; wider != host {
					e.Pattern.Priority += 2
				}
				own = append(own, e)
			}
		}
		if slices.ContainsFunc(own, func(e ingress.Entry) bool { return e.Source.Object() != own[0].Source.Object() }) {
			entries = append(entries, own...)
		}
	}
	if entries == nil {
		return nil
	}
	slices.SortStableFunc(entries, func(a, b ingress.Entry) int { return b.Pattern.Priority - a.Pattern.Priority })
	s, _ := site.New(entries, &site.Options{Cluster: &ingress.Cluster{Table: &route.Options{AnyDepthWildcard: true}}}) // the output was read without errors
	return s
}

// reportOvertakings warns about the rules that get requests of another only in the target's order.
func (c *conversion) reportOvertakings(pairs [][2]*engine.Site) {
	seen := make(map[ingress.Source]bool)
	for _, pair := range pairs {
		if at := placeOf(c.originOf(pair[1]).Entry.Source); !seen[at] {
			seen[at] = true
			c.warn(CodeTarget, at, "%s ranks paths before hosts and breaks ties in its own way, so this path can take requests for %.128v: name the hosts of this path, or change one of the two",
				c.opts.target().version, route.Pattern{Host: hostOf(pair[0]), Path: pair[0].Entry.Pattern.Path, Type: pair[0].Entry.Pattern.Type})
		}
	}
}
