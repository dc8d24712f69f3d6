package convert

// The Services that the new proxy may not reach as the old one did. A comparison cannot find them,
// because the output has no Services.

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// checkBackends warns of those that the target refuses, and remarks on the others.
func (c *conversion) checkBackends() {
	if c.form == "bfe-data" {
		return
	}
	refuses := c.opts.target().refuses
	c.refused = make(map[*engine.Site]bool)
	protocols := make(firstProtocols)
	var external, unlisted []string
	for _, s := range c.diff.A.Sites {
		for _, b := range forwardedTo(s.Entry) {
			service := c.service(b.Service)
			if refuses != nil {
				c.reportRefusal(s, refuses(&b, backendService{service, protocols.of(c.serviceObject(b.Service))}))
				continue
			}
			if !service.External {
				continue
			}
			name := b.Service.Namespace + "/" + b.Service.Name
			external = append(external, name)
			if _, isListed := portOf(b.Service, service); !isListed {
				unlisted = append(unlisted, fmt.Sprintf("port %d to %s", b.Service.Port, name))
			}
		}
	}
	c.remarkSome("many proxies do not follow an ExternalName Service: check that the new one reaches ", external)
	c.remarkSome("unlike ingress-nginx, the new proxy may answer 500 for a port that an ExternalName Service does not list: add ", unlisted)
	c.remarkHTTP2()
}

func (c *conversion) remarkSome(text string, names []string) {
	const most = 3
	if len(names) > 0 {
		c.result.remark(text + listSome(names, most))
	}
}

// reportRefusal reports why the implementation would not serve a route, unless the reason is empty.
func (c *conversion) reportRefusal(s *engine.Site, reason string) {
	switch {
	case reason == "":
	case c.opts.Target == "": // only the name of the class suggests it
		c.result.remark(reason)
	default:
		c.warn(CodeTarget, s.Entry.Source, "%s", reason)
		c.refused[s] = true
	}
}

// forwardedTo returns the backends of e that get requests.
func forwardedTo(e *ingress.Entry) []ingress.Backend {
	if alwaysRedirects(e) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(e.Backends), func(b ingress.Backend) bool { return b.Invalid || b.Weight == 0 })
}

// service returns a Service of the output, or else of the source, or else the zero value.
func (c *conversion) service(s ingress.Service) ingress.ServiceInfo {
	info, ok := c.edited.LenientService(s.Namespace, s.Name)
	if !ok {
		info, _ = c.set.LenientService(s.Namespace, s.Name)
	}
	return info
}

// A backendService is what a target can refuse about a Service.
type backendService struct {
	ingress.ServiceInfo                // which lists only the TCP ports
	firstProtocols      map[int]string // for each number, the protocol of the first port that has it
}

// serviceObject returns the manifest behind [conversion.service], or nil.
func (c *conversion) serviceObject(s ingress.Service) *manifests.Object {
	ref := ingress.ObjectRef{Kind: "Service", Namespace: s.Namespace, Name: s.Name}
	return cmp.Or(c.edited.Find(ref), c.set.Find(ref))
}

// firstProtocols keeps that field of each backendService, since many routes can share a Service.
type firstProtocols map[*manifests.Object]map[int]string

func (known firstProtocols) of(object *manifests.Object) map[int]string {
	protocols, isKnown := known[object]
	if isKnown || object == nil {
		return protocols
	}
	var fields struct {
		Spec struct {
			Ports []struct {
				Port     int
				Protocol string
			}
		}
	}
	_ = object.Decode(&fields) // the Set reports a Service that does not decode
	protocols = make(map[int]string)
	for _, p := range slices.Backward(fields.Spec.Ports) {
		protocols[p.Port] = p.Protocol
	}
	known[object] = protocols
	return protocols
}

// portOf returns the port that a backend names. If the Service does not list that, it has only what the backend says.
func portOf(s ingress.Service, service ingress.ServiceInfo) (port ingress.ServicePort, isListed bool) {
	i := slices.IndexFunc(service.Ports, func(p ingress.ServicePort) bool { return p.Number == s.Port })
	if i < 0 {
		return ingress.ServicePort{Name: s.PortName, Number: s.Port}, false
	}
	return service.Ports[i], true
}
