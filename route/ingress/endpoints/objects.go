package endpoints

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/route/ingress"
)

// A Service holds the routing fields of a v1 Service. Decode it with encoding/json.
type Service struct {
	Namespace, Name string
	// Info is the result for [ingress.Cluster].Service. It lists only TCP ports.
	Info ingress.ServiceInfo
	// ExternalName is set if the Service is of that type.
	ExternalName string
	// IPv6 reports whether the Service's primary IP family is IPv6.
	IPv6 bool
	// Targets has the targetPort of each of Info.Ports, as a name or as a number. It is
	// nil if none has one.
	Targets []ingress.ServicePort
}

// A Slice holds the routing fields of a discovery.k8s.io/v1 EndpointSlice. Decode
// it with encoding/json.
type Slice struct {
	Namespace, Name string
	Service         string // the label kubernetes.io/service-name
	// Ports has the target ports, each under the name of the Service's port. That
	// is how Kubernetes resolves a named target port, which can differ among pods.
	Ports []ingress.ServicePort
	// Ready lists the ready endpoints, and Terminating those that are shutting
	// down but still serve.
	Ready, Terminating []netip.Addr
}

type metadataJSON struct {
	Namespace, Name     string
	Labels, Annotations map[string]string
}

type portJSON struct {
	Name, Protocol, AppProtocol string
	Port                        int
	TargetPort                  jsonread.Value
}

// isTCP also accepts a protocol that Kubernetes does not have, which is a placeholder in a source.
func (p portJSON) isTCP() bool {
	return p.Protocol != "UDP" && p.Protocol != "SCTP" && 0 < p.Port && p.Port <= 65535
}

func targetPorts(all []portJSON) (targets []ingress.ServicePort) {
	if !slices.ContainsFunc(all, func(p portJSON) bool { return p.TargetPort.Exists() }) {
		return nil
	}
	for _, p := range all {
		if n, _ := strconv.ParseUint(p.TargetPort.Raw, 10, 16); p.isTCP() { // n is 0 for a name
			targets = append(targets, ingress.ServicePort{Name: strings.Clone(p.TargetPort.Text()), Number: int(n)})
		}
	}
	return targets
}

func tcpPorts(all []portJSON) (ports []ingress.ServicePort) {
	for _, p := range all {
		if p.isTCP() {
			ports = append(ports, ingress.ServicePort{Name: p.Name, Number: p.Port, AppProtocol: p.AppProtocol})
		}
	}
	return ports
}

// UnmarshalJSON decodes a manifest. An absent namespace is "default". On an error
// s is unchanged.
func (s *Service) UnmarshalJSON(data []byte) error {
	var m struct {
		Metadata metadataJSON
		Spec     struct {
			Type, ExternalName string
			IPFamilies         jsonread.Value // text in a source that is not rendered
			Ports              []portJSON
		}
	}
	if err := jsonread.Unmarshal(data, &m); err != nil {
		return fmt.Errorf("endpoints: %w", err)
	}
	families := m.Spec.IPFamilies.Items()
	*s = Service{
		Namespace: cmp.Or(m.Metadata.Namespace, "default"),
		Name:      m.Metadata.Name,
		Info:      ingress.ServiceInfo{Ports: tcpPorts(m.Spec.Ports), Annotations: m.Metadata.Annotations},
		IPv6:      len(families) > 0 && families[0].Text() == "IPv6",
		Targets:   targetPorts(m.Spec.Ports),
	}
	if m.Spec.Type == "ExternalName" {
		s.ExternalName = m.Spec.ExternalName
	}
	return nil
}

// UnmarshalJSON decodes a manifest. An absent namespace is "default". Like
// kube-proxy, it uses the first address of each endpoint, and ignores slices of
// type FQDN and addresses that are invalid. On an error s is unchanged.
func (s *Slice) UnmarshalJSON(data []byte) error {
	var m struct {
		Metadata    metadataJSON
		AddressType string
		Ports       []portJSON
		Endpoints   []struct {
			Addresses  []string
			Conditions struct {
				Ready, Serving *bool // absent means true
				Terminating    bool
			}
		}
	}
	if err := jsonread.Unmarshal(data, &m); err != nil {
		return fmt.Errorf("endpoints: %w", err)
	}
	*s = Slice{
		Namespace: cmp.Or(m.Metadata.Namespace, "default"),
		Name:      m.Metadata.Name,
		Service:   m.Metadata.Labels["kubernetes.io/service-name"],
		Ports:     tcpPorts(m.Ports),
	}
	// The API server rejects loopback and link-local addresses only in slices of
	// the IP types, and 127.0.0.1 is a valid FQDN.
	if !strings.HasPrefix(m.AddressType, "IPv") {
		return nil
	}
	for _, e := range m.Endpoints {
		addr, err := netip.ParseAddr(cmp.Or(e.Addresses...))
		switch c := e.Conditions; {
		case err != nil:
		case c.Ready == nil || *c.Ready:
			s.Ready = append(s.Ready, addr)
		case c.Terminating && (c.Serving == nil || *c.Serving):
			s.Terminating = append(s.Terminating, addr)
		}
	}
	return nil
}
