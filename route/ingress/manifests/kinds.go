package manifests

// The kinds that this module reads.

import (
	"slices"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/endpoints"
	"github.com/readdress/readdress/route/ingress/gateway"
)

type kind struct {
	groups   []string   // besides "", which stands for an absent apiVersion too
	newValue func() any // what a Set decodes it into; nil if others decode its JSON
}

var (
	gatewayGroups = []string{"gateway.networking.k8s.io"}
	traefikGroups = []string{"traefik.io", "traefik.containo.us"}
)

var kinds = map[string]kind{
	"Ingress":        {[]string{"networking.k8s.io", "extensions"}, newValue[ingress.Ingress]},
	"IngressClass":   {[]string{"networking.k8s.io"}, newValue[ingressClass]},
	"Gateway":        {gatewayGroups, newValue[gateway.Gateway]},
	"GatewayClass":   {groups: gatewayGroups},
	"HTTPRoute":      {gatewayGroups, newValue[gateway.HTTPRoute]},
	"ReferenceGrant": {gatewayGroups, newValue[referenceGrant]},
	"HTTPProxy":      {[]string{"projectcontour.io"}, newValue[contour.HTTPProxy]},
	"Middleware":     {groups: traefikGroups},
	"TraefikService": {groups: traefikGroups},
	"TLSOption":      {groups: traefikGroups},
	"Service":        {newValue: newValue[endpoints.Service]},
	"ConfigMap":      {},
	"Namespace":      {},
	"ServiceEntry":   {groups: []string{"networking.istio.io"}},

	"BackendTLSPolicy": {groups: gatewayGroups},
}

func newValue[T any]() any { return new(T) }

// isKnown reports whether ref is of one of the kinds, and not of a namesake in
// another API, such as the Service of Knative.
func isKnown(ref ingress.ObjectRef) bool {
	k, ok := kinds[ref.Kind]
	return ok && (ref.Group == "" || slices.Contains(k.groups, ref.Group))
}

// identity returns ref in a form that is equal for all groups of a known kind.
func identity(ref ingress.ObjectRef) ingress.ObjectRef {
	if isKnown(ref) {
		ref.Group = ""
	}
	return ref
}

type ingressClass struct {
	Metadata struct{ CreationTimestamp string }
	Spec     struct{ Controller string }
}

type referenceGrant struct {
	Spec struct{ From, To []ingress.ObjectRef }
}
