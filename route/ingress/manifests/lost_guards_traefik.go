package manifests

// This file finds the guards of Traefik's IngressRoutes, which are not read, that other routes would go around.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/names"
	"github.com/readdress/readdress/route/ingress"
)

// bypassedIngressRoutes returns a problem for each route of an IngressRoute that may guard a Service of other routes.
func (s *Set) bypassedIngressRoutes() []Problem {
	if len(s.unreadRoutes) == 0 {
		return nil
	}
	var found Set // s must not change once it has been read
	mayBeServed, mayGuard := s.backendMayBeServed(), s.middlewareMayGuard()
	for _, o := range s.unreadRoutes {
		for route := range o.root().Get("spec", "routes").Items() {
			sharesService := slices.ContainsFunc(o.refsTo("Service", route.Get("services")), mayBeServed)
			for key, value := range route.Members() {
				if sharesService && names.Mistyped(key.Text(), []string{"middlewares"}) != "" && slices.ContainsFunc(o.refsTo("Middleware", value), mayGuard) {
					found.report(ingress.Warning, CodeGuard, o, value, "this IngressRoute is not read, but may guard a Service that other routes serve: write it "+
						"as an Ingress, or list IngressRoute/%.128s as handled if the proxy enforces its guard or those routes are meant to be open", o.Ref.Name)
				}
			}
		}
	}
	return found.Problems
}

// backendMayBeServed returns a test for whether a backend leads to one of an Ingress, an HTTPRoute or an HTTPProxy,
// or to a missing TraefikService. One of another provider, such as api@internal, is not taken to be missing.
func (s *Set) backendMayBeServed() func(ingress.ObjectRef) bool {
	served, backends := make(map[ingress.ObjectRef]bool), make(links)
	for _, o := range s.objects {
		if o.Ref.Kind == "TraefikService" {
			ref := traefikRef(o.Ref)
			backends[ref] = append(backends[ref], o.backends()...)
		} else if slices.Contains(routeKinds, o.Ref.Kind) {
			for _, ref := range o.backends() {
				served[ref] = true
			}
		}
	}
	backends.spread(served)
	return backends.leadTo(func(ref ingress.ObjectRef) bool {
		_, isPresent := backends[ref]
		isMissing := ref.Kind == "TraefikService" && !isPresent && !strings.Contains(ref.Name, "@")
		return served[ref] || isMissing && len(served) > 0
	})
}

// middlewareMayGuard returns a test for whether a Middleware, or one in its chain, is missing or has a guard or a plugin.
func (s *Set) middlewareMayGuard() func(ingress.ObjectRef) bool {
	guards, chains := make(map[ingress.ObjectRef]bool), make(links)
	for _, o := range s.objects {
		if o.Ref.Kind == "Middleware" {
			ref, spec := traefikRef(o.Ref), o.root().Get("spec")
			guards[ref] = guards[ref] || o.mentionsGuard() || spec.Get("plugin") != nil
			chains[ref] = append(chains[ref], o.refsTo("Middleware", spec.Get("chain", "middlewares"))...)
		}
	}
	return chains.leadTo(func(ref ingress.ObjectRef) bool {
		isGuard, isPresent := guards[ref]
		return isGuard || !isPresent
	})
}

// backendFields are those with which routes and TraefikServices name their backends.
var backendFields = strings.Fields("service serviceName services backendRefs resource mirroring fallback")

func (o *Object) backends() (refs []ingress.ObjectRef) {
	o.eachField(func(_, name string, value *document.Node) {
		if slices.Contains(backendFields, name) {
			refs = append(refs, o.refsTo("Service", value)...)
		}
	})
	return refs
}

// refsTo is refTo for a list, or for a single item in its place.
func (o *Object) refsTo(kind string, n *document.Node) (refs []ingress.ObjectRef) {
	if n.Kind() != document.List && n.Kind() != document.Null {
		refs = append(refs, o.refTo(kind, n))
	}
	for item := range n.Items() {
		refs = append(refs, o.refTo(kind, item))
	}
	return refs
}

// refTo returns the Service or Middleware that n, a name or a reference in o, stands for. A reference to a Service
// may name a TraefikService instead.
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
