package analysis

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/regular"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file finds the guards that miss requests which they were probably meant for.

// findOutranked records a Bypass for each guarded route that matches the requests of a cell, if an
// open route for the same backend wins them instead.
func (b *bypasses) findOutranked(s *site.Site, c *cell) {
	open := c.winners[0]
	if open == nil || open.Entry.Redirect != nil || isConditional(open.Entry) {
		return
	}
	pattern, rivals := newPathOf(s, open).pattern, []*site.Route(nil)
	// Look the guarded routes up by their paths, because c.matching lacks a route that repeats the
	// pattern of another: a table does not list those.
	for _, r := range c.matching {
		if path := newPathOf(s, r); path.pattern.Host == pattern.Host {
			rivals = append(rivals, b.guarded[path]...)
		}
	}
	for _, guarded := range rivals {
		routes := [2]*site.Route{guarded, open}
		if b.settled[routes] || !b.isWeaker(open.Entry, guarded.Entry) || b.isException(pattern, guarded.Entry.Pattern.Canonical()) {
			continue
		}
		for _, to := range b.destinations(open) {
			i := slices.IndexFunc(b.destinations(guarded), func(d destination) bool { return d.backend >= 0 && b.sameServer(d, to) })
			if i < 0 || !to.serves || b.settled[routes] {
				continue
			}
			found := Bypass{Backend: to.name, Guarded: guarded, Open: open, GuardedRequest: c.request(), OpenRequest: c.request(), Outranked: true}
			found.Path = b.pathSent(&flow{destination: to, site: s, route: open}, found.OpenRequest)
			if found.Path != "" {
				found.SamePods = b.destinations(guarded)[i].own != to.own
				b.settled[routes], b.found = true, append(b.found, found)
			}
		}
	}
}

// isException reports whether open matches only a part of the paths of guarded, and no others. An
// open /admin/health beside a guarded /admin is taken to be intended.
func (b *bypasses) isException(open, guarded route.Pattern) bool {
	cells := b.divide(cleanPaths, []string{expression(open), expression(guarded)})
	only := func(i int) bool {
		return slices.ContainsFunc(cells, func(c *regular.Cell) bool { return slices.Equal(c.Matches, []int{i}) })
	}
	return !only(0) && only(1)
}

// meetBelow looks for a bypass of a guard on an exact path, such as /admin, by an open flow that
// delivers /admin/. Many backends treat the two paths alike. It reports whether it has recorded a
// Bypass.
func (b *bypasses) meetBelow(guarded, open *flow) bool {
	e := guarded.route.Entry
	if e.Pattern.Type != route.Exact || strings.HasSuffix(e.Pattern.Path, "/") || !e.Policies.Guarded() {
		return false
	}
	found := Bypass{
		Backend:        open.name,
		Guarded:        guarded.route,
		Open:           open.route,
		GuardedRequest: guarded.request,
		OpenRequest:    open.request.withPath(guarded.request.URL.Path + "/"),
		SamePods:       guarded.own != open.own,
		Below:          true,
	}
	found.Path = b.pathSent(open, found.OpenRequest)
	if found.Path == "/" || found.Path != b.pathSent(guarded, guarded.request)+"/" {
		return false
	}
	b.found = append(b.found, found)
	return true
}
