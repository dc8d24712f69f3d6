package convert

// Annotations: entries as Ingresses with the rewrite annotations of package
// annotation.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

type manifestJSON struct {
	APIVersion string       `json:"apiVersion"`
	Kind       string       `json:"kind"`
	Metadata   metadataJSON `json:"metadata"`
	Spec       specJSON     `json:"spec"`
}

type metadataJSON struct {
	Name        string            `json:"name"`
	Namespace   string            `json:"namespace,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

type specJSON struct {
	ClassName string       `json:"ingressClassName"`
	Default   *backendJSON `json:"defaultBackend,omitempty"`
	Rules     []ruleJSON   `json:"rules,omitempty"`
}

type ruleJSON struct {
	Host string    `json:"host,omitempty"`
	HTTP *httpJSON `json:"http,omitempty"` // nil: the default backend gets the host's requests
}

type httpJSON struct {
	Paths []pathJSON `json:"paths"`
}

type pathJSON struct {
	Path     string      `json:"path"`
	PathType string      `json:"pathType"`
	Backend  backendJSON `json:"backend"`
}

type backendJSON struct {
	Service struct {
		Name string `json:"name"`
		Port struct {
			Number int    `json:"number,omitempty"`
			Name   string `json:"name,omitempty"`
		} `json:"port"`
	} `json:"service"`
}

// annotations writes an Ingress for all entries of one object that have the same
// annotations, because these are for every path of an Ingress. It fills in origins.
func annotations(entries []ingress.Entry, origins map[ingress.Source]int) (objects []any, problems []ingress.Problem) {
	w := writer{index: make(map[string]int), names: make(names), origins: origins}
	w.anyHost = slices.ContainsFunc(entries, func(e ingress.Entry) bool { return isDefault(&e) && e.Pattern.Host == "" })
	for w.current = range entries {
		w.entry(&entries[w.current])
	}
	w.checkPriorities()
	for _, m := range w.manifests {
		objects = append(objects, m)
	}
	return objects, w.problems
}

type writer struct {
	manifests []*manifestJSON
	index     map[string]int // by object and annotations
	names     names
	anyHost   bool // a default backend serves unknown hosts, as one of class bfe would
	written   []written
	current   int // the index of the entry
	origins   map[ingress.Source]int
	problems  []ingress.Problem
}

func (w *writer) report(s ingress.Severity, code ingress.Code, e *ingress.Entry, format string, args ...any) {
	w.problems = append(w.problems, ingress.Problem{Severity: s, Code: code, Source: e.Source, Detail: fmt.Sprintf(format, args...)})
}

func (w *writer) entry(e *ingress.Entry) {
	if e.Response != nil {
		w.report(ingress.Error, CodePartly, e, "there is no annotation for a fixed response, so the path leads to the missing Service path-is-closed")
		closed := ingress.Backend{Service: ingress.Service{Name: "path-is-closed", Port: 80}, Weight: 1}
		e = &ingress.Entry{Source: e.Source, Pattern: e.Pattern, When: e.When, Backends: []ingress.Backend{closed}}
		isValidPrefix := route.Validate(route.Pattern{Path: e.Pattern.Path}, route.Conditions{}, nil) == nil // unlike /.
		if e.Pattern.Type == route.TextPrefix && isValidPrefix {
			e.Pattern.Type = route.Prefix
		}
	}
	if why := unsayable(e); why != "" {
		w.report(ingress.Error, CodeLeftOut, e, "%s: the entry is left out", why)
		return
	}
	b := &e.Backends[0]
	made, err := format(slices.Concat(e.Rules, b.Rules))
	if err != nil {
		w.report(ingress.Error, CodeLeftOut, e, "%v: the entry is left out", err)
		return
	}
	var reported []string
	for _, s := range slices.Concat(e.Settings(), b.Settings()) {
		if !s.Default && !slices.Contains(reported, s.Name) {
			reported = append(reported, s.Name)
			w.report(ingress.Warning, CodePartly, e, "there is no annotation for %s", s.Name)
		}
	}
	w.add(e, made)
}

// unsayable returns why no Ingress has a path for e.
func unsayable(e *ingress.Entry) string {
	when := &e.When
	switch {
	case e.Redirect != nil:
		return "it redirects"
	case when.Scheme != "" || len(when.Methods)+len(when.Headers)+len(when.Cookies)+len(when.Query) > 0:
		return "it has conditions other than host and path"
	case e.Pattern.Type != route.Prefix && e.Pattern.Type != route.Exact && !isDefault(e):
		return "the path is a " + e.Pattern.Type.String()
	case checkHost(e.Pattern.Canonical().Host) != nil:
		return "Kubernetes rejects its host"
	case strings.Contains(e.Pattern.Path, "*"):
		return "the path has an asterisk, which class bfe refuses"
	case len(e.Backends) != 1:
		return fmt.Sprintf("it has %d backends", len(e.Backends))
	case e.Backends[0].Service.Name == "":
		return "its backend is not a Service"
	case e.Backends[0].Invalid:
		return "its backend is invalid"
	case slices.ContainsFunc(e.Settings(), func(s ingress.Setting) bool { return s.Required }):
		return "it has a guard"
	case e.Backends[0].Weight == 0:
		return "its backend has weight 0"
	case cmp.Or(e.Backends[0].Service.Namespace, e.Source.Namespace) != e.Source.Namespace:
		return "its backend is in another namespace"
	}
	return ""
}

// isDefault reports whether e is a default backend's, for a host or for those that
// no rule has: such an entry is tried last.
func isDefault(e *ingress.Entry) bool {
	return e.Source.Kind == "Ingress" && e.Source.Path < 0 && e.Pattern.Path == "/" && e.Pattern.Type == route.Regex
}

// format returns annotations for rules that run one after the other: with the
// orders that they have, or else with orders by their places.
func format(rules []rewrite.Rule) (map[string]string, error) {
	m, err := annotation.Format(&annotation.Plan{Rules: rules}, nil)
	if err == nil {
		return m, nil
	}
	rules = slices.Clone(rules)
	for i := range rules {
		rules[i].Order = i
		if i > 0 && rules[i].Hook == rules[i-1].Hook && rules[i].Action.Op() == rules[i-1].Action.Op() {
			rules[i].Order = rules[i-1].Order // the pairs of one object
		}
	}
	return annotation.Format(&annotation.Plan{Rules: rules}, nil)
}

func (w *writer) add(e *ingress.Entry, made map[string]string) {
	text, _ := json.Marshal(made) // a map of strings always has JSON
	object := e.Source.Object()
	key := object.String() + string(text)
	i, ok := w.index[key]
	if !ok {
		i = len(w.manifests)
		w.index[key] = i
		m := &manifestJSON{APIVersion: "networking.k8s.io/v1", Kind: "Ingress"}
		m.Metadata = metadataJSON{Name: w.names.unique(object.Namespace, object.Name), Namespace: object.Namespace, Annotations: made}
		m.Spec.ClassName = "bfe"
		w.manifests = append(w.manifests, m)
	}
	w.written = append(w.written, written{e, &w.manifests[i].Metadata})
	spec := &w.manifests[i].Spec
	at := ingress.Source{Kind: "Ingress", Namespace: object.Namespace, Name: w.manifests[i].Metadata.Name}.Object()
	if backend := backendOf(e); isDefault(e) && w.anyHost {
		spec.Default = &backend
		if e.Pattern.Host != "" {
			spec.rule(e.Pattern.Canonical().Host)
		}
	} else {
		p := pathJSON{Path: cmp.Or(e.Pattern.Path, "/"), PathType: "Prefix", Backend: backend}
		if e.Pattern.Type == route.Exact {
			p.PathType = "Exact"
		}
		at.Rule = spec.rule(e.Pattern.Canonical().Host)
		r := &spec.Rules[at.Rule]
		if r.HTTP == nil {
			r.HTTP = new(httpJSON)
		}
		at.Path, r.HTTP.Paths = len(r.HTTP.Paths), append(r.HTTP.Paths, p)
	}
	w.origins[at] = w.current
}

// A written is an entry and the Ingress that it has become part of.
type written struct {
	entry *ingress.Entry
	in    *metadataJSON
}

// checkPriorities warns about entries that get another entry's requests because
// an Ingress has no priorities. Only prefixes and exact paths are written, so it
// is enough to look up each path and one below it, with and without priorities.
func (w *writer) checkPriorities() {
	slices.SortStableFunc(w.written, func(a, b written) int { // as a Dispatcher will
		return cmp.Or(cmp.Compare(a.in.Namespace, b.in.Namespace), cmp.Compare(a.in.Name, b.in.Name))
	})
	routes := make([]route.Route[*ingress.Entry], len(w.written))
	for i, x := range w.written {
		routes[i].Pattern, routes[i].Value = x.entry.Pattern, x.entry
	}
	before, _ := route.NewTable(routes, nil) // the entries come from a table
	for i := range routes {
		routes[i].Pattern.Priority = 0
	}
	after, _ := route.NewTable(routes, nil)
	for _, r := range routes {
		p := r.Pattern.Canonical()
		for _, path := range []string{p.Path, strings.TrimSuffix(p.Path, "/") + "/*"} { // no written path has an asterisk
			was, _ := before.Lookup(p.Host, path)
			if now, _ := after.Lookup(p.Host, path); now == r.Value && was.Pattern.Priority != now.Pattern.Priority {
				w.report(ingress.Warning, CodePartly, now, "path %.64q is now tried before %.64q instead of after it: there is no annotation for priorities", p.Path, was.Pattern.Path)
				w.problems[len(w.problems)-1].Related = []ingress.Source{was.Source}
				break
			}
		}
	}
}

// rule returns the index of the rule for a host, which it adds if there is none.
func (s *specJSON) rule(host string) int {
	i := slices.IndexFunc(s.Rules, func(r ruleJSON) bool { return r.Host == host })
	if i < 0 {
		i = len(s.Rules)
		s.Rules = append(s.Rules, ruleJSON{Host: host})
	}
	return i
}

func backendOf(e *ingress.Entry) backendJSON {
	var b backendJSON
	service := &e.Backends[0].Service
	b.Service.Name = service.Name
	b.Service.Port.Number = service.Port
	if service.Port == 0 {
		b.Service.Port.Name = service.PortName
	}
	return b
}
