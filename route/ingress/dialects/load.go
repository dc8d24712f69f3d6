package dialects

// This file translates a set of manifests.

import (
	"cmp"
	"maps"
	"slices"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

// Load compiles the Ingresses, HTTPRoutes and HTTPProxies of set into one Site,
// which tries them in that order. If c is nil, it uses set.Cluster().
//
// An object with problems does not keep the others from being served. Those that
// could not be read at all are listed in set.Problems, and not repeated here.
//
// An HTTPRoute is served on the ports of its listeners, as [site.Select] describes.
// If set has no Gateway, those are 80 and 443. If it has several, the first with a
// matching route gets the request; call [gateway.Attach] yourself to keep them apart.
func Load(set *manifests.Set, c *ingress.Cluster, opts *Options) (*site.Site, []ingress.Problem) {
	if c == nil {
		c = set.Cluster()
	}
	opts = cmp.Or(opts, &Options{})
	siteOptions := &site.Options{Cluster: c, Input: opts.Input}
	result := Dispatch(set, c, opts)
	ingresses, ingressProblems := site.New(result.Entries, siteOptions)
	routes, routeProblems := loadHTTPRoutes(set, *c, opts)
	translation := Contour(opts).Translate(set.HTTPProxies(), c)
	proxies, proxyProblems := site.New(translation.Entries, siteOptions)
	problems := slices.Concat(result.Problems, ingressProblems, routeProblems, translation.Problems, proxyProblems)
	return site.Join(ingresses, routes, proxies), problems
}

func loadHTTPRoutes(set *manifests.Set, c ingress.Cluster, opts *Options) (*site.Site, []ingress.Problem) {
	table := *cmp.Or(c.Table, &route.Options{})
	table.AnyDepthWildcard, table.TryNextHost = true, true
	c.Table = &table
	options := Gateway(opts)
	options.InferListeners = true
	attached := gateway.Attach(set.Gateways(), set.HTTPRoutes(), &c, options)

	var gateways []*site.Site
	problems, reported := attached.Problems, make(map[ingress.Source]bool)
	for _, g := range attached.Gateways {
		var listeners []*site.Site
		for _, l := range g.Listeners {
			s, found := site.New(l.Entries, &site.Options{Cluster: &c, Input: opts.Input})
			listeners = append(listeners, s)
			for _, p := range found {
				if !reported[p.Source] { // a route can have several listeners
					problems, reported[p.Source] = append(problems, p), true
				}
			}
		}
		gateways = append(gateways, site.Select(g.Match, listeners...))
	}
	return site.Join(gateways...), problems
}

// Dispatch translates the Ingresses of set with all dialects and their ConfigMaps.
// It is the first step of [Load], for callers that want the entries. If c is nil,
// it uses set.Cluster().
//
// Two controllers use the class nginx. If c does not say which, and only one has a
// ConfigMap, that one gets the class. The problems include the [UnappliedGuards] of
// every ConfigMap in set.
func Dispatch(set *manifests.Set, c *ingress.Cluster, opts *Options) *ingress.Result {
	if c == nil {
		c = set.Cluster()
	}
	o := *cmp.Or(opts, &Options{})
	found, warnings := set.ConfigMaps(o.ConfigMapNames)
	o.ConfigMaps = merged(found, o.ConfigMaps)
	ingresses, cluster := set.Ingresses(), *c
	cluster.Classes = merged(c.Classes, nil)
	inferNginxClass(cluster.Classes, o.ConfigMaps, ingresses)

	dispatcher, _ := ingress.NewDispatcher(All(&o)...) // the names are valid and distinct
	result := dispatcher.Dispatch(ingresses, &cluster)
	result.Problems = append(result.Problems, warnings...)
	result.Problems = append(result.Problems, o.unappliedGuards(allConfigMaps(set), ingresses, result)...)
	return result
}

// merged returns a new map with the elements of both, where those of b win.
func merged[V any](a, b map[string]V) map[string]V {
	m := maps.Collect(maps.All(a))
	maps.Copy(m, b)
	return m
}
