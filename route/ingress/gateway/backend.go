package gateway

import (
	"cmp"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/route/ingress"
)

// readBackend resolves a backendRef, without its filters. An invalid one keeps
// its share of the requests.
func readBackend(at field, ref *BackendRef, c *ingress.Cluster) ingress.Backend {
	b := ingress.Backend{Service: ref.service(at.Source.Namespace), Invalid: true}
	weight := *cmp.Or(ref.Weight, new(int64(defaultWeight)))
	switch {
	case weight < 0 || weight > ingress.MaxWeight:
		at.Error(CodeWeight, at.in(".weight").origin(), "weight %d is out of range, so the backend gets no requests: write 0 to %d", weight, ingress.MaxWeight)
		weight = 0
	case !ref.isService():
		p := at.Error(CodeBackend, at.in(".kind").origin(), "%.64q of group %.64q is not a Service: its share is answered with 500", ref.Kind, ref.Group)
		p.Status = 500
		if ref.Group != "" { // the core group has no other kind of backend
			p.Nature = ingress.Unsupported
		}
		b.Service = ingress.Service{}
	case ref.Port == 0:
		at.Error(CodeBackend, at.in(".port").origin(), "the port is absent: its share is answered with 500; write the number of a port of the Service").Status = 500
	case !mayRefer(at.Source.Namespace, b.Service, c):
		p := at.Error(CodeGrant, at.in(".namespace").origin(), "no ReferenceGrant in namespace %.64s allows HTTPRoutes of namespace %s to name Service %.64s: its share is answered with 500",
			ref.Namespace, at.Source.Namespace, ref.Name)
		p.Status, p.Err, p.Missing = 500, cause.ErrNamespace, grantIn(ref.Namespace)
	default:
		var problems []ingress.Problem
		b, problems = c.Resolve(b.Service.Namespace, ingress.BackendRef{Service: ref.Name, Port: ref.Port})
		setProtocol(&b, c)
		for _, p := range problems {
			p.Source, p.Origin = at.Source, at.origin()
			at.Out.Problems = append(at.Out.Problems, p)
		}
	}
	at.unread(ref.Unread)
	b.Weight = uint32(weight)
	return b
}

// setProtocol applies the appProtocol of b's port. Other values, such as http or
// tcp, leave the choice to the proxy.
func setProtocol(b *ingress.Backend, c *ingress.Cluster) {
	switch p, _ := portOf(b, c); strings.ToLower(p.AppProtocol) {
	case "kubernetes.io/h2c":
		b.Protocol = ingress.HTTP2
	case "kubernetes.io/ws":
		b.Protocol = ingress.HTTP1
	case "kubernetes.io/wss":
		b.Scheme, b.Protocol = "https", ingress.HTTP1
	case "https":
		b.Scheme = "https"
	case "grpc":
		b.Protocol = ingress.GRPC
	}
}

// portOf returns the port of a valid backend's Service, if c knows it.
func portOf(b *ingress.Backend, c *ingress.Cluster) (port ingress.ServicePort, ok bool) {
	if b.Invalid || c == nil || c.Service == nil {
		return port, false
	}
	info, _ := c.Service(b.Service.Namespace, b.Service.Name)
	for _, p := range info.Ports {
		if p.Number == b.Service.Port && (!ok || port.AppProtocol == "" && p.AppProtocol != "") { // TCP and UDP can share a number
			port, ok = p, true
		}
	}
	return port, ok
}

func (b *BackendRef) isService() bool { return b.Group == "" && cmp.Or(b.Kind, "Service") == "Service" }

// service returns the Service that b names in a route of the namespace.
func (b *BackendRef) service(namespace string) ingress.Service {
	return ingress.Service{Namespace: cmp.Or(b.Namespace, namespace), Name: b.Name, Port: b.Port}
}

// mayRefer reports whether HTTPRoutes of a namespace may refer to s.
func mayRefer(namespace string, s ingress.Service, c *ingress.Cluster) bool {
	return granted(routeKind, namespace, ingress.ObjectRef{Kind: "Service", Namespace: s.Namespace, Name: s.Name}, c)
}

// granted reports whether objects of a kind in a namespace may refer to another.
func granted(kind, namespace string, to ingress.ObjectRef, c *ingress.Cluster) bool {
	if to.Namespace == namespace {
		return true
	}
	from := ingress.ObjectRef{Group: apiGroup, Kind: kind, Namespace: namespace}
	return c != nil && c.Grant != nil && c.Grant(from, to)
}

// grantIn stands for any ReferenceGrant in a namespace.
func grantIn(namespace string) ingress.ObjectRef {
	return ingress.ObjectRef{Group: apiGroup, Kind: "ReferenceGrant", Namespace: namespace}
}
