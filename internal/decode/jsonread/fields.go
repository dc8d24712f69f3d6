package jsonread

// The fields of struct types, and the paths that name them.

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// A layout lists the fields of a struct type, including promoted ones.
type layout struct {
	fields []field
	unread []int // index of the Unread field, or nil
}

type field struct {
	name    string
	index   []int
	nonzero bool
	once    bool
	known   []string
}

var layouts sync.Map // caches the *layout of each reflect.Type

func layoutOf(t reflect.Type) *layout {
	if l, ok := layouts.Load(t); ok {
		return l.(*layout)
	}
	l := new(layout)
	l.add(t, nil)
	layouts.Store(t, l)
	return l
}

func (l *layout) add(t reflect.Type, parent []int) {
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		index := slices.Concat(parent, f.Index)
		switch {
		case f.Name == "Unread":
			l.unread = index
		case f.Anonymous && name == "" && f.Type.Kind() == reflect.Struct:
			l.add(f.Type, index)
		case f.IsExported() && name != "-":
			read := f.Tag.Get("read")
			added := field{name: cmp.Or(name, f.Name), index: index, nonzero: read == "nonzero", once: read == "once"}
			if known, ok := f.Tag.Lookup("known"); ok {
				added.known = strings.Split(known, ",")
			}
			l.addField(added)
		}
	}
}

// addField adds f. Of two fields with one name, that of an embedded struct is hidden.
func (l *layout) addField(f field) {
	switch i := slices.IndexFunc(l.fields, func(other field) bool { return other.name == f.name }); {
	case i < 0:
		l.fields = append(l.fields, f)
	case len(f.index) < len(l.fields[i].index):
		l.fields[i] = f
	}
}

// find returns the field with a name in any letter case, or nil.
func (l *layout) find(name string) *field {
	for i := range l.fields {
		if strings.EqualFold(l.fields[i].name, name) {
			return &l.fields[i]
		}
	}
	return nil
}

// FieldType returns the type of the field into which Unmarshal decodes a member of t.
func FieldType(t reflect.Type, member string) (reflect.Type, bool) {
	if t.Kind() != reflect.Struct {
		return nil, false
	}
	f := layoutOf(t).find(member)
	if f == nil {
		return nil, false
	}
	return t.FieldByIndex(f.index).Type, true
}

// FieldNames returns the names of the members that Unmarshal reads into t, which is a struct.
func FieldNames(t reflect.Type) []string {
	fields := layoutOf(t).fields
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = f.name
	}
	return names
}

// A path leads from one value to another inside it.
type path []step

type step struct {
	name  string
	index int // in a list, or else fieldName or mapKey
}

const (
	fieldName = -1
	mapKey    = -2
)

func (p path) String() string {
	text := ""
	for _, s := range p {
		switch s.index {
		case fieldName:
			text = Join(text, s.name)
		case mapKey:
			text += fmt.Sprintf("[%.64q]", s.name)
		default:
			text += fmt.Sprintf("[%d]", s.index)
		}
	}
	return text
}

func (p path) compare(q path) int {
	return slices.CompareFunc(p, q, func(a, b step) int {
		return cmp.Or(strings.Compare(a.name, b.name), a.index-b.index)
	})
}

// Join appends one path to another.
func Join(outer, inner string) string {
	if outer == "" || inner == "" || inner[0] == '[' {
		return outer + inner
	}
	return outer + "." + inner
}
