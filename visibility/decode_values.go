package visibility

// Reading a Config from the values of a Helm chart. The entry point is decoder.values. Istio's mesh configuration
// can be in four places there:
//
//	meshConfig: {...}             read by Istio's own chart
//	pilot: {meshConfig: {...}}    merged over the line above
//	istiod:                       all that Istio's chart gets if an umbrella chart includes it as a subchart
//	  meshConfig: {...}
//	  pilot: {meshConfig: {...}}  merged over the line above
//
// Two settings of a meshConfig (fieldMesh) matter, and either may be absent. d.mesh, which reads one meshConfig,
// returns serviceEntryVisibility (fieldVisibility) as a message or nil. As a side effect, it stores
// defaultServiceExportTo (fieldExportTo) in d.exportTo. The methods here that return a message do the same.
//
// A member is one key of a JSON object with its value. A path, such as "istiod.pilot", only serves error messages.

import (
	"reflect"
	"slices"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

const (
	// fieldIstiod has the values that an umbrella chart passes to Istio's chart.
	fieldIstiod = "istiod"
	// fieldPilot has values that Istio's chart copies over those beside it.
	fieldPilot = "pilot"
)

// isValues reports whether a document with these top-level members is the values of a chart. That is so if it
// has a meshConfig, or if hasMesh holds for its istiod or pilot.
func isValues(top []member) bool {
	return hasField(top, fieldMesh) || slices.ContainsFunc(top, func(m member) bool { return isIstiodOrPilot(m) && hasMesh(m.Value, 1) })
}

func isIstiodOrPilot(m member) bool { return m.Name == fieldIstiod || m.Name == fieldPilot }

// hasMesh reports whether an object has a field that is or resembles meshConfig or one of its settings. It also
// looks inside istiod and pilot, down to depth levels.
func hasMesh(section jsonread.Value, depth int) bool {
	names := append(withProtoNames(fieldMesh), meshNames...)
	for _, m := range section.Members() {
		_, near := nearest(m.Name, names)
		if near || depth > 0 && isIstiodOrPilot(member(m)) && hasMesh(m.Value, depth-1) {
			return true
		}
	}
	return false
}

// values reads the values of Istio's chart, or of an umbrella chart. The file does not say which chart gets it,
// so settings both at the top and inside istiod have to be equal.
func (d *decoder) values(top []member) *message {
	atTop := d.chart("", top)
	exportToAtTop := d.exportTo // the next call of chart would overwrite it
	d.exportTo = nil
	inIstiod := d.chart(fieldIstiod, d.nestedMembers("", top, fieldIstiod))
	switch {
	case inIstiod == nil && d.exportTo == nil: // istiod has no settings
		d.exportTo = exportToAtTop
		return atTop
	case atTop == nil && exportToAtTop == nil: // only istiod has settings
	case !reflect.DeepEqual(atTop.config(), inIstiod.config()) || !reflect.DeepEqual(exportToAtTop, d.exportTo): // both, and they differ
		d.errs.addf(joinPath(fieldIstiod, fieldMesh), "an umbrella chart reads these settings, but Istio's own chart reads the different ones outside %s: remove those that your chart ignores", fieldIstiod)
	}
	return inIstiod
}

// chart reads the values that Istio's chart gets: meshConfig, with pilot.meshConfig merged over it.
func (d *decoder) chart(path string, values []member) *message {
	base := d.mesh(joinPath(path, fieldMesh), d.meshConfigFields(path, values))
	pilot := joinPath(path, fieldPilot)
	return d.mergeMeshOver(base, joinPath(pilot, fieldMesh), d.meshConfigFields(pilot, d.nestedMembers(path, values, fieldPilot)))
}

// meshConfigFields returns the fields of the meshConfig in an object, and reports settings that are wrongly beside it.
func (d *decoder) meshConfigFields(path string, section []member) []member {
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

// mergeMeshOver reads a mesh configuration that Helm merges over base. Objects are merged
// field by field, while a list, a scalar or null replaces the value in base.
func (d *decoder) mergeMeshOver(base *message, path string, fields []member) *message {
	if hasField(fields, fieldExportTo) { // even null replaces the list of base
		d.exportTo = nil
	}
	c := d.mesh(path, fields)
	if !hasField(fields, fieldVisibility) {
		c = base
	} else if c != nil && base != nil { // both have a serviceEntryVisibility, so base fills in what c leaves out
		overriding := d.nestedMembers(path, fields, fieldVisibility)
		if !hasField(overriding, "defaultVisibility") {
			c.DefaultVisibility, c.namesDefault = base.DefaultVisibility, base.namesDefault
		}
		if !hasField(overriding, "applyToSidecars") {
			c.ApplyToSidecars, c.namesSidecars = base.ApplyToSidecars, base.namesSidecars
		}
		if !hasField(overriding, "policies") {
			c.Policies, c.namesPolicies = base.Policies, base.namesPolicies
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

// maxSectionDepth is how deep a meshConfig is looked for. Each level reads its text again.
const maxSectionDepth = 4

// rejectOtherSections records an error for the visibility settings of each meshConfig below fields that is in
// none of the four places, such as that of a subchart with an alias. It is called only if the document has no
// settings that are read, because ignoring the misplaced ones would then make every entry public.
func (d *decoder) rejectOtherSections(path string, fields []member, depth int) {
	for _, m := range fields {
		// A key that is no valid label name, such as one with a space, is not taken for the name of a subchart.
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

// rejectSettings records an error for each of the two settings in a meshConfig that is in the wrong place.
func (d *decoder) rejectSettings(path string, mesh []member, remedy string) {
	d.checkMisspelled(path, mesh, meshNames)
	for _, m := range mesh {
		if slices.Contains(meshNames, m.Name) && !isNull(m.Value) {
			d.errs.addf(joinPath(path, m.Name), "the field is not read here: %s", remedy)
		}
	}
}
