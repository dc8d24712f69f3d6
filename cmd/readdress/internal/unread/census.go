package unread

// Comparing routes misses a change to the Deployment of ingress-nginx, although that may affect every request.
// This file finds such objects, which are said to "count": any change to one prevents a proof that two
// configurations are equal. In doubt an object has to count, because one too few makes a proof false.
//
// newCensus searches like a garbage collector. Some objects are roots, and each word in an object that counts is
// taken for the name of another. The Deployment is a root, since it belongs to the "installation" of a controller.
// If it mounts the Secret tls, then tls counts too. Outside an installation, the kind of an object mostly decides:
//
//	passive   Secret, Service, Middleware  counts if an object that counts names it
//	read      Ingress, HTTPRoute           is a root if no dialect has read the Ingress, or the HTTPRoute has no route
//	harmless  the Deployment of a backend  does not count; these kinds are built in
//	foreign   any unknown kind             is a root, unless it is "exempt": in the user's list of the type Harmless

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress"
)

// A census has all objects of one configuration, including those that the loader does not use. To follow the
// search, list and counted are enough. The other fields hold facts for special cases, mostly in other files.
type census struct {
	*Index
	list   []*object
	copies map[ingress.ObjectRef][]*object // by identity; a repository has one for each cluster

	counted map[ingress.ObjectRef]bool // the result of the search: the objects that count

	rejected        map[ingress.Source]ingress.Severity // the objects that Kubernetes would reject
	served          map[ingress.Source]bool             // the objects that have routes, and their Services
	losers, leaders map[ingress.Source]bool             // see rivalsByName
	addresses       map[string]bool                     // the classes and Gateways that have routes
	namespaces      map[string]bool                     // the namespaces that have objects

	namers map[ingress.ObjectRef]*object // for an object that is no root, the object that names it

	// chart names a release or a file of values on either side, or is "". Its routes may name anything.
	chart string

	selected   map[selection]bool         // the labels for which a selector may ask (selectors.go)
	hosts      func() map[string]bool     // the hosts of the URLs in routes, which may name Services
	routeWords func() map[string]referent // the words in routes, each with the sort of object that it may name
}

// newCensus gathers the facts, and then runs two searches: from the installations, and from all other roots.
// The order matters: countOtherRoots has to know the whole installation, because no part of that can be exempt.
func newCensus(config *engine.Config, harmless Harmless, chart string) *census {
	c := &census{Index: New(config, harmless), copies: make(map[ingress.ObjectRef][]*object), chart: chart}
	c.namers = make(map[ingress.ObjectRef]*object)
	c.hosts = sync.OnceValue(c.hostsOfRoutes)
	c.routeWords, c.list = sync.OnceValue(c.wordsOfRoutes), slices.Clone(c.all)
	// List all objects that may get into a cluster, also those that the loader has left out.
	for _, unused := range survey.Of(config.Set).Unused {
		o := &object{Object: unused(), unused: true}
		c.classify(o)
		c.list = append(c.list, o)
	}
	c.list = slices.DeleteFunc(c.list, c.isForTool)
	for _, o := range c.list {
		c.copies[o.identity()] = append(c.copies[o.identity()], o)
		put(&c.namespaces, o.Ref.Namespace)
	}
	c.markServed()
	c.markRejected()
	markInstallation(c.list)
	c.countInstallation()
	c.countOtherRoots()
	c.losers, c.leaders = c.rivalsByName()
	return c
}

// isForTool reports whether o configures a tool such as kustomize, and so never gets into a cluster.
func (x *Index) isForTool(o *object) bool {
	isBare := o.Ref.Name == "" && o.isForeign() && !bytes.Contains(o.JSON, []byte(`"spec"`))
	return isBare || o.Ref.Kind == "" || survey.Of(x.config.Set).ForKustomize[o.Object]
}

// identity is the same for an object in both configurations, even if a known kind has changed its API group.
func (o *object) identity() ingress.ObjectRef {
	ref := o.Ref
	if !o.isForeign() {
		ref.Group = ""
	}
	return ref
}

func (c *census) markServed() {
	for _, s := range c.config.Sites {
		source := s.Entry.Source.Object()
		if !c.served[source] {
			for _, at := range c.config.Addresses(source) {
				put(&c.addresses, at)
			}
		}
		put(&c.served, source)
		for _, service := range servicesOf(s.Entry) {
			put(&c.served, sourceOf("Service", cmp.Or(service.Namespace, source.Namespace), service.Name))
		}
	}
}

// countInstallation counts the objects that install a controller, and all that they name, such as tls.
func (c *census) countInstallation() {
	var roots []*object
	for _, o := range c.list {
		// Leave out a Middleware or class that a route names, because the comparison of routes is more precise.
		isLikeMiddleware := o.isPassive() && !slices.Contains([]string{"ConfigMap", "Secret", "Service"}, o.Ref.Kind)
		if o.ofInstallation && (!isLikeMiddleware || !c.isNamedByRoute(o)) {
			roots = append(roots, o)
		}
	}
	nameable := c.byName(func(o *object) bool {
		return o.isPassive() || slices.Contains(supportKinds, o.Ref.Kind) || o.isForeign()
	})
	for _, o := range c.countFrom(roots, nameable) {
		o.ofInstallation = true
	}
}

// supportKinds are the harmless kinds that the objects of an installation refer to by name.
var supportKinds = strings.Fields("ServiceAccount Role ClusterRole PersistentVolumeClaim PersistentVolume")

// countOtherRoots picks the roots outside the installations, and counts all that they name. The first case that
// fits an object decides. The main one is hasEffectBeyondRoutes, and the cases before it are its exceptions.
func (c *census) countOtherRoots() {
	var roots []*object
	nameable := c.byName((*object).isPassive)
	hasUnseenRoutes := c.chart != "" || slices.ContainsFunc(c.list, (*object).mayMakeRoutes)
	for _, o := range c.list {
		if c.writesSecretOfGuard(o) { // such as a SealedSecret with the passwords of a login
			o.exemptible = false
		}
		switch {
		case o.is("Endpoints"), o.is("EndpointSlice") && o.isAttached: // compared with their Service, if at all
		case hasUnseenRoutes && (o.is("ReferenceGrant") || o.is("IngressClass")):
			// Those routes may need it without naming it. It is no root, because what it names need not count.
			put(&c.counted, o.identity())
		case c.isNeededByChart(o):
			put(&c.counted, o.identity()) // even the ConfigMap of a controller
			roots = append(roots, o)
		case c.isExempt(o): // the user vouches for its kind, but not for the routes and guards in it
			roots = append(roots, c.namedIn(o, c.routesAndGuardsOf(o), nameable)...)
		case o.isAttached: // a policy is compared with the routes of its target, but what it names counts
			roots = append(roots, c.namedIn(o, c.textsOf(o), nameable)...)
		case c.hasEffectBeyondRoutes(o):
			roots = append(roots, o)
		case o.is("Gateway"): // it is compared with its routes, but the labels by which it admits them matter
			c.addSelectors(o, o.values())
		}
	}
	c.countFrom(roots, nameable)
}

// countFrom is the search. objects has the roots, and then serves as the queue. It returns all that it has reached.
// nameable has the objects that a word can lead to, by namespace and name.
func (c *census) countFrom(objects []*object, nameable map[[2]string][]*object) []*object {
	seen, isRoot := make(map[*object]bool), make(map[*object]bool)
	for _, o := range objects {
		isRoot[o] = true
	}
	for i := 0; i < len(objects); i++ {
		o := objects[i]
		if seen[o] {
			continue
		}
		seen[o] = true
		if o.configures != "" { // the ConfigMap of a controller is compared key by key with the routes
			continue
		}
		put(&c.counted, o.identity())
		// Note the labels that o may select. Then queue the objects that o names, and the
		// policies and endpoints that are attached to o.
		texts := c.textsOf(o)
		c.addSelectors(o, texts)
		named := c.namedIn(o, texts, nameable)
		for _, other := range named {
			if !isRoot[other] && !c.counted[other.identity()] {
				c.namers[other.identity()] = o
			}
		}
		objects = append(append(objects, c.attached[o.source()]...), named...)
	}
	return objects
}

// hasEffectBeyondRoutes reports whether o may affect a request in a way that the comparison of routes does not
// show. It follows the table at the top. In doubt, a new case has to return true.
func (c *census) hasEffectBeyondRoutes(o *object) bool {
	switch {
	case o.isOfHarmlessKind():
		return false
	case o.is("Namespace"), !o.isRead() && !o.isPassive(): // also a foreign kind, or a guard such as a SecurityPolicy
		return true
	case o.is("Service") && !c.served[o.source()] && isExposed(o): // clients reach it without a route
		return true
	case o.isPassive(): // no root, unless the loader has left it out or it is found in an unusual way
		return o.unused && c.isNamedByRoute(o) || actsWithoutBeingNamed(o) || c.isReachedIndirectly(o)
	case o.unused: // the loader has left it out, so no route shows it
		return true
	case o.is("Ingress"): // one that a dialect has read is compared even if it has no route, by Index.Shared
		return c.config.DialectOf(o.source()) == ""
	case o.is("HTTPRoute"):
		return !c.served[o.source()]
	case o.is("Gateway"):
		return !c.addresses[o.source().String()]
	case o.is("ReferenceGrant"):
		return grantsBeyondBackends(o)
	}
	return !o.is("HTTPProxy") // Index.Shared covers an HTTPProxy even if it has no route
}

// isExposed reports whether clients can reach a Service from outside. It may be that of a controller.
func isExposed(service *object) bool {
	return slices.ContainsFunc(service.values(), func(v value) bool {
		return v.path == "spec.type" && (v.text == "LoadBalancer" || v.text == "NodePort") || strings.HasPrefix(v.path, "spec.externalIPs[")
	})
}

// activeAnnotations are patterns for the annotations that make a tool copy an object into other namespaces,
// and for the annotations in which Emissary finds its configuration.
var activeAnnotations = []string{"reflector.*/*", "replicator.*/*", "kubed.*/*", "getambassador.io/*"}

// actsWithoutBeingNamed reports whether an object that usually has to be named is found in another way: by a
// proxy's label such as that of Kong's credentials, or by an annotation.
func actsWithoutBeingNamed(o *object) bool {
	for key := range o.Labels {
		if (o.is("Secret") || o.is("KongPlugin")) && labelCounts(o, key) {
			return true
		}
	}
	for key := range o.Annotations {
		if matches(activeAnnotations, key) {
			return true
		}
	}
	return false
}

// grantsBeyondBackends reports whether a grant is for more than the Services of HTTPRoutes, which routes show.
func grantsBeyondBackends(grant *object) bool {
	return slices.ContainsFunc(grant.values(), func(v value) bool {
		return strings.HasSuffix(v.path, ".kind") && v.text != "HTTPRoute" && v.text != "Service"
	})
}
