package visibility

// This file finds the settings that stand where nothing reads them. Only ParseConfigLenient
// looks for them, because it can return warnings.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/jsonread"
)

// maxUnreadDepth is how deep a setting is looked for. Each level reads its text again.
const maxUnreadDepth = 10

// goExportTo is the name of the Go field for defaultServiceExportTo, as a key.
var goExportTo = withProtoNames("defaultExportTo")

// warnOfUnread adds a warning for each setting in v that the decoder has neither read nor reported.
func (d *decoder) warnOfUnread(path string, v jsonread.Value, depth int) {
	if depth == 0 || d.visited[v.Offset] {
		return
	}
	for i, item := range v.Items() {
		d.warnOfUnread(fmt.Sprintf("%s[%d]", path, i), item, depth-1)
	}
	for _, m := range v.Members() {
		if isNull(m.Value) || d.visited[m.Value.Offset] {
			continue
		}
		at := fieldPath(path, m.Name)
		detail := whyUnread(m.Name)
		if detail == "" {
			d.warnOfUnread(at, m.Value, depth-1)
		} else {
			d.warn(LostRestriction, at, detail)
		}
	}
}

// whyUnread returns the cause and remedy for a key that names a setting, or "" for any other key.
func whyUnread(key string) string {
	const intoMesh = "directly inside the mesh configuration"
	isSetting := func(name string) bool {
		return slices.Contains(settingNames, name) || slices.Contains(goExportTo, name)
	}
	switch {
	case slices.Contains(goExportTo, key):
		return "the setting is ignored, because this is only the name of the Go field: write " + fieldExportTo + ", " + intoMesh
	case slices.Contains(meshNames, key):
		return "the setting is ignored in this place: check its indentation, and put it " + intoMesh
	case isSetting(key):
		return "the setting is ignored in this place: put it into an object " + fieldVisibility + ", " + intoMesh
	case slices.ContainsFunc(strings.Split(key, "."), isSetting):
		return "the setting is ignored, because a dot in a key does not nest: write each name as a key of its own, inside the one before it"
	}
	return ""
}

// visit records that v has been read or reported.
func (d *decoder) visit(v jsonread.Value) {
	if d.visited != nil {
		d.visited[v.Offset] = true
	}
}
