package yamlread

// What an UnmarshalYAML method tells package rewriteyaml about its value.
//
// The checker of that package looks for mistakes that a YAML library hides from the method, such as a blank
// "host:", and so has to know which keys the method reads. The method passes an Outline to [Read], and the checker
// gets it from [Node.Outline]. For example, with Outline{Fields: []string{"kind", "from", "to"}}, the checker
// takes the key From for from. So it reports a repeated key in {from: /a, From: /b, to: /c}.

import (
	"maps"
	"reflect"
)

// An Outline describes the keys of a value. Set at most one of Fields, Form and Only. A nil Outline means
// that the method reads every key, and that the checker leaves the letter case of the keys alone.
type Outline struct {
	// Fields are the keys that the method reads. The checker corrects a key's letter case to match them.
	Fields []string
	// Form is a struct with the fields of the method's JSON, whose keys the method reads in any letter case.
	Form reflect.Type
	// EncoderKey is for a method that reads two sets of keys: those of its JSON, such as send_prefix, and those
	// that yaml.Marshal writes, such as sendprefix (plain.go). It is set in addition to Form, and names a key
	// that only yaml.Marshal writes. A value without that key counts as written by hand, and the checker reports
	// sendprefix in it as misspelled.
	EncoderKey string
	// Only, unless it is nil, lists the keys that the method reads, each with the outline of its value.
	// The method ignores all other keys, so the checker tolerates a blank value there.
	Only map[string]*Outline
	// MayBeBlank is for an outline inside Only. It allows the key to stand without a value, as in "name:".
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
