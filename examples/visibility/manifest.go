package main

// From the objects of a file to a configuration and a registry.

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/visibility"
)

// A manifest is what a file says: how visibility is configured, and for what.
type manifest struct {
	file       string
	isEmpty    bool
	configured manifests.Position // of the configuration, which may be one of nothing; zero: there is none
	config     *visibility.Config
	exportTo   []string // of what has none, if visibility is not configured
	namespaces map[string]map[string]string
	entries    []visibility.Entry
	places     []manifests.Position // of the entries
	sidecars   []*manifests.Object
	skipped    []*manifests.Object
	selective  bool     // the configuration has discoverySelectors
	warnings   []string // about the text of the configuration
}

// read reads a file, or the demonstration.
func read(file string, embedded bool) (*manifest, error) {
	data := demo
	if !embedded {
		var err error
		if data, err = os.ReadFile(file); err != nil {
			return nil, err
		}
	}
	objects, err := manifests.Parse(file, data)
	if err != nil {
		return nil, err
	}
	m := &manifest{file: file, isEmpty: len(objects) == 0, namespaces: make(map[string]map[string]string)}
	for _, o := range objects {
		if err := m.add(o); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// An object has the fields that are read of any kind, besides names and labels.
type object struct {
	APIVersion string
	Metadata   struct {
		CreationTimestamp   string
		Labels, Annotations map[string]any // only checked to be objects
	}
	Data struct{ Mesh *string }
	Mesh any // a text if the object is only the data of a ConfigMap
	Spec struct {
		Hosts, Addresses, ExportTo, ClusterIPs []string
		ClusterIP                              string
	}
}

// kinds are the groups and kinds that say something about visibility.
var kinds = []string{
	"/", "/ConfigMap", "/Namespace", "/Service",
	"/IstioOperator", "install.istio.io/IstioOperator", "operator.istio.io/IstioOperator",
	"/ServiceEntry", "networking.istio.io/ServiceEntry",
	"/Sidecar", "networking.istio.io/Sidecar",
}

func kindOf(o *manifests.Object) string { return o.Ref.Group + "/" + o.Ref.Kind }

// add reads one object, or skips it if it is of none of the kinds.
func (m *manifest) add(o *manifests.Object) error {
	switch {
	case !slices.Contains(kinds, kindOf(o)):
		m.skipped = append(m.skipped, o)
		return nil
	case o.Ref.Kind == "Sidecar":
		m.sidecars = append(m.sidecars, o)
		return nil
	}
	var fields object
	if err := o.Decode(&fields); err != nil {
		return err
	}
	meshText, isText := fields.Mesh.(string)
	switch kind, at := o.Ref.Kind, o.Position(); {
	case kind == "" && fields.APIVersion != "":
		return fmt.Errorf("%v: the object has an apiVersion and no kind: write its kind", at)
	case kind == "ConfigMap", kind == "" && fields.Data.Mesh != nil:
		return m.configureFromText(fields.Data.Mesh, o.Locate("data.mesh"))
	case kind == "" && isText && hasUnreadMesh(o.JSON):
		return m.configureFromText(&meshText, o.Locate("mesh"))
	case kind == "" || kind == "IstioOperator":
		return m.configure(o.JSON, at)
	case o.Ref.Name == "":
		return fmt.Errorf("%v: the %s has no name: write metadata.name", at, kind)
	case kind == "Namespace":
		m.label(o.Ref.Name, o.Labels)
		return nil
	}
	e, err := fields.entry(o.Ref, o.Annotations)
	if err != nil {
		return m.fault(o.Position(), err)
	}
	if e.Kind == visibility.ServiceEntry && len(e.Addresses) == 0 {
		e.Addresses = allocatedAddresses(o)
	}
	m.label(e.Namespace, nil)
	m.entries = append(m.entries, e)
	m.places = append(m.places, o.Position())
	return nil
}

// hasUnreadMesh reports whether an object has settings under mesh, and not just a mesh's name.
func hasUnreadMesh(object []byte) bool {
	_, _, err := visibility.ParseConfigLenient(object)
	fault, ok := errors.AsType[*visibility.Error](err)
	return ok && fault.Path == "mesh"
}

// configureFromText reads data.mesh of a ConfigMap, if it has one.
func (m *manifest) configureFromText(mesh *string, at manifests.Position) error {
	if mesh == nil {
		return nil
	}
	config := json.RawMessage("null")
	documents, err := manifests.Parse("data.mesh", []byte(*mesh))
	if len(documents) > 0 {
		err = documents[0].Decode(&config)
	}
	if err != nil {
		return m.fault(at, err)
	}
	if len(documents) > 1 {
		m.warnings = append(m.warnings, fmt.Sprintf("%v: this second document is ignored, as it is by Istio: "+
			"join the documents, or delete the second if it is not meant to apply", documents[1].Position()))
	}
	if len(documents) > 0 && beginsEmpty(*mesh) {
		m.warnings = append(m.warnings, fmt.Sprintf("%v: these settings are applied here, but Istio stops at the --- before them: "+
			"delete all lines above them, or delete the settings if they are not meant to apply", documents[0].Position()))
	}
	return m.configure(config, at)
}

// beginsEmpty reports whether the first document is empty. Package manifests skips it, but Istio reads no other.
func beginsEmpty(text string) bool {
	var first any
	err := yaml.Unmarshal([]byte(text), &first)
	return err == nil && first == nil
}

// configure reads the one configuration that a file may have.
func (m *manifest) configure(config []byte, at manifests.Position) (err error) {
	if m.configured != (manifests.Position{}) {
		return fmt.Errorf("%v: there is a configuration already, in line %d: keep one", at, m.configured.Line)
	}
	m.configured, m.selective = at, hasField(config, isSelectors)
	if m.config, err = visibility.ParseConfig(config); err != nil {
		return m.fault(at, err)
	}
	if m.exportTo, err = visibility.ParseDefaultExportTo(config); err != nil {
		return m.fault(at, err)
	}
	return nil
}

// A fieldTest reports whether a field of a configuration is the one that is looked for.
type fieldTest func(name string, value any) bool

func isSelectors(name string, value any) bool {
	list, _ := value.([]any)
	return len(list) > 0 && (name == "discoverySelectors" || name == "discovery_selectors")
}

func isVisibility(name string, _ any) bool {
	return slices.Contains([]string{"serviceEntryVisibility", "service_entry_visibility", "defaultServiceExportTo", "default_service_export_to"}, name)
}

// hasField reports whether a configuration has such a field. It looks at every
// depth, because each form of the configuration has its settings in another place.
func hasField(config []byte, test fieldTest) bool {
	var fields map[string]any
	return json.Unmarshal(config, &fields) == nil && hasFieldBelow("", fields, test)
}

func hasFieldBelow(name string, value any, test fieldTest) bool {
	switch value := value.(type) {
	case string:
		if name == "mesh" { // the data of a ConfigMap
			documents, _ := manifests.Parse(name, []byte(value))
			return slices.ContainsFunc(documents, func(o *manifests.Object) bool { return hasField(o.JSON, test) })
		}
	case map[string]any:
		for name, field := range value {
			if test(name, field) || hasFieldBelow(name, field, test) {
				return true
			}
		}
	}
	return false
}

// label notes that a namespace exists, and adds to its labels.
func (m *manifest) label(name string, labels map[string]string) {
	if m.namespaces[name] == nil {
		m.namespaces[name] = make(map[string]string)
	}
	maps.Copy(m.namespaces[name], labels)
}

// noteIgnored tells of the settings and objects that this program or Istio does not apply.
func (m *manifest) noteIgnored(stderr io.Writer) {
	for _, warning := range m.warnings {
		fmt.Fprintf(stderr, "%v: warning: %s\n", m.configured, warning)
	}
	if m.selective {
		fmt.Fprintf(stderr, "%v: note: discoverySelectors are not taken into account: leave out the objects of the namespaces that they exclude\n", m.configured)
	}
	for _, o := range m.sidecars {
		fmt.Fprintf(stderr, "%v: note: %v is not taken into account, and can hide further hosts from sidecars\n", o.Position(), o.Source())
	}
	for _, o := range m.skipped {
		noteSkipped(o, stderr)
	}
}

// noteSkipped tells of a skipped object that was probably meant to be read.
func noteSkipped(o *manifests.Object, stderr io.Writer) {
	written := strings.TrimPrefix(kindOf(o), "/")
	meant := slices.IndexFunc(kinds, func(kind string) bool { return strings.EqualFold(kind, kindOf(o)) })
	switch {
	case meant >= 0:
		fmt.Fprintf(stderr, "%v: note: %q is skipped, because letter case counts in apiVersion and kind: spell them as in %s\n",
			o.Position(), written, strings.TrimPrefix(kinds[meant], "/"))
	case hasField(o.JSON, isVisibility):
		fmt.Fprintf(stderr, "%v: note: %q is skipped with its settings for visibility, so entries may be shown as public: "+
			"write the apiVersion and kind of a ConfigMap or an IstioOperator\n", o.Position(), written)
	}
}

// expect tells of a namespace that the file does not have: it may be misspelt.
func (m *manifest) expect(namespace string, stderr io.Writer) {
	if m.namespaces[namespace] == nil {
		fmt.Fprintf(stderr, "%s: note: there is no namespace %q in it\n", m.file, namespace)
	}
}

// fault says where faults are, each in a line of its own: at a place, or where
// the entry is that they are about.
func (m *manifest) fault(at manifests.Position, err error) error {
	var faults visibility.Errors
	if !errors.As(err, &faults) {
		return fmt.Errorf("%v: %w", at, err)
	}
	list := make([]error, len(faults))
	for i, fault := range faults {
		entry := 0
		if _, err := fmt.Sscanf(fault.Path, "entries[%d]", &entry); err == nil {
			at = m.places[entry]
		}
		list[i] = fmt.Errorf("%v: %w", at, fault)
	}
	return errors.Join(list...)
}

// entry makes an entry of a ServiceEntry or a Service.
func (o *object) entry(ref ingress.ObjectRef, annotations map[string]string) (visibility.Entry, error) {
	e := visibility.Entry{
		Namespace: ref.Namespace, Name: ref.Name,
		Hosts:    o.Spec.Hosts,
		ExportTo: o.Spec.ExportTo,
		Created:  math.MaxInt64, // without a timestamp it is yet to be applied, and so the newest
	}
	if text := o.Metadata.CreationTimestamp; text != "" {
		created, err := time.Parse(time.RFC3339, text)
		if err != nil {
			return e, fmt.Errorf("metadata.creationTimestamp: %q is not a timestamp: write one like 2026-03-01T00:00:00Z", text)
		}
		e.Created = created.Unix()
	}
	addresses, field := o.Spec.Addresses, "addresses"
	if ref.Kind == "Service" {
		e.Kind = visibility.Service
		e.Hosts = []string{e.Name + "." + e.Namespace + ".svc.cluster.local"}
		if list := annotations["networking.istio.io/exportTo"]; list != "" {
			for name := range strings.SplitSeq(list, ",") {
				e.ExportTo = append(e.ExportTo, strings.TrimSpace(name))
			}
		}
		addresses, field = o.Spec.ClusterIPs, "clusterIPs"
		if len(addresses) == 0 && o.Spec.ClusterIP != "" {
			addresses, field = []string{o.Spec.ClusterIP}, "clusterIP"
		}
	} else if len(e.Hosts) == 0 {
		return e, errors.New("the ServiceEntry has no hosts: write spec.hosts")
	}
	for _, text := range addresses {
		if text == "None" { // a headless Service
			continue
		}
		address, err := visibility.ParseAddress(text)
		if err != nil {
			return e, fmt.Errorf("spec.%s: %w", field, err)
		}
		e.Addresses = append(e.Addresses, address)
	}
	return e, nil
}

// allocatedAddresses returns the addresses that Istio has given a ServiceEntry. Like istiod,
// it skips what it cannot read.
func allocatedAddresses(o *manifests.Object) (addresses []netip.Prefix) {
	var fields struct {
		Status struct{ Addresses []struct{ Value string } }
	}
	_ = o.Decode(&fields)
	for _, allocated := range fields.Status.Addresses {
		address, err := visibility.ParseAddress(allocated.Value)
		if err == nil && address.IsSingleIP() {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// index makes the index of a manifest and says what is surprising in it.
func (m *manifest) index(opts *visibility.IndexOptions, stderr io.Writer) (*visibility.Index, error) {
	resolver := visibility.Off(m.exportTo...)
	if m.config != nil {
		var err error
		if resolver, err = visibility.Compile(m.config); err != nil {
			return nil, m.fault(m.configured, err)
		}
	}
	for _, w := range resolver.Warnings() {
		fmt.Fprintf(stderr, "%v: warning: %v\n", m.configured, w)
	}
	for i := range m.entries {
		e := &m.entries[i]
		var faults visibility.Errors
		if e.Kind == visibility.ServiceEntry && errors.As(visibility.ValidateExportTo(e.Namespace, e.ExportTo), &faults) {
			for _, fault := range faults {
				fmt.Fprintf(stderr, "%v: warning: Istio refuses %v: %s: %v\n", m.places[i], e.Ref, fault.Path, fault.Err)
			}
		}
	}
	for i, e := range m.entries {
		if opts.DataPlane == 0 && !resolver.Scope(visibility.Public, e.Namespace, e.ExportTo).Everyone() {
			return nil, fmt.Errorf("%v: %v is restricted by exportTo or its default, which only some proxies obey: pass -data-plane "+
				"with envoy for sidecars, with gateway for gateways, or with ambient for ztunnel, which ignores it", m.places[i], e.Ref)
		}
	}
	x, err := visibility.NewIndex(resolver, m.namespaces, m.entries, opts)
	if err != nil {
		return nil, m.fault(manifests.Position{}, err)
	}
	return x, nil
}
