// Package endpoints finds the addresses of the pods behind a backend.
//
// An entry names a port of a Service. A controller puts the cluster's Services and
// EndpointSlices into an [Index] and calls [Index.Lookup] for each request, so that
// pods come and go without any route being rebuilt.
package endpoints

import (
	"cmp"
	"net/netip"
	"slices"
	"sync"

	"github.com/readdress/readdress/route/ingress"
)

// An Index maps the ports of Services to addresses. The zero value is empty and
// ready to use, and it is safe for concurrent use.
//
// Objects may arrive in any order. The Index retains them, so they must not be
// modified afterwards. The cost of a change depends only on the Service concerned.
type Index struct {
	// ExternalNames makes an ExternalName Service resolve to its name. Otherwise it
	// has no addresses, because the name can lead into another namespace or to the
	// proxy itself. Set it before the first use.
	ExternalNames bool
	// Lenient finds ports as ingress-nginx does. A backend may name a target port, and
	// a slice need not repeat the name of the Service's port. An ExternalName is reached
	// on its target port or on one that it does not declare, unless it spells out a
	// loopback address. See also [Service.LenientInfo]. Set it before the first use.
	Lenient bool

	mu       sync.RWMutex
	services map[objectName]*service
	slices   map[objectName]*Slice
}

type objectName struct{ namespace, name string }

type service struct {
	object    *Service // nil if only slices are known
	slices    []*Slice
	addresses [][]string // for each of the object's ports
}

// Lookup returns the addresses of b's Service port as host:port, sorted and without
// duplicates. They are the ready endpoints or, if there are none, those that still
// serve while they terminate. The pods of a dual-stack Service are listed once, in
// its primary IP family.
//
// Lookup allocates only for an undeclared port of an ExternalName, and the result must
// not be modified. It can be used as sitehttp.Options.Endpoints.
func (x *Index) Lookup(b *ingress.Backend) []string {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if s := x.services[objectName{b.Service.Namespace, b.Service.Name}]; s != nil {
		for i, addresses := range s.addresses {
			if s.object.Info.Ports[i].Number == b.Service.Port {
				return addresses
			}
		}
		if x.Lenient && s.object != nil {
			return x.undeclared(s, b.Service.Port)
		}
	}
	return nil
}

// SetService adds a Service, or replaces the one of the same namespace and name.
func (x *Index) SetService(s *Service) { x.setService(objectName{s.Namespace, s.Name}, s) }

// DeleteService removes a Service, if it is present.
func (x *Index) DeleteService(namespace, name string) { x.setService(objectName{namespace, name}, nil) }

// SetSlice adds a slice, or replaces the one of the same namespace and name.
func (x *Index) SetSlice(s *Slice) { x.setSlice(objectName{s.Namespace, s.Name}, s) }

// DeleteSlice removes a slice, if it is present.
func (x *Index) DeleteSlice(namespace, name string) { x.setSlice(objectName{namespace, name}, nil) }

func (x *Index) setService(name objectName, object *Service) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.service(name).object = object
	x.resolve(name)
}

func (x *Index) setSlice(name objectName, slice *Slice) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if old := x.slices[name]; old != nil {
		owner := objectName{old.Namespace, old.Service}
		s := x.service(owner)
		s.slices = slices.DeleteFunc(s.slices, func(other *Slice) bool { return other == old })
		delete(x.slices, name)
		if slice == nil || slice.Service != old.Service {
			x.resolve(owner)
		}
	}
	if slice != nil {
		owner := objectName{slice.Namespace, slice.Service}
		s := x.service(owner)
		s.slices = append(s.slices, slice)
		x.slices[name] = slice
		x.resolve(owner)
	}
}

// service returns the record of a Service, and creates it if necessary.
func (x *Index) service(name objectName) *service {
	if x.services == nil {
		x.services, x.slices = make(map[objectName]*service), make(map[objectName]*Slice)
	}
	if x.services[name] == nil {
		x.services[name] = new(service)
	}
	return x.services[name]
}

// resolve recomputes the addresses of a Service, or drops its record if it is empty.
func (x *Index) resolve(name objectName) {
	s := x.services[name]
	if s.object == nil {
		s.addresses = nil
		if len(s.slices) == 0 {
			delete(x.services, name)
		}
		return
	}
	s.addresses = make([][]string, len(s.object.Info.Ports))
	for i, port := range s.object.Info.Ports {
		var target ingress.ServicePort
		if x.Lenient {
			target = s.object.target(i)
		}
		if s.object.ExternalName == "" {
			s.addresses[i] = s.pods(port.Name, x.Lenient && port.Name == "", target.Number)
		} else {
			s.addresses[i] = x.external(s.object.ExternalName, cmp.Or(target.Number, port.Number))
		}
	}
}

// pods returns the best addresses that the slices have for the named port, or for any.
// A slice without it has the port fallback, unless that is 0.
func (s *service) pods(portName string, anyName bool, fallback int) []string {
	var ready, terminating families
	for _, slice := range s.slices {
		number := fallback
		if i := slices.IndexFunc(slice.Ports, func(p ingress.ServicePort) bool { return anyName || p.Name == portName }); i >= 0 {
			number = slice.Ports[i].Number
		}
		if number != 0 {
			ready.add(slice.Ready, number, s.object.IPv6)
			terminating.add(slice.Terminating, number, s.object.IPv6)
		}
	}
	for _, list := range [][]string{ready.primary, ready.secondary, terminating.primary, terminating.secondary} {
		if len(list) > 0 {
			// An endpoint that moves between slices is briefly in both.
			slices.Sort(list)
			return slices.Clip(slices.Compact(list))
		}
	}
	return nil
}

// families holds addresses by IP family.
type families struct{ primary, secondary []string }

func (f *families) add(addrs []netip.Addr, port int, primaryIs6 bool) {
	for _, addr := range addrs {
		address := netip.AddrPortFrom(addr, uint16(port)).String()
		if addr.Is6() == primaryIs6 {
			f.primary = append(f.primary, address)
		} else {
			f.secondary = append(f.secondary, address)
		}
	}
}
