package convert

// The Gateway for the routes, and the ReferenceGrants that both need.

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
)

const (
	apiGroup     = "gateway.networking.k8s.io"
	maxListeners = 64 // of a Gateway
	maxParents   = 32 // of an HTTPRoute
	maxGranted   = 16 // objects in a ReferenceGrant
)

// A builder writes a Gateway with one http listener, and an https listener for
// each host with a certificate. Listeners that do not fit go into further Gateways.
type builder struct {
	Options
	problems []ingress.Problem
	gateways []*gateway.Gateway
	https    map[string]listener   // by hostname
	routed   map[string]bool       // the hostnames of the routes
	users    map[listener][]string // the namespaces of its routes
	grants   map[grant][]string    // the names of the objects
	names    names
}

// A listener is identified by the index of its Gateway, and its index there.
type listener struct{ gateway, index int }

// A grant lets objects of one kind and namespace refer to those of another.
type grant struct{ fromKind, from, toKind, to string }

// build returns the Gateways and ReferenceGrants, and attaches the routes.
func (b *builder) build(routes []*gateway.HTTPRoute, entries []ingress.Entry, set *manifests.Set) (objects []any, err error) {
	if b.Gateway.Namespace == "" {
		b.Gateway.Namespace = routes[0].Namespace
		if slices.ContainsFunc(routes, func(r *gateway.HTTPRoute) bool { return r.Namespace != routes[0].Namespace }) {
			return nil, errors.New("the routes are in several namespaces: choose that of the Gateway with -gateway NAMESPACE/NAME")
		}
	}
	b.https = make(map[string]listener)
	b.users = make(map[listener][]string)
	b.grants = make(map[grant][]string)
	b.names = make(names)
	b.routed = make(map[string]bool)
	for _, r := range routes {
		b.routed[routeHost(r)] = true
	}
	b.addGateway()
	hasSecrets := slices.ContainsFunc(set.OfKind("", "Secret"), isCertificate)
	for _, c := range b.choose(diff.Certificates(dialects.ObjectsOf(set, nil)), routes) {
		b.addListener(c)
		secret := ingress.ObjectRef{Kind: "Secret", Namespace: c.Namespace, Name: c.Name}
		if hasSecrets && c.Of.Kind != "" && set.Find(secret) == nil {
			b.warn(c.Of, "Secret %v is not among the certificates of the source, and a listener without one serves nothing: have it issued before you switch", c)
		}
	}
	for _, r := range routes {
		b.attach(r)
	}
	b.checkEntries(entries)
	for l, namespaces := range b.users {
		b.gateways[l.gateway].Listeners[l.index].AllowedRoutes.Namespaces = b.selecting(namespaces)
	}
	for _, g := range b.gateways {
		objects = append(objects, g)
	}
	return append(objects, b.referenceGrants()...), nil
}

func isCertificate(o *manifests.Object) bool {
	var secret struct{ Type string }
	return o.Decode(&secret) == nil && secret.Type == "kubernetes.io/tls"
}

func (b *builder) warn(at ingress.Source, format string, args ...any) {
	b.problems = append(b.problems, ingress.Problem{
		Severity: ingress.Warning,
		Code:     CodeListener,
		Source:   at,
		Detail:   fmt.Sprintf(format, args...),
	})
}

func routeHost(r *gateway.HTTPRoute) string { return cmp.Or(r.Hostnames...) }

func isWildcard(host string) bool { return host == "" || host[0] == '*' }

// choose returns one valid certificate for each host that a route serves. Those that
// routes of several hosts can need come first, so that they share a Gateway.
func (b *builder) choose(all []diff.Certificate, routes []*gateway.HTTPRoute) []diff.Certificate {
	all = slices.DeleteFunc(all, func(c diff.Certificate) bool { return b.excludes != nil && b.excludes(c.Of) })
	if b.Certificate.Name != "" {
		all = slices.Insert(all, 0, diff.Certificate{Namespace: cmp.Or(b.Certificate.Namespace, b.Gateway.Namespace), Name: b.Certificate.Name})
	}
	routed, covering := b.routed, make(map[string]bool)
	for _, r := range routes {
		for host := range hostname.Wider(routeHost(r)) {
			covering[host] = true
		}
	}
	var shared, own []diff.Certificate
	chosen := make(map[string]string)
	for _, c := range all {
		err := cmp.Or(new(Ref).Set(c.String()), checkHost(c.Host))
		switch first, taken := chosen[c.Host]; {
		case err != nil:
			b.warn(c.Of, "a certificate is left out: %v", err)
		case taken && first != c.String():
			b.warn(c.Of, "certificate %v is left out, because host %q already has %v", c, c.Host, first)
		case taken:
		case routed[c.Host] && !isWildcard(c.Host):
			own, chosen[c.Host] = append(own, c), c.String()
		case covering[c.Host] || slices.ContainsFunc(slices.Collect(hostname.Wider(c.Host)), func(host string) bool { return routed[host] }):
			shared, chosen[c.Host] = append(shared, c), c.String()
		}
	}
	return append(shared, own...)
}

func (b *builder) addGateway() {
	name := b.names.unique("Gateway", b.Gateway.Name)
	b.gateways = append(b.gateways, &gateway.Gateway{
		Namespace: b.Gateway.Namespace, Name: name, ClassName: string(b.Class),
		Listeners: []gateway.Listener{{Name: b.names.unique("Gateway "+name, cmp.Or(string(b.HTTP), "http")), Port: ports["http"], Protocol: "HTTP"}},
	})
}

func (b *builder) addListener(c diff.Certificate) {
	if len(b.gateways[len(b.gateways)-1].Listeners) == maxListeners {
		b.addGateway()
		b.warn(c.Of, "a Gateway has at most %d listeners, so host %q and those after it are on Gateway %s: point the DNS records of its listeners there",
			maxListeners, c.Host, b.gateways[len(b.gateways)-1].Name)
	}
	last := len(b.gateways) - 1
	g := b.gateways[last]
	ref := gateway.SecretRef{Name: c.Name}
	if c.Namespace != g.Namespace {
		ref.Namespace = c.Namespace
		b.allow(grant{"Gateway", g.Namespace, "Secret", ref.Namespace}, ref.Name)
	}
	name := cmp.Or(string(b.HTTPS), "https")
	if c.Host != "" {
		name += "-" + strings.Replace(c.Host, "*", "any", 1)
	}
	b.https[c.Host] = listener{last, len(g.Listeners)}
	g.Listeners = append(g.Listeners, gateway.Listener{
		Name: b.names.unique("Gateway "+g.Name, name), Hostname: c.Host, Port: ports["https"], Protocol: "HTTPS",
		TLS: &gateway.ListenerTLS{CertificateRefs: []gateway.SecretRef{ref}},
	})
}

// listenerFor returns the https listener that gets the requests for a host.
func (b *builder) listenerFor(host string) (l listener, ok bool) {
	for wider := range hostname.Wider(host) {
		if l, ok = b.https[wider]; ok {
			break
		}
	}
	return l, ok
}

// attach sets the parent of r, and admits its namespace to the listeners.
func (b *builder) attach(r *gateway.HTTPRoute) {
	host, p := routeHost(r), r.Parents[0]
	secure, ok := b.listenerFor(host)
	g := b.gateways[secure.gateway]
	var sections []gateway.ParentRef
	avoids := false
	for i, l := range g.Listeners {
		switch narrower := isWildcard(host) && l.Hostname != host && strings.HasSuffix(l.Hostname, strings.TrimPrefix(host, "*")) && i > 0; {
		case narrower && b.routed[l.Hostname] && b.target().priority != nil:
			avoids = true // there r would get the hostname, and so the rank, of that host's own routes
		case i == 0 || i == secure.index || narrower:
			at := listener{secure.gateway, i}
			b.users[at] = append(b.users[at], r.Namespace)
			if p.SectionName == "" || strings.EqualFold(p.SectionName, l.Protocol) {
				sections = append(sections, gateway.ParentRef{Namespace: p.Namespace, Name: g.Name, SectionName: l.Name})
			}
		}
	}
	p.Name = g.Name
	switch {
	case avoids && len(sections) > 0:
		r.Parents = sections[:min(len(sections), maxParents)]
		return
	case avoids: // its listener is still missing
		p.SectionName = cmp.Or(string(b.HTTPS), "https")
	case p.SectionName == "":
	case p.SectionName == "http":
		p.SectionName = g.Listeners[0].Name
	case ok && !isWildcard(host):
		p.SectionName = g.Listeners[secure.index].Name
	default: // it has several listeners, or none yet
		p.SectionName, p.Port = "", ports["https"]
	}
	r.Parents = []gateway.ParentRef{p}
}

// checkEntries warns about hosts without https, and grants access to the Services
// that the source reaches in other namespaces.
func (b *builder) checkEntries(entries []ingress.Entry) {
	for i := range entries {
		e := &entries[i]
		host := e.Pattern.Canonical().Host
		if _, ok := b.listenerFor(host); !ok && e.When.Scheme != "http" {
			b.warn(e.Source.Object(), "host %q has no certificate, so it gets no https listener: name a Secret in the source, or with -default-certificate", host)
		}
		for _, backend := range e.Backends {
			if s := backend.Service; !backend.Invalid && s.Namespace != "" && s.Namespace != e.Source.Namespace {
				b.allow(grant{"HTTPRoute", e.Source.Namespace, "Service", s.Namespace}, s.Name)
			}
		}
	}
	b.problems = slices.DeleteFunc(b.problems, func(p ingress.Problem) bool {
		return p.Code == gateway.CodeElsewhere && p.Missing.Kind == "ReferenceGrant"
	})
}

// selecting admits the routes of exactly the given namespaces.
func (b *builder) selecting(namespaces []string) gateway.RouteNamespaces {
	namespaces = distinct(namespaces)
	if slices.Equal(namespaces, []string{b.Gateway.Namespace}) {
		return gateway.RouteNamespaces{}
	}
	return gateway.RouteNamespaces{From: "Selector", Selector: &gateway.LabelSelector{
		MatchExpressions: []gateway.LabelRequirement{{Key: "kubernetes.io/metadata.name", Operator: "In", Values: namespaces}},
	}}
}

func distinct(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

func (b *builder) allow(g grant, name string) { b.grants[g] = append(b.grants[g], name) }

// referenceGrants names each object, so that no other Secret becomes readable.
func (b *builder) referenceGrants() (objects []any) {
	for _, g := range slices.SortedFunc(maps.Keys(b.grants), func(x, y grant) int {
		return cmp.Or(cmp.Compare(x.to, y.to), cmp.Compare(x.toKind, y.toKind), cmp.Compare(x.from, y.from))
	}) {
		for part := range slices.Chunk(distinct(b.grants[g]), maxGranted) {
			var to []fields
			for _, name := range part {
				to = append(to, fields{"group": "", "kind": g.toKind, "name": name})
			}
			objects = append(objects, fields{
				"apiVersion": apiGroup + "/v1beta1", "kind": "ReferenceGrant",
				"metadata": Ref{g.to, b.names.unique(g.to, fmt.Sprintf("%ss-for-%s-%s", strings.ToLower(g.toKind), g.from, b.Gateway.Name))},
				"spec":     fields{"from": []fields{{"group": apiGroup, "kind": g.fromKind, "namespace": g.from}}, "to": to},
			})
		}
	}
	return objects
}

// lostCertificates notes each certificate for an output that has no place for it.
func lostCertificates(set *manifests.Set, remedy string) (problems []ingress.Problem) {
	for _, c := range diff.Certificates(dialects.ObjectsOf(set, nil)) {
		problems = append(problems, ingress.Problem{
			Severity: ingress.Note, Code: CodeListener, Source: c.Of, Detail: fmt.Sprintf("certificate %.128q is not in the output: %s", c, remedy),
		})
	}
	return problems
}
