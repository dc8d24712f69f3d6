package manifests

// This file relates problems to the requests that their objects were written for.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// Affects reports whether the path, object or file that p is about could have taken a
// request for u away from chosen, which is nil if no route matches. It goes by the hosts
// and paths that the text mentions, however malformed, and in doubt reports true. It
// needs Survey.
func (s *Set) Affects(p Problem, u rewrite.URL, chosen *ingress.Entry) bool {
	if g := s.gaps[p.Position]; g != nil && g.Code == p.Code {
		return slices.ContainsFunc(g.sketches, func(k sketch) bool { return k.matters && k.covers(u, nil) })
	}
	o := s.objectAt(p.Position)
	switch {
	case o == nil:
		return false
	case slices.Contains(trafficKinds, o.Ref.Kind):
		hosts := dottedName.FindAllString(string(o.JSON), -1)
		return hosts != nil && findings{hosts: hosts}.covers(u, nil)
	case isKnown(o.Ref) && !slices.Contains(routeKinds, o.Ref.Kind):
		return o.rejected && shapesRoutes(o.Ref.Kind)
	}
	if chosen != nil && chosen.Source.Kind != o.Ref.Kind {
		chosen = nil // each kind has a table of its own
	}
	t := &salvager{budget: maxSalvaged}
	whole := t.collect(o.root())
	if len(t.rules) == 0 {
		return (isKnown(o.Ref) || whole.hosts != nil) && whole.covers(u, chosen)
	}
	for i, n := range t.rules {
		if p.Source.Kind != "" && p.Source.Rule >= 0 && p.Source.Rule != i {
			continue
		}
		var rule findings
		if path := cmp.Or(n.Get("http", "paths"), n.Get("matches")).Item(p.Source.Path); path != nil && p.Source.Kind != "" {
			rule = t.collect(path)
			if n.Get("host") != nil {
				rule.hosts = []string{n.Get("host").Text()}
			}
		} else {
			rule = t.collect(n)
		}
		if t.budget <= 0 || whole.with(rule).covers(u, chosen) {
			return true
		}
	}
	return false
}

// covers reports whether f has a host and a path for u, not counting a prefix that is
// shorter than that of chosen. Without hosts or paths, it has all.
func (f findings) covers(u rewrite.URL, chosen *ingress.Entry) bool {
	name, _ := hostname.Split(strings.ToLower(u.Host))
	name = strings.TrimSuffix(name, ".")
	shortest := 0
	if chosen != nil && chosen.Pattern.Type == route.Prefix && strings.EqualFold(chosen.Pattern.Host, name) {
		shortest = len(strings.TrimSuffix(chosen.Pattern.Path, "/"))
	}
	hasHost := f.hosts == nil || slices.ContainsFunc(f.hosts, func(host string) bool { return meansHost(host, name) })
	return hasHost && (f.paths == nil || slices.ContainsFunc(f.paths, func(p route.Pattern) bool {
		rest, ok := strings.CutPrefix(strings.ToLower(u.Path), strings.ToLower(strings.TrimSuffix(p.Path, "/")))
		return ok && (p.Type != route.Exact || len(rest) <= 1) && (p.Type != route.Prefix || len(p.Path) >= shortest)
	}))
}

// meansHost reports whether a host as written, perhaps with a wildcard, a placeholder,
// a scheme or a port, may stand for name.
func meansHost(written, name string) bool {
	written = strings.ToLower(strings.TrimSpace(written))
	if i := strings.IndexAny(written, "*${"); i >= 0 {
		end := strings.LastIndexAny(written, "*}")
		return strings.HasPrefix(name, written[:i]) && (end < 0 || strings.HasSuffix(name, written[end+1:]))
	}
	parts := strings.FieldsFunc(written, func(r rune) bool { return strings.ContainsRune(":/, ", r) })
	return written == "" || slices.Contains(parts, name) || slices.Contains(parts, name+".")
}
