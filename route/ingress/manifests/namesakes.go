package manifests

// Two kustomizations may each have an object of the same kind and name until they are rendered. A Set keeps only
// the first of such "namesakes" in use, which causes false problems. Set.clashBehind recognizes those.
//
// For example, prod/ and staging/ each have a kustomization and a Service web, with port 80 in prod and 8080
// in staging. The Service of prod is in use, so an Ingress of staging seems to name a missing port 8080.
// But that Ingress "means" the Service of its own kustomization, which has the port. So the problem is a
// "clash", and the user gets the kustomization's gap in its place: the problem that says how to render it.
// If the Service of staging lacks the port too, the problem is real and has to stay.

import (
	"cmp"
	"errors"
	"slices"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/ingress/traits"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/endpoints"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// A placed is a key that tells namesakes apart. Beside the identity of an object, it has either the
// kustomization that lists the object, or the namespace that the object gets once rendered.
type placed struct {
	ingress.ObjectRef
	listedBy    *kustomization
	destination string
}

// noteDuplicate keeps the ports of a Service, or the listeners of a Gateway, that the Set does not use
// because an earlier object has its name. Errors are ignored: an invalid object then merely lacks them.
func (s *Set) noteDuplicate(duplicate *Object) {
	o := s.objectAt(duplicate.Position())
	if o == nil { // without Survey
		return
	}
	switch o.Ref.Kind {
	case "Gateway":
		o.unused = new(gateway.Gateway)
		_ = o.Decode(o.unused)
	case "Service":
		service := new(endpoints.Service)
		_ = o.Decode(service)
		o.unused = service
		for _, p := range service.Info.Ports {
			put(&s.unusedPorts, cause.Port{Namespace: o.Ref.Namespace, Service: o.Ref.Name, Number: p.Number}, o)
			put(&s.unusedPorts, cause.Port{Namespace: o.Ref.Namespace, Service: o.Ref.Name, Name: p.Name}, o)
		}
	}
}

// place records where an object of a kustomization belongs, if routes can refer to it.
func (s *Set) place(o *surveyed) {
	if !isKnown(o.Ref) || slices.Contains(routeKinds, o.Ref.Kind) {
		return
	}
	for _, key := range o.placesFor(o.Ref) {
		put(&s.placed, key, cmp.Or(s.placed[key], o))
	}
}

// placesFor returns the keys under which o looks for the object that ref names: first in the kustomization
// that lists o, and then in the namespace that o gets.
func (o *surveyed) placesFor(ref ingress.ObjectRef) (keys []placed) {
	if o.listedBy != nil {
		keys = append(keys, placed{ObjectRef: identity(ref), listedBy: o.listedBy})
	}
	if o.document.Destination != "" {
		keys = append(keys, placed{ObjectRef: identity(ref), destination: o.document.Destination})
	}
	return keys
}

// used returns the object that the Set has under the name of a source, or nil.
func (s *Set) used(source ingress.Source) *surveyed {
	o := s.byRef[ingress.ObjectRef{Kind: source.Kind, Namespace: source.Namespace, Name: source.Name}]
	if o == nil {
		return nil
	}
	return s.objectAt(o.Position())
}

// meantBy returns the object that a route means by the name of inUse: inUse itself, a namesake, or nil if that is
// not known. For the Ingress of staging and the Service of prod, it returns the Service of staging.
func (s *Set) meantBy(route, inUse *surveyed) *surveyed {
	for _, key := range route.placesFor(inUse.Ref) {
		if meant := s.placed[key]; meant != nil {
			return meant
		}
	}
	return nil
}

// clashBetween returns the gap of a kustomization that lists one of two namesakes. It returns nil if the same
// kustomization lists both, or neither is listed, because they are real duplicates then.
func clashBetween(first, duplicate *surveyed) *gap {
	if first == nil || duplicate == nil || first.listedBy == duplicate.listedBy {
		return nil
	}
	return &cmp.Or(duplicate.listedBy, first.listedBy).gap
}

// movedApart reports whether kustomizations move two objects of one namespace to different ones.
func movedApart(a, b *surveyed) bool {
	first, second := a.document.Destination, b.document.Destination
	return a.Ref.Namespace == b.Ref.Namespace && first != "" && second != "" && first != second
}

// clashBehind returns the gap to report if a problem of a route is due to a clash, and otherwise nil.
// at is the object in whose text the problem lies.
func (s *Set) clashBehind(at *surveyed, p Problem) *gap {
	route := s.used(p.Source)
	if route == nil || !slices.Contains(routeKinds, route.Ref.Kind) {
		return nil
	}
	if backend, ok := errors.AsType[*cause.Backend](p.Err); ok && backend.Lacking != nil {
		return s.clashBehindPort(route, backend.Lacking)
	}
	// Any other problem may be due to a clash of one of the objects that it involves.
	involved := []*surveyed{at}
	for _, source := range p.Related {
		involved = append(involved, s.used(source))
	}
	for _, inUse := range involved {
		if inUse == nil {
			continue
		}
		// inUse may be a second route, which seems to share a Service with this one, or to get in its way on a
		// Gateway (Rivalry). If the two end up in different namespaces, each has its own Service or Gateway there.
		meetsOnlyByName := errors.Is(p.Err, cause.ErrSameService) || traits.Has(p.Code, traits.Rivalry) && s.haveOwnGateways(route, inUse)
		if meetsOnlyByName && movedApart(route, inUse) {
			return route.movedBy
		}
		meant := s.meantBy(route, inUse)
		// If the route means a namesake, that excuses the problem, unless the namesake would cause it too:
		// it is equivalent to inUse, or it is a Gateway that also lacks the route's listener.
		if meant != nil && meant != inUse && !meant.repeats(inUse.Object) && !meant.lacksListenerFor(route) {
			return clashBetween(inUse, meant)
		}
	}
	return nil
}

// haveOwnGateways reports whether two HTTPRoutes attach only to Gateways that move with them.
func (s *Set) haveOwnGateways(routes ...*surveyed) bool {
	for _, o := range routes {
		route, ok := o.value.(*gateway.HTTPRoute)
		if !ok || len(route.Parents) == 0 {
			return false
		}
		for _, parent := range route.Parents {
			first := s.used(ingress.Source{Kind: "Gateway", Namespace: o.Ref.Namespace, Name: parent.Name})
			if parent.Namespace != "" || first == nil || s.meantBy(o, first) == nil {
				return false
			}
		}
	}
	return true
}

// lacksListenerFor reports whether o is an unused Gateway that would not have the listener of an HTTPRoute either.
func (o *surveyed) lacksListenerFor(route *surveyed) bool {
	g, isGateway := o.unused.(*gateway.Gateway)
	r, isHTTPRoute := route.value.(*gateway.HTTPRoute)
	if !isGateway || !isHTTPRoute {
		return false
	}
	return slices.ContainsFunc(r.Parents, func(parent gateway.ParentRef) bool {
		matches := func(l gateway.Listener) bool {
			return cmp.Or(parent.SectionName, l.Name) == l.Name && cmp.Or(parent.Port, l.Port) == l.Port
		}
		return parent.Name == g.Name && !slices.ContainsFunc(g.Listeners, matches)
	})
}

// hasPort reports whether o is a Service that the Set does not use, and that has the given port.
func (o *surveyed) hasPort(port *cause.Port) bool {
	service, ok := o.unused.(*endpoints.Service)
	return ok && slices.ContainsFunc(service.Info.Ports, func(p ingress.ServicePort) bool {
		return p.Number == port.Number || p.Name == port.Name && p.Name != ""
	})
}

// clashBehindPort is clashBehind for a port that the Service in use lacks.
func (s *Set) clashBehindPort(route *surveyed, port *cause.Port) *gap {
	inUse := s.used(ingress.Source{Kind: "Service", Namespace: port.Namespace, Name: port.Service})
	if inUse == nil {
		return nil
	}
	switch meant := s.meantBy(route, inUse); {
	case meant == nil && slices.Contains(inUse.listedBy.withOverlays(), route.listedBy):
		// The route's kustomization includes the Service in use through a base, so the port is really missing.
	case meant == nil && movedApart(route, inUse): // the Service in use goes to another namespace than the route
		return route.movedBy
	case meant == nil && s.unusedPorts[*port] != nil: // the route may mean a namesake that has the port
		return clashBetween(inUse, s.unusedPorts[*port])
	case meant != nil && meant.hasPort(port): // as in the example at the top
		return clashBetween(inUse, meant)
	}
	return nil
}
