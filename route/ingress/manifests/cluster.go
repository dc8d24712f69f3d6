package manifests

// The cluster that a Set describes.

import (
	"path"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/endpoints"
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
			} else if ofChart, _ := path.Match(controllers.ChartID, v.Spec.Controller); ofChart {
				c.Classes[strings.ToLower(o.Ref.Name)] = controllers.ChartDialect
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
	} else if ref.Namespace == "" && ref.Kind == "Middleware" && isKnown(ref) {
		ref = s.traefikIDs[ref.Name]
	}
	// Without the default TLSOption, the routes that it guards would be open.
	if o := s.lookUp(ref); o != nil && (!o.rejected || isDefaultTLSOption(ref)) {
		return o.JSON, true
	}
	return nil, false
}

func (s *Set) serviceInfo(namespace, name string) (ingress.ServiceInfo, bool) {
	service, ok := s.service(namespace, name)
	return service.Info, ok
}

// LenientService is like the function Service of [Set.Cluster], but also has the ports that
// [endpoints.Service.LenientInfo] adds.
func (s *Set) LenientService(namespace, name string) (ingress.ServiceInfo, bool) {
	service, ok := s.service(namespace, name)
	return service.LenientInfo(), ok
}

// service also answers for a rejected Service, whose problem is reported
// once and not again for every route to it.
func (s *Set) service(namespace, name string) (service endpoints.Service, ok bool) {
	o := s.byRef[ingress.ObjectRef{Kind: "Service", Namespace: namespace, Name: name}]
	if o == nil {
		return service, false
	}
	if decoded, ok := o.value.(*endpoints.Service); ok {
		service = *decoded
	}
	service.Info.Ports, service.Info.Annotations = slices.Clone(service.Info.Ports), o.Annotations
	return service, true
}
