package visibility

// How JSON is read so that every fault has a path: objects and arrays are cut
// into their members, whose bytes are looked at one level at a time.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/jsonread"
)

// A member is one name and value of an object.
type member jsonread.Member

// is reports whether m is a field, named in camelCase or snake_case.
func (m *member) is(name string) bool { return m.Name == name || m.Name == protoName(name) }

// A field is a name that an object may have, in camelCase, with what reads its
// value.
type field struct {
	name string
	read func(path string, v jsonread.Value)
}

type fields []field

// object reads an object. null is an object without fields, and a field that
// is null is one that is not there.
func (d *decoder) object(path string, v jsonread.Value, known fields) {
	names := make([]string, len(known))
	for i, f := range known {
		names[i] = f.name
	}
	if path == "" {
		names = append(names, fieldVisibility)
	}
	list := d.members(path, v)
	which := make([]int, len(list))  // the field of each member, -1 if it is of none
	taken := make([]int, len(known)) // the member that is read as the field, -1 if none is
	for k := range taken {
		taken[k] = -1
	}
	for i := range list {
		which[i] = slices.IndexFunc(known, func(f field) bool { return list[i].is(f.name) })
		if k := which[i]; k >= 0 {
			taken[k] = later(list, taken[k], i, known[k].name)
		}
	}
	seen := make([]bool, len(known))
	for i, m := range list {
		k := which[i]
		if k < 0 {
			d.unknown(path, m.Name, names)
			continue
		}
		at := join(path, m.Name)
		if seen[k] {
			d.twice(at, "field")
		}
		seen[k] = true
		if i == taken[k] && !isNull(m.Value) {
			known[k].read(at, m.Value)
		}
	}
}

// later returns which of two members of a field counts: i, which stands behind
// the one at, unless only that one is in camelCase. at is -1 if there is none.
func later(list []member, at, i int, name string) int {
	if at >= 0 && list[at].Name == name && list[i].Name != name {
		return at
	}
	return i
}

// unknown refuses a field that is none of names, or drops it as istiod does.
func (d *decoder) unknown(path, name string, names []string) {
	at := quote(name)
	if isLabelText(name) && len(name) <= maxLabelName {
		at = name
	}
	at = join(path, at)
	if d.lenient {
		d.warn(UnknownField, at, "the field is unknown and dropped: "+suggest(name, names))
		return
	}
	d.errs.addf(at, "the field is unknown: %s", suggest(name, names))
}

// twice refuses what is written a second time, or takes one as istiod does.
func (d *decoder) twice(at, what string) {
	if d.lenient {
		d.warn(WrittenTwice, at, "the "+what+" is written twice, and istiod takes one: remove the other")
		return
	}
	d.errs.addf(at, "the %s is written twice: remove one", what)
}

// readList reads an array of what read reads. null is an empty one.
func readList[T any](d *decoder, path string, v jsonread.Value, read func(path string, v jsonread.Value) T) []T {
	if !d.is(path, v, jsonread.List, "a list") {
		return nil
	}
	var list []T
	for i, item := range v.Items() {
		at := fmt.Sprintf("%s[%d]", path, i)
		if isNull(item) { // which as a policy matches everything
			if !d.lenient {
				d.errs.addf(at, "the item is null: remove it")
				continue
			}
			d.warn(NullValue, at, "the item is null, which istiod reads as empty: remove it")
		}
		list = append(list, read(at, item))
	}
	return list
}

func (d *decoder) string(path string, v jsonread.Value) string {
	d.is(path, v, jsonread.String, "text in quotes")
	return v.Text()
}

// strings returns a list that is not nil.
func (d *decoder) strings(path string, v jsonread.Value) []string {
	return append([]string{}, readList(d, path, v, d.string)...)
}

func (d *decoder) bool(path string, v jsonread.Value) bool {
	return d.is(path, v, jsonread.Bool, "true or false") && v.Raw == "true"
}

// is reports whether v is of a kind. Any other value but null is an error.
func (d *decoder) is(path string, v jsonread.Value, kind jsonread.Kind, want string) bool {
	if v.Kind() != kind && !isNull(v) {
		d.mismatch(path, want, v)
	}
	return v.Kind() == kind
}

func (d *decoder) mismatch(path, want string, v jsonread.Value) {
	d.errs.addf(path, "write %s, not %s", want, kindOf(v))
}

// members returns the members of an object in their order. null has none.
func (d *decoder) members(path string, v jsonread.Value) []member {
	d.is(path, v, jsonread.Object, "an object")
	var list []member
	for _, m := range v.Members() {
		list = append(list, member(m))
	}
	return list
}

// find returns the value of a field, named in camelCase or snake_case, of an
// object of which other fields are ignored.
func (d *decoder) find(path string, list []member, name string) (value jsonread.Value, ok bool) {
	at := -1
	for i := range list {
		if !list[i].is(name) {
			continue
		}
		if at >= 0 {
			d.twice(join(path, list[i].Name), "field")
		}
		at = later(list, at, i, name)
	}
	if at < 0 {
		return jsonread.Value{}, false
	}
	return list[at].Value, true
}

// inside returns the members of every object that a field of such an object is.
func (d *decoder) inside(path string, list []member, name string) []member {
	var members []member
	for i := range list {
		if list[i].is(name) && list[i].Value.Kind() == jsonread.Object {
			members = append(members, d.members(join(path, name), list[i].Value)...)
		}
	}
	return members
}

// protoName returns the name that a field has in protobuf: snake_case, but
// camelCase too in Istio's LabelSelector.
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

// kindOf names what a value is, in the words of a message.
func kindOf(v jsonread.Value) string {
	switch v.Kind() {
	case jsonread.String:
		return "text"
	case jsonread.Bool:
		return v.Raw
	}
	return v.Kind().String()
}
