package k8sdiff_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"log"
	"maps"
	"math"
	"net/netip"
	"slices"

	meshconfig "istio.io/api/mesh/v1alpha1"
	networking "istio.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/readdress/readdress/visibility"
)

// A serviceEntry has the fields of the ServiceEntry in istio.io/client-go, which can take its place.
type serviceEntry struct {
	metav1.ObjectMeta
	Spec   networking.ServiceEntry
	Status networking.ServiceEntryStatus
}

// resolverOf compiles a mesh's settings. After an error, keep the last good Resolver.
func resolverOf(mesh *meshconfig.MeshConfig) (*visibility.Resolver, error) {
	// The export default hides services whether or not visibility is configured.
	exportTo := mesh.GetDefaultServiceExportTo()
	if len(exportTo) == 0 {
		exportTo = nil // an empty list would mean nobody
	}
	settings := mesh.GetServiceEntryVisibility()
	if settings == nil {
		return visibility.Off(exportTo...), nil
	}
	// Unlike copying fields, the way through JSON fails for a matcher that a later Istio adds.
	data, err := json.Marshal(settings)
	if err != nil {
		return nil, err
	}
	config, err := visibility.ParseConfig(data)
	if err != nil {
		return nil, err
	}
	config.DefaultExportTo = exportTo
	return visibility.Compile(config)
}

// discovered returns the entries that istiod sees: those whose namespace matches one of the mesh's
// discoverySelectors, or all if it has none. Call it again when the mesh or a namespace's labels change.
func discovered(mesh *meshconfig.MeshConfig, namespaces map[string]map[string]string, entries []visibility.Entry) ([]visibility.Entry, error) {
	var selectors []*visibility.Selector
	for i, from := range mesh.GetDiscoverySelectors() {
		to := visibility.LabelSelector{MatchLabels: from.GetMatchLabels()}
		for _, e := range from.GetMatchExpressions() {
			requirement := visibility.Requirement{Key: e.GetKey(), Operator: visibility.Operator(e.GetOperator()), Values: e.GetValues()}
			to.MatchExpressions = append(to.MatchExpressions, requirement)
		}
		selector, err := visibility.CompileSelector(&to)
		if err != nil {
			return nil, fmt.Errorf("discoverySelectors[%d]: %w", i, err)
		}
		selectors = append(selectors, selector)
	}
	if len(selectors) == 0 {
		return entries, nil
	}
	var seen []visibility.Entry
	for _, entry := range entries {
		labels := map[string]string{"kubernetes.io/metadata.name": entry.Namespace} // Kubernetes adds this label
		maps.Copy(labels, namespaces[entry.Namespace])
		if slices.ContainsFunc(selectors, func(s *visibility.Selector) bool { return s.Matches(labels) }) {
			seen = append(seen, entry)
		}
	}
	return seen, nil
}

// entryOf converts a ServiceEntry.
func entryOf(se *serviceEntry) (visibility.Entry, error) {
	entry := visibility.Entry{
		Kind: visibility.ServiceEntry, Namespace: se.Namespace, Name: se.Name,
		Hosts:    se.Spec.Hosts,
		ExportTo: se.Spec.ExportTo,
		Created:  se.CreationTimestamp.Unix(),
	}
	if se.CreationTimestamp.IsZero() {
		entry.Created = math.MaxInt64 // it is yet to be applied, and so the newest
	}
	for _, text := range se.Spec.Addresses {
		address, err := visibility.ParseAddress(text)
		if err != nil {
			return visibility.Entry{}, fmt.Errorf("%v: spec.addresses: %w", entry.Ref, err)
		}
		entry.Addresses = append(entry.Addresses, address)
	}
	if len(entry.Addresses) > 0 {
		return entry, nil
	}
	for _, allocated := range se.Status.Addresses {
		address, err := visibility.ParseAddress(allocated.GetValue())
		if err == nil && address.IsSingleIP() { // istiod skips any other
			entry.Addresses = append(entry.Addresses, address)
		}
	}
	return entry, nil
}

// waypointOf returns the waypoint that the labels of an entry name, or else those of its
// namespace. It does not read the labels for a canary waypoint.
func waypointOf(se *serviceEntry, namespaceLabels map[string]string) (_ visibility.Waypoint, ok bool) {
	for _, labels := range []map[string]string{se.Labels, namespaceLabels} {
		name, found := labels["istio.io/use-waypoint"]
		if found {
			namespace := cmp.Or(labels["istio.io/use-waypoint-namespace"], se.Namespace)
			return visibility.Waypoint{Namespace: namespace, Name: name}, name != "none"
		}
	}
	return visibility.Waypoint{}, false
}

// From the types of istio.io/api to an Index. Copy the four functions above.
func Example_fromIstioTypes() {
	mesh := &meshconfig.MeshConfig{
		ServiceEntryVisibility: &meshconfig.ServiceEntryVisibility{DefaultVisibility: meshconfig.ServiceEntryVisibility_NAMESPACE},
		DefaultServiceExportTo: []string{".", "billing"},
		DiscoverySelectors:     []*meshconfig.LabelSelector{{MatchLabels: map[string]string{"mesh": "on"}}},
	}
	namespaces := map[string]map[string]string{ // the labels of each
		"shop": {"mesh": "on", "istio.io/use-waypoint": "egress"}, "billing": {"mesh": "on"}, "lab": {"mesh": "on"},
	}
	rates := &serviceEntry{
		Namespace: "shop", Name: "rates",
		Spec:   networking.ServiceEntry{Hosts: []string{"rates.example"}, Resolution: networking.ServiceEntry_DNS},
		Status: networking.ServiceEntryStatus{Addresses: []*networking.ServiceEntryAddress{{Host: "rates.example", Value: "240.240.0.7"}}},
	}

	resolver, err := resolverOf(mesh)
	if err != nil {
		log.Fatal(err)
	}
	entry, err := entryOf(rates)
	if err != nil {
		log.Fatal(err) // a controller would report it, and go on with the other entries
	}
	entries, err := discovered(mesh, namespaces, []visibility.Entry{entry})
	if err != nil {
		log.Fatal(err) // a controller would keep the last good selectors, as istiod does
	}

	// ztunnel obeys the visibility, and sidecars obey exportTo.
	ztunnel, err := visibility.NewIndex(resolver, namespaces, entries, &visibility.IndexOptions{DataPlane: visibility.Ambient})
	if err != nil {
		log.Print(err) // the index has all valid entries
	}
	sidecars, err := visibility.NewIndex(resolver, namespaces, entries, &visibility.IndexOptions{DataPlane: visibility.Envoy})
	if err != nil {
		log.Print(err)
	}
	address := netip.MustParseAddr("240.240.0.7")
	for _, client := range []string{"shop", "billing", "lab"} {
		_, byZtunnel := ztunnel.LookupAddr(address, client)
		_, bySidecar := sidecars.LookupAddr(address, client)
		fmt.Printf("%s: ztunnel %t, sidecar %t\n", client, byZtunnel, bySidecar)
	}

	waypoint, ok := waypointOf(rates, namespaces[rates.Namespace])
	if ok {
		fmt.Println(waypoint, ztunnel.BindWaypoint(entry.Ref, waypoint.Namespace))
	}
	// Output:
	// shop: ztunnel true, sidecar true
	// billing: ztunnel false, sidecar true
	// lab: ztunnel false, sidecar false
	// shop/egress <nil>
}
