package controller

// From Ingresses and HTTPProxies to the routes of the HTTP and HTTPS ports.

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/sni"
)

// An ingressBuild is what is being served of Ingresses and HTTPProxies.
type ingressBuild struct {
	*view
	hasClass     func(*object) bool // whether an object has one of our classes
	serves       func(*object) bool // whether it is also in one of our namespaces
	defaultClass string
	decisions    []ingress.Decision
	ofOthers     map[ingress.Source]bool // the Ingresses of other classes, which are read only for their guards
	listener     nginx.Listener          // zero without -drop-in
	accessLog    bool

	certificates sni.Store
	byNamespace  map[string]*sni.Store    // each for the hosts that its namespace owns; nil without -host-owners
	owner        func(host string) string // nil without that flag, and until the routes are compiled
	bySecret     map[key]*tls.Certificate // every certificate that was loaded
	tlsHosts     []string                 // those that ask for a certificate, some repeatedly
	hosts        map[string]*host
	passthrough  bool // one of the hosts has it
}

// buildIngresses translates the Ingresses and HTTPProxies and starts serving them.
func (c *controller) buildIngresses() {
	b := &ingressBuild{view: newView(c.store), accessLog: c.AccessLog, bySecret: make(map[key]*tls.Certificate), hosts: make(map[string]*host)}
	b.ofOthers = make(map[ingress.Source]bool)
	objects, opts := c.selectObjects(b), c.loadOptions(b.view)
	opts.ConfigMaps = c.readConfigMaps(b.view)
	opts.Handled = []string{"enable-access-log", "disable-access-log"}
	if c.DropIn {
		settings := cmp.Or(opts.ConfigMaps["nginx"], new(ingress.ConfigMap))
		quiet, _ := strconv.ParseBool(settings.Data["disable-access-log"]) // false if it is absent
		b.dropIn, b.listener, b.accessLog = true, nginx.ListenerOf(settings), c.AccessLog || !quiet
		if len(c.TrustedProxies) > 0 && strings.TrimSpace(settings.Data["proxy-real-ip-cidr"]) == "" {
			b.listener.TrustedProxies, b.listener.ProxyProtocolFrom = nil, nil // the key's default would trust everyone
		}
		opts.DropIn = true
		if c.DefaultBackend != "" {
			k := parseKey(services, c.Namespace, c.DefaultBackend)
			opts.DefaultBackend = ingress.Service{Namespace: k.namespace, Name: k.name}
		}
	}
	if c.TrustedHeaders != nil {
		b.listener.Pass = c.TrustedHeaders
	}
	opts.HostOwners = c.HostOwners
	if c.HostOwners {
		b.byNamespace = make(map[string]*sni.Store)
	}
	var secured []nginx.Host
	opts.OnNginxHost = func(h nginx.Host) {
		b.addHost(h)
		if len(h.Secrets) > 0 {
			secured = append(secured, h)
		}
	}
	c.loadCertificates(b, objects)
	opts.HasCertificate = b.hasCertificate
	config := b.compile(objects, opts)
	b.problems = slices.DeleteFunc(b.problems, func(p ingress.Problem) bool { return b.ofOthers[p.Source.Object()] && p.Status == 0 })
	b.decisions = slices.DeleteFunc(slices.Clone(config.Decisions), func(d ingress.Decision) bool { return b.ofOthers[d.Ingress] })
	b.checkPassthrough(config)
	if c.HostOwners {
		b.owner = config.Owner
	}
	c.reportMirrors(b.view, config)
	b.chooseCertificates(objects, secured)
	b.checkRedirects(config.Site, secured)
	b.checkCrossings(objects)
	b.certificates.Add("", c.fallback)
	b.noteExpiries(objects)
	c.explainConfigMaps(b.view)
	c.ingressBuild.Store(b)
	c.handler.SetForwarded(b.listener.Forwarded)
	c.handler.Swap(config.Site)
}

// reportMirrors reports the mirrors that get no copies because they are no Services.
func (c *controller) reportMirrors(v *view, config *dialects.Config) {
	if c.dialsAnyAddress() {
		return
	}
	for r := range config.Site.Routes() {
		for _, m := range r.Entry.Mirrors {
			if m.Backend.Service.Name == "" && !m.Backend.Invalid {
				v.problems = append(v.problems, ingress.Problem{
					Severity: ingress.Warning, Code: codeExternalName, Source: r.Entry.Source.Object(),
					Detail: "the mirror gets no copies, because its address can lead into other namespaces: start the controller with -external-names or -drop-in",
				})
			}
		}
	}
}

// selectObjects returns the objects to serve, oldest first, and sets b.serves.
func (c *controller) selectObjects(b *ingressBuild) *dialects.Objects {
	b.defaultClass = c.readClasses(b.view)
	selected, classes := c.selectNamespaces(b.view), make(map[string]bool)
	for name := range c.IngressClasses {
		// Without Traefik's own objects, its Ingresses could lose a guard.
		classes[name] = cmp.Or(b.cluster.Classes[strings.ToLower(name)], name) != "traefik" ||
			!b.lacks(c.denied(slices.DeleteFunc(slices.Clone(kinds), func(k *kind) bool { return !k.isTraefik() })...))
	}
	siblings := c.siblingClasses(b.view)
	b.hasClass = func(o *object) bool {
		in := valueOf[ingress.Ingress](o)
		return classes[cmp.Or(o.class, b.defaultClass)] || in != nil && siblings[in.ClassName]
	}
	b.serves = func(o *object) bool { return b.hasClass(o) && selected(o) }

	objects := new(dialects.Objects)
	mayGuard := func(o *object) bool {
		in := valueOf[ingress.Ingress](o)
		return in != nil && len(in.Annotations) > 0 && selected(o)
	}
	for _, o := range b.list(ingresses, func(o *object) bool { return b.serves(o) || mayGuard(o) }) {
		in := valueOf[ingress.Ingress](o)
		if !b.serves(o) {
			b.ofOthers[o.source()] = true
			in = new(*in)
			in.ClassName, in.TLS = unservedClass, nil
		} else if c.DisableCatchAll && in.Default != nil {
			b.errorf(o.source(), codeCatchAll, "the Ingress is ignored because of -disable-catch-all: remove spec.defaultBackend")
			in = new(*in)
			in.ClassName = ignoredClass
		} else if o.class == "" {
			in = new(*in)
			in.ClassName = b.defaultClass
		}
		objects.Ingresses = append(objects.Ingresses, in)
	}
	for _, o := range b.list(httpProxies, b.serves) {
		objects.HTTPProxies = append(objects.HTTPProxies, valueOf[contour.HTTPProxy](o))
	}
	return objects
}

// unservedClass belongs to no dialect. The loader serves none of its Ingresses, but
// keeps other routes from getting the requests for their guarded paths.
const unservedClass = "(unserved)"

// ignoredClass is mapped to unservedClass. That marks its Ingresses as ours, so that they keep their hosts.
const ignoredClass = "(ignored)"

// selectNamespaces returns whether -watch-namespace-selector admits an object.
func (c *controller) selectNamespaces(v *view) func(*object) bool {
	if c.NamespaceSelector == nil || c.NamespaceSelector.Empty() {
		return func(*object) bool { return true }
	}
	v.lacks(c.denied(namespaces))
	selected := make(map[string]bool)
	for _, o := range v.list(namespaces, func(o *object) bool {
		n := valueOf[namespace](o)
		return n != nil && c.NamespaceSelector.Matches(labels.Set(n.Metadata.Labels))
	}) {
		selected[o.name] = true
	}
	return func(o *object) bool { return selected[o.namespace] }
}

// loadOptions lists how the controller's reading of objects differs from the default.
func (c *controller) loadOptions(v *view) *dialects.Options {
	return &dialects.Options{
		Mode: c.mode(), Enforce: c.guard.Enforce, CheckBackend: v.checkBackend,
		RequireGrants: true, RequireGateways: true, AppProtocol: true, RouteBudget: c.RouteBudget,
		// -drop-in asks for the dialect's buffering. Without it, only an object can.
		Edit: func(e *ingress.Entry) {
			if slices.Contains(e.Defaults, ingress.SettingRequestBuffering) {
				e.BufferRequest, e.Defaults = e.BufferRequest && c.DropIn, nil
			}
		},
	}
}

// compile loads objects and keeps their problems.
func (v *view) compile(objects *dialects.Objects, opts *dialects.Options) *dialects.Config {
	objects.Dropped = v.dropped
	config := objects.Compile(v.cluster, opts)
	for range config.Site.Routes() {
		v.routes++
	}
	for _, p := range config.Problems {
		if isBackground(p.Code) && p.Severity == ingress.Warning {
			p.Severity = ingress.Note
		}
		// The warning about an unknown parent is wrong for another controller's Gateway.
		// An Ingress that no dialect has read is of unservedClass, and has its own error.
		if (p.Code != gateway.CodeParent || p.Severity == ingress.Error) && p.Code != ingress.CodeUnregistered {
			v.problems = append(v.problems, p)
		}
	}
	return config
}

func (c *controller) mode() ingress.Mode {
	if c.Strict {
		return ingress.Strict
	}
	return ingress.Compat
}

// readClasses tells v the dialect of each class that is served, and returns the
// class of objects that name none.
func (c *controller) readClasses(v *view) string {
	declared, classes := make(map[string]string), []ingress.IngressClass(nil)
	for _, o := range v.list(ingressClasses, func(*object) bool { return true }) {
		class := valueOf[ingressClass](o)
		declared[o.name] = ingress.DialectOf(class.Spec.Controller)
		classes = append(classes, ingress.IngressClass{Name: o.name, Created: time.Unix(o.created, 0), Annotations: class.Metadata.Annotations})
	}
	v.cluster.Classes, v.cluster.Known = map[string]string{ignoredClass: unservedClass}, []string{unservedClass}
	for name, dialect := range c.IngressClasses {
		dialect = cmp.Or(dialect, declared[name])
		if !slices.Contains(allDialects, name) {
			dialect = cmp.Or(dialect, "nginx")
		}
		v.cluster.Classes[strings.ToLower(name)] = dialect
	}
	return cmp.Or(c.DefaultClass, ingress.DefaultClass(classes))
}

// siblingClasses returns the classes that -drop-in adds, and tells v their dialect. ingress-nginx
// serves all IngressClasses with its spec.controller. That value is taken from the classes that
// are served, so that those of a second installation, which may be internal, are left alone.
func (c *controller) siblingClasses(v *view) map[string]bool {
	if !c.DropIn {
		return nil
	}
	controllerOf := map[string]string{"nginx": "k8s.io/ingress-nginx"} // the default of ingress-nginx
	for _, o := range v.lists[ingressClasses] {
		controllerOf[o.name] = valueOf[ingressClass](o).Spec.Controller
	}
	replaced, siblings := make(map[string]bool), make(map[string]bool)
	for name := range c.IngressClasses {
		id := controllerOf[name]
		if cmp.Or(v.cluster.Classes[strings.ToLower(name)], name) == "nginx" && cmp.Or(ingress.DialectOf(id), "nginx") == "nginx" {
			replaced[id] = true
		}
	}
	for _, o := range v.lists[ingressClasses] {
		if _, named := c.IngressClasses[o.name]; !named && replaced[controllerOf[o.name]] {
			siblings[o.name], v.cluster.Classes[o.name] = true, "nginx"
		}
	}
	return siblings
}

// readConfigMaps returns the ConfigMap of each dialect. One that is deleted keeps its
// last settings, as in ingress-nginx, because they may include guards. For the same reason
// -drop-in does not start without one.
func (c *controller) readConfigMaps(v *view) map[string]*ingress.ConfigMap {
	found := c.lastConfigMaps
	for dialect, name := range c.ConfigMaps {
		k := parseKey(configMaps, c.Namespace, name)
		if m := valueOf[corev1.ConfigMap](v.get(k)); m != nil {
			found[dialect] = &ingress.ConfigMap{Namespace: m.Namespace, Name: m.Name, Data: m.Data}
		} else if found[dialect] != nil {
			v.errorf(k.source(), codeConfigMap, "it was deleted, so its last settings stay until the controller restarts: create it again, empty for the defaults")
		} else if c.DropIn {
			v.lacks(fmt.Errorf("the ConfigMap %v does not exist, and without its guards paths could be open: create it, or correct -configmap", k))
		} else {
			v.errorf(k.source(), codeConfigMap, "it does not exist, so the defaults of %s apply: create it, or correct -configmap", dialect)
		}
	}
	return found
}
