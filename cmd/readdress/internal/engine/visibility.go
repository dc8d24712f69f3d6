package engine

// Visibility: may a client in a namespace see what the request is for.

import (
	"errors"
	"math"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/visibility"
)

// A Visibility is the decision about one host.
type Visibility struct {
	Host    string `json:"host"`
	Client  string `json:"client"` // its namespace; "": unknown
	Visible bool   `json:"visible"`
	Entry   string `json:"entry,omitempty"` // what was found, or hidden
	Level   string `json:"level,omitempty"`
	Policy  string `json:"policy,omitempty"` // what decided the level
	Reason  string `json:"reason"`           // visibility.Reason

	IsService bool `json:"isService,omitempty"` // the entry is a Service, which is public whatever the policies say

	DataPlane string `json:"dataPlane,omitempty"` // the kind of proxy assumed: ambient, sidecar or gateway
	// Sidecars are the Sidecar objects among the inputs, which were not taken into account.
	Sidecars []string `json:"sidecars,omitempty"`
}

// A Mesh is a visibility configuration, and the entries it is about.
type Mesh struct {
	Resolver *visibility.Resolver
	Warnings []visibility.Warning // those of the Resolver, and of settings that were not read
	index    *visibility.Index
	plane    string
	sidecars []string
}

var dataPlanes = map[string]visibility.DataPlane{"ambient": visibility.Ambient, "sidecar": visibility.Envoy, "gateway": visibility.Gateway}

// DataPlanes returns the names that [NewMesh] takes for a plane.
func DataPlanes() []string { return []string{"ambient", "sidecar", "gateway"} }

// NewMesh reads a configuration, which is JSON, and the Namespaces, Services and
// ServiceEntries of set. Faults of these are problems of the set.
func NewMesh(config []byte, set *manifests.Set, plane string) (*Mesh, error) {
	parsed, err := visibility.ParseConfig(config)
	if err != nil {
		return nil, err
	}
	exportTo, err := visibility.ParseDefaultExportTo(config)
	if err != nil {
		return nil, err
	}
	m := &Mesh{Resolver: visibility.Off(exportTo...), plane: plane}
	if parsed != nil {
		if m.Resolver, err = visibility.Compile(parsed); err != nil {
			return nil, err
		}
	}
	_, unread, _ := visibility.ParseConfigLenient(config) // it has no others for what ParseConfig accepts
	m.Warnings = append(unread, m.Resolver.Warnings()...)
	namespaces := make(map[string]map[string]string)
	for _, o := range set.OfKind("", "Namespace") {
		namespaces[o.Ref.Name] = o.Labels
	}
	var entries []visibility.Entry
	var objects []*manifests.Object // of the entries
	for _, o := range set.OfKind("", "Service") {
		objects = append(objects, o)
		entries = append(entries, visibility.Entry{
			Kind: visibility.Service, Namespace: o.Ref.Namespace, Name: o.Ref.Name,
			Hosts:     []string{o.Ref.Name + "." + o.Ref.Namespace + ".svc.cluster.local"},
			Addresses: clusterIPs(o),
			ExportTo:  exportList(o),
			Created:   created(set, o),
		})
	}
	for _, o := range set.OfKind("networking.istio.io", "ServiceEntry") {
		if e, ok := m.entry(set, o); ok {
			entries, objects = append(entries, e), append(objects, o)
		}
	}
	for _, o := range set.OfKind("networking.istio.io", "Sidecar") {
		m.sidecars = append(m.sidecars, o.Source().String())
	}
	m.index, err = visibility.NewIndex(m.Resolver, namespaces, entries, &visibility.IndexOptions{DataPlane: dataPlanes[plane]})
	if faults, ok := errors.AsType[visibility.Errors](err); ok {
		for _, f := range faults {
			if i, field := entryPath(f.Path); i < len(objects) && !strings.HasPrefix(field, "exportTo") { // see CheckExportTo
				reportField(set, objects[i], "spec."+field, f.Err)
			}
		}
	}
	return m, nil
}

// clusterIPs returns the addresses of a Service. It skips what is none, such as the None of a
// headless Service, or a placeholder.
func clusterIPs(o *manifests.Object) (addresses []netip.Prefix) {
	var from struct {
		Spec struct {
			ClusterIP  string
			ClusterIPs []string
		}
	}
	_ = o.Decode(&from) // a field of another type stays empty
	for _, text := range append(from.Spec.ClusterIPs, from.Spec.ClusterIP) {
		address, err := visibility.ParseAddress(text)
		if err == nil && address.IsSingleIP() && !slices.Contains(addresses, address) {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// exportAnnotation holds the exportTo of a Service, separated by commas.
const exportAnnotation = "networking.istio.io/exportTo"

// exportList returns the exportTo of a Service.
func exportList(o *manifests.Object) (items []string) {
	if value := o.Annotations[exportAnnotation]; value != "" {
		for item := range strings.SplitSeq(value, ",") {
			items = append(items, strings.TrimSpace(item))
		}
	}
	return items
}

// CheckExportTo adds the invalid exportTo lists in set to its problems. It needs
// no mesh configuration.
func CheckExportTo(set *manifests.Set) {
	faults := func(o *manifests.Object, items ...string) visibility.Errors {
		list, _ := errors.AsType[visibility.Errors](visibility.ValidateExportTo(o.Ref.Namespace, items))
		return list
	}
	for _, o := range set.OfKind("networking.istio.io", "ServiceEntry") {
		var from struct{ Spec struct{ ExportTo []string } }
		if decode(set, o, &from) {
			for _, f := range faults(o, from.Spec.ExportTo...) {
				reportField(set, o, "spec."+f.Path, f.Err)
			}
		}
	}
	for _, o := range set.OfKind("", "Service") {
		for _, item := range exportList(o) { // one by one, since an annotation may combine them freely
			for _, f := range faults(o, item) {
				reportField(set, o, `metadata.annotations["`+exportAnnotation+`"]`, f.Err)
			}
		}
	}
}

// created returns when an object was created. One without a timestamp is yet to
// be applied, so it is newer than all that are in the cluster.
func created(set *manifests.Set, o *manifests.Object) int64 {
	var from struct {
		Metadata struct{ CreationTimestamp string }
	}
	if !decode(set, o, &from) || from.Metadata.CreationTimestamp == "" {
		return math.MaxInt64
	}
	at, err := time.Parse(time.RFC3339, from.Metadata.CreationTimestamp)
	if err != nil {
		reportField(set, o, "metadata.creationTimestamp", errors.New("this is not a time: write one like 2026-01-31T12:00:00Z"))
		return math.MaxInt64
	}
	return at.Unix()
}

// decode decodes o into v, or reports why it cannot.
func decode(set *manifests.Set, o *manifests.Object, v any) bool {
	err, failed := errors.AsType[*manifests.Error](o.Decode(v))
	if failed {
		report(set, o, err.Position, err.Detail)
	}
	return !failed
}

// report adds an error in an object to the problems of set.
func report(set *manifests.Set, o *manifests.Object, at manifests.Position, detail string) {
	problem := ingress.Problem{Severity: ingress.Error, Code: manifests.CodeObject, Source: o.Source(), Detail: detail}
	set.Problems = append(set.Problems, manifests.Problem{Position: at, Problem: problem})
}

func reportField(set *manifests.Set, o *manifests.Object, field string, err error) {
	report(set, o, o.Locate(field), field+": "+err.Error())
}

// entryPath splits a path such as entries[3].hosts[0].
func entryPath(path string) (index int, field string) {
	number, field, _ := strings.Cut(strings.TrimPrefix(path, "entries["), "]")
	index, err := strconv.Atoi(number)
	if err != nil {
		return math.MaxInt, ""
	}
	return index, strings.TrimPrefix(field, ".")
}

func (m *Mesh) entry(set *manifests.Set, o *manifests.Object) (visibility.Entry, bool) {
	var from struct {
		Spec struct {
			Hosts, Addresses, ExportTo []string
		}
	}
	if !decode(set, o, &from) {
		return visibility.Entry{}, false
	}
	e := visibility.Entry{
		Kind: visibility.ServiceEntry, Namespace: o.Ref.Namespace, Name: o.Ref.Name,
		Hosts: from.Spec.Hosts, ExportTo: from.Spec.ExportTo, Created: created(set, o),
	}
	for i, text := range from.Spec.Addresses {
		prefix, err := visibility.ParseAddress(text)
		if err != nil {
			reportField(set, o, "spec.addresses["+strconv.Itoa(i)+"]", err)
			return visibility.Entry{}, false
		}
		e.Addresses = append(e.Addresses, prefix)
	}
	if len(e.Addresses) == 0 {
		e.Addresses = allocatedAddresses(o)
	}
	return e, true
}

// allocatedAddresses returns the addresses that Istio has given a ServiceEntry. Like istiod,
// it skips what it cannot read, because the author of an object does not write its status.
func allocatedAddresses(o *manifests.Object) (addresses []netip.Prefix) {
	var from struct {
		Status struct{ Addresses []struct{ Value string } }
	}
	_ = o.Decode(&from)
	for _, allocated := range from.Status.Addresses {
		address, err := visibility.ParseAddress(allocated.Value)
		if err == nil && address.IsSingleIP() {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// Explain adds to x whether a client may see the host that was asked for and
// the hosts of the backends.
func (m *Mesh) Explain(x *Explanation, host string, addresses []string, client string) {
	seen := make(map[string]bool)
	for _, h := range append([]string{host}, addresses...) {
		if name, _, err := net.SplitHostPort(h); err == nil {
			h = name
		}
		if h == "" || seen[h] {
			continue
		}
		seen[h] = true
		if addr, err := netip.ParseAddr(strings.Trim(h, "[]")); err == nil {
			ref, ok := m.index.LookupAddr(addr, client)
			v := Visibility{Host: h, Client: client, DataPlane: m.plane, Sidecars: m.sidecars, Visible: ok, Reason: string(visibility.Absent)}
			if ok {
				v.Entry, v.Reason = ref.String(), "address"
			}
			x.Visibility = append(x.Visibility, v)
			continue
		}
		e := m.index.Explain(h, client)
		v := Visibility{Host: h, Client: client, DataPlane: m.plane, Sidecars: m.sidecars, Visible: e.Found, Reason: string(e.Reason)}
		if e.Ref != (visibility.Ref{}) {
			v.Entry, v.Level, v.Policy = e.Ref.String(), e.Level.String(), describePolicy(e)
			v.IsService = e.Ref.Kind == visibility.Service
		}
		x.Visibility = append(x.Visibility, v)
	}
}

// describePolicy names what decided the level of an entry.
func describePolicy(e visibility.Explanation) string {
	switch {
	case e.Policy >= 0:
		return "policies[" + strconv.Itoa(e.Policy) + "]"
	case e.Ref.Kind == visibility.Service:
		return "Services are public"
	}
	return "defaultVisibility"
}
