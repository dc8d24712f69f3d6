package unread

// This file finds what moves between folders. All files of a side are read as one cluster, but each
// folder may be deployed to another.

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress"
)

// FirstMove describes an object or a route that both sides have, but in different folders. It returns ""
// if there is none.
func (s Others) FirstMove() string {
	was, now := s.a.folders(), s.b.folders()
	for _, name := range slices.Sorted(maps.Keys(was)) {
		if now[name] != nil && !slices.Equal(was[name], now[name]) {
			return fmt.Sprintf("%.256s moves from the folder %.256q to %.256q", name, strings.Join(was[name], ", "), strings.Join(now[name], ", "))
		}
	}
	return ""
}

// folders returns the sorted folders of each object that may affect a request, and those of each
// route, which can also move by going into another object.
func (c *census) folders() map[string][]string {
	folder := survey.Of(c.config.Set).Folder
	if folder == nil {
		return nil
	}
	found := make(map[string][]string)
	for _, o := range c.list {
		mayBeHarmless := o.isOfHarmlessKind() || c.isExempt(o) && o.routes() == nil
		if name := o.source().String(); !mayBeHarmless || c.counted[o.identity()] {
			found[name] = slices.Clone(folder.Homes[name])
		}
	}
	for _, s := range c.config.Sites {
		homes := folder.Homes[s.Entry.Source.Object().String()]
		path := "the route " + s.Entry.Pattern.String()
		// Two routes with one path can change places, which leaves that path in the same folders.
		for _, name := range []string{path, path + " to " + backendsOf(s.Entry), path + " with the conditions " + s.Entry.When.Key()} {
			found[name] = append(found[name], homes...)
		}
	}
	for name, list := range found {
		slices.Sort(list)
		found[name] = slices.Compact(list)
	}
	return found
}

func backendsOf(e *ingress.Entry) string {
	var upstreams []string
	for _, b := range e.Backends {
		upstreams = append(upstreams, b.Upstream)
	}
	slices.Sort(upstreams)
	return strings.Join(upstreams, ", ")
}
