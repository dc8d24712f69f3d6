package dialects

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file has the shortcuts for a set of manifests.

// ObjectsOf returns the objects of set. It finds the controllers' ConfigMaps by their
// usual names, or by opts.ConfigMapNames. opts may be nil.
//
// If set points to only one controller, by its classes, annotations or objects, that
// one also gets the Ingresses that name none. Otherwise they go to package haproxy.
func ObjectsOf(set *manifests.Set, opts *Options) *Objects {
	o := &Objects{
		Ingresses: set.Ingresses(), Gateways: set.Gateways(), HTTPRoutes: set.HTTPRoutes(), HTTPProxies: set.HTTPProxies(),
		BackendTLSPolicies: set.BackendTLSPolicies(), Dropped: set.Dropped(), allConfigMaps: allConfigMaps(set), files: set,
	}
	o.inManifests = slices.Clone(o.Ingresses)
	o.configMaps, o.problems = set.ConfigMaps(cmp.Or(opts, &Options{}).ConfigMapNames)
	o.releases = o.findReleases(set)
	o.implied = impliedBy(set, o.configMaps)
	return o
}

// Load returns the Site and the problems that [Objects.Compile] finds for the objects
// of set. If c is nil, it uses [ClusterOf]. Objects that could not be read at all are
// listed in set.Problems, and not repeated here.
//
// If a mistake in the files may have lost a guard, the Site is refused; see [Objects.Compile].
func Load(set *manifests.Set, c *ingress.Cluster, opts *Options) (*site.Site, []ingress.Problem) {
	if c == nil {
		c = ClusterOf(set, opts)
	}
	config := ObjectsOf(set, opts).Compile(c, opts)
	return config.Site, config.Problems
}

// ClusterOf returns set.Cluster(), whose Services have the further ports that ingress-nginx
// accepts if opts, which may be nil, sets DropIn. In Compat with RefuseLikeController, they only
// say which are ExternalNames, since no other dialect may see those ports.
func ClusterOf(set *manifests.Set, opts *Options) *ingress.Cluster {
	c := set.Cluster()
	switch declared := c.Service; {
	case declared == nil || opts == nil:
	case opts.DropIn:
		c.Service = set.LenientService
	case opts.Mode == ingress.Compat && opts.RefuseLikeController:
		c.Service = func(namespace, name string) (ingress.ServiceInfo, bool) {
			info, ok := declared(namespace, name)
			lenient, _ := set.LenientService(namespace, name)
			info.External = lenient.External
			return info, ok
		}
	}
	return c
}
