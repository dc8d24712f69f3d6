package haproxy

// Where a controller does not do what an Ingress asks for.

import (
	"cmp"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// warnOfTechDefects reports where the controller does not do what the Ingress asks for.
func (r *reader) warnOfTechDefects() {
	limit := rewrite.Origin{Key: techPrefix + "rate-limit-requests"}
	if r.written("rate-limit-requests") == "" && r.configured("rate-limit-requests") != "" {
		limit.Key = dialect.ConfigPrefix + "rate-limit-requests"
	}
	value := func(name string) string { return cmp.Or(r.written(name), r.configured(name)) }
	if value("rate-limit-requests") != "" && value("rate-limit-period") == "" {
		r.Warn(CodeValue, limit, "without rate-limit-period, the controller writes a configuration that HAProxy rejects as a whole: set the period, such as 1s")
	}
	if r.in.Default != nil && r.guarded && !r.rejectsAnything() {
		r.Warn(CodeDefect, rewrite.Origin{Key: "defaultBackend"}, `the controller serves the default backend without the guards of this Ingress, which apply here: use a path "/" instead`)
	}
	r.warnOfIgnoredGuards()
}

// warnOfIgnoredGuards reports guards that are written the way haproxy-ingress takes them, with names
// that the other controller does have.
func (r *reader) warnOfIgnoredGuards() {
	_, hasType := lookup(r.in.Annotations, "auth-type")
	lacksLogin := !hasType && r.configured("auth-type") == "" && !r.Handles("auth-secret")
	lacksCA := r.Closed() && r.configured("client-ca") == "" && !r.Handles("client-ca")
	for _, prefix := range []string{techPrefix, techOldPrefix} {
		if key := prefix + "auth-secret"; lacksLogin && strings.TrimSpace(r.in.Annotations[key]) != "" {
			r.Warn(CodeDead, rewrite.Origin{Key: key}, "nobody is asked for a password without auth-type: "+
				"add %sauth-type: basic-auth, and remove this annotation only if the paths need no password", prefix).Nature = ingress.Mistake
		}
		if key := prefix + "client-ca"; lacksCA && strings.TrimSpace(r.in.Annotations[key]) != "" {
			r.Warn(CodeDefect, rewrite.Origin{Key: key}, "the controller reads this only from its ConfigMap, and asks nobody for a certificate: "+
				"set it there if it should apply to every Ingress")
		}
	}
}

// lacksClassName reports whether the Ingress names its class only in the annotation, and the
// IngressClass shows that the controller takes no Ingress without one.
func (r *reader) lacksClassName() bool {
	name, _ := new(ingress.Cluster).Class(r.in)
	if r.in.ClassName != "" || name == "" || r.cluster == nil || r.cluster.Object == nil {
		return false
	}
	text, _ := r.cluster.Object(ingress.ObjectRef{Group: "networking.k8s.io", Kind: "IngressClass", Name: name})
	object := jsonread.Value{Raw: string(text)}
	return strings.HasPrefix(object.Get("spec", "controller").Text(), "haproxy.org/ingress-controller/") &&
		object.Get("metadata", "annotations", controllers.DefaultClassAnnotation).Text() != "true"
}

// warnOfServiceGuards reports the guards among the annotations of a Service, which r reads.
func (r *reader) warnOfServiceGuards(annotations map[string]string) {
	for _, name := range frontendGuards {
		if text, _ := lookup(annotations, name); text != "" && r.Protected() && !r.Handles(name) {
			r.Warn(CodeDefect, rewrite.Origin{Key: techPrefix + name}, "the controller reads this only on an Ingress and serves the path to everybody, while it applies here: move it to each Ingress that uses this Service")
		}
	}
}

// warnOfLookups reports the paths that haproxy-ingress does not reach, or reaches without their guards.
func (all *locations) warnOfLookups() {
	redirects, prefixes, open := make(beginnings), make(beginnings), make(map[ingress.Service]bool)
	for l := range all.of(true) {
		switch e := all.main(l); {
		case l.role != asPath:
		case e.Redirect != nil && l.host != "" && l.kind != route.Exact:
			redirects.add(l)
		case !l.protected && len(e.Backends) > 0:
			open[e.Backends[0].Service] = true
			if l.kind != route.Regex && l.kind != route.Exact && !isWildcard(l.host) {
				prefixes.add(l)
			}
		}
	}
	for l := range all.of(true) {
		e, report := all.main(l), all.report(l)
		if l.role != asPath || e.Redirect != nil || len(e.Backends) == 0 {
			continue
		}
		if first := redirects.around(l, true); first != nil && !l.isAlias {
			report.Warn(CodeDefect, pathField, "the controller applies another path's redirect-to first, even to longer paths and named hosts, but here this path is served: narrow the redirect")
			report.Relate(all.main(first).Source)
		}
		if first := prefixes.around(l, false); l.protected && l.kind == route.Regex && first != nil && !l.isAlias {
			report.Warn(CodeDefect, pathField, "the controller tries an open prefix before this expression, and so never applies its guard: use a prefix")
			report.Relate(all.main(first).Source)
		}
		if l.protected && l.isAlias && open[e.Backends[0].Service] {
			report.Warn(CodeDefect, pathField, "under an alias, the controller skips the guard of a path whose Service also has open ones, while it applies here: give the name a rule of its own")
		}
	}
}
