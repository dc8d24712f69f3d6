package engine

// Controllers let the older of two objects win. Files seldom say which that is, so the loader goes by their names.

import (
	"cmp"
	"slices"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
)

// An age is where a route object has its creationTimestamp.
type age struct {
	of      ingress.Source
	created *time.Time
}

func agesOf(o *dialects.Objects) (list []age) {
	add := func(kind, namespace, name string, created *time.Time) {
		list = append(list, age{ingress.Source{Kind: kind, Namespace: cmp.Or(namespace, "default"), Name: name}.Object(), created})
	}
	for _, in := range o.Ingresses {
		add("Ingress", in.Namespace, in.Name, &in.Created)
	}
	for _, r := range o.HTTPRoutes {
		add("HTTPRoute", r.Namespace, r.Name, &r.Created)
	}
	for _, p := range o.HTTPProxies {
		add("HTTPProxy", p.Namespace, p.Name, &p.Created)
	}
	return list
}

// Dated has an entry for each route object, which says whether it has a creationTimestamp.
func (c *Config) Dated() map[ingress.Source]bool {
	dated := make(map[ingress.Source]bool)
	for _, a := range agesOf(c.Objects) {
		dated[a.of] = !a.created.IsZero()
	}
	return dated
}

// WithAgesReversed returns c as it would be if each object without a creationTimestamp lost the contests that it
// wins in c, and won those that it loses. It returns c itself if there can be no such contest.
func (c *Config) WithAgesReversed() *Config {
	isUndated := func(a age) bool { return a.created.IsZero() }
	if ages := agesOf(c.Objects); len(ages) < 2 || !slices.ContainsFunc(ages, isUndated) {
		return c
	}
	opts := c.opts
	opts.Select = func(o *dialects.Objects) {
		if c.opts.Select != nil {
			c.opts.Select(o)
		}
		o.Ingresses, o.HTTPRoutes, o.HTTPProxies = copies(o.Ingresses), copies(o.HTTPRoutes), copies(o.HTTPProxies)
		ages := slices.DeleteFunc(agesOf(o), func(a age) bool { return !isUndated(a) })
		slices.SortFunc(ages, func(a, b age) int {
			return cmp.Or(cmp.Compare(a.of.Namespace, b.of.Namespace), cmp.Compare(a.of.Name, b.of.Name))
		})
		newest := time.Date(3000, 1, 1, 0, 0, 0, 0, time.UTC)
		for i, a := range ages {
			*a.created = newest.Add(-time.Duration(i) * time.Second)
		}
	}
	return c.reload(&opts)
}

func copies[T any](objects []*T) []*T {
	list := make([]*T, len(objects))
	for i, o := range objects {
		list[i] = new(*o)
	}
	return list
}
