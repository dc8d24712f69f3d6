package lint

// This file finds the ports of Services that lead to different ports of their pods.

import (
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/endpoints"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// targetPorts has the targetPort of each port of a Service. Its keys have no PortName.
type targetPorts map[ingress.Service]targetPort

// A targetPort has a name or a number.
type targetPort struct {
	name     string
	number   int
	external bool // it belongs to an ExternalName, and so may be a port of another Service
}

func targetPortsOf(set *manifests.Set) targetPorts {
	all := make(targetPorts)
	for _, o := range set.OfKind("", "Service") {
		var service endpoints.Service
		if o.Decode(&service) != nil {
			continue // the Set has reported it
		}
		for i, port := range service.Info.Ports {
			target := targetPort{external: service.ExternalName != ""}
			if service.Targets != nil {
				target.name, target.number = service.Targets[i].Name, service.Targets[i].Number
			}
			if target.name == "" && target.number == 0 {
				target.number = port.Number
			}
			all[ingress.Service{Namespace: o.Ref.Namespace, Name: o.Ref.Name, Port: port.Number}] = target
		}
	}
	return all
}

// apart reports whether the Services show that a and b have different target ports. Only the pods
// know whether a name stands for a certain number.
func (all targetPorts) apart(a, b ingress.Service) bool {
	a.PortName, b.PortName = "", ""
	x, knowsA := all[a]
	y, knowsB := all[b]
	sameService := a.Namespace == b.Namespace && a.Name == b.Name
	switch {
	case !knowsA || !knowsB, (x.external || y.external) && !sameService:
		return false
	case x.name != "" && y.name != "":
		return x.name != y.name
	}
	return x.name == "" && y.name == "" && x.number != y.number
}
