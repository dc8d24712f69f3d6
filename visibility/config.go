package visibility

// This file defines Config, encodes it as JSON, and reads it from YAML. decode.go has the reader for JSON.

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/yamlread"
)

// A Config is Istio's serviceEntryVisibility, which assigns a visibility to
// entries by their namespace's labels. The zero Config makes everything Public, and
// gets the warning [LostRestriction]. For a mesh without this setting, use [Off].
type Config struct {
	// DefaultVisibility applies if no policy matches. Unspecified means Public.
	DefaultVisibility Level `json:",case:ignore"`
	// ApplyToSidecars limits exportTo by the visibility on sidecars and gateways.
	// Otherwise they use only exportTo.
	ApplyToSidecars bool `json:",case:ignore"`
	// Policies are evaluated in order, and the first match wins.
	Policies []Policy `json:",case:ignore"`
	// DefaultExportTo is the mesh's defaultServiceExportTo, used for entries
	// without exportTo. Nil means "*". A non-nil empty slice means nobody, unlike in
	// istiod, and gets the warning [EmptyExportDefault]; write "~" instead.
	DefaultExportTo []string `json:",omitzero,case:ignore"`
}

// A Policy gives the entries of some namespaces a visibility.
type Policy struct {
	// Visibility is what the policy decides; Unspecified means Public.
	Visibility Level `json:",case:ignore"`
	// MatchingRules must all match. Without any the policy matches everything.
	MatchingRules []MatchRule `json:",case:ignore"`
}

// A MatchRule is one condition of a policy. The zero MatchRule never matches.
type MatchRule struct {
	// NamespaceSelector is matched with the labels of the entry's namespace.
	NamespaceSelector *LabelSelector `json:",case:ignore"`
}

// NamespaceOnly returns a Config that makes every entry visible only in its own namespace, on every data plane.
func NamespaceOnly() *Config {
	return &Config{DefaultVisibility: Namespace, ApplyToSidecars: true}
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
		DefaultVisibility Level        `json:"defaultVisibility"`
		ApplyToSidecars   bool         `json:"applyToSidecars"`
		Policies          []jsonPolicy `json:"policies"`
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
// itself, or a mesh configuration if there is a DefaultExportTo. It writes all three fields
// of serviceEntryVisibility, so that the result also replaces those of a preset.
func (c Config) MarshalJSON() ([]byte, error) {
	message := jsonConfig{DefaultVisibility: c.DefaultVisibility, ApplyToSidecars: c.ApplyToSidecars, Policies: []jsonPolicy{}}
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

// UnmarshalJSON reads what [ParseConfig] does. The fields that the document does not name, or that are null,
// keep their values, so a preset such as [NamespaceOnly] works as a default. It leaves c unchanged on error.
//
// If the document has a defaultVisibility but no policies, those of the preset that show more than that
// default are dropped. So a file with NONE hides everything, also over [RootNamespace].
func (c *Config) UnmarshalJSON(data []byte) error {
	d := decoder{}
	read := d.document(data)
	if err := d.errs.err(); err != nil {
		return err
	}
	if read != nil {
		c.overlay(read)
	}
	if d.exportTo != nil {
		c.DefaultExportTo = d.exportTo
	}
	return nil
}

// overlay sets the fields of serviceEntryVisibility that m names.
func (c *Config) overlay(m *message) {
	if m.namesDefault {
		c.DefaultVisibility = m.DefaultVisibility
	}
	if m.namesSidecars {
		c.ApplyToSidecars = m.ApplyToSidecars
	}
	switch {
	case m.namesPolicies:
		c.Policies = m.Policies
	case m.namesDefault:
		showsMore := func(p Policy) bool { return cmp.Or(p.Visibility, Public) > cmp.Or(m.DefaultVisibility, Public) }
		c.Policies = slices.DeleteFunc(slices.Clone(c.Policies), showsMore) // the preset may share its slice
	}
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
		With(nil, encodedNames...).
		With(mesh, withProtoNames(fieldMesh)...). // meshConfig and mesh_config
		With(spec, "spec").
		With(pilot, fieldPilot).
		With(pilot.With(pilot, fieldPilot), fieldIstiod)
}()

// UnmarshalYAML reads what [ParseConfig] does, with a library such as go.yaml.in/yaml/v3.
// Labels keep their text, so 1.10 and true need no quotes. It treats errors and presets as
// [Config.UnmarshalJSON] does.
//
// It also reads what such a library writes for a Config, in which every key is the name of a Go field in lower
// case. There an empty defaultexportto means unset, because the library writes nil as an empty list. To store
// a Config that exports to nobody, give it the item "~".
//
// Read the [advice on YAML] before you embed a Config in a struct.
//
// [advice on YAML]: https://github.com/readdress/readdress/blob/main/docs/configuration.md
func (c *Config) UnmarshalYAML(unmarshal func(any) error) error {
	n, err := yamlread.Read(unmarshal, configOutline)
	if err != nil {
		return err
	}
	decode := c.UnmarshalJSON
	type fields Config // without the method UnmarshalYAML
	if len(n.Members) > 0 && n.Fits(reflect.TypeFor[fields](), yamlread.GoNames) {
		var d decoder
		d.checkNullsOfGoNames("", n)
		if len(d.errs) > 0 {
			decode = func([]byte) error { return d.errs } // so that the error gets its line
		} else if c.decodeGoNames(unmarshal) {
			return nil
		}
	}
	err = n.Decode(reflect.TypeFor[configForm](), nil, decode)
	faults, _ := errors.AsType[Errors](err)
	if located, ok := errors.AsType[*yamlread.Error](err); ok && len(faults) > 0 {
		located.Named = faults[0].Path
	}
	// A top-level key that resembles none of a Config may belong to a struct that embeds the Config.
	if slices.ContainsFunc(faults, (*Error).isForeignKey) {
		return n.AdviseEmbedder(err, "visibility.Config")
	}
	return err
}

// namedFields is a Config in which a field is nil unless the document names it.
type namedFields struct {
	DefaultVisibility *Level
	ApplyToSidecars   *bool
	Policies          []Policy
	DefaultExportTo   []string
}

// checkNullsOfGoNames reports the nulls at or below n that would reveal services. It accepts a namespaceselector,
// because a library writes null for the zero MatchRule.
func (d *decoder) checkNullsOfGoNames(path string, n *yamlread.Node) {
	for i, item := range n.Items {
		d.checkNullsOfGoNames(fmt.Sprintf("%s[%d]", path, i), item)
	}
	isFilled := func(m yamlread.Member) bool { return m.Value != nil && len(m.Value.Items)+len(m.Value.Members) > 0 }
	wants := map[string]string{"visibility": wantLevel, "matchingrules": strings.ToLower(wantRules)}
	if !slices.ContainsFunc(n.Members, isFilled) {
		wants["matchlabels"], wants["matchexpressions"] = wantCondition, wantCondition
	}
	for _, m := range n.Members {
		if m.Value == nil && wants[m.Name] != "" {
			d.reportNull(joinPath(path, m.Name), "value", wants[m.Name])
		} else if slices.Contains([]string{"policies", "matchingrules", "namespaceselector"}, m.Name) && m.Value != nil {
			d.checkNullsOfGoNames(joinPath(path, m.Name), m.Value)
		}
	}
}

// decodeGoNames reads what a YAML library writes for a Config, whose keys are the names of the Go fields in lower case.
// It lets the library decode that. If that fails, it reports false and leaves c alone.
func (c *Config) decodeGoNames(unmarshal func(any) error) (ok bool) {
	var read namedFields
	if unmarshal(&read) != nil {
		return false
	}
	m := message{namesDefault: read.DefaultVisibility != nil, namesSidecars: read.ApplyToSidecars != nil, namesPolicies: read.Policies != nil}
	if m.namesDefault {
		m.DefaultVisibility = *read.DefaultVisibility
	}
	m.ApplyToSidecars, m.Policies = m.namesSidecars && *read.ApplyToSidecars, read.Policies
	c.overlay(&m)
	switch {
	case len(read.DefaultExportTo) > 0:
		c.DefaultExportTo = read.DefaultExportTo
	case read.DefaultExportTo != nil: // the library writes nil as []
		c.DefaultExportTo = nil
	}
	return true
}
