package dialects

// This file configures the dialect of ingress-nginx.

import (
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

func (o *Options) nginx() ingress.Rewriter {
	return nginx.New(&nginx.Options{
		Mode: o.Mode, Handled: o.Handled, ConfigMap: o.ConfigMaps["nginx"],
		RefuseLikeController: o.RefuseLikeController, HasCertificate: o.HasCertificate,
		DropIn: o.DropIn, DefaultBackend: o.DefaultBackend, OnHost: o.OnNginxHost,
	})
}

// addDefaultServer adds the default server of ingress-nginx: the routes that the controller has by
// itself, such as its default backend. The dialect normally adds them, but the dispatcher does not
// call it if there is no Ingress for it.
func (l *loader) addDefaultServer(result *ingress.Result) {
	hasAdded := func(d ingress.Decision) bool { return d.Rewriter == "nginx" && !l.isFurther(l.releaseOf[d.Ingress]) }
	if !l.opts.DropIn && l.opts.DefaultBackend.Name == "" || slices.ContainsFunc(result.Decisions, hasAdded) {
		return
	}
	t := l.opts.nginx().Rewrite(nil, &l.cluster)
	result.Entries, result.Problems = append(result.Entries, t.Entries...), append(result.Problems, t.Problems...)
}

// cutDefaultServer separates the routes of the default server from the others, if there are
// HTTPRoutes or HTTPProxies. The table of Ingresses is asked first and does not know their hosts,
// so the default server would take their requests unless it gets a table of its own, asked last.
func (l *loader) cutDefaultServer(entries []ingress.Entry) (others, own []ingress.Entry) {
	isOwn := func(e ingress.Entry) bool { return e.Source.Kind == ingress.KindController }
	if len(l.HTTPRoutes)+len(l.HTTPProxies) == 0 || !slices.ContainsFunc(entries, isOwn) {
		return entries, nil
	}
	own = slices.DeleteFunc(slices.Clone(entries), func(e ingress.Entry) bool { return !isOwn(e) })
	return slices.DeleteFunc(slices.Clone(entries), isOwn), own
}

// input returns the URL policy of the Sites. nginx merges slashes.
func (o *Options) input() *rewrite.Input {
	if o.DropIn && o.Input == nil {
		return &rewrite.Input{MergeSlashes: true}
	}
	return o.Input
}
