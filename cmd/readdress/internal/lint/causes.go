package lint

// This file finds the diagnostics behind the answer to a request.

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/ingress/traits"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// served is the set of the objects, rules and paths that have a route.
type served map[ingress.Source]bool

func servedBy(c *engine.Config) served {
	set := make(served)
	for _, s := range c.Sites {
		if e := s.Entry; e.Closed != ingress.CodeDropped && e.Closed != ingress.CodeUnmatched {
			path := pathOf(e.Source)
			rule := path
			rule.Path = -1
			set[path], set[rule], set[path.Object()] = true, true, true
		}
	}
	return set
}

// drops reports whether d is the reason why a file, an object or a path has no routes.
func (s served) drops(d *Diagnostic) bool {
	if d.Unread() {
		return d.Code != string(manifests.CodeGuard)
	}
	if d.Level == ingress.Note || s[pathOf(d.from.Source)] || !isRoute(d.from.Source) {
		return false
	}
	return d.Level == ingress.Error || traits.Has(d.Code, traits.Drops)
}

func isRoute(s ingress.Source) bool {
	return s.Kind == "Ingress" || s.Kind == "HTTPRoute" || s.Kind == "HTTPProxy" || s.Kind == engine.EntryKind
}

// Dropped returns the reasons why files, objects or paths of c have no routes.
func Dropped(c *engine.Config) []Diagnostic {
	routes := servedBy(c)
	return slices.DeleteFunc(Run(c), func(d Diagnostic) bool { return !routes.drops(&d) })
}

// Missing returns the files, objects and paths that a result of [Dropped] is about, each
// once. It leaves out the kinds that are never read, since no edit would bring them back.
func Missing(c *engine.Config, dropped []Diagnostic) (list []engine.Unit) {
	seen := make(map[string]bool)
	for _, d := range dropped {
		if what := d.subject(); !seen[what] && (d.Code != string(manifests.CodeKind) || !d.unsupported()) {
			why := c.Set.Attribute(d.problem())
			seen[what], list = true, append(list, engine.Unit{What: "dropped by " + string(why.Code), Of: what, At: engine.NewPosition(d.At)})
		}
	}
	return list
}

// subject names the path, object or file that d is about.
func (d *Diagnostic) subject() string { return cmp.Or(pathOf(d.from.Source).String(), d.At.File) }

// Explain sets x.Dropped, and returns the diagnostics among all that bear on the answer:
// those of the route's object, and of whatever else could have taken the request.
func Explain(c *engine.Config, x *engine.Explanation, all []Diagnostic) (list []Diagnostic) {
	if c.Rules != nil {
		return all
	}
	u, chosen := x.Routed()
	if u.Path == "" { // it was refused before any lookup
		return nil
	}
	var object ingress.Source
	if chosen != nil {
		object = chosen.Source.Object()
	}
	routes, named := servedBy(c), make(map[string]bool)
	affected := make(map[ingress.Source]bool) // a large object may have many diagnostics
	affects := func(d *Diagnostic) bool {
		if c.Entries != nil { // a file is small enough to show all that is left out
			return true
		}
		if d.from.Source.Kind == "" || d.Code == string(manifests.CodeDuplicate) { // only the position tells these apart
			return c.Set.Affects(d.problem(), u, chosen)
		}
		if _, known := affected[d.from.Source]; !known {
			affected[d.from.Source] = c.Set.Affects(d.problem(), u, chosen)
		}
		return affected[d.from.Source]
	}
	var others []Diagnostic
	for _, d := range all {
		code, dropped := ingress.Code(d.Code), routes.drops(&d)
		isRelated := slices.ContainsFunc(d.from.Related, func(s ingress.Source) bool { return s.Object() == object })
		switch {
		case d.from.Source.Kind == "ConfigMap" && isRelated:
		case code == gateway.CodeInferred && chosen == nil:
		case d.Level == ingress.Note:
			continue
		case code == ingress.CodeRedirectLoop && isRelated: // one entry has the diagnostic for all of them
		case (dropped || !routes[pathOf(d.from.Source)] || traits.Has(d.Code, traits.Misdirects)) && affects(&d):
			if what := d.subject(); dropped && !named[what] {
				why := c.Set.Attribute(d.problem())
				x.Dropped = append(x.Dropped, engine.Dropped{What: what, Code: string(why.Code), Detail: why.Detail, At: engine.NewPosition(d.At)})
				named[what] = true
			}
		case chosen != nil && d.from.Source.Object() == object, code == manifests.CodeGuard, d.IsOfContraryRoute(): // which may cover any route
		case !slices.ContainsFunc(x.Visibility, func(v engine.Visibility) bool { return v.Entry != "" && v.Entry == d.Object }):
			others = append(others, d)
			continue
		}
		list = append(list, d)
	}
	if chosen == nil && x.Status == http.StatusNotFound && x.Dropped == nil {
		list = append(list, others...) // the mistake may be in a host or a path
	}
	return Review(c, list)
}
