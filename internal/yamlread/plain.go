package yamlread

// This file is about plain structs, which a YAML library reads without an UnmarshalYAML method.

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

// NamingOf finds out the naming of the library that has offered n through unmarshal.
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

// Fits reports whether every key in n names a field of t, so that the library loses nothing when
// it reads a plain t. Values with a form of their own are not examined, unless they are of type t.
func (n *Node) Fits(t reflect.Type, key Naming) bool {
	if n == nil {
		return true
	}
	fits := func(n *Node, t reflect.Type) bool {
		return reflect.PointerTo(t).Implements(unmarshalerType) || n.Fits(t, key)
	}
	switch t.Kind() {
	case reflect.Interface:
		return t.NumMethod() == 0 // a library would panic
	case reflect.Pointer:
		return fits(n, t.Elem())
	case reflect.Slice:
		return !slices.ContainsFunc(n.Items, func(item *Node) bool { return item == nil || !fits(item, t.Elem()) })
	case reflect.Struct:
		return !slices.ContainsFunc(n.Members, func(m Member) bool {
			field, ok := fieldOf(t, m.Name, key)
			return !ok || !fits(m.Value, field)
		})
	}
	return true
}

// fieldOf returns the type of the exported field of t that has a name.
func fieldOf(t reflect.Type, name string, key Naming) (reflect.Type, bool) {
	for _, f := range reflect.VisibleFields(t) {
		if f.IsExported() && key(f) == name {
			return f.Type, true
		}
	}
	return nil, false
}

// AdviseEmbedder adds advice to err, which is about an unknown key of n. The key may belong to a
// struct that embeds the type, and has inherited its UnmarshalYAML method.
func (n *Node) AdviseEmbedder(err error, typeName string) error {
	if n.relayed {
		return err
	}
	return fmt.Errorf(`%w; if the key belongs to a struct that embeds %s, give that field a name and a key of its own, `+
		`or embed "type Fields %[2]s", whose only keys are the names of the Go fields`, err, typeName)
}
