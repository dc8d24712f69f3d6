package visibility

// This file has the decoder's helpers for JSON types. They read one level of
// nesting at a time, so that every error has a path.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// A member is one name and value of an object.
type member jsonread.Member

// hasName reports whether m is the given field, in camelCase or snake_case.
func (m *member) hasName(name string) bool { return m.Name == name || m.Name == protoName(name) }

// A field pairs a camelCase name with the function that reads its value.
type field struct {
	name string
	read func(path string, v jsonread.Value)
}

type fields []field

// object reads an object with the known fields. It treats null as an empty
// object, and a null field as absent.
func (d *decoder) object(path string, v jsonread.Value, known fields) {
	names := make([]string, len(known))
	for i, f := range known {
		names[i] = f.name
	}
	if path == "" {
		names = append(names, fieldVisibility)
	}
	list := d.members(path, v)
	fieldOf := make([]int, len(list))   // per member, its index in known, or -1
	memberOf := make([]int, len(known)) // per field, the index in list of the member to read, or -1
	for k := range memberOf {
		memberOf[k] = -1
	}
	for i := range list {
		fieldOf[i] = slices.IndexFunc(known, func(f field) bool { return list[i].hasName(f.name) })
		if k := fieldOf[i]; k >= 0 {
			memberOf[k] = preferredMember(list, memberOf[k], i, known[k].name)
		}
	}
	seen := make([]bool, len(known))
	for i, m := range list {
		k := fieldOf[i]
		if k < 0 {
			remedy := suggest(m.Name, names)
			if m.hasName(fieldExportTo) {
				remedy = "move it beside " + fieldVisibility
			}
			d.reportUnknown(path, m, remedy)
			continue
		}
		at := joinPath(path, m.Name)
		if seen[k] {
			d.reportDuplicate(at, "field")
		}
		seen[k] = true
		if i == memberOf[k] && !isNull(m.Value) {
			known[k].read(at, m.Value)
		}
	}
}

// preferredMember chooses between list[prev] and the later list[i], which set
// the same field. The later one wins, unless only the earlier one is in
// camelCase. prev is -1 for a field's first occurrence.
func preferredMember(list []member, prev, i int, name string) int {
	if prev >= 0 && list[prev].Name == name && list[i].Name != name {
		return prev
	}
	return i
}

// reportUnknown records an error for an unknown field, or a warning in lenient mode.
func (d *decoder) reportUnknown(path string, m member, remedy string) {
	d.visit(m.Value)
	at := fieldPath(path, m.Name)
	if d.lenient {
		d.warn(UnknownField, at, "the field is unknown and dropped: "+remedy)
		return
	}
	d.errs.addf(at, "%w: %s", errUnknownField, remedy)
}

// fieldPath is joinPath for a name that the user has written, which may be long or have any characters.
func fieldPath(path, name string) string {
	if !isLabelText(name) || len(name) > maxLabelName {
		name = quote(name)
	}
	return joinPath(path, name)
}

// reportDuplicate records an error for a repeated field or label, or a warning
// in lenient mode.
func (d *decoder) reportDuplicate(at, what string) {
	const remedy = "keep the one that is meant, or merge the two"
	if d.lenient {
		d.warn(WrittenTwice, at, "the "+what+" is written twice, and istiod takes one: "+remedy)
		return
	}
	d.errs.addf(at, "the %s is written twice: %s", what, remedy)
}

// reportNull records an error for an item or a value that is null, or a warning in lenient mode.
func (d *decoder) reportNull(at, what, want string) {
	if d.lenient {
		d.warn(NullValue, at, "the "+what+" is null, which istiod reads as empty: write "+want)
		return
	}
	d.errs.addf(at, "the %s is null: write %s", what, want)
}

// readList reads a list by calling read for each item. It treats null as an
// empty list.
func readList[T any](d *decoder, path string, v jsonread.Value, wantItem string, read func(path string, v jsonread.Value) T) []T {
	if !d.expect(path, v, jsonread.List, "a list") {
		return nil
	}
	var list []T
	for i, item := range v.Items() {
		at := fmt.Sprintf("%s[%d]", path, i)
		if isNull(item) { // dangerous, because an empty policy matches everything
			d.reportNull(at, "item", wantItem)
			if !d.lenient {
				continue
			}
		}
		list = append(list, read(at, item))
	}
	return list
}

func (d *decoder) string(path string, v jsonread.Value) string {
	d.expect(path, v, jsonread.String, "text in quotes")
	return v.Text()
}

// strings reads a list of strings. The result is never nil.
func (d *decoder) strings(path string, v jsonread.Value, wantItem string) []string {
	return append([]string{}, readList(d, path, v, wantItem, d.string)...)
}

func (d *decoder) bool(path string, v jsonread.Value) bool {
	return d.expect(path, v, jsonread.Bool, "true or false") && v.Raw == "true"
}

// expect reports whether v has the given kind. If not, it records an error
// unless v is null.
func (d *decoder) expect(path string, v jsonread.Value, kind jsonread.Kind, want string) bool {
	if v.Kind() != kind && !isNull(v) {
		d.reportWrongType(path, want, v)
	}
	return v.Kind() == kind
}

func (d *decoder) reportWrongType(path, want string, v jsonread.Value) {
	d.errs.addf(path, "write %s, not %s", want, kindOf(v))
}

// members returns the members of an object in source order, or none for null.
func (d *decoder) members(path string, v jsonread.Value) []member {
	d.expect(path, v, jsonread.Object, "an object")
	var list []member
	for _, m := range v.Members() {
		list = append(list, member(m))
	}
	return list
}

// find returns the value of one field, in camelCase or snake_case, and ignores
// the other members of list.
func (d *decoder) find(path string, list []member, name string) (value jsonread.Value, ok bool) {
	at := -1
	for i := range list {
		if !list[i].hasName(name) {
			continue
		}
		if at >= 0 {
			d.reportDuplicate(joinPath(path, list[i].Name), "field")
		}
		at = preferredMember(list, at, i, name)
	}
	if at < 0 {
		return jsonread.Value{}, false
	}
	return list[at].Value, true
}

// nestedMembers returns the members of the object in the named field. It
// concatenates them if the field is repeated, and ignores values of other
// types.
func (d *decoder) nestedMembers(path string, list []member, name string) []member {
	var members []member
	for i := range list {
		if list[i].hasName(name) && list[i].Value.Kind() == jsonread.Object {
			members = append(members, d.members(joinPath(path, name), list[i].Value)...)
		}
	}
	return members
}

// protoName returns the protobuf name of a field. That is snake_case, except in
// Istio's LabelSelector, which declares its fields in camelCase.
func protoName(camel string) string {
	if camel == "matchLabels" || camel == "matchExpressions" {
		return camel
	}
	var b strings.Builder
	for _, c := range camel {
		if 'A' <= c && c <= 'Z' {
			b.WriteByte('_')
			c += 'a' - 'A'
		}
		b.WriteRune(c)
	}
	return b.String()
}

func isNull(v jsonread.Value) bool { return v.Kind() == jsonread.Null }

// kindOf describes the type of v for an error message.
func kindOf(v jsonread.Value) string {
	switch v.Kind() {
	case jsonread.String:
		return "text"
	case jsonread.Bool:
		return v.Raw
	}
	return v.Kind().String()
}
