package yamlread

// Reading back what yaml.Marshal has written for a type that has an UnmarshalYAML method.
//
// Such a method expects the keys of the type's JSON, such as send_prefix. But the types have no MarshalYAML,
// so a YAML library writes them as plain structs, field by field, with keys such as sendprefix. To read that
// too, a method asks [Node.Fits] whether all keys name Go fields. If so, the method lets the library decode
// the value into a twin of its type that has no methods.

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// A Naming returns the key that a YAML library gives to a field.
type Naming func(reflect.StructField) string

// GoNames is the naming of go.yaml.in/yaml, which uses the name of the field in lower case.
func GoNames(f reflect.StructField) string { return strings.ToLower(f.Name) }

// JSONNames is the naming of github.com/goccy/go-yaml, which prefers the name in a json tag.
func JSONNames(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	if name == "" {
		return GoNames(f)
	}
	return name
}

// NamingOf finds out the naming of the library that has offered n through unmarshal. It builds a struct whose
// only field has the first key of n in its json tag, and lets the library decode n into that struct. Only a
// library that heeds json tags fills the field.
func (n *Node) NamingOf(unmarshal func(any) error) Naming {
	if len(n.Members) == 0 {
		return GoNames
	}
	tag := fmt.Sprintf("json:%q", n.Members[0].Name)
	field := reflect.StructField{Name: "FoundByItsTag", Type: reflect.TypeFor[any](), Tag: reflect.StructTag(tag)}
	probe := reflect.New(reflect.StructOf([]reflect.StructField{field}))
	_ = unmarshal(probe.Interface()) // a strict library objects to the other keys
	if probe.Elem().Field(0).IsNil() {
		return GoNames
	}
	return JSONNames
}

// Fits reports whether every key in n names a field of t or of a struct nested in t, so that the library loses
// nothing when it reads t as a plain struct. The values of a map are not examined. Nor is a nested value whose
// type has an UnmarshalYAML method, such as a rewrite.Rule in a list, because that method checks its own keys.
func (n *Node) Fits(t reflect.Type, naming Naming) bool {
	if n == nil {
		return true
	}
	fits := func(n *Node, t reflect.Type) bool {
		return reflect.PointerTo(t).Implements(unmarshalerType) || n.Fits(t, naming)
	}
	switch t.Kind() {
	case reflect.Interface:
		return t.NumMethod() == 0 // a library would panic on an interface with methods
	case reflect.Pointer:
		return fits(n, t.Elem())
	case reflect.Slice:
		// A null item does not fit, because a library may drop it.
		return !slices.ContainsFunc(n.Items, func(item *Node) bool { return item == nil || !fits(item, t.Elem()) })
	case reflect.Struct:
		return !slices.ContainsFunc(n.Members, func(m Member) bool {
			field, ok := fieldOf(t, m.Name, naming)
			return !ok || !fits(m.Value, field)
		})
	}
	return true
}

// fieldOf returns the type of the exported field of t to which the naming gives the key name.
func fieldOf(t reflect.Type, name string, naming Naming) (reflect.Type, bool) {
	for _, f := range reflect.VisibleFields(t) {
		if f.IsExported() && naming(f) == name {
			return f.Type, true
		}
	}
	return nil, false
}

// AdviseEmbedder adds advice to err, which is about an unknown key of n. The key may belong to a user's
// struct that embeds the type typeName, and so has inherited its UnmarshalYAML method.
func (n *Node) AdviseEmbedder(err error, typeName string) error {
	if n.relayed { // this module has called the method, through Node.Unmarshal, so no user's struct is involved
		return err
	}
	return fmt.Errorf(`%w; if the key belongs to a struct that embeds %s, give that field a name and a key of its own, `+
		`or embed "type Fields %[2]s", whose only keys are the names of the Go fields`, err, typeName)
}
