// Package endpoints finds the addresses of the pods behind a backend.
//
// An entry names a port of a Service. A controller puts the cluster's Services and
// EndpointSlices into an [Index] and calls [Index.Lookup] for each request, so that
// pods come and go without any route being rebuilt.
package endpoints

import (
	"net/netip"
	"slices"
	"strconv"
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
// Lookup does not allocate, and the result must not be modified. It can be used as
// sitehttp.Options.Endpoints.
func (x *Index) Lookup(b *ingress.Backend) []string {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if s := x.services[objectName{b.Service.Namespace, b.Service.Name}]; s != nil {
		for i, addresses := range s.addresses {
			if s.object.Info.Ports[i].Number == b.Service.Port {
				return addresses
			}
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
		if s.object.ExternalName == "" {
			s.addresses[i] = s.pods(port.Name)
		} else if x.ExternalNames {
			s.addresses[i] = []string{s.object.ExternalName + ":" + strconv.Itoa(port.Number)}
		}
	}
}

// pods returns the best addresses that the slices have for a port.
func (s *service) pods(portName string) []string {
	var ready, terminating families
	for _, slice := range s.slices {
		for _, port := range slice.Ports {
			if port.Name == portName {
				ready.add(slice.Ready, port.Number, s.object.IPv6)
				terminating.add(slice.Terminating, port.Number, s.object.IPv6)
			}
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
