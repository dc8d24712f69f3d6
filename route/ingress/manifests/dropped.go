package manifests

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file salvages the guarded paths of objects that are not used.

// Dropped returns a closed entry for each guarded path of the Ingresses, HTTPRoutes and
// HTTPProxies that were rejected, are duplicates, or have a guard in the wrong place.
// Without Survey, that includes the guarded paths that are only known after rendering.
// An Ingress also has entries for its aliases and its default backend.
// Package dialects keeps other routes from serving those paths; see
// [ingress.Translation.Protect].
func (s *Set) Dropped() []ingress.Entry { return slices.Clone(s.dropped) }

// salvage adds the guarded paths of o to s.dropped. The object may be malformed in any
// way, so it looks for the usual keys at any depth.
func (s *Set) salvage(o *Object) { s.salvageRules(o, true) }

// salvageRules is salvage for all rules, or for those with a placeholder in a host or path.
func (s *Set) salvageRules(o *Object, all bool) {
	source := o.Source()
	if metadata := o.root().Get("metadata"); o.Ref.Kind == "" && metadata != nil && o.root().Get("spec", "rules") != nil {
		source = ingress.Source{Kind: "Ingress", Namespace: cmp.Or(metadata.Get("namespace").Text(), "default"), Name: metadata.Get("name").Text()}
	}
	if findFold(source.Kind, routeKinds) == "" {
		return
	}
	put(&s.salvaged, source.Object(), o)
	t := &salvager{budget: maxSalvaged}
	whole := t.collect(o.root())
	rules := t.rules
	if len(rules) == 0 || t.budget <= 0 {
		rules = []*document.Node{nil}
	}
	for i, n := range rules {
		f := whole.with(t.collect(n))
		if !s.Survey && slices.ContainsFunc(f.hosts, isPlaceholder) {
			f.hosts = nil // it may be any
		}
		source.Rule = i
		if all || f.unrendered {
			s.dropped = t.appendClosed(s.dropped, source, f)
		}
		if t.budget <= 0 {
			break
		}
	}
}

// appendClosed appends a closed entry for each host and path of f, if it has guards.
func (t *salvager) appendClosed(list []ingress.Entry, source ingress.Source, f findings) []ingress.Entry {
	if len(f.hosts) == 0 {
		f.hosts = []string{""}
	}
	f.hosts = slices.Concat(f.hosts, f.aliases)
	if len(f.paths) == 0 || len(f.hosts)*len(f.paths) > t.budget {
		f.paths = []route.Pattern{{Path: "/"}}
	}
	if f.guards == nil {
		return list
	}
	add := func(path route.Pattern) {
		for _, host := range f.hosts {
			e := ingress.Entry{Source: source, Pattern: path, Policies: f.guards}
			e.Pattern.Host = host
			e.Close(ingress.CodeDropped)
			list = append(list, e)
			t.budget--
		}
	}
	source.Path = -1 // that of a default backend
	root := route.Pattern{Path: "/"}
	if f.hasBackend && source.Kind == "Ingress" && !slices.Contains(f.paths, root) {
		add(root)
	}
	for _, path := range f.paths {
		if path.Type != route.Regex { // which is a second pattern for the path before it
			source.Path++
		}
		add(path)
	}
	return list
}

// misplacesGuard reports whether o, which has an unknown or invalid field, is an Ingress
// with a guard outside its annotations, or one that may have lost its paths.
func (o *Object) misplacesGuard() bool {
	in, ok := o.value.(*ingress.Ingress)
	if !ok {
		return false
	}
	t := &salvager{budget: maxSalvaged}
	found := t.collect(o.root())
	switch {
	case slices.ContainsFunc(found.guards, func(p policy.Policy) bool { return in.Annotations[p.Origin] == "" }):
		return true
	case in.Default != nil:
		return false
	case len(in.Rules) > 0:
		return slices.ContainsFunc(in.Rules, func(r ingress.Rule) bool { return r.Paths == nil })
	}
	// The key rules or spec may be misspelled or wrongly indented. Most Middlewares guard nothing, and
	// they are not read here.
	hasStrayRules := len(t.rules) > 0 || len(found.paths) > 0
	return hasStrayRules && slices.ContainsFunc(found.guards, func(p policy.Policy) bool { return !strings.HasSuffix(p.Origin, "/router.middlewares") })
}

// addMisplacedGuards adds to the data of a ConfigMap the guards that are not indented below it, or
// that a dash has made the items of a list.
func (o *Object) addMisplacedGuards(data map[string]string) {
	for _, place := range slices.AppendSeq([]*document.Node{o.root()}, o.root().Get("data").Items()) {
		for key, value := range place.Members() {
			if isGuardOfConfigMap(key.Text(), value.Text()) {
				data[key.Text()] = cmp.Or(data[key.Text()], value.Text())
			}
		}
	}
}

// isGuardOfConfigMap reports whether a setting keeps clients out in the ConfigMap of some controller.
func isGuardOfConfigMap(key, value string) bool {
	if slices.Contains([]string{"block-cidrs", "block-user-agents", "block-referers"}, key) { // which no annotation has
		return value != ""
	}
	for _, c := range []*dialect.Controller{dialect.IngressNginx, dialect.HAProxyTech, dialect.HAProxyIngress, dialect.NginxOrg} {
		if c.HasGuard(map[string]string{c.Prefixes[0] + strings.TrimPrefix(key, "global-"): value}) {
			return true
		}
	}
	return false
}

// maxSalvaged limits the nodes and entries of one object, whose aliases may expand without end.
const maxSalvaged = 1 << 16

// guardFields are the fields of HTTPRoutes and HTTPProxies that can keep clients out.
var guardFields = strings.Fields("extensionRef externalAuth authorization authPolicy clientValidation ipAllowPolicy ipDenyPolicy jwtProviders jwtVerificationPolicy")

type salvager struct {
	budget int
	rules  []*document.Node // which collect leaves for a call of their own
}

// findings are what a part of an object mentions.
type findings struct {
	hosts   []string
	aliases []string // of the hosts
	paths   []route.Pattern
	guards  policy.List

	hasBackend bool // outside the rules of an Ingress, that is its default backend
	unrendered bool // a host or a path has a placeholder
}

// with adds the findings of a rule to those of its object.
func (f findings) with(g findings) findings {
	return findings{
		hosts:      slices.Concat(f.hosts, g.hosts),
		aliases:    slices.Concat(f.aliases, g.aliases),
		paths:      slices.Concat(f.paths, g.paths),
		guards:     slices.Concat(f.guards, g.guards),
		hasBackend: f.hasBackend,
		unrendered: f.unrendered || g.unrendered,
	}
}

// addGuard adds a field or an annotation if it is a guard.
func (f *findings) addGuard(key, value string) {
	if slices.Contains(guardFields, key) {
		f.guards = append(f.guards, policy.Policy{Spec: &policy.Opaque{Name: key}, Origin: key})
	} else if strings.Contains(key, "/") {
		f.guards = append(f.guards, dialect.GuardsAmong(map[string]string{key: value})...)
	}
}

func (t *salvager) collect(root *document.Node) (f findings) {
	var visit func(key string, n, parent *document.Node)
	visit = func(key string, n, parent *document.Node) {
		t.budget--
		if t.budget <= 0 {
			return
		}
		f.hasBackend = f.hasBackend || key == "defaultBackend" || key == "backend"
		switch text := cmp.Or(n.Text(), n.Get("value").Text()); {
		case strings.HasSuffix(key, "/server-alias"), strings.HasSuffix(key, "/host-aliases"):
			aliases := strings.Fields(strings.ReplaceAll(text, ",", " "))
			f.aliases = append(f.aliases, aliases...)
			t.budget -= len(aliases)
		case slices.Contains(guardFields, key), strings.Contains(key, "/"):
			if n.Kind() == document.List || n.Kind() == document.Object {
				text = n.Kind().String()
			}
			f.addGuard(key, text)
		case key == "annotations" && isUnrendered(n):
			f.guards = append(f.guards, policy.Policy{Spec: &policy.Opaque{Name: key}, Origin: key}) // they may have any
		case n.Kind() == document.List:
			for item := range n.Items() {
				visit(key, item, parent)
			}
		case key == "rules", key == "routes":
			t.rules = append(t.rules, n)
		case key == "host", key == "hostnames", key == "fqdn":
			f.hosts, f.unrendered = append(f.hosts, text), f.unrendered || isPlaceholder(text)
		case key == "path" && n.Get("value") != nil: // the path of an HTTPRoute
			typed := unlessAmbiguous(n)
			for name, value := range n.Members() {
				if name.KeyName() == "value" {
					visit(key, value, typed)
				}
			}
		case text != "" && (key == "path" || key == "prefix" || key == "exact" || key == "regex"):
			exact := key == "exact" || cmp.Or(parent.Get("pathType"), parent.Get("type")).Text() == "Exact"
			f.paths, f.unrendered = append(f.paths, overlap.DroppedPatterns("", text, exact)...), f.unrendered || placeholder.MatchString(text)
		case key != "header" && key != "queryParameter" && !strings.HasSuffix(key, "Policy"):
			typed := unlessAmbiguous(n)
			for name, value := range n.Members() {
				visit(name.KeyName(), value, typed)
			}
		}
	}
	visit("", root, nil)
	return f
}

// unlessAmbiguous returns n, or nil if it has a duplicate key. A forgotten dash joins two items of a list
// in that way, so the type of the first path says nothing about the second.
func unlessAmbiguous(n *document.Node) *document.Node {
	for key := range n.Members() {
		if key.Kind() == document.Invalid {
			return nil
		}
	}
	return n
}

// isUnrendered reports whether n is a variable, or a template action that YAML has read
// as an object with an invalid key.
func isUnrendered(n *document.Node) bool {
	for key := range n.Members() {
		return key.Kind() == document.Invalid
	}
	return placeholder.MatchString(n.Text())
}
