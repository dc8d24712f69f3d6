package survey

import (
	"maps"
	"slices"
)

var (
	gatewayGroups = []string{"gateway.networking.k8s.io"}
	traefikGroups = []string{"traefik.io", "traefik.containo.us"}
)

// groupsByKind has the kinds that this module reads, each with its current API group first. They
// are all read in the group "" as well, which stands for an absent apiVersion too.
var groupsByKind = map[string][]string{
	"Ingress":          {"networking.k8s.io", "extensions"},
	"IngressClass":     {"networking.k8s.io"},
	"Gateway":          gatewayGroups,
	"GatewayClass":     gatewayGroups,
	"HTTPRoute":        gatewayGroups,
	"ReferenceGrant":   gatewayGroups,
	"BackendTLSPolicy": gatewayGroups,
	"HTTPProxy":        {"projectcontour.io"},
	"Middleware":       traefikGroups,
	"TraefikService":   traefikGroups,
	"TLSOption":        traefikGroups,
	"Service":          {""},
	"ConfigMap":        {""},
	"Namespace":        {""},
	"ServiceEntry":     {"networking.istio.io"},
}

// Kinds returns the kinds that this module reads, in alphabetical order.
func Kinds() []string { return slices.Sorted(maps.Keys(groupsByKind)) }

// IsRead reports whether this module reads a kind, and not only a namesake in another API, such
// as the Service of Knative.
func IsRead(group, kind string) bool {
	groups, ok := groupsByKind[kind]
	return ok && (group == "" || slices.Contains(groups, group))
}

// GroupOf returns the current API group of one of the [Kinds].
func GroupOf(kind string) string { return groupsByKind[kind][0] }

// IsClusterWide reports whether the objects of a kind are known to have no namespace.
func IsClusterWide(kind string) bool {
	return kind == "Namespace" || kind == "IngressClass" || kind == "IngressClassParams" || kind == "GatewayClass"
}
