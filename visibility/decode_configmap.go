package visibility

// This file recognizes Istio's ConfigMap when it has no kind. It then looks like a mesh
// configuration without any settings, which would make every entry public.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/jsonread"
)

// settingNames are the names by which the text of a mesh configuration shows that it matters here.
var settingNames = withProtoNames(fieldVisibility, fieldExportTo, "defaultVisibility", "applyToSidecars")

// rejectConfigMaps records an error if an object with these fields is a ConfigMap with
// visibility settings, the data of one, or a list that has one.
func (d *decoder) rejectConfigMaps(top []member) {
	d.rejectMeshText("", top)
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
	d.rejectMeshText(joinPath(path, "data"), d.nestedMembers(path, fields, "data"))
}

// rejectMeshText records an error if the data of a ConfigMap has a text under mesh that
// names a setting. The text is YAML, which this package does not parse.
func (d *decoder) rejectMeshText(path string, data []member) {
	for _, m := range data {
		if m.Name != "mesh" || m.Value.Kind() != jsonread.String {
			continue
		}
		text := m.Value.Text()
		i := slices.IndexFunc(settingNames, func(name string) bool { return strings.Contains(text, name) })
		if i >= 0 {
			d.errs.addf(joinPath(path, m.Name),
				"%s is inside the text of a ConfigMap, where it is not read: pass only that text, converted from YAML to JSON", settingNames[i])
		}
	}
}
