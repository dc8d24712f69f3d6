package analysis

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/automata/regular"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file finds the guards that miss requests which they were probably meant for.

// findOutranked records the guarded routes that lose a cell to an open route for the same backend.
func (b *bypasses) findOutranked(s *site.Site, c *cell) {
	open := c.winners[0]
	if open == nil || open.Entry.Redirect != nil || isConditional(open.Entry) {
		return
	}
	pattern, rivals := newPathOf(s, open).pattern, []*site.Route(nil)
	for _, r := range c.matching { // by their paths, because a table does not list a route that repeats another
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
			found.Path = b.pathSent(&flow{flowKey: flowKey{destination: to}, site: s, route: open}, found.OpenRequest)
			if found.Path != "" {
				found.SamePods = b.destinations(guarded)[i].own != to.own
				b.settled[routes], b.found = true, append(b.found, found)
			}
		}
	}
}

// isException reports whether open has only a part of the paths of guarded, as /admin/health has.
func (b *bypasses) isException(open, guarded route.Pattern) bool {
	cells := b.divide(cleanPaths, []string{expression(open), expression(guarded)})
	only := func(i int) bool {
		return slices.ContainsFunc(cells, func(c *regular.Cell) bool { return slices.Equal(c.Matches, []int{i}) })
	}
	return !only(0) && only(1)
}

// meetBelow records a bypass if an open flow gets the exact path of a guarded one with a slash,
// which many backends take for the same. It reports whether it has.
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
