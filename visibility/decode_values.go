package visibility

// This file finds the mesh configuration among the values of a Helm chart.

import (
	"reflect"
	"slices"

	"github.com/readdress/readdress/internal/jsonread"
)

const (
	// fieldIstiod has the values that an umbrella chart passes to Istio's chart.
	fieldIstiod = "istiod"
	// fieldPilot has values that Istio's chart copies over those beside it.
	fieldPilot = "pilot"
)

// isValues reports whether an object with these fields has a meshConfig, or a setting of
// one, where Istio's chart or an umbrella chart has its values.
func isValues(top []member) bool {
	return hasField(top, fieldMesh) || slices.ContainsFunc(top, func(m member) bool { return isSection(m) && hasMesh(m.Value, 1) })
}

func isSection(m member) bool { return m.Name == fieldIstiod || m.Name == fieldPilot }

// hasMesh reports whether a section, or one at most depth sections below it, has a field
// that is or resembles meshConfig or one of its settings.
func hasMesh(section jsonread.Value, depth int) bool {
	names := append(withProtoNames(fieldMesh), meshNames...)
	for _, m := range section.Members() {
		_, near := nearest(m.Name, names)
		if near || depth > 0 && isSection(member(m)) && hasMesh(m.Value, depth-1) {
			return true
		}
	}
	return false
}

// values reads the values of Istio's chart, or of an umbrella chart. Each chart ignores
// the settings for the other, and the file does not say which one gets it.
func (d *decoder) values(top []member) *Config {
	own := d.chart("", top)
	ownExportTo := d.exportTo
	d.exportTo = nil
	passed := d.chart(fieldIstiod, d.nestedMembers("", top, fieldIstiod))
	switch {
	case passed == nil && d.exportTo == nil:
		d.exportTo = ownExportTo
		return own
	case own == nil && ownExportTo == nil:
	case !reflect.DeepEqual(own, passed) || !reflect.DeepEqual(ownExportTo, d.exportTo):
		d.errs.addf(joinPath(fieldIstiod, fieldMesh), "an umbrella chart reads these settings, but Istio's own chart reads the different ones outside %s: remove those that your chart ignores", fieldIstiod)
	}
	return passed
}

// chart reads the values that Istio's chart gets.
func (d *decoder) chart(path string, values []member) *Config {
	below := d.mesh(joinPath(path, fieldMesh), d.meshIn(path, values))
	pilot := joinPath(path, fieldPilot)
	return d.meshOver(below, joinPath(pilot, fieldMesh), d.meshIn(pilot, d.nestedMembers(path, values, fieldPilot)))
}

// meshIn returns the fields of the meshConfig in a section of the values.
func (d *decoder) meshIn(path string, section []member) []member {
	at := joinPath(path, fieldMesh)
	d.checkMisplaced(path, section, at, fieldVisibility, fieldExportTo)
	mesh, found := d.find(path, section, fieldMesh)
	if !found {
		d.checkMisspelled(path, section, withProtoNames(fieldMesh))
		return nil
	}
	d.checkMisplaced(path, section, joinPath(at, fieldVisibility), "defaultVisibility", "applyToSidecars", "policies")
	return d.members(at, mesh)
}

// meshOver reads a mesh configuration that Helm merges over another. Objects are merged
// field by field, while a list, a scalar or null replaces what is below it.
func (d *decoder) meshOver(below *Config, path string, fields []member) *Config {
	if hasField(fields, fieldExportTo) {
		d.exportTo = nil
	}
	c := d.mesh(path, fields)
	if !hasField(fields, fieldVisibility) {
		c = below
	} else if c != nil && below != nil {
		set := d.nestedMembers(path, fields, fieldVisibility)
		if !hasField(set, "defaultVisibility") {
			c.DefaultVisibility = below.DefaultVisibility
		}
		if !hasField(set, "applyToSidecars") {
			c.ApplyToSidecars = below.ApplyToSidecars
		}
		if !hasField(set, "policies") {
			c.Policies = below.Policies
		}
	}
	if c != nil {
		c.DefaultExportTo = d.exportTo
	}
	return c
}

func hasField(fields []member, name string) bool {
	return slices.ContainsFunc(fields, func(m member) bool { return m.hasName(name) })
}

// maxSections is how deep a meshConfig is looked for. Each level reads its text again.
const maxSections = 4

// rejectOtherSections records an error for the visibility settings of each meshConfig below
// fields, such as that of a subchart with an alias. It is for a document in which none were
// found, where ignoring these would make every entry public.
func (d *decoder) rejectOtherSections(path string, fields []member, depth int) {
	for _, m := range fields {
		if depth == 0 || m.Value.Kind() != jsonread.Object || !isLabelText(m.Name) || len(m.Name) > maxLabelName {
			continue
		}
		at := joinPath(path, m.Name)
		section := d.members(at, m.Value)
		if at != fieldIstiod && at != fieldPilot && at != joinPath(fieldIstiod, fieldPilot) {
			d.rejectSettings(joinPath(at, fieldMesh), d.nestedMembers(at, section, fieldMesh), "move it into a meshConfig that is not inside another object")
		}
		d.rejectOtherSections(at, section, depth-1)
	}
}

// rejectHelmValues records an error for visibility settings in the values of an
// IstioOperator. Istio reads them there too, so ignoring them would give wrong answers.
func (d *decoder) rejectHelmValues(spec []member) {
	const path, pilot = "spec.values", "spec.values." + fieldPilot
	const remedy = "move it into a meshConfig that is directly inside spec"
	values := d.nestedMembers("spec", spec, "values")
	d.rejectSettings(joinPath(path, fieldMesh), d.nestedMembers(path, values, fieldMesh), remedy)
	d.rejectSettings(joinPath(pilot, fieldMesh), d.nestedMembers(pilot, d.nestedMembers(path, values, fieldPilot), fieldMesh), remedy)
}

// rejectSettings records an error for each visibility setting of a mesh configuration that
// is not read.
func (d *decoder) rejectSettings(path string, mesh []member, remedy string) {
	d.checkMisspelled(path, mesh, meshNames)
	for _, m := range mesh {
		if slices.Contains(meshNames, m.Name) && !isNull(m.Value) {
			d.errs.addf(joinPath(path, m.Name), "the field is not read here: %s", remedy)
		}
	}
}
