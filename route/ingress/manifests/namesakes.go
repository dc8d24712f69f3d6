package manifests

// This file finds the problems that arise because objects of different kustomizations have one name
// until they are rendered. The Set uses the first of such namesakes, even for the routes of the other.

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

// A placed is the identity of an object, and either the kustomization that lists it or the namespace that it gets.
type placed struct {
	ingress.ObjectRef
	listedBy    *kustomization
	destination string
}

// noteDuplicate decodes a Service or a Gateway that the Set does not use. An invalid one has no ports or listeners.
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

// placesFor returns the keys of the object that o means by ref, the closest first.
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

// meantBy returns the object that a route of a kustomization means in place of other, which may be other itself. It
// returns nil if that is not known.
func (s *Set) meantBy(route, other *surveyed) *surveyed {
	for _, key := range route.placesFor(other.Ref) {
		if own := s.placed[key]; own != nil {
			return own
		}
	}
	return nil
}

// clashBetween returns the kustomization that may tell an object apart from the first of its name, or nil.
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

// clashBehind returns the kustomization without which a problem of a route is about the wrong
// object, or nil. at is the object that has the position of the problem.
func (s *Set) clashBehind(at *surveyed, p Problem) *gap {
	route := s.used(p.Source)
	if route == nil || !slices.Contains(routeKinds, route.Ref.Kind) {
		return nil
	}
	if backend, ok := errors.AsType[*cause.Backend](p.Err); ok && backend.Lacking != nil {
		return s.clashBehindPort(route, backend.Lacking)
	}
	involved := []*surveyed{at}
	for _, source := range p.Related {
		involved = append(involved, s.used(source))
	}
	for _, other := range involved {
		if other == nil {
			continue
		}
		meetsOnlyByName := errors.Is(p.Err, cause.ErrSameService) || traits.Has(p.Code, traits.Rivalry) && s.haveOwnGateways(route, other)
		if meetsOnlyByName && movedApart(route, other) {
			return route.movedBy
		}
		own := s.meantBy(route, other)
		if own != nil && own != other && !own.repeats(other.Object) && !own.lacksListenerFor(route) {
			return clashBetween(other, own)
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

// hasPort reports whether o is an unused Service with a port.
func (o *surveyed) hasPort(port *cause.Port) bool {
	service, ok := o.unused.(*endpoints.Service)
	return ok && slices.ContainsFunc(service.Info.Ports, func(p ingress.ServicePort) bool {
		return p.Number == port.Number || p.Name == port.Name && p.Name != ""
	})
}

// clashBehindPort is for a Service that lacks a port. The problem stands if the route's own Service lacks it too.
func (s *Set) clashBehindPort(route *surveyed, port *cause.Port) *gap {
	other := s.used(ingress.Source{Kind: "Service", Namespace: port.Namespace, Name: port.Service})
	if other == nil {
		return nil
	}
	switch own := s.meantBy(route, other); {
	case own == nil && slices.Contains(other.listedBy.withOverlays(), route.listedBy): // it is in a base of the route
	case own == nil && movedApart(route, other):
		return route.movedBy
	case own == nil && s.unusedPorts[*port] != nil:
		return clashBetween(other, s.unusedPorts[*port])
	case own != nil && own.hasPort(port):
		return clashBetween(other, own)
	}
	return nil
}
