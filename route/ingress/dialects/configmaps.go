package dialects

// This file works out which controller a ConfigMap was written for.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/haproxy"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/nginxorg"
)

// configurable are the dialects whose controllers have a ConfigMap.
var _, configurable = Names()

// Names returns the names of all dialects of Ingress annotations in alphabetical order, and of
// those that [Options].ConfigMaps can have.
func Names() (all, withConfigMap []string) { return controllers.Dialects() }

// inferNginxClass gives the class nginx to the only one of its two controllers
// that has a ConfigMap. Applications use the names of F5's too, so an annotation
// of ingress-nginx outweighs that one.
func (l *loader) inferNginxClass() {
	annotated := func(in *ingress.Ingress) bool { return ingress.HasAnnotation(in, dialect.IngressNginx.Prefixes...) }
	switch classes, configs := l.cluster.Classes, l.opts.ConfigMaps; {
	case classes["nginx"] != "", (configs["nginx"] == nil) == (configs["nginxorg"] == nil):
	case configs["nginx"] != nil:
		l.keepF5Guards()
		classes["nginx"] = "nginx"
	case !slices.ContainsFunc(l.Ingresses, annotated):
		classes["nginx"] = "nginxorg"
	}
}

// keepF5Guards keeps the guess that class nginx is ingress-nginx's from opening a path.
// An Ingress with a guard of F5's stays F5's. If it would then lose a guard of the
// ConfigMap, it is closed.
func (l *loader) keepF5Guards() {
	f5, global := nginxorg.New(nil), l.opts.guardKeys(l.opts.ConfigMaps["nginx"], "nginx")
	for i, in := range l.Ingresses {
		switch class, _ := l.cluster.Class(in); {
		case class != "nginx" || !f5.Match(in, &l.cluster) || !dialect.NginxOrg.HasGuard(in.Annotations):
		case global != nil:
			l.addUnserved(in, ingress.CodeDropped)
		default:
			l.Ingresses[i] = new(*in)
			l.Ingresses[i].ClassName = f5.Name()
		}
	}
}

// checkConfigMaps adds the problems of the ConfigMaps.
func (l *loader) checkConfigMaps(result *ingress.Result) {
	others := slices.Clone(l.allConfigMaps)
	for _, p := range l.problems {
		if rivalOf(p) == nil {
			result.Problems = append(result.Problems, p)
			continue
		}
		others = slices.DeleteFunc(others, func(m *ingress.ConfigMap) bool { return sourceOf(m) == p.Source })
		l.checkRival(result, p)
	}
	for _, r := range l.releases {
		if l.isFurther(r) {
			result.Problems = append(result.Problems, r.warnings...)
		}
	}
	result.Problems = append(result.Problems, l.opts.unappliedGuards(others, l.Ingresses, result)...)
}

// rivalOf returns the second ConfigMap of a dialect that p is about, or nil.
func rivalOf(p ingress.Problem) *dialect.Rival {
	rival, _ := errors.AsType[*dialect.Rival](p.Err)
	return rival
}

func sourceOf(m *ingress.ConfigMap) ingress.Source {
	return ingress.Source{Kind: "ConfigMap", Namespace: m.Namespace, Name: m.Name}.Object()
}

// checkRival reports a second ConfigMap, which may be the real one of each Ingress that belongs to
// no release. If it has a guard that the first lacks, it closes the paths of those.
func (l *loader) checkRival(result *ingress.Result, p ingress.Problem) {
	rival := rivalOf(p)
	unclear := l.withoutRelease(result.Decisions, rival.Dialect)
	hasReleases := slices.ContainsFunc(l.releases, func(r *release) bool { return r.dialect == rival.Dialect })
	switch {
	case hasReleases && len(unclear) == 0:
		return
	case l.losesGuard(rival):
		if hasReleases {
			p.Detail += "; the two restrict access differently, so the Ingresses that have the class of neither answer 500"
		} else {
			p.Detail += fmt.Sprintf("; the two restrict access differently, and labels do not tie each to an IngressClass "+
				"with a controller of its own, so the paths of %s answer 500", rival.Dialect)
		}
		p.Related, p.Status = unclear, 500
		closeIngresses(result.Entries, unclear, rival.Dialect == "nginx" && !hasReleases)
	case sourceOf(l.configMaps[rival.Dialect]) == p.Source:
		return // the Set reports it as a duplicate
	case hasReleases:
		p.Severity = ingress.Warning
	}
	result.Problems = append(result.Problems, p)
}

func (l *loader) losesGuard(rival *dialect.Rival) bool {
	used := cmp.Or(l.opts.ConfigMaps[rival.Dialect], &ingress.ConfigMap{})
	return slices.ContainsFunc(l.opts.guardKeys(&ingress.ConfigMap{Data: rival.Data}, rival.Dialect), func(key string) bool {
		key = strings.TrimPrefix(key, dialect.ConfigPrefix)
		return used.Data[key] != rival.Data[key]
	})
}

// withoutRelease returns the Ingresses of a dialect that belong to no release.
func (l *loader) withoutRelease(decisions []ingress.Decision, name string) (ingresses []ingress.Source) {
	dialects := dialectsOf(l.Ingresses, decisions)
	for _, d := range decisions {
		if dialects[d.Ingress] == name && l.releaseOf[d.Ingress] == nil {
			ingresses = append(ingresses, d.Ingress)
		}
	}
	return ingresses
}

// closeIngresses closes the entries of some Ingresses, and perhaps the controller's own.
func closeIngresses(entries []ingress.Entry, ingresses []ingress.Source, andController bool) {
	closed := make(map[ingress.Source]bool)
	for _, source := range ingresses {
		closed[source] = true
	}
	for i := range entries {
		if e := &entries[i]; closed[e.Source.Object()] || andController && e.Source.Kind == ingress.KindController {
			e.Close(manifests.CodeKind)
		}
	}
}

// A setting is a key of a ConfigMap.
type setting struct {
	source ingress.Source
	key    string
}

// unappliedGuards warns about access restrictions that neither took effect nor closed a path, for
// example because the Ingresses have another dialect. It checks the ConfigMaps in list and those in o.
// result is the outcome of dispatching ingresses with o.
func (o *Options) unappliedGuards(
	list []*ingress.ConfigMap, ingresses []*ingress.Ingress, result *ingress.Result,
) (problems []ingress.Problem) {
	for _, dialect := range configurable {
		if m := o.ConfigMaps[dialect]; m != nil {
			list = append(list, m)
		}
	}
	if len(list) == 0 || len(result.Decisions) == 0 {
		return nil
	}
	used, reported, unknown := make(map[string]bool), make(map[setting]bool), make(map[setting]bool)
	for _, name := range dialectsOf(ingresses, result.Decisions) {
		used[name] = true
	}
	for _, p := range result.Problems {
		if at := (setting{p.Source, p.Origin.Key}); p.Severity == ingress.Error {
			reported[at] = true
		} else if p.Code == nginx.CodeUnknown || p.Code == nginxorg.CodeUnknown || p.Code == haproxy.CodeUnknown {
			unknown[at] = true
		}
	}
	for _, m := range list {
		owner := o.ownerOf(m)
		source := sourceOf(m)
		for _, dialect := range configurable {
			_, selected := o.ConfigMapNames[dialect]
			inUse := used[dialect] || used[controllers.Of(dialect).Namesake]
			if dialect != owner && (selected || !inUse) {
				continue
			}
			for _, key := range o.guardKeys(m, dialect) {
				if at := (setting{source, key}); !reported[at] && (!used[owner] || unknown[at]) {
					reported[at] = true
					problems = append(problems, unappliedGuard(at, dialect, owner))
				}
			}
		}
	}
	return problems
}

func unappliedGuard(at setting, dialect, owner string) ingress.Problem {
	why, option := "this is not that dialect's ConfigMap, so the paths are open: ", ingress.OptionConfigMap
	if dialect == owner {
		why, option = "no Ingress has that dialect, so the paths are open: use their own controller's access control, or ", ingress.OptionClasses
	}
	remedy := ingress.Suggest(option)
	return ingress.Problem{
		Severity: ingress.Warning, Code: manifests.CodeGuard, Source: at.source, Origin: rewrite.Origin{Key: at.key},
		Detail: fmt.Sprintf("this setting can restrict access in %s, but %s%v", dialect, why, remedy), Remedy: remedy,
	}
}

// ownerOf returns the dialect whose ConfigMap m is, or "".
func (o *Options) ownerOf(m *ingress.ConfigMap) string {
	for _, dialect := range configurable {
		if own := o.ConfigMaps[dialect]; own != nil && own.Namespace == m.Namespace && own.Name == m.Name {
			return dialect
		}
	}
	return ""
}

// dialectsOf returns the dialect of each Ingress that has one.
func dialectsOf(ingresses []*ingress.Ingress, decisions []ingress.Decision) map[ingress.Source]string {
	used, community := make(map[ingress.Source]string), make(map[ingress.Source]bool)
	for _, in := range ingresses {
		if in != nil && ingress.HasAnnotation(in, dialect.HAProxyIngress.Prefixes[0]) {
			community[in.Source()] = true
		}
	}
	for _, d := range decisions {
		if d.Rewriter == "haproxy" && (d.Class == "haproxy-ingress" || community[d.Ingress]) {
			used[d.Ingress] = "haproxy-ingress" // one rewriter reads both dialects
		} else if d.Rewriter != "" {
			used[d.Ingress] = d.Rewriter
		}
	}
	return used
}

// allConfigMaps returns every ConfigMap of set, with its values as strings.
func allConfigMaps(set *manifests.Set) (list []*ingress.ConfigMap) {
	for _, o := range set.OfKind("", "ConfigMap") {
		var object struct{ Data map[string]any }
		if o.Decode(&object) != nil {
			continue // data is not a map, so it has no keys
		}
		m := &ingress.ConfigMap{Namespace: o.Ref.Namespace, Name: o.Ref.Name, Data: make(map[string]string)}
		for key, value := range object.Data {
			if value != nil {
				m.Data[key] = fmt.Sprint(value)
			}
		}
		list = append(list, m)
	}
	return list
}

// guardKeys returns the keys of m that would keep clients out if m were the ConfigMap
// of the named dialect.
func (o *Options) guardKeys(m *ingress.ConfigMap, name string) (keys []string) {
	for _, r := range All(&Options{Handled: o.Handled}) {
		if checker, ok := r.Rewriter.(dialect.ConfigChecker); ok {
			keys = append(keys, checker.GuardKeys(name, m)...)
		}
	}
	return keys
}
