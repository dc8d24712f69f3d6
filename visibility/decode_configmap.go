package visibility

// This file recognizes Istio's ConfigMap when it has no kind. It then looks like a mesh
// configuration without any settings, which would make every entry public.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// settingNames are the names by which the text of a mesh configuration shows that it matters here.
var settingNames = withProtoNames(fieldVisibility, fieldExportTo, "defaultVisibility", "applyToSidecars")

// rejectConfigMaps records an error if an object with these fields is a ConfigMap with
// visibility settings, the data of one, or a list that has one.
func (d *decoder) rejectConfigMaps(top []member) {
	// At the top, only a text counts, because the values of any Helm chart can have a section named mesh.
	d.rejectData("", slices.DeleteFunc(slices.Clone(top), func(m member) bool { return m.Value.Kind() != jsonread.String }))
	d.rejectConfigMap("", top)
	for _, m := range top {
		if m.Name != "items" {
			continue
		}
		for i, item := range m.Value.Items() {
			if item.Kind() == jsonread.Object {
				at := fmt.Sprintf("items[%d]", i)
				d.rejectConfigMap(at, d.members(at, item))
			}
		}
	}
}

func (d *decoder) rejectConfigMap(path string, fields []member) {
	for _, name := range []string{"data", "Data"} { // the second comes from a struct without tags
		d.rejectData(joinPath(path, name), d.nestedMembers(path, fields, name))
	}
}

// rejectData records an error if the data of a ConfigMap has a setting under mesh.
func (d *decoder) rejectData(path string, data []member) {
	for _, m := range data {
		if m.Name != "mesh" {
			continue
		}
		i := slices.IndexFunc(settingNames, func(name string) bool { return namesSetting(m.Value, name) })
		if i >= 0 {
			d.errs.addf(joinPath(path, m.Name),
				"%s is not read inside a ConfigMap: pass only the value of mesh, converted from YAML to JSON", settingNames[i])
		}
	}
}

// namesSetting reports whether a mesh configuration has a setting. It is a text in YAML, which this
// package does not parse, or an object if the caller has converted that in its place.
func namesSetting(mesh jsonread.Value, name string) bool {
	if mesh.Kind() == jsonread.String {
		return slices.ContainsFunc(strings.Split(mesh.Text(), "\n"), func(line string) bool {
			isComment := strings.HasPrefix(strings.TrimSpace(line), "#")
			return !isComment && strings.Contains(line, name)
		})
	}
	for _, m := range mesh.Members() {
		if m.Name == name && !isNull(m.Value) {
			return true
		}
	}
	return false
}
