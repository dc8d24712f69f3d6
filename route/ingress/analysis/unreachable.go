package analysis

import (
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file finds the routes that win no cell.

// A DeadRoute is a route that no request reaches.
type DeadRoute struct {
	Route *site.Route
	// By lists the routes that get the requests which Route matches, and Request is one that
	// the first of them gets. Both are zero if no such request has a route.
	By      []*site.Route
	Request Request
}

// Unreachable decides whether every route of s gets a request. Unlike [route.Table.Shadows],
// it also finds a route that only several others cover together, whose conditions contradict
// each other, or that another part of s hides. Routes with invalid patterns are left out.
func Unreachable(s *site.Site, opts *Options) Report[DeadRoute] {
	x, reached := newProver(opts).explorer(s), make(map[*site.Route]bool)
	if x.gaps != nil {
		return x.prover.newReport[DeadRoute](nil)
	}
	x.otherPorts = true
	for _, h := range x.hosts() {
		x.explore(h, func(c *cell) { reached[c.winners[0]] = true })
	}
	for _, g := range x.gaps {
		for _, r := range g.Routes {
			reached[r] = true
			if r.Compiled.Program.Touches(rewrite.BeforeLocation)&rewrite.HostChanged != 0 {
				return x.prover.newReport[DeadRoute](nil) // its second lookup can reach any route
			}
		}
	}
	var found []DeadRoute
	lenient := &route.Options{
		AnyDepthWildcard: true,
		Regexp:           rewrite.RegexpLimits{PatternBytes: 1 << 20, Instructions: 1 << 20, Budget: 1 << 30},
	}
	alone, hosts := make(map[*site.Route]*route.Table[int]), make(map[string]bool)
	for r := range s.Routes() {
		if reached[r] {
			continue
		}
		pattern := r.Entry.Pattern.Canonical()
		table, err := route.NewTable([]route.Route[int]{{Pattern: pattern, When: r.Entry.When, Value: len(found)}}, lenient)
		reached[r] = true
		if err == nil {
			found = append(found, DeadRoute{Route: r})
			alone[r] = table
			hosts[pattern.Host] = true
			// A table does not list a route that repeats another, so add each dead route to the
			// candidates. Otherwise blame might not find it among a cell's matching routes.
			x.byHost[pattern.Host] = append(x.byHost[pattern.Host], newCandidate(r, new(route.Table[*site.Route]), pattern))
		}
	}
	report := x.prover.newReport(found)
	for _, h := range x.hosts() {
		if hosts[h.pattern] {
			x.explore(h, func(c *cell) { blame(c, alone, found) })
		}
	}
	return report
}

// blame adds the winner of a cell to DeadRoute.By of each dead route that matches the cell's
// request. alone has a table for each dead route with only that route in it, whose value is the
// route's index in found.
func blame(c *cell, alone map[*site.Route]*route.Table[int], found []DeadRoute) {
	r, winner := c.begin(), c.winners[0]
	for _, dead := range c.matching {
		if i, ok := alone[dead].Match(&r.URL, r.Header); ok && winner != nil && !slices.Contains(found[i].By, winner) {
			found[i].By = append(found[i].By, winner)
			if len(found[i].By) == 1 {
				found[i].Request = c.request()
			}
		}
	}
}
