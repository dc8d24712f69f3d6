// Tests of the functions that users copy from example_istio_test.go.

package k8sdiff_test

import (
	"fmt"
	"strings"
	"testing"

	meshconfig "istio.io/api/mesh/v1alpha1"
	networking "istio.io/api/networking/v1"
	"istio.io/istio/pkg/util/protomarshal"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/readdress/readdress/visibility"
)

func TestResolverOfAMesh(t *testing.T) {
	const hidesLab = `{applyToSidecars: true, policies: [{visibility: NONE, matchingRules: [
  {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: lab}, matchExpressions: [{key: trusted, operator: DoesNotExist}]}}]}]}`
	for _, tt := range []struct {
		mesh       string
		configured bool
		audience   string // of an entry in the namespace lab, among sidecars
	}{
		{"{}", false, "*"},
		{"defaultServiceExportTo: []", false, "*"},
		{"defaultServiceExportTo: [.]", false, "lab"},
		{"serviceEntryVisibility: {}", true, "*"},
		{"{serviceEntryVisibility: {}, defaultServiceExportTo: [.]}", true, "lab"},
		{"serviceEntryVisibility: " + hidesLab, true, "~"},
	} {
		mesh := &meshconfig.MeshConfig{DefaultServiceExportTo: []string{}}
		err := protomarshal.ApplyYAML(tt.mesh, mesh)
		if err != nil {
			t.Fatal(err)
		}
		resolver, err := resolverOf(mesh)
		if err != nil {
			t.Fatal(err)
		}
		ref := visibility.Ref{Namespace: "lab", Name: "db"}
		index, err := visibility.NewIndex(resolver, nil, []visibility.Entry{{Ref: ref}}, &visibility.IndexOptions{DataPlane: visibility.Envoy})
		if err != nil {
			t.Fatal(err)
		}
		audience, _ := index.Audience(ref)
		if audience.String() != tt.audience || resolver.Configured() != tt.configured {
			t.Errorf("%s: visible to %v, configured: %t", tt.mesh, audience, resolver.Configured())
		}
	}
}

func TestResolverOfRefusesAnUnknownLevel(t *testing.T) {
	_, err := resolverOf(&meshconfig.MeshConfig{ServiceEntryVisibility: &meshconfig.ServiceEntryVisibility{DefaultVisibility: 7}})
	if err == nil || !strings.Contains(err.Error(), "unknown level 7") {
		t.Errorf("got %v", err)
	}
}

func TestDiscoveredEntries(t *testing.T) {
	namespaces := map[string]map[string]string{"shop": {"mesh": "a"}, "lab": {"mesh": "b"}}
	var entries []visibility.Entry
	for _, namespace := range []string{"shop", "lab", "bare"} {
		entries = append(entries, visibility.Entry{Namespace: namespace})
	}
	for _, tt := range []struct {
		selectors, want string
		fails           bool
	}{
		{"[]", "shop lab bare", false},
		{"[{}]", "shop lab bare", false},
		{"[{matchLabels: {mesh: a}}]", "shop", false},
		{"[{matchLabels: {mesh: a}}, {matchLabels: {kubernetes.io/metadata.name: bare}}]", "shop bare", false},
		{"[{matchExpressions: [{key: mesh, operator: NotIn, values: [a]}]}]", "lab bare", false},
		{"[{matchLabels: {mesh: a}, matchExpressions: [{key: team, operator: Exists}]}]", "", false},
		{"[{}, {matchExpressions: [{key: mesh, operator: Equals}]}]", "", true},
	} {
		mesh := new(meshconfig.MeshConfig)
		err := protomarshal.ApplyYAML("discoverySelectors: "+tt.selectors, mesh)
		if err != nil {
			t.Fatal(err)
		}
		seen, err := discovered(mesh, namespaces, entries)
		var got []string
		for _, entry := range seen {
			got = append(got, entry.Namespace)
		}
		if strings.Join(got, " ") != tt.want || (err != nil) != tt.fails {
			t.Errorf("%s: got %v, %v", tt.selectors, got, err)
		}
	}
}

func TestEntryOfPrefersTheAddressesOfTheSpec(t *testing.T) {
	se := new(serviceEntry)
	se.Status.Addresses = []*networking.ServiceEntryAddress{{Value: "pending"}, {Value: "240.240.0.7"}, {Value: "2001:2::7"}}
	for _, tt := range []struct {
		spec  []string
		want  string
		fails bool
	}{
		{nil, "[240.240.0.7/32 2001:2::7/128]", false},
		{[]string{"10.0.0.0/8"}, "[10.0.0.0/8]", false},
		{[]string{"10.0.0"}, "[]", true},
	} {
		se.Spec.Addresses = tt.spec
		entry, err := entryOf(se)
		if fmt.Sprint(entry.Addresses) != tt.want || (err != nil) != tt.fails {
			t.Errorf("%q: got %v, %v", tt.spec, entry.Addresses, err)
		}
	}
}

func TestEntryWithoutATimestampIsTheNewest(t *testing.T) {
	planned, _ := entryOf(new(serviceEntry))
	applied, _ := entryOf(&serviceEntry{CreationTimestamp: metav1.Unix(2e9, 0)})
	if planned.Created <= applied.Created {
		t.Errorf("%d is not after %d", planned.Created, applied.Created)
	}
}

func TestWaypointOf(t *testing.T) {
	const name, namespace = "istio.io/use-waypoint", "istio.io/use-waypoint-namespace"
	shared := map[string]string{name: "shared", namespace: "egress"}
	for _, tt := range []struct {
		entry, namespace map[string]string
		want             string
	}{
		{nil, nil, ""},
		{shared, nil, "egress/shared"},
		{nil, shared, "egress/shared"},
		{map[string]string{name: "own"}, shared, "shop/own"},
		{map[string]string{name: "none"}, shared, ""},
	} {
		got, ok := waypointOf(&serviceEntry{Namespace: "shop", Labels: tt.entry}, tt.namespace)
		if ok != (tt.want != "") || ok && got.String() != tt.want {
			t.Errorf("%v in %v: got %v, %t", tt.entry, tt.namespace, got, ok)
		}
	}
}
