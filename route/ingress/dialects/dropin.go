package dialects

// This file configures the dialect of ingress-nginx.

import (
	"slices"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

func (o *Options) nginx() ingress.Rewriter {
	return nginx.New(&nginx.Options{
		Mode: o.Mode, Handled: o.Handled, ConfigMap: o.ConfigMaps["nginx"],
		DropIn: o.DropIn, DefaultBackend: o.DefaultBackend, OnHost: o.OnNginxHost,
	})
}

// addDefaultServer adds the routes that ingress-nginx has even without an Ingress, in
// which case the dispatcher has not called its dialect.
func (l *loader) addDefaultServer(result *ingress.Result) {
	if !l.opts.DropIn && l.opts.DefaultBackend.Name == "" || slices.ContainsFunc(result.Decisions, func(d ingress.Decision) bool { return d.Rewriter == "nginx" }) {
		return
	}
	t := ingress.Translation{Entries: result.Entries, Problems: result.Problems}
	t.Add(l.opts.nginx().Rewrite(nil, &l.cluster))
	if l.opts.DefaultBackend.Name != "" {
		t.Protect(nil, &l.cluster)
	}
	result.Entries, result.Problems = t.Entries, t.Problems
}
