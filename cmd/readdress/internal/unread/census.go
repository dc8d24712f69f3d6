package unread

// This file decides which objects count although no route names them.

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A census has all objects of one side, including those that the loader does not use.
type census struct {
	*Index
	list             []*object
	copies           map[ingress.ObjectRef][]*object // by identity; a repository has one for each cluster
	counted          map[ingress.ObjectRef]bool      // those that have to be the same as a whole
	targets          map[cause.Ref]bool              // the same, by kind and name and by each alone
	rejected         map[ingress.Source]ingress.Severity
	served           map[ingress.Source]bool       // the objects that have routes, and their Services
	addresses        map[string]bool               // of those
	namespaces       map[string]bool               // that have objects
	words            map[string]bool               // in the objects that count
	patched          map[string]bool               // the words in the patches among those
	namers           map[ingress.ObjectRef]*object // of the objects that count only because they are named
	documents        map[*manifests.Object]*survey.Document[manifests.Object]
	destinations     map[string]bool    // the namespaces that kustomizations give to objects
	dirs             map[string]bool    // that include objects
	imposed          map[string]imposed // by directory
	looseFiles       map[string]bool    // the paths of those without objects
	valuesFiles      fileNames          // that releases name, and that were not found among those
	holders          holders
	needs            needs
	selected         map[selection]bool
	hosts            func() map[string]bool // see hostsOfRoutes
	hasUnseenRoutes  bool                   // which may name any Service, Middleware or plugin
	selectsOtherPods func() bool            // see findOtherPods
	routeWords       func() map[string]referent
	routeData        func() map[cause.Ref]bool // see dataOfRoutes

	patchesDestinations bool // so that any release may deploy to any namespace
}

func newCensus(config *engine.Config, harmless Harmless) *census {
	c := &census{Index: New(config, harmless), copies: make(map[ingress.ObjectRef][]*object), words: make(map[string]bool)}
	c.namers = make(map[ingress.ObjectRef]*object)
	c.hosts, c.hasUnseenRoutes = sync.OnceValue(c.hostsOfRoutes), takesFromElsewhere(config.Set)
	c.selectsOtherPods, c.routeData = sync.OnceValue(c.findOtherPods), sync.OnceValue(c.dataOfRoutes)
	c.routeWords, c.list = sync.OnceValue(c.wordsOfRoutes), slices.Clone(c.all)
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
	c.indexDocuments()
	c.needs = c.findNeeds()
	c.markServed()
	c.markRejected()
	markInstallation(c.list)
	c.countInstallation()
	c.countOthers()
	return c
}

// isForTool reports whether o is no object for a cluster. The configuration of a tool can have a kind too.
func (x *Index) isForTool(o *object) bool {
	isBare := o.Ref.Name == "" && o.isForeign() && !bytes.Contains(o.JSON, []byte(`"spec"`))
	return isBare || o.Ref.Kind == "" || survey.Of(x.config.Set).ForKustomize[o.Object]
}

// identity is the same for an object on both sides.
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

// countInstallation counts the objects that install a controller, and all that they name.
func (c *census) countInstallation() {
	var roots []*object
	for _, o := range c.list {
		// The comparison of routes knows better what matters in their Middlewares and classes.
		isOfRoutes := o.isPassive() && !slices.Contains([]string{"ConfigMap", "Secret", "Service"}, o.Ref.Kind)
		if o.installs && (!isOfRoutes || !c.isNamedByRoute(o)) {
			roots = append(roots, o)
		}
	}
	nameable := c.byName(func(o *object) bool {
		return o.isPassive() || slices.Contains(supportKinds, o.Ref.Kind) || o.isForeign()
	})
	for _, o := range c.count(roots, nameable) {
		o.installs = true
	}
}

// supportKinds are the harmless kinds that the objects of an installation refer to by name.
var supportKinds = strings.Fields("ServiceAccount Role ClusterRole PersistentVolumeClaim PersistentVolume")

// countOthers counts the objects that may affect a request by themselves, and all that they name.
func (c *census) countOthers() {
	var roots []*object
	nameable := c.byName((*object).isPassive)
	lacksRoutes := survey.Of(c.config.Set).LacksResources || hasDeparture(c.config.Set, "helmcharts")
	for _, o := range c.list {
		if c.writesSecretOfGuard(o) {
			o.exemptible = false
		}
		switch {
		case o.is("Endpoints"), o.is("EndpointSlice") && o.attaches:
		case o.is("ReferenceGrant") && !c.standsAlone(o):
			if lacksRoutes || c.neederOf(o) != "" { // what it names is not needed for that
				put(&c.counted, o.identity())
			}
		case c.neederOf(o) != "":
			roots = append(roots, o)
		case c.isExempt(o):
		case o.attaches: // the comparison of routes has it, whatever its name is
			roots = append(roots, c.namedIn(o, c.textsOf(o), nameable)...)
		case c.standsAlone(o):
			roots = append(roots, o)
		case o.is("Gateway"):
			c.addSelectors(o, o.values())
		}
	}
	c.count(roots, nameable)
}

// count counts some objects, those that are attached to them, and those of nameable that they name.
// It returns all of them.
func (c *census) count(objects []*object, nameable map[[2]string][]*object) []*object {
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
		for _, target := range []cause.Ref{{Kind: o.Ref.Kind, Name: o.Ref.Name}, {Kind: o.Ref.Kind}, {Name: o.Ref.Name}} {
			put(&c.targets, target)
		}
		if o.configures != "" { // the comparison of routes knows better which of its keys matter
			continue
		}
		put(&c.counted, o.identity())
		texts := c.textsOf(o)
		c.addSelectors(o, texts)
		c.addPatches(texts)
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

// dataOfRoutes returns the ConfigMaps of controllers, and the ConfigMaps and Secrets that those or
// routes name. Each is there by its kind and name, and by its kind alone, as a patch may select it.
func (c *census) dataOfRoutes() (targets map[cause.Ref]bool) {
	var needed []*object
	for _, o := range c.all {
		isSettings := o.configures != "" || o.further
		if isSettings {
			needed = append(needed, o)
		}
		if isSettings || o.isRead() && !o.is("ConfigMap") {
			for _, l := range c.leavesOf(o, "") {
				needed = append(needed, l.names...)
			}
		}
	}
	for _, o := range needed {
		if o.is("ConfigMap") || o.is("Secret") {
			put(&targets, cause.Ref{Kind: o.Ref.Kind, Name: o.Ref.Name})
			put(&targets, cause.Ref{Kind: o.Ref.Kind})
		}
	}
	if c.hasUnseenRoutes || hasDeparture(c.config.Set, "configmapgenerator") { // such a ConfigMap need not be in the files
		put(&targets, cause.Ref{Kind: "ConfigMap"})
	}
	return targets
}

// addPatches records the names that patches such as Flux's may be for. A route that is renamed loses its patch.
func (c *census) addPatches(texts []value) {
	for _, v := range texts {
		if strings.HasPrefix(v.path, "spec.") && strings.Contains(strings.ToLower(v.path), "patch") {
			for _, w := range wordsIn(v.text) {
				put(&c.patched, w)
			}
		}
	}
}

// standsAlone reports whether o may affect a request in a way that the comparison of routes does not show.
func (c *census) standsAlone(o *object) bool {
	switch {
	case o.isOfHarmlessKind():
		return false
	case o.is("Namespace"), !o.isRead() && !o.isPassive():
		return true
	case o.is("Service") && !c.served[o.source()] && isExposed(o):
		return true
	case o.isPassive():
		return o.unused && c.isNamedByRoute(o) || actsUnasked(o) || c.isReachedIndirectly(o)
	case o.unused:
		return true
	case o.is("Ingress"):
		return c.config.DialectOf(o.source()) == ""
	case o.is("HTTPRoute"):
		return !c.served[o.source()]
	case o.is("Gateway"):
		return !c.addresses[o.source().String()]
	case o.is("ReferenceGrant"):
		return grantsMore(o)
	}
	return !o.is("HTTPProxy")
}

// isExposed reports whether clients can reach a Service from outside. It may be that of a controller.
func isExposed(service *object) bool {
	return slices.ContainsFunc(service.values(), func(v value) bool {
		return v.path == "spec.type" && (v.text == "LoadBalancer" || v.text == "NodePort") || strings.HasPrefix(v.path, "spec.externalIPs[")
	})
}

// activeAnnotations are patterns for those of the tools that copy an object into other namespaces, and
// for those in which Emissary finds its configuration.
var activeAnnotations = []string{"reflector.*/*", "replicator.*/*", "kubed.*/*", "getambassador.io/*"}

// actsUnasked reports whether an object that usually has to be named is found in another way: by a
// proxy's label such as that of Kong's credentials, or by an annotation.
func actsUnasked(o *object) bool {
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

// grantsMore reports whether a ReferenceGrant is for more than the Services of HTTPRoutes, which routes show.
func grantsMore(grant *object) bool {
	return slices.ContainsFunc(grant.values(), func(v value) bool {
		return strings.HasSuffix(v.path, ".kind") && v.text != "HTTPRoute" && v.text != "Service"
	})
}
