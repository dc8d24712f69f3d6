package gateway

// Kong applies its Ingress annotations to HTTPRoutes too. Each match is therefore
// given to Kong's rewriter as an Ingress with one path, and the result is merged
// into the match's entry.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

const kongPrefix = "konghq.com/"

// A kongRoute applies Kong's annotations to the entries of one HTTPRoute.
type kongRoute struct {
	rewriter    ingress.Rewriter
	c           *ingress.Cluster
	annotations map[string]string
	reported    map[[2]string]bool // by key and detail
}

// kongAnnotations returns Kong's annotations, except the one that readGuards reads.
func kongAnnotations(all map[string]string) map[string]string {
	own := maps.Clone(all)
	maps.DeleteFunc(own, func(key, _ string) bool { return !strings.HasPrefix(key, kongPrefix) || key == kongPlugins })
	return own
}

// servedByKong reports whether a parent of r belongs to Kong. Without the
// GatewayClass, the class name kong or an annotation of Kong counts as evidence.
func (t *translator) servedByKong(r *HTTPRoute, annotated bool) bool {
	for _, p := range r.Parents {
		class := t.classes[r.parent(p)]
		if strings.HasPrefix(class.controller, kongPrefix) || class.controller == "" && (annotated || class.name == "kong") {
			return true
		}
	}
	return annotated && len(r.Parents) == 0
}

// readKong returns nil if Kong's annotations do not apply to r.
func (t *translator) readKong(at field, r *HTTPRoute) *kongRoute {
	own := kongAnnotations(r.Annotations)
	served := t.servedByKong(r, len(own) > 0)
	for _, key := range slices.Sorted(maps.Keys(own)) {
		switch at, name := (field{at.Report, key}), key[len(kongPrefix):]; {
		case slices.Contains(t.Handled, key), slices.Contains(t.Handled, name):
		case !served:
			at.unsupported("only Kong reads this annotation, and the Gateway has another controller: use a match or a filter").Nature = ingress.Mistake
		case name == "rewrite", name == "regex-prefix":
			at.unsupported("Kong reads this annotation only on an Ingress: use a RegularExpression match or a URLRewrite filter").Nature = ingress.Mistake
		case name == "regex-priority":
			at.unsupported("this annotation is unsupported on an HTTPRoute: put the rules in the order in which they should be tried")
		case t.Kong == nil:
			at.unsupported("this program does not read Kong's annotations: use a match or a filter")
		default:
			continue
		}
		delete(own, key)
	}
	if !served || t.Kong == nil {
		return nil
	}
	return &kongRoute{t.Kong, cmp.Or(t.c, new(ingress.Cluster)), own, make(map[[2]string]bool)}
}

// apply returns the entries that the annotations make of e. Source.Part tells them apart.
func (k *kongRoute) apply(at field, e ingress.Entry, match PathMatch) (out []ingress.Entry) {
	if k == nil {
		return []ingress.Entry{e}
	}
	if e.Pattern.Type == route.Regex { // the pattern may lack a final .*, which Kong strips too
		e.Pattern.Path = regex.Enclose(cmp.Or(match.Value, "/")) + "$"
	}
	var made []ingress.Entry
	e.Backends = slices.Clone(e.Backends)
	for i := range e.Backends {
		if b := &e.Backends[i]; !b.Invalid {
			// Kong requires the Services of a rule to have equal annotations, so any
			// of them can decide on the path.
			made = k.translate(at, e.Pattern, b)
		}
	}
	if made == nil {
		made = k.translate(at, e.Pattern, &ingress.Backend{Service: ingress.Service{Name: "none", Port: 80}, Invalid: true})
	}
	for _, from := range made {
		out = append(out, mergeKong(e, &from))
	}
	return out
}

// translate returns Kong's entries for a path to b, and applies their backend's
// settings to b.
func (k *kongRoute) translate(at field, p route.Pattern, b *ingress.Backend) []ingress.Entry {
	path := ingress.Path{Path: p.Path, Type: "ImplementationSpecific", Backend: &ingress.BackendRef{Service: b.Service.Name, Port: b.Service.Port}}
	switch p.Type {
	case route.Exact, route.Prefix:
		path.Type = p.Type.String()
	case route.Regex:
		path.Path = "/~" + p.Path
	}
	c := *k.c
	c.Service = nil
	if k.c.Service != nil && !b.Invalid {
		c.Service = func(namespace, name string) (ingress.ServiceInfo, bool) {
			info, ok := k.c.Service(namespace, name)
			info.Annotations = kongAnnotations(info.Annotations)
			return info, ok
		}
	}
	t := k.rewriter.Rewrite([]*ingress.Ingress{{
		Namespace: b.Service.Namespace, Name: at.Source.Name, Annotations: k.annotations,
		Rules: []ingress.Rule{{Host: p.Host, Paths: []ingress.Path{path}}},
	}}, &c)
	for _, problem := range t.Problems {
		if key := [2]string{problem.Origin.Key, problem.Detail}; problem.Code != ingress.CodeNoHost && !k.reported[key] {
			problem.Source, problem.Related, k.reported[key] = at.Source.Object(), nil, true
			at.Out.Problems = append(at.Out.Problems, problem)
		}
	}
	if i := slices.IndexFunc(t.Entries, func(e ingress.Entry) bool { return len(e.Backends) > 0 }); i >= 0 {
		from := &t.Entries[i].Backends[0]
		if from.Scheme == "https" {
			b.Scheme = from.Scheme
		}
		b.Invalid, b.CASecret, b.Protocol = from.Invalid, from.CASecret, cmp.Or(from.Protocol, b.Protocol)
		b.Rules = slices.Concat(from.Rules, b.Rules)
	}
	return t.Entries
}

// yieldToExact keeps the entries that Kong's rewriter adds to a prefix from taking the requests of an
// Exact match, which the API always tries first. The entries are those of one listener.
func (o *Options) yieldToExact(entries []ingress.Entry) []ingress.Entry {
	if o.Kong == nil {
		return entries
	}
	return dialect.YieldToExact(entries, func(*ingress.Entry) bool { return false })
}

// mergeKong returns e with what one of Kong's entries adds. As in Kong, annotations
// replace the conditions of a match, and a filter's path replaces theirs.
func mergeKong(e ingress.Entry, from *ingress.Entry) ingress.Entry {
	e.Source.Part, e.Pattern, e.When.Scheme = from.Source.Part, from.Pattern, from.When.Scheme
	e.Pattern.Priority = 0
	if len(from.When.Methods) > 0 {
		e.When.Methods = from.When.Methods
	}
	if len(from.When.Headers) > 0 {
		e.When.Headers = from.When.Headers
	}
	switch {
	case from.Redirect != nil:
		return ingress.Entry{Source: e.Source, Pattern: e.Pattern, When: e.When, Redirect: from.Redirect}
	case e.Redirect != nil, !isOpen(e):
		return e
	case !slices.ContainsFunc(e.Rules, func(r rewrite.Rule) bool { return r.Action.Op() != rewrite.OpSetHost }):
		e.Rules, e.SendPrefix = slices.Concat(e.Rules, from.Rules), from.SendPrefix
	}
	e.Timeouts.Connect, e.Timeouts.Read, e.Timeouts.Write = from.Timeouts.Connect, from.Timeouts.Read, from.Timeouts.Write
	e.BufferRequest, e.Verbatim, e.Defaults = from.BufferRequest, from.Verbatim, from.Defaults
	if e.Retry != nil {
		e.Defaults = slices.DeleteFunc(slices.Clone(e.Defaults), func(name string) bool { return name == ingress.SettingRetries })
	}
	e.Retry = cmp.Or(e.Retry, from.Retry)
	return e
}
