package gateway

// The Gateway object and its JSON.

import (
	"encoding/json"
	"fmt"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

const gatewayKind = "Gateway"

// A Gateway is a gateway.networking.k8s.io Gateway. Decode and encode it with
// encoding/json.
type Gateway struct {
	Namespace, Name string // an absent namespace is "default"
	ClassName       string
	Listeners       []Listener
	Unread          []string // names of further fields of spec, such as addresses

	clientTLS, backendTLS string            // spec.tls.frontend and spec.tls.backend, as JSON
	filters               map[string]string // of the listeners that have any, by name, as JSON
}

// A Listener accepts the requests for a port, a protocol and a set of hosts.
type Listener struct {
	Name          string        `json:"name"`
	Hostname      string        `json:"hostname,omitempty" read:"nonzero"` // empty for all hosts
	Port          int           `json:"port"`
	Protocol      string        `json:"protocol"` // only HTTP and HTTPS take HTTPRoutes
	TLS           *ListenerTLS  `json:"tls,omitempty"`
	AllowedRoutes AllowedRoutes `json:"allowedRoutes,omitzero"`
}

// ListenerTLS configures TLS on a listener.
type ListenerTLS struct {
	Mode            string            `json:"mode,omitempty"` // Terminate (the default) or Passthrough
	CertificateRefs []SecretRef       `json:"certificateRefs,omitempty"`
	Options         map[string]string `json:"options,omitempty"`
}

// A SecretRef names the object that holds a certificate and its key.
type SecretRef struct {
	Group     string `json:"group,omitempty"`
	Kind      string `json:"kind,omitempty"`      // the default is Secret
	Namespace string `json:"namespace,omitempty"` // the default is the Gateway's
	Name      string `json:"name"`
}

// AllowedRoutes says which routes may attach to a listener. The zero value allows
// those in the Gateway's namespace.
type AllowedRoutes struct {
	Namespaces RouteNamespaces `json:"namespaces,omitzero"`
	Kinds      []RouteKind     `json:"kinds,omitempty"` // empty for all that suit the protocol
}

// RouteNamespaces selects the namespaces whose routes may attach.
type RouteNamespaces struct {
	From     string         `json:"from,omitempty"` // Same (the default), All or Selector
	Selector *LabelSelector `json:"selector,omitempty"`
}

// A RouteKind is a kind of route, such as HTTPRoute.
type RouteKind struct {
	Group *string `json:"group,omitempty"` // nil for gateway.networking.k8s.io
	Kind  string  `json:"kind"`
}

// A LabelSelector selects the objects that meet all of its requirements.
type LabelSelector struct {
	MatchLabels      map[string]string  `json:"matchLabels,omitempty"`
	MatchExpressions []LabelRequirement `json:"matchExpressions,omitempty"`
}

// A LabelRequirement tests one label.
type LabelRequirement struct {
	Key      string   `json:"key"`
	Operator string   `json:"operator"` // In, NotIn, Exists or DoesNotExist
	Values   []string `json:"values,omitempty"`
}

type gatewayJSON struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Metadata   struct {
		Namespace string `json:"namespace,omitempty"`
		Name      string `json:"name"`
	} `json:"metadata"`
	Spec struct {
		ClassName string     `json:"gatewayClassName"`
		Listeners []Listener `json:"listeners"`
		TLS       struct{}   `json:"tls,omitzero"` // makes Unread name each of its fields
		Unread    []string   `json:"-"`
	} `json:"spec"`
}

// UnmarshalJSON decodes a manifest of v1 or v1beta1. On an error g is unchanged.
func (g *Gateway) UnmarshalJSON(data []byte) error {
	var m gatewayJSON
	if err := jsonread.Unmarshal(data, &m); err != nil {
		return fmt.Errorf("gateway: %w", err)
	}
	if m.Kind != "" && m.Kind != gatewayKind {
		return fmt.Errorf("gateway: kind is %.64q: only a Gateway can be decoded into one", m.Kind)
	}
	tls := specOf(data).Get("tls")
	*g = Gateway{
		m.Metadata.Namespace, m.Metadata.Name, m.Spec.ClassName, m.Spec.Listeners, m.Spec.Unread,
		dialect.CanonicalJSON(tls.Get("frontend")), dialect.CanonicalJSON(tls.Get("backend")), listenerFiltersIn(data),
	}
	return nil
}

// MarshalJSON encodes g as a manifest of v1, without the Unread fields.
func (g Gateway) MarshalJSON() ([]byte, error) {
	m := gatewayJSON{APIVersion: apiVersion, Kind: gatewayKind}
	m.Metadata.Namespace, m.Metadata.Name = g.Namespace, g.Name
	m.Spec.ClassName, m.Spec.Listeners = g.ClassName, g.Listeners
	return json.Marshal(m)
}
