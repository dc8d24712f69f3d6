package dialects

import (
	"cmp"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/bfe"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/haproxy"
	"github.com/readdress/readdress/route/ingress/kong"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/nginxorg"
	"github.com/readdress/readdress/route/ingress/traefik"
)

// Options apply to every dialect. A nil *Options is the same as the zero value.
type Options struct {
	Mode ingress.Mode
	// Handled lists the annotations, fields and kinds of middleware, such as
	// "auth-url", that the caller implements itself. They close no path. It also lists
	// unread policies that something else enforces, such as "SecurityPolicy" or "SecurityPolicy/staff".
	Handled []string
	// ConfigMaps holds the controllers' ConfigMaps under the keys "nginx",
	// "nginxorg", "haproxy" and "haproxy-ingress", as manifests.Set.ConfigMaps
	// returns them.
	ConfigMaps map[string]*ingress.ConfigMap
	// ConfigMapNames selects ConfigMaps in the Set given to [Load] or [ObjectsOf], as
	// in manifests.Set.ConfigMaps. By default they are found by their usual names.
	// Those in ConfigMaps take precedence.
	ConfigMapNames map[string]string
	// RedirectHosts are the other hosts that a redirect taken from the query may
	// lead to: names, and "*.suffix" for every name below suffix.
	RedirectHosts []string
	// Input is the URL policy of the Site. It may be nil.
	Input *rewrite.Input

	// Enforce turns policies on; see package guard. Without it, a path with a guard
	// answers 500. It replaces Cluster.Enforce, which callers of [All] set instead.
	Enforce ingress.EnforceFunc

	// RouteBudget raises the number of routes that the objects of one namespace may multiply their
	// paths to, which is 25,000 by default. A negative number lifts the limit. Unless it is 0, it
	// replaces Cluster.RouteBudget, which callers of [All] set instead.
	RouteBudget int

	// RequireGrants lets an HTTPProxy include one in another namespace only if a
	// ReferenceGrant allows it.
	RequireGrants bool
	// HostOwners gives each host to the namespace of its oldest Ingress or root HTTPProxy.
	// Other namespaces get an error, and no route or setting there. An alias counts as a
	// host, and so do the unknown hosts. A wildcard conflicts with the hosts one label below
	// it. The caller has to take a host's certificate from [Config.Owner]. HTTPRoutes are
	// left to the allowedRoutes of their Gateways.
	HostOwners bool
	// RequireGateways serves an HTTPRoute only on the Gateways that are given. By
	// default, listeners are inferred as gateway.Options.InferListeners describes, unless
	// the manifests have a Gateway with a guard that has been rejected.
	RequireGateways bool
	// GuessListener is for tools, which know a URL but not the address and port at
	// which it would arrive. Config.Site then asks only the Gateway whose route names
	// the host most closely, on its [CompiledGateway.MappedPort]. By default, the first
	// Gateway with a matching route on the request's port wins. Do not use it in a
	// proxy, where it would let the Host header choose a listener.
	GuessListener bool
	// AppProtocol selects HTTP/2 for a Service port whose appProtocol is
	// kubernetes.io/h2c. By default only HTTPRoutes do that.
	AppProtocol bool
	// CheckBackend, if set, is called for each backend of each route. If it returns
	// false, the backend becomes invalid.
	CheckBackend func(route ingress.Source, b ingress.Backend) bool
	// Edit, if set, may change each entry just before it is compiled. Entries share what
	// their fields point to, so replace a field instead of modifying its contents.
	Edit func(*ingress.Entry)

	// RefuseLikeController makes Compat refuse what the real controller would refuse,
	// even where that takes a working route offline. Set it to predict a controller, as
	// the readdress tool does. DropIn implies it for ingress-nginx alone. By default such routes are served.
	// It also lets ingress-nginx reach an ExternalName Service on a port that this does not list.
	// [nginx.Options], [bfe.Options] and the packages [traefik], [nginxorg], [haproxy] and [contour] list the cases.
	RefuseLikeController bool
	// HasCertificate tells which hosts can be redirected to https; see [nginx.Options].
	HasCertificate func(nginx.Host) bool

	// DropIn, DefaultBackend and OnNginxHost are for a proxy that takes the place of
	// ingress-nginx; see [nginx.Options].
	DropIn         bool
	DefaultBackend ingress.Service
	OnNginxHost    func(nginx.Host)

	unprotected bool // see indialects.Unprotect
}

// All returns the rewriters of all Ingress dialects, for [ingress.NewDispatcher].
func All(opts *Options) []ingress.Registration {
	o := cmp.Or(opts, &Options{})
	return []ingress.Registration{
		{Rewriter: o.nginx()},
		{Rewriter: nginxorg.New(&nginxorg.Options{
			Mode: o.Mode, Handled: o.Handled, ConfigMap: o.ConfigMaps["nginxorg"], RefuseLikeController: o.RefuseLikeController,
		})},
		{Rewriter: haproxy.New(&haproxy.Options{
			Mode: o.Mode, Handled: o.Handled, RefuseLikeController: o.RefuseLikeController,
			TechConfigMap: o.ConfigMaps["haproxy"], CommunityConfigMap: o.ConfigMaps["haproxy-ingress"],
		})},
		{Rewriter: o.traefik()},
		{Rewriter: contour.New(Contour(o))},
		{Rewriter: o.kong()},
		{Rewriter: bfe.New(&bfe.Options{Mode: o.Mode, RedirectHosts: o.RedirectHosts, RefuseLikeController: o.RefuseLikeController})},
	}
}

// Contour returns new options for translating HTTPProxies.
func Contour(opts *Options) *contour.Options {
	o := cmp.Or(opts, &Options{})
	return &contour.Options{Mode: o.Mode, Handled: o.Handled, RequireGrants: o.RequireGrants, RefuseLikeController: o.RefuseLikeController}
}

// Gateway returns new options for [gateway.Attach], which apply Kong's annotations and
// Traefik's Middlewares.
func Gateway(opts *Options) *gateway.Options {
	o := cmp.Or(opts, &Options{})
	return &gateway.Options{Mode: o.Mode, Handled: o.Handled, Kong: o.kong(), Traefik: o.traefik()}
}

func (o *Options) kong() ingress.Rewriter {
	return kong.New(&kong.Options{Mode: o.Mode, Handled: o.Handled})
}

func (o *Options) traefik() ingress.Rewriter {
	return traefik.New(&traefik.Options{Mode: o.Mode, Handled: o.Handled, RefuseLikeController: o.RefuseLikeController})
}
