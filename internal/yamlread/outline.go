package yamlread

// What an UnmarshalYAML method tells package rewriteyaml about its value.

import (
	"maps"
	"reflect"
)

// An Outline describes the keys of a value. With a nil one, the method reads every key, and judges its
// letter case itself.
type Outline struct {
	// Fields are the names of fields that the method knows only in this letter case.
	Fields []string
	// Form is the struct of the JSON form, if the method reads its fields in any letter case.
	Form reflect.Type
	// EncoderKey is one that only the form of a YAML encoder has, which the method reads too. In a value without
	// it, a key of that form is a slip, such as sendprefix for send_prefix, and would change the defaults.
	EncoderKey string
	// Only has the outline of each key that the method reads. It ignores all other keys, unless Only is nil.
	Only map[string]*Outline
	// MayBeBlank says that the key of this value is no mistake without one.
	MayBeBlank bool
}

// With returns a copy of o that has the given keys in Only, each with the outline inner.
func (o Outline) With(inner *Outline, keys ...string) *Outline {
	only := make(map[string]*Outline)
	maps.Copy(only, o.Only)
	for _, key := range keys {
		only[key] = inner
	}
	o.Only = only
	return &o
}

// Outline returns what was passed to [Read].
func (n *Node) Outline() *Outline { return n.outline }
