// Package dialects configures all the dialects of this module from one set of
// options. Programs that use it read manifests as the readdress tool does. [Load]
// goes from manifests to a Site in one call.
//
// It links every dialect. A program that needs only some can register them itself
// with [ingress.NewDispatcher].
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
	// "auth-url", that the caller implements itself. They close no path.
	Handled []string
	// ConfigMaps holds the controllers' ConfigMaps under the keys "nginx",
	// "nginxorg", "haproxy" and "haproxy-ingress", as manifests.Set.ConfigMaps
	// returns them.
	ConfigMaps map[string]*ingress.ConfigMap
	// ConfigMapNames selects ConfigMaps in the Set given to [Load] or [Dispatch], as
	// in manifests.Set.ConfigMaps. By default they are found by their usual names.
	// Those in ConfigMaps take precedence.
	ConfigMapNames map[string]string
	// RedirectHosts are the other hosts that a redirect taken from the query may
	// lead to: names, and "*.suffix" for every name below suffix.
	RedirectHosts []string
	// Input is the URL policy of the Site that [Load] returns. It may be nil.
	Input *rewrite.Input
}

// All returns the rewriters of all Ingress dialects, for [ingress.NewDispatcher].
func All(opts *Options) []ingress.Registration {
	o := cmp.Or(opts, &Options{})
	return []ingress.Registration{
		{Rewriter: nginx.New(&nginx.Options{Mode: o.Mode, Handled: o.Handled, ConfigMap: o.ConfigMaps["nginx"]})},
		{Rewriter: nginxorg.New(&nginxorg.Options{Mode: o.Mode, Handled: o.Handled, ConfigMap: o.ConfigMaps["nginxorg"]})},
		{Rewriter: haproxy.New(&haproxy.Options{
			Mode: o.Mode, Handled: o.Handled,
			TechConfigMap: o.ConfigMaps["haproxy"], CommunityConfigMap: o.ConfigMaps["haproxy-ingress"],
		})},
		{Rewriter: traefik.New(&traefik.Options{Mode: o.Mode, Handled: o.Handled})},
		{Rewriter: contour.New(Contour(o))},
		{Rewriter: o.kong()},
		{Rewriter: bfe.New(&bfe.Options{RedirectHosts: o.RedirectHosts})},
	}
}

// Contour returns new options for translating HTTPProxies.
func Contour(opts *Options) *contour.Options {
	o := cmp.Or(opts, &Options{})
	return &contour.Options{Mode: o.Mode, Handled: o.Handled}
}

// Gateway returns new options for [gateway.Attach], which apply Kong's annotations.
func Gateway(opts *Options) *gateway.Options {
	o := cmp.Or(opts, &Options{})
	return &gateway.Options{Handled: o.Handled, Kong: o.kong()}
}

func (o *Options) kong() ingress.Rewriter {
	return kong.New(&kong.Options{Mode: o.Mode, Handled: o.Handled})
}
