package visibility

// This file defines Config, encodes it as JSON, and reads it from YAML. decode.go has the reader for JSON.

import (
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"slices"

	"github.com/readdress/readdress/internal/yamlread"
)

// A Config is Istio's serviceEntryVisibility, which assigns a visibility to
// entries by their namespace's labels. The zero Config makes everything Public, and
// gets the warning [LostRestriction]. For a mesh without this setting, use [Off].
type Config struct {
	// DefaultVisibility applies if no policy matches. Unspecified means Public.
	DefaultVisibility Level
	// ApplyToSidecars limits exportTo by the visibility on sidecars and gateways.
	// Otherwise they use only exportTo.
	ApplyToSidecars bool
	// Policies are evaluated in order, and the first match wins.
	Policies []Policy
	// DefaultExportTo is the mesh's defaultServiceExportTo, used for entries
	// without exportTo. Nil means "*". A non-nil empty slice means nobody, unlike in
	// istiod, and gets the warning [EmptyExportDefault]; write "~" instead.
	DefaultExportTo []string
}

// A Policy gives the entries of some namespaces a visibility.
type Policy struct {
	// Visibility is what the policy decides; Unspecified means Public.
	Visibility Level
	// MatchingRules must all match. Without any the policy matches everything.
	MatchingRules []MatchRule
}

// A MatchRule is one condition of a policy. The zero MatchRule never matches.
type MatchRule struct {
	// NamespaceSelector is matched with the labels of the entry's namespace.
	NamespaceSelector *LabelSelector
}

// NamespaceOnly returns a Config that makes every entry visible only in its own namespace.
func NamespaceOnly() *Config {
	return &Config{DefaultVisibility: Namespace}
}

// RootNamespace is like [NamespaceOnly], but entries in the named namespace are
// Public. It selects on the immutable label kubernetes.io/metadata.name, which an
// [Index] supplies. If you call [Resolver.Resolve] yourself, include it in the labels.
func RootNamespace(name string) *Config {
	c := NamespaceOnly()
	c.Policies = []Policy{{
		Visibility: Public,
		MatchingRules: []MatchRule{{NamespaceSelector: &LabelSelector{
			MatchLabels: map[string]string{nameLabel: name},
		}}},
	}}
	return c
}

// These types mirror Config for MarshalJSON.
type (
	jsonMesh struct {
		DefaultServiceExportTo []string   `json:"defaultServiceExportTo"`
		ServiceEntryVisibility jsonConfig `json:"serviceEntryVisibility"`
	}
	jsonConfig struct {
		DefaultVisibility Level        `json:"defaultVisibility,omitempty"`
		ApplyToSidecars   bool         `json:"applyToSidecars,omitempty"`
		Policies          []jsonPolicy `json:"policies,omitempty"`
	}
	jsonPolicy struct {
		Visibility    Level      `json:"visibility,omitempty"`
		MatchingRules []jsonRule `json:"matchingRules,omitempty"`
	}
	jsonRule struct {
		NamespaceSelector *jsonSelector `json:"namespaceSelector,omitempty"`
	}
	jsonSelector struct {
		MatchLabels      map[string]string `json:"matchLabels,omitempty"`
		MatchExpressions []jsonRequirement `json:"matchExpressions,omitempty"`
	}
	jsonRequirement struct {
		Key      string   `json:"key"`
		Operator Operator `json:"operator"`
		Values   []string `json:"values,omitempty"`
	}
)

// MarshalJSON writes c in a form that [ParseConfig] reads: serviceEntryVisibility
// itself, or a mesh configuration if there is a DefaultExportTo.
func (c Config) MarshalJSON() ([]byte, error) {
	message := jsonConfig{DefaultVisibility: c.DefaultVisibility, ApplyToSidecars: c.ApplyToSidecars}
	for _, p := range c.Policies {
		policy := jsonPolicy{Visibility: p.Visibility}
		for _, rule := range p.MatchingRules {
			policy.MatchingRules = append(policy.MatchingRules, jsonRule{rule.NamespaceSelector.toJSON()})
		}
		message.Policies = append(message.Policies, policy)
	}
	if c.DefaultExportTo != nil {
		return json.Marshal(jsonMesh{c.DefaultExportTo, message})
	}
	return json.Marshal(message)
}

func (s *LabelSelector) toJSON() *jsonSelector {
	if s == nil {
		return nil
	}
	w := &jsonSelector{MatchLabels: maps.Clone(s.MatchLabels)}
	for _, e := range s.MatchExpressions {
		w.MatchExpressions = append(w.MatchExpressions, jsonRequirement(e))
	}
	return w
}

// UnmarshalJSON reads what [ParseConfig] does. For a mesh without serviceEntryVisibility, it sets
// only DefaultExportTo, and only if the mesh has a defaultServiceExportTo. It leaves c unchanged
// for null and on error.
//
// Otherwise it replaces c as a whole, so nothing remains of a preset such as [NamespaceOnly]. A document
// without defaultVisibility makes the entries that match no policy public.
func (c *Config) UnmarshalJSON(data []byte) error {
	d := decoder{}
	parsed := d.document(data)
	switch {
	case len(d.errs) > 0:
		return d.errs.err()
	case parsed != nil:
		*c = *parsed
	case d.exportTo != nil:
		c.DefaultExportTo = d.exportTo
	}
	return nil
}

// configForm tells package yamlread, which converts YAML to JSON, where the booleans are. Every other scalar
// becomes a JSON string. The only boolean is applyToSidecars, and the other fields are the keys that can lead to
// it, in both spellings.
type configForm struct {
	ApplyToSidecars        bool
	ProtoApplyToSidecars   bool        `json:"apply_to_sidecars"`
	ProtoVisibility        *configForm `json:"service_entry_visibility"`
	ProtoMeshConfig        *configForm `json:"mesh_config"`
	ServiceEntryVisibility *configForm
	Spec, MeshConfig       *configForm
	Istiod, Pilot          *configForm
}

// configOutline lists the keys that a Config is read from. If package rewriteyaml decodes the file, it gets the
// outline through yamlread.Read, and checks only those keys. With(inner, keys...) returns a copy with further keys,
// whose values have the outline inner. A nil inner checks the whole value.
// Apart from the settings themselves, the top level has these ways to a meshConfig:
//
//	meshConfig, pilot.meshConfig                 the values of Istio's Helm chart
//	istiod.meshConfig, istiod.pilot.meshConfig   the values of an umbrella chart
//	spec.meshConfig                              an IstioOperator
var configOutline = func() *yamlread.Outline {
	mesh := new(yamlread.Outline).With(nil, meshNames...) // serviceEntryVisibility and defaultServiceExportTo
	spec := new(yamlread.Outline).With(mesh, withProtoNames(fieldMesh)...)
	pilot := &yamlread.Outline{Only: spec.Only, MayBeBlank: true} // like spec, but a blank "pilot:" is no mistake
	// messageNames are keys such as defaultVisibility, for a document that is serviceEntryVisibility itself.
	return mesh.With(nil, messageNames...).
		With(nil, "defaultvisibility", "applytosidecars", "defaultexportto"). // as a YAML library writes them
		With(mesh, withProtoNames(fieldMesh)...).                             // meshConfig and mesh_config
		With(spec, "spec").
		With(pilot, fieldPilot).
		With(pilot.With(pilot, fieldPilot), fieldIstiod)
}()

// UnmarshalYAML reads what [ParseConfig] does, with a library such as go.yaml.in/yaml/v3.
// Labels keep their text, so 1.10 and true need no quotes. It treats errors, and a mesh without
// serviceEntryVisibility, as [Config.UnmarshalJSON] does.
//
// It also reads what such a library writes for a Config, in which every key is the name of a Go field in lower
// case. Any document whose keys are all such names is read that way, even "policies: [{visibility: PUBLIC}]",
// and differs in two points:
//
//   - The fields that it does not name keep their values in c.
//   - An empty defaultexportto means unset, because the library writes nil as an empty list. To store a Config
//     that exports to nobody, give it the item "~".
//
// Read the [advice on YAML] before you embed a Config in a struct.
//
// [advice on YAML]: https://github.com/readdress/readdress/blob/main/docs/configuration.md
func (c *Config) UnmarshalYAML(unmarshal func(any) error) error {
	n, err := yamlread.Read(unmarshal, configOutline)
	if err != nil {
		return err
	}
	decoded, ok := decodeGoNames(*c, n, unmarshal)
	if ok {
		*c = decoded
		return nil
	}
	err = n.Decode(reflect.TypeFor[configForm](), nil, c.UnmarshalJSON)
	faults, _ := errors.AsType[Errors](err)
	// A top-level key that resembles none of a Config may belong to a struct that embeds the Config.
	if slices.ContainsFunc(faults, (*Error).isForeignKey) {
		return n.AdviseEmbedder(err, "visibility.Config")
	}
	return err
}

// decodeGoNames reads what a YAML library writes for a Config: it lets the library decode n over c. ok is false if
// that fails, if n has no keys, or if a key is not the name of a Go field in lower case.
func decodeGoNames(c Config, n *yamlread.Node, unmarshal func(any) error) (_ Config, ok bool) {
	type fields Config // without the method UnmarshalYAML
	if len(n.Members) == 0 || !n.Fits(reflect.TypeFor[fields](), yamlread.GoNames) {
		return c, false
	}
	err := unmarshal((*fields)(&c))
	setsExportTo := slices.ContainsFunc(n.Members, func(m yamlread.Member) bool { return m.Name == "defaultexportto" })
	if setsExportTo && len(c.DefaultExportTo) == 0 { // the library writes nil as []
		c.DefaultExportTo = nil
	}
	return c, err == nil
}
