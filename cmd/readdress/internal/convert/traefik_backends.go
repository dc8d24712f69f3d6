package convert

// The Services to which Traefik's provider for the Gateway API does not forward.

import (
	"fmt"
	"strings"

	"github.com/readdress/readdress/route/ingress"
)

// traefikRefuses says why Traefik would answer 500 for a backend, and what to do, or returns "".
func traefikRefuses(b *ingress.Backend, service backendService) string {
	name := b.Service.Namespace + "/" + b.Service.Name
	if service.External {
		return fmt.Sprintf("Traefik answers 500 for Service %s, because it is an ExternalName: "+
			"route to the Service that it stands for, or replace it with a Service that has an EndpointSlice", name)
	}
	port, isListed := portOf(b.Service, service.ServiceInfo)
	if protocol := service.firstProtocols[port.Number]; protocol == "UDP" || protocol == "SCTP" {
		outcome := "answers 500"
		if b.Scheme == "https" { // with a BackendTLSPolicy for the whole Service, it connects to the first port's targetPort
			outcome = "can answer 500 or 502"
		}
		return fmt.Sprintf("Traefik %s for port %d of Service %s, because the first port with that number is for %s: "+
			"list the TCP port first in spec.ports", outcome, port.Number, name, protocol)
	}
	if b.Scheme == "https" { // the writer asks for a BackendTLSPolicy, which Traefik prefers to all that follows
		return ""
	}
	reason := whyNotPlain(port)
	if reason == "" {
		return ""
	}
	remedy := "set appProtocol: http on that port"
	if expectsHTTP2(b) {
		remedy = "set appProtocol: " + h2c + " on that port"
	}
	if !isListed {
		remedy += " unless it has that, and include the Service in the files"
	}
	return fmt.Sprintf("Traefik answers 500 for port %d of Service %s, because %s: %s", port.Number, name, reason, remedy)
}

// whyNotPlain says why Traefik would not forward to a port without TLS, or returns "".
func whyNotPlain(port ingress.ServicePort) string {
	const usesTLS = "the backend is plain, and Traefik uses TLS for "
	switch strings.ToLower(port.AppProtocol) {
	case "":
	case "http", h2c, "kubernetes.io/ws":
		return ""
	case "https", "kubernetes.io/wss":
		return usesTLS + "the appProtocol " + port.AppProtocol
	default:
		return fmt.Sprintf("it does not know the appProtocol %.64q", port.AppProtocol)
	}
	switch {
	case port.Number == ports["https"]:
		return usesTLS + "that number"
	case strings.HasPrefix(port.Name, "https"):
		return usesTLS + "a port whose name begins with https"
	}
	return ""
}
