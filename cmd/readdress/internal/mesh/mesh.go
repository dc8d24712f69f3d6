// Package mesh connects an Istio mesh configuration to its file and to requests.
package mesh

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/single"
	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/visibility"
)

// Fields are the places in a document where the paths of package visibility can start.
// Those that Helm merges over others come before them.
var Fields = []string{
	"serviceEntryVisibility", "spec.meshConfig.serviceEntryVisibility", "spec.meshConfig",
	"istiod.pilot.meshConfig.serviceEntryVisibility", "istiod.pilot.meshConfig",
	"istiod.meshConfig.serviceEntryVisibility", "istiod.meshConfig",
	"pilot.meshConfig.serviceEntryVisibility", "pilot.meshConfig",
	"meshConfig.serviceEntryVisibility", "meshConfig",
}

// HasSections reports whether Helm values have a meshConfig below their top.
func HasSections(values *document.Node) bool {
	return cmp.Or(values.Get("pilot", "meshConfig"), values.Get("istiod", "meshConfig"), values.Get("istiod", "pilot", "meshConfig")) != nil
}

// Parse returns the mesh configuration in a file. Istio's ConfigMap and a HelmRelease give way to
// the document that they hold; package visibility reads the other forms.
func Parse(name string, data []byte) (*single.Document, error) {
	d, err := single.Parse(name, data)
	if err != nil || d.Text("kind") == "List" { // several objects, as helm template and kubectl write them
		if configMap := single.Find(name, data, "data", "mesh"); configMap != nil {
			d, err = configMap, nil
		}
	}
	if err != nil {
		return nil, err
	}
	var inner *single.Document
	switch d.Text("kind") {
	case "":
		inner, err = inConfigMapWithoutKind(d)
	case "ConfigMap":
		inner, err = d.Inner("data", "mesh")
	case "HelmRelease":
		inner, err = d.Inner("spec", "values", "meshConfig")
		if HasSections(d.Get("spec", "values")) {
			inner, err = d.Inner("spec", "values")
		}
	}
	return cmp.Or(inner, d), err
}

// inConfigMapWithoutKind returns the mesh configuration in such a ConfigMap or its data, or nil.
// Package visibility recognizes it, but reads no YAML, and so only says where it is.
func inConfigMapWithoutKind(d *single.Document) (*single.Document, error) {
	_, _, err := visibility.ParseConfigLenient(d.JSON)
	faults, _ := errors.AsType[visibility.Errors](err)
	if len(faults) != 1 || !strings.HasSuffix("."+faults[0].Path, ".mesh") {
		return nil, nil
	}
	return d.InnerAt(faults[0].Path)
}

// SelectorsNote qualifies the answers for a configuration for which [HasSelectors] is true.
const SelectorsNote = "discoverySelectors are not taken into account: leave out the objects of the namespaces that they exclude"

// HasSelectors reports whether a configuration has discoverySelectors. It looks at every
// depth, because each form of the configuration has them in another place.
func HasSelectors(n *document.Node) bool {
	for key, value := range n.Members() {
		switch key.Text() {
		case "discoverySelectors", "discovery_selectors":
			if value.Item(0) != nil {
				return true
			}
		case "mesh": // Parse leaves this text in a ConfigMap that has neither a kind nor visibility settings.
			inner, err := single.Parse("", []byte(value.Text()))
			if err == nil && HasSelectors(inner.Get()) {
				return true
			}
		}
		if HasSelectors(value) {
			return true
		}
	}
	return slices.ContainsFunc(slices.Collect(n.Items()), HasSelectors)
}

// Locate turns the errors of the configuration in d into joined [document.Error]
// values. It returns any other error unchanged.
func Locate(d *single.Document, err error) error {
	faults, ok := errors.AsType[visibility.Errors](err)
	if !ok {
		return err
	}
	var list []error
	for _, f := range faults {
		list = append(list, &document.Error{Position: d.Locate(f.Path, Fields...), Detail: f.Error()})
	}
	return errors.Join(list...)
}

// Explain adds to x whether a client in a namespace can see the host of r and its backends.
func Explain(m *engine.Mesh, c *engine.Config, x *engine.Explanation, r *engine.Request, namespace string) error {
	a, err := c.Run(r)
	if err != nil {
		return err
	}
	var addresses []string
	for _, t := range a.Targets {
		addresses = append(addresses, t.Address)
	}
	m.Explain(x, r.Host(), addresses, namespace)
	return nil
}
