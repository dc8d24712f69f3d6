package engine

// ConfigMaps whose controller has to be inferred.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/haproxy"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/nginxorg"
)

// namesake pairs the dialects whose controllers have the same default class.
var namesake = map[string]string{"nginx": "nginxorg", "nginxorg": "nginx", "haproxy": "haproxy-ingress", "haproxy-ingress": "haproxy"}

// inferNginxClass gives the class nginx to the only one of its two controllers
// that has a ConfigMap. Applications use the names of F5's too, so an annotation
// of ingress-nginx outweighs that one.
func inferNginxClass(classes map[string]string, configs map[string]*ingress.ConfigMap, list []*ingress.Ingress) {
	annotated := func(in *ingress.Ingress) bool { return ingress.HasAnnotation(in, "nginx.ingress.kubernetes.io/") }
	switch {
	case classes["nginx"] != "", (configs["nginx"] == nil) == (configs["nginxorg"] == nil):
	case configs["nginx"] != nil:
		classes["nginx"] = "nginx"
	case !slices.ContainsFunc(list, annotated):
		classes["nginx"] = "nginxorg"
	}
}

// A setting is a key of a ConfigMap.
type setting struct {
	source ingress.Source
	key    string
}

// warnUnappliedGuards reports the guards in ConfigMaps that no dialect has applied.
func (c *Config) warnUnappliedGuards(opts *Options, configs map[string]*ingress.ConfigMap) {
	objects := c.Set.OfKind("", "ConfigMap")
	if len(objects) == 0 || len(c.Decisions) == 0 {
		return
	}
	used, reported, unknown := c.usedDialects(), make(map[setting]bool), make(map[setting]bool)
	for _, p := range c.Problems {
		if at := (setting{p.Source, p.Origin.Key}); p.Severity == ingress.Error {
			reported[at] = true
		} else if p.Code == nginx.CodeUnknown || p.Code == nginxorg.CodeUnknown || p.Code == haproxy.CodeUnknown {
			unknown[at] = true
		}
	}
	for _, o := range objects {
		owner := ownerOf(o, configs)
		for _, dialect := range configurable {
			if _, selected := opts.ConfigMaps[dialect]; dialect != owner && (selected || !used[dialect] && !used[namesake[dialect]]) {
				continue
			}
			for _, key := range guardKeys(o, dialect, opts) {
				if at := (setting{o.Source(), key}); !reported[at] && (!used[owner] || unknown[at]) {
					reported[at] = true
					c.Problems = append(c.Problems, unappliedGuard(at, dialect, owner))
				}
			}
		}
	}
}

func unappliedGuard(at setting, dialect, owner string) ingress.Problem {
	why := "this is not that dialect's ConfigMap, so the paths are open: select one by its name"
	if dialect == owner {
		why = "no Ingress has that dialect, so the paths are open: use their own controller's access control, or map their class in Cluster.Classes"
	}
	return ingress.Problem{
		Severity: ingress.Warning, Code: manifests.CodeGuard, Source: at.source, Origin: rewrite.Origin{Key: at.key},
		Detail: fmt.Sprintf("this setting can restrict access in %s, but %s", dialect, why),
	}
}

// ownerOf returns the dialect whose ConfigMap o is, or "".
func ownerOf(o *manifests.Object, configs map[string]*ingress.ConfigMap) string {
	for dialect, m := range configs {
		if m.Namespace == o.Ref.Namespace && m.Name == o.Ref.Name {
			return dialect
		}
	}
	return ""
}

// usedDialects returns the dialects that have an Ingress.
func (c *Config) usedDialects() map[string]bool {
	used, community := make(map[string]bool), make(map[ingress.Source]bool)
	for _, in := range c.Set.Ingresses() {
		community[in.Source()] = ingress.HasAnnotation(in, "haproxy-ingress.github.io/")
	}
	for _, d := range c.Decisions {
		if d.Rewriter == "haproxy" && (d.Class == "haproxy-ingress" || community[d.Ingress]) {
			used["haproxy-ingress"] = true // one rewriter reads both dialects
		} else if d.Rewriter != "" {
			used[d.Rewriter] = true
		}
	}
	return used
}

// guardKeys returns the keys of o that would close the path of an Ingress without
// annotations if o were the ConfigMap of a dialect.
func guardKeys(o *manifests.Object, dialect string, opts *Options) (keys []string) {
	var object struct{ Data map[string]any }
	if o.Decode(&object) != nil {
		return nil // data is not a map, so it has no keys
	}
	m := &ingress.ConfigMap{Data: make(map[string]string)}
	for key, value := range object.Data {
		if value != nil {
			m.Data[key] = fmt.Sprint(value)
		}
	}
	plain := &ingress.Ingress{Namespace: "default", Name: "plain", ClassName: dialect, Rules: []ingress.Rule{{
		Host: "example.com", Paths: []ingress.Path{{Path: "/", Backend: &ingress.BackendRef{Service: "web", Port: 80}}},
	}}}
	closed := func(e ingress.Entry) bool { return len(e.Backends) > 0 && e.Backends[0].Invalid }
	for _, r := range dialects(opts, map[string]*ingress.ConfigMap{dialect: m}) {
		if !r.Rewriter.Match(plain, nil) {
			continue
		}
		t := r.Rewriter.Rewrite([]*ingress.Ingress{plain}, nil)
		for _, p := range t.Problems {
			if p.Severity == ingress.Error && p.Source.Kind == "ConfigMap" && slices.ContainsFunc(t.Entries, closed) {
				keys = append(keys, p.Origin.Key)
			}
		}
	}
	return keys
}
