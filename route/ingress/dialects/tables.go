package dialects

// This file looks up what the rows of the dialects say about their annotations.

import (
	"cmp"
	"maps"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// tables has the table of each dialect, by its name.
var tables = func() map[string]dialect.Facts {
	all := make(map[string]dialect.Facts)
	for _, r := range All(nil) {
		maps.Copy(all, r.Rewriter.(dialect.Annotated).Facts())
	}
	return all
}()

// isExact asks each table of the rewriter, with each ConfigMap that may apply, because it is not
// known here which of them the Ingress has. All that have a say must agree.
func (o *Objects) isExact(a inspect.Annotation) (exact, hasSay bool) {
	names := []string{a.Rewriter}
	if a.Rewriter == "haproxy" { // one rewriter reads both dialects
		names = append(names, "haproxy-ingress")
	}
	for _, name := range names {
		for _, m := range o.configMapsOf(name) {
			in := dialect.Surroundings{Annotations: a.All, Config: m.Data, Skipped: a.Skipped}
			exact, says := tables[name].IsExact(a.Key, in)
			if says && !exact {
				return false, true
			}
			hasSay = hasSay || says
		}
	}
	return hasSay, hasSay
}

// configMapsOf returns the ConfigMaps of all installations of a dialect, or else an empty one.
func (o *Objects) configMapsOf(name string) []*ingress.ConfigMap {
	list := []*ingress.ConfigMap{cmp.Or(o.configMaps[name], new(ingress.ConfigMap))}
	for _, r := range o.releases {
		if r.dialect == name {
			list = append(list, r.configMap)
		}
	}
	return list
}
