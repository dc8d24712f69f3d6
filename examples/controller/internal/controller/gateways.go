package controller

// From Gateways and HTTPRoutes to the routes and conditions of listeners.

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/site"
)

// A gatewayBuild is what is being served of the Gateway API.
type gatewayBuild struct {
	*view
	classes  []*object
	gateways []*servedGateway
	parents  map[key][]gateway.ParentStatus // of each HTTPRoute
	policies map[key]gateway.PolicyStatus
	blind    bool // rights are missing, so no route is served, and the leader must not conclude that objects are gone
}

// A servedGateway is a Gateway of one of our classes.
type servedGateway struct {
	gateway.AttachedGateway
	object       *object
	accepted     gateway.Condition
	service      *corev1.Service // nil until the leader has created it
	site         *site.Site
	certificates [][]*tls.Certificate // of each listener
	ports        map[int]bool         // of the valid listeners, and whether they use TLS
	open         map[int]bool         // the ports that this replica serves

	clients  map[int]*clientValidation // by port; nil where no certificate is asked for
	identity *tls.Config               // with the certificate for backends, or nil
	resolved gateway.Condition         // false if that certificate is unusable
}

// A gatewaySpec is a Gateway, with a verdict on the fields that the library leaves
// to the controller.
type gatewaySpec struct {
	gateway.Gateway
	accepted    gateway.Condition
	annotations map[string]string // of spec.infrastructure
}

func decodeGateway(data []byte) (any, error) {
	var full gatewayv1.Gateway
	g := &gatewaySpec{accepted: met("Accepted")}
	err := errors.Join(json.Unmarshal(data, &g.Gateway), json.Unmarshal(data, &full))
	if slices.ContainsFunc(full.Spec.Addresses, func(a gatewayv1.GatewaySpecAddress) bool { return a.Value != "" }) {
		g.accepted = unmet("Accepted", "UnsupportedAddress", "the Gateway gets the address of its Service: remove spec.addresses only if the Gateway should be reachable at that address")
	} else if i := full.Spec.Infrastructure; i != nil && i.ParametersRef != nil {
		g.accepted = unmet("Accepted", "InvalidParameters", "there are no parameters: remove spec.infrastructure.parametersRef only if it is not meant to restrict access")
	}
	if i := full.Spec.Infrastructure; i != nil {
		g.annotations = make(map[string]string)
		for name, value := range i.Annotations {
			g.annotations[string(name)] = string(value)
		}
	}
	return g, err
}

// buildGateways attaches the HTTPRoutes to the Gateways and starts serving them.
func (c *controller) buildGateways() {
	b := &gatewayBuild{view: newView(c.store), parents: make(map[key][]gateway.ParentStatus), policies: make(map[key]gateway.PolicyStatus)}
	denied := c.denied(gatewayClasses, gateways, httpRoutes, tlsPolicies, referenceGrants, namespaces)
	selected := c.selectNamespaces(b.view)
	b.classes = b.list(gatewayClasses, func(o *object) bool { return o.class == c.ControllerName })
	b.blind = denied != nil
	if len(b.classes) > 0 {
		b.lacks(denied)
	}
	objects := b.list(gateways, func(o *object) bool {
		return selected(o) && slices.ContainsFunc(b.classes, func(class *object) bool { return class.name == o.class })
	})
	var specs []*gateway.Gateway
	for _, o := range objects {
		specs = append(specs, &valueOf[gatewaySpec](o).Gateway)
	}
	// No route is served while a right is missing, because an unseen policy may ask for TLS to its backend.
	// Staying unready is not enough, since the class can be created after the replica has become ready.
	var routes []*gateway.HTTPRoute
	for _, o := range b.list(httpRoutes, func(o *object) bool { return !b.blind && selected(o) && b.hasParent(o) }) {
		routes = append(routes, valueOf[gateway.HTTPRoute](o))
	}
	var policies []*gateway.BackendTLSPolicy
	for _, o := range b.list(tlsPolicies, func(*object) bool { return len(routes) > 0 }) {
		policies = append(policies, valueOf[gateway.BackendTLSPolicy](o))
	}

	opts := c.loadOptions(b.view)
	opts.Handled = []string{"spec.tls.frontend", "spec.tls.backend"} // see gateway_tls.go
	config := b.compile(&dialects.Objects{Gateways: specs, HTTPRoutes: routes, BackendTLSPolicies: policies}, opts)
	for _, r := range config.Routes {
		b.parents[keyOf(r.Source)] = r.Parents
	}
	// Depending on all of these Services makes the leader notice any that is out of date.
	b.list(ownServices, func(*object) bool { return true })
	var attached []gateway.AttachedGateway
	for i, o := range objects {
		attached = append(attached, config.Gateways[i].AttachedGateway)
		g := b.addGateway(o, config.Gateways[i])
		g.service = valueOf[corev1.Service](b.get(key{ownServices, c.Namespace, c.serviceName(o)}))
		b.checkInfrastructure(g)
	}
	for _, s := range gateway.PolicyStatuses(policies, attached, b.cluster) {
		b.policies[keyOf(s.Source)] = s
	}
	c.explainConfigMaps(b.view)
	if !c.updatePorts(b.gateways) {
		b.retry = time.Now().Add(retryInterval)
	}
	c.gatewayBuild.Store(b)
}

// hasParent reports whether an HTTPRoute may belong to one of our Gateways.
func (b *gatewayBuild) hasParent(o *object) bool {
	r := valueOf[gateway.HTTPRoute](o)
	if r == nil {
		return len(b.classes) > 0
	}
	return slices.ContainsFunc(r.Parents, func(p gateway.ParentRef) bool {
		return b.read[key{gateways, cmp.Or(p.Namespace, o.namespace), p.Name}] != nil
	})
}

func (b *gatewayBuild) addGateway(o *object, attached dialects.CompiledGateway) *servedGateway {
	g := &servedGateway{
		AttachedGateway: attached.AttachedGateway,
		object:          o,
		accepted:        valueOf[gatewaySpec](o).accepted,
		certificates:    make([][]*tls.Certificate, len(attached.Listeners)),
		ports:           make(map[int]bool),
		clients:         make(map[int]*clientValidation),
		open:            make(map[int]bool),
	}
	b.readIdentity(g)
	sites := make([]*site.Site, len(g.Listeners))
	for i := range g.Listeners {
		l := &g.Listeners[i]
		if l.Protocol == "HTTPS" {
			g.certificates[i] = b.listenerCertificates(o, l)
			b.readClientValidation(g, l)
		}
		if g.valid(i) {
			g.ports[l.Port] = l.Protocol == "HTTPS"
			sites[i] = attached.Sites[i]
		}
	}
	g.site = site.Select(g.Match, sites...)
	b.gateways = append(b.gateways, g)
	return g
}

// checkInfrastructure warns of the annotations that g asks for and that its Service does not get.
func (b *gatewayBuild) checkInfrastructure(g *servedGateway) {
	if g.service == nil {
		return // there is a new build once it exists
	}
	var missing []string
	for name, value := range valueOf[gatewaySpec](g.object).annotations {
		if g.service.Annotations[name] != value {
			missing = append(missing, name)
		}
	}
	if missing == nil {
		return
	}
	slices.Sort(missing)
	b.problems = append(b.problems, ingress.Problem{
		Severity: ingress.Warning, Code: codeInfrastructure, Source: g.object.source(),
		Detail: fmt.Sprintf("spec.infrastructure.annotations are not applied, so the Gateway's Service lacks %.256q, and its load balancer may be public: "+
			"if it has to be internal, give the Gateway the class of another installation of this controller, whose own Service is internal", missing),
	})
}

// valid reports whether listener i can be served.
func (g *servedGateway) valid(i int) bool {
	l := &g.Listeners[i]
	return holds(g.accepted) && holds(*condition(l, "Accepted")) && (l.Protocol == "HTTP" || len(g.certificates[i]) > 0)
}

// listenerCertificates returns the certificates of l. If one is unusable, it returns
// none and says why in the condition ResolvedRefs.
func (b *gatewayBuild) listenerCertificates(o *object, l *gateway.AttachedListener) (certificates []*tls.Certificate) {
	resolved := condition(l, "ResolvedRefs")
	if !holds(*resolved) && resolved.Reason != "InvalidRouteKinds" {
		return nil
	}
	invalid := func(message string) []*tls.Certificate {
		*resolved = unmet("ResolvedRefs", "InvalidCertificateRef", message)
		b.errorf(o.source(), codeCertificate, "listener %s serves nothing: %s", l.Name, message)
		return nil
	}
	if l.TLS == nil || len(l.TLS.CertificateRefs) == 0 {
		return invalid("it has no certificate: write tls.certificateRefs")
	}
	for _, ref := range l.TLS.CertificateRefs {
		k := key{secrets, cmp.Or(ref.Namespace, o.namespace), ref.Name}
		certificate, err := b.certificate(o.key, k)
		if err != nil {
			return invalid(err.Error())
		}
		b.noteExpiry(l.Hostname, k, certificate)
		certificates = append(certificates, certificate)
	}
	return certificates
}

// condition returns one of the conditions that every listener has.
func condition(l *gateway.AttachedListener, typ string) *gateway.Condition {
	return &l.Conditions[slices.IndexFunc(l.Conditions, func(c gateway.Condition) bool { return c.Type == typ })]
}

func holds(c gateway.Condition) bool { return c.Status == "True" }

func met(typ string) gateway.Condition {
	return gateway.Condition{Type: typ, Status: "True", Reason: typ}
}

func unmet(typ, reason, message string) gateway.Condition {
	return gateway.Condition{Type: typ, Status: "False", Reason: reason, Message: message}
}
