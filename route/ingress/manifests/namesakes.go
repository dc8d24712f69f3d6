package manifests

// This file finds the problems that arise because objects of different kustomizations have one name
// until they are rendered. The Set uses the first of such namesakes, even for the routes of the other.

import (
	"cmp"
	"errors"
	"slices"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/endpoints"
)

// A placed is the identity of an object, and either the kustomization that lists it or the namespace that it gets.
type placed struct {
	ingress.ObjectRef
	listedBy    *gap
	destination string
}

// place records where an object of a kustomization belongs, if routes can refer to it.
func (s *Set) place(o *surveyed) {
	if !isKnown(o.Ref) || slices.Contains(routeKinds, o.Ref.Kind) {
		return
	}
	for _, key := range o.placesFor(o.Ref) {
		put(&s.placed, key, cmp.Or(s.placed[key], o))
	}
	service := new(endpoints.Service)
	if o.Ref.Kind == "Service" && s.byRef[identity(o.Ref)] != o.Object && o.Decode(service) == nil {
		o.unusedPorts = service.Info.Ports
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
	return cmp.Or(duplicate.listedBy, first.listedBy)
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
		if errors.Is(p.Err, cause.ErrSameService) && movedApart(route, other) {
			return route.movedBy
		}
		if own := s.meantBy(route, other); own != nil && own != other && !own.repeats(other.Object) {
			return clashBetween(other, own)
		}
	}
	return nil
}

// clashBehindPort is for a Service that lacks a port. The problem stands if the route's own Service lacks it too.
func (s *Set) clashBehindPort(route *surveyed, port *cause.Port) *gap {
	other := s.used(ingress.Source{Kind: "Service", Namespace: port.Namespace, Name: port.Service})
	if other == nil {
		return nil
	}
	isPort := func(p ingress.ServicePort) bool {
		return p.Number == port.Number || p.Name == port.Name && p.Name != ""
	}
	switch own := s.meantBy(route, other); {
	case own == nil && movedApart(route, other):
		return route.movedBy
	case own == nil && s.duplicates[other.Object] != nil:
		return clashBetween(other, s.objectAt(s.duplicates[other.Object].Position()))
	case own != nil && slices.ContainsFunc(own.unusedPorts, isPort):
		return clashBetween(other, own)
	}
	return nil
}
