package convert

// This file allows for the Service ports that ask a Gateway for HTTP/2.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
)

// h2c is the appProtocol of such a port.
const h2c = "kubernetes.io/h2c"

// leaveProtocolsToPorts clears the protocol of the backends of e that have such a port. The Service
// stays in the cluster, so any HTTPRoute to that port gets HTTP/2, and there is nothing to write or compare.
func (c *conversion) leaveProtocolsToPorts(e *ingress.Entry) {
	for _, b := range forwardedTo(e) {
		switch {
		case !c.asksForHTTP2(b.Service):
		case expectsHTTP2(&b):
			c.result.Features = append(c.result.Features, "HTTPRouteBackendProtocolH2C")
		default:
			c.newlyHTTP2 = append(c.newlyHTTP2, fmt.Sprintf("port %d of %s/%s", b.Service.Port, b.Service.Namespace, b.Service.Name))
		}
	}
	e.Backends, e.Mirrors = slices.Clone(e.Backends), slices.Clone(e.Mirrors)
	for i := range e.Backends {
		c.leaveProtocolToPort(&e.Backends[i])
	}
	for i := range e.Mirrors {
		c.leaveProtocolToPort(&e.Mirrors[i].Backend)
	}
}

func (c *conversion) leaveProtocolToPort(b *ingress.Backend) {
	// If the output has the Service, its routes show their protocol, which has to be compared.
	_, isInOutput := c.edited.LenientService(b.Service.Namespace, b.Service.Name)
	if !isInOutput && c.asksForHTTP2(b.Service) {
		b.Protocol = ""
	}
}

func (c *conversion) asksForHTTP2(s ingress.Service) bool {
	port, _ := portOf(s, c.service(s))
	return strings.EqualFold(port.AppProtocol, h2c)
}

func expectsHTTP2(b *ingress.Backend) bool {
	return b.Protocol == ingress.HTTP2 || b.Protocol == ingress.GRPC
}

// remarkHTTP2 names the ports that got HTTP/1 from the old controller. They are only worth a remark,
// because their Services say that they understand HTTP/2.
func (c *conversion) remarkHTTP2() {
	const text = "unlike the source, the Gateway will use HTTP/2 for a port with the appProtocol " + h2c
	c.remarkSome(text+": if the backend needs HTTP/1, remove that from ", c.newlyHTTP2)
}
