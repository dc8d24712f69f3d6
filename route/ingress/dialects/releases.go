package dialects

// This file is for a controller that is installed several times, such as a public and an internal
// ingress-nginx. Each release reads its own ConfigMap, and serves its own classes.

import (
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A release is one of several installations of a controller.
type release struct {
	dialect   string
	configMap *ingress.ConfigMap
	warnings  []ingress.Problem // about its values
	classes   []string          // in lower case
}

// A class is an IngressClass.
type class struct {
	*manifests.Object
	controller string
}

// findReleases returns the releases of the dialects that have rivals for their ConfigMap.
func (o *Objects) findReleases(set *manifests.Set) (all []*release) {
	for _, name := range configurable {
		var sources []ingress.Source
		for _, p := range o.problems {
			if rival := rivalOf(p); rival != nil && rival.Dialect == name {
				sources = append(sources, p.Source)
			}
		}
		if sources != nil {
			all = append(all, releasesOf(set, name, append(sources, sourceOf(o.configMaps[name])))...)
		}
	}
	return all
}

// releasesOf returns a release for each ConfigMap of a dialect. It returns nil unless labels tie
// each of them to classes that no other has, because one without a class may be the real one of any.
func releasesOf(set *manifests.Set, dialect string, configMaps []ingress.Source) (list []*release) {
	classes, taken := classesOf(set), make(map[string]bool)
	for _, source := range configMaps {
		configMap := set.Find(ingress.ObjectRef{Kind: source.Kind, Namespace: source.Namespace, Name: source.Name})
		served := classesServedBy(configMap, controllers.Of(dialect), classes)
		if served == nil || slices.ContainsFunc(served, func(name string) bool { return taken[name] }) {
			return nil
		}
		for _, name := range served {
			taken[name] = true
		}
		found, problems := set.ConfigMaps(map[string]string{dialect: source.Namespace + "/" + source.Name})
		warnings := slices.DeleteFunc(problems, func(p ingress.Problem) bool { return p.Source != source })
		list = append(list, &release{dialect, found[dialect], warnings, served})
	}
	return list
}

func classesOf(set *manifests.Set) (list []class) {
	for _, o := range set.OfKind("networking.k8s.io", "IngressClass") {
		var object struct{ Spec struct{ Controller string } }
		if o.Decode(&object) == nil { // the Set has reported the others
			list = append(list, class{o, object.Spec.Controller})
		}
	}
	return list
}

// classesServedBy returns the classes of the release that a ConfigMap, which may be nil, belongs to.
// Most controllers serve every class that has their spec.controller, also one without their labels.
func classesServedBy(configMap *manifests.Object, of controllers.Controller, classes []class) (names []string) {
	if configMap == nil {
		return nil
	}
	served := make(map[string]bool)
	for _, c := range classes {
		if c.belongsWith(configMap) && !of.OneClass {
			served[c.controller] = true
		}
	}
	for _, c := range classes {
		if c.belongsWith(configMap) || served[c.controller] {
			names = append(names, strings.ToLower(c.Ref.Name))
		}
	}
	return names
}

// belongsWith reports whether one release has made the class and the ConfigMap. Releases in two
// namespaces can have the same name, and then only Helm's annotation tells them apart.
func (c class) belongsWith(configMap *manifests.Object) bool {
	const name, instance, namespace = controllers.NameLabel, controllers.InstanceLabel, controllers.ReleaseNamespaceAnnotation
	return c.Labels[instance] != "" && c.Labels[instance] == configMap.Labels[instance] &&
		c.Labels[name] == configMap.Labels[name] && c.Annotations[namespace] == configMap.Annotations[namespace]
}

// assignReleases finds the release of each Ingress that names a class. If the caller has given
// a dialect another ConfigMap than was found, that applies to all classes instead.
func (l *loader) assignReleases() {
	l.releases = slices.DeleteFunc(slices.Clone(l.releases), func(r *release) bool {
		used := l.opts.ConfigMaps[r.dialect]
		return used == nil || sourceOf(used) != sourceOf(l.configMaps[r.dialect])
	})
	l.releaseOf = make(map[ingress.Source]*release)
	for _, r := range l.releases {
		for _, in := range l.Ingresses {
			written, _ := new(ingress.Cluster).Class(in)
			if slices.Contains(r.classes, written) && l.cluster.Classes[written] == r.dialect {
				l.releaseOf[in.Source()] = r
			}
		}
	}
}

// isFurther reports whether r, which may be nil, has another ConfigMap than its dialect uses by default.
func (l *loader) isFurther(r *release) bool {
	return r != nil && sourceOf(r.configMap) != sourceOf(l.configMaps[r.dialect])
}

// A releaseRewriter is a dialect with the ConfigMap of a further release.
type releaseRewriter struct {
	ingress.Rewriter
	of        *release
	releaseOf map[ingress.Source]*release
}

func (w releaseRewriter) Name() string {
	return strings.ToLower(w.Rewriter.Name() + " " + sourceOf(w.of.configMap).String())
}

func (w releaseRewriter) Match(in *ingress.Ingress, c *ingress.Cluster) bool {
	return w.releaseOf[in.Source()] == w.of && w.Rewriter.Match(in, c)
}

// Rewrite leaves the routes for unknown hosts to the first release, since a table has room for one.
func (w releaseRewriter) Rewrite(list []*ingress.Ingress, c *ingress.Cluster) ingress.Translation {
	t := w.Rewriter.Rewrite(list, c)
	t.Entries = slices.DeleteFunc(t.Entries, func(e ingress.Entry) bool { return e.Source.Kind == ingress.KindController })
	return t
}

// A dispatcher has all dialects, and each once more for every further release.
type dispatcher struct {
	all      *ingress.Dispatcher
	dialects map[string]string // by the name of a releaseRewriter
}

func (l *loader) newDispatcher() dispatcher {
	registrations, dialects := All(&l.opts), make(map[string]string)
	for _, r := range l.releases {
		if !l.isFurther(r) {
			continue
		}
		opts := l.opts
		opts.ConfigMaps = maps.Clone(opts.ConfigMaps)
		opts.ConfigMaps[r.dialect] = r.configMap
		for _, plain := range All(&opts) {
			w := releaseRewriter{plain.Rewriter, r, l.releaseOf}
			dialects[w.Name()] = plain.Rewriter.Name()
			registrations = append(registrations, ingress.Registration{Rewriter: w, Priority: -1})
		}
	}
	all, _ := ingress.NewDispatcher(registrations...) // the names are valid and distinct
	return dispatcher{all, dialects}
}

func (d dispatcher) dispatch(list []*ingress.Ingress, c *ingress.Cluster) *ingress.Result {
	result := d.all.Dispatch(list, c)
	for i, decision := range result.Decisions {
		if name, ok := d.dialects[decision.Rewriter]; ok {
			result.Decisions[i].Rewriter = name
		}
	}
	return result
}
