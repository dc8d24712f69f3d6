package visibility

// This file finds the settings that stand where nothing reads them.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// maxUnreadDepth is how deep a setting is looked for. Each level reads its text again.
const maxUnreadDepth = 10

// goExportTo is the name of the Go field for defaultServiceExportTo, as a key.
var goExportTo = withProtoNames("defaultExportTo")

// encodedNames are the keys that a YAML library writes for the fields of a Config, as far as they are its own.
var encodedNames = []string{"defaultvisibility", "applytosidecars", "defaultexportto"}

// reportUnread reports the settings in v that the decoder has neither read nor reported. In lenient mode each
// gets a warning. Otherwise it is an error, but only if services would be more visible without it: the values
// of other charts have such keys too, and a YAML anchor repeats the settings in another place.
func (d *decoder) reportUnread(path string, v jsonread.Value, read *message, depth int) {
	if depth == 0 || d.visited[v.Offset] {
		return
	}
	for i, item := range v.Items() {
		d.reportUnread(fmt.Sprintf("%s[%d]", path, i), item, read, depth-1)
	}
	for _, m := range v.Members() {
		if isNull(m.Value) || d.visited[m.Value.Offset] {
			continue
		}
		switch at, detail := fieldPath(path, m.Name), whyUnread(m.Name); {
		case detail == "":
			d.reportUnread(at, m.Value, read, depth-1)
		case d.lenient:
			d.warn(LostRestriction, at, detail)
		case d.losesRestriction(m.Name, m.Value, cmp.Or(read, new(message)), maxSettingDepth):
			d.errs.addf(at, "%s", detail)
		}
	}
}

// maxSettingDepth reaches from serviceEntryVisibility to the visibility of a policy.
const maxSettingDepth = 4

// losesRestriction reports whether an unread key or something below it hides services, and is not among what was read.
func (d *decoder) losesRestriction(key string, v jsonread.Value, read *message, depth int) bool {
	is := func(name string) bool {
		last := key[strings.LastIndexByte(key, '.')+1:]
		return strings.EqualFold(last, name) || last == protoName(name)
	}
	hides := v.Text() == None.String() || v.Text() == Namespace.String()
	switch {
	case depth == 0:
		return false
	case is("defaultVisibility"):
		return hides && !read.namesDefault
	case is("visibility"):
		return hides && !read.namesPolicies
	case is("applyToSidecars"):
		return (v.Raw == "true" || v.Text() == "true") && !read.namesSidecars
	case is(fieldExportTo), is("defaultExportTo"):
		return d.exportTo == nil && restrictsExport(v)
	}
	for _, item := range v.Items() {
		if d.losesRestriction("", item, read, depth-1) {
			return true
		}
	}
	for _, inner := range v.Members() {
		if d.losesRestriction(inner.Name, inner.Value, read, depth-1) {
			return true
		}
	}
	return false
}

// restrictsExport reports whether a list in the syntax of exportTo, or a "." or "~" in its place, leaves out some client.
func restrictsExport(v jsonread.Value) bool {
	var items []string
	for _, item := range v.Items() {
		items = append(items, item.Text())
	}
	if v.Text() == exportOwn || v.Text() == exportNobody { // any other word may be the setting of another chart
		items = []string{v.Text()}
	}
	return len(items) > 0 && !slices.Contains(items, exportPublic)
}

// whyUnread returns the cause and remedy for a key that names a setting, or "" for any other key.
func whyUnread(key string) string {
	const intoMesh = "directly inside the mesh configuration"
	isSetting := func(name string) bool {
		return slices.Contains(settingNames, name) || slices.Contains(goExportTo, name)
	}
	switch {
	case slices.Contains(encodedNames, key):
		return "the setting is ignored in this place: if your struct embeds a Config, give that field a name in the program; " +
			"otherwise move it to the top level of the Config"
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
func (d *decoder) visit(v jsonread.Value) { d.visited[v.Offset] = true }
