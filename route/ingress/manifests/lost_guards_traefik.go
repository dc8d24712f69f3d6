package manifests

// This file finds the guards of Traefik's IngressRoutes, which are not read, that other routes would go around.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress"
)

// bypassedIngressRoutes returns a problem for each route of an IngressRoute that may guard a Service of other routes.
func (s *Set) bypassedIngressRoutes() []Problem {
	if len(s.unreadRoutes) == 0 {
		return nil
	}
	backends, mayGuard := s.backendLinks(), s.middlewareMayGuard()
	mayBeServed := s.backendMayBeServed(backends)
	// A route and a reference to a backend can both have Middlewares. Those of a reference are in the backend's namespace.
	hasGuard := func(o *Object, n *document.Node) (found bool) {
		scope := &Object{Ref: ingress.ObjectRef{Namespace: cmp.Or(n.Get("namespace").Text(), o.Ref.Namespace)}}
		for key, value := range n.Members() {
			found = found || names.Mistyped(key.Text(), []string{"middlewares"}) != "" && slices.ContainsFunc(scope.refsTo("Middleware", itemsOf(value)), mayGuard)
		}
		return found
	}
	guardsServed := make(map[ingress.ObjectRef]bool) // the TraefikServices that guard a reference to a served backend
	for _, o := range s.objects {
		isBypassed := func(item *document.Node) bool { return hasGuard(o, item) && mayBeServed(o.refTo("Service", item)) }
		if o.Ref.Kind == "TraefikService" && slices.ContainsFunc(o.backendItems(), isBypassed) {
			guardsServed[traefikRef(o.Ref)] = true
		}
	}
	leadsToGuard := backends.leadTo(func(ref ingress.ObjectRef) bool {
		return guardsServed[ref] || len(guardsServed) > 0 && backends.lacks(ref)
	})
	var found Set // s must not change once it has been read
	for _, o := range s.unreadRoutes {
		for route := range o.root().Get("spec", "routes").Items() {
			isGuarded := hasGuard(o, route)
			isBypassed := func(item *document.Node) bool {
				to := o.refTo("Service", item)
				return (isGuarded || hasGuard(o, item)) && mayBeServed(to) || leadsToGuard(to)
			}
			guardsChildren := isGuarded && mayBeServed(traefikRef(o.Ref))
			if guardsChildren || slices.ContainsFunc(itemsOf(route.Get("services")), isBypassed) {
				found.report(ingress.Warning, CodeGuard, o, cmp.Or(route.Get("middlewares"), route), "this IngressRoute is not read, but may guard a Service that other routes serve: write it "+
					"as an Ingress, or list IngressRoute/%.128s as handled if the proxy enforces its guard or those routes are meant to be open", o.Ref.Name)
			}
		}
	}
	return found.Problems
}

// backendLinks links each TraefikService to its backends, and each IngressRoute to those of its descendants. A child
// names its parents in parentRefs, and gets its requests after their Middlewares have run.
func (s *Set) backendLinks() links {
	backends := make(links)
	for _, o := range s.objects {
		if o.Ref.Kind == "TraefikService" {
			backends[traefikRef(o.Ref)] = append(backends[traefikRef(o.Ref)], o.backends()...)
		}
	}
	for _, child := range s.unreadRoutes {
		// A node between the parents and the child's backends keeps their numbers from multiplying.
		node := ingress.ObjectRef{Kind: "child", Name: traefikRef(child.Ref).Name}
		backends[node] = append(append(backends[node], traefikRef(child.Ref)), child.backends()...)
		for _, parent := range child.refsTo("IngressRoute", itemsOf(child.root().Get("spec", "parentRefs"))) {
			backends[parent] = append(backends[parent], node)
		}
	}
	return backends
}

// backendMayBeServed returns a test for whether a backend leads to one of an Ingress, an HTTPRoute or an HTTPProxy,
// to a missing TraefikService, or to noop@internal, whose guard keeps requests from whichever route would be next.
func (s *Set) backendMayBeServed(backends links) func(ingress.ObjectRef) bool {
	served := make(map[ingress.ObjectRef]bool)
	for _, o := range s.objects {
		if slices.Contains(routeKinds, o.Ref.Kind) {
			for _, ref := range o.backends() {
				served[ref] = true
			}
		}
	}
	backends.spread(served)
	return backends.leadTo(func(ref ingress.ObjectRef) bool {
		return served[ref] || (backends.lacks(ref) || ref.Name == "noop@internal") && len(served) > 0
	})
}

// middlewareMayGuard returns a test for whether a Middleware, or one in its chain, is missing or has a guard or a plugin.
func (s *Set) middlewareMayGuard() func(ingress.ObjectRef) bool {
	guards, chains := make(map[ingress.ObjectRef]bool), make(links)
	for _, o := range s.objects {
		if o.Ref.Kind == "Middleware" {
			ref, spec := traefikRef(o.Ref), o.root().Get("spec")
			guards[ref] = guards[ref] || o.mentionsGuard() || spec.Get("plugin") != nil
			chains[ref] = append(chains[ref], o.refsTo("Middleware", itemsOf(spec.Get("chain", "middlewares")))...)
		}
	}
	return chains.leadTo(func(ref ingress.ObjectRef) bool {
		isGuard, isPresent := guards[ref]
		return isGuard || !isPresent
	})
}

// backendFields are those with which routes and TraefikServices name their backends.
var backendFields = strings.Fields("service serviceName services backendRefs resource mirroring fallback")

func (o *Object) backends() []ingress.ObjectRef { return o.refsTo("Service", o.backendItems()) }

func (o *Object) backendItems() (items []*document.Node) {
	o.eachField(func(_, name string, value *document.Node) {
		if slices.Contains(backendFields, name) {
			items = append(items, itemsOf(value)...)
		}
	})
	return items
}

// itemsOf returns the items of a list, or a single item that stands in its place.
func itemsOf(n *document.Node) []*document.Node {
	if n.Kind() != document.List && n.Kind() != document.Null {
		return []*document.Node{n}
	}
	return slices.Collect(n.Items())
}

func (o *Object) refsTo(kind string, items []*document.Node) (refs []ingress.ObjectRef) {
	for _, item := range items {
		refs = append(refs, o.refTo(kind, item))
	}
	return refs
}

// refTo returns the Service, Middleware or IngressRoute that n, a name or a reference in o, stands for. A reference
// to a Service may name a TraefikService instead.
func (o *Object) refTo(kind string, n *document.Node) ingress.ObjectRef {
	kind = cmp.Or(names.Mistyped(n.Get("kind").Text(), []string{"TraefikService"}), kind)
	ref := ingress.ObjectRef{Kind: kind, Namespace: cmp.Or(n.Get("namespace").Text(), o.Ref.Namespace), Name: cmp.Or(n.Get("name").Text(), n.Text())}
	switch kind {
	case "Service":
		return ref
	case "TraefikService": // unlike that of a Middleware, its name is no ID with this suffix
		ref.Name = strings.TrimSuffix(ref.Name, "@kubernetescrd")
	}
	return traefikRef(ref)
}

// traefikRef returns the same for both ways to name an object of Traefik's: by namespace and name, and by ID, as in
// default-login@kubernetescrd.
func traefikRef(ref ingress.ObjectRef) ingress.ObjectRef {
	if !strings.Contains(ref.Name, "@") {
		ref.Name = controllers.TraefikID(ref.Namespace, ref.Name)
	}
	return ingress.ObjectRef{Kind: ref.Kind, Name: strings.TrimSuffix(ref.Name, "@kubernetescrd")}
}

// links say which objects each object names. They may form cycles.
type links map[ingress.ObjectRef][]ingress.ObjectRef

// lacks reports whether ref is a missing TraefikService. One of another provider, such as api@internal, is not.
func (l links) lacks(ref ingress.ObjectRef) bool {
	_, isPresent := l[ref]
	return ref.Kind == "TraefikService" && !isPresent && !strings.Contains(ref.Name, "@")
}

// spread adds to a set all that its members lead to.
func (l links) spread(set map[ingress.ObjectRef]bool) {
	for pending := slices.Collect(maps.Keys(set)); len(pending) > 0; pending = pending[1:] {
		for _, ref := range l[pending[0]] {
			if !set[ref] {
				set[ref], pending = true, append(pending, ref)
			}
		}
	}
}

// leadTo returns a test for whether an object is a goal or leads to one.
func (l links) leadTo(isGoal func(ingress.ObjectRef) bool) func(ingress.ObjectRef) bool {
	leads, back := make(map[ingress.ObjectRef]bool), make(links)
	for from, refs := range l {
		for _, to := range refs {
			back[to] = append(back[to], from)
			if isGoal(to) {
				leads[from] = true
			}
		}
	}
	back.spread(leads)
	return func(ref ingress.ObjectRef) bool { return leads[ref] || isGoal(ref) }
}
