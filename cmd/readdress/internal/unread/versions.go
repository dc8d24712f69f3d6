package unread

// This file tells the API versions that a cluster may not serve. The loader reads all of them alike.

import (
	"path"
	"slices"
)

// usualVersions has the versions in which every cluster that knows a kind serves it. That is v1 for
// the other kinds that the loader reads.
var usualVersions = map[string][]string{
	"Ingress":        {"v1", "v1beta1"}, // package manifests reports the old one, so markRejected judges it
	"Gateway":        {"v1", "v1beta1"},
	"GatewayClass":   {"v1", "v1beta1"},
	"HTTPRoute":      {"v1", "v1beta1"},
	"ReferenceGrant": {"v1beta1"},
	"Middleware":     {"v1alpha1"},
	"TraefikService": {"v1alpha1"},
	"TLSOption":      {"v1alpha1"},
	"ServiceEntry":   {"v1", "v1beta1", "v1alpha3"},
}

// unusualVersion returns the apiVersion of o if the loader reads its kind, and a cluster may not serve
// that version. Otherwise it returns "".
func (o *object) unusualVersion() string {
	if !o.isRead() {
		return ""
	}
	var v struct{ APIVersion string }
	_ = o.Decode(&v) // an item of a typed list has none
	usual, isListed := usualVersions[o.Ref.Kind]
	if !isListed {
		usual = []string{"v1"}
	}
	if slices.Contains(usual, path.Base(v.APIVersion)) {
		return ""
	}
	return v.APIVersion
}
