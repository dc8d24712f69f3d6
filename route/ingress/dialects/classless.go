package dialects

// This file chooses the dialect of the Ingresses that name no controller.

import (
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// assumeClass gives the Ingresses that have neither a class nor a controller's
// annotations to the only controller in the manifests, and returns them. given is the
// caller's cluster. Other objects choose only if no class or Ingress does, but a
// ConfigMap can always speak against a choice.
func (l *loader) assumeClass(given *ingress.Cluster) map[ingress.Source]bool {
	isClassless := func(in *ingress.Ingress) bool {
		class, _ := l.cluster.Class(in)
		return in != nil && class == ""
	}
	if !slices.ContainsFunc(l.inManifests, isClassless) {
		return nil
	}
	all, named := All(&l.opts), slices.Collect(maps.Values(given.Classes))
	if l.opts.DropIn {
		named = append(named, "nginx")
	}
	for _, in := range l.inManifests {
		named = append(named, l.writtenFor(in, all))
	}
	named = slices.DeleteFunc(named, func(name string) bool { return name == "" })
	if len(named) == 0 {
		named = append(named, l.implied...)
	}
	if len(named) == 0 || len(slices.Compact(slices.AppendSeq(named, maps.Keys(l.opts.ConfigMaps)))) > 1 {
		return nil
	}
	assumed := make(map[ingress.Source]bool)
	for i, in := range l.Ingresses {
		if isClassless(in) && l.writtenFor(in, all) == "" {
			l.Ingresses[i] = new(*in)
			l.Ingresses[i].ClassName, assumed[in.Source()] = named[0], true
		}
	}
	return assumed
}

// impliedBy returns the dialects of the controllers that have objects of their own in
// set. Applications also have ConfigMaps with names such as nginx-config.
func impliedBy(set *manifests.Set, configMaps map[string]*ingress.ConfigMap) (names []string) {
	for name, own := range map[string][]*manifests.Object{
		"contour": set.OfKind("projectcontour.io", "HTTPProxy"),
		"kong":    set.OfKind("configuration.konghq.com", "KongPlugin"),
		"traefik": set.OfKind("traefik.io", "Middleware"),
	} {
		if own != nil {
			names = append(names, name)
		}
	}
	for name, m := range configMaps {
		if m != nil && strings.Contains(m.Name, "ingress") {
			names = append(names, name)
		}
	}
	return names
}

// writtenFor returns the dialect that the class or the annotations of in point to, or "".
func (l *loader) writtenFor(in *ingress.Ingress, all []ingress.Registration) (name string) {
	class, _ := l.cluster.Class(in)
	if class == "haproxy-ingress" || class == "" && ingress.HasAnnotation(in, dialect.HAProxyIngress.Prefixes[0]) {
		return "haproxy-ingress"
	}
	for _, r := range all {
		switch own := r.Rewriter.Name(); {
		case own == "haproxy" && class == "", !r.Rewriter.Match(in, &l.cluster): // haproxy matches all without a class
		case name == "", own == class, own == controllers.Of(class).Namesake:
			name = own
		}
	}
	if name == "" && class == "" && l.needsHAProxy(in) {
		return "haproxy"
	}
	return name
}

// needsHAProxy reports whether in or one of its Services has an annotation of HAProxy's
// controller, or a guard that another dialect would ignore.
func (l *loader) needsHAProxy(in *ingress.Ingress) bool {
	has := func(annotations map[string]string) bool {
		prefixes := controllers.Of("haproxy").OwnPrefixes()
		hasOwn := ingress.HasAnnotation(&ingress.Ingress{Annotations: annotations}, prefixes...)
		return hasOwn || dialect.HAProxyTech.HasGuard(annotations)
	}
	paths, _ := l.cluster.Paths(in) // the dialect reports the problems
	return has(in.Annotations) || slices.ContainsFunc(paths, func(p ingress.PathRule) bool {
		return has(dialect.ServiceAnnotations(&l.cluster, p.Backend.Service))
	})
}
