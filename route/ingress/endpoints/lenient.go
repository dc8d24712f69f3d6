package endpoints

// The ways in which ingress-nginx finds a port that Kubernetes would not.

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/route/ingress"
)

// LenientInfo returns Info with the further ports that a lenient [Index] accepts: the
// target ports, or any for an ExternalName.
func (s *Service) LenientInfo() ingress.ServiceInfo {
	info := s.Info
	info.Ports, info.External = slices.Clip(info.Ports), s.ExternalName != ""
	if info.External {
		return info
	}
	for i, port := range s.Info.Ports {
		if target := s.target(i); target.Number == 0 && target.Name != port.Name {
			port.Name = target.Name
			info.Ports = append(info.Ports, port)
		} else if target.Number != 0 && target.Number != port.Number {
			info.Ports = append(info.Ports, ingress.ServicePort{Number: target.Number})
		}
	}
	return info
}

// target returns the target of port i, which by default is the port itself.
func (s *Service) target(i int) ingress.ServicePort {
	if i < len(s.Targets) && s.Targets[i] != (ingress.ServicePort{}) {
		return s.Targets[i]
	}
	return s.Info.Ports[i]
}

// undeclared returns the addresses for a port that is not among those of the Service.
func (x *Index) undeclared(s *service, port int) []string {
	if s.object.ExternalName != "" {
		return x.external(s.object.ExternalName, port)
	}
	for i, addresses := range s.addresses {
		if port != 0 && s.object.target(i).Number == port {
			return addresses
		}
	}
	return nil
}

// external returns the address of an ExternalName, if x follows it.
func (x *Index) external(name string, port int) []string {
	host := strings.TrimSuffix(name, ".")
	addr, _ := netip.ParseAddr(host) // most are names
	if !x.ExternalNames || x.Lenient && (host == "localhost" || addr.IsLoopback()) {
		return nil
	}
	return []string{name + ":" + strconv.Itoa(port)}
}
