// Package unread finds the input that a comparison of two configurations by their routes would overlook.
//
// For example, the Ingress web has the annotation example.com/tier: gold. No compiled route shows it, but some
// controller may act on it. So it is "unread", and two configurations are proved equal only if both have it.
// Every field is unread unless it is known to be "exact" (the routes show its whole effect) or "harmless" (it
// changes no request). Thus a field or a kind of object that nobody has thought of prevents a proof.
//
// Make an [Index] of each configuration with [New]. [Index.Route] and [Index.Shared] list the unread fields on
// which routes depend, and [Missing] compares two such lists. [Others] compares the remaining objects.
package unread

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A Field is one unread value of an object. Only its key and its value are compared.
type Field struct {
	Of   ingress.Source
	Name string // the path in the object, an annotation, or a description
	// Derived is set if the field repeats another one, to record an effect that involves several objects. For
	// example, two Ingresses for one host disagree on an annotation, and the field has the value of the older one.
	Derived bool
	// Steps is set if the field records an order: Steps[0] of a Middleware or filter comes before Steps[1].
	Steps [2]string
	// Exemption is the item of [Harmless] that would exempt the field, or "" if none can.
	Exemption string
	// Why, unless it is empty, says how the field can matter and what to do.
	Why string
	// WhyRenamed is like Why for the name of a port, listener or rule. It applies if only such names change.
	WhyRenamed string

	// In the example, key is "Ingress example.com/tier" and value is "gold". The key leaves out the name web, so
	// that a renamed Ingress still matches.
	key, value string
	// ofGuard is set if the field may restrict access or make a route, so that [Harmless] cannot exempt it.
	ofGuard bool
	// exact is set if the field is usually exact, and is listed only because an unread field names its object.
	exact bool
}

// Missing returns the fields of a that b lacks, or has with another value. The lists are compared as sets, so
// one field of b matches any number of equal fields of a. Exact fields come last, as the least likely causes.
func Missing(a, b []Field) []Field {
	has := make(map[[2]string]bool, len(b))
	for _, f := range b {
		has[[2]string{f.key, f.value}] = true
	}
	var likely, others []Field
	for _, f := range a {
		switch {
		case has[[2]string{f.key, f.value}]:
		case f.exact:
			others = append(others, f)
		default:
			likely = append(likely, f)
		}
	}
	return append(likely, others...)
}

// An Index finds the unread input of a configuration.
type Index struct {
	config   *engine.Config
	harmless Harmless
	guards   map[ingress.Source]bool // the objects that the loader skips, although they may restrict or route requests
	all      []*object               // also those that differ from an entry of objects only in their API group
	objects  map[ingress.Source]*object
	named    map[string][]*object // by each spelling of a reference, such as "shop/login" or "class nginx"
	// attached are the policies that name an object, and the endpoints of a Service.
	attached         map[ingress.Source][]*object
	global           []*object               // the objects that concern every route, such as a controller's ConfigMap
	routes           map[routeKey]*Route     // the cache of Index.Route
	classless        map[ingress.Source]bool // the Ingresses that name no class
	sections         map[section]bool        // the listeners, rules and ports to which a sectionName may refer
	isInstalledTwice bool                    // a controller has several ConfigMaps, as if it were installed twice
	limited          map[string]string       // for each rate or connection limit, a digest of the paths that share it
}

// New returns the Index of c.
func New(c *engine.Config, harmless Harmless) *Index {
	x := &Index{
		config:   c,
		harmless: harmless,
		objects:  make(map[ingress.Source]*object),
		named:    make(map[string][]*object),
		attached: make(map[ingress.Source][]*object),
	}
	// Gather facts about single objects. First the guards: objects that may restrict access, but were not loaded.
	for _, p := range c.Set.Problems {
		if p.Code == manifests.CodeGuard || p.Code == manifests.CodeKind && p.Severity != ingress.Note {
			put(&x.guards, p.Source.Object())
		}
	}
	for _, in := range c.Set.Ingresses() {
		if class, _ := new(ingress.Cluster).Class(in); class == "" {
			put(&x.classless, in.Source())
		}
	}
	configures := make(map[ingress.Source]string) // by ConfigMap, the dialect (kind of controller) that it configures
	for dialect, m := range c.ConfigMaps() {
		configures[sourceOf("ConfigMap", m.Namespace, m.Name)] = dialect
	}
	isFurtherConfigMap := make(map[ingress.Source]bool)
	for _, source := range c.FurtherConfigMaps() {
		isFurtherConfigMap[source], x.isInstalledTwice = true, true
	}
	// Index the objects, and then what depends on several of them.
	for _, o := range c.Set.Objects() {
		source := sourceOf(o.Ref.Kind, o.Ref.Namespace, o.Ref.Name)
		next := &object{Object: o}
		if next.isRead() {
			next.configures, next.isFurtherConfigMap = configures[source], isFurtherConfigMap[source]
		}
		x.add(next)
	}
	x.routes = make(map[routeKey]*Route)
	x.markProblems()
	x.indexSections()
	x.indexLimits()
	return x
}

// Has reports whether the configuration has an object.
func (x *Index) Has(object ingress.Source) bool { return x.objects[object] != nil }

// HasSame reports whether both configurations have an object, and with the same content.
func (x *Index) HasSame(other *Index, object ingress.Source) bool {
	return x.Has(object) && other.Has(object) && isSame(x.objects[object], other.objects[object])
}

// A Route is the unread input of the routes that come from one rule or object, such as web's annotation. It
// includes the Middlewares named there. What many routes share, such as a Service, is left to [Index.Shared].
type Route struct {
	Fields []Field
	shared []*object
}

type routeKey struct {
	*object
	rule    string // which items of spec.rules count: one, as "spec.rules[2]"; none, as noRule; or all, as ""
	limited bool   // the route has a limit on requests or connections that other paths may share
}

// Route returns the unread input of the route s. Routes of an object with the same input get the same pointer.
func (x *Index) Route(s *engine.Site) *Route {
	source, limits := s.Entry.Source, x.sharedLimits(s)
	key := routeKey{x.objects[source.Object()], "", limits != nil}
	// A route depends only on its own item of spec.rules, and on the fields outside that list. An HTTPProxy has no
	// such list. The rules that add no field of their own all share the result for noRule.
	if key.object != nil && source.Rule >= 0 && source.Kind != "HTTPProxy" {
		key.rule = ruleList + strconv.Itoa(source.Rule) + "]"
		if x.leavesByRule(key.object)[key.rule] == nil {
			key.rule = noRule
		}
	}
	if x.routes[key] == nil {
		w := x.walk(key.object, key.rule)
		x.routes[key] = &Route{slices.Concat(w.fields, w.order(), limits), w.shared}
	}
	return x.routes[key]
}

// Shared returns the unread input that several routes can depend on: Services, Secrets, Gateways, classes, and
// the settings of controllers. If web routes to port 80 of the Service api, that has the unread fields of api,
// except those of its other ports. All come in one list, so each key begins with what identifies its object.
func (x *Index) Shared(routes []*engine.Site) (fields []Field) {
	// 1. Collect in shared the objects that the routes name, and in backends and ports the Services that they reach.
	hasRoutes, shared := make(map[ingress.Source]bool), slices.Clone(x.global)
	seenRoutes := make(map[*Route]bool)
	ports, backends := make(map[*object][]int), []*object(nil)
	for _, s := range routes {
		source := s.Entry.Source
		if r := x.Route(s); !seenRoutes[r] {
			hasRoutes[source.Object()] = true
			seenRoutes[r] = true
			shared = append(shared, r.shared...)
		}
		for _, service := range servicesOf(s.Entry) {
			namespace := cmp.Or(service.Namespace, source.Namespace)
			o := x.objects[sourceOf("Service", namespace, service.Name)]
			if o != nil && !slices.Contains(ports[o], service.Port) {
				ports[o] = append(ports[o], service.Port)
				backends = append(backends, o)
			}
		}
	}
	// 2. Add the Ingresses and HTTPProxies that have none of the routes. They may still add a canary, or set
	// something for a host. An Ingress without a dialect is skipped, because no known controller reads it.
	for _, o := range x.config.Set.Objects() {
		source := sourceOf(o.Ref.Kind, o.Ref.Namespace, o.Ref.Name)
		if !hasRoutes[source] && (x.config.DialectOf(source) != "" || o.Ref.Kind == "HTTPProxy") {
			w := x.walk(x.objects[source], "")
			fields, shared = append(fields, prefixed(x.objects[source].locations(), w.fields)...), append(shared, w.shared...)
		}
	}
	// 3. If api is also named in another way, as for authentication, the port is unknown, so all ports count.
	for _, o := range shared {
		delete(ports, o)
	}
	// 4. Visit each object once. From here on shared is a queue, which grows by the objects that each one names.
	// x.winners is a rare addition: if two Ingresses for a host disagree on an annotation, it matters which is older.
	seen := make(map[*object]bool)
	shared, fields = append(shared, backends...), append(fields, x.winners()...)
	for i := 0; i < len(shared); i++ {
		if o := shared[i]; !seen[o] {
			w := walker{Index: x, seen: seen, ports: ports[o]}
			w.visit(o, "", false)
			fields, shared = append(fields, prefixed(o.source().String(), w.fields)...), append(shared, w.shared...)
		}
	}
	return fields
}

func prefixed(prefix string, fields []Field) []Field {
	for i := range fields {
		fields[i].key = prefix + " " + fields[i].key
	}
	return fields
}

func servicesOf(e *ingress.Entry) (list []ingress.Service) {
	backends := slices.Clip(e.Backends)
	for _, m := range e.Mirrors {
		backends = append(backends, m.Backend)
	}
	for _, page := range e.ErrorPages {
		backends = append(backends, page.Backend)
	}
	for _, b := range backends {
		list = append(list, b.Service)
		if b.Fallback != nil {
			list = append(list, b.Fallback.Service)
		}
	}
	return list
}

// A walker collects the fields of an object and of those that it depends on.
type walker struct {
	*Index
	seen   map[*object]bool
	ports  []int // the ports of a Service that routes use; nil for all
	fields []Field
	shared []*object // the named objects that are left to Index.Shared
	steps  []step    // what the Middlewares and filters do, in their order
}

// walk visits o, and notes its class or Gateways as shared.
func (x *Index) walk(o *object, rule string) *walker {
	w := &walker{Index: x, seen: make(map[*object]bool)}
	if o == nil { // the controller's own route
		return w
	}
	w.visit(o, rule, false)
	for _, at := range x.config.Addresses(o.source()) { // such as "class nginx" or "Gateway infra/edge"
		w.shared = append(w.shared, x.named[at]...)
	}
	return w
}

const (
	ruleList = "spec.rules["
	noRule   = ruleList + "]" // selects only the fields outside spec.rules
)

// visit adds the unread fields of o and of the objects that o names. rule is as in routeKey.
// withExact is rare, and adds the exact fields too. If an unread field names a Middleware or TraefikService
// (reportedAtRoutes), the routes may show only a part of that object, so all of its fields are listed.
func (w *walker) visit(o *object, rule string, withExact bool) {
	// Skip an object whose kind the user has declared harmless, unless it belongs to a proxy and so may restrict
	// access. An exempt object is rarely visited. One way is that it happens to have the name of a backend.
	if w.seen[o] || w.isExempt(o) && !matches(proxyGroups, o.Ref.Group) {
		return
	}
	w.seen[o] = true
	for _, l := range w.leavesOf(o, rule) { // a leaf is one annotation, or one field that has no parts
		if l.port != 0 && w.ports != nil && !slices.Contains(w.ports, l.port) { // it describes a port that no route uses
			continue
		}
		if !l.exact || withExact {
			f := Field{Of: o.source(), Name: l.path, WhyRenamed: l.why, key: o.Ref.Kind + " " + l.key, value: l.value, exact: l.exact}
			f.Exemption = w.exemptionOf(o, l.path)
			w.fields = append(w.fields, f)
		}
		w.addStep(o, &l)
		for _, named := range l.names {
			w.follow(named, withExact || !l.exact && named.reportedAtRoutes())
		}
	}
	for _, other := range w.attached[o.source()] {
		w.follow(other, false)
	}
}

func (w *walker) follow(o *object, withExact bool) {
	if o.Ref.Kind == "Secret" || o.Ref.Kind == "Service" || o.Ref.Kind == "GatewayClass" {
		w.shared = append(w.shared, o)
	} else {
		w.visit(o, "", withExact)
	}
}

// An object is one of the manifests, with what is known about it.
type object struct {
	*manifests.Object
	// The loader's problems may show that an annotation or field is read only in part (inexact), or that an
	// annotation has no effect (idle).
	inexact, idle      map[string]bool
	configures         string            // the dialect whose ConfigMap it is, or ""
	isFurtherConfigMap bool              // it is a second or later ConfigMap of a controller, so all of its keys are unread
	unused             bool              // the loader has left it out, because it is rejected, repeated or encrypted
	ofInstallation     bool              // it belongs to the installation of a controller
	isAttached         bool              // it is a policy or endpoints, and is compared together with its targets
	exemptible         bool              // [Harmless] can exempt its kind
	overBudget         bool              // it makes more routes than the loader allows, so all of its spec is unread
	leaves             map[string][]leaf // by item of spec.rules, with the key "" for what is in none; made on demand
}

func sourceOf(kind, namespace, name string) ingress.Source {
	return ingress.Source{Kind: kind, Namespace: namespace, Name: name}.Object()
}

func (o *object) source() ingress.Source { return sourceOf(o.Ref.Kind, o.Ref.Namespace, o.Ref.Name) }

// locations returns a digest of the hosts and paths of an Ingress or an HTTPProxy. In a key, it stands in
// for the name of the object, which may change without effect.
func (o *object) locations() string {
	var v struct {
		Spec struct {
			Rules []struct {
				Host string
				HTTP struct {
					Paths []struct{ Path, PathType string }
				}
			}
			VirtualHost struct{ FQDN string }
		}
	}
	_ = o.Decode(&v) // the Set has decoded it before
	list := []string{v.Spec.VirtualHost.FQDN}
	for _, rule := range v.Spec.Rules {
		list = append(list, rule.Host)
		for _, p := range rule.HTTP.Paths {
			list = append(list, rule.Host+cmp.Or(p.Path, "/")+" "+p.PathType)
		}
	}
	slices.Sort(list)
	return keyPart(strings.Join(slices.Compact(list), " "))
}
