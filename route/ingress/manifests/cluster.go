package manifests

// The cluster that a Set describes.

import (
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// Cluster returns a new Cluster that answers from the Set. Call it after reading.
// The caller may change its fields and set the remaining ones.
//
//   - Classes maps each IngressClass to the dialect of its spec.controller. It is
//     not nil.
//   - Service is nil if the Set has no Services, so that all are assumed to exist.
//     Otherwise only those in the Set exist.
//   - Object returns the JSON of any usable object.
//   - Grant follows the ReferenceGrants.
func (s *Set) Cluster() *ingress.Cluster {
	var grants gateway.Grants
	c := &ingress.Cluster{Classes: make(map[string]string), Object: s.objectJSON, Grant: grants.Allow}
	for _, o := range s.objects {
		switch v := o.value.(type) {
		case *referenceGrant:
			grants.Add(o.Ref.Namespace, v.Spec.From, v.Spec.To)
		case *ingressClass:
			if dialect := ingress.DialectOf(v.Spec.Controller); dialect != "" {
				c.Classes[strings.ToLower(o.Ref.Name)] = dialect
			}
		}
	}
	for ref := range s.byRef { // a rejected Service counts, or its guards would be lost
		if ref.Kind == "Service" && ref.Group == "" {
			c.Service = s.serviceInfo
		}
	}
	return c
}

func isDefaultTLSOption(ref ingress.ObjectRef) bool {
	return ref.Kind == "TLSOption" && ref.Name == "default" && isKnown(ref)
}

func (s *Set) objectJSON(ref ingress.ObjectRef) ([]byte, bool) {
	if ref.Namespace == "" && isDefaultTLSOption(ref) {
		ref = s.defaultTLS
	}
	// Without the default TLSOption, the routes that it guards would be open.
	if o := s.byRef[identity(ref)]; o != nil && (!o.rejected || isDefaultTLSOption(ref)) {
		return o.JSON, true
	}
	return nil, false
}

// serviceInfo also answers for a rejected Service, whose problem is reported
// once and not again for every route to it.
func (s *Set) serviceInfo(namespace, name string) (ingress.ServiceInfo, bool) {
	o := s.byRef[ingress.ObjectRef{Kind: "Service", Namespace: namespace, Name: name}]
	if o == nil {
		return ingress.ServiceInfo{}, false
	}
	info := ingress.ServiceInfo{Annotations: o.Annotations}
	if v, ok := o.value.(*service); ok {
		for _, p := range v.Spec.Ports {
			info.Ports = append(info.Ports, ingress.ServicePort{Name: p.Name, Number: p.Port, AppProtocol: p.AppProtocol})
		}
	}
	return info, true
}
